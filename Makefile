# SPDX-License-Identifier: Apache-2.0
# Builds, tests and installs Domus. One make for all folders: each rules.mk declares its room.
#
#	make [SAN=1] [V=1]	all programs (SAN=1: with ASan and UBSan at -O0, apart, in BUILD/san)
#	make check		install what is missing (as root), build, lint, unit tests, 500 simulated clusters, main lab tests
#	make check-changed [SINCE=HEAD]	the unit and lab tests for what differs from that commit
#	make check-all [PARTS="crash-points model ..."]	what check leaves out: see ALL_PARTS below
#	make check-release [PARTS="vm ..."]	what CI leaves out; it takes hours, and continues where it stopped (tests/release)
#	make demo [KEEP=1]	three nodes on this machine keep a guest alive
#	make case-web case-office [FULL=1] [KEEP=1]	a shop, an office: docs/examples in a lab, with clients and crashes
#	make lab-programs	what tests/lab/lab needs
#	make unit [T="buf map"]	unit tests, or only test_buf and test_map
#	make sim [SEEDS=N]	a simulated cluster in trouble, N times (default 500)
#	make crash-points [SAMPLE=k]	a crash of an agent at each thing that it does
#	make fresh-seeds [FRESH_SECONDS=300]	simulated clusters that nobody has seen yet
#	make mutants [M="name..."] [SAMPLE=k]	whether the simulator finds deliberate faults (tests/mutants)
#	make model [QUICK=1]	check the models of the protocol with Spin (tests/model)
#	make check-trace	replay what the simulator's ledgers do against the models' rules
#	make fuzz [FUZZ_SECONDS=60]	fuzz the policy language (tests/fuzz)
#	make check-vm [K=word]	node machines: real LVM, device-mapper and watchdogs (tests/lab/vmlab.py)
#	make check-xen [K=word]	real Xen on emulated hosts (tests/lab/xenlab.py)
#	make check-install [K=word]	Debian's real installer, a cloud image, and hosts from packages to purge (tests/lab/real_*.py)
#	make dist deb rpm	a tarball, or packages, in BUILD/dist, BUILD/deb, BUILD/rpm (docs/packages.md)
#	make check-packages	lintian, and a guest in a root that has only the packages
#	make check-lab lint golden bench install clean
#
# A rules.mk sets plain variables (NAME is the room's or the program's):
#	ROOMS += NAME		a folder that becomes BUILD/lib/NAME.a
#	NAME.dir		that folder; main.c in it is left to a program
#	NAME.inner		folders in it that belong to it too; of their .y and .l files bison and flex make C
#	NAME.may		rooms that it may include and link
#	NAME.links		rooms that it links and may not include: they implement a header of another room
#	NAME.pkg NAME.libs	its pkg-config packages, other libraries
#	NAME.cflags		more flags for the compiler
#	NAME.adapters		files (% = all) that may use the loop, GLib, libqb, corosync
#	NAME.pure		files that may call nothing but tests/lint/pure_symbols.txt
#	NAME.units		its tests: X stands for tests/unit/test_X.c
#	test_X.may		rooms that this test needs beyond the room and its own
#	PROGRAMS += NAME	BUILD/bin/NAME, with NAME.main, NAME.may, NAME.install (sbin, bin; none: stays here)
#	MANUALS			its manual pages (scdoc): NAME.SECTION.scd
#	LAB_NEEDS DEMO BENCHES	what the lab tests need; what make demo runs; targets of make bench

BUILD ?= build
B := $(BUILD)$(if $(SAN),/san)
PREFIX ?= /usr
CC ?= cc
PYTHON := PYTHONDONTWRITEBYTECODE=1 /usr/bin/python3
# An optimizer hides faults from the sanitizers: it merges the frames of the functions that it inlines.
CFLAGS ?= $(if $(SAN),-O0 -g,-O2 -g -D_FORTIFY_SOURCE=2)

WARNINGS := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wvla -Werror
# An update of a library must not break the build: Expat of Debian 13 deprecates calls that Debian 12 still needs.
WARNINGS += -Wno-error=deprecated-declarations
ifdef SAN
SANITIZE := -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer
# As a shared library, gcc's UBSan ignores log_path, ASan refuses the lab's LD_PRELOAD, and the loader may find another GCC's.
$(B)/bin/% $(B)/unit/%: LDFLAGS += -static-libasan -static-libubsan
export ASAN_OPTIONS ?= detect_stack_use_after_return=1
export UBSAN_OPTIONS ?= print_stacktrace=1
endif
LANGUAGE := -std=gnu23 -D_GNU_SOURCE
# An initializer has to zero all that it does not name. Without this flag, GCC clears only the first member of a union.
# clang, which builds the fuzzer, clears all of it and has no such flag.
ZERO_INIT := $(if $(findstring clang,$(CC)),,-fzero-init-padding-bits=all)
BASE_CFLAGS := $(LANGUAGE) $(ZERO_INIT) $(WARNINGS)
STRICT_CFLAGS := $(BASE_CFLAGS) -fPIE -fstack-protector-strong -pthread $(SANITIZE)
COMPILER := $(B)/stamp/compiler
Q := $(if $(V),,@)

# All processors, unless -j says otherwise.
ifeq ($(MAKELEVEL),0)
ifeq ($(filter -j%,$(MAKEFLAGS)),)
MAKEFLAGS += -j$(shell nproc)
endif
endif

.DEFAULT_GOAL := all
.DELETE_ON_ERROR:
.SUFFIXES:
.PHONY: all product check check-all check-unit check-lab lab-rest unit unit-programs demo lint golden bench install clean deps FORCE

RULES := $(wildcard policy/rules.mk storage/rules.mk storage/*/rules.mk storage/*/*/rules.mk hypervisor/rules.mk hypervisor/*/rules.mk hypervisor/*/*/rules.mk \
	agentd/*/rules.mk agentd/*/*/rules.mk agentd/*/*/*/rules.mk tests/*/rules.mk packaging/rules.mk resource-agents/rules.mk)
include $(RULES)
DEMO ?= tests/lab/demo.py

# The rooms, and all that they need for linking.
needs = $(sort $1 $(foreach r,$1,$($r.may) $($r.links)))
closure = $(if $(filter-out $1,$(call needs,$1)),$(call closure,$(call needs,$1)),$(sort $1))
libs_of = $(foreach r,$(call closure,$1),$(B)/lib/$r.a)
pkgs_of = $(sort $(foreach r,$(call closure,$1),$($r.pkg)))

# Asked late and once for each list, since make check may have to install the packages first.
# Their folders count as the system's, so that our warnings are about our code.
pkg_cflags = $(if $(strip $1),$(call once,cflags $(strip $1),pkg-config --cflags $1))
pkg_libs = $(if $(strip $1),$(call once,libs $(strip $1),pkg-config --libs $1))
once = $(or $(once.$(key)),$(eval once.$(key) := $(call ask,$2) )$(once.$(key)))
ask = $(patsubst -I%,-isystem%,$(shell $1))
key = $(subst $(space),.,$1)
empty :=
space := $(empty) $(empty)

# All that a file can include stands in the forest of its room or program: links to the rooms that
# it may know, and nothing else, so that the compiler proves the layers.

# $1 is the room.
define room_rules
$1.src := $$(filter-out $$($1.dir)/main.c,$$(wildcard $$($1.dir)/*.c $$(foreach i,$$($1.inner),$$($1.dir)/$$i/*.[cly])))
$1.obj := $$(patsubst %,$(B)/obj/%.o,$$(basename $$($1.src)))
$$($1.obj): private OWNER := $1
$$($1.obj): private PKGS = $$($1.pkg)
$1.scripts := $$(wildcard $$($1.dir)/*.sh $$($1.inner:%=$$($1.dir)/%/*.sh))
$$($1.obj): | $(B)/include/$1 $$($1.scripts:%.sh=$(B)/made/%.inc)
$$($1.scripts:%.sh=$(B)/made/%.inc): $$($1.scripts)
$(B)/include/$1: private LINKS := $1 $$($1.may)
$(B)/lib/$1.a: $$($1.obj) $(B)/stamp/$1
$(B)/stamp/$1: private TEXT := $$($1.obj:$(B)/%=%)
UNITS += $$($1.units)
$$(foreach u,$$($1.units),$$(eval unit.$$u := $1))
endef

# $1 is the program, $2 the object of its main.c.
define program_rules
$2: private OWNER := $1
$2: private PKGS = $$(call pkgs_of,$$($1.may))
$2: | $(B)/include/$1
$(B)/include/$1: private LINKS := $$($1.may)
$(B)/bin/$1: private LINK := $$($1.may)
$(B)/bin/$1: $2 $$(call libs_of,$$($1.may))
endef

# $1 is the X of tests/unit/test_X.c, $2 the rooms that it links: the kit, its own, its wishes.
# Optimizing a test takes longer than running it.
define unit_rules
$(B)/obj/tests/unit/test_$1.o: private OWNER := unit
$(B)/obj/tests/unit/test_$1.o: private CFLAGS := -O0 -g
$(B)/obj/tests/unit/test_$1.o: private PKGS = $$(call pkgs_of,$2)
$(B)/obj/tests/unit/test_$1.o: | $(B)/include/unit
$(B)/unit/test_$1: private LINK := $2
$(B)/unit/test_$1: $(B)/obj/tests/unit/test_$1.o $$(call libs_of,$2)
endef

$(foreach r,$(ROOMS),$(eval $(call room_rules,$r)))
main_obj = $(patsubst %.c,$(B)/obj/%.o,$($1.main))
$(foreach p,$(PROGRAMS),$(eval $(call program_rules,$p,$(call main_obj,$p))))
$(foreach u,$(UNITS),$(eval $(call unit_rules,$u,kit $(unit.$u) $(test_$u.may))))
FORESTS := $(ROOMS) $(PROGRAMS) unit
$(B)/include/unit: private LINKS := $(ROOMS)

all: $(PROGRAMS:%=$(B)/bin/%)

# Refuses an old compiler. The file holds the version, so that a new compiler rebuilds every object.
$(COMPILER): FORCE
	@mkdir -p $(@D)
	@version=$$(printf '#if __GNUC__ >= 16 || __clang_major__ >= 22\n__VERSION__\n#endif\n' | $(CC) -E -P -x c - | grep .) || \
		{ echo "Domus needs GCC 16 or later, and $(CC) is older or missing; name one with CC=PROGRAM" >&2; exit 1; }; \
		echo "$$version" | cmp -s - $@ || echo "$$version" >$@

# A dependency file names its object by $(B), since BUILD may be relative in one run and absolute in the next.
define compile
	@mkdir -p $(@D)
	$(if $(V),,@echo "  CC   $<")
	$(Q)$(CC) $(STRICT_CFLAGS) $(CPPFLAGS) $(CFLAGS) $($(OWNER).cflags) $(MADE_CFLAGS) -I$(B)/include/$(OWNER) -I$(B)/made \
		$(call pkg_cflags,$(sort $(PKGS))) -MMD -MP -MT '$$(B)/$(@:$(B)/%=%)' -c -o $@ $<
endef
$(B)/obj/%.o: %.c $(COMPILER)
	$(compile)
$(B)/obj/%.o: $(B)/made/%.c $(COMPILER)
	$(compile)

# make knows rules of its own for these, which would write beside the sources.
%.c: %.y
%.c: %.l
.PRECIOUS: $(B)/made/%.c $(B)/made/%.h
$(B)/made/%.c $(B)/made/%.h: %.y
	@mkdir -p $(@D)
	$(Q)bison -Werror --header=$(B)/made/$*.h -o $(B)/made/$*.c $<
$(B)/made/%.c: %.l
	@mkdir -p $(@D)
	$(Q)flex -o $@ $<

# A room's script DIR/NAME.sh is the C string <DIR/NAME.inc>.
$(B)/made/%.inc: %.sh packaging/embed.awk
	@mkdir -p $(@D)
	$(Q)awk -v whole=$(WHOLE) -f packaging/embed.awk $< >$@

# A room with other rooms in its directory shows only its own headers.
PARENTS := $(foreach r,$(ROOMS),$(if $(filter $($r.dir)/%,$(foreach s,$(ROOMS),$($s.dir))),$r))
$(foreach r,$(PARENTS),$(eval $(B)/headers/$r: $($r.dir)))
$(PARENTS:%=$(B)/headers/%): $(RULES)
	@rm -rf $@ && mkdir -p $@
	@ln -s $(abspath $(wildcard $($(@F).dir)/*.h) $(addprefix $($(@F).dir)/,$($(@F).inner))) $@

$(FORESTS:%=$(B)/include/%): $(RULES) | $(PARENTS:%=$(B)/headers/%)
	@rm -rf $@ && mkdir -p $@
	@$(foreach r,$(sort $(LINKS)),ln -s $(abspath $(if $(filter $r,$(PARENTS)),$(B)/headers/$r,$($r.dir))) $@/$r;)

# The list of a library's objects: a deleted source changes it, so the library is made anew.
$(ROOMS:%=$(B)/stamp/%): FORCE
	@mkdir -p $(@D)
	@echo '$(TEXT)' | cmp -s - $@ || echo '$(TEXT)' > $@

$(ROOMS:%=$(B)/lib/%.a):
	@mkdir -p $(@D)
	@rm -f $@
	$(Q)$(AR) rcs $@ $(filter %.o,$^)

# Only a distribution's GCC is sure to have these as defaults. Packages of debug symbols need the build ID.
link = $(CC) -pie -Wl,--build-id $(SANITIZE) -pthread $(LDFLAGS) -o $@ $(filter %.o,$^) -Wl,--as-needed \
	-Wl,--start-group $(filter %.a,$^) -Wl,--end-group \
	$(call pkg_libs,$(call pkgs_of,$(LINK))) $(foreach r,$(call closure,$(LINK)),$($r.libs))

$(PROGRAMS:%=$(B)/bin/%) $(UNITS:%=$(B)/unit/test_%):
	@mkdir -p $(@D)
	$(if $(V),,@echo "  LINK $@")
	$(Q)$(link)

TESTS := $(foreach u,$(or $(T),$(UNITS)),$(B)/unit/test_$u)
unit-programs: $(TESTS)
unit: $(TESTS)
	@$(PYTHON) tests/unit/run.py $(TESTS)

# The golden files are written anew by the tests that compare with them: look at the difference.
golden: $(TESTS)
	@DOMUS_GOLDEN_UPDATE=1 $(PYTHON) tests/unit/run.py $(TESTS)

check-unit: unit

# So many labs run at a time. The tests of one file share their lab, so they stay together.
LABS ?= 2
SIDE_BY_SIDE = $(if $(filter-out 1,$(LABS)),-n $(LABS) --dist loadfile)

.PHONY: lab-programs
lab-programs: all $(LAB_NEEDS)

# LAB=main: those that tests/lab/main names; LAB=rest: all others; LAB=long: those in tests/lab/long. FILES: only these files.
check-lab: all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) LAB=$(LAB) $(PYTHON) -m pytest -q -p no:cacheprovider $(SIDE_BY_SIDE) \
		--basetemp=$(abspath $(B))/pytest $(if $K,-k "$K") $(or $(FILES),tests/lab)

# The steps after which clang's analyzer leaves a function. Its default, with FULL=1, is 225,000.
ANALYZER_LIMIT = $(if $(filter-out 0,$(FULL)),,-Xclang -analyzer-config -Xclang max-nodes=25000)

lint: $(foreach r,$(ROOMS),$(B)/lib/$r.a) $(B)/include/unit
	@$(PYTHON) tests/lint/layout.py
	@$(PYTHON) -m pytest -q -p no:cacheprovider tests/lint/test_linters.py
	@$(PYTHON) tests/lint/linters.py $(LANGUAGE) -I$(B)/include/unit -I$(B)/made --embed-dir=$(B)/made \
		$(ANALYZER_LIMIT) $(call pkg_cflags,$(call pkgs_of,$(ROOMS)))
	@$(PYTHON) tests/lint/ledger_owners.py --self-test $(CC) $(LANGUAGE) -I$(B)/include/cluster
	@$(PYTHON) tests/lint/ledger_owners.py --check $(CC) $(LANGUAGE) -I$(B)/include/cluster
	@codespell --ignore-words tests/lint/spelling.txt README.md agentd/HACKING.md $(MANUALS) $(shell find docs -name '*.md')
	@$(PYTHON) tests/lint/lint.py --self-test
	@$(PYTHON) tests/lint/lint.py --objects $(B)/obj \
		$(foreach r,$(ROOMS),--room "$r:$($r.dir) $($r.inner:%=$($r.dir)/%):$($r.adapters):$($r.pure):$($r.may)")

# The packages first: what follows asks pkg-config, so it is a make of its own.
deps:
	@packaging/deps.sh install

check: deps
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	+@$(MAKE) --no-print-directory lint
	+@$(MAKE) --no-print-directory check-unit
	+@$(MAKE) --no-print-directory sim SEEDS=500
	+@$(MAKE) --no-print-directory check-lab LAB=main

# One that fails does not keep the others from being tried.
ALL_PARTS := week seeds-of-two crash-points fresh-seeds mutants model lab-rest
PARTS ?= $(ALL_PARTS)
lab-rest: LAB := rest
lab-rest: check-lab
check-all: deps
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	+@failed=; for part in $(PARTS); do $(MAKE) --no-print-directory $$part || failed="$$failed $$part"; done; \
		test -z "$$failed" || { echo "failed:$$failed"; exit 1; }

demo: deps
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) KEEP=$(KEEP) $(PYTHON) $(DEMO)

bench: $(BENCHES)

# storage/storage.7.scd is installed as domus-storage(7), agentd/cli/domus.8.scd as domus(8).
PAGES := $(foreach m,$(MANUALS),$(B)/man/$(if $(filter domus% ocf_%,$(notdir $m)),,domus-)$(basename $(notdir $m)))
vpath %.scd $(sort $(dir $(MANUALS)))
# One that cannot be read would be found out by whoever installs it.
lint: $(PAGES)
# This first line tells man that a page may have tables.
SCDOC := { printf '%s\n' "'\\\" t"; scdoc; }
$(B)/man/domus-%: %.scd
	@mkdir -p $(@D)
	$(Q)$(SCDOC) <$< >$@
$(B)/man/%: %.scd
	@mkdir -p $(@D)
	$(Q)$(SCDOC) <$< >$@

# The API's methods are told by the program that answers them.
$(B)/man/domus-api.7: agentd/proto/domus-api.7.scd $(B)/bin/domus-agentd
	@mkdir -p $(@D)
	$(Q)$(B)/bin/domus-agentd --methods | sed -E 's/^([a-z.-]+) /*\1* /; s/_/\\_/g; s/\[/\\[/g' | \
		sed -e '/^@METHODS@$$/{r /dev/stdin' -e 'd}' $< | $(SCDOC) >$@

# What is installed, without the tests' programs.
product: $(foreach p,$(PROGRAMS),$(if $($p.install),$(B)/bin/$p)) $(PAGES)

install: product
	$(foreach p,$(PROGRAMS),$(if $($p.install),install -D -m 0755 $(B)/bin/$p \
		$(DESTDIR)$(PREFIX)/$($p.install)/$p$(newline)))
	$(foreach p,$(PAGES),install -D -m 0644 $p \
		$(DESTDIR)$(PREFIX)/share/man/man$(subst .,,$(suffix $p))/$(notdir $p)$(newline))

define newline


endef

clean:
	rm -rf $(BUILD)

-include $(foreach r,$(ROOMS),$($r.obj:.o=.d)) $(UNITS:%=$(B)/obj/tests/unit/test_%.d)
-include $(foreach p,$(PROGRAMS),$(patsubst %.o,%.d,$(call main_obj,$p)))
