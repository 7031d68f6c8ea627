# SPDX-License-Identifier: Apache-2.0
ROOMS += shelf
shelf.dir := agentd/shelf
shelf.may := base hypervisor policy
shelf.pkg := jansson libcrypto
shelf.adapters := %
shelf.units := shelf retention seal
MANUALS += agentd/shelf/backup.7.scd

all: $(B)/bin/domus-backup-files
$(B)/bin/domus-backup-files: agentd/shelf/domus-backup-files
	$(Q)install -D -m 0755 $< $@

.PHONY: install-shelf
install: install-shelf
install-shelf:
	install -D -m 0755 -t $(DESTDIR)$(PREFIX)/sbin agentd/shelf/domus-backup-files
	install -d $(DESTDIR)$(PREFIX)/share/man/man8
	ln -sf ../man7/domus-backup.7 $(DESTDIR)$(PREFIX)/share/man/man8/domus-backup-files.8
