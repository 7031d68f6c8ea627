# SPDX-License-Identifier: Apache-2.0
# Uploads on one node's disk. The agent's part is ctl/api_upload.c.
ROOMS += spool
spool.dir := agentd/spool
spool.may := base
spool.units := spool

PROGRAMS += domus-spool
domus-spool.main := agentd/spool/main.c
domus-spool.may := base proto spool
domus-spool.install := sbin
