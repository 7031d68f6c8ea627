# SPDX-License-Identifier: Apache-2.0
# Deliberate faults, each compiled into a domus-sim of its own below BUILD/mutants; see README.md in this folder.
#	make mutants [M="name..."] [SAMPLE=k] [FIRST=n] [SECONDS_EACH=60] [JOBS=2]
#	make check-mutants	that each can still be made, without compiling any
.PHONY: mutants check-mutants mutant-sim

mutants: $(B)/domus-sim check-mutants
	@BUILD=$(abspath $(B)) MAKE="$(MAKE)" M="$(M)" SAMPLE="$(SAMPLE)" FIRST="$(FIRST)" \
		SECONDS_EACH="$(SECONDS_EACH)" JOBS="$(JOBS)" $(PYTHON) tests/mutants/mutants.py

check-mutants:
	@$(PYTHON) -m unittest discover -q -s tests/mutants -p 'test_*.py'
	@$(PYTHON) tests/mutants/mutants.py --check

lint: check-mutants

# One mutant (mutants.py calls this): the files of TREE take the place of ours, and nothing else is compiled. Those objects come
# before the libraries, which then have nothing to add for them. Warnings are about the product, not about a fault.
MUTANT_FILES = $(patsubst $(TREE)/%,%,$(shell find $(TREE) -name '*.c'))
room_of = $(strip $(foreach r,$(ROOMS),$(if $(filter $($r.dir)/ $($r.inner:%=$($r.dir)/%/),$(dir $1)),$r)))
mutant_compile = $(CC) $(STRICT_CFLAGS) $(CFLAGS) $($(call room_of,$1).cflags) -O1 -g0 -w -iquote $(dir $1) \
	-I$(B)/include/$(call room_of,$1) -I$(B)/made $(call pkg_cflags,$(sort $($(call room_of,$1).pkg))) -c -o $(TREE)/$(subst /,.,$1).o $(TREE)/$1
mutant-sim: private LINK = $(domus-sim.may)
mutant-sim:
	$(Q)$(foreach f,$(MUTANT_FILES),$(call mutant_compile,$f) &&) true
	$(Q)$(CC) $(SANITIZE) -pthread $(LDFLAGS) -o $(TREE)/domus-sim $(call main_obj,domus-sim) \
		$(foreach f,$(MUTANT_FILES),$(TREE)/$(subst /,.,$f).o) -Wl,--as-needed -Wl,--start-group \
		$(call libs_of,$(LINK)) -Wl,--end-group $(call pkg_libs,$(call pkgs_of,$(LINK))) \
		$(foreach r,$(call closure,$(LINK)),$($r.libs))
