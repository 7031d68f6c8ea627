# SPDX-License-Identifier: Apache-2.0
# Checks and hashes passwords. The agent's part is ctl/api_login.c.
ROOMS += login
login.dir := agentd/login
login.may := base
login.pkg := jansson libcrypt liboath
login.libs := -lpam

PROGRAMS += domus-login
domus-login.main := agentd/login/main.c
domus-login.may := base login
domus-login.install := sbin
