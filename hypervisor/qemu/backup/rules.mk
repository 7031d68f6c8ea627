# SPDX-License-Identifier: Apache-2.0
ROOMS += keep
keep.dir := agentd/keep
keep.may := base hypervisor policy shelf
keep.pkg := jansson
keep.adapters := %

PROGRAMS += domus-keep
domus-keep.main := agentd/keep/main.c
domus-keep.may := base hypervisor policy shelf keep
domus-keep.install := sbin
