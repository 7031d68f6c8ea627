# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += runner
runner.dir := agentd/daemon/runner
runner.may := base policy proto engine hypervisor spec guard cluster storage fence
