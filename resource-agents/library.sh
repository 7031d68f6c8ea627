# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2034
# What Domus's resource agents share: exit codes, the action's time, and calls of domus.
# The library of the package resource-agents is not used: reading it takes longer than a monitor may.

OCF_SUCCESS=0
OCF_ERR_GENERIC=1    # Pacemaker recovers the resource
OCF_ERR_ARGS=2       # ... on another node
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_PERM=4
OCF_ERR_INSTALLED=5  # ... on another node
OCF_ERR_CONFIGURED=6 # ... on no node, until a person has looked
OCF_NOT_RUNNING=7

# Exit statuses of domus. They mean other things to Pacemaker, so none is ever passed on.
DOMUS_USAGE=2
DOMUS_NOT_FOUND=3
DOMUS_REFUSED=4
DOMUS_UNKNOWN=6
TIMED_OUT=124 # of timeout(1)

resource=${OCF_RESOURCE_INSTANCE:-default}
action=${1:-}
PATH=$PATH:/usr/sbin:/usr/bin:/sbin:/bin

# Sets $now: whole seconds of a clock that is never set back.
read_clock() {
	IFS=. read -r now _ </proc/uptime
}

is_number() {
	case $1 in
	'' | *[!0-9]* | 0?* | ??????????*) return 1 ;;
	esac
}

# An action ends by itself two seconds before Pacemaker would kill it.
timeout_ms=${OCF_RESKEY_CRM_meta_timeout:-90000}
is_number "$timeout_ms" || timeout_ms=90000
read_clock
deadline=$((now + timeout_ms / 1000 - 2))

# Sets $left, in seconds and at least 1. False when the time is over.
time_left() {
	read_clock
	left=$((deadline - now))
	[ "$left" -gt 0 ] || ! left=1
}

# fail CODE SENTENCE: Pacemaker shows the sentence in its status.
fail() {
	printf 'ocf-exit-reason:%s\n' "$(printf %s "$2" | tr '\n' ' ')" >&2
	exit "$1"
}

note() {
	printf '%s: %s\n' "$resource" "$1" >&2
}

is_true() {
	case $1 in
	[Yy] | [Yy][Ee][Ss] | [Tt][Rr][Uu][Ee] | [Oo][Nn] | 1) ;;
	*) return 1 ;;
	esac
}

is_probe() {
	[ "$action" = monitor ] && [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ]
}

# call SECONDS NOUN VERB ...: sets $status, and $said to all that domus printed. True for status 0.
call() {
	call_limit=$1
	shift
	said=$(timeout --foreground "$call_limit" domus "$@" 2>&1)
	status=$?
	[ "$status" != $TIMED_OUT ] || said="domus-agentd does not answer"
	said=${said#domus: }
	said=${said#"$1 ${2:-}: "}
	[ "$status" = 0 ]
}

# member KEY: a number or a plain text in the result that a call with --json has printed.
member() {
	printf '%s\n' "$said" | sed -n "s/^    \"$1\": \"\{0,1\}\([^\",]*\).*/\1/p"
}

# Without domus nothing of it runs here: a probe and a stop must not fail for that.
need_domus() {
	if ! command -v domus >/dev/null; then
		is_probe && exit $OCF_NOT_RUNNING
		[ "$action" = stop ] && exit $OCF_SUCCESS
		fail $OCF_ERR_INSTALLED "the program domus is not installed on this node"
	fi
	[ -w /run ] || [ "$action" = validate-all ] || fail $OCF_ERR_PERM "this agent must run as root"
}

# The beginning of metadata. The DTD that ocf-tester has is of API 1.0: this declares what 1.1 added.
prolog() {
	cat <<END
<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
<!ATTLIST parameter reloadable (0|1) #IMPLIED unique-group CDATA #IMPLIED>
<!ATTLIST action name NMTOKEN #REQUIRED>
]>
END
}

# parameter NAME TYPE DEFAULT ATTRIBUTES SHORT LONG: one entry of the metadata.
parameter() {
	cat <<END
<parameter name="$1"${4:+ $4}>
<longdesc lang="en">$6</longdesc>
<shortdesc lang="en">$5</shortdesc>
<content type="$2"${3:+ default=\"$3\"}/>
</parameter>
END
}
