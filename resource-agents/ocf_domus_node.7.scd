ocf_domus_node(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

ocf:domus:node - drains a Domus node while Pacemaker has it in standby

# SYNOPSIS

```
pcs resource create domus-node ocf:domus:node clone interleave=true
```

# DESCRIPTION

For clusters in which Domus manages some guests and Pacemaker others: one standby drains the node of both kinds. The agent never starts or stops
*domus-agentd*(8); systemd does that.

*start*
	Activates the node, also one that an operator has drained. It waits for the agent and quorum until shortly before its timeout (then exit code 1). Exit code 5:
	the node is not a member of a Domus cluster.

*stop*
	Drains the node, and waits for the guests of Domus to leave, unless the parameter *wait* is false. It always succeeds, since Pacemaker would fence the node and
	the guests that could not leave. The log names them. Deleting or disabling the clone drains all nodes, and the guests gather on the last one: run *domus node activate* for each afterwards.

*monitor*
	Reports whether Pacemaker has started the resource since the boot. A restart of the agent is not a failure.

# SEE ALSO

*ocf_domus_guest*(7), *domus*(8)
