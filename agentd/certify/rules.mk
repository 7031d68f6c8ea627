# SPDX-License-Identifier: Apache-2.0
# The web's certificates. The agent's part is ctl/api_web_config.c.
ROOMS += certify
certify.dir := agentd/certify
certify.may := base
certify.pkg := jansson libssl libcrypto

PROGRAMS += domus-certify
domus-certify.main := agentd/certify/main.c
domus-certify.may := base certify
domus-certify.install := sbin
