# SPDX-License-Identifier: Apache-2.0
# The OCF agents, provider domus. The library is not executable, so Pacemaker does not list it.
OCFDIR ?= $(shell pkg-config --variable=ocfdir pacemaker-service)
MANUALS += resource-agents/ocf_domus_guest.7.scd resource-agents/ocf_domus_node.7.scd

.PHONY: install-agents
install: install-agents
install-agents:
	install -D -m 0755 -t $(DESTDIR)$(OCFDIR)/domus resource-agents/guest resource-agents/node
	install -m 0644 -t $(DESTDIR)$(OCFDIR)/domus resource-agents/library.sh

# Beside ocf:heartbeat:VirtualDomain with libvirt: RUNS=N of each.
BENCHES += bench-ocf
.PHONY: bench-ocf
bench-ocf:
	@packaging/deps.sh install ocf
	+@$(MAKE) -s --no-print-directory all $(LAB_NEEDS)
	@BUILD=$(abspath $(B)) RUNS=$(RUNS) $(PYTHON) tests/bench/bench_ocf.py
