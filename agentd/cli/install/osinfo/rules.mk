# SPDX-License-Identifier: Apache-2.0
ROOMS += osinfo
osinfo.dir := agentd/cli/install/osinfo
osinfo.may := base
osinfo.pkg := jansson libosinfo-1.0
osinfo.adapters := %
osinfo.units := systems

PROGRAMS += domus-osinfo
domus-osinfo.main := agentd/cli/install/osinfo/main.c
domus-osinfo.may := base osinfo
domus-osinfo.install := bin
