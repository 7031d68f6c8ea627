# SPDX-License-Identifier: Apache-2.0
# The folders of docs/examples in a lab, with clients that keep receipts.
#	make case-web case-office [FULL=1] [KEEP=1]
.PHONY: case-web case-office
case-web case-office: case-%:
	@for part in '' $* $(if $(filter-out 0,$(FULL)),ocf); do packaging/deps.sh install $$part || exit; done
	+@$(MAKE) -s --no-print-directory product $(LAB_PROGRAMS)
	@$(PYTHON) -m pytest -q -p no:cacheprovider tests/cases
	@BUILD=$(abspath $(B)) FULL=$(FULL) KEEP=$(KEEP) $(PYTHON) tests/cases/case.py $*
