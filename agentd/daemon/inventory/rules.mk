# SPDX-License-Identifier: Apache-2.0
# The rooms after engine: what engine.h shows of itself.
ROOMS += inventory
inventory.dir := agentd/daemon/inventory
inventory.may := base policy net engine hypervisor spec guard cluster storage fence
inventory.units := inventory sniffer
