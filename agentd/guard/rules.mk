# SPDX-License-Identifier: Apache-2.0
ROOMS += guard
guard.dir := agentd/guard
guard.may := base
MANUALS += agentd/guard/guard.7.scd
