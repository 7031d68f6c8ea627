domus-template(7)

# NAME

domus-template - guests to make others of, in versions

# DESCRIPTION

A template is a copy of a stopped guest: its definition, and disks that cannot change any more. An instance is a new guest made of one version of it.

```
domus guest install base --image debian.qcow2 --ssh-key key.pub
ssh domus@base sudo apt-get install nginx
domus guest stop base
domus template create web base --note "Debian 13 with nginx"
domus template instance web web1 memory=2G --thin
domus guest start web1
```

The guest *base* stays an ordinary guest. Start it, update it, stop it, and say *template create* again: that makes the next version. Any other guest, an instance too, can give the next version.

# VERSIONS

Versions count from 1, and _web@2_ names one. New instances get the *current* version, which is the newest unless you roll back. No command changes a guest that exists.

*template show* _TEMPLATE_[@_VERSION_]
	One version's machine; then all versions with their notes and instances. *guest show* names a guest's template and version.

*template diff* _TEMPLATE_ [_FROM_ [_TO_]]
	What differs in the definitions and in the sizes of the disks, and the notes between them. By default it compares the current version with the one before. It does not compare what the disks hold.

*template rollback* _TEMPLATE_ [_VERSION_]
	Makes that version current, or the one before. Later versions stay.

*template delete* _TEMPLATE_[@_VERSION_]
	Deletes all versions, or one that is not current, with the disks. On a terminal it asks first. A version with thin instances is refused; other instances go on without it.

The disks of _web@2_ are the volumes _web.v2_ and _web.v2-\*_, in the pools of the guest's own. Each version is a full copy. ISOs, cloud-init seeds and shared volumes are not copied: template and instances use the same one. A cluster has up to 256 templates, with 32 versions each.

An instance gets full copies too. With *--thin* it takes no time and no space, and needs its version for as long as it lives. _KEY_=_VALUE_ is as for *guest set*. Facts, snapshots, schedules and saved memory are no part of a template.

# IDENTITY

Domus gives each instance its own name, uuid and MAC addresses, and the key *cloud_init*, by which QEMU shows the guest its name.

The rest of an identity lies on the disk, and Domus never mounts a guest's disk. The program *domus-identity* in the guest renews it when the uuid has changed, before the network starts: machine-id, host name, the host keys of ssh, DHCP leases and the random seed. It does so for *guest clone* and *backup restore --as* too.

*guest install --image* puts that program into the guest, unless you give your own *--answers*. For any other guest with systemd, say once before *template create*:

```
domus template script | ssh root@base sh
```

Without the program, all instances have the original's machine-id. Only cloud-init, if the guest has it, renews the host name and the keys of ssh then.

Limits:

- A static IP address is copied as it is, also one from *--network-config*. Let the original use DHCP.
- A TPM's state is copied, since it may hold the key of the disk.
- For Windows, run sysprep with /generalize before you stop the original.

# SEE ALSO

*domus*(8), *domus-guest*(5), *domus-install*(7), *domus-site*(5)
