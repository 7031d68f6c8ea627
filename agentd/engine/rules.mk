# SPDX-License-Identifier: Apache-2.0
ROOMS += engine
engine.dir := agentd/engine
engine.may := base policy storage hypervisor spec cluster fence exec proto guard
engine.pkg := libcrypto
engine.units := command state engine node_down long_move engine_snapshot engine_transfer engine_agree engine_explore
test_state.may := crowd
test_engine.may := world worldkit
test_node_down.may := world worldkit
test_long_move.may := world worldkit
test_engine_agree.may := world worldkit
test_engine_snapshot.may := world worldkit
test_engine_transfer.may := world worldkit
test_engine_explore.may := world worldkit explore

# These tests count calls.
engine.units += scale
test_scale.may := world worldkit arena crowd outline
$(B)/unit/test_scale: private override LDFLAGS += -Wl,--wrap=map_next,--wrap=model_apply,--wrap=ha_step,--wrap=exec_sync
engine.units += beat
test_beat.may := world worldkit
$(B)/unit/test_beat: private override LDFLAGS += -Wl,--wrap=ledger_tick
