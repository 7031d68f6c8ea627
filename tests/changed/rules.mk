# SPDX-License-Identifier: Apache-2.0
#	make check-changed [SINCE=HEAD] [LIST=1]	the unit and lab tests for what differs from that commit; LIST=1 only names them
.PHONY: check-changed check-changed-tools

check-changed: $(COMPILER)
	$(file >$(B)/rooms,$(foreach r,$(ROOMS),room $r $($r.dir)$(newline)) \
		$(foreach u,$(UNITS),unit $u $(call closure,kit $(unit.$u) $(test_$u.may))$(newline)))
	+@$(PYTHON) tests/changed/changed.py $(B)/rooms '$(or $(SINCE),HEAD)' $(if $(LIST),echo) $(MAKE) --no-print-directory

lint: check-changed-tools
check-changed-tools:
	@$(PYTHON) -m pytest -q -p no:cacheprovider tests/changed
