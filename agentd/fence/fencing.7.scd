domus-fencing(7)

# NAME

domus-fencing - fence (STONITH) devices, levels and tuning

# SETTING A DEVICE

*domus fence set* _NODE_ _AGENT_ selects the fence agent, from the package fence-agents, that powers a node off. The node on which you run the command must have that agent.
Any other node that lacks it shows an alarm in its *status*.

Use _KEY_=@_FILE_ to keep passwords off the command line; it reads the first line of the file. Passwords are stored in the ledger (the replicated cluster database), and are never shown again.

Domus first queries the device's status. It refuses:

- an agent that only cuts a node off from storage or network (fence_scsi, fence_mpath, fence_brocade);
- an agent without a status action;
- an outlet that another node's device switches;
- a device that reports "off" for a node that is in the corosync ring.

A device that does not answer requires *--force*, and *domus check* keeps reporting it.

The timeout of *off* is the sum of the parameters delay, login_timeout, power_wait and power_timeout, and at least 20 s.
fence_sbd needs a power_timeout above the msgwait that *sbd -d* _DISK_ *dump* shows.

With the _AGENT_ *pacemaker*, Pacemaker owns the node's devices, and Domus runs *stonith_admin* according to the property stonith-action.
Each of these devices must pass the same checks. The command is refused if Pacemaker has no device for the node.
With any other _AGENT_, and after *node confirm-off*, Domus reports its proof to Pacemaker (*stonith_admin --confirm*).

# CHECKING DEVICES

*domus fence list* shows each device and its outlet. Check that no two outlets are swapped: the wrong node would be powered off, and a lost node would count as proven off while it runs.
To test this, run *node fence* on each new node before it has guests.

The nodes query each device every hour, and every ten minutes while it does not answer. *fence test* queries it at once. The column STATE shows the last result:

[[ *answers*
:< The device answered.
|  *silent*
:< The device did not answer.
|  *unfit*
:< The device's answers prove nothing. Set another device.
|  *untried*
:< The device has not been queried yet.

# LEVELS

A BMC loses power together with its server, and a server with two power supplies runs on either one. A node may therefore have up to 8 devices, in levels 1 to 9:

```
domus fence set n1 fence_ipmilan ip=10.0.9.1 username=a password=@/root/n1
domus fence outlets fence_apc_snmp ip=10.0.9.21
domus fence add n1 2 fence_apc_snmp ip=10.0.9.21 plug=3
domus fence add n1 2 fence_apc_snmp ip=10.0.9.22 plug=3
domus fence show n1
```

*fence set* sets or replaces device 1, which is in level 1, and keeps the others. *fence set* _NODE_ *none* removes all devices. Each device is queried before it is accepted.

*All devices of a level must succeed.* Domus switches each one off, and then queries each one again. The node is proven off only if all still report "off". A level with an unfit device is not used.

*Levels are tried in order.* The next level starts when the previous one fails or its *patience* expires; a slow level continues in parallel. The first level that succeeds is the proof.
If all levels fail, another node tries, at increasing intervals.

With *fence set --power-on*, the devices of all levels that were started are switched on after the proof. Without a proof, devices that are off stay off.

Domus cannot detect that a level misses a power supply. Create or change a level of several devices while the node has no guests, or between *domus disarm* and *domus arm*. Then test it with *domus node fence*.

# TUNING

*domus fence tune* _NODE_ changes only the values that you give:

*patience=3s*
	How long a level runs before the next one starts. Raise it if a healthy first level takes longer, and the next level should not switch needlessly.

*retries=0*
	How often a level is retried, one second after a device has failed. An agent that was killed at its timeout is not retried, because its *off* may still be in progress.

*delay=0s*
	Decides a fence race between two nodes without quorum: the other node waits this much longer before it fences this one. The node with the longer delay fences first; with equal delays, the node with more guests does.
	The second node waits a further 8 s (more on a slow ring), plus its own patience for each of its levels but one. With quorum there is no race, and this value is ignored.
	The fence delay of the timing profile always comes first; see *domus-timing*(7).

# FABRIC DEVICES

```
domus fence add n1 fabric fence_brocade ip=10.0.9.30 plug=7 ...
```

A fabric device cuts the node off from its storage while the levels run. It is never a proof, and no proof waits for it. The node also needs a first device from *fence set*.
A node that has lost its peer in a two-node cluster does not use fabric devices.

The node *unfences* itself: it switches its fabric devices on when one is added, after each boot, and after an attempt to fence it. Unfencing needs quorum, and guest starts on the node wait for it.
If unfencing fails, these starts fail, *status* shows an alarm, and the node retries every 10 s.

# HISTORY

*domus fence history* also shows an operator's confirmation, an expiry of the guard (watchdog self-fencing), and the reboot of a node that owned something.
TOOK counts from the fence request; for these three it counts from the loss of the node.

In a two-node cluster, the surviving node cannot write to the ledger before it has the proof. Its failures and times are therefore only in its log.

# SEE ALSO

*domus*(8), *domus-cluster*(7), *domus-guard*(7), *domus-timing*(7)
