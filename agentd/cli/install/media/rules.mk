# SPDX-License-Identifier: Apache-2.0
# The files of an installation. The command line uses this room; the agent does not.
ROOMS += install
install.dir := agentd/install
install.may := base
install.pkg := jansson libcrypto libcrypt
install.adapters := %
install.units := answers login iso
MANUALS += agentd/install/install.7.scd

$(B)/obj/agentd/install/identity.o: $(B)/made/agentd/install/identity.inc
$(B)/obj/agentd/install/identity.o: private MADE_CFLAGS := -I$(B)/made/agentd/install
$(B)/made/agentd/install/identity.inc: agentd/install/identity.sh
	@mkdir -p $(@D)
	$(Q)sed 's/[\\"]/\\&/g; s/.*/"&\\n"/' $< >$@
