#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The relay runs as the guest's user, and ends with its one client or with the agent.
home=$1 user=$2; shift 2; cd "$home" 2>/dev/null || : # it exists only for secrets
LISTEN_FDS=1 LISTEN_PID=$$ exec /usr/bin/setpriv --no-new-privs --pdeathsig KILL \
  ${user:+--reuid $user --regid $user --clear-groups} "$@"
