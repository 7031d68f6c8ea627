domus-guest(5)

# NAME

domus-guest - the definition of a guest (virtual machine), and how to change it

# DESCRIPTION

A definition is a JSON object, without comments or trailing commas. This example is complete:

```
{ "name": "web1", "memory_mib": 512, "disks": [ { "volume": "web1" } ] }
```

*domus guest set*, *disk* and *nic* take the same keys as _KEY_=_VALUE_. On the command line, "\_mib" may be omitted, sizes may have a unit, "on" means true, and _KEY_= restores the default:

```
domus guest set web1 memory=2G memory_max=8G vcpus=2 vcpus_max=8 boot=cdrom,disk
domus guest disk add web1 20G bus=scsi iops=500
domus guest nic set web1 net0 vlan=10 mbit_per_s=100
```

# KEYS

The first value is the default. Keys marked + apply to a running guest at once, and all others at its next start.

```
  name, uuid        the uuid is generated at the first definition, and kept
+ description, os   informational
+ memory_mib        live up to the memory that the guest started with
  memory_max_mib    memory at start; a balloon reduces it to memory_mib
+ vcpus             1; hot-plug up to vcpus_max, shrinks at the next start
  vcpus_max         all are cores of one socket
  cpu               see CPU
  cpu_weight        100 per vCPU: the guest's share of a busy node,
                    1 to 10000; needs --cgroup of domus-agentd(8)
  firmware          bios, uefi
  secure_boot       false; needs uefi, and trusts Microsoft's keys
  tpm               false; a TPM 2.0, without a manufacturer certificate
  uefi_vars, tpm_state   {"pool", "volume"}: see UEFI AND TPM STATE
  machine           q35, pc, or a version such as pc-q35-7.2
  boot              ["disk", "cdrom"]; also "net", or one: "disk1", "net0"
  kernel, initrd, cmdline   files must exist on each node; root only
+ disks, nics       lists, see below; up to 16 and 8
+ cdroms            up to 4 of {"pool", "volume"}, or {} for an empty drive
  serials           1, up to 4
  vnc, balloon      true
  tablet            false; a USB tablet, for an exact pointer
  clock             utc, local (Windows)
  hyperv            false; see WINDOWS
  guest_agent       false; see READINESS
+ backup_freeze     true; see CONSISTENT COPIES
  watchdog          false; see HUNG GUESTS
+ agent_timeout_s   0: how long the guest agent may be silent; 5 or more
+ on_silence        crash, report
  cloud_init        false; passes the uuid and the hostname to cloud-init
  hostname          the guest's name; needs cloud_init
+ on_poweroff       stop, restart
+ on_crash          restart, stop
  on_reboot         restart, stop
+ stop_timeout_s    60: the timeout for a shutdown
+ restart_max, restart_window_s   3 restarts in 600 s, then another node
  resources         {"gpu": 1}: taken from the node's fact of that name
  pci_devices       ["gpu"]: see domus-passthrough(7)
  ports             see DEVICE ADDRESSES
```

A disk:

```
  pool, volume      the pool defaults to "default"
  bus               virtio, scsi, sata (up to 6), ide (4 with the CD drives)
  readonly          false
  cache             none, writeback, writethrough, directsync
  discard           true; see FAST I/O
  iothread          false; see FAST I/O
  serial            up to 20 characters
+ iops, mib_per_s   limits for reads and writes combined
```

A NIC:

```
+ bridge            a bridge on the hosts, or a network
  mac               derived from the uuid
  model             virtio, e1000, e1000e, rtl8139, vmxnet3
+ vlan              1 to 4094; the guest sees untagged frames
+ trunk             VLANs that the guest tags itself: "10,20-29"
+ mac_filter        false; it sends only from its own MAC address
+ ips               and only from these: "10.0.0.5,fd00::/64"
+ mbit_per_s        a limit for each direction
+ link              up, down
  vhost             auto, true, false; see FAST I/O
  queues            1; see FAST I/O
```

A guest has at most 16 volumes, including media and UEFI and TPM state. A disk on ide makes *pc* the default machine. *domus-network*(7) explains networks, VLANs and filters.

A *mac* that another guest uses on the same bridge is refused. Duplicates from an earlier version are kept, and *domus check* reports them.

# KEYS AND FACTS

*domus guest set* stores a name that is not a key as a fact (a tag for rules), like *guest fact*. A name that resembles a key fails with exit code 2, unless a guest or a rule already uses such a fact.

A key is also stored as a fact, whatever its value, if the guest or the rules already use a fact of that name. This does not apply to the keys of the first release (see *DEVICE ADDRESSES*).
*os*, *description* and *hostname* are always stored as facts too.

# READINESS

A guest is running long before its services are. With *"guest_agent": true*, the guest can report that it is *ready*, so that other guests can wait for it
(*order* _GUESTS_ *ready* *then* _GUESTS_ in *domus-rules*(5)).

The guest is ready while any program in it holds the virtio serial port _org.qemu.guest_agent.0_ open. That is the port of the QEMU guest agent.
Readiness survives migrations and restarts of the Domus agent, and ends when the guest reboots.

A distribution's guest agent opens the port early during boot. To make the guest ready only when its database is, start the guest agent after the database.
Alternatively, hold the port open with another program, such as this systemd unit in the guest:

```
[Unit]
After=postgresql.service
Requires=postgresql.service
[Service]
ExecStart=sleep infinity
StandardInput=file:/dev/virtio-ports/org.qemu.guest_agent.0
[Install]
WantedBy=multi-user.target
```

*guest install* sets the key. The port is a device, so any other guest gets it at the first start after the key is set.

# CONSISTENT COPIES

If the guest agent answers, it freezes the guest's file systems for the moment of a backup, a snapshot, a clone or a template. They are thawed even after an error or a cancel, and if domus-agentd dies.
Without an answer, for a paused guest, or with *backup_freeze=off*, the copy is crash-consistent: it boots as after a power cut. For SQL Server, see *domus-backup*(7).

# ADDRESSES

*domus guest list* and *guest show* tell a running guest's IP addresses on every node. Loopback and link-local addresses are left out. The first one is that of the first NIC, IPv4 before IPv6.

*With a guest agent.* Set *"guest_agent": true*, and run qemu-guest-agent in the guest. Domus then also shows the host name, the operating system, and the use of file systems.
It asks once a minute, more often after a boot, and not during a backup. All this disappears when the agent exits. At most 16 addresses and 16 file systems are shown, and long names are cut.

*Without one.* The host notes the sender of each ARP and IPv6 neighbour discovery frame that comes from one of the guest's NICs with that NIC's MAC address. It sends nothing, so a guest that has been silent shows no address.
An address is dropped when it has been unused for an hour while another of its NIC and family is in use. The list survives migrations, and a restart of the agent unless it is the only node.

The guest controls all of this, and can claim any address or name. Domus only displays it, without control characters. None of it is in the ledger (the replicated cluster database).

# HUNG GUESTS

Three conditions count as a crash. Domus kills the process and sends an alert. *on_crash* and *restart_max* determine what follows, and *domus why* shows the cause.

*Kernel panic.* Every guest has a pvpanic device, through which its kernel reports a panic.

*Watchdog timeout.* With *"watchdog": true*, the guest has an Intel 6300ESB watchdog. The guest starts it and sets its timeout, for example with RuntimeWatchdogSec=30 in systemd's _system.conf_.
It needs the driver i6300esb, which Debian's cloud kernel lacks. The watchdog is paused while the guest is.

*Guest agent timeout.* With *agent_timeout_s*, Domus pings qemu-guest-agent every 2 s. One minute is a good timeout, because a swapping guest answers late.
With *"on_silence": "report"*, the guest keeps running, and Domus only logs an event and sends an alert.

The timeout runs only while the guest holds the agent's port open. It therefore does not affect a guest that is booting or shutting down, or whose agent has exited.
It does affect a guest in which a program merely holds the port open. The timer restarts after a pause, a freeze, a migration, a snapshot, a backup or a save.
It is suspended while the node has no quorum, and while another program on the host talks to the guest agent.

*A hung QEMU* is not a crash by itself, because it may be waiting for storage. The guest is still shown as running, and commands fail with "QEMU does not answer". If the storage works, run *domus guest reboot* _NAME_ *--now*.

QEMU can deadlock if a guest is reset or paused while UEFI or its boot loader reads a CD; version 7.2 does. Migrations, snapshots and backups can trigger the same bug. Wait until the boot menu or the operating system appears.

# CHANGES AND HOT-PLUG

The ledger (the replicated cluster database) keeps two definitions of a running guest. The active one also applies after a migration; the pending one applies from the next start. *guest show* lists the differences.
Every cold start applies pending changes: *guest reboot*, and a restart after a crash or the loss of a node. *guest reset* and a reboot inside the guest do not.

NICs and virtio or scsi disks are hot-plugged, and media change at once. A new CD drive waits for the next start. Linux uses a new vCPU once it is set online in /sys/devices/system/cpu.

The guest has 15 s to release a device, so unmount a disk first. If any part of a change fails, the whole change is rolled back. If the guest ejects a device later, Domus plugs it in again.

Ballooning is cooperative: a guest without the driver uses all of *memory_max_mib*. The nodes therefore reserve the full amount.
A running guest cannot be given more memory than any node has available, because it could not start again.

# DEVICE ADDRESSES

Guests name their NICs by PCI address, so each device keeps its address. Domus records it as *slot* (the number in disk1 or net0), and as *port* or *address*. Do not change these keys, and omit them for new devices.

A new disk at the list position of a removed disk inherits its address, so the guest numbers its disks as before. This applies to a stopped guest, to *--later* and to *domus apply*. A hot-plugged disk gets a free address.

A device on a *port* can be hot-unplugged. A guest starts with eight empty ports, unless *ports* sets the total number. When all ports are in use, a new device waits for the next start, which adds more. Fewer ports shorten a guest's boot, and its pause in a migration.

A file that has only the keys of the first release keeps that release's *address* on the main bus for each device. These keys are name, uuid, memory_mib, vcpus, cpu, kernel, initrd, cmdline, vnc, guest_agent, resources
and the keys for stops and restarts; pool, volume and readonly; bridge and mac. Such a device is removed only at the next start, and a NIC's link is down until then.
Virtio drivers from before 2015 work only on the main bus, or with machine=pc.

The *layout* is the virtual hardware that a process was started with. Layout 1 has no ports, no balloon and no vCPU hot-plug. Layout 2 has those, and layout 3 adds the VM generation ID and *hyperv*.
A cold start gives the newest layout that all agents know. A migration and saved memory keep the layout. All layouts use the machine types of QEMU 7.2, whichever QEMU a node has.

# GENERATION ID

The VM generation ID tells a guest that it is a copy, or has gone back in time. Linux with the driver vmgenid then reseeds its random numbers, and a domain controller protects its replication.

A clone or an instance has its own ID. The ID changes when the guest is restored, and when it or one of its attached volumes is reverted. It stays through reboots, migrations, saves and recoveries. Xen guests and the machine types of QEMU 2 have none.

# WINDOWS

*hyperv=on* gives the guest the Hyper-V enlightenments relaxed, vapic, spinlocks, vpindex, synic, time and stimer, on top of its CPU model. Its RTC catches up on missed ticks, and it has no HPET. *guest install* sets the key for Windows, and so does *guest define* for another hypervisor's file.
An HVM guest of Xen gets the default groups of *viridian* instead; see *xl.cfg*(5).

Without KVM only the timers change. On a host kernel built without CONFIG_KVM_HYPERV, the guest fails to start.

# FAST I/O

Xen has none of these keys.

*iothread=on*
	A virtio or scsi disk gets its own thread, instead of QEMU's main thread. *The key has no effect with QEMU before 9.0*, as on Debian 12: QEMU 7.2 aborts when a backup of such a disk begins under load. A scsi disk with the key moves to another pool only while its guest is stopped.

*queues=*_N_
	A virtio NIC gets up to 8 pairs of queues. More than the guest's vCPUs are of no use, and without *vhost* one thread serves them all. A virtio or scsi disk always has one queue for each vCPU.

*vhost=*auto|on|off
	The host's kernel moves the packets of a virtio NIC. With *auto* it does so on nodes that have KVM and _/dev/vhost-net_, and the guest starts and migrates on all others too. With *on* the guest runs only on nodes that have that device.

	A new NIC gets *auto*, and keeps it until you set another value. A NIC that names its *slot*, *port* or *address*, as that of a clone does, is not new.

With *discard*, a guest's trim frees space in the pool. QEMU ignores trims on a file that was created empty without *--sparse*, so that its space stays reserved. Volumes from earlier releases, and Xen guests, need *discard=off* for that.

# CPU

A new guest gets the best CPU model that all nodes fully support, with the Spectre mitigation flags that all nodes have. It keeps that model, and runs only on nodes that support it.
*cpu=best* selects the model again, for example after an older node has joined. Guests from earlier versions keep Nehalem. New guests also get Nehalem while any node has never reported its models.

A new host kernel can stop offering a flag. If no running node offers the flag, the guest starts without it, and Domus sends the alert _cpu-flags_. *guest show* lists the flag as dropped until the guest stops; the definition keeps it.

A node without KVM offers only old models, so all new guests get an old model. Systems that need x86-64-v3 do not boot on it, and *guest install* warns about that. *cpu=Haswell* gives one guest a newer model.

*cpu* may also name any QEMU model, such as "host" or "Haswell,+aes". If a node lacks that model, Domus warns, but may still start the guest there.
A guest is never placed on a node that lacks the UEFI, TPM, machine type or bridge that it needs. *node show --json* lists what a node *offers*.

A running guest, or its saved memory, moves only to a node that has:

- the same accelerator and the same CPU vendor;
- the same or a newer QEMU than the guest's process;
- for a guest with its own *cpu*: that whole model and its added features, or else every CPU feature of the guest's current node. "host" and "max" always need every feature.

This check applies to *guest migrate*, drains, balancing, failback, updates and Pacemaker's migrations. *domus why* and *domus plan* show what a node lacks. Anything that a node has not reported counts as compatible.
*guest migrate --force* overrides the check. A cold start, such as the recovery after the loss of a node, may use any vendor.

# UEFI AND TPM STATE

UEFI variables and TPM state are stored in raw volumes of 4 MiB: _NAME_-uefi or _NAME_-secureboot, and _NAME_-tpm. *domus* creates them in the pool of the first disk.
Migrations, snapshots and clones include them. They need a directory or volume group pool, and the packages ovmf and swtpm on each node.

Changing *secure_boot* gives the guest fresh variables, without its boot entries. The old volume is kept, and is used again if you change back.

A guest's first start copies its Secure Boot certificates from the host's ovmf package. Older packages have only Microsoft's certificates of 2011, and refuse a boot loader that is signed only with those of 2023. *domus check* warns of that while a guest has *secure_boot*.
Update ovmf, or put a newer _OVMF\_VARS\_4M.ms.fd_ on each node as _/etc/domus/secure-boot-vars.fd_. Existing guests keep their variables.

# XEN

*hypervisor*, *type*, *tsc_mode* and a disk's *vdev* are in *domus-xen*(7), which also lists what a Xen guest cannot have.

# SEE ALSO

*domus*(8), *domus-install*(7), *domus-hypervisor*(7), *domus-migration*(7)
