/* SPDX-License-Identifier: Apache-2.0
 * All methods of the local API, one row each:
 *
 *	METHOD(KIND, handler, name, role, help, parameters...)
 *
 * METHOD_KIND is answered by api_HANDLER (agentd/ctl). `role` is what the caller must be allowed: see
 * enum role. A method is READ only if it changes nothing, and ROOT if the agent reads, writes or runs what
 * the caller names, or tells secrets. ctl/rights.c has those that are open to a caller with groups.
 * `help` says what it does and what the result is; domus-api(7)
 * has it from here. agentd/ctl/params.h explains the parameters. KEY and IF_REVISION are only for
 * a method whose whole effect is one call of api_order.
 *
 * This file is included with METHOD defined by whoever needs a part of the rows. */

METHOD(STATUS, status, "status", READ,
       "CLUSTER; usage: as in guest.list; brief: digest is empty, and the guests that are as "
       "requested are only counted, in settled:{running, stopped}",
       MAY(BOOL, usage), MAY(BOOL, brief))
METHOD(CHECK, check, "check", READ,
       "{node, errors, warnings, notes, findings:[{severity, about, what, why, do}]}: what is set "
       "up unwisely on this node, and in the cluster as it sees it")
METHOD(EVENTS, events, "events", READ,
       "{events:[EVENT], last}; the newest, or "
       "those after a number. An event with a count stands for that many since first_us, and the "
       "earlier ones leave gaps in seq. kind, subject and severity are shell patterns, and max "
       "counts the events that match",
       MAY_NUMBER(after, 0, INT64_MAX), MAY_NUMBER(max, 1, PROTO_EVENTS_MAX), MAY(TEXT, kind),
       MAY(TEXT, subject), MAY(TEXT, severity))
METHOD(EVENTS_WAIT, events_wait, "events.wait", READ,
       "as events; answers when there is a newer one, when the model is past `index`, when the "
       "ledger's status has changed, or at the timeout",
       NEEDS_NUMBER(after, 0, INT64_MAX), MAY_NUMBER(index, 0, INT64_MAX),
       MAY_NUMBER(timeout_ms, 1, PROTO_WAIT_MAX_MS))
METHOD(WHY, why, "why", READ,
       "{name, state, desired, node, ready, reasons:[EVENT]}; a reason has no subject, and a seq "
       "only while its event is kept",
       NEEDS_AS(NAME, "guest", name))
METHOD(REQUEST, request_outcome, "request", READ,
       "what became of an order: {outcome:\"applied\", index}, {outcome:\"not-seen\"}, or the "
       "refusal that it met",
       NEEDS(TEXT, id))
METHOD(OUTLINE, outline, "outline", READ,
       "all that planning needs, without secrets; brief: without the guests that are stopped and "
       "are to stay so, except `guest`",
       MAY(BOOL, brief), MAY(NAME, guest))

METHOD(TASK_LIST, task_list, "task.list", READ,
       "[TASK], the newest last; max: of those that are over, only the last so many",
       MAY_NUMBER(max, 1, INT32_MAX))
METHOD(TASK_SHOW, task_show, "task.show", READ, "TASK", TASK_ID)
METHOD(TASK_WAIT, task_wait, "task.wait", READ, "TASK, when it has ended or at the timeout",
       TASK_ID, NEEDS_NUMBER(timeout_ms, 1, PROTO_WAIT_MAX_MS))
METHOD(TASK_LOG, task_log, "task.log", READ,
       "{text, next, more}: what the task has printed, from byte `at` on; ask again with next",
       TASK_ID, MAY_NUMBER(at, 0, INT32_MAX))
METHOD(TASK_SUBMIT, task_submit, "task.submit", OPERATE,
       "runs command, which is {words:[text]} as for domus(8), as a task of that kind on the node "
       "that is asked, with the caller's rights; index is its id. Only domus gives a follower. It "
       "is refused unless the guest `name` has that revision",
       NEEDS(NAME, kind), NEEDS_AS(OBJECT, "command", data), MAY(NAME, follower), MAY(NAME, name),
       MAY_NUMBER_AS("revision", if_revision, 1, INT64_MAX), KEY)
METHOD(TASK_CANCEL, task_cancel, "task.cancel", OPERATE, "task.show tells when it has ended",
       TASK_ID, KEY)
METHOD(TASK_CLAIM, task_claim, "task.claim", OPERATE,
       "for a task's process: no other task may change this object. new: a guest that is removed "
       "unless it is started. cleaning: an earlier task whose leftovers are still there, or 0",
       NEEDS_AS(NAME, "type", kind), POOL, MAY(NAME, name), MAY_AS(BOOL, "new", only_new))
METHOD(TASK_DISCARD, task_discard, "task.discard", OPERATE,
       "for a task's process: the volume goes with the guest or template that it deletes next",
       POOL, NEEDS(NAME, name))
METHOD(TASK_KEEP, task_keep, "task.keep", OPERATE,
       "for a task's process: what it has created so far stays")

METHOD(SELFTEST_DISK, selftest_disk, "selftest.disk", OPERATE,
       "for a self-test's process: that node creates a volume with the test guest", POOL,
       NEEDS(NAME, name), NEEDS(NODE, node), MAY(NAME, format))
METHOD(SELFTEST_ASK, selftest_ask, "selftest.ask", OPERATE,
       "for a self-test's process: {answer?} of its guest, if that comes within a moment",
       NEEDS(NAME, name), REQUIRED(NUMBER, "order", at, 0, INT64_MAX))

METHOD(JOB_LIST, job_list, "job.list", READ,
       "[JOB], each with its last run only, and without parts")
METHOD(JOB_SHOW, job_show, "job.show", READ, "JOB; root also gets its program", NEEDS(NAME, name))
METHOD(JOB_PLAN, job_plan, "job.plan", READ,
       "{name, times_us, steps, problem, parts:[{target, node, verdict, why}]}: its next times, "
       "and what a run would do now",
       NEEDS(NAME, name))
METHOD(JOB_CREATE, job_create, "job.create", ROOT,
       "creates or replaces a job; settings: {key:text} as in domus-job(7)", NEEDS(NAME, name),
       NEEDS_AS(OBJECT_OR_TEXT, "program", text), MAY_AS(OBJECT, "settings", params), KEY)
METHOD(JOB_SCHEDULE, job_schedule, "job.schedule", OPERATE,
       "as job.create, for a job without a program", NEEDS(NAME, name),
       NEEDS_AS(OBJECT, "settings", params), KEY)
METHOD(JOB_RUN, job_run, "job.run", OPERATE,
       "index is the id of the run and of its task; only: one guest or node of its set; template: "
       "refreshes that one",
       NEEDS(NAME, name), MAY(OBJECT, params), MAY_AS(NODE, "only", node),
       MAY_AS(NAME, "template", from), KEY)
METHOD(JOB_PAUSE, job_pause, "job.pause", OPERATE,
       "its schedule and triggers start nothing; a job with a program needs root",
       NEEDS(NAME, name), KEY)
METHOD(JOB_RESUME, job_resume, "job.resume", OPERATE, "ends a pause, likewise", NEEDS(NAME, name),
       KEY)
METHOD(JOB_DELETE, job_delete, "job.delete", OPERATE,
       "its snapshots stay; a job with a program needs root", NEEDS(NAME, name), KEY)
METHOD(JOB_LOG, job_log, "job.log", OPERATE, "as task.log, for a task in the logs of a part",
       TASK_ID, MAY_NUMBER(at, 0, INT32_MAX))
METHOD(GUEST_EXPIRE, guest_expire, "guest.expire", OPERATE,
       "it is stopped at that time; 0: never. GUEST then has expires_us", NEEDS(NAME, name),
       REQUIRED(NUMBER, "expires_us", until_us, 0, INT64_MAX), IF_REVISION, KEY)
METHOD(USAGE_SET, usage_set, "usage.set", HOSTS,
       "turns accounting on or off; prices: as vcpu=0.01,memory=0.005, or none",
       NEEDS_AS(BOOL, "on", state), MAY_AS(TEXT, "prices", match), KEY)
METHOD(USAGE_ACCOUNTS, usage_accounts, "usage.accounts", READ,
       "what the ledger has counted in a month such as 2027-01, for `domus usage`",
       MAY_AS(TEXT, "month", times))
METHOD(USAGE_HISTORY, usage_history, "usage.history", READ,
       "as history, with one point for each of those accounts", MAY_AS(TEXT, "month", times),
       MAY_NUMBER(after, 0, INT32_MAX))
METHOD(DISCOVERY_SET, discovery_set, "discovery.set", HOSTS,
       "whether nodes report their hardware and software as facts; on: they do so now",
       NEEDS_AS(BOOL, "on", state), KEY)
METHOD(DISCOVERY_SHOW, discovery_show, "discovery.show", READ,
       "{on, nodes:[{name, online, facts, problem}]}: the facts that nodes have found")
METHOD(DISCOVERY_SCAN, discovery_scan, "discovery.scan", OPERATE,
       "{text, more}: the guests, volume groups, images and bridges on that host, for `domus "
       "discover`",
       NEEDS(NODE, node))

METHOD(COMMAND_RUN, command_run, "command.run", USE,
       "for callers of domus-webd: runs command, which is {words:[text], files?:{path:text}}, in a "
       "jail, and answers {exit_code, output, errors}. The conditions hold for its request of "
       "`method`; name: the guest of if_revision",
       NEEDS_AS(NAME, "method", kind), NEEDS_AS(OBJECT, "command", data), MAY(NAME, name),
       IF_REVISION, KEY)
METHOD(COMMAND_READ, command_read, "command.read", READ,
       "likewise, but the command can change nothing", NEEDS_AS(NAME, "method", kind),
       NEEDS_AS(OBJECT, "command", data), MAY(NAME, name), IF_REVISION)
#include "proto/method_list_web.h"

METHOD(WHOAMI, whoami, "whoami", READ,
       "{name, role, groups, login, totp, token, account} of the caller")
METHOD(USER_LIST, user_list, "user.list", ADMIN,
       "[{name, role, groups, unix, login, totp}]; groups: null for no limit")
METHOD(USER_CREATE, user_create, "user.create", ADMIN,
       "see domus-users(7); groups: names, by commas, or all", NEEDS(NAME, name), MAY(NAME, role),
       MAY(TEXT, groups), MAY_AS(BOOL, "unix", is_unix), KEY)
METHOD(USER_SET, user_set, "user.set", ADMIN, "changes what is given", NEEDS(NAME, name),
       MAY(NAME, role), MAY(TEXT, groups), MAY_AS(BOOL, "unix", is_unix), KEY)
METHOD(USER_DELETE, user_delete, "user.delete", ADMIN, "with its tokens", NEEDS(NAME, name), KEY)
METHOD(TOKEN_LIST, token_list, "token.list", READ,
       "[{user, name, role, groups, created_us, expires_us}]: the caller's own, or for an admin "
       "all")
METHOD(TOKEN_CREATE, token_create, "token.create", OWN,
       "as in token.list, with the secret, which is told only now; only an admin may name another "
       "user",
       NEEDS(NAME, name), MAY(NAME, user), MAY(NAME, role), MAY(TEXT, groups),
       MAY_NUMBER_AS("lifetime_s", size, 1, INT64_MAX))
METHOD(TOKEN_DELETE, token_delete, "token.delete", OWN, "revokes it", NEEDS(NAME, name),
       MAY(NAME, user), KEY)
METHOD(GUEST_GROUP, guest_group, "guest.group", ADMIN,
       "group: a name, or none; GUEST then has group", NEEDS(NAME, name),
       NEEDS_AS(NAME, "group", to), IF_REVISION, KEY)
METHOD(ALLOW_LIST, allow_list, "allow.list", READ,
       "[text]: the URL prefixes and programs that others than root may name")
METHOD(ALLOW_ADD, allow_add, "allow.add", ROOT, "adds one", NEEDS(TEXT, path), KEY)
METHOD(ALLOW_REMOVE, allow_remove, "allow.remove", ROOT, "removes one", NEEDS(TEXT, path), KEY)
METHOD(AUDIT, audit, "audit", ADMIN,
       "{records:[AUDIT], more}, the newest first, from the files of that node or of the one that "
       "is asked. origin: only "
       "requests to that node. If there are more, ask again with the last one's time as until_us",
       MAY(NODE, node), MAY_AS(NODE, "origin", successor), MAY_NUMBER(since_us, 0, INT64_MAX),
       MAY_NUMBER(until_us, 0, INT64_MAX), MAY(TEXT, user), MAY(NAME, name), MAY(BOOL, refused))

METHOD(ARM, arm, "arm", OPERATE, "policy fences, recovers and moves by itself again", KEY)
METHOD(DISARM, disarm, "disarm", HOSTS, "policy keeps its hands off until `arm`", KEY)
METHOD(GUARD_ON, guard_on, "guard.on", HOSTS,
       "each node that can arms its watchdog: see domus-guard(7)", MAY(BOOL, softdog), KEY)
METHOD(GUARD_OFF, guard_off, "guard.off", HOSTS,
       "no node freezes its guests any more, and expiry proves nothing", KEY)
METHOD(GUARD_STATUS, guard_status, "guard.status", READ,
       "{on, softdog, frozen, timing, nodes: [{name, state, guard: {armed, settled, index, "
       "watchdog, watchdog_s, why_not, ttl_ms, wait_ms, wait, test: {state, index, watchdog, "
       "timeout_s, measured_ms, aborted}}}]}; a test's state is untested, running, passed or "
       "failed")
METHOD(GUARD_TEST, guard_test, "guard.test", HOSTS,
       "lets the watchdog of an empty node reset it; guard.status has the result after its boot. "
       "dry_run only checks, and answers {here}: whether that is the node that was asked",
       NEEDS(NODE, node), MAY(BOOL, dry_run), KEY)

METHOD(CLUSTER_INIT, cluster_init, "cluster.init", HOSTS,
       "gives birth to a cluster on the node that is asked; answers when it is open",
       NEEDS(NAME, name))
METHOD(CLUSTER_JOIN, cluster_join, "cluster.join", HOSTS,
       "asks to be let in; answers when the node is a voter and has caught up; an arbiter votes "
       "and owns nothing",
       MAY(BOOL, arbiter))
METHOD(CLUSTER_TIMING, cluster_timing, "cluster.timing", READ,
       "{profile, chosen, least_ttl_ms, watchdog_s, fence_delay_s, token_ms, lagging: [node], "
       "unfenced_ms, unfrozen_ms}; the last two are the longest network outages without fencing "
       "and "
       "without a freeze, or null for any. The first five are also the key timing of status")
METHOD(CLUSTER_SET_TIMING, cluster_set_timing, "cluster.set-timing", HOSTS,
       "steady or fast, for leases, watchdogs and fencing; it does not change corosync's token. "
       "dry_run only checks",
       NEEDS(NAME, profile), MAY(BOOL, dry_run), KEY)
METHOD(CLUSTER_LEAVE, cluster_leave, "cluster.leave", HOSTS,
       "that node, or the one that is asked; goes on until node.list does not have it; force: "
       "though it has the only copy of a volume",
       MAY(NODE, node), MAY(BOOL, force), KEY)

METHOD(UPDATE_BEGIN, update_begin, "update.begin", ADMIN,
       "begins or resumes an update of the hosts (domus-update(7)); nodes: names, by commas; "
       "reboot: auto, always or never",
       MAY(TEXT, nodes), MAY(TEXT, reboot), MAY(BOOL, only_domus), MAY(BOOL, dry_run), KEY)
METHOD(UPDATE_CANCEL, update_cancel, "update.cancel", OPERATE,
       "ends it, after a host that has begun to install", KEY)
METHOD(UPDATE_SHOW, update_show, "update.show", READ, "UPDATE: the present one, or the last")

METHOD(NODE_LIST, node_list, "node.list", READ, "[NODE]; usage: as in guest.list", MAY(BOOL, usage))
METHOD(NODE_SHOW, node_show, "node.show", READ,
       "NODE and {only_here:[{pool, name, guest}]}: the volumes that no other node reaches",
       NEEDS(NODE, node))
METHOD(NODE_DRAIN, node_drain, "node.drain", OPERATE, "its guests leave it, and it takes none",
       NEEDS(NODE, node), AS_OF, MAY(BOOL, with_disks), KEY)
METHOD(NODE_ACTIVATE, node_activate, "node.activate", OPERATE, "ends a drain or a shutdown",
       NEEDS(NODE, node), KEY)
METHOD(NODE_SHUTDOWN, node_shutdown, "node.shutdown", OPERATE,
       "that node, or the one that is asked: its guests leave it as rules say, and it takes none "
       "in this life; stop: guests that would migrate "
       "stop, and start elsewhere",
       MAY(NODE, node), MAY(BOOL, stop), AS_OF, KEY)
METHOD(NODE_FENCE, node_fence, "node.fence", OPERATE, "switches its power off by its fence device",
       NEEDS(NODE, node), KEY)
METHOD(NODE_CONFIRM_OFF, node_confirm_off, "node.confirm-off", HOSTS,
       "a person has seen that the lost node is off", NEEDS(NODE, node), KEY)
METHOD(NODE_REMOVE, node_remove, "node.remove", HOSTS,
       "of one that is gone for good; goes on until node.list does not have it; force: as in "
       "cluster.leave",
       NEEDS(NODE, node), MAY(BOOL, force), KEY)
METHOD(NODE_REPLACE, node_replace, "node.replace", HOSTS,
       "the same, and the successor votes in its place", NEEDS(NODE, node), NEEDS(NAME, successor),
       MAY(BOOL, force), KEY)
METHOD(FACTS_SET, facts_set, "facts.set", OPERATE,
       "of a node or a guest: {name:text}, values as people write them: 2, true, [ssd, 10g], else "
       "a text; \"\" takes the fact away",
       MAY(NODE, node), MAY_AS(NAME, "guest", name), NEEDS(OBJECT, facts), IF_REVISION, KEY)

METHOD(FENCE_LIST, fence_list, "fence.list", READ,
       "[{node, agent, power_on, params:[key], trust, asked_us, off_s, why, devices?}]; the "
       "parameters' "
       "values are never told")
METHOD(FENCE_SET, fence_set, "fence.set", ROOT,
       "asks the device and sets it; agent \"\": the node has none; params: {key:value}; force: "
       "though it does not answer",
       NEEDS(NODE, node), NEEDS(TEXT, agent), MAY(OBJECT, params), MAY(BOOL, power_on),
       MAY(BOOL, force), KEY)
METHOD(FENCE_TEST, fence_test, "fence.test", OPERATE,
       "asks one of the node's devices now; default: the first", NEEDS(NODE, node),
       MAY_NUMBER(device, 1, 8))
METHOD(FENCE_ADD, fence_add, "fence.add", ROOT,
       "as fence.set, for a further device; level 0: a fabric device", NEEDS(NODE, node),
       NEEDS_NUMBER(level, 0, 9), NEEDS(NAME, agent), MAY(OBJECT, params), MAY(BOOL, force), KEY)
METHOD(FENCE_REMOVE, fence_remove, "fence.remove", ADMIN, "removes a further device",
       NEEDS(NODE, node), NEEDS_NUMBER(device, 1, 8), KEY)
METHOD(FENCE_TUNE, fence_tune, "fence.tune", ADMIN, "sets all three; see domus-fencing(7)",
       NEEDS(NODE, node), MAY_NUMBER(retries, 0, 10), MAY_NUMBER(delay_s, 0, 600),
       MAY_NUMBER(patience_s, 1, 3600), KEY)
METHOD(FENCE_SHOW, fence_show, "fence.show", READ,
       "{node, retries, delay_s, patience_s, unfenced, devices:[{device, level, agent, outlet, "
       "params:[key], trust, asked_us, why}]}",
       NEEDS(NODE, node))
METHOD(FENCE_OUTLETS, fence_outlets, "fence.outlets", ROOT,
       "[{outlet, name}]: the device's own list", NEEDS(NAME, agent), MAY(OBJECT, params))
METHOD(FENCE_HISTORY, fence_history, "fence.history", READ,
       "[{node, by, why, proof, text, began_us, ended_us, repeats}], the newest last; proof none: "
       "it failed",
       MAY(NODE, node))

METHOD(DEVICE_LIST, device_list, "device.list", READ,
       "[{name, node, address, id, state, guest, why}]: PCI devices for guests; state: free, used, "
       "unusable or offline. Only a device's own node knows why it is unusable")
METHOD(DEVICE_ADD, device_add, "device.add", ROOT, "lets guests have a PCI device of this node",
       NEEDS(NAME, name), NEEDS(TEXT, address), KEY)
METHOD(DEVICE_REMOVE, device_remove, "device.remove", ROOT,
       "removes the node's PCI devices of this name, or one of them", NEEDS(NAME, name),
       NEEDS(NODE, node), MAY(TEXT, address), KEY)

METHOD(ALERT_LIST, alert_list, "alert.list", READ,
       "[{name, program, params:[key], waiting, left_out, tested, failed}]; the parameters' values "
       "are never told")
METHOD(ALERT_SET, alert_set, "alert.set", ADMIN,
       "adds or replaces a recipient; program: mail, webhook or an absolute path. Others than root "
       "may name only the URLs and programs of allow.list",
       NEEDS(NAME, name), NEEDS_AS(TEXT, "program", path), MAY(OBJECT, params), KEY)
METHOD(ALERT_REMOVE, alert_remove, "alert.remove", ADMIN,
       "removes a recipient with its waiting alerts", NEEDS(NAME, name), KEY)
METHOD(ALERT_TEST, alert_test, "alert.test", OPERATE,
       "this node sends a test; it is over when `tested` has reached the order's index",
       NEEDS(NAME, name), KEY)
METHOD(PARAMS_DIFF, params_diff, "params.diff", ROOT,
       "[key]: where the parameters of that node's fence device, or of the recipient `name`, "
       "differ "
       "from params",
       MAY(NODE, node), MAY(NAME, name), NEEDS(OBJECT, params))

METHOD(NETWORK_LIST, network_list, "network.list", READ,
       "[{name, bridge, vlan, nodes, lacking:[{node, what}], guests, templates}]; vlan: null for "
       "none; nodes: those that have it")
METHOD(NETWORK_SHOW, network_show, "network.show", READ, "one member of network.list",
       NEEDS(NAME, name))
METHOD(NETWORK_CREATE, network_create, "network.create", OPERATE,
       "NICs can then give its name in place of a bridge", NEEDS(NAME, name), NEEDS(NAME, bridge),
       MAY_NUMBER_AS("vlan", size, 1, 4094), KEY)
METHOD(NETWORK_DELETE, network_delete, "network.delete", OPERATE, "no guest or template may use it",
       NEEDS(NAME, name), KEY)

METHOD(POOL_LIST, pool_list, "pool.list", READ,
       "[{name, backend, path, total, free, promised, sites:[[node]], missing_on:[node]}]: bytes "
       "of its place, as a node told last "
       "(0: none has yet), and what its volumes may come to take; the nodes of one site share one "
       "directory or group")
METHOD(POOL_CHECK, pool_check, "pool.check", READ,
       "{pool, node, volumes, elsewhere:[name], missing:[name], strange:[name], larger:[name], "
       "smaller:[name]}: what "
       "the node that is asked finds there, beside what the "
       "ledger says; volumes that are being worked at are left out",
       NEEDS(NAME, name))
METHOD(POOL_PROBE, pool_probe, "pool.probe", ROOT,
       "[name]: what the node that is asked finds in a place that need not be a pool yet",
       NEEDS(NAME, name), NEEDS(NAME, backend), NEEDS(TEXT, path))
METHOD(POOL_CREATE, pool_create, "pool.create", ROOT, "the node that is asked must see the path",
       NEEDS(NAME, name), MAY(NAME, backend), NEEDS(TEXT, path), KEY)
METHOD(POOL_DELETE, pool_delete, "pool.delete", OPERATE, "no volume and no guest may be of it",
       NEEDS(NAME, name), KEY)

METHOD(VOLUME_LIST, volume_list, "volume.list", READ,
       "[VOLUME]; only those of that pool, name and guest, where given", POOL, MAY(NAME, name),
       MAY(NAME, guest))
METHOD(VOLUME_CREATE, volume_create, "volume.create", OPERATE,
       "size in bytes; format: raw or qcow2; shared: for several guests at a time; ready when "
       "volume.list says so; beside: POOL/NAME of volumes, by commas, that one node must reach "
       "together with the new one",
       POOL, NEEDS(NAME, name), SIZE, MAY(NAME, format), MAY(BOOL, sparse), MAY(BOOL, shared),
       MAY(TEXT, beside), KEY)
METHOD(VOLUME_DELETE, volume_delete, "volume.delete", OPERATE, "wipe: zero or discard", POOL,
       NEEDS(NAME, name), MAY(NAME, wipe), KEY)
METHOD(VOLUME_RESIZE, volume_resize, "volume.resize", OPERATE, "to that many bytes", POOL,
       NEEDS(NAME, name), SIZE, KEY)
METHOD(VOLUME_RENAME, volume_rename, "volume.rename", OPERATE, "gives it another name", POOL,
       NEEDS(NAME, name), NEEDS(NAME, to), KEY)
METHOD(VOLUME_CLONE, volume_clone, "volume.clone", OPERATE,
       "name: of the copy; without from_pool both are of one pool. force: a thin copy of a stopped "
       "guest's disk, after which that guest cannot start",
       POOL, NEEDS(NAME, name), NEEDS(NAME, from), MAY(NAME, from_pool), MAY(NAME, snapshot),
       MAY(NAME, format), MAY(BOOL, thin), MAY(BOOL, force), KEY)
METHOD(VOLUME_MOVE, volume_move, "volume.move", OPERATE,
       "to the pool `to`, also while its guest runs; done when volume.list has only the new one. "
       "force: even if it seems not to fit",
       POOL, NEEDS(NAME, name), NEEDS(NAME, to), MAY(NAME, format),
       MAY_NUMBER_AS("mib_per_s", max, 1, 1000000), MAY(BOOL, force), KEY)
METHOD(GUEST_CLONE_VOLUMES, guest_clone_volumes, "guest.clone-volumes", OPERATE,
       "volumes: {POOL/NAME: NEW}; clones them as of one moment while the guest runs; done when "
       "volume.list shows no draft",
       NEEDS(NAME, name), MAY_AS(OBJECT, "volumes", params), KEY)
METHOD(VOLUME_CANCEL, volume_cancel, "volume.cancel", OPERATE,
       "cancels a running copy, import or export", POOL, NEEDS(NAME, name), KEY)
METHOD(VOLUME_ADOPT, volume_adopt, "volume.adopt", ROOT,
       "what lies in the pool by that name, as the node that is asked sees it, is a volume from "
       "now on; format: iso for a CD",
       POOL, NEEDS(NAME, name), MAY(BOOL, shared), MAY(NAME, format), KEY)
METHOD(VOLUME_FORGET, volume_forget, "volume.forget", OPERATE,
       "it is no volume any more; what lies in the pool stays", POOL, NEEDS(NAME, name), KEY)
METHOD(SNAPSHOT_CREATE, snapshot_create, "snapshot.create", OPERATE,
       "of a volume, or of all that only this guest writes. Like all changes of a volume it goes "
       "on until "
       "`doing` is null; then `reason` says why it was not done, "
       "or nothing",
       OF_SNAPSHOT, KEY)
METHOD(SNAPSHOT_DELETE, snapshot_delete, "snapshot.delete", OPERATE, "likewise", OF_SNAPSHOT, KEY)
METHOD(SNAPSHOT_REVERT, snapshot_revert, "snapshot.revert", OPERATE,
       "likewise; a guest also gets the definition of that moment", OF_SNAPSHOT, KEY)
METHOD(IMAGE_IMPORT, image_import, "image.import", OPERATE,
       "a new volume of a file on the node that is asked (only for root), of a web server's (for "
       "others: within allow.list), or of the caller's upload, "
       "which path then only describes; beside: as in volume.create",
       POOL, NEEDS(NAME, name), NEEDS(TEXT, path), MAY(NAME, format), MAY(TEXT, sha256),
       MAY(TEXT, beside), MAY(NAME, upload), KEY)
METHOD(UPLOAD_LIST, upload_list, "upload.list", OPERATE,
       "[UPLOAD]: the caller's, on the node that is asked")
METHOD(UPLOAD_SHOW, upload_show, "upload.show", OPERATE, "UPLOAD", NEEDS(NAME, name))
METHOD(UPLOAD_WRITE, upload_write, "upload.write", OPERATE,
       "a socket comes with the reply. Send it the bytes from `at` on, shut it down for writing, "
       "and read UPLOAD or {code, error}. size: of the whole. id: a later piece must have that "
       "of the first. temporary: it is deleted when this connection ends or begins another such",
       NEEDS(NAME, name), SIZE, MAY_NUMBER(at, 0, INT64_MAX),
       MAY_NUMBER_AS("id", index, 0, UINT32_MAX), MAY(BOOL, temporary))
METHOD(UPLOAD_DELETE, upload_delete, "upload.delete", OPERATE, "deletes it", NEEDS(NAME, name))
METHOD(IMAGE_EXPORT, image_export, "image.export", ROOT, "to a file on the node that is asked",
       POOL, NEEDS(NAME, name), NEEDS(TEXT, path), MAY(NAME, format), KEY)

METHOD(GUEST_LIST, guest_list, "guest.list", READ,
       "[GUEST]; usage: asks all nodes, and gives each guest the key usage (see top in domus(8)); "
       "guest: only that one; limit: at most so many after the first offset, and the reply's key "
       "total counts all",
       MAY(BOOL, usage), MAY(NAME, guest), MAY_NUMBER(limit, 1, INT32_MAX),
       MAY_NUMBER(offset, 0, INT64_MAX))
METHOD(GUEST_HISTORY, guest_history, "guest.history", READ, "HISTORY of one guest",
       NEEDS(NAME, name), MAY_NUMBER(since_us, 1, INT64_MAX), MAY_NUMBER(until_us, 1, INT64_MAX),
       MAY_NUMBER(points, 2, PROTO_POINTS_MAX))
METHOD(HISTORY, history, "history", READ,
       "HISTORY of each guest, node or pool, as kind says, whose name the shell pattern matches. "
       "If next is not 0, ask again with it as after",
       NEEDS(NAME, kind), MAY(TEXT, match), MAY_NUMBER(after, 0, INT32_MAX),
       MAY_NUMBER(since_us, 1, INT64_MAX), MAY_NUMBER(until_us, 1, INT64_MAX),
       MAY_NUMBER(points, 2, PROTO_POINTS_MAX))
METHOD(GUEST_SHOW, guest_show, "guest.show", READ,
       "GUEST and {home, together:[guest], uuid, revision, spec, epoch, facts, volumes, reasons, "
       "next_spec, layout, default_cpu, next_default_cpu, lacking:[{node, what}], changing, "
       "change_failed, "
       "failures, stop_timeout_s, snapshots?:[{name, volumes:[{pool, name}]}], "
       "operation, domain, last_move}, where last_move is null or "
       "{from, to, total_ms, downtime_ms, index, time_us} of the last migration that succeeded",
       NEEDS(NAME, name))
METHOD(GUEST_DEFINITION, guest_definition, "guest.definition", READ,
       "{definition, revision}: the one for its next start; as it was sent over HTTPS, unless it "
       "has changed since",
       NEEDS(NAME, name))
METHOD(GUEST_PAGE, guest_page, "guest.page", READ,
       "the next 50 guests in the order of their names, each as guest.show gives it; name: the "
       "last one of the page before. The list is empty at the end",
       MAY(NAME, name))
METHOD(GUEST_DEFINE, guest_define, "guest.define", OPERATE,
       "spec: an object as in domus-guest(5), or its text; {index, name}",
       NEEDS(OBJECT_OR_TEXT, spec), MAY(BOOL, force), MAY(BOOL, only_new), IF_REVISION, KEY)
METHOD(GUEST_CHANGE, guest_change, "guest.change", OPERATE,
       "spec: the whole definition for its next start. A running guest takes at once what it can, "
       "unless later. "
       "Refused if the definition is newer than revision. guest.show tells the outcome: changing, "
       "change_failed",
       NEEDS(OBJECT_OR_TEXT, spec), MAY_NUMBER_AS("revision", index, 1, INT64_MAX),
       MAY(BOOL, later), MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_RENAME, guest_rename, "guest.rename", OPERATE, "only when it is stopped",
       NEEDS(NAME, name), NEEDS(NAME, to), MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_REBOOT, guest_reboot, "guest.reboot", USE,
       "a stop and a start; now: without asking the guest", NEEDS(NAME, name), MAY(BOOL, now),
       IF_REVISION, KEY)
METHOD(GUEST_RESET, guest_reset, "guest.reset", USE, "presses its reset button", NEEDS(NAME, name),
       MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_UNDEFINE, guest_undefine, "guest.undefine", OPERATE, "only when it is stopped or held",
       NEEDS(NAME, name), MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_START, guest_start, "guest.start", USE,
       "sets what is wanted; guest.show tells the rest; force: though rules speak against it",
       NEEDS(NAME, name), MAY_AS(NODE, "on", node), MAY(BOOL, force), AS_OF, IF_REVISION, KEY)
METHOD(GUEST_STOP, guest_stop, "guest.stop", USE,
       "likewise; now: without asking the guest; discard_memory: a saved guest boots at its next "
       "start",
       NEEDS(NAME, name), MAY(BOOL, now), MAY_AS(BOOL, "discard_memory", full), MAY(BOOL, force),
       IF_REVISION, KEY)
METHOD(GUEST_PAUSE, guest_pause, "guest.pause", USE, "likewise", NEEDS(NAME, name),
       MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_RESUME, guest_resume, "guest.resume", USE, "likewise", NEEDS(NAME, name),
       MAY(BOOL, force), IF_REVISION, KEY)
METHOD(GUEST_MIGRATE, guest_migrate, "guest.migrate", OPERATE, "likewise", NEEDS(NAME, name),
       MAY_AS(NODE, "to", node), AS_OF, MAY(BOOL, force), MAY(BOOL, with_disks), MAY(BOOL, plain),
       MAY_NUMBER_AS("mib_per_s", size, 1, 1000000), MAY_NUMBER_AS("streams", max, 1, 16),
       IF_REVISION, KEY)
METHOD(GUEST_INSTALL, guest_install, "guest.install", OPERATE,
       "marks a stopped guest as being installed on its first disk, see domus-install(7); answers: "
       "an ISO in its drives, of that disk's pool, which is deleted at the end. GUEST then has "
       "installation:{phase, attempt}",
       NEEDS(NAME, name), MAY_AS(NAME, "answers", from), IF_REVISION, KEY)
METHOD(GUEST_STAY, guest_stay, "guest.stay", OPERATE,
       "cancels its migration, unless that is handed over", NEEDS(NAME, name), IF_REVISION, KEY)
METHOD(GUEST_MANAGE, guest_manage, "guest.manage", OPERATE,
       "manager: domus, pacemaker or nobody. Orders for Pacemaker's guests need force",
       NEEDS(NAME, name), NEEDS_AS(NAME, "manager", to), IF_REVISION, KEY)
METHOD(GUEST_CLEAR, guest_clear, "guest.clear", OPERATE,
       "forgets its failures; a held one is tried anew", NEEDS(NAME, name), IF_REVISION, KEY)
METHOD(GUEST_CONSOLE, guest_console, "guest.console", USE,
       "{node, here, path, vnc}: the sockets of the serial console and of the screen, when the "
       "guest is on the node that is asked. open: vnc, or serial0 to serial3, whose descriptor "
       "then comes with the reply",
       NEEDS(NAME, name), MAY_AS(NAME, "open", kind))
METHOD(GUEST_SEND_KEY, guest_send_key, "guest.send-key", USE,
       "presses keys together, such as ctrl-alt-del; only on the guest's node", NEEDS(NAME, name),
       NEEDS(TEXT, keys))
METHOD(GUEST_SCREENSHOT, guest_screenshot, "guest.screenshot", USE,
       "{png}, in hex; only on the guest's node", NEEDS(NAME, name))

METHOD(TEMPLATE_LIST, template_list, "template.list", READ,
       "[{name, current, last, versions:[{version, time_us, by, note, guest, instances:[name], "
       "volumes:[{pool, name, size, shared}], spec?}]}]; name: only that one, with spec",
       MAY(NAME, name))
METHOD(TEMPLATE_ADD, template_add, "template.add", OPERATE,
       "a version above last, which becomes current; the volumes of spec are copies that no guest "
       "has, and cannot change from now on; guest: what it is a copy of",
       NEEDS(NAME, name), NEEDS_NUMBER(version, 1, UINT32_MAX), NEEDS(OBJECT_OR_TEXT, spec),
       MAY(NAME, guest), MAY_AS(TEXT, "note", path), KEY)
METHOD(TEMPLATE_USE, template_use, "template.use", OPERATE, "that version becomes current",
       NEEDS(NAME, name), NEEDS_NUMBER(version, 1, UINT32_MAX), KEY)
METHOD(TEMPLATE_DELETE, template_delete, "template.delete", OPERATE,
       "that version, or all; their volumes stay", NEEDS(NAME, name),
       MAY_NUMBER(version, 1, UINT32_MAX), KEY)
METHOD(TEMPLATE_INSTANCE, template_instance, "template.instance", OPERATE,
       "as guest.define, of a new guest; GUEST then has template:{name, version, deleted}",
       NEEDS(OBJECT_OR_TEXT, spec), NEEDS_AS(NAME, "template", from),
       NEEDS_NUMBER(version, 1, UINT32_MAX), IF_REVISION, KEY)

METHOD(GUEST_SAVE, guest_save, "guest.save", OPERATE,
       "saves its memory and ends it; with snapshot it goes on. GUEST then has saved, memories or "
       "save_failed",
       NEEDS(NAME, name), MAY(NAME, snapshot), IF_REVISION, KEY)
METHOD(MEMORY_DISCARD, memory_discard, "memory.discard", OPERATE,
       "the saved guest boots at its next start", NEEDS(NAME, name), IF_REVISION, KEY)
METHOD(MEMORY_SHARE, memory_share, "memory.share", OPERATE,
       "a fresh clone of the saved guest `from` gets that memory", NEEDS(NAME, name),
       NEEDS(NAME, from), KEY)
METHOD(BACKUP_CREATE, backup_create, "backup.create", OPERATE,
       "path: a repository's name, or for root any directory. GUEST's key backups tells the "
       "outcome: see domus-backup(7)",
       NEEDS(NAME, name), MAY(TEXT, path), MAY(BOOL, full), MAY(BOOL, compress), KEY)
METHOD(BACKUP_SCHEDULE, backup_schedule, "backup.schedule", OPERATE,
       "a backup each day at that minute of UTC, and how many are kept; none: no schedule",
       NEEDS(NAME, name), MAY(TEXT, path), COUNTS, MAY_NUMBER_AS("minute", at, 0, 1439),
       IF_REVISION, KEY)
METHOD(BACKUP_CANCEL, backup_cancel, "backup.cancel", OPERATE, "cancels a running or failed backup",
       NEEDS(NAME, name), KEY)

METHOD(BACKUP_LIST, backup_list, "backup.list", READ,
       "{backups:[BACKUP], total, free, configurations:[{cluster_id, file}]}, read by a node that "
       "sees the repository; guest: under that name, and that guest's under former names",
       NEEDS(NAME, repository), MAY(NAME, guest), MAY_NUMBER(timeout_ms, 1, PROTO_WAIT_MAX_MS))
METHOD(BACKUP_FILES, backup_files, "backup.files", OPERATE,
       "a socket comes with the reply. It gives one line: {result:[{name, type, size, time_us}]} "
       "for a directory in that guest's backup, or {code, error}. in: a repository",
       IN_BACKUP)
METHOD(BACKUP_DOWNLOAD, backup_download, "backup.download", OPERATE,
       "as backup.files, for a regular file: the line is {size}, and its bytes follow", IN_BACKUP)
METHOD(BACKUP_VERIFY, backup_verify, "backup.verify", OPERATE,
       "begins a task (repository.task) that reads one backup, or all; with an id, guest is the "
       "backup's directory",
       NEEDS(NAME, repository), MAY(NAME, guest), MAY_AS(NAME, "id", snapshot),
       MAY_AS(NAME, "disk", from), KEY)
METHOD(BACKUP_DELETE, backup_delete, "backup.delete", OPERATE,
       "likewise; deletes a backup, with all that name it as full", NEEDS(NAME, repository),
       NEEDS(NAME, guest), NEEDS_AS(NAME, "id", snapshot), KEY)
METHOD(BACKUP_PRUNE, backup_prune, "backup.prune", OPERATE,
       "likewise; deletes what backup.list shows as expired", NEEDS(NAME, repository),
       MAY(NAME, guest), KEY)
METHOD(BACKUP_CLAIMS, backup_claims, "backup.claims", READ,
       "for a client that reads that directory itself: the cluster's id, its guests' uuids and "
       "names, and the retention that applies there",
       NEEDS(TEXT, path))
METHOD(BACKUP_NOTE, backup_note, "backup.note", ROOT,
       "records what such a client has done; deleted, left: the guest's newest backup that it has "
       "deleted, and the newest that is left",
       NEEDS_AS(TEXT, "text", path), MAY(NAME, name), MAY_AS(NAME, "deleted", from),
       MAY_AS(NAME, "left", to), MAY_AS(BOOL, "damaged", refused))
METHOD(BACKUP_IMPORT, backup_import, "backup.import", OPERATE,
       "as image.import, of a backup's file and its backing files; a node that sees the repository "
       "reads them. Only root may name a file outside it",
       POOL, NEEDS(NAME, name), NEEDS(TEXT, path), MAY(NAME, format), MAY(NAME, repository),
       MAY(TEXT, beside), KEY)
METHOD(GUEST_RESTORE, guest_restore, "guest.restore", OPERATE,
       "as guest.define, in one step with swaps: {POOL/NAME: RESTORED,KEPT}, by which the volume "
       "RESTORED gets that name, and the replaced one is called KEPT. facts replace the guest's. "
       "Only a new guest takes schedule and template. dry_run checks the definition alone",
       NEEDS(OBJECT_OR_TEXT, spec), MAY_AS(NAME, "id", snapshot), MAY_AS(OBJECT, "swaps", params),
       MAY(OBJECT, facts), MAY_AS(OBJECT, "schedule", data), MAY_AS(NAME, "template", from),
       MAY_NUMBER(version, 0, UINT32_MAX), MAY_NUMBER_AS("revision", index, 0, INT64_MAX),
       MAY(TEXT, cpu), MAY(BOOL, force), MAY(BOOL, dry_run), KEY)
METHOD(GUEST_RECOVERY, guest_recovery, "guest.recovery", ROOT,
       "state: none, drill, pending or done, which GUEST then has as recovery. apply does not "
       "start a drill's guest. A pending one starts only with force, and is not backed up. A "
       "cluster restore leaves one that is done alone",
       NEEDS(NAME, name), NEEDS_AS(NAME, "state", to), KEY)

METHOD(BACKUP_JOB_LIST, backup_job_list, "backup.job.list", READ,
       "[{the parameters of backup.job.set, next_us, verify_us, damaged, covers:[{name, due_us, "
       "retry_us}]}]; retry_us: after a failure, else 0")
METHOD(BACKUP_JOB_SET, backup_job_set, "backup.job.set", OPERATE,
       "creates or replaces a job: see domus-backup(7); at: times as 02:30,14:30",
       NEEDS(NAME, name), NEEDS(NAME, repository), NEEDS(TEXT, guests), MAY(TEXT, except),
       MAY_AS(TEXT, "at", times), MAY_NUMBER(every_min, 0, 1440), MAY(TEXT, zone), COUNTS,
       MAY_NUMBER_AS("mib_per_s", size, 0, 1000000), MAY_NUMBER(verify_days, 0, 1000),
       MAY(BOOL, compress), MAY(BOOL, disabled), KEY)
METHOD(BACKUP_JOB_DELETE, backup_job_delete, "backup.job.delete", OPERATE, "its backups stay",
       NEEDS(NAME, name), KEY)
METHOD(BACKUP_JOB_RUN, backup_job_run, "backup.job.run", OPERATE,
       "its backups are due now; with verify, its verification is", NEEDS(NAME, name),
       MAY_AS(BOOL, "verify", full), KEY)

METHOD(REPOSITORY_LIST, repository_list, "repository.list", READ,
       "[{name, path, id, read_only, passphrase, adopted_us, seen_by:[node], missing_on:[node], "
       "configuration:{time_us, complete, problem}}]")
METHOD(REPOSITORY_CREATE, repository_create, "repository.create", ROOT,
       "the node that is asked marks the directory, or takes the mark that it has. For an existing "
       "repository it sets read_only; force: it takes a new mark",
       NEEDS(NAME, name), NEEDS(TEXT, path), MAY(BOOL, read_only), MAY(BOOL, force), KEY)
METHOD(REPOSITORY_DELETE, repository_delete, "repository.delete", ROOT,
       "forgets it; the directory stays as it is", NEEDS(NAME, name), KEY)
METHOD(REPOSITORY_SET_KEY, repository_set_key, "repository.set-key", ROOT,
       "the key for the stored configuration, and its salt, in hex: see domus-backup(7)",
       NEEDS(NAME, name), NEEDS_AS(TEXT, "key", digest), NEEDS_AS(TEXT, "salt", id), KEY)
METHOD(REPOSITORY_ADOPT, repository_adopt, "repository.adopt", ROOT,
       "all backups that it has now count as this cluster's", NEEDS(NAME, name), KEY)
METHOD(REPOSITORY_TASK, repository_task, "repository.task", READ,
       "{action, node, ended, ok, result} of the task that began at this index",
       NEEDS_NUMBER(index, 1, INT64_MAX))
METHOD(CONFIGURATION, configuration, "configuration", ROOT,
       "{configuration, secrets}: what a repository stores of the cluster, not encrypted")

METHOD(RESOURCE_DEFINE, resource_define, "resource.define", ROOT,
       "as guest.define, for a resource of Pacemaker; a text that has defined the guest before is "
       "ignored",
       NEEDS(TEXT, resource), NEEDS(OBJECT_OR_TEXT, spec))
METHOD(RESOURCE_START, resource_start, "resource.start", ROOT,
       "starts the guest on the node that is asked; refused while it has another owner",
       NEEDS(TEXT, resource), NEEDS(NAME, name))
METHOD(RESOURCE_STOP, resource_stop, "resource.stop", ROOT,
       "stops the guest if it is on the node that is asked, or cancels its way there",
       NEEDS(TEXT, resource), NEEDS(NAME, name), MAY_NUMBER_AS("timeout_s", size, 0, 86400))
METHOD(RESOURCE_MIGRATE, resource_migrate, "resource.migrate", ROOT,
       "to that node, or the one that is asked; address: where it receives, as numbers",
       NEEDS(TEXT, resource), NEEDS(NAME, name), MAY_AS(NODE, "to", node),
       MAY_NUMBER_AS("mib_per_s", size, 0, 1000000), MAY_NUMBER(downtime_ms, 0, 5000),
       MAY(TEXT, address))
METHOD(RESOURCE_SHOW, resource_show, "resource.show", READ,
       "{name, state, place, manager, resource, ready, reason} of the guest, or of the one that "
       "the resource has; place: here, coming, elsewhere (that node answers), silent or nowhere",
       MAY(TEXT, resource), MAY(NAME, name))

METHOD(POLICY_HISTORY, policy_history, "policy.history", READ,
       "[{by, index, time_us}], the newest last: that one is in force")
METHOD(POLICY_SHOW, policy_show, "policy.show", READ,
       "{by, index, text, time_us}; version: its index",
       MAY_NUMBER_AS("version", index, 1, INT64_MAX))
METHOD(POLICY_SET, policy_set, "policy.set", OPERATE,
       "the rules from now on (domus-rules(5)), all zones named; force: though they contradict "
       "themselves or the cluster",
       NEEDS(OBJECT_OR_TEXT, text), MAY(BOOL, force), AS_OF, KEY)

METHOD(LEDGER_STATUS, ledger_status, "ledger.status", READ, "LEDGER")
METHOD(LEDGER_VERIFY, ledger_verify, "ledger.verify", OPERATE,
       "all nodes compare their states after one entry: {index, differs, nodes:[{node, verdict, "
       "digest}]}, where verdict is \"same\", \"differs\" (from the "
       "majority; without one, all do) or \"no answer\"")
METHOD(LEDGER_EXPORT, ledger_export, "ledger.export", ROOT,
       "{cluster, cluster_id, node, current, index, term, digest, state_bytes, snapshot_bytes, "
       "part_bytes}; the whole state is kept for this connection and "
       "fetched by ledger.export.part")
METHOD(LEDGER_EXPORT_PART, ledger_export_part, "ledger.export.part", ROOT,
       "{data}: up to part_bytes from `at` on, in hex; state: of its JSON",
       NEEDS_NUMBER(at, 0, INT64_MAX), MAY(BOOL, state))
METHOD(LEDGER_IMPORT_PART, ledger_import_part, "ledger.import.part", ROOT,
       "{bytes}: takes an export's snapshot, in hex, in order", NEEDS_NUMBER(at, 0, INT64_MAX),
       NEEDS(OBJECT_OR_TEXT, data))
METHOD(LEDGER_IMPORT, ledger_import, "ledger.import", ROOT,
       "gives birth to a cluster of what was sent on this connection, and answers as cluster.init; "
       "dry_run: {cluster, index, term, digest, nodes, guests, "
       "guests_here, guests_away, volumes, pools}",
       NEEDS(TEXT, digest), MAY(BOOL, dry_run))
METHOD(LEDGER_FORCE, ledger_force, "ledger.force", ROOT,
       "opens the ledger here without these voters (names, by commas), of which a person has seen "
       "that they are off; answers when this node is current",
       NEEDS(TEXT, verified_off))
