kernel  = '/boot/vmlinuz'
ramdisk = '/boot/initrd.img'
memory  = '512'
name    = 'mail'
vcpus   = 4
vcpu_avail = 3
root    = '/dev/xvda2 ro'
extra   = "quiet"
disk    = [ 'phy:/dev/vg0/mail-disk,xvda2,w',
            'file:/srv/xen/swap.img,xvda1,w',
            'tap:qcow2:/srv/xen/spool.qcow2,xvdb,r', ',hdc:cdrom,r' ]
vif     = [ 'bridge=ovs0.42,script=vif-openvswitch' ]
vfb     = [ 'type=vnc,vncpasswd=hunter2' ]
on_poweroff = 'destroy'
