# SPDX-License-Identifier: Apache-2.0
# The transport of `domus --url`; a program of its own, so that domus starts without libcurl.
ROOMS += https
https.dir := agentd/https
https.may := base proto rest
https.pkg := jansson libcurl libcrypto
https.libs := -lwslay

PROGRAMS += domus-https
domus-https.main := agentd/https/main.c
domus-https.may := base proto rest https
domus-https.install := bin
