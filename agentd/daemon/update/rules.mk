# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += update
update.dir := agentd/daemon/update
update.may := base policy engine hypervisor spec guard cluster storage fence
update.units := findings
MANUALS += agentd/daemon/update/update.7.scd

# domus-update-apt is only installed: an agent of the lab must not find it, and update this machine.
all: $(B)/bin/domus-update-job
$(B)/bin/domus-update-job: agentd/daemon/update/domus-update-job
	$(Q)install -D -m 0755 $< $@

.PHONY: install-update
install: install-update
install-update:
	install -d $(DESTDIR)$(PREFIX)/sbin $(DESTDIR)$(PREFIX)/share/man/man8
	for script in domus-update-job domus-update-apt; do \
		install -m 0755 agentd/daemon/update/$$script $(DESTDIR)$(PREFIX)/sbin && \
		ln -sf ../man7/domus-update.7 $(DESTDIR)$(PREFIX)/share/man/man8/$$script.8 || exit; done
