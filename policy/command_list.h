/* SPDX-License-Identifier: Apache-2.0
 * All commands, one row each:
 *
 *	COMMAND(KIND, handler, name, level, fields)
 *
 * CMD_KIND is applied by apply_HANDLER (policy/apply). `level` is the ledger level before which it may
 * not be proposed, 0: none. `fields` are the members of struct command that it uses beside reason,
 * actor, as_of, reads, keys and by_task; all others stay zero.
 *
 * A row's place is the command's number in every ledger: a new row goes to the end, and none is ever
 * taken away. This file is included with COMMAND defined by whoever needs a part of the rows. */

/* ---- orders of people; ok: also for a guest that Pacemaker manages ---- */

COMMAND(CLUSTER_NAME, cluster_name, "cluster-name", 0, "name")
/* guest: name, uuid, specification and resources; replaces those of a guest that is stopped */
COMMAND(GUEST_DEFINE, guest_define, "guest-define", 0, "name guest sum ok only_new")
COMMAND(GUEST_UNDEFINE, guest_undefine, "guest-undefine", 0, "name ok")
/* node: a wish for the next start, 0: any; ok: even where a rule speaks against it; wipe, since level 9: a stop drops saved memory */
COMMAND(GUEST_WANT, guest_want, "guest-want", 0, "name desired stop_now node ok wipe")
COMMAND(GUEST_MIGRATE, guest_migrate, "guest-migrate", 0,
	"name node ok with_disks plain mib_per_s streams")
COMMAND(NODE_DRAIN, node_drain, "node-drain", 0, "node with_disks")
COMMAND(NODE_ACTIVATE, node_activate, "node-activate", 0, "node")
COMMAND(NODE_FENCE, node_fence, "node-fence", 0, "node")
/* incarnation: exactly the life that is lost; text: the person who confirms it */
COMMAND(NODE_CONFIRM_OFF, node_confirm_off, "node-confirm-off", 0, "node incarnation text")
/* name: the fence agent, "": none; trust, size and text as in FENCE_TRIED */
COMMAND(NODE_FENCE_SET, node_fence_set, "node-fence-set", 0,
	"node name params power_on trust size text")
/* detail: the backend; text: its path; of a replicated pool node, executor: its holders, params: their secret */
COMMAND(POOL_DEFINE, pool_define, "pool-define", 0, "name detail text node executor params")
/* policy repeats these two when the node that was to do it is lost; node: in its site, since level 9 */
COMMAND(VOLUME_CREATE, volume_create, "volume-create", 0,
	"pool name size format sparse shared node")
COMMAND(VOLUME_DELETE, volume_delete, "volume-delete", 0, "pool name size wipe")

/* ---- decisions of policy, proposed by the leader ---- */

/* grants ownership and orders OP_START; node 0: no node fits now, and the reason is noted */
COMMAND(GUEST_START, guest_start, "guest-start", 0, "name node incarnation")
/* orders OP_STOP at the owner, or OP_KILL with stop_now */
COMMAND(GUEST_STOP, guest_stop, "guest-stop", 0, "name stop_now")
COMMAND(GUEST_PAUSE, guest_pause, "guest-pause", 0, "name")
/* out of PAUSED or IO_ERROR */
COMMAND(GUEST_RESUME, guest_resume, "guest-resume", 0, "name")
/* gives the guest up; reason says why */
COMMAND(GUEST_HOLD, guest_hold, "guest-hold", 0, "name")
/* orders OP_PREPARE_IN at the target */
COMMAND(MOVE_BEGIN, move_begin, "move-begin", 0, "name node incarnation")
/* the guest stays; OP_RESUME_SOURCE is ordered if the source was sending */
COMMAND(MOVE_CANCEL, move_cancel, "move-cancel", 0, "name")
/* a migration that a person or a drain asked for cannot be done; a person's wish is dropped */
COMMAND(MOVE_REFUSE, move_refuse, "move-refuse", 0, "name")
/* orders OP_FENCE at the executor; the guests of the node become LOST */
COMMAND(FENCE, fence, "fence", 0, "node incarnation executor")
/* the operation's executor is gone or its deadline has passed, and nothing can come of it any more */
COMMAND(OPERATION_DROP, operation_drop, "operation-drop", 0, "operation")

/* ---- reports of executors ---- */

/*
 * text: the error; detail: OP_PREPARE_IN's address, or how OP_STOP ended (since level 5); stop_now: the fence agent had
 * to be killed; foreign: something that is not the volume's own lies in its place (since level 5)
 */
COMMAND(REPORT_DONE, report_done, "report-done", 0,
	"name operation ok text detail size downtime_ms total_ms stop_now foreign too_busy "
	"sent_mib resent_mib")
/* operation: OP_PREPARE_IN's id, which is the move's epoch */
COMMAND(REPORT_LOADED, report_loaded, "report-loaded", 0, "name operation epoch")
/* the target's half of a migration is gone */
COMMAND(REPORT_BROKEN, report_broken, "report-broken", 0, "name epoch text")
COMMAND(REPORT_ENDED, report_ended, "report-ended", 0, "name epoch cause text")
/* state: running, paused or io-error */
COMMAND(REPORT_STATE, report_state, "report-state", 0, "name epoch state text")
/* detail: the agent's version, or "" */
COMMAND(REPORT_FACTS, report_facts, "report-facts", 0, "node memory_mib cpus detail")

/* ---- what came later ---- */

/* people; only when no volume and no guest uses the pool */
COMMAND(POOL_DELETE, pool_delete, "pool-delete", 0, "name")
/* policy; both reports of a migration are there, and the target was away when the second one came */
COMMAND(MOVE_HAND_OVER, move_hand_over, "move-hand-over", 0, "name")
/* all replicas compare their states after it (rule L13) */
COMMAND(CHECKPOINT, checkpoint, "checkpoint", 4, "")
/* the leader; all voters speak version `level`, so from here on the log and the state may hold what came with it */
COMMAND(LEVEL, level, "level", 0, "level")
/* people; name: the cluster or a node; text: a notice (notice_store). An event, nothing else */
COMMAND(NOTE, note, "note", 4, "name text")
/* people; the node is here, and is to be a voter no more */
COMMAND(NODE_LEAVE, node_leave, "node-leave", 4, "node force")
/* people; the node is gone for good; name: the node that is to vote in its place, "": none */
COMMAND(NODE_REMOVE, node_remove, "node-remove", 4, "node name force")
/* the leader's ledger; the node's agent is in the group but silent, or with ok heard again (rule L10) */
COMMAND(NODE_SILENT, node_silent, "node-silent", 4, "node incarnation ok")
/* people; ok: policy acts by itself again; else it keeps its hands off */
COMMAND(ARM, arm, "arm", 4, "ok")
/* people; earlier failures of the guest do not count any more, and a held one is tried anew */
COMMAND(GUEST_CLEAR, guest_clear, "guest-clear", 4, "name")
/* people, programs, agents; about the guest `name`, or about the node; unset: names of facts to take away */
COMMAND(FACTS_SET, facts_set, "facts-set", 4, "name node facts unset")
/* people; policy: the rules with all that they say about time zones, "": none; ok: even if they contradict something */
COMMAND(POLICY_SET, policy_set, "policy-set", 4, "policy ok")
/* policy; ok: rules put the node out of use as a drain does; else they do not any more */
COMMAND(NODE_RULED, node_ruled, "node-ruled", 4, "node ok")
/* policy; ok: rules begin to say something else of the node than before */
COMMAND(NODE_DOUBT, node_doubt, "node-doubt", 4, "node ok")
/* policy; ok: loads begin to differ by more than a rule allows */
COMMAND(UNEVEN, uneven, "uneven", 4, "ok")
/* executors; ok: the guest says that it is ready */
COMMAND(REPORT_READY, report_ready, "report-ready", 4, "name epoch ok")
/* policy, executors; reason: what the guest's start has to wait for. The start is not overdue then */
COMMAND(GUEST_WAITS, guest_waits, "guest-waits", 4, "name")
/* people and the node's own system; ok: its guests are asked to stop instead of migrating */
COMMAND(NODE_SHUTDOWN, node_shutdown, "node-shutdown", 4, "node ok")

/* people; about a volume, or with pool "" about all volumes that the guest `name` writes, at one moment */
COMMAND(VOLUME_RESIZE, volume_change, "volume-resize", 4, "pool name size")
/* detail: the new name */
COMMAND(VOLUME_RENAME, volume_change, "volume-rename", 4, "pool name detail")
/* detail: the snapshot's name */
COMMAND(SNAPSHOT_CREATE, volume_change, "snapshot-create", 4, "pool name detail")
COMMAND(SNAPSHOT_DELETE, volume_change, "snapshot-delete", 4, "pool name detail")
COMMAND(SNAPSHOT_REVERT, volume_change, "snapshot-revert", 4, "pool name detail")
/* text: the file; node, incarnation: the one that sees it */
COMMAND(IMAGE_EXPORT, volume_change, "image-export", 4, "pool name text format node incarnation")
/* people; from, at: a volume, and a snapshot of it or ""; text: its pool, if that is another one; ok: a thin copy;
 * freezes: also of a stopped guest's disk, and that guest cannot start while there are such copies */
COMMAND(VOLUME_CLONE, volume_clone, "volume-clone", 4,
	"pool name from at text ok format size freezes")
/* text: the file; detail: its SHA-256 or ""; size: 0, or the least; node, incarnation: the one that sees the file */
COMMAND(IMAGE_IMPORT, image_import, "image-import", 4,
	"pool name text detail format size node incarnation medium chain")
/* people; gives up what can be given up of what is being done to the volume */
COMMAND(VOLUME_CANCEL, volume_cancel, "volume-cancel", 4, "pool name")
/* policy; another node goes on with what is being done to the volume */
COMMAND(VOLUME_AGAIN, volume_again, "volume-again", 4, "pool name size")
/* executors; size: per cent that are done; of a migration (OP_SEND) since level 5. epoch: of so many bytes, since level 9 */
COMMAND(REPORT_PROGRESS, report_progress, "report-progress", 4, "operation size epoch")
/* executors; size, free: bytes of the pool's place */
COMMAND(REPORT_SPACE, report_space, "report-space", 4, "name size free")
/* executors; node, incarnation: the life that wants to change the pool */
COMMAND(POOL_LOCK, pool_lock, "pool-lock", 4, "name node incarnation")
/* executors; epoch: the holding's generation */
COMMAND(POOL_UNLOCK, pool_unlock, "pool-unlock", 4, "name epoch")
/* people; a volume that lies in the pool already, as the node that was asked has seen it; from: its base;
 * detail: the label of that node's copy of a replicated one */
COMMAND(VOLUME_ADOPT, volume_adopt, "volume-adopt", 4,
	"pool name size format from sparse shared node medium detail")
/* people; what lies in the pool stays, and is no volume any more */
COMMAND(VOLUME_FORGET, volume_forget, "volume-forget", 4, "pool name")
/* people, executors; epoch: the device's `set`; size: seconds that its `off` may take; text: why it is not trusted */
COMMAND(FENCE_TRIED, fence_tried, "fence-tried", 5, "node epoch trust size text")
/* executors; size: seconds for which the node leaves the ring; 0: it stays after all */
COMMAND(NODE_AWAY, node_away, "node-away", 5, "node incarnation size")
/* executors; text: what the pool's place says that it is */
COMMAND(POOL_KNOWN, pool_known, "pool-known", 5, "name text")
/* executors; size: the site that the node finds under the pool's path, 0: none (policy/sites.h) */
COMMAND(POOL_SEEN, pool_seen, "pool-seen", 5, "name node size")
/* executors; text: why the hypervisor of a migration's target `node` cannot take the guest */
COMMAND(REPORT_OBJECTION, report_objection, "report-objection", 5, "name node epoch text")
/* people; detail: domus, pacemaker or nobody */
COMMAND(GUEST_MANAGE, guest_manage, "guest-manage", 5, "name detail")
/* people, Pacemaker; takes back a migration that is not handed over yet */
COMMAND(GUEST_STAY, guest_stay, "guest-stay", 5, "name")

/* ---- orders of Pacemaker's resources ---- */

/* as GUEST_DEFINE, unless the guest has had a file with this sum */
COMMAND(RESOURCE_DEFINE, resource_define, "resource-define", 5, "resource name guest sum")
/* the guest is to run on this node and no other */
COMMAND(RESOURCE_START, resource_start, "resource-start", 5, "resource name node")
/* the guest is not to run on this node; size: seconds that it has to power off */
COMMAND(RESOURCE_STOP, resource_stop, "resource-stop", 5, "resource name node size")
/* size: MiB/s; detail: the target's address */
COMMAND(RESOURCE_MIGRATE, resource_migrate, "resource-migrate", 5,
	"resource name node size downtime_ms detail")

/* ---- machines that change ---- */

/*
 * people; guest: the definition for the next start, and in its change.now the one to run with; devices: the owner has to see to that;
 * epoch, size: the owner's epoch and the index that both were made for; detail: the change in words
 */
COMMAND(GUEST_CHANGE, guest_change, "guest-change", 6, "name guest devices epoch size detail ok")
/* people; guest: the definition with the new name; size: the index that it was made for; ok: though rules know the old name */
COMMAND(GUEST_RENAME, guest_rename, "guest-rename", 6, "name guest size ok")
/* people; a stop and a start */
COMMAND(GUEST_REBOOT, guest_reboot, "guest-reboot", 6, "name stop_now")
COMMAND(GUEST_RESET, guest_reset, "guest-reset", 6, "name ok")
/* executors */
COMMAND(REPORT_OFFERS, report_offers, "report-offers", 6, "node offers")
/* executors; the volume's name is free at the target of the migration with that epoch, which is to make a file of it */
COMMAND(SPARE_CLAIM, spare_claim, "spare-claim", 6, "pool name epoch")
/* executors; the spare file of that epoch is removed */
COMMAND(SPARE_GONE, spare_gone, "spare-gone", 6, "pool name epoch")
/* executors; epoch: the turn at which DRBD knew the node's copy to be bad; 0: the other holder wants to write without it */
COMMAND(COPY_STALE, copy_stale, "copy-stale", 6, "pool name node epoch")
/* executors; epoch: the turn at which the other holder saw both copies equal */
COMMAND(COPY_GOOD, copy_good, "copy-good", 6, "pool name node epoch")
/* people; the stopped guest is being installed from its next start on; from: the ISO with its answers, or "" */
COMMAND(GUEST_INSTALL, guest_install, "guest-install", 6, "name from")

/* ---- backups and saved memory ---- */

/* people; text: the place, or "" for the usual one; ok: a full one */
COMMAND(BACKUP_CREATE, backup_create, "backup-create", 6, "name text ok job.compress")
/* people; size: the minute of the day; no counts: no schedule */
COMMAND(BACKUP_SCHEDULE, backup_schedule, "backup-schedule", 6,
	"name text size daily weekly monthly keep_last hourly")
COMMAND(BACKUP_CANCEL, backup_cancel, "backup-cancel", 6, "name")
/* executors; the schedule wants one, or a stopped guest's can begin */
COMMAND(BACKUP_DUE, backup_due, "backup-due", 6, "name")
/* executors; operation: the index of the wish; detail: the backup's id; text: why there is none, or what retention did */
COMMAND(REPORT_BACKUP, report_backup, "report-backup", 6, "name node operation ok detail text")
/* people; at: a snapshot that gets the memory, and the guest goes on; or "" */
COMMAND(GUEST_SAVE, guest_save, "guest-save", 6, "name at")
/* executors; the guest is paused for that snapshot */
COMMAND(REPORT_STANDS, report_stands, "report-stands", 6, "name operation")
COMMAND(MEMORY_DISCARD, memory_discard, "memory-discard", 6, "name")
/* people; a clone gets the memory of `from`, whose index is `epoch`; guest: the definition to run with */
COMMAND(MEMORY_SHARE, memory_share, "memory-share", 6, "name from epoch guest")

/* ---- the guard ---- */

/* people; ok: on */
COMMAND(GUARD_SET, guard_set, "guard-set", 7, "ok softdog")
/* agents, of their own node */
COMMAND(GUARD_TERMS, guard_terms, "guard-terms", 7,
	"node incarnation terms.away_s terms.disk_ms terms.lease_ms terms.leaves terms.ring_ms "
	"terms.text terms.watchdog_s terms.guardd terms.least_ms terms.updates")
/* agents; domus-guardd holds a lease by the terms of index `epoch` */
COMMAND(GUARD_KEPT, guard_kept, "guard-kept", 7, "node incarnation epoch")
/* the leader; it has waited long enough since it applied the absence of index `epoch` */
COMMAND(GUARD_EXPIRED, guard_expired, "guard-expired", 7, "node epoch executor")

/* ---- fence levels ---- */

/* people; as NODE_FENCE_SET, for a further device */
COMMAND(FENCE_ADD, fence_add, "fence-add", 7, "node name params level trust size text")
/* people; epoch: the device's `set` */
COMMAND(FENCE_REMOVE, fence_remove, "fence-remove", 7, "node epoch")
COMMAND(FENCE_TUNE, fence_tune, "fence-tune", 7, "node retries delay_s patience_s")
/* executors; epoch: the node's `cut`; text: why its fabric devices are not on */
COMMAND(UNFENCED, unfenced, "unfenced", 7, "node epoch ok text")

/* ---- alerts; name: the recipient ---- */

/* people; text: the program */
COMMAND(ALERT_SET, alert_set, "alert-set", 7, "name text params")
COMMAND(ALERT_REMOVE, alert_remove, "alert-remove", 7, "name")
/* people; node: the one that is to send it */
COMMAND(ALERT_TEST, alert_test, "alert-test", 7, "name node")
/* agents; epoch: the alert's id; text: why the call failed */
COMMAND(ALERT_SENT, alert_sent, "alert-sent", 7, "name node epoch ok text")
/* agents; time alone has made an alert due */
COMMAND(ALERT_DUE, alert_due, "alert-due", 7, "")
/* executors; the guest seems to hang, and its definition wants only a report */
COMMAND(REPORT_HUNG, report_hung, "report-hung", 7, "name epoch text")

/* ---- updates of the hosts ---- */

/* people; text: names of nodes, by commas, or "" for all. It resumes an update that has stopped */
COMMAND(UPDATE_BEGIN, update_begin, "update-begin", 8,
	"text update.dry_run update.only_domus update.reboots")
COMMAND(UPDATE_CANCEL, update_cancel, "update-cancel", 8, "")
/* policy; epoch: the update's revision. The present step again only notes what the host waits for */
COMMAND(UPDATE_STEP, update_step, "update-step", 8, "node incarnation epoch step")
/* policy; epoch: likewise; reason: the trouble, unless ok */
COMMAND(UPDATE_END, update_end, "update-end", 8, "epoch ok")
/* agents; epoch: the index of the host's step; size: its needs; text: its packages, or what failed */
COMMAND(REPORT_UPDATE, report_update, "report-update", 8, "node epoch ok size text")

/* ---- templates; size: the version ---- */

/* people; guest: its definition; from: the guest that it is a copy of; text: a note */
COMMAND(TEMPLATE_ADD, template_add, "template-add", 8, "name size guest from text")
/* people; new instances get that version */
COMMAND(TEMPLATE_USE, template_use, "template-use", 8, "name size")
/* people; size 0: all versions. Their volumes stay */
COMMAND(TEMPLATE_DELETE, template_delete, "template-delete", 8, "name size")
/* people; as GUEST_DEFINE, of a new guest; from: the template */
COMMAND(TEMPLATE_INSTANCE, template_instance, "template-instance", 8, "name guest sum from size")

/* ---- timings, watchdogs and image locks ---- */

/* people */
COMMAND(TIMING_SET, timing_set, "timing-set", 9, "timing.profile")
/* the leader, of its running corosync */
COMMAND(REPORT_RING, report_ring, "report-ring", 9, "timing.ring_ms timing.token_ms")
/* people */
COMMAND(WATCHDOG_TEST, watchdog_test, "watchdog-test", 9, "node")
/*
 * agents; epoch: the test's index. ok: the watchdog `name`, whose timeout is `size` seconds, was last fed
 * `total_ms` ago. Else text: why it cannot be tested
 */
COMMAND(REPORT_WATCHDOG, report_watchdog, "report-watchdog", 9,
	"node epoch ok name size total_ms text")
/* executors; ok: the process of that epoch holds its image locks */
COMMAND(REPORT_LOCKS, report_locks, "report-locks", 9, "name epoch ok")

/* people; as SNAPSHOT_REVERT; guest: the definition that goes with the snapshot of index `epoch` */
COMMAND(GUEST_REVERT, guest_revert, "guest-revert", 9, "name detail guest epoch")

/* ---- repositories, backup jobs and restores ---- */

/* people; text: the directory; incarnation: the id in its mark; node: that has read it; ok: read-only */
COMMAND(REPOSITORY_SET, repository_set, "repository-set", 9, "name text incarnation node ok")
COMMAND(REPOSITORY_DELETE, repository_delete, "repository-delete", 9, "name")
/* people; params: one pair, the salt and the key */
COMMAND(REPOSITORY_KEY, repository_key, "repository-key", 9, "name params")
COMMAND(REPOSITORY_ADOPT, repository_adopt, "repository-adopt", 9, "name")
/* agents; epoch: the repository's revision; detail: an enum presence; text: why it is not present */
COMMAND(REPOSITORY_SEEN, repository_seen, "repository-seen", 9, "name node epoch detail text")
/* agents; epoch: likewise; ok: a configuration was written; detail: its digest, if nothing is lacking; text: what is */
COMMAND(REPOSITORY_STORED, repository_stored, "repository-stored", 9, "name epoch ok detail text")
/* people, and agents for a job's verification; node: the one to prefer */
COMMAND(REPOSITORY_TASK, repository_task, "repository-task", 9,
	"name node task.action task.guest task.backup task.disk task.job")
/*
 * agents, and people who have worked in a directory themselves; operation: the task's index, or 0; text: the outcome;
 * name: the guest, if it is about one; at: the newest backup that was deleted; detail: the newest one that is left
 */
COMMAND(REPORT_REPOSITORY, report_repository, "report-repository", 9,
	"operation ok damaged text name at detail")
COMMAND(BACKUP_JOB_SET, backup_job_set, "backup-job-set", 9,
	"name job.repository job.guests job.except job.at job.every_min job.zone job.tz "
	"job.keep_last job.hourly job.daily job.weekly job.monthly job.mib_per_s job.verify_days "
	"job.disabled job.compress")
COMMAND(BACKUP_JOB_DELETE, backup_job_delete, "backup-job-delete", 9, "name")
/* people; ok: its verification, else its backups */
COMMAND(BACKUP_JOB_RUN, backup_job_run, "backup-job-run", 9, "name ok")
/*
 * people; as GUEST_DEFINE; params: the swaps (apply_restore.c); operation: the index that it was planned at; detail: the
 * backup's id. For a new guest only: from, epoch: its template and version; the rest: as in BACKUP_SCHEDULE
 */
COMMAND(GUEST_RESTORE, guest_restore, "guest-restore", 9,
	"name guest ok params operation detail facts with_facts from epoch text size daily weekly "
	"monthly keep_last hourly")
/* people; detail: a recovery_state */
COMMAND(GUEST_RECOVERY, guest_recovery, "guest-recovery", 9, "name detail")

/* ---- tasks; operation: the task's id ---- */

/* people; detail: its kind; node, incarnation: where its process is to run */
COMMAND(TASK_SUBMIT, task_submit, "task-submit", 9, "node incarnation detail")
/* a task's process; detail: an enum object_type; ok: that guest is new, and goes unless it is started */
COMMAND(TASK_CLAIM, task_claim, "task-claim", 9, "detail pool name ok")
/* a task's process; the volume is to go with the guest or template that it deletes next */
COMMAND(TASK_DISCARD, task_discard, "task-discard", 9, "pool name")
/* a task's process; what it has created so far stays, whatever follows */
COMMAND(TASK_KEEP, task_keep, "task-keep", 9, "")
/* people */
COMMAND(TASK_CANCEL, task_cancel, "task-cancel", 9, "operation")
/* its agent, which gives `node`, or policy; ok: the process has exited with code `size`; reason: its result */
COMMAND(TASK_END, task_end, "task-end", 9, "operation node ok size")
/* policy; removes one thing that it has left behind */
COMMAND(TASK_CLEAN, task_clean, "task-clean", 9, "operation")

/* ---- users; detail: a role, text: groups or "all"; each "" for as it is, or as its user's ---- */

/* people; ok: it is a Unix account, unless size is 0 */
COMMAND(USER_SET, user_set, "user-set", 9, "name detail text only_new size ok")
/* people */
COMMAND(USER_DELETE, user_delete, "user-delete", 9, "name")
/* people; from: its user; size: seconds until it expires */
COMMAND(TOKEN_CREATE, token_create, "token-create", 9, "name from detail text size secret_sum")
/* people */
COMMAND(TOKEN_DELETE, token_delete, "token-delete", 9, "name from")
/* people; detail: the group, or "none" */
COMMAND(GUEST_GROUP, guest_group, "guest-group", 9, "name detail")
/* people; text: a URL prefix or a program; ok: it is added, else removed */
COMMAND(ALLOW, allow, "allow", 9, "text ok")

/* ---- the web and its logins; all by people ---- */

/* web: port, names, proxies, and an authority, which replaces an existing one only with force */
COMMAND(WEB_ON, web_on, "web-on", 9, "web force")
COMMAND(WEB_OFF, web_off, "web-off", 9, "")
/* web: own; without it, the present one is removed */
COMMAND(WEB_CERTIFICATE, web_certificate, "web-certificate", 9, "web")
/* text: the hash, or "" for none; ok: PAM instead; epoch: the user's login_revision */
COMMAND(USER_PASSWORD, user_password, "user-password", 9, "name text ok epoch")
/* text: the secret, or "" for none; epoch: likewise */
COMMAND(USER_TOTP, user_totp, "user-totp", 9, "name text epoch")
COMMAND(LINK_CREATE, link_create, "link-create", 9, "name secret_sum")
/* credential: a token, or with ok a link. Else by password; epoch: as above; size: the code's step */
COMMAND(SESSION_BEGIN, session_begin, "session-begin", 9,
	"secret_sum credential ok name epoch size")
COMMAND(SESSION_END, session_end, "session-end", 9, "secret_sum")
/* name: the guest; from: the user; detail: the console */
COMMAND(TICKET_CREATE, ticket_create, "ticket-create", 9, "name from detail secret_sum credential")
COMMAND(TICKET_USE, ticket_use, "ticket-use", 9, "secret_sum")

/* ---- disks that move, or are cloned while their guest runs; both by people ---- */

/* pool: where it goes; from: the pool where it is; force: even if it seems not to fit */
COMMAND(VOLUME_MOVE, volume_move, "volume-move", 9, "pool name from format mib_per_s force")
/* name: the guest; params: a volume's number -> its clone's name; size: the guest's revision */
COMMAND(GUEST_CLONE_VOLUMES, guest_clone_volumes, "guest-clone-volumes", 9, "name params size")

/* ---- installers ---- */

/* An installer's process is about to end. ok: it has written to no disk */
COMMAND(REPORT_UNWRITTEN, report_unwritten, "report-unwritten", 9, "name epoch ok")

/* ---- networks; by people ---- */

/* from: the bridge; size: the VLAN, or 0 */
COMMAND(NETWORK_CREATE, network_create, "network-create", 9, "name from size")
COMMAND(NETWORK_DELETE, network_delete, "network-delete", 9, "name")

/* ---- PCI devices for guests; both by root ---- */

/* at: its address; detail: its vendor and device id */
COMMAND(PCI_ADD, pci_add, "pci-add", 9, "node name at detail")
/* at "": all of this name on the node */
COMMAND(PCI_REMOVE, pci_remove, "pci-remove", 9, "node name at")

/* ---- jobs. force: root requests it ---- */

/* people */
COMMAND(JOB_SET, job_set, "job-set", 9, "name job_spec force")
COMMAND(JOB_DELETE, job_delete, "job-delete", 9, "name force")
/* people; ok: it is paused, else resumed */
COMMAND(JOB_PAUSE, job_pause, "job-pause", 9, "name ok force")
/* people; size: their role; ok: as a user of the ledger; at: the only target; from: a template to refresh */
COMMAND(JOB_RUN, job_run, "job-run", 9, "name params size ok at from force")
/* policy: a run by its schedule or its queue is due */
COMMAND(JOB_DUE, job_due, "job-due", 9, "name")
/* policy: a part of its run can go on */
COMMAND(JOB_STEP, job_step, "job-step", 9, "name")
/* agents, before they start the process of this task */
COMMAND(JOB_TAKE, job_take, "job-take", 9, "operation secret_sum")
/* the leader; from: the subject; size: percent; epoch: the job's last run */
COMMAND(JOB_THRESHOLD, job_threshold, "job-threshold", 9, "name from size epoch")

/* ---- load, expiry, accounting and discovery ---- */

/* the leader; executor: the node where the guest was measured */
COMMAND(LOAD_ADVICE, load_advice, "load-advice", 9, "name executor node")
/* people; size: seconds since 1970, or 0 for never */
COMMAND(GUEST_EXPIRE, guest_expire, "guest-expire", 9, "name size")
/* policy */
COMMAND(EXPIRY_DUE, expiry_due, "expiry-due", 9, "")
/* people; ok: on; text: the prices */
COMMAND(USAGE_SET, usage_set, "usage-set", 9, "ok text")
/* policy */
COMMAND(USAGE_TICK, usage_tick, "usage-tick", 9, "")
/* the leader; params: a guest's uuid -> the MiB of its backups */
COMMAND(USAGE_BACKUPS, usage_backups, "usage-backups", 9, "params")
/* people; ok: on */
COMMAND(DISCOVERY_SET, discovery_set, "discovery-set", 9, "ok")
/* agents; text: what has failed */
COMMAND(REPORT_DISCOVERED, report_discovered, "report-discovered", 9, "node facts text")
/* agents; size: the MiB that the guest has in use */
COMMAND(REPORT_USED, report_used, "report-used", 9, "name epoch size")

/* executors; size: an enum pool_trouble */
COMMAND(POOL_TROUBLE, pool_trouble, "pool-trouble", 10, "name node size")
