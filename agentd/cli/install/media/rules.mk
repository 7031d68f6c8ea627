# SPDX-License-Identifier: Apache-2.0
# The files of an installation. The command line uses this room; the agent does not.
ROOMS += media
media.dir := agentd/cli/install/media
media.may := base
media.pkg := jansson libcrypto libcrypt
media.adapters := %
media.units := answers login iso

$(B)/obj/agentd/cli/install/media/identity.o: $(B)/made/agentd/cli/install/media/identity.inc
$(B)/obj/agentd/cli/install/media/identity.o: private MADE_CFLAGS := -I$(B)/made/agentd/cli/install/media
$(B)/made/agentd/cli/install/media/identity.inc: agentd/cli/install/media/identity.sh
	@mkdir -p $(@D)
	$(Q)sed 's/[\\"]/\\&/g; s/.*/"&\\n"/' $< >$@
