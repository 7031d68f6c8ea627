# SPDX-License-Identifier: Apache-2.0
ROOMS += cli
cli.dir := agentd/cli
cli.inner := backup cluster console fence guest import install job network node plan selftest site task template url usage user volume watch
cli.may := base policy hypervisor spec proto outline client backup formats media xen spool
cli.links := qemu
cli.pkg := jansson libcrypto
cli.adapters := %
cli.units := cli_text cli_args cli_manual cli_show cli_follow cli_ledger cli_plan cli_files cli_policy cli_json plans export_file
cli.units += events several phrasebook cli_top progress watch cli_rollback
test_events.may := arena
test_watch.may := arena

PROGRAMS += domus
domus.main := agentd/cli/main.c
domus.may := base policy hypervisor spec proto outline client cli
domus.install := bin
MANUALS += agentd/cli/domus.8.scd agentd/cli/install/install.7.scd agentd/cli/site/site.5.scd agentd/cli/template/template.7.scd
MANUALS += agentd/cli/cluster/cluster.7.scd agentd/cli/task/task.7.scd agentd/cli/user/users.7.scd
MANUALS += agentd/cli/user/web.7.scd
MANUALS += agentd/cli/network/network.7.scd agentd/cli/job/job.7.scd agentd/cli/usage/usage.7.scd
MANUALS += agentd/cli/selftest/selftest.7.scd

all: $(B)/bin/domus-convert
$(B)/bin/domus-convert: agentd/cli/import/domus-convert
	$(Q)install -D -m 0755 $< $@

.PHONY: install-convert
install: install-convert
install-convert:
	install -D -m 0755 -t $(DESTDIR)$(PREFIX)/sbin agentd/cli/import/domus-convert
