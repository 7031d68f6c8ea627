# SPDX-License-Identifier: Apache-2.0
ROOMS += systems
systems.dir := agentd/osinfo
systems.may := base
systems.pkg := jansson libosinfo-1.0
systems.adapters := %
systems.units := systems

PROGRAMS += domus-osinfo
domus-osinfo.main := agentd/osinfo/main.c
domus-osinfo.may := base systems
domus-osinfo.install := bin
