# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += recorder
recorder.dir := agentd/daemon/recorder
recorder.may := base policy history engine hypervisor spec guard cluster storage fence
recorder.units := recorder
