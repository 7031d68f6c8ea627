domus-task(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-task - long operations that outlive their terminal

# DESCRIPTION

A task is a long operation with a record in the ledger (the replicated cluster database). You can list, follow and cancel it from any node.

```
$ domus backup restore web1 --yes --no-wait
4711
$ domus task list
ID    KIND     OBJECT  STATE          BY    NODE  STARTED              TIME
4711  restore  web1    running, 40 %  root  n1    2026-03-01 02:10:07  12.0 s
$ domus task wait 4711
task 4711 (restore web1) is done
```

These commands run in a process that the local agent starts and supervises:

[[ *Kind*
:[ *Command*
|  install
:  guest install
|  define
:  guest define --import, guest create --import
|  clone
:  guest clone
|  template-create, template-instance, template-delete
:  template create, instance, delete
|  restore, cluster-restore
:  backup restore, cluster restore
|  delete
:  guest delete --disks
|  pool-drain
:  pool drain
|  apply
:  apply
|  selftest
:  selftest

That process has the caller's user, rights, working directory, environment and standard input. *domus* shows its output, asks its questions, and exits with its exit code. *--dry-run* needs no task. For a request over HTTPS it runs in a jail instead; see *domus-webd*(8).

The list also has what the cluster does by itself, with the kinds *migrate*, *drain*, *backup*, *import* (of an image), *copy* and *move* (of a volume) and *update*. These have no process, no node and no log; see *domus events*.
A task that fills a volume shows a percentage. A migration shows one on the node that the guest leaves; a backup has none.
Cancelling one is the same as *guest stay*, *node activate*, *backup cancel*, *volume cancel* or *cluster update --cancel*.

A job's run has the kind *job*, and each step of its parts *job-part*; see *domus-job*(7).

# FOLLOWING AND CANCELLING

*Ctrl-C*, SIGTERM
	Cancel the task, and wait until it has removed what it had created. A second Ctrl-C stops the wait. A task that has not ended 60 seconds after a cancel is killed.

A hang-up, SIGKILL
	End only *domus*. The task goes on, and *task log --follow* shows its output. A question that nobody can answer any more is declined.

*--no-wait*
	Print the task's id, once its checks and questions are over. With *--json* the result is {task}. For *guest install* and *guest create* the option means something else: the task ends as soon as the guest is started.

A task is *running*, *done*, *failed*, *cancelled* or *lost*. It is lost if its process is killed, if its agent is restarted, or if its node goes down: that is, once the node is fenced or has been gone for 30 seconds. No task is resumed: run the command again.

# WHAT A TASK LEAVES BEHIND

After a task that is failed, cancelled or lost, the cluster deletes the volumes that this task has created and that no guest or template uses. It also removes the new guest of an unfinished *install* or *clone*, unless someone has started or changed it.
The same command waits for this cleanup, for up to two minutes, and then runs as if for the first time.

These stay:

- The finished steps of *apply* and *cluster restore*.
- Adopted volumes, and all that existed before the task. A restore replaces volumes in one last step.
- A guest that was started. The cluster finishes its installation, but without *--timeout*.

A delete that has removed its guest or template is completed, also after a cancel.

The result of a cancelled or lost task tells if it had already restored a backup, begun a deletion, or finished steps that stay.

If the task's node is lost, the cleanup waits until that node is back, or proven off by its fence device, the guard (watchdog self-fencing) or *node confirm-off*. *task show* lists the volumes that wait.
After *ledger force* or *ledger import* nothing is deleted, since a guest may have used those volumes in changes that are lost.

# TWO TASKS AT ONCE

Two tasks never change the same guest, template or volume, and only one *apply*, *cluster restore* or *selftest* runs at a time. The second is refused with exit code 4, and names the first.
During a *backup restore*, *guest start* and *guest rename* of its guest are refused in the same way.
Other commands are not held back. If one changes that guest, or Pacemaker starts it, the restore fails at its end, and changes nothing.
No task delays a failover. *node drain* and *node shutdown* warn of a node's tasks, and *cluster update* waits for them.

# LIMITS

A node runs up to 48 tasks at once. The ledger keeps the last 100 finished tasks of each kind.
A log stays on the node where its task ran, in _/var/lib/domus/tasks_. A node keeps 1,000 logs of up to 128 KiB each.

A command runs in *domus* itself, without a record, while some agent is of an earlier release, and if the caller has a mount namespace or a root directory other than the agent's (as in a container, or a unit with *PrivateTmp*).
A hang-up then cancels it, and SIGKILL leaves its volumes behind.

# SEE ALSO

*domus*(8), *domus-api*(7), *domus-events*(7)
