# SPDX-License-Identifier: Apache-2.0
ROOMS += policy
policy.dir := policy
policy.inner := model lang apply plan ha
policy.may := base
policy.cflags := -Wconversion
policy.pure := %
policy.units := model model_json apply apply_change guest_states node_states ha_exit lost_node ha_move sets planner plan capacity ha ha_rules ha_served ha_ruled
policy.units += device away expiry sites misses ha_company ha_limits ha_room ha_shutdown foretell pool_lock fact set window problem rules_parse rules_print rules_check

# They include what bison writes of the tokens.
$(addprefix $(B)/obj/policy/lang/,grammar.o scanner.o scan.o expect.o): $(B)/made/policy/lang/grammar.h
$(addprefix $(B)/obj/policy/lang/,grammar.o scanner.o scan.o expect.o): private MADE_CFLAGS := -I$(B)/made/policy/lang
# bison counts errors that nobody reads.
$(B)/obj/policy/lang/grammar.o: private MADE_CFLAGS += -Wno-unused-but-set-variable
# flex writes a function that nobody calls.
$(B)/obj/policy/lang/scanner.o: private MADE_CFLAGS += -Wno-unused-function
MANUALS += policy/lang/rules.5.scd

# A model, a leader that decides, and a test that plays everybody else.
ROOMS += arena
arena.dir := tests/unit/arena
arena.may := base policy kit crowd
arena.pkg := cmocka
arena.adapters := %
$(foreach t,model model_json apply apply_change guest_states node_states ha_exit lost_node ha_move sets planner plan capacity ha ha_rules ha_served ha_ruled \
	device away expiry sites misses ha_company ha_limits ha_room ha_shutdown foretell pool_lock, \
	$(eval test_$t.may := arena crowd))
policy.units += nic
test_nic.may := arena hypervisor spec

policy.units += install
test_install.may := arena hypervisor spec

policy.units += copies
test_copies.may := arena

policy.units += manager
test_manager.may := arena

test_set.may := crowd
test_rules_print.may := crowd

# Models of any size, and rules for them.
ROOMS += crowd
crowd.dir := tests/unit/crowd
crowd.may := base policy
crowd.adapters := %

policy.units += apply_machine
test_apply_machine.may := arena
policy.units += saved_memory
test_saved_memory.may := arena
policy.units += ha_update
test_ha_update.may := arena
policy.units += apply_template
test_apply_template.may := arena
policy.units += calendar jobs job_runs accounts guest_expiry load_balance
test_jobs.may := arena
test_job_runs.may := arena crowd
test_accounts.may := arena
test_guest_expiry.may := arena
test_load_balance.may := arena
policy.units += tasks
test_tasks.may := arena
policy.units += selftest
test_selftest.may := arena
policy.units += pci
test_pci.may := arena
policy.units += live
test_live.may := arena
policy.units += backup_job downtime
test_backup_job.may := arena
test_downtime.may := arena
policy.units += notice event_coverage
test_event_coverage.may := arena
policy.units += mirror
test_mirror.may := arena
policy.units += predict
test_predict.may := arena outline

policy.units += stale_locks
test_stale_locks.may := arena
