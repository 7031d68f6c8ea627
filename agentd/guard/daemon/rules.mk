# SPDX-License-Identifier: Apache-2.0
# Of base and hypervisor it takes only names: the program needs no library but libc.
ROOMS += guardd
guardd.dir := agentd/guard/daemon
guardd.may := base hypervisor guard
guardd.units := guardd guard_link
MANUALS += agentd/guard/daemon/domus-guardd.8.scd

PROGRAMS += domus-guardd
domus-guardd.main := agentd/guard/daemon/main.c
domus-guardd.may := base hypervisor guard guardd
domus-guardd.install := sbin
