# SPDX-License-Identifier: Apache-2.0
# The files of an installation. The command line uses this room; the agent does not.
ROOMS += media
media.dir := agentd/cli/install/media
media.may := base
media.pkg := jansson libcrypto libcrypt
media.adapters := %
media.units := answers login iso

# People read these scripts.
$(B)/made/agentd/cli/install/media/identity.inc $(B)/made/agentd/cli/install/media/guest_agent.inc: WHOLE := 1
