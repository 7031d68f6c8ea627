# SPDX-License-Identifier: Apache-2.0
ROOMS += guard
guard.dir := agentd/guard
guard.may := base
