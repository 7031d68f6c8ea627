# SPDX-License-Identifier: Apache-2.0
# The lab's own programs: a node's first process, and the nodes' power switch.
LAB_PROGRAMS := $(B)/bin/lab_node $(B)/bin/fence_lab
LAB_NEEDS += $(LAB_PROGRAMS)

$(B)/bin/lab_node: tests/lab/lab_node.c tests/lab/life.c tests/lab/life.h
$(B)/bin/fence_lab: tests/lab/fence_lab.c tests/lab/power.c tests/lab/life.c \
	tests/lab/power.h tests/lab/life.h

$(B)/bin/vmlab-writer: tests/lab/vmlab_writer.c

# Static, since a power switch has to be fast.
$(LAB_PROGRAMS) $(B)/bin/vmlab-writer: $(COMPILER)
	@mkdir -p $(@D)
	$(if $(V),,@echo "  LAB  $@")
	$(Q)$(CC) $(BASE_CFLAGS) -O2 -static -s -o $@ $(filter %.c,$^)

LAB_PRELOADS := $(B)/bin/lab_board.so $(B)/bin/lab_diag.so
LAB_NEEDS += $(LAB_PRELOADS)
all: $(LAB_PRELOADS)
$(LAB_PRELOADS): $(B)/bin/%.so: tests/lab/%.c $(COMPILER)
	@mkdir -p $(@D)
	$(Q)$(CC) $(BASE_CFLAGS) -U_FORTIFY_SOURCE -O2 -shared -fPIC -o $@ $<

BENCHES += bench-lab
.PHONY: bench-lab
bench-lab: $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/bench_lab.py

# Real systems under an emulated processor take minutes. Not a part of make check.
.PHONY: check-install
check-install:
	@packaging/deps.sh install systems
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS) $(B)/guest/beacon
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-install $(if $K,-k "$K") tests/lab/real_systems.py tests/lab/real_convert.py tests/lab/real_vlans.py \
		tests/lab/real_readme.py tests/lab/real_hosts.py

# Debian's installer to its end, twice. The host's package source has to serve udebs.
.PHONY: check-installer
check-installer:
	@packaging/deps.sh install systems
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-installer $(if $K,-k "$K") tests/lab/real_installer.py

# OpenTofu, Ansible, nginx and generated TypeScript against the HTTPS API, and its tests on Debian 13.
.PHONY: check-web
check-web:
	@packaging/deps.sh install packages
	@packaging/deps.sh install clients
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -rfEs -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-web $(if $K,-k "$K") tests/lab/real_web.py

# Builds the packages, runs lintian, installs them into a root of their own and runs a guest there.
.PHONY: check-packages
check-packages:
	@packaging/deps.sh install packages
	+@$(MAKE) -s --no-print-directory $(B)/guest/tally
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-packages tests/lab/real_packages.py

# Node machines: emulated computers with device-mapper, LVM and watchdogs. Not a part of make check.
#	make check-vm [K=watchdog]	all of their tests, or those whose names hold a word
VM_TESTS := tests/lab/vmlab_machines.py tests/lab/vmlab_lvm.py tests/lab/vmlab_reserve.py tests/lab/vmlab_multipath.py tests/lab/vmlab_lockd.py tests/lab/vmlab_cluster.py tests/lab/vmlab_guest.py tests/lab/vmlab_copies.py tests/lab/vmlab_recovery.py tests/lab/vmlab_install.py tests/lab/vmlab_guard.py
VM_TESTS += tests/lab/vmlab_fastio.py tests/lab/vmlab_vhost.py tests/lab/vmlab_pci.py
VM_PROGRAMS := $(addprefix $(B)/bin/,domus domus-agentd domus-audit domus-dm domus-drbd domus-launch domus-relay domus-history domus-keep domus-guardd) $(B)/bin/vmlab-storage $(B)/bin/vmlab-writer \
	$(B)/guest/vmlinux $(B)/guest/initrd.img $(B)/guest/tally $(B)/guest/virtio_beacon $(B)/share/domus/selftest.raw
PROGRAMS += vmlab-storage
vmlab-storage.main := tests/lab/vmlab_storage.c
vmlab-storage.may := base storage dm
.PHONY: check-vm vm-image
vm-image:
	@packaging/deps.sh install vm
	@$(PYTHON) tests/lab/vmlab_image.py $(abspath $(B))/cache/vmlab

check-vm:
	@packaging/deps.sh install vm
	+@$(MAKE) -s --no-print-directory $(VM_PROGRAMS)
	@BUILD=$(abspath $(B)) VM_PROGRAMS='$(VM_PROGRAMS)' $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-vm $(if $K,-k "$K") $(VM_TESTS)

#	make torture-migrate [MIGRATIONS=1000] [SEED=1] [FAULT=drop]	migrations that are broken at random moments
#	make check-slow [K=word]			lab tests that take too long for each change
.PHONY: torture-migrate check-slow
torture-migrate:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/torture_migrate.py $(or $(MIGRATIONS),1000) $(or $(SEED),1) $(FAULT)

check-slow:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) -m pytest -q -p no:cacheprovider $(SIDE_BY_SIDE) \
		--basetemp=$(abspath $(B))/pytest-slow $(if $K,-k "$K") $(wildcard tests/lab/slow_*.py)

#	make check-nas [SHARE=nfs4.2|nfs4.1|nfs3|smb] [KERNEL=suite] [K=word]	lab tests on real shares, each node with a kernel of its own
NAS_SHORT := nas_days.py nas_locks.py test_backup.py test_template.py
NAS_TESTS.nfs4.2 := $(NAS_SHORT) test_howto.py test_recovery.py test_repository.py test_storage.py test_move.py test_saved.py test_data.py test_selftest.py
NAS_TESTS.nfs4.1 := $(NAS_SHORT) test_selftest.py
NAS_TESTS.nfs3 := $(NAS_SHORT) test_selftest.py
NAS_TESTS.smb := test_backup.py test_repository.py
SHARE ?= nfs4.2
KERNEL ?= forky
.PHONY: check-nas
check-nas:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) LAB_SHARE=$(SHARE) LAB_KERNEL=$(KERNEL) $(PYTHON) -m pytest -q -p no:cacheprovider \
		--basetemp=$(abspath $(B))/pytest-nas $(if $K,-k "$K") $(addprefix tests/lab/,$(NAS_TESTS.$(SHARE)))

#	make torture-move [MOVES=200] [SEED=1]	disk moves that are broken at random moments
.PHONY: torture-move
torture-move:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/torture_move.py $(or $(MOVES),200) $(or $(SEED),1)

#	make torture-data [STEPS=20000] [SEED=1] [LABS=2] [WITHOUT="rule..."]	random commands that must lose no data
.PHONY: torture-data
torture-data:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/torture_data.py $(or $(STEPS),20000) $(or $(SEED),1) $(or $(LABS),2) $(WITHOUT)

#	make torture [ROUNDS=200] [SEED=1] [PROFILE=fast|steady]	five guarded nodes under random trouble
.PHONY: torture
torture:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/lab/torture.py $(or $(ROUNDS),200) $(or $(SEED),1)

#	make check-xen [K=word]		real Xen on emulated hosts; these three need an otherwise idle machine
#	make demo-xen			a domU starts, migrates, and survives its host's crash
#	make bench-xen [RUNS=3]		beside xl
XEN_PROGRAMS := $(addprefix $(B)/bin/,domus domus-agentd domus-audit domus-dm domus-drbd domus-history domus-keep domus-guardd domus-setup domus-xen domus-xen-hotplug) \
	$(B)/guest/vmlinux $(B)/guest/domu.img $(B)/guest/stamp $(B)/share/domus/selftest.raw
.PHONY: xen-image xen-lab check-xen demo-xen bench-xen
IN_XEN_LAB = BUILD=$(abspath $(B)) VM_PROGRAMS='$(XEN_PROGRAMS)' RUNS=$(RUNS) $(PYTHON) -B
xen-image:
	@packaging/deps.sh install vm
	@$(PYTHON) tests/lab/xenlab_image.py $(abspath $(B))/cache/xenlab
xen-lab:
	@packaging/deps.sh install vm
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS) $(XEN_PROGRAMS)
check-xen: xen-lab
	@$(IN_XEN_LAB) -m pytest -q -p no:cacheprovider --basetemp=$(abspath $(B))/pytest-xen $(if $K,-k "$K") \
		$(patsubst %,tests/lab/xenlab_%.py,host pair copies trixie)
demo-xen: xen-lab
	@$(IN_XEN_LAB) tests/lab/xenlab_demo.py
bench-xen: xen-lab
	@$(IN_XEN_LAB) tests/bench/bench_xen.py
