# SPDX-License-Identifier: Apache-2.0
ROOMS += fence
fence.dir := agentd/fence
fence.may := base
fence.pkg := libxml-2.0
fence.units := fence_device fence_trial stonith
MANUALS += agentd/fence/fencing.7.scd
