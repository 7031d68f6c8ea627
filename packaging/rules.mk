# SPDX-License-Identifier: Apache-2.0
# What is installed beside programs and manuals, and the packages: see docs/packages.md.
UNITDIR ?= $(PREFIX)/lib/systemd/system
ZSHDIR ?= $(PREFIX)/share/zsh/vendor-completions
MANUALS += packaging/domus-helpers.8.scd
# The programs that have a paragraph in that manual.
HELPERS = $(shell sed -n 's/^\*\(domus-[a-z]*\)\*$$/\1/p' packaging/domus-helpers.8.scd)

.PHONY: install-system install-examples dist deb rpm
install: install-system install-examples
install-system:
	install -D -m 0644 -t $(DESTDIR)$(UNITDIR) packaging/systemd/*
	install -D -m 0644 packaging/corosync-restart.conf $(DESTDIR)$(UNITDIR)/corosync.service.d/domus.conf
	install -D -m 0644 packaging/sysusers.conf $(DESTDIR)$(PREFIX)/lib/sysusers.d/domus-agent.conf
	install -D -m 0644 packaging/sysusers-web.conf $(DESTDIR)$(PREFIX)/lib/sysusers.d/domus-web.conf
	install -D -m 0755 -t $(DESTDIR)$(PREFIX)/share/domus packaging/package-hook
	install -D -m 0644 packaging/completion/domus.bash \
		$(DESTDIR)$(PREFIX)/share/bash-completion/completions/domus
	install -D -m 0644 packaging/completion/domus.zsh $(DESTDIR)$(ZSHDIR)/_domus
	install -d $(DESTDIR)$(PREFIX)/share/man/man8
	$(foreach h,$(HELPERS),ln -sf domus-helpers.8 $(DESTDIR)$(PREFIX)/share/man/man8/$h.8$(newline))
	$(foreach h,domus-xen domus-xen-hotplug,ln -sf ../man7/domus-xen.7 $(DESTDIR)$(PREFIX)/share/man/man8/$h.8$(newline))

# Without the images and secrets of a make-image that was run in this tree.
install-examples:
	install -d $(DESTDIR)$(PREFIX)/share/doc/domus
	tar -c -C docs --exclude=images --exclude=secrets --owner=0 --group=0 --mode=go=u-w examples | \
		tar -x -C $(DESTDIR)$(PREFIX)/share/doc/domus

dist:
	@packaging/build.sh dist $(BUILD)

deb rpm:
	@packaging/deps.sh install $@
	@packaging/build.sh $@ $(BUILD)
