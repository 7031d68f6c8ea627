# SPDX-License-Identifier: Apache-2.0
# The probe: the guest of `domus selftest`, a disk image that runs without an operating system.
PROBE_IMAGE := $(B)/share/domus/selftest.raw
# As PROBE_DISK_BYTES. Nearly all of it is zeroes.
PROBE_BYTES := 4M
PROBE_SOURCES := $(addprefix agentd/probe/,boot.s main.c data.c disk.c nic.c)
# It is no program of this host, so the packager's flags do not apply.
PROBE_CFLAGS := -m16 -march=i686 -Os -ffreestanding -fno-pic -fno-stack-protector -fcf-protection=none
PROBE_CFLAGS += -fno-asynchronous-unwind-tables -mgeneral-regs-only
PROBE_LDFLAGS := -nostdlib -static -no-pie -Wl,--build-id=none,-z,noexecstack,-T,agentd/probe/probe.ld

all product: $(PROBE_IMAGE)
$(PROBE_IMAGE): $(PROBE_SOURCES) $(wildcard agentd/probe/*.h) agentd/probe/probe.ld agentd/probe/rules.mk agentd/proto/probe.h $(B)/stamp/compiler
	@mkdir -p $(@D)
	$(if $(V),,@echo "  GUEST $@")
	$(Q)$(CC) $(BASE_CFLAGS) $(PROBE_CFLAGS) $(PROBE_LDFLAGS) -Iagentd -o $@ $(PROBE_SOURCES)
	$(Q)truncate --size=$(PROBE_BYTES) $@ && chmod 0644 $@

.PHONY: install-probe
install: install-probe
install-probe: $(PROBE_IMAGE)
	install -D -m 0644 -t $(DESTDIR)$(PREFIX)/share/domus $<
