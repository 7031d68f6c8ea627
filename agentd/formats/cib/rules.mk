# SPDX-License-Identifier: Apache-2.0
ROOMS += import
import.dir := agentd/import
import.may := base policy hypervisor
import.pkg := jansson libxml-2.0
import.units := import

PROGRAMS += domus-import
domus-import.main := agentd/import/main.c
domus-import.may := base import
domus-import.install := bin
