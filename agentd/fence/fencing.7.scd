domus-fencing(7)

# NAME

domus-fencing - several fence devices for one node

# LEVELS

A server's management board dies with the server's power, and a server with two power supplies runs on either. So a node may have up to 8 devices, in levels from 1 to 9:

```
domus fence set n1 fence_ipmilan ip=10.0.9.1 username=a password=@/root/n1
domus fence outlets fence_apc_snmp ip=10.0.9.21
domus fence add n1 2 fence_apc_snmp ip=10.0.9.21 plug=3
domus fence add n1 2 fence_apc_snmp ip=10.0.9.22 plug=3
domus fence show n1
```

*fence set* gives or replaces device 1, which is of level 1, and leaves the others. *fence set* _NODE_ *none* removes all. Each device is asked before it is taken, and every hour.

The devices of one level are needed *together*. Domus switches each off, and then asks each again. Only if all still say "off" is the node proven off. A level with an unfit device is not used.

The levels are tried *one after the other*. The next level begins when one fails, or after the patience; a slow level goes on beside it. The first level that succeeds is the proof.
If all fail, another node tries, with growing pauses. With *--power-on* of *fence set*, the devices of all levels that were begun are switched on after the proof. Without a proof, what is off stays off.

Domus cannot know that a level lacks a power supply. Build or change a level of several devices while the node has no guests, or between *domus disarm* and *domus arm*. Then try it with *domus node fence*.

# TUNING

*domus fence tune* _NODE_ changes the values that it names:

*patience=3s*
	How long a level has alone. Raise it if a healthy first level takes longer, and the next one should not switch needlessly.

*retries=0*
	How often a level is tried again, a second after a device has failed. An agent that was killed at its timeout is not repeated, because its *off* may still be on its way.

*delay=0s*
	Against duels of two nodes without a majority: the other node waits so much longer before it fences this one. The node with the longer delay shoots first; with equal delays, the node with more guests.
	The second node waits a further 8 s (more on a slow ring), and its own patience for each of its levels but one. A majority has no duel, and ignores this value.
	The fence delay of the timing profile comes first in each case; see *domus-timing*(7).

# FABRIC DEVICES

```
domus fence add n1 fabric fence_brocade ip=10.0.9.30 plug=7 ...
```

Such a device cuts the node from its storage while the levels are at work. It is never a proof, no proof waits for it, and the node needs a first device beside it. One half of a pair does not use it.

The node *unfences* itself: it switches its fabric devices on when one is added, after each boot, and after an attempt to fence it. It needs the majority for that. Starts on the node wait meanwhile.
If unfencing fails, these starts fail, *status* has an alarm, and the node tries again every 10 s.

# HISTORY

*domus fence history* also shows a person's word, a guard's expiry, and the reboot of a node that owned something. TOOK counts from the order to fence; for those three it counts from the loss.
One half of a pair cannot write to the ledger before its proof, so only its log has its failures and times.

# SEE ALSO

*domus*(8), *domus-guard*(7), *domus-timing*(7)
