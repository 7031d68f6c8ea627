# SPDX-License-Identifier: Apache-2.0
# Models of the protocol, checked by Spin. CI runs check-trace. See README.md in this folder.
#	make model [QUICK=1] [M="ledger/OLD_TERM guard"]
#	make check-trace [SEEDS=N] [FIRST=K]
.PHONY: model model-deps check-trace

model-deps:
	@packaging/deps.sh install model

model: model-deps check-trace
	@$(PYTHON) tests/model/run.py --build $(B)/model $(if $(QUICK),--quick) $(M)

# What the simulator's ledgers do, replayed against the rules; part of make model. Python alone.
check-trace: $(B)/domus-sim
	@$(PYTHON) -m unittest discover -q -s tests/model -p 'test_*.py'
	@$(PYTHON) tests/model/check_trace.py --build $(B) $(if $(FIRST),--first $(FIRST)) $(if $(SEEDS),--seeds $(SEEDS))
