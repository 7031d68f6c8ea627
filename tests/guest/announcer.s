# SPDX-License-Identifier: Apache-2.0
# A guest of one boot sector that has an IP address at once.
	ARP = 1
	.include "tests/guest/beacon.s"
