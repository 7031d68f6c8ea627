#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Removes the unpacked image $1, and those of earlier days.

rm -f -- "$1" "$1".*
exec find /var/tmp -maxdepth 1 -type f -name 'domus-*.unpacked*' -mmin +1440 -delete
