# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += alert
alert.dir := agentd/daemon/alert
alert.may := base policy engine hypervisor spec guard cluster storage fence
alert.units := messenger
test_messenger.may := arena
MANUALS += agentd/daemon/alert/alerts.7.scd
