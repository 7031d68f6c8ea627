# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += auditor
auditor.dir := agentd/daemon/auditor
auditor.may := base audit policy engine hypervisor spec guard cluster storage fence
auditor.units := audit_backlog
