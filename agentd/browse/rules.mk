# SPDX-License-Identifier: Apache-2.0
# Single files of a backup, for callers who are not root. The agent's part is ctl/api_browse.c.
ROOMS += browse
browse.dir := agentd/browse
browse.may := base proto
browse.units := browse

PROGRAMS += domus-browse
domus-browse.main := agentd/browse/main.c
domus-browse.may := base proto spec backup spool browse
domus-browse.pkg := jansson
domus-browse.install := sbin
