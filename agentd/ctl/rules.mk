# SPDX-License-Identifier: Apache-2.0
# cluster, storage and fence: what engine.h shows of itself; nothing here calls them.
ROOMS += ctl
ctl.dir := agentd/ctl
ctl.may := base policy hypervisor spec guard engine alert repository recorder runner auditor spool history inventory proto outline cluster storage fence
ctl.pkg := libqb jansson glib-2.0 libcrypto
ctl.adapters := ctl.c ipc.c qb_loop.c stream.c
ctl.units := dispatch check api_ledger api_agree api_events api_refuse ipc
test_ipc.may := client
ctl.units += api_lookup api_conditions
ctl.units += rights meter pool_route
ctl.units += definitions
test_definitions.may := arena
ctl.units += attempts api_web api_login api_ticket
test_api_web.may := certify login
test_api_login.may := certify login
test_api_ticket.may := certify login
