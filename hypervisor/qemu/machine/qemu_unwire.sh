#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Removes the devices that limit a guest's rates. $1 is one of its taps.
PATH=$PATH:/usr/sbin:/sbin; ifb=dif${1#dom}
for slot in 0 1 2 3 4 5 6 7; do ip link del dev "${ifb%?}"$slot; done
