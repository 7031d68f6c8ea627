# SPDX-License-Identifier: Apache-2.0
ROOMS += cli
cli.dir := agentd/cli
cli.may := base policy hypervisor proto outline client
cli.pkg := jansson libcrypto
cli.adapters := %
cli.may += install shelf
cli.units := ovf cli_text cli_args cli_manual cli_show cli_follow cli_ledger cli_plan cli_files cli_policy cli_json plans export_file

PROGRAMS += domus
domus.main := agentd/cli/main.c
domus.may := base policy hypervisor proto outline client cli
domus.install := bin
MANUALS += agentd/cli/domus.8.scd
cli.units += events
test_events.may := arena
cli.units += several phrasebook
cli.may += foreign
MANUALS += agentd/cli/site.5.scd agentd/cli/template.7.scd
