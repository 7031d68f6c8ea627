# SPDX-License-Identifier: Apache-2.0
ROOMS += cib
cib.dir := agentd/formats/cib
cib.may := base policy spec formats
cib.pkg := jansson libxml-2.0
cib.units := import

PROGRAMS += domus-import
domus-import.main := agentd/formats/cib/main.c
domus-import.may := base cib
domus-import.install := bin
