# SPDX-License-Identifier: Apache-2.0
# What is run before a release.
#	make check-release [PARTS="vm torture"]		the parts of parts.py that have not passed yet
#	make check-last-release [RELEASE=commit] [K=word]	a release's own lab tests against this build
#	make check-sanitizers [K=word]			unit tests and lab tests with ASan and UBSan
.PHONY: check-release check-last-release check-sanitizers check-release-tools

# The programs come first, since two parts may run at a time.
check-release: deps
	+@$(MAKE) -s --no-print-directory lab-programs $(B)/domus-sim
	@BUILD=$(abspath $(B)) $(PYTHON) tests/release/parts.py $(if $(filter file,$(origin PARTS)),,$(PARTS))

check-last-release:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RELEASE=$(RELEASE) $(PYTHON) tests/release/old_tests.py $(SIDE_BY_SIDE) $(if $K,-k "$K")

check-sanitizers:
	+@$(MAKE) -s --no-print-directory SAN=1 unit
	+@$(MAKE) -s --no-print-directory SAN=1 check-lab

lint: check-release-tools
check-release-tools:
	@$(PYTHON) -m pytest -q -p no:cacheprovider tests/release
