# SPDX-License-Identifier: Apache-2.0
ROOMS += shelf
shelf.dir := agentd/shelf
shelf.may := base hypervisor
shelf.pkg := jansson libcrypto
shelf.adapters := %
shelf.units := shelf
MANUALS += agentd/shelf/backup.7.scd
