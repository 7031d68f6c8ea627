# SPDX-License-Identifier: Apache-2.0
ROOMS += xenfake
xenfake.dir := tests/xen
xenfake.may := base hypervisor spec xen xenhelper
xenfake.units := contract
test_contract.may := qemu sim

PROGRAMS += domus-xen-fake
domus-xen-fake.main := tests/xen/main.c
domus-xen-fake.may := base hypervisor spec xen xenhelper xenfake
unit golden: $(B)/bin/domus-xen-fake
