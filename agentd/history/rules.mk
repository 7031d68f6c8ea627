# SPDX-License-Identifier: Apache-2.0
# The history of load on one node's disk. Only domus-history opens it; the agent's part is daemon/recorder.
ROOMS += history
history.dir := agentd/history
history.may := base
history.pkg := sqlite3
history.cflags := -Wconversion
history.units := history

PROGRAMS += domus-history
domus-history.main := agentd/history/main.c
domus-history.may := base history
domus-history.install := sbin
MANUALS += agentd/history/history.7.scd
