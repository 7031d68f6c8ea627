# SPDX-License-Identifier: Apache-2.0
ROOMS += guard
guard.dir := agentd/guard
guard.may := base
guard.units := timing watchdog
test_timing.may := arena policy
test_watchdog.may := arena policy
MANUALS += agentd/guard/guard.7.scd agentd/guard/timing.7.scd
