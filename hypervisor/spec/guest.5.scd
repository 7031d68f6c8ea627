domus-guest(5)

# NAME

domus-guest - the definition of a guest, and how it changes

# DESCRIPTION

A definition is a JSON object, without comments and without a comma before a closing bracket. This one is whole:

```
{ "name": "web1", "memory_mib": 512, "disks": [ { "volume": "web1" } ] }
```

*domus guest set*, *disk* and *nic* take the same keys as _KEY_=_VALUE_. There "\_mib" may be left out, sizes may have a unit, true may be "on", and _KEY_= returns to the default:

```
domus guest set web1 memory=2G memory_max=8G vcpus=2 vcpus_max=8 boot=cdrom,disk
domus guest disk add web1 20G bus=scsi iops=500
domus guest nic set web1 net0 vlan=10 mbit_per_s=100
```

# KEYS

The first value is the default. A running guest takes a key with a + at once, and all others at its next start.

```
  name, uuid        the uuid is drawn at the first definition, and stays
+ description, os   for people
+ memory_mib        at once up to what the guest was started with
  memory_max_mib    it starts with this much, and a balloon takes the rest
+ vcpus             1; grows at once up to vcpus_max, shrinks at a start
  vcpus_max         all are cores of one socket
  cpu               see PROCESSOR
  cpu_weight        100 for each processor: its share of a busy node,
                    1 to 10000; needs --cgroup of domus-agentd(8)
  firmware          bios, uefi
  secure_boot       false; needs uefi, and trusts Microsoft's keys
  tpm               false; a TPM 2.0, without a maker's certificate
  uefi_vars, tpm_state   {"pool", "volume"}: see STATE
  machine           q35, pc, or a version such as pc-q35-7.2
  boot              ["disk", "cdrom"]; also "net", or one: "disk1", "net0"
  kernel, initrd, cmdline   files that each node has; for root only
+ disks, nics       lists, see below; up to 16 and 8
+ cdroms            up to 4 of {"pool", "volume"}, or {} for an empty drive
  serials           1, up to 4
  vnc, balloon      true
  tablet            false; a USB tablet, for an exact pointer
  clock             utc, local (Windows)
  guest_agent       false; see READINESS in domus(8)
  watchdog          false; see HUNG GUESTS
+ agent_timeout_s   0: how long its agent may be silent; 5 or more
+ on_silence        crash, report
  cloud_init        false; tells cloud-init the uuid and the hostname
  hostname          the guest's name; needs cloud_init
+ on_poweroff       stop, restart
+ on_crash          restart, stop
  on_reboot         restart, stop
+ stop_timeout_s    60: how long it has to power off
+ restart_max, restart_window_s   3 restarts in 600 s, then another node
  resources         {"gpu": 1}: of what nodes have a fact of that name for
  ports             see PLACES
```

A disk:

```
  pool, volume      the pool is "default" unless it is named
  bus               virtio, scsi, sata (up to 6), ide (4 with the CD drives)
  readonly          false
  cache             none, writeback, writethrough, directsync
  discard           true
  serial            up to 20 characters
+ iops, mib_per_s   limits for reading and writing together
```

A network card:

```
+ bridge            of the hosts
  mac               follows from the uuid
  model             virtio, e1000, e1000e, rtl8139, vmxnet3
+ vlan              1 to 4094; the guest sees untagged frames
+ mbit_per_s        a limit for each direction
+ link              up, down
```

A guest has at most 16 volumes, with media and state. A disk on ide makes *pc* the default machine. A *vlan* needs a bridge with vlan_filtering, whose uplink carries that VLAN.

A *mac* that another guest has on the same bridge is refused. Guests that share one from an earlier version keep it, and *domus check* names them.

# HUNG GUESTS

Three things count as a crash. Domus ends the process and sends an alert; *on_crash* and *restart_max* say what follows, and *domus why* names the cause.

*A panic.* Each guest has the device pvpanic, by which its kernel tells of one.

*The watchdog runs out.* With *"watchdog": true* the guest has an Intel 6300ESB. The guest starts it and sets its time, for example with RuntimeWatchdogSec=30 in systemd's _system.conf_. It needs the driver i6300esb,
which Debian's cloud kernel lacks. The watchdog stands still while the guest does.

*The agent is silent.* With *agent_timeout_s*, Domus pings qemu-guest-agent every 2 s. A minute is a good time: a guest that swaps answers late. With *"on_silence": "report"* the guest is left running, and there is only an event and an alert.

Silence counts only while the guest holds the agent's port open. So a guest that boots or shuts down, or whose agent has ended, is not silent; but a program that only holds the port open is. The count begins anew
after a pause, a freeze, a migration, a snapshot, a backup or a save. It also rests while the node has no majority, and while another program of the host speaks with the agent.

# CHANGES

The ledger keeps two definitions of a running guest: the one that it runs with, also after a migration, and the one for its next start. *guest show* names the differences. Each cold start counts: *guest reboot*, and a restart after a crash or a node's loss. *guest reset* and a reboot inside the guest do not.

Disks on virtio or scsi and cards are plugged in at once, and media change at once. A new CD drive waits. Linux uses a new processor once that is set online in /sys/devices/system/cpu.

The guest has 15 s to let go of a device: unmount a disk first. If any part of a change fails, all of it is taken back. If the guest ejects a device later, Domus plugs it in again.

A balloon only asks, and a guest without its driver uses all of *memory_max_mib*. So the nodes keep room for all of it. More memory than any node has room for is refused while the guest runs, since it could not start again.

# PLACES

Guests name their cards by PCI addresses, so a device keeps its place. Domus writes that as *slot* (the number in disk1 or net0), and as *port* or *address*. Leave these keys as they are, and out of new devices.

A new disk that stands in the list where a dropped one stood gets that one's place, so the guest numbers its disks as before. This holds for a stopped guest, for *--later* and for *domus apply*. A disk that is plugged into a running guest gets a free place.

A device on a *port* can be unplugged. A guest starts with eight empty ports, unless *ports* gives their whole number. When all are taken, a new device waits for the next start, which brings more.

A file with only the keys of the first release (name, uuid, memory_mib, vcpus, cpu, kernel, initrd, cmdline, vnc, guest_agent, resources, the keys about ends and restarts; pool, volume, readonly; bridge, mac) keeps that release's *address* on the main bus for each device. Such a device is removed at the next start, and a card loses its link until then. Virtio drivers from before 2015 work only there, or with machine=pc.

The *layout* is the machine that a process was started with. Layout 1 has no ports, no balloon and no room for processors: earlier versions start it, and so does a cluster that still has one of their agents. Such a guest migrates as it is, and gets layout 2 at its next start. Both layouts mean the machine types of QEMU 7.2, whichever QEMU a node has.

# PROCESSOR

A new guest gets the best model that all nodes offer completely, with the flags against Spectre that all have. It keeps that model, and runs only on nodes that offer it. *cpu=best* chooses anew, for instance after an older node has joined. Guests of earlier versions keep Nehalem, and so do new ones while a node has never reported.

A new host kernel can stop offering a flag. If no running node offers it, the guest is started without that flag, and the alert _cpu-flags_ says so. *guest show* lists the flag as dropped until the guest stops; the definition keeps it.

A node without KVM offers only old models, so all new guests get such a model. Systems that need x86-64-v3 do not boot on it, and *guest install* warns of that. *cpu=Haswell* gives one guest a newer model.

*cpu* may also name any model of QEMU, such as "host" or "Haswell,+aes". A node that lacks such a model, or a bridge, is named in a warning, and the guest may still start there. A node that lacks UEFI, a TPM or the machine type gets no such guest. *node show --json* lists what a node *offers*.

A running guest, or its saved memory, moves only to a node that has:

- the same accelerator and the same CPU vendor;
- the same or a newer QEMU than the guest's process;
- for a guest with its own *cpu*: that whole model and the features added to it, or else every CPU feature of the guest's present node. "host" and "max" always need every feature.

This holds for *guest migrate*, drains, balancing, failback, updates and Pacemaker's migrations. *domus why* and *domus plan* name what a node lacks. What a node has not reported counts as compatible. *guest migrate --force* overrides the check. A cold start, such as the recovery after a node's loss, may go to any vendor.

# STATE

UEFI variables and the TPM's state lie in raw volumes of 4 MiB, which the command line makes in the pool of the first disk: _NAME_-uefi or _NAME_-secureboot, and _NAME_-tpm. They go along with migrations, snapshots and clones. They need a folder or a volume group, and the packages ovmf and swtpm on each node.

Switching *secure_boot* gives the guest fresh variables, without its boot entries. The old volume is kept, and is used again if you switch back.

# SEE ALSO

*domus*(8), *domus-install*(7), *domus-hypervisor*(7)
