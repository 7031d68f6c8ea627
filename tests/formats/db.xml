<domain type='kvm'>
  <name>db</name>
  <uuid>6f1c2a540b1d4e0f9a550123456789ac</uuid>
  <description>Müller &amp; Co</description>
  <memory unit='GiB'>8</memory>
  <currentMemory>4194304</currentMemory>
  <vcpu placement='static' current='2'>8</vcpu>
  <os>
    <type arch='x86_64' machine='pc-q35-6.2'>hvm</type>
    <loader readonly='yes' secure='yes' type='pflash'>/usr/share/OVMF/OVMF_CODE_4M.ms.fd</loader>
    <nvram>/var/lib/libvirt/qemu/nvram/db_VARS.fd</nvram>
  </os>
  <features><acpi/><apic/></features>
  <cpu mode='custom'><model>Westmere</model><feature policy='require' name='pcid'/></cpu>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <disk type='file' device='disk'>
      <driver name='qemu' type='qcow2' cache='writeback' discard='unmap' io='threads'/>
      <source file='/var/lib/libvirt/images/db.qcow2'/>
      <target dev='vda' bus='virtio'/>
      <iotune><total_bytes_sec>104857600</total_bytes_sec><read_iops_sec>9</read_iops_sec></iotune>
      <boot order='2'/>
    </disk>
    <disk type='volume'><source pool='fast' volume='log'/><target dev='sda' bus='scsi'/><serial>LOG1</serial></disk>
    <disk type='file' device='cdrom'><target dev='sdb' bus='sata'/><readonly/><boot order='1'/></disk>
    <disk type='file' device='floppy'><target dev='fda'/></disk>
    <interface type='network'>
      <mac address='52:54:00:00:00:02'/>
      <source network='default'/>
      <model type='virtio'/>
      <vlan><tag id='7'/></vlan>
      <address type='pci' bus='1'/>
    </interface>
    <serial type='pty'/>
    <serial type='pty'/>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>
    <graphics type='spice' passwd='hunter2'/>
    <hostdev mode='subsystem' type='pci'><source><address bus='6'/></source></hostdev>
  </devices>
</domain>
