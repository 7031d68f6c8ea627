/* SPDX-License-Identifier: Apache-2.0
 * All kinds of events, one row each:
 *
 *	EVENT(KIND, name, severity, sentence, fields...)
 *
 * `name` is in ledgers and in users' programs, so it never changes. The severity NONE is for kinds
 * that are only the cause of another one. Rows may stand in any order.
 *
 * A field is text, unless its name begins with # (a number), ? (a flag) or @ (a node's name). Ledgers
 * hold the values in the order of the row, so a released kind gets new fields at its end.
 *
 * In the sentence, {NAME} is that field's value, and {cause} is the sentence of the cause. A part in
 * [brackets] is left out if one of its fields is empty; a flag adds no text of its own. No replica
 * compares sentences, so they can be reworded at any time.
 *
 * This file is included with EVENT defined by whoever needs a part of the rows. */

/* The whole sentence of an event that was recorded below ledger level 9 */
EVENT(TEXT, "text", INFO, "{text}", "text")

/* The cluster; the subject is its name */
EVENT(CLUSTER_NAMED, "cluster.named", INFO, "got this name")
EVENT(CLUSTER_ARMED, "cluster.armed", INFO,
      "armed; automatic fencing, recovery and migration resume")
EVENT(CLUSTER_DISARMED, "cluster.disarmed", WARNING,
      "disarmed; automatic fencing, recovery and migration are suspended")
EVENT(CLUSTER_LEVEL_RAISED, "cluster.level-raised", INFO,
      "ledger level raised to {level}; older agents can no longer join", "#level")
EVENT(CLUSTER_GUARD_ENABLED, "cluster.guard-enabled", INFO,
      "guard turned on[, accepting softdog{softdog}]", "?softdog")
EVENT(CLUSTER_GUARD_DISABLED, "cluster.guard-disabled", INFO,
      "guard turned off[, accepting softdog{softdog}]", "?softdog")
EVENT(CLUSTER_USAGE_SET, "cluster.usage-set", INFO,
      "accounting is {state}[, with the prices {prices}]", "state", "prices")
EVENT(CLUSTER_DISCOVERY_SET, "cluster.discovery-set", INFO, "the discovery of facts is {state}",
      "state")
EVENT(CLUSTER_TIMING_SET, "cluster.timing-set", INFO, "timing profile set to {profile}", "profile")
EVENT(CLUSTER_RULES_SET, "cluster.rules-set", INFO,
      "new rules are in force[, despite conflicts{forced}]", "?forced")
EVENT(CLUSTER_EXPORTED, "cluster.exported", INFO, "ledger exported at index {index}", "#index")
EVENT(CLUSTER_IMPORTED, "cluster.imported", WARNING,
      "created from an export of index {index}, term {term}", "#index", "#term")
EVENT(ALERT_RECIPIENT_SET, "alert.recipient-set", INFO, "alerts go to {recipient} by {program}",
      "recipient", "program")
EVENT(ALERT_RECIPIENT_REMOVED, "alert.recipient-removed", INFO,
      "alerts no longer go to {recipient}", "recipient")
EVENT(ALERT_TEST_REQUESTED, "alert.test-requested", INFO,
      "test alert for {recipient} requested from {node}", "recipient", "@node")
EVENT(ALERT_FAILED, "alert.failed", WARNING, "an alert for {recipient} failed on {node}: {error}",
      "recipient", "@node", "error")

/* Users and their rights; the subject is the cluster, or the guest */
EVENT(NETWORK_CREATED, "network.created", INFO,
      "created network {network} on {bridge}[, VLAN {vlan}]", "network", "bridge", "#vlan")
EVENT(NETWORK_DELETED, "network.deleted", INFO, "deleted network {network}", "network")
EVENT(USER_CREATED, "user.created", INFO,
      "created user {user} with role {role}[, limited to {groups}]", "user", "role", "groups",
      "?unix")
EVENT(USER_CHANGED, "user.changed", INFO, "user {user} has role {role}[, limited to {groups}]",
      "user", "role", "groups", "?unix")
EVENT(USER_DELETED, "user.deleted", INFO, "deleted user {user} and its tokens", "user")
EVENT(USER_PASSWORD_SET, "user.password-set", INFO, "user {user} has a new password", "user")
EVENT(USER_PASSWORD_REMOVED, "user.password-removed", INFO, "user {user} has no password", "user")
EVENT(USER_USES_PAM, "user.uses-pam", INFO, "PAM checks the password of user {user}", "user")
EVENT(USER_TOTP_SET, "user.totp-set", INFO, "user {user} has a new TOTP secret", "user")
EVENT(USER_TOTP_REMOVED, "user.totp-removed", INFO, "user {user} needs no TOTP code", "user")
EVENT(TOKEN_CREATED, "token.created", INFO,
      "created token {user}/{token} with role {role}[, limited to {groups}]", "user", "token",
      "role", "groups")
EVENT(TOKEN_DELETED, "token.deleted", INFO, "deleted token {user}/{token}", "user", "token")
EVENT(GUEST_GROUPED, "guest.grouped", INFO, "joined group {group}", "group")
EVENT(GUEST_UNGROUPED, "guest.ungrouped", INFO, "left its group")
EVENT(ALLOW_ADDED, "allow.added", INFO, "others than root may name {path}", "path")
EVENT(ALLOW_REMOVED, "allow.removed", INFO, "only root may name {path} again", "path")

/* The web; the subject is the cluster */
EVENT(WEB_ON, "web.on", INFO, "the web is on, at port {port}", "#port")
EVENT(WEB_OFF, "web.off", INFO, "the web is off")
EVENT(WEB_AUTHORITY, "web.authority-created", INFO,
      "created the certificate authority {fingerprint}", "fingerprint")
EVENT(WEB_CERTIFICATE_SET, "web.certificate-set", INFO, "installed the certificate {fingerprint}",
      "fingerprint")
EVENT(WEB_CERTIFICATE_REMOVED, "web.certificate-removed", INFO, "removed the installed certificate")
EVENT(WEB_LINK_CREATED, "web.link-created", INFO, "created a login link for {user}", "user")

/* Tasks with a process; the subject is the object, or what the task has left behind */
EVENT(TASK_DONE, "task.done", INFO, "task {task} ({kind} {object}) is done", "#task", "kind",
      "object")
EVENT(TASK_FAILED, "task.failed", WARNING, "task {task} ({kind} {object}) failed[: {cause}]",
      "#task", "kind", "object")
EVENT(TASK_LOST, "task.lost", WARNING, "task {task} ({kind} {object}) is lost[: {cause}]", "#task",
      "kind", "object")
EVENT(TASK_CANCEL_REQUESTED, "task.cancel-requested", INFO,
      "task {task} ({kind} {object}) is being cancelled", "#task", "kind", "object")
EVENT(TASK_CANCELLED, "task.cancelled", INFO,
      "task {task} ({kind} {object}) is cancelled[: {cause}]", "#task", "kind", "object")
EVENT(TASK_LEFT_GUEST, "task.left-guest", INFO,
      "task {task} ended before it started this guest; removing it", "#task")
EVENT(TASK_LEFT_VOLUME, "task.left-volume", INFO,
      "task {task} left volume {pool}/{volume} behind; deleting it", "#task", "pool", "volume")

/* Jobs; the subject is the job */
EVENT(JOB_SET, "job.set", INFO, "job defined")
EVENT(JOB_DELETED, "job.deleted", INFO, "job deleted")
EVENT(JOB_PAUSED, "job.paused", INFO, "job paused")
EVENT(JOB_RESUMED, "job.resumed", INFO, "job resumed")
EVENT(JOB_STARTED, "job.started", INFO, "run started[ for {subject}]: {cause}", "subject")
EVENT(JOB_DONE, "job.done", INFO, "run done: {cause}")
EVENT(JOB_FAILED, "job.failed", ERROR, "run {run} failed[ at {target}]: {cause}", "#run", "target")
EVENT(JOB_CANCEL_REQUESTED, "job.cancel-requested", INFO, "run {run} is being cancelled", "#run")
EVENT(JOB_CANCELLED, "job.cancelled", INFO, "run {run} is cancelled", "#run")
EVENT(JOB_MISSED, "job.missed", WARNING, "missed {count} of its scheduled times", "#count")
EVENT(JOB_EVENTS_DROPPED, "job.events-dropped", WARNING,
      "its queue was full; events dropped: {count}", "#count")
EVENT(JOB_REPEATED, "job.repeated", WARNING, "run {run} will try[ {target}] again: {cause}", "#run",
      "target")
EVENT(JOB_INSTANCE_KEPT, "job.instance-kept", WARNING,
      "its instance {guest} was changed, or cannot be deleted; it stays", "guest")

/* Updates; the subject is the cluster, or the node of a step */
EVENT(UPDATE_STARTED, "update.started", INFO, "update started")
EVENT(UPDATE_DRY_RUN_STARTED, "update.dry-run-started", INFO, "dry run of an update started")
EVENT(UPDATE_RESUMED, "update.resumed", INFO, "update resumed")
EVENT(UPDATE_CANCEL_REQUESTED, "update.cancel-requested", INFO,
      "cancellation of the update requested")
EVENT(UPDATE_DRAINING, "update.draining", INFO, "update: draining the node")
EVENT(UPDATE_INSTALLING, "update.installing", INFO, "update: installing packages[: {packages}]",
      "packages")
EVENT(UPDATE_REBOOTING, "update.rebooting", INFO, "update: rebooting the node")
EVENT(UPDATE_REFILLING, "update.refilling", INFO, "update: migrating its guests back")
EVENT(UPDATE_NODE_DONE, "update.node-done", INFO,
      "update: the node is done[; {guests_away} of its guests cannot return now]", "#guests_away")
EVENT(UPDATE_DONE, "update.done", INFO, "update finished")
EVENT(UPDATE_DRY_RUN_ENDED, "update.dry-run-ended", INFO, "dry run of an update ended[: {problem}]",
      "problem")
EVENT(UPDATE_STOPPED, "update.stopped", ERROR, "update stopped[: {error}]", "error")
EVENT(UPDATE_REFUSED, "update.refused", WARNING, "update cannot start[: {error}]", "error")
EVENT(UPDATE_CANCELLED, "update.cancelled", INFO, "update cancelled[: {note}]", "note")

/* Nodes */
EVENT(NODE_DISCOVERY_FAILED, "node.discovery-failed", WARNING,
      "some facts are old or missing: {error}", "error")
EVENT(NODE_JOINED, "node.joined", INFO, "joined the cluster")
EVENT(NODE_JOINED_AS_ARBITER, "node.joined-as-arbiter", INFO,
      "joined the cluster as an arbiter, which votes and runs no guests")
EVENT(NODE_VOTE_REMOVED, "node.vote-removed", INFO, "is no longer a voter, and takes no new guests")
EVENT(NODE_LEAVE_REQUESTED, "node.leave-requested", INFO, "is leaving the cluster")
EVENT(NODE_REMOVE_REQUESTED, "node.remove-requested", INFO, "is being removed from the cluster")
EVENT(NODE_REPLACE_REQUESTED, "node.replace-requested", INFO, "is being replaced by {successor}",
      "@successor")
EVENT(NODE_LEFT, "node.left", INFO, "is no longer a node of this cluster")
EVENT(NODE_REMOVED, "node.removed", INFO, "was removed from the cluster, with its fence devices")
EVENT(NODE_REPLACED, "node.replaced", INFO,
      "was replaced by {successor}, and removed with its fence devices", "@successor")
EVENT(NODE_ONLINE, "node.online", INFO, "its agent is up")
EVENT(NODE_AGENT_LOST, "node.agent-lost", WARNING,
      "its agent does not answer; its guests keep running")
EVENT(NODE_AGENT_SILENT, "node.agent-silent", WARNING,
      "its agent is silent, so the agent or the host hangs; its guests keep running")
EVENT(NODE_AGENT_BACK, "node.agent-back", INFO, "its agent answers again")
EVENT(NODE_AGENT_UPDATED, "node.agent-updated", INFO, "its agent has version {version} now",
      "version")
EVENT(NODE_LOST, "node.lost", ERROR, "left the corosync ring")
EVENT(NODE_REBOOTED, "node.rebooted", WARNING, "rebooted")
EVENT(NODE_BACK_AFTER_EXPIRY, "node.back-after-expiry", WARNING,
      "is back after its guard expired, and kills the guests that it froze")
EVENT(NODE_BACK_WITHOUT_REBOOT, "node.back-without-reboot", ERROR,
      "ALARM, it was reported off but has not rebooted; check its fence device, or who confirmed "
      "it")
EVENT(NODE_CAPACITY_CHANGED, "node.capacity-changed", INFO,
      "has {memory_mib} MiB for guests and {cpus} CPUs", "#memory_mib", "#cpus")
EVENT(NODE_FACTS_CHANGED, "node.facts-changed", INFO, "facts changed: {facts}", "facts")
EVENT(NODE_PCI_ADDED, "node.pci-added", INFO, "PCI device {address} added as {device}", "device",
      "address")
EVENT(NODE_PCI_REMOVED, "node.pci-removed", INFO, "PCI device {address} removed from {device}",
      "device", "address")
EVENT(NODE_DRAIN_REQUESTED, "node.drain-requested", INFO,
      "drain requested[, with disks{with_disks}]", "?with_disks")
EVENT(NODE_ACTIVATED, "node.activated", INFO, "takes guests again")
EVENT(NODE_SHUTDOWN_REQUESTED, "node.shutdown-requested", INFO, "shutdown requested")
EVENT(NODE_DRAINED_BY_RULE, "node.drained-by-rule", INFO, "drained by a rule (line {line})",
      "#line")
EVENT(NODE_EVACUATED_BY_RULE, "node.evacuated-by-rule", WARNING,
      "evacuated by a rule (line {line})", "#line")
EVENT(NODE_ACTIVATED_BY_RULE, "node.activated-by-rule", INFO,
      "takes guests again, since no rule excludes it")
EVENT(NODE_COROSYNC_RESTARTING, "node.corosync-restarting", INFO,
      "its corosync restarts; it is not fenced for {seconds} s", "#seconds")
EVENT(NODE_COROSYNC_KEPT, "node.corosync-kept", INFO, "stays in the ring")

/* Fencing; the subject is the node that is fenced */
EVENT(FENCE_REQUESTED, "fence.requested", WARNING, "fencing requested")
EVENT(FENCE_REQUEST_DROPPED, "fence.request-dropped", WARNING,
      "is not fenced after all, since no other node is online")
EVENT(FENCE_DELAYED, "fence.delayed", WARNING,
      "is missing while the cluster starts; it is fenced in {seconds} s unless it joins",
      "#seconds")
EVENT(FENCE_SUSPENDED, "fence.suspended", WARNING,
      "is missing while the cluster starts; it is not fenced, since the cluster is disarmed")
EVENT(FENCE_STARTED, "fence.started", WARNING, "is being fenced by {by}: {cause}", "@by")
EVENT(FENCE_SUCCEEDED, "fence.succeeded", WARNING,
      "proven off by its fence {level}, status checked", "level")
EVENT(FENCE_SUCCEEDED_FOR_QUORUM, "fence.succeeded-for-quorum", WARNING,
      "proven off by its fence device, status checked, before {by} continued without its vote",
      "@by")
EVENT(FENCE_CONFIRMED, "fence.confirmed", WARNING, "proven off: {user} confirmed it", "user")
EVENT(FENCE_CONFIRMED_FOR_QUORUM, "fence.confirmed-for-quorum", WARNING,
      "confirmed off by `domus ledger force` on {by}", "@by")
EVENT(FENCE_COMPLETED, "fence.completed", WARNING, "{cause}")
EVENT(FENCE_FAILED, "fence.failed", ERROR, "fencing failed: {error}", "error")
EVENT(FENCE_OUTDATED, "fence.outdated", WARNING,
      "was fenced, but has been seen since, so it is not proven off")
EVENT(FENCE_EXECUTOR_LOST, "fence.executor-lost", WARNING,
      "the node that was fencing it is gone; another node tries")
EVENT(FENCE_TIMED_OUT, "fence.timed-out", ERROR, "fencing timed out; another node tries")
EVENT(FENCE_DEVICE_SET, "fence.device-set", INFO, "fence device set to {agent}", "agent")
EVENT(FENCE_DEVICE_ADDED, "fence.device-added", INFO, "fence device {agent} added at level {level}",
      "agent", "level")
EVENT(FENCE_DEVICE_REMOVED, "fence.device-removed", INFO, "fence device {number} ({agent}) removed",
      "#number", "agent")
EVENT(FENCE_DEVICES_REMOVED, "fence.devices-removed", INFO, "all fence devices removed")
EVENT(FENCE_DEVICE_FAILED, "fence.device-failed", ERROR,
      "ALARM, its fence device failed a check: {error}", "error")
EVENT(FENCE_DEVICE_BACK, "fence.device-back", INFO, "its fence device answers again")
EVENT(FENCE_TUNED, "fence.tuned", INFO,
      "fencing set to retries={retries} delay={delay_s}s patience={patience_s}s", "#retries",
      "#delay_s", "#patience_s")
EVENT(FENCE_UNFENCED, "fence.unfenced", INFO, "is unfenced; its fabric devices are on")
EVENT(FENCE_UNFENCE_FAILED, "fence.unfence-failed", ERROR, "unfencing failed: {error}", "error")

/* The guard (watchdog self-fencing); the subject is the node */
EVENT(GUARD_ARMED, "guard.armed", INFO, "is guarded by its watchdog {watchdog}", "watchdog")
EVENT(GUARD_UNARMED, "guard.unarmed", WARNING, "is not guarded: {why}", "why")
EVENT(GUARD_NODE_LEAVING, "guard.node-leaving", INFO,
      "leaves as planned, and keeps its guests for {seconds} s", "#seconds")
EVENT(GUARD_MAJORITY_LEAVING, "guard.majority-leaving", WARNING,
      "the majority leaves as planned; guests keep running here for {minutes} minutes, then freeze",
      "#minutes")
EVENT(GUARD_EXPIRY_DELAYED, "guard.expiry-delayed", WARNING,
      "is missing while the cluster starts; its guard expires in {seconds} s", "#seconds")
EVENT(GUARD_EXPIRED, "guard.expired", WARNING,
      "is proven frozen or reset, since its guard has expired")
EVENT(GUARD_THAWED, "guard.thawed", WARNING,
      "was frozen for about {seconds} s, since the majority did not answer", "#seconds")
EVENT(WATCHDOG_TEST_STARTED, "watchdog.test-started", INFO, "its watchdog is being tested")
EVENT(WATCHDOG_TEST_PASSED, "watchdog.test-passed", INFO,
      "its watchdog {watchdog} reset the host after {after}, with a timeout of {timeout_s} s",
      "watchdog", "after", "#timeout_s")
EVENT(WATCHDOG_TEST_FAILED, "watchdog.test-failed", ERROR,
      "its watchdog {watchdog} did not reset the host within {within}", "watchdog", "within")
EVENT(WATCHDOG_TEST_ABORTED, "watchdog.test-aborted", WARNING,
      "the test of its watchdog has no result: {why}", "why")
EVENT(WATCHDOG_TEST_ENDED, "watchdog.test-ended", INFO, "the test of its watchdog is over")

/* Guests: definitions and requests */
EVENT(GUEST_EXPIRY_SET, "guest.expiry-set", INFO, "set to expire in {days} d {hours} h", "#days",
      "#hours")
EVENT(GUEST_EXPIRY_REMOVED, "guest.expiry-removed", INFO, "no longer expires")
EVENT(GUEST_EXPIRING, "guest.expiring", WARNING,
      "expires in {days} d {hours} h, and is then stopped; see `domus guest expire`", "#days",
      "#hours")
EVENT(GUEST_EXPIRED, "guest.expired", WARNING,
      "has expired; its data is kept[, and only {manager} can stop it]", "manager")
EVENT(GUEST_DEFINED, "guest.defined", INFO, "defined")
EVENT(GUEST_DELETED, "guest.deleted", INFO, "undefined")
EVENT(GUEST_RENAMED, "guest.renamed", INFO, "renamed from {old_name}", "old_name")
EVENT(GUEST_CHANGED, "guest.changed", INFO, "changed[: {change}]", "change")
EVENT(GUEST_CHANGE_REQUESTED, "guest.change-requested", INFO, "live change requested[: {change}]",
      "change")
EVENT(GUEST_CHANGED_LIVE, "guest.changed-live", INFO, "changed live on {node}", "@node")
EVENT(GUEST_CHANGE_FAILED, "guest.change-failed", ERROR, "live change failed: {error}", "error")
EVENT(GUEST_FACTS_CHANGED, "guest.facts-changed", INFO, "facts changed: {facts}", "facts")
EVENT(GUEST_MANAGER_SET, "guest.manager-set", INFO, "is managed by {manager}", "manager")
EVENT(GUEST_RESOURCE_BOUND, "guest.resource-bound", INFO, "is the Pacemaker resource {resource}",
      "resource")
EVENT(GUEST_DEFINITION_KEPT, "guest.definition-kept", WARNING,
      "keeps its definition, since the file is an older copy; to use it, add an empty line to it")
EVENT(GUEST_DEFINITION_UNDONE, "guest.definition-undone", WARNING,
      "has its earlier definition again, since it never ran with the changed file")
EVENT(GUEST_VOLUME_DROPPED, "guest.volume-dropped", WARNING,
      "{volume} is detached, since the changed file does not name it", "volume")
EVENT(GUEST_VOLUME_IGNORED, "guest.volume-ignored", WARNING,
      "starts without {volume}, although its file names it; see ocf_domus_guest(7)", "volume")
EVENT(GUEST_START_REQUESTED, "guest.start-requested", INFO,
      "start requested[ on {node}][, using reserved capacity if needed{force}]", "@node", "?force")
EVENT(GUEST_RESUME_REQUESTED, "guest.resume-requested", INFO, "resume requested[ on {node}]",
      "@node")
EVENT(GUEST_STOP_REQUESTED, "guest.stop-requested", INFO,
      "[forced {force}]stop requested[ on {node}]", "@node", "?force")
EVENT(GUEST_PAUSE_REQUESTED, "guest.pause-requested", INFO, "pause requested[ on {node}]", "@node")
EVENT(GUEST_REBOOT_REQUESTED, "guest.reboot-requested", INFO, "reboot requested")
EVENT(GUEST_RESET_REQUESTED, "guest.reset-requested", INFO, "reset requested")
EVENT(GUEST_FAILURES_CLEARED, "guest.failures-cleared", INFO, "failures cleared")
EVENT(GUEST_RETRIED, "guest.retried", INFO, "will be tried again")
EVENT(GUEST_RECOVERY_CANCELLED, "guest.recovery-cancelled", INFO, "will not be restarted")
EVENT(GUEST_UNPINNED, "guest.unpinned", INFO,
      "may run on any node, since {node} has left the cluster", "@node")

/* Guests: starting */
EVENT(GUEST_STARTING, "guest.starting", INFO,
      "on {node}[, as a last resort{last_resort}] ({ratings})", "@node", "?last_resort", "ratings")
EVENT(GUEST_STARTED, "guest.started", INFO, "runs on {node}", "@node")
EVENT(GUEST_START_FAILED, "guest.start-failed", ERROR, "failed to start on {node}: {error}",
      "@node", "error")
EVENT(GUEST_HELD, "guest.held", ERROR,
      "failed too often; run `domus guest start {guest}` to try again; [last failure: {cause}; "
      "]{ratings}",
      "guest", "ratings")
EVENT(GUEST_WAITING_FOR_NODE, "guest.waiting-for-node", WARNING, "waits for a node: {ratings}",
      "ratings")
EVENT(GUEST_WAITING_FOR_BOOT, "guest.waiting-for-boot", INFO,
      "waits for {node}, which is shut down", "@node")
EVENT(GUEST_WAITING_FOR_ROOM, "guest.waiting-for-room", INFO,
      "waits for room on {node}, which others are leaving", "@node")
EVENT(GUEST_WAITING_FOR_TURN, "guest.waiting-for-turn", INFO,
      "waits for its turn; other guests are starting")
EVENT(GUEST_WAITING_FOR_GUEST, "guest.waiting-for-guest", INFO,
      "waits until {guest} is {until} (line {line})[; without a \"guest_agent\" it cannot report "
      "that{lacks_agent}]",
      "guest", "until", "#line", "?lacks_agent")
EVENT(GUEST_WAITING_FOR_GROUP, "guest.waiting-for-group", INFO,
      "waits until its colocation group has migrated to {node}", "@node")
EVENT(GUEST_WAITING_FOR_VOLUME, "guest.waiting-for-volume", INFO,
      "waits for volume {pool}/{volume}: {operation}", "pool", "volume", "operation")
EVENT(GUEST_WAITING_FOR_LOCK, "guest.waiting-for-lock", WARNING, "waits on {node}: {error}",
      "@node", "error")
EVENT(GUEST_WAITING_FOR_ARM, "guest.waiting-for-arm", WARNING,
      "waits, since the cluster is disarmed; run `domus arm`")
EVENT(GUEST_CPU_FLAGS_DROPPED, "guest.cpu-flags-dropped", WARNING,
      "{guest} runs without these CPU flags, which {node} lacks: {flags}", "guest", "@node",
      "flags")

/* Guests: running and stopping */
EVENT(GUEST_READY, "guest.ready", INFO, "reports that it is ready")
EVENT(GUEST_NOT_READY, "guest.not-ready", WARNING, "no longer reports that it is ready")
EVENT(GUEST_HUNG, "guest.hung", ERROR, "seems to hang, and is left running: {error}", "error")
EVENT(GUEST_LOCKS_DROPPED, "guest.locks-dropped", WARNING,
      "runs without image locks, since its lost process may still hold them")
EVENT(GUEST_LOCKS_TAKEN, "guest.locks-taken", INFO, "holds its image locks again")
EVENT(GUEST_PAUSING, "guest.pausing", INFO, "is being paused")
EVENT(GUEST_PAUSED, "guest.paused", INFO, "on request")
EVENT(GUEST_PAUSED_ITSELF, "guest.paused-itself", WARNING, "by itself, on {node}[: {why}]", "@node",
      "why")
EVENT(GUEST_PAUSE_FAILED, "guest.pause-failed", ERROR, "could not be paused: {error}", "error")
EVENT(GUEST_IO_ERROR, "guest.io-error", ERROR, "stopped by its disk on {node}[: {error}]", "@node",
      "error")
EVENT(GUEST_RESUMING, "guest.resuming", INFO, "is being resumed")
EVENT(GUEST_RESUMED, "guest.resumed", INFO, "resumed on {node}", "@node")
EVENT(GUEST_RESUMED_ITSELF, "guest.resumed-itself", INFO, "resumed by itself on {node}[: {why}]",
      "@node", "why")
EVENT(GUEST_RESUME_FAILED, "guest.resume-failed", ERROR, "could not be resumed: {error}", "error")
EVENT(GUEST_RESET, "guest.reset", INFO, "was reset on {node}", "@node")
EVENT(GUEST_RESET_FAILED, "guest.reset-failed", ERROR, "could not be reset: {error}", "error")
EVENT(GUEST_STOPPING, "guest.stopping", INFO, "{cause}")
EVENT(GUEST_KILLING, "guest.killing", WARNING, "{cause}; killing its process")
EVENT(GUEST_STOPPED, "guest.stopped", INFO, "its process on {node} has ended[: {how}]", "@node",
      "how")
EVENT(GUEST_STOP_FAILED, "guest.stop-failed", ERROR, "could not be stopped on {node}: {error}",
      "@node", "error")
EVENT(GUEST_KILL_FAILED, "guest.kill-failed", ERROR,
      "its process does not end; check {node}, or run `domus node fence {node}`", "@node")
EVENT(GUEST_POWERED_OFF, "guest.powered-off", INFO, "powered itself off on {node}[: {how}]",
      "@node", "how")
EVENT(GUEST_REBOOTED, "guest.rebooted", INFO, "rebooted on {node}[: {how}]", "@node", "how")
EVENT(GUEST_CRASHED, "guest.crashed", ERROR, "crashed on {node}[: {error}]", "@node", "error")
EVENT(GUEST_STOPPED_WITH_NODE, "guest.stopped-with-node", INFO,
      "was powered off by the shutdown of {node}[: {how}]", "@node", "how")
EVENT(GUEST_NOT_RESTARTED, "guest.not-restarted", INFO,
      "{cause}; not restarted, since its manager is {manager}", "manager")
EVENT(GUEST_FROZEN, "guest.frozen", ERROR, "its node has no majority; it may run elsewhere by now")
EVENT(GUEST_LOST, "guest.lost", ERROR, "{cause}")
EVENT(GUEST_FENCING_FAILED, "guest.fencing-failed", ERROR,
      "{node} could not be fenced; power it off and run `domus node confirm-off {node}` ({error})",
      "@node", "error")
EVENT(GUEST_NODE_BACK, "guest.node-back", INFO, "{node} is back, not fenced, and keeps the guest",
      "@node")
EVENT(GUEST_RELEASED, "guest.released", WARNING, "{node} {cause}", "@node")

/* Migrations; the subject is the guest */
EVENT(MIGRATION_REQUESTED, "migration.requested", INFO,
      "migration requested[ with {with}][ to {to}]", "@to", "with")
EVENT(MIGRATION_WAITING, "migration.waiting", INFO,
      "waits to migrate: no more than {limit} at once (line {line})", "#limit", "#line")
EVENT(MIGRATION_REFUSED, "migration.refused", WARNING, "{why}", "why")
EVENT(MIGRATION_NO_TARGET, "migration.no-target", WARNING,
      "migration refused, since it fits on no other node: {ratings}", "ratings")
EVENT(MIGRATION_DRAIN_BLOCKED, "migration.drain-blocked", WARNING,
      "stays on {node}, which is drained: {cause}", "@node")
EVENT(MIGRATION_SHUTDOWN_BLOCKED, "migration.shutdown-blocked", WARNING,
      "stays on {node}, which is shut down: {cause}", "@node")
EVENT(MIGRATION_UNBLOCKED, "migration.unblocked", INFO, "{node} takes guests again", "@node")
EVENT(MIGRATION_RECOMMENDED, "migration.recommended", INFO,
      "a migration from {from} to {to} is recommended: {cause}", "@from", "@to")
EVENT(MIGRATION_STARTED, "migration.started", INFO, "from {from} to {to}: {cause}[ ({ratings})]",
      "@from", "@to", "ratings")
EVENT(MIGRATION_UNENCRYPTED, "migration.unencrypted", WARNING, "this migration is not encrypted")
EVENT(MIGRATION_SINGLE_STREAM, "migration.single-stream", INFO,
      "this migration uses one stream, since a QEMU before 10 can crash when one of several breaks")
EVENT(MIGRATION_RETRIED, "migration.retried", WARNING,
      "{error}; the migration starts again[ with several streams{streams}], and may slow the guest "
      "down",
      "error", "?streams")
EVENT(MIGRATION_SOURCE_ENDED, "migration.source-ended", INFO,
      "its process on {from} has ended after sending everything; the target continues", "@from")
EVENT(MIGRATION_HANDED_OVER, "migration.handed-over", INFO, "handed over from {from} to {to}",
      "@from", "@to")
EVENT(MIGRATION_DONE, "migration.done", INFO,
      "migrated to {to} in {total_ms} ms, downtime {downtime_ms} ms", "@to", "#total_ms",
      "#downtime_ms")
EVENT(MIGRATION_CANCELLED, "migration.cancelled", INFO, "the migration is cancelled")
EVENT(MIGRATION_ROLLING_BACK, "migration.rolling-back", WARNING, "{cause}; resuming it on {from}",
      "@from")
EVENT(MIGRATION_FAILED, "migration.failed", WARNING, "{cause}; it keeps running on {from}", "@from")
EVENT(MIGRATION_REJECTED, "migration.rejected", WARNING, "{cause}")
EVENT(MIGRATION_ROLLBACK_FAILED, "migration.rollback-failed", ERROR,
      "could not be resumed on {from}: {error}", "@from", "error")
EVENT(MIGRATION_ACTIVATION_FAILED, "migration.activation-failed", ERROR,
      "could not be resumed on {to} after the hand-over: {error}", "@to", "error")

/* Saved memory; the subject is the guest */
EVENT(MEMORY_SAVE_REQUESTED, "memory.save-requested", INFO, "saving its memory[: {cause}]")
EVENT(MEMORY_SAVE_REFUSED, "memory.save-refused", WARNING, "{error}", "error")
EVENT(MEMORY_SAVED, "memory.saved", INFO, "its memory is saved")
EVENT(MEMORY_SAVED_IN_SNAPSHOT, "memory.saved-in-snapshot", INFO,
      "saved its memory in snapshot {snapshot}", "snapshot")
EVENT(MEMORY_SAVE_FAILED, "memory.save-failed", ERROR, "could not be saved: {error}", "error")
EVENT(MEMORY_LOADING, "memory.loading", INFO, "loads its saved memory")
EVENT(MEMORY_DELETED, "memory.deleted", WARNING, "its saved memory is deleted: {cause}")
EVENT(MEMORY_SHARED, "memory.shared", INFO, "will resume from the memory of {guest}", "guest")
EVENT(MEMORY_REVERTED, "memory.reverted", INFO,
      "will resume from the memory of snapshot {snapshot}", "snapshot")
EVENT(MEMORY_UNUSABLE, "memory.unusable", WARNING,
      "will boot, since it has changed too much for the memory of snapshot {snapshot}", "snapshot")

/* Installations; the subject is the guest */
EVENT(INSTALL_STARTED, "install.started", INFO, "is being installed")
EVENT(INSTALL_RESTARTED, "install.restarted", WARNING,
      "installation starts again on an empty disk; the old disk is kept as {pool}/{old_disk}",
      "pool", "old_disk")
EVENT(INSTALL_REPEATED, "install.repeated", WARNING,
      "the installer starts again, since it has not written to the disk yet")
EVENT(INSTALL_DONE, "install.done", INFO, "installation done: {cause}")
EVENT(INSTALL_STOPPED, "install.stopped", WARNING, "installation stopped: {cause}")
EVENT(INSTALL_FAILED, "install.failed", ERROR, "installation failed: {cause}")
EVENT(GUEST_START_ABANDONED, "guest.start-abandoned", WARNING, "its installation failed")

/* Backups and restores; the subject is the guest, the job or the repository */
EVENT(BACKUP_REQUESTED, "backup.requested", INFO, "backup to {directory} requested", "directory")
EVENT(BACKUP_DONE, "backup.done", INFO, "created backup {backup} in {directory}", "backup",
      "directory")
EVENT(BACKUP_FAILED, "backup.failed", ERROR, "backup failed[ on {node}]: {error}", "@node", "error")
EVENT(BACKUP_CANCELLED, "backup.cancelled", INFO, "backup cancelled")
EVENT(BACKUP_PRUNED, "backup.pruned", INFO, "{result}", "result")
EVENT(BACKUP_SCHEDULE_SET, "backup.schedule-set", INFO, "is backed up daily to {directory}",
      "directory")
EVENT(BACKUP_SCHEDULE_REMOVED, "backup.schedule-removed", INFO, "backup schedule removed")
EVENT(BACKUP_JOB_SET, "backup.job-set", INFO, "backup job {job} writes to {repository}", "job",
      "repository")
EVENT(BACKUP_JOB_DISABLED, "backup.job-disabled", INFO, "backup job {job} is disabled", "job")
EVENT(BACKUP_JOB_DELETED, "backup.job-deleted", INFO, "deleted backup job {job}; its backups stay",
      "job")
EVENT(BACKUP_JOB_STARTED, "backup.job-started", INFO, "backup job {job} runs now", "job")
EVENT(BACKUP_JOB_VERIFYING, "backup.job-verifying", INFO,
      "backup job {job} verifies its backups now", "job")
EVENT(RESTORE_DONE, "restore.done", INFO, "restored from backup {backup}", "backup")
EVENT(RESTORE_AWAITED, "restore.awaited", INFO, "waits for its restore")
EVENT(RESTORE_NO_LONGER_AWAITED, "restore.no-longer-awaited", INFO, "no longer waits for a restore")
EVENT(RESTORE_STATE_SET, "restore.state-set", INFO, "recovery state set to {state}", "state")
EVENT(RESTORE_SKIPPED, "restore.skipped", WARNING, "keeps its present disks, without a restore")
EVENT(REPOSITORY_SET, "repository.set", INFO,
      "repository {repository} is in {directory}[, read-only{read_only}]", "repository",
      "directory", "?read_only")
EVENT(REPOSITORY_DELETED, "repository.deleted", INFO,
      "deleted repository {repository}; its backups stay", "repository")
EVENT(REPOSITORY_KEY_SET, "repository.key-set", INFO,
      "repository {repository} has a new passphrase", "repository")
EVENT(REPOSITORY_ADOPTED, "repository.adopted", INFO,
      "adopted the backups of other clusters in repository {repository}", "repository")
EVENT(REPOSITORY_MISSING, "repository.missing", WARNING,
      "repository is missing on {node}[: {error}]", "@node", "error")
EVENT(REPOSITORY_BACK, "repository.back", INFO, "repository is back on {node}", "@node")
EVENT(REPOSITORY_STORE_FAILED, "repository.store-failed", WARNING,
      "the configuration is not stored completely: {error}", "error")
EVENT(REPOSITORY_TASK_STARTED, "repository.task-started", INFO,
      "{action} started on {node}[ for {guest}][, backup {backup}]", "action", "guest", "backup",
      "@node")
EVENT(REPOSITORY_TASK_DONE, "repository.task-done", INFO, "{result}", "result")
EVENT(REPOSITORY_TASK_FAILED, "repository.task-failed", ERROR, "{result}", "result", "?damaged")

/* Templates; the subject is the template */
EVENT(TEMPLATE_VERSION_ADDED, "template.version-added", INFO,
      "created version {version} of template {template}", "template", "#version")
EVENT(TEMPLATE_VERSION_SELECTED, "template.version-selected", INFO,
      "new instances of template {template} get version {version}", "template", "#version")
EVENT(TEMPLATE_VERSION_DELETED, "template.version-deleted", INFO,
      "deleted version {version} of template {template}", "template", "#version")
EVENT(TEMPLATE_DELETED, "template.deleted", INFO, "deleted template {template}", "template")

/* Pools; the subject is the pool */
EVENT(POOL_CREATED, "pool.created", INFO, "pool created: {backend} on {path}", "backend", "path")
EVENT(POOL_DELETED, "pool.deleted", INFO, "pool deleted")
EVENT(POOL_MISSING, "pool.missing", WARNING, "pool is not on {node}: {path} is missing there",
      "@node", "path")
EVENT(POOL_NOT_SHARED, "pool.not-shared", WARNING, "pool is not shared: {node} has its own {path}",
      "@node", "path")
EVENT(POOL_FOUND, "pool.found", INFO, "pool is on {node} now", "@node")
EVENT(POOL_UNMOUNTED, "pool.unmounted", WARNING,
      "{path} on {node} is empty and may be a bare mount point; mount the share, or run `domus "
      "pool accept {pool}` there",
      "@node", "path", "pool")
EVENT(POOL_FOREIGN_DIRECTORY, "pool.foreign-directory", WARNING,
      "on {node}, its directory also belongs to another pool or cluster; if it does not, remove "
      "{mark}",
      "@node", "mark")
EVENT(POOL_FOREIGN_VOLUME_GROUP, "pool.foreign-volume-group", WARNING,
      "on {node}, {path} is another volume group than the one that the pool was created on",
      "@node", "path")
EVENT(POOL_PROBLEM, "pool.problem", WARNING, "on {node}: {problem}", "@node", "problem")
EVENT(POOL_PROBLEM_SOLVED, "pool.problem-solved", INFO, "on {node}: no longer: {problem}", "@node",
      "problem")
EVENT(POOL_UNRESPONSIVE, "pool.unresponsive", ERROR,
      "does not answer on {node}, so guests wait for their disks; check its server and the network",
      "@node")
EVENT(POOL_READ_ONLY, "pool.read-only", ERROR,
      "is read-only on {node}, so guests pause when they write; check its disks, and the export "
      "option rw",
      "@node")
EVENT(POOL_DENIED, "pool.denied", ERROR,
      "refuses root on {node}; export it to that node with rw and no_root_squash", "@node")
EVENT(POOL_STALE, "pool.stale", ERROR,
      "has stale file handles on {node}, so guests pause; export the share again", "@node")
EVENT(POOL_EXPOSED, "pool.exposed", ERROR,
      "cannot be closed to other accounts on {node}; export it with no_root_squash, and without "
      "all_squash and access lists",
      "@node")
EVENT(POOL_FAILING, "pool.failing", ERROR,
      "returns errors on {node}; see `journalctl -u domus-agentd` there", "@node")
EVENT(POOL_RECOVERED, "pool.recovered", INFO, "works again on {node}", "@node")
EVENT(POOL_REMOUNTED, "pool.remounted", WARNING,
      "its share had stale file handles on {node}, and was mounted again", "@node")
EVENT(POOL_FILLING, "pool.filling", WARNING,
      "pool is more than {percent} % full: {free_mib} MiB are free", "#percent", "#free_mib")
EVENT(POOL_FULL, "pool.full", ERROR, "pool is full: {free_mib} MiB are free", "#free_mib")

/* Volumes and snapshots; the subject is the volume's name */
EVENT(VOLUME_CREATING, "volume.creating", INFO, "creating volume {pool}/{volume}[ {cause}]", "pool",
      "volume")
EVENT(VOLUME_READY, "volume.ready", INFO, "volume {pool}/{volume} is ready[: {cause}]", "pool",
      "volume")
EVENT(VOLUME_FAILED, "volume.failed", ERROR, "volume {pool}/{volume} failed[: {cause}]", "pool",
      "volume")
EVENT(VOLUME_DELETING, "volume.deleting", INFO, "deleting volume {pool}/{volume}[: {cause}]",
      "pool", "volume")
EVENT(VOLUME_DELETED, "volume.deleted", INFO, "deleted volume {pool}/{volume}", "pool", "volume")
EVENT(VOLUME_RECORD_DELETED, "volume.record-deleted", INFO,
      "deleted volume {pool}/{volume}; the data under its name is not its own, and is kept", "pool",
      "volume")
EVENT(VOLUME_FORGOTTEN, "volume.forgotten", INFO, "forgot volume {pool}/{volume}; its data is kept",
      "pool", "volume")
EVENT(VOLUME_DROPPED, "volume.dropped", WARNING,
      "dropped volume {pool}/{volume}, since the pool has no data of it", "pool", "volume")
EVENT(VOLUME_RESTORED, "volume.restored", INFO,
      "restored volume {pool}/{volume}; the replaced data is kept as {kept_as}", "pool", "volume",
      "kept_as")
EVENT(VOLUME_RESTORED_ELSEWHERE, "volume.restored-elsewhere", WARNING,
      "restored volume {pool}/{volume}; the replaced data stays on a node that is not online",
      "pool", "volume")
EVENT(VOLUME_CHANGE_REQUESTED, "volume.change-requested", INFO,
      "volume {pool}/{volume}: {operation}[ {name}] requested", "pool", "volume", "operation",
      "name")
EVENT(VOLUME_WORK_ASSIGNED, "volume.work-assigned", INFO,
      "volume {pool}/{volume}: {operation} assigned to {node}", "pool", "volume", "operation",
      "@node")
EVENT(VOLUME_MOVE_REQUESTED, "volume.move-requested", INFO, "moving {pool}/{volume} to pool {to}",
      "pool", "volume", "to")
EVENT(VOLUME_MOVE_DONE, "volume.move-done", INFO, "moved {pool}/{volume} to pool {to}", "pool",
      "volume", "to")
EVENT(VOLUME_MOVE_FAILED, "volume.move-failed", WARNING, "did not move {pool}/{volume}: {error}",
      "pool", "volume", "error")
EVENT(VOLUME_MOVE_BROKEN, "volume.move-broken", ERROR,
      "restarting, since it cannot open the moved {pool}/{volume}; the old volume is kept: {error}",
      "pool", "volume", "error")
EVENT(VOLUME_CLONED, "volume.cloned", INFO, "cloned {pool}/{volume} to {to} while its guest ran",
      "pool", "volume", "to")
EVENT(VOLUME_CLONE_FAILED, "volume.clone-failed", WARNING, "did not clone {pool}/{volume}: {error}",
      "pool", "volume", "error")
EVENT(VOLUME_CANCEL_REQUESTED, "volume.cancel-requested", INFO,
      "cancelling the copy of {pool}/{volume}", "pool", "volume")
EVENT(VOLUME_RESIZED, "volume.resized", INFO, "resized {pool}/{volume} to {size_mib} MiB", "pool",
      "volume", "#size_mib")
EVENT(VOLUME_RESIZE_FAILED, "volume.resize-failed", ERROR,
      "could not resize {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(VOLUME_RENAMED, "volume.renamed", INFO, "renamed {pool}/{volume} to {new_name}", "pool",
      "volume", "new_name")
EVENT(VOLUME_RENAME_FAILED, "volume.rename-failed", ERROR,
      "could not rename {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(VOLUME_EXPORTED, "volume.exported", INFO, "exported {pool}/{volume} to {file} on {node}",
      "pool", "volume", "@node", "file")
EVENT(VOLUME_EXPORT_FAILED, "volume.export-failed", ERROR,
      "could not export {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(VOLUME_EXPORT_CANCELLED, "volume.export-cancelled", INFO,
      "cancelled the export of {pool}/{volume}", "pool", "volume")
EVENT(VOLUME_MOVED, "volume.moved", INFO, "moved {pool}/{volume} to {node}", "pool", "volume",
      "@node")
EVENT(VOLUME_COPY_STALE, "volume.copy-stale", WARNING,
      "the copy of {pool}/{volume} on {node} is stale", "pool", "volume", "@node")
EVENT(VOLUME_COPY_GOOD, "volume.copy-good", INFO,
      "the copy of {pool}/{volume} on {node} is up to date", "pool", "volume", "@node")
EVENT(SNAPSHOT_CREATED, "snapshot.created", INFO,
      "created snapshot \"{snapshot}\" of {pool}/{volume}", "pool", "volume", "snapshot")
EVENT(SNAPSHOT_CREATE_FAILED, "snapshot.create-failed", ERROR,
      "could not create a snapshot of {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(SNAPSHOT_DELETED, "snapshot.deleted", INFO,
      "deleted snapshot \"{snapshot}\" of {pool}/{volume}", "pool", "volume", "snapshot")
EVENT(SNAPSHOT_DELETE_FAILED, "snapshot.delete-failed", ERROR,
      "could not delete a snapshot of {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(SNAPSHOT_REVERTED, "snapshot.reverted", INFO, "reverted {pool}/{volume} to \"{snapshot}\"",
      "pool", "volume", "snapshot")
EVENT(SNAPSHOT_REVERT_FAILED, "snapshot.revert-failed", ERROR,
      "could not revert {pool}/{volume}: {error}", "pool", "volume", "error")
EVENT(GUEST_REVERTED, "guest.reverted", INFO, "is being reverted to snapshot \"{snapshot}\"",
      "snapshot")

/* Causes: of fencing, and of a guest's wait for it */
EVENT(CAUSE_ERROR, "cause.error", NONE, "{error}", "error")
EVENT(CAUSE_FENCE_REQUESTED, "cause.fence-requested", NONE, "a user requested it")
EVENT(CAUSE_AGENT_SILENT, "cause.agent-silent", NONE, "its agent is silent")
EVENT(CAUSE_AGENT_AWAY, "cause.agent-away", NONE, "its agent does not come back")
EVENT(CAUSE_LOST_WITH_GUESTS, "cause.lost-with-guests", NONE, "it is lost and owns guests")
EVENT(CAUSE_LOST_WITH_VOLUME_WORK, "cause.lost-with-volume-work", NONE,
      "it was lost while it changed a volume")
EVENT(CAUSE_AWAITING_FENCE, "cause.awaiting-fence", NONE,
      "{node} is {state}; nothing happens before it is proven off", "@node", "state")
EVENT(CAUSE_AWAITING_GUARD, "cause.awaiting-guard", NONE,
      "{node} is {state}; the wait for its guard is {wait}", "@node", "state", "wait")
EVENT(CAUSE_AWAITING_RETURN, "cause.awaiting-return", NONE,
      "{node} announced a short absence, and keeps the guest until then", "@node")
EVENT(CAUSE_NO_FENCE_DEVICE, "cause.no-fence-device", NONE,
      "{node} is {state} and has no fence device; power it off and run `domus node confirm-off "
      "{node}`",
      "@node", "state")
EVENT(CAUSE_UNTRUSTED_FENCE_DEVICE, "cause.untrusted-fence-device", NONE,
      "{node} is {state} and its fence device proves nothing; power it off and run `domus node "
      "confirm-off {node}`",
      "@node", "state")

/* Causes: of stops and migrations */
EVENT(CAUSE_STOP_REQUESTED, "cause.stop-requested", NONE, "[forced {force}]stop on request",
      "?force")
EVENT(CAUSE_STOP_BY_MANAGER, "cause.stop-by-manager", NONE,
      "[forced {force}]stop on request of its manager", "?force")
EVENT(CAUSE_STOPPED_EARLY, "cause.stopped-early", NONE, "stopped before it ran")
EVENT(CAUSE_START_TIMEOUT, "cause.start-timeout", NONE, "the start timed out")
EVENT(CAUSE_STOP_TIMEOUT, "cause.stop-timeout", NONE, "it did not stop in time")
EVENT(CAUSE_STOP_FAILED, "cause.stop-failed", NONE, "the stop failed")
EVENT(CAUSE_STUCK_AFTER_MIGRATION, "cause.stuck-after-migration", NONE,
      "it does not resume after its migration")
EVENT(CAUSE_SHUTDOWN_UNSAVED, "cause.shutdown-unsaved", NONE, "its node is shut down all the same")
EVENT(CAUSE_NODE_DRAINED, "cause.node-drained", NONE, "{node} is drained[ (line {line})]", "@node",
      "#line")
EVENT(CAUSE_NODE_EVACUATED, "cause.node-evacuated", NONE, "{node} is evacuated (line {line})",
      "@node", "#line")
EVENT(CAUSE_NODE_SHUT_DOWN, "cause.node-shut-down", NONE, "{node} is shut down[ (line {line})]",
      "@node", "#line")
EVENT(CAUSE_MOVE_REQUESTED, "cause.move-requested", NONE, "on request")
EVENT(CAUSE_MOVE_BY_MANAGER, "cause.move-by-manager", NONE, "on request of its manager")
EVENT(CAUSE_RULE_BROKEN, "cause.rule-broken", NONE, "{fault} (line {line})", "fault", "#line")
EVENT(CAUSE_MAKING_ROOM, "cause.making-room", NONE, "other guests need its room")
EVENT(CAUSE_GROUP_LEAVES, "cause.group-leaves", NONE, "its colocation group leaves")
EVENT(CAUSE_FOLLOWS_GUEST, "cause.follows-guest", NONE, "it follows {guest}", "guest")
EVENT(CAUSE_GROUP_CANNOT_START, "cause.group-cannot-start", NONE,
      "it must run together with {guest}, which cannot start here", "guest")
EVENT(CAUSE_MEASURED_LOAD, "cause.measured-load", NONE,
      "its node's CPU load is {now} %, with a peak of {peak} % expected[ in {minutes} min]; it "
      "causes {guest} points of that, and the move leaves peaks of {source} % there and {target} % "
      "on the target",
      "#now", "#peak", "#minutes", "#guest", "#source", "#target")
EVENT(CAUSE_MEMORY_PRESSURE, "cause.memory-pressure", NONE,
      "its node waits for memory {wait} % of the time, and the target {target} %; it holds {mib} "
      "MiB",
      "#wait", "#target", "#mib")
EVENT(CAUSE_UNEVEN_LOAD, "cause.uneven-load", NONE, "loads differ by {percent} % (line {line})",
      "#percent", "#line")
EVENT(CAUSE_FAILBACK_HOME, "cause.failback-home", NONE, "failback to its home node (line {line})",
      "#line")
EVENT(CAUSE_FAILBACK_BETTER, "cause.failback-better", NONE,
      "failback to a better node (line {line})", "#line")
EVENT(CAUSE_UPDATE_OVER, "cause.update-over", NONE, "it returns after the update")
EVENT(CAUSE_NO_OTHER_NODE, "cause.no-other-node", NONE, "it fits on no other node: {ratings}",
      "ratings")
EVENT(CAUSE_NOT_RUNNING, "cause.not-running", NONE, "only a running guest can be migrated")
EVENT(CAUSE_FAILED_TOO_OFTEN, "cause.failed-too-often", NONE,
      "its migration failed too often[, and it is not together with {apart_from}][; {cause}]",
      "apart_from")
EVENT(CAUSE_MIGRATION_FAILED, "cause.migration-failed", NONE,
      "migration of {guest} to {to} failed: {cause}", "guest", "@to")
EVENT(CAUSE_SOURCE_LOST, "cause.source-lost", NONE, "migration failed: its source was lost")
EVENT(CAUSE_SOURCE_BACK, "cause.source-back", NONE, "its source is back")
EVENT(CAUSE_STOP_WANTED, "cause.stop-wanted", NONE, "a user stops the guest")
EVENT(CAUSE_STOP_WANTED_BY_MANAGER, "cause.stop-wanted-by-manager", NONE,
      "its manager stops the guest")
EVENT(CAUSE_TARGET_LOST, "cause.target-lost", NONE, "the target is gone")
EVENT(CAUSE_TARGET_GOING_DOWN, "cause.target-going-down", NONE,
      "the target is about to be switched off")
EVENT(CAUSE_TARGET_LATE, "cause.target-late", NONE, "the target was not ready in time")
EVENT(CAUSE_TARGET_WITHOUT_ADDRESS, "cause.target-without-address", NONE,
      "the target gave no address")
EVENT(CAUSE_TARGET_OBJECTS, "cause.target-objects", NONE, "QEMU there says: {error}", "error")
EVENT(CAUSE_TARGET_COPY_STALE, "cause.target-copy-stale", NONE,
      "the target's copy of a volume has become stale")
EVENT(CAUSE_MIGRATION_TIMEOUT, "cause.migration-timeout", NONE, "it timed out")

/* Causes: of deleting saved memory */
EVENT(CAUSE_DEFINITION_SHRANK, "cause.definition-shrank", NONE,
      "the new definition removes something")
EVENT(CAUSE_CHANGE_SHRANK, "cause.change-shrank", NONE, "the change removes something")
EVENT(CAUSE_GUEST_RENAMED, "cause.guest-renamed", NONE, "the guest was renamed")
EVENT(CAUSE_GUEST_RESTORED, "cause.guest-restored", NONE, "the guest is restored")
EVENT(CAUSE_GUEST_REVERTED, "cause.guest-reverted", NONE, "the guest is reverted")
EVENT(CAUSE_GUEST_REINSTALLED, "cause.guest-reinstalled", NONE, "the guest is installed again")
EVENT(CAUSE_LEDGER_IMPORTED, "cause.ledger-imported", NONE,
      "its disks may have changed since the ledger was exported")
EVENT(CAUSE_ADDRESS_TAKEN, "cause.address-taken", NONE,
      "another guest has one of its addresses by now")
EVENT(CAUSE_LOAD_FAILED, "cause.load-failed", NONE, "the start from it did not succeed")
EVENT(CAUSE_VOLUME_CHANGES, "cause.volume-changes", NONE, "volume {pool}/{volume} changes", "pool",
      "volume")
EVENT(CAUSE_BOOT_REQUESTED, "cause.boot-requested", NONE, "the guest will boot")

/* Causes: of an installation's end, and of what happens to a volume */
EVENT(CAUSE_INSTALLER_FINISHED, "cause.installer-finished", NONE,
      "the guest boots from its disk from now on")
EVENT(CAUSE_INSTALLER_CRASHED, "cause.installer-crashed", NONE,
      "the installer crashed; the disk stays as it is")
EVENT(CAUSE_INSTALLER_STOPPED, "cause.installer-stopped", NONE, "the disk stays as it is")
EVENT(CAUSE_INSTALLER_REBOOTED, "cause.installer-rebooted", NONE, "a user has rebooted the guest")
EVENT(CAUSE_INSTALLER_INTERRUPTED, "cause.installer-interrupted", NONE,
      "it was interrupted {times} times", "#times")
EVENT(CAUSE_INSTALLER_WROTE_NOTHING, "cause.installer-wrote-nothing", NONE,
      "the installer has ended {count} times without writing to the disk", "count")
EVENT(CAUSE_INSTALL_DISK_BUSY, "cause.install-disk-busy", NONE,
      "it was interrupted while its disk was being changed")
EVENT(CAUSE_INSTALL_DISK_FAILED, "cause.install-disk-failed", NONE,
      "the guest got no empty disk: {error}", "error")
EVENT(CAUSE_FOR_INSTALLATION, "cause.for-installation", NONE, "for the installation of {guest}",
      "guest")
EVENT(CAUSE_INSTALLATION_OVER, "cause.installation-over", NONE,
      "the installation of {guest} is over", "guest")
EVENT(CAUSE_FOR_MEMORY, "cause.for-memory", NONE, "for the memory of {guest}", "guest")
EVENT(CAUSE_MEMORY_UNUSED, "cause.memory-unused", NONE, "no guest needs this memory any more")
EVENT(CAUSE_ADOPTED, "cause.adopted", NONE, "adopted from the pool")
EVENT(CAUSE_MOVED, "cause.moved", NONE, "its data has moved to another pool")
EVENT(CAUSE_INCOMPLETE, "cause.incomplete", NONE, "it is an incomplete copy")
EVENT(CAUSE_CANCELLED, "cause.cancelled", NONE, "its creation was cancelled")
EVENT(CAUSE_TASK_NODE_GONE, "cause.task-node-gone", NONE, "its node {node} went down", "@node")
EVENT(CAUSE_TASK_AGENT_GONE, "cause.task-agent-gone", NONE,
      "its agent was restarted, or could not start it without a majority")
EVENT(CAUSE_TASK_RESTORED, "cause.task-restored", NONE,
      "[{cause}; ]the backup was already restored, and any replaced volumes are kept")
EVENT(CAUSE_TASK_DELETED, "cause.task-deleted", NONE,
      "[{cause}; ]the deletion had already begun, and the cluster completes it")
EVENT(CAUSE_TASK_KEPT, "cause.task-kept", NONE, "[{cause}; ]what it had finished stays")
EVENT(CAUSE_TASK_KILLED, "cause.task-killed", NONE, "its process was killed by signal {signal}",
      "#signal")
EVENT(CAUSE_TASK_ABANDONED, "cause.task-abandoned", NONE,
      "the ledger was imported or forced open; its volumes stay")

/* Causes: of a job's run, and of its outcome */
EVENT(CAUSE_JOB_REQUESTED, "cause.job-requested", NONE, "requested by {user}", "user")
EVENT(CAUSE_JOB_SCHEDULED, "cause.job-scheduled", NONE, "by its schedule[, {late} min late]",
      "#late")
EVENT(CAUSE_JOB_THRESHOLD, "cause.job-threshold", NONE, "{when}, with {percent} %", "when",
      "#percent")
EVENT(CAUSE_JOB_PARTS, "cause.job-parts", NONE, "{done} of {parts} parts done[, {skipped} skipped]",
      "#done", "#parts", "#skipped")
EVENT(CAUSE_JOB_STATE, "cause.job-state", NONE, "it is {state}", "state")
EVENT(CAUSE_JOB_GONE, "cause.job-gone", NONE, "it was deleted or renamed")
EVENT(CAUSE_JOB_NO_AGENT, "cause.job-no-agent", NONE, "it has no guest agent (guest_agent=on)")
EVENT(CAUSE_JOB_MANAGER, "cause.job-manager", NONE, "it is managed by {manager}", "manager")
EVENT(CAUSE_JOB_EXPIRED, "cause.job-expired", NONE, "it has expired")
EVENT(CAUSE_JOB_UNFINISHED, "cause.job-unfinished", NONE,
      "its installation or restore is not finished")
EVENT(CAUSE_JOB_BUSY, "cause.job-busy", NONE, "it is busy[ with task {task}]", "#task")
EVENT(CAUSE_JOB_NO_NODE, "cause.job-no-node", NONE, "no node can take it")
EVENT(CAUSE_JOB_UNPROVEN, "cause.job-unproven", NONE,
      "an earlier run may go on until {node} is back or proven off", "node")
EVENT(CAUSE_JOB_UPDATE, "cause.job-update", NONE, "the cluster is being updated")
EVENT(CAUSE_JOB_STOPPED, "cause.job-stopped", NONE, "too many other parts have failed")

/* Parts of alerts that quote an event */
EVENT(CAUSE_HAD_GUESTS, "cause.had-guests", NONE, "it had {guests}; {cause}", "guests")
EVENT(CAUSE_DOWN_SINCE, "cause.down-since", NONE, "has been down for {seconds} s; {cause}",
      "#seconds")
EVENT(CAUSE_UNREADY_SINCE, "cause.unready-since", NONE,
      "has not been ready for {seconds} s; {cause}", "#seconds")
EVENT(CAUSE_FENCING_BY_FAILED, "cause.fencing-by-failed", NONE, "fencing by {by} failed: {cause}",
      "@by")
EVENT(CAUSE_ABOUT, "cause.about", NONE, "{subject}: {cause}", "subject")
EVENT(CAUSE_LEFT_OUT, "cause.left-out", NONE,
      "{count} left out, see domus events; the last was: {cause}", "#count")
