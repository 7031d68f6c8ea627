# SPDX-License-Identifier: Apache-2.0
ROOMS += pacemaker
pacemaker.dir := agentd/fence/pacemaker
pacemaker.may := base fence
pacemaker.pkg := pacemaker-service glib-2.0
pacemaker.adapters := %
pacemaker.units := pcmk_exec
