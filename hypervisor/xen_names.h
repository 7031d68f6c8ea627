/* SPDX-License-Identifier: Apache-2.0
 * The names by which domus-guardd, the agent and domus-xen meet on a Xen host. */
#ifndef DOMUS_HYPERVISOR_XEN_NAMES_H
#define DOMUS_HYPERVISOR_XEN_NAMES_H

#define XEN_PROGRAM      "domus-xen"
#define XEN_CAPABILITIES "/proc/xen/capabilities"
#define XEN_DOM0         "control_d" /* in that file */

/* Behind a guest's UUID: its run record. */
#define XEN_RECORD "xen"

/*
 * A valve is the device-mapper device XEN_VALVE "UUID-SLOT" through which a guest reaches a volume.
 * "UUID-claim" maps nothing, and exists from before a domain's creation until after its end. So the
 * kernel names our guests, also if the run directory is lost.
 */
#define XEN_VALVE       "domus-xen-"
#define XEN_CLAIM       "claim"
#define XEN_VALVE_NAMES "/sys/block/dm-*/dm/name"

/*
 * `domus-xen hold RUN_DIR` serves domus-guardd on its standard input, a SOCK_SEQPACKET socket. It
 * first sends one of these two. For each message that it gets, it pauses all our domains, suspends
 * all valves, and answers XEN_STILL or the reason why not.
 */
#define XEN_ON_HARDWARE "hardware"
#define XEN_NESTED      "nested"
#define XEN_STILL       "still"

#endif
