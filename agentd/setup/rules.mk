# SPDX-License-Identifier: Apache-2.0
ROOMS += setup
setup.dir := agentd/setup
setup.may := base proto policy
setup.pkg := glib-2.0 jansson libssl libcrypto libcpg libcmap
setup.adapters := %
setup.units := setup_conf setup_bridge

PROGRAMS += domus-setup
domus-setup.main := agentd/setup/main.c
domus-setup.may := base proto setup policy
domus-setup.install := sbin
MANUALS += agentd/setup/domus-setup.8.scd
