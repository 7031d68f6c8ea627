# SPDX-License-Identifier: Apache-2.0
# The kinds of events in their manual page come from policy/event_list.h.
PROGRAMS += domus-event-kinds
domus-event-kinds.main := agentd/cli/manual/event_kinds.c
domus-event-kinds.may := base policy
MANUALS += agentd/cli/manual/events.7.scd
$(B)/man/domus-events.7: agentd/cli/manual/events.7.scd $(B)/bin/domus-event-kinds
	@mkdir -p $(@D)
	$(Q)$(B)/bin/domus-event-kinds | sed -e '/^@KINDS@$$/{r /dev/stdin' -e 'd}' $< | $(SCDOC) >$@
