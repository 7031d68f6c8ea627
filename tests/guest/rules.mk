# SPDX-License-Identifier: Apache-2.0
# The test guest: Debian's cloud kernel and an initramfs with one program of ours.
GUEST := $(B)/guest
GUEST_SRC := $(addprefix tests/guest/,init.c web.c counter.c port.c)
# Downloaded once, for all kinds of builds.
GUEST_CACHE := $(BUILD)/cache/guest

ifdef SAN
LAB_NEEDS += $(B)/cache/guest
$(B)/cache/guest: | $(GUEST_CACHE)/package
	@mkdir -p $(@D) && ln -sfn $(abspath $(GUEST_CACHE)) $@
endif

LAB_NEEDS += $(GUEST)/vmlinux $(GUEST)/initrd.img

$(GUEST)/init: $(GUEST_SRC) tests/guest/guest.h $(COMPILER)
	@mkdir -p $(@D)
	$(if $(V),,@echo "  GUEST $@")
	$(Q)$(CC) $(BASE_CFLAGS) -O2 -static -s -o $@ $(GUEST_SRC)

LAB_NEEDS += $(GUEST)/installer
$(GUEST)/installer: tests/guest/installer.c $(COMPILER)
	@mkdir -p $(@D)
	$(Q)$(CC) $(BASE_CFLAGS) -O2 -static -s -o $@ $<

$(GUEST_CACHE)/package: | tests/guest/kernel.py
	$(if $(V),,@echo "  FETCH $@")
	$(Q)$(PYTHON) tests/guest/kernel.py fetch $(@D)

$(GUEST)/vmlinux: $(GUEST_CACHE)/package tests/guest/kernel.py
	$(if $(V),,@echo "  GUEST $@")
	$(Q)$(PYTHON) tests/guest/kernel.py vmlinux $(GUEST_CACHE) $@

$(GUEST)/initrd.img: $(GUEST)/init $(GUEST_CACHE)/package tests/guest/kernel.py
	$(if $(V),,@echo "  GUEST $@")
	$(Q)$(PYTHON) tests/guest/kernel.py initrd $(GUEST_CACHE) $(GUEST)/init $@

LAB_NEEDS += $(GUEST)/stamp $(GUEST)/announcer
$(GUEST)/announcer: tests/guest/beacon.s
$(GUEST)/tally $(GUEST)/beacon $(GUEST)/stamp $(GUEST)/announcer $(GUEST)/virtio_beacon: $(GUEST)/%: tests/guest/%.s
	@mkdir -p $(@D)
	$(Q)$(AS) --32 -o $@.o $< && $(LD) -m elf_i386 -Ttext 0x7c00 -e 0x7c00 --oformat binary -o $@ $@.o

$(GUEST)/domu.img: tests/guest/domu.c $(COMPILER) $(GUEST_CACHE)/package tests/guest/kernel.py
	@mkdir -p $(@D)
	$(Q)$(CC) $(BASE_CFLAGS) -O2 -static -s -o $(GUEST)/domu $<
	$(Q)$(PYTHON) tests/guest/kernel.py xen-initrd $(GUEST_CACHE) $(GUEST)/domu $@

# For its validators.
FETCH_CLOUD_INIT := apt-get -qq -o APT::Sandbox::User=root download cloud-init
LAB_NEEDS += $(GUEST_CACHE)/cloud-init
$(GUEST_CACHE)/cloud-init: | $(GUEST_CACHE)/package
	$(if $(V),,@echo "  FETCH $@")
	$(Q)rm -rf $@.new && mkdir $@.new && cd $@.new && \
		{ $(FETCH_CLOUD_INIT) || { apt-get -qq update && $(FETCH_CLOUD_INIT); }; } && dpkg -x *.deb .
	$(Q)mv $@.new $@
