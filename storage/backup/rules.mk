# SPDX-License-Identifier: Apache-2.0
ROOMS += backup
backup.dir := storage/backup
backup.may := base spec policy
backup.pkg := jansson libcrypto
backup.adapters := %
backup.units := shelf retention seal
MANUALS += storage/backup/backup.7.scd

all: $(B)/bin/domus-backup-files $(B)/bin/domus-backup-jail
$(B)/bin/domus-backup-files $(B)/bin/domus-backup-jail: $(B)/bin/%: storage/backup/%
	$(Q)install -D -m 0755 $< $@

.PHONY: install-backup
install: install-backup
install-backup:
	install -D -m 0755 -t $(DESTDIR)$(PREFIX)/sbin storage/backup/domus-backup-files storage/backup/domus-backup-jail
	install -d $(DESTDIR)$(PREFIX)/share/man/man8
	ln -sf ../man7/domus-backup.7 $(DESTDIR)$(PREFIX)/share/man/man8/domus-backup-files.8
	ln -sf ../man7/domus-backup.7 $(DESTDIR)$(PREFIX)/share/man/man8/domus-backup-jail.8
	ln -sf ../man7/domus-backup.7 $(DESTDIR)$(PREFIX)/share/man/man8/domus-browse.8
