# SPDX-License-Identifier: Apache-2.0
# Measurements of whole agents. They say what is; no test depends on them.
BENCHES += bench-agent bench-ledger bench-state bench-policy bench-storage bench-mapping bench-scale
.PHONY: bench-agent bench-ledger bench-state bench-policy bench-storage bench-mapping bench-scale

#	make measurements	writes the results in BUILD/figures into docs/measurements.md
.PHONY: measurements check-measurements
measurements:
	@BUILD=$(abspath $(B)) $(PYTHON) tests/bench/measurements.py

lint: check-measurements
check-measurements:
	@$(PYTHON) -m pytest -q -p no:cacheprovider tests/bench/test_measurements.py

# Not installed. What the benchmarks load the ring, the agents and the ledger with.
PROGRAMS += domus-bench-order domus-bench-clients domus-bench-engine domus-bench-state domus-bench-policy domus-bench-storage
domus-bench-order.main := tests/bench/order.c
domus-bench-order.may := base cluster
domus-bench-clients.main := tests/bench/clients.c
domus-bench-clients.may := base policy storage hypervisor spec sim fence exec cluster guard engine proto client
domus-bench-engine.main := tests/bench/engine.c
domus-bench-engine.may := base policy storage hypervisor spec sim fence exec cluster store guard engine proto
domus-bench-state.main := tests/bench/state.c
domus-bench-state.may := base policy storage hypervisor spec sim fence exec cluster guard engine proto

domus-bench-storage.main := tests/bench/storage.c
domus-bench-storage.may := base storage
domus-bench-policy.main := tests/bench/policy.c
domus-bench-policy.may := base policy crowd
$(B)/bin/domus-bench-policy: private override LDFLAGS += -Wl,--wrap=ha_step

# A make of its own: what the lab needs is not known yet where this is read.
bench-agent:
	+@$(MAKE) --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/bench/bench_agent.py

# RUNS=N: so many of each measurement.
bench-ledger:
	+@$(MAKE) --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_ledger.py

bench-state: $(B)/bin/domus-bench-state
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_ledger.py state

# The import of an image beside qemu-img: RUNS=N pairs.
bench-storage: $(B)/bin/domus-bench-storage
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_storage.py

# A volume's mapping in a user-mode Linux: RUNS=N of it.
bench-mapping:
	@packaging/deps.sh install mapping
	+@$(MAKE) -s --no-print-directory $(B)/bin/domus-dm $(B)/bin/vmlab-storage
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_mapping.py

# The start of a guest, a cloud image beside bare QEMU (RUNS=N pairs), the files of other programs, and disk moves.
BENCHES += bench-guest
.PHONY: bench-guest
bench-guest:
	@packaging/deps.sh install systems
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_guest.py
	@BUILD=$(abspath $(B)) $(PYTHON) tests/bench/bench_formats.py
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_move.py
	+@$(MAKE) --no-print-directory torture-move

bench-policy: $(B)/bin/domus-bench-policy
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_policy.py

# What grows with the number of guests: RUNS=N at each size.
bench-scale:
	+@$(MAKE) --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_scale.py
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/scale_records.py

# The history of load with 100 running guests, and an agent's memory: RUNS=N of each.
BENCHES += bench-tasks
.PHONY: bench-tasks
bench-tasks:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_tasks.py

BENCHES += bench-web
.PHONY: bench-web
bench-web:
	@packaging/deps.sh install clients
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_web.py
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_console.py

BENCHES += bench-keep
.PHONY: bench-keep
bench-keep:
	@packaging/deps.sh install vm
	@packaging/deps.sh install ocf
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@set -e; for part in tests/bench/keep_*.py; do BUILD=$(abspath $(B)) $(PYTHON) $$part; done

# Failovers beside Pacemaker, and the errors of plans.
BENCHES += bench-speed
.PHONY: bench-speed
bench-speed:
	@packaging/deps.sh install ocf
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@set -e; for part in tests/bench/speed_*.py; do BUILD=$(abspath $(B)) $(PYTHON) $$part; done

# On real shares; it takes hours, so not a part of make bench. PARTS="failover selftest data" chooses.
.PHONY: bench-nas
bench-nas:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) STEPS=$(STEPS) LAB_KERNEL=$(KERNEL) $(PYTHON) tests/bench/bench_nas.py $(filter failover selftest data,$(PARTS))

# More than an hour, so not a part of make bench. ARGS="--only times" takes five minutes.
.PHONY: bench-guard
bench-guard:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_guard.py $(ARGS)

# Balancing beside two baselines, schedules under faults, and a trigger's delay. TRACE=FILE HOSTS=N CPUS=N replays that CSV instead.
BENCHES += bench-orchestration
.PHONY: bench-orchestration
bench-orchestration:
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) $(PYTHON) tests/bench/bench_orchestration.py $(if $(TRACE),'$(TRACE)' $(or $(HOSTS),4) $(or $(CPUS),16))
