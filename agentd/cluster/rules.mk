# SPDX-License-Identifier: Apache-2.0
ROOMS += cluster
cluster.dir := agentd/cluster
cluster.may := base
cluster.pkg := libcpg libquorum libcmap libvotequorum libcfg libcorosync_common
cluster.adapters := corosync.c corosync_map.c corosync_end.c corosync_links.c corosync_side.c
cluster.units := membership corosync corosync_map corosync_links ledger_msg ledger ledger_propose ledger_voters ledger_pair ledger_exits ledger_leader ledger_snapshot ledger_version ledger_digest ledger_answer ledger_explore
