# SPDX-License-Identifier: Apache-2.0
# The audit log on one node's disk. The agent's part is daemon/auditor.
ROOMS += audit
audit.dir := agentd/audit
audit.may := base
audit.pkg := jansson sqlite3
audit.units := audit

PROGRAMS += domus-audit
domus-audit.main := agentd/audit/main.c
domus-audit.may := base audit
domus-audit.install := sbin
