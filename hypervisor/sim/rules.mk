# SPDX-License-Identifier: Apache-2.0
ROOMS += sim
sim.dir := hypervisor/sim
sim.may := base hypervisor spec
sim.units := hyp_sim
