/* SPDX-License-Identifier: Apache-2.0
 * All routes of the HTTPS API, one row each; the first that matches is taken:
 *
 *	ROUTE(KIND, VERB, path, subcommand, METHOD, result, other members of struct route...)
 *
 * A route needs the role of its METHOD. It is a COMMAND if domus does more than call that method,
 * if only by waiting for the outcome. TAKES lists its parameters, with the arguments in the
 * subcommand's order. The OpenAPI description is made from these rows. */

/* ---- the cluster ---- */

ROUTE(METHOD, GET, "/status", "status", STATUS, "Cluster")
ROUTE(METHOD, GET, "/check", "check", CHECK, "Check")
ROUTE(COMMAND, POST, "/selftest", "selftest", TASK_SUBMIT, "EndedTask", .task = "selftest")
ROUTE(METHOD, GET, "/outline", "export", OUTLINE, "Outline")
ROUTE(METHOD, GET, "/history", "top", HISTORY, "History")
ROUTE(METHOD, GET, "/requests/{id}", "request", REQUEST, "Outcome")
ROUTE(METHOD, POST, "/cluster/arm", "arm", ARM, "Done")
ROUTE(METHOD, POST, "/cluster/disarm", "disarm", DISARM, "Done")
ROUTE(METHOD, GET, "/cluster/timing", "cluster timing", CLUSTER_TIMING, "Timing")
ROUTE(COMMAND, PUT, "/cluster/timing", "cluster timing --keep-token", CLUSTER_SET_TIMING, "Timing",
      .id = "cluster_set_timing", TAKES(ARG(NAME, profile, "steady or fast")))
ROUTE(METHOD, GET, "/cluster/update", NULL, UPDATE_SHOW, "Update",
      NAMED("update_show", "show the running update, or the last"))
ROUTE(COMMAND, POST, "/cluster/update", "cluster update", UPDATE_BEGIN, "Update", WAITS,
      TAKES(MAY_ARG(NAMES, nodes, "default: all"), FLAG(dry_run), FLAG(only_domus),
	    OPTION(NAME, reboot)))
ROUTE(METHOD, DELETE, "/cluster/update", "cluster update --cancel", UPDATE_CANCEL, "Done",
      NAMED("update_cancel", "cancel the update"))
ROUTE(METHOD, GET, "/ledger", "ledger status", LEDGER_STATUS, "Ledger")
ROUTE(METHOD, POST, "/ledger/verify", "ledger verify", LEDGER_VERIFY, "LedgerVerdict")
ROUTE(METHOD, GET, "/guard", "guard status", GUARD_STATUS, "GuardStatus")
ROUTE(COMMAND, POST, "/guard/on", "guard on", GUARD_ON, "GuardStatus", TAKES(FLAG(softdog)))
ROUTE(COMMAND, POST, "/guard/off", "guard off", GUARD_OFF, "GuardStatus")
ROUTE(COMMAND, POST, "/site/apply", "apply", TASK_SUBMIT, "EndedTask", .task = "apply",
      PLAN("apply --dry-run", "SiteChanges"), TAKES(SITE))
ROUTE(COMMAND, POST, "/site/diff", "diff", OUTLINE, "SiteChanges", TAKES(SITE))

/* ---- rules and plans ---- */

ROUTE(METHOD, GET, "/policy", "policy show", POLICY_SHOW, "Policy")
ROUTE(COMMAND, PUT, "/policy", "policy apply --yes", POLICY_SET, "PolicyDiff",
      PLAN("plan policy", "Plan"), TAKES(RULES, FLAG(force)))
ROUTE(METHOD, GET, "/policy/history", "policy history", POLICY_HISTORY, "[Signature]")
ROUTE(COMMAND, POST, "/policy/check", "policy check", OUTLINE, "PolicyCheck", TAKES(RULES))
ROUTE(COMMAND, POST, "/policy/diff", "policy diff", OUTLINE, "PolicyDiff", TAKES(RULES))
ROUTE(COMMAND, POST, "/policy/rollback", "policy rollback", POLICY_SET, "Done",
      TAKES(MAY_ARG(NUMBER, version, "default: the one before"), FLAG(force)))
ROUTE(COMMAND, POST, "/plan/fail", "plan fail", OUTLINE, "Plan",
      TAKES(ARG(TEXT, nodes, "names, separated by commas"), OPTION(FILE, rules), FLAG(current)))
ROUTE(COMMAND, GET, "/capacity", "capacity", OUTLINE, "Capacity",
      TAKES(MAY_ARG(NAME, fact, "nodes with one value of it fail together"), OPTION(NUMBER, losses),
	    FLAG(current)))
ROUTE(COMMAND, GET, "/capacity/forecast", "capacity --forecast", OUTLINE, "Forecast",
      NAMED("capacity_forecast", "estimate what runs out, and name guests of the wrong size"))
ROUTE(COMMAND, GET, "/plan/balance", "plan balance", OUTLINE, "BalancePlan")
ROUTE(COMMAND, GET, "/plan/history", "plan history", OUTLINE, "PlanHistory", .list = "steps")
ROUTE(COMMAND, GET, "/why/{name}", "why", OUTLINE, "Why",
      TAKES(ARG(NODE, name, "of a guest or a node"), FLAG(current)))

/* ---- nodes ---- */

ROUTE(METHOD, GET, "/nodes", "node list", NODE_LIST, "[Node]", TAKES(FILTER(name), FILTER(state)))
ROUTE(METHOD, GET, "/nodes/{node}", "node show", NODE_SHOW, "Node")
ROUTE(VISIT, GET, "/nodes/{node}/check", NULL, CHECK, "Check",
      NAMED("node_check", "check that node's configuration"), TAKES(OWN(NODE, node, true)))
ROUTE(COMMAND, DELETE, "/nodes/{node}", "node remove --yes", NODE_REMOVE, "Nothing", WAITS,
      TAKES(A_NODE, FLAG(force)))
ROUTE(COMMAND, PATCH, "/nodes/{node}/facts", "node set", FACTS_SET, "Done", .body = "facts",
      TAKES(A_NODE, FACTS))
ROUTE(COMMAND, POST, "/nodes/{node}/drain", "node drain", NODE_DRAIN, "Guests", .list = "guests",
      WAITS, PLAN("plan drain", "Plan"), TAKES(A_NODE, FLAG(with_disks)))
ROUTE(COMMAND, POST, "/nodes/{node}/shutdown", "node shutdown", NODE_SHUTDOWN, "Guests",
      .list = "guests", WAITS, PLAN("plan shutdown", "Plan"), TAKES(A_NODE, FLAG(stop)))
ROUTE(METHOD, POST, "/nodes/{node}/activate", "node activate", NODE_ACTIVATE, "Done")
ROUTE(COMMAND, POST, "/nodes/{node}/fence", "node fence --yes", NODE_FENCE, "Node", WAITS,
      PLAN("plan fail", "Plan"), TAKES(A_NODE))
ROUTE(METHOD, POST, "/nodes/{node}/confirm-off", "node confirm-off", NODE_CONFIRM_OFF, "Done")
ROUTE(COMMAND, POST, "/nodes/{node}/replace", "node replace --yes", NODE_REPLACE, "Nothing", WAITS,
      TAKES(A_NODE, ARG(NAME, successor, "votes in its place"), FLAG(force)))
ROUTE(COMMAND, POST, "/nodes/{node}/leave", "cluster leave", CLUSTER_LEAVE, "Nothing", WAITS,
      TAKES(A_NODE, FLAG(force)))
ROUTE(COMMAND, POST, "/nodes/{node}/guard-test", "guard test --yes", GUARD_TEST, "Node|Done", WAITS,
      TAKES(A_NODE))

ROUTE(METHOD, GET, "/fences", "fence list", FENCE_LIST, "[Fence]",
      TAKES(FILTER(node), FILTER(trust)))
ROUTE(METHOD, GET, "/fences/{node}", "fence show", FENCE_SHOW, "NodeFences")
ROUTE(METHOD, PUT, "/fences/{node}", "fence tune", FENCE_TUNE, "Done")
ROUTE(METHOD, POST, "/fences/{node}/test", "fence test", FENCE_TEST, "FenceTest")
ROUTE(METHOD, DELETE, "/fences/{node}/devices/{device}", "fence remove", FENCE_REMOVE, "Done")
ROUTE(METHOD, GET, "/fencings", "fence history", FENCE_HISTORY, "[Fencing]")

/* ---- guests ---- */

ROUTE(METHOD, GET, "/guests", "guest list", GUEST_LIST, "[Guest]",
      TAKES(FILTER(name), FILTER(state), FILTER(desired), FILTER(node), FILTER(group)))
ROUTE(COMMAND, POST, "/guests", "guest define --only-new", GUEST_DEFINE, "Defined",
      .body = "definition", TAKES(DEFINITION))
ROUTE(METHOD, GET, "/guests/{name}", "guest show", GUEST_SHOW, "GuestDetails")
ROUTE(COMMAND, PATCH, "/guests/{name}", "guest set", GUEST_CHANGE, "ChangedGuest|Done",
      .body = "settings", TAKES(A_GUEST, SETTINGS, CHANGES))
ROUTE(COMMAND, DELETE, "/guests/{name}", "guest delete --yes", GUEST_UNDEFINE, "Done|EndedTask",
      .task = "delete", .task_if = "disks", TAKES(A_GUEST, FLAG(disks), FLAG(force)))
ROUTE(METHOD, GET, "/guests/{name}/definition", NULL, GUEST_DEFINITION, "Definition",
      .member = "definition", NAMED("guest_definition", "show its definition as it was sent"))
ROUTE(COMMAND, PUT, "/guests/{name}/definition", "guest edit", GUEST_CHANGE, "ChangedGuest",
      .summary = "replace its definition", .body = "definition",
      TAKES(A_GUEST, DEFINITION, CHANGES))
ROUTE(COMMAND, GET, "/guests/{name}/export", "guest export", GUEST_SHOW, "Export",
      TAKES(A_GUEST, OPTION(NAME, format, "json, xl, libvirt, proxmox, vmx or ovf")))
ROUTE(METHOD, GET, "/guests/{name}/history", "guest top", GUEST_HISTORY, "History",
      .summary = "show its past load")
ROUTE(COMMAND, POST, "/guests/{name}/install", "guest install", GUEST_INSTALL, "EndedTask",
      .task = "install", PLAN("guest install --dry-run", "InstallPlan"),
      TAKES(A_GUEST,
	    OPTION(TEXT, image, "a cloud image: /uploads/NAME, a volume, or an allowed URL"),
	    OPTION(TEXT, media, "an installer's ISO: /uploads/NAME, or a volume"),
	    OPTION(TEXT, drivers, "a second ISO, such as virtio-win: /uploads/NAME, or a volume"),
	    OPTION(TEXT, edition), OPTION(TEXT, ip), OPTION(TEXT, gateway), OPTION(TEXT, dns),
	    OPTION(TEXT, sha256), OPTION(TEXT, os), OPTION(FILE, answers),
	    OPTION(TEXT, user, "the first user, who may use sudo; default: domus"),
	    OPTION(FILE, password_file), OPTION(FILE, ssh_key), OPTION(TEXT, hostname),
	    OPTION(FILE, network_config), OPTION(TEXT, kernel_args), OPTION(SIZE, memory),
	    OPTION(NUMBER, vcpus), OPTION(SIZE, disk_size), FORMAT, NEW_POOL,
	    OPTION(NAME, bridge, "for its NIC, or none"), FLAG(uefi), OPTION(TEXT, timeout),
	    OPTION(NODE, on),
	    OPTION(BOOL, no_wait, "the task ends as soon as the guest is started"), MAY_SETTINGS))
ROUTE(COMMAND, POST, "/guests/{name}/import", "guest define --import --only-new", GUEST_DEFINE,
      "EndedTask",
      NAMED("guest_import", "define a new guest from a file of xl, libvirt, Proxmox or VMware, or "
			    "an OVF or OVA, and copy its disks"),
      .task = "define", PLAN("guest define --import --only-new --dry-run", "ImportPlan"),
      TAKES(ARG(TEXT, file, "/uploads/NAME; its disks are uploads under their own file names"),
	    OPTION(NAME, name), NEW_POOL, OPTION(TEXT, bridge), OPTION(TEXT, machine),
	    OPTION(NAME, hypervisor), FLAG(convert)))
ROUTE(COMMAND, POST, "/guests/{name}/clone", "guest clone", GUEST_DEFINE, "EndedTask",
      .task = "clone", TAKES(A_GUEST, NEW_NAME, FLAG(thin), OPTION(NAME, snapshot), MAY_SETTINGS))
ROUTE(COMMAND, POST, "/guests/{name}/rename", "guest rename", GUEST_RENAME, "Done",
      TAKES(A_GUEST, NEW_NAME, FLAG(force)))
ROUTE(COMMAND, PATCH, "/guests/{name}/facts", "guest fact", FACTS_SET, "Done", .body = "facts",
      TAKES(A_GUEST, FACTS))
ROUTE(METHOD, PUT, "/guests/{name}/group", "guest group", GUEST_GROUP, "Done")
ROUTE(METHOD, PUT, "/guests/{name}/expiry", "guest expire", GUEST_EXPIRE, "Done")
ROUTE(METHOD, PUT, "/guests/{name}/manager", "guest manage", GUEST_MANAGE, "Done")

ROUTE(COMMAND, POST, "/guests/{name}/start", "guest start", GUEST_START, "GuestDetails", WAITS,
      PLAN("plan start", "Plan"), TAKES(A_GUEST, OPTION(NODE, on), FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/stop", "guest stop", GUEST_STOP, "GuestDetails", WAITS,
      TAKES(A_GUEST, FLAG(now), FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/reboot", "guest reboot", GUEST_REBOOT, "GuestDetails", WAITS,
      TAKES(A_GUEST, FLAG(now)))
ROUTE(COMMAND, POST, "/guests/{name}/reset", "guest reset", GUEST_RESET, "GuestDetails", WAITS,
      TAKES(A_GUEST, FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/pause", "guest pause", GUEST_PAUSE, "GuestDetails", WAITS,
      TAKES(A_GUEST, FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/resume", "guest resume", GUEST_RESUME, "GuestDetails", WAITS,
      TAKES(A_GUEST, FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/save", "guest save", GUEST_SAVE, "GuestDetails", WAITS,
      TAKES(A_GUEST))
ROUTE(METHOD, DELETE, "/guests/{name}/saved-memory", "guest save --forget", MEMORY_DISCARD, "Done",
      NAMED("guest_discard_memory", "delete its saved memory"))
ROUTE(METHOD, POST, "/guests/{name}/clear", "guest clear", GUEST_CLEAR, "Done")
ROUTE(COMMAND, POST, "/guests/{name}/migrate", "guest migrate", GUEST_MIGRATE, "GuestDetails",
      WAITS, PLAN("plan migrate", "Plan"),
      TAKES(A_GUEST, MAY_ARG(NODE, to, "default: the best node"), FLAG(force), FLAG(with_disks),
	    FLAG(plain), OPTION(SIZE, bandwidth), OPTION(NUMBER, streams)))
ROUTE(VISIT, GET, "/guests/{name}/migration", NULL, GUEST_SHOW, "Move|null", .member = "move",
      NAMED("guest_migration", "show its migration with the progress, which only its node knows"))
ROUTE(METHOD, POST, "/guests/{name}/stay", "guest stay", GUEST_STAY, "Done")

ROUTE(COMMAND, POST, "/guests/{name}/disks", "guest disk add", GUEST_CHANGE, "ChangedGuest",
      .summary = "add a disk",
      TAKES(A_GUEST, ARG(TEXT, disk, "a size, as 10G, or a volume"), MAY_SETTINGS, FORMAT,
	    FLAG(sparse), CHANGES))
ROUTE(COMMAND, PATCH, "/guests/{name}/disks/{disk}", "guest disk set", GUEST_CHANGE, "ChangedGuest",
      .summary = "change a disk", .body = "settings",
      TAKES(A_GUEST, ARG(NAME, disk, "as disk1"), SETTINGS, CHANGES))
ROUTE(COMMAND, DELETE, "/guests/{name}/disks/{disk}", "guest disk remove", GUEST_CHANGE,
      "ChangedGuest", .summary = "remove a disk; its volume stays",
      TAKES(A_GUEST, ARG(NAME, disk, "as disk1"), CHANGES))
ROUTE(COMMAND, POST, "/guests/{name}/disks/{disk}/move", "guest disk move", VOLUME_MOVE, "Volume",
      .summary = "move a disk to another pool", WAITS,
      TAKES(A_GUEST, ARG(NAME, disk, "as disk1"), ARG(NAME, to, "the pool"), FORMAT,
	    OPTION(SIZE, bandwidth), FLAG(force)))
ROUTE(COMMAND, POST, "/guests/{name}/nics", "guest nic add", GUEST_CHANGE, "ChangedGuest",
      .summary = "add a NIC", TAKES(A_GUEST, ARG(NAME, bridge), MAY_SETTINGS, CHANGES))
ROUTE(COMMAND, PATCH, "/guests/{name}/nics/{nic}", "guest nic set", GUEST_CHANGE, "ChangedGuest",
      .summary = "change a NIC", .body = "settings",
      TAKES(A_GUEST, ARG(NAME, nic, "as net0"), SETTINGS, CHANGES))
ROUTE(COMMAND, DELETE, "/guests/{name}/nics/{nic}", "guest nic remove", GUEST_CHANGE,
      "ChangedGuest", .summary = "remove a NIC", TAKES(A_GUEST, ARG(NAME, nic, "as net0"), CHANGES))
ROUTE(COMMAND, PUT, "/guests/{name}/media", "guest media", GUEST_CHANGE, "ChangedGuest",
      NAMED("guest_media_insert", "insert an ISO"),
      TAKES(A_GUEST, WORD("insert"), ARG(TEXT, volume, "[POOL/]NAME"), MAY_ARG(NAME, drive),
	    CHANGES))
ROUTE(COMMAND, DELETE, "/guests/{name}/media", "guest media", GUEST_CHANGE, "ChangedGuest",
      NAMED("guest_media_eject", "eject an ISO"),
      TAKES(A_GUEST, WORD("eject"), MAY_ARG(NAME, drive), CHANGES))

ROUTE(METHOD, POST, "/guests/{name}/console", "guest console", CONSOLE_TICKET, "Ticket",
      .summary = "get a ticket for its screen or a serial port")
ROUTE(CONSOLE, GET, "/console", "guest vnc", CONSOLE_REDEEM, NULL,
      NAMED("console", "open a ticket's console as a WebSocket"), TAKES(OWN(TEXT, ticket, true)))
ROUTE(VISIT, GET, "/guests/{name}/screenshot", "guest screenshot", GUEST_SCREENSHOT, "image/png")
ROUTE(VISIT, POST, "/guests/{name}/keys", "guest send-key", GUEST_SEND_KEY, "Nothing")

ROUTE(COMMAND, POST, "/guests/{name}/snapshots", "snapshot create", SNAPSHOT_CREATE, "Volumes",
      .list = "volumes", WAITS, TAKES(A_GUEST, SNAPSHOT))
ROUTE(COMMAND, POST, "/guests/{name}/memory-snapshots", "snapshot create --with-memory", GUEST_SAVE,
      "GuestDetails",
      NAMED("snapshot_create_with_memory", "create a snapshot that includes the guest's memory"),
      WAITS, TAKES(A_GUEST, SNAPSHOT))
ROUTE(COMMAND, DELETE, "/guests/{name}/snapshots/{snapshot}", "snapshot delete", SNAPSHOT_DELETE,
      "Volumes", .list = "volumes", WAITS, TAKES(A_GUEST, SNAPSHOT))
ROUTE(COMMAND, POST, "/guests/{name}/snapshots/{snapshot}/revert", "snapshot revert",
      SNAPSHOT_REVERT, "Volumes", .list = "volumes", WAITS, TAKES(A_GUEST, SNAPSHOT))

/* ---- templates ---- */

ROUTE(METHOD, GET, "/templates", "template list", TEMPLATE_LIST, "[Template]")
ROUTE(COMMAND, GET, "/templates/{template}", "template show", TEMPLATE_LIST, "Template",
      TAKES(A_TEMPLATE))
ROUTE(COMMAND, DELETE, "/templates/{template}", "template delete --yes", TEMPLATE_DELETE,
      "EndedTask", .task = "template-delete", TAKES(A_TEMPLATE, VERSION))
ROUTE(COMMAND, POST, "/templates/{template}/versions", "template create", TEMPLATE_ADD, "EndedTask",
      .task = "template-create",
      TAKES(A_TEMPLATE, ARG(NAME, guest), OPTION(TEXT, note), OPTION(NAME, snapshot)))
ROUTE(COMMAND, POST, "/templates/{template}/define", "template define", TEMPLATE_ADD, "Done",
      TAKES(A_TEMPLATE, VERSION, DEFINITION, OPTION(TEXT, note)))
ROUTE(COMMAND, POST, "/templates/{template}/instances", "template instance", TEMPLATE_INSTANCE,
      "EndedTask", .task = "template-instance",
      TAKES(A_TEMPLATE, VERSION, ARG(NAME, name, "of the new guest"), FLAG(thin), OPTION(TEXT, ip),
	    OPTION(TEXT, gateway), OPTION(TEXT, dns), OPTION(FILE, network_config),
	    OPTION(TEXT, user, "a user who may use sudo; default: domus"), OPTION(FILE, ssh_key),
	    OPTION(FILE, password_file), OPTION(FILE, answers), MAY_SETTINGS))
ROUTE(COMMAND, GET, "/templates/{template}/diff", "template diff", TEMPLATE_LIST, "TemplateDiff",
      TAKES(A_TEMPLATE, ARG(NUMBER, from), MAY_ARG(NUMBER, to)))
ROUTE(COMMAND, POST, "/templates/{template}/rollback", "template rollback", TEMPLATE_USE, "Done",
      TAKES(A_TEMPLATE, MAY_ARG(NUMBER, version, "default: the one before")))

/* ---- jobs, accounting and discovery ---- */

ROUTE(METHOD, GET, "/jobs", "job list", JOB_LIST, "[Job]", TAKES(FILTER(name)))
ROUTE(METHOD, GET, "/jobs/{name}", "job show", JOB_SHOW, "Job")
ROUTE(METHOD, PUT, "/jobs/{name}", "job schedule", JOB_SCHEDULE, "Done")
ROUTE(METHOD, DELETE, "/jobs/{name}", "job delete", JOB_DELETE, "Done")
ROUTE(METHOD, GET, "/jobs/{name}/plan", "plan job", JOB_PLAN, "JobPlan")
ROUTE(METHOD, POST, "/jobs/{name}/run", "job run", JOB_RUN, "Done",
      .summary = "start a run; index is its task")
ROUTE(METHOD, POST, "/jobs/{name}/pause", "job pause", JOB_PAUSE, "Done")
ROUTE(METHOD, POST, "/jobs/{name}/resume", "job resume", JOB_RESUME, "Done")
ROUTE(COMMAND, GET, "/jobs/{name}/log", "job log", JOB_LOG, "JobLogs",
      TAKES(ARG(NAME, name), MAY_ARG(NUMBER, run, "default: the last"), OPTION(NODE, only)))
ROUTE(METHOD, POST, "/templates/{template}/refresh", "template refresh", JOB_RUN, "Done",
      .summary = "refresh it by the job of this name; index is the task")
ROUTE(COMMAND, GET, "/usage", "usage", USAGE_ACCOUNTS, "UsageReport",
      TAKES(OPTION(NAME, month), OPTION(NAME, by), OPTION(BOOL, csv, "add the key csv")))
ROUTE(METHOD, PUT, "/usage", "usage", USAGE_SET, "Done",
      NAMED("usage_set", "turn accounting on or off, and set its prices"))
ROUTE(COMMAND, GET, "/discovery", "discover", DISCOVERY_SCAN, "Discovery")
ROUTE(METHOD, PUT, "/discovery", "discover", DISCOVERY_SET, "Done",
      NAMED("discovery_set", "turn the nodes' reports of facts on or off"))

/* ---- storage ---- */

ROUTE(METHOD, GET, "/networks", "network list", NETWORK_LIST, "[Network]",
      TAKES(FILTER(name), FILTER(bridge)))
ROUTE(METHOD, POST, "/networks", "network create", NETWORK_CREATE, "Done")
ROUTE(METHOD, GET, "/networks/{name}", "network show", NETWORK_SHOW, "Network")
ROUTE(METHOD, DELETE, "/networks/{name}", "network delete", NETWORK_DELETE, "Done")

ROUTE(METHOD, GET, "/pools", "pool list", POOL_LIST, "[Pool]", TAKES(FILTER(name), FILTER(backend)))
ROUTE(COMMAND, GET, "/pools/{name}", "pool show", POOL_LIST, "Pool", TAKES(ARG(NAME, name)))
ROUTE(METHOD, GET, "/pools/{name}/check", "pool check", POOL_CHECK, "PoolCheck")
ROUTE(COMMAND, POST, "/pools/{name}/drain", "pool drain", VOLUME_MOVE, "EndedTask",
      .task = "pool-drain",
      TAKES(ARG(NAME, name), ARG(NAME, to, "the pool that takes its volumes"),
	    OPTION(SIZE, bandwidth), FLAG(force)))
ROUTE(METHOD, DELETE, "/pools/{name}", "pool delete", POOL_DELETE, "Done")

ROUTE(METHOD, GET, "/volumes", "volume list", VOLUME_LIST, "[Volume]",
      TAKES(FILTER(state), FILTER(format)))
ROUTE(COMMAND, POST, "/volumes", "volume create", VOLUME_CREATE, "Volume", WAITS,
      TAKES(A_VOLUME, ARG(SIZE, size), FORMAT, FLAG(sparse), FLAG(shared)))
ROUTE(COMMAND, GET, "/volumes/{pool}/{name}", "volume show", VOLUME_LIST, "Volume", TAKES(A_VOLUME))
ROUTE(COMMAND, DELETE, "/volumes/{pool}/{name}", "volume delete", VOLUME_DELETE, "Nothing", WAITS,
      TAKES(A_VOLUME, FLAG(zero), FLAG(discard)))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/import", "image import", IMAGE_IMPORT, "Volume", WAITS,
      TAKES(ARG(TEXT, image, "/uploads/NAME, or an allowed URL"), A_VOLUME,
	    OPTION(NAME, format, "raw, qcow2 or iso"), OPTION(TEXT, sha256)))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/resize", "volume resize", VOLUME_RESIZE, "Volume",
      WAITS, TAKES(A_VOLUME, ARG(SIZE, size, "the new size, or with a + what to add")))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/rename", "volume rename", VOLUME_RENAME, "Nothing",
      WAITS, TAKES(A_VOLUME, NEW_NAME))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/clone", "volume clone", VOLUME_CLONE, "Volume", WAITS,
      TAKES(A_VOLUME, ARG(TEXT, to, "[POOL/]NAME"), FORMAT, FLAG(thin), OPTION(NAME, snapshot)))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/move", "volume move", VOLUME_MOVE, "Volume", WAITS,
      TAKES(A_VOLUME, ARG(NAME, to, "the pool"), FORMAT, OPTION(SIZE, bandwidth), FLAG(force)))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/cancel", "volume cancel", VOLUME_CANCEL, "Nothing",
      WAITS, TAKES(A_VOLUME))
ROUTE(METHOD, POST, "/volumes/{pool}/{name}/forget", "volume forget", VOLUME_FORGET, "Done")
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/snapshots", "snapshot create", SNAPSHOT_CREATE,
      "Volume", .id = "volume_snapshot_create", WAITS, TAKES(A_VOLUME, SNAPSHOT))
ROUTE(COMMAND, DELETE, "/volumes/{pool}/{name}/snapshots/{snapshot}", "snapshot delete",
      SNAPSHOT_DELETE, "Volume", .id = "volume_snapshot_delete", WAITS, TAKES(A_VOLUME, SNAPSHOT))
ROUTE(COMMAND, POST, "/volumes/{pool}/{name}/snapshots/{snapshot}/revert", "snapshot revert",
      SNAPSHOT_REVERT, "Volume", .id = "volume_snapshot_revert", WAITS, TAKES(A_VOLUME, SNAPSHOT))

ROUTE(METHOD, GET, "/uploads", NULL, UPLOAD_LIST, "[Upload]",
      NAMED("upload_list", "list your uploads on this node"))
ROUTE(METHOD, GET, "/uploads/{name}", NULL, UPLOAD_SHOW, "Upload",
      NAMED("upload_show", "show how much of an upload has arrived"))
ROUTE(UPLOAD, PUT, "/uploads/{name}", NULL, UPLOAD_WRITE, "Upload",
      NAMED("upload_write", "upload a file, or with Content-Range its next piece"),
      TAKES(OWN(NAME, name, true),
	    OWN(NUMBER, id, false, "a random number below 2^32, the same for all pieces")))
ROUTE(METHOD, DELETE, "/uploads/{name}", NULL, UPLOAD_DELETE, "Nothing",
      NAMED("upload_delete", "delete an upload"))

/* ---- backups ---- */

ROUTE(COMMAND, GET, "/backups", "backup list", BACKUP_LIST, "[Backup]",
      TAKES(MAY_ARG(NAME, guest), REPOSITORY(in)))
ROUTE(COMMAND, POST, "/backups/prune", "backup prune", BACKUP_PRUNE, "Backups", .list = "backups",
      PLAN("backup prune --dry-run", "Backups"), TAKES(MAY_ARG(NAME, guest), REPOSITORY(in)))
ROUTE(COMMAND, POST, "/guests/{name}/backups", "backup create", BACKUP_CREATE, "GuestBackups",
      WAITS,
      TAKES(A_GUEST, REPOSITORY(to), OPTION(BOOL, full, "a full backup"), OPTION(BOOL, compress)))
ROUTE(METHOD, POST, "/guests/{name}/backups/cancel", "backup cancel", BACKUP_CANCEL, "Done")
ROUTE(COMMAND, GET, "/guests/{name}/backups/{id}", "backup show", BACKUP_LIST, "Backup",
      TAKES(A_GUEST, ARG(NAME, id), REPOSITORY(in)))
ROUTE(COMMAND, DELETE, "/guests/{name}/backups/{id}", "backup delete", BACKUP_DELETE, "Backup",
      PLAN("backup delete --dry-run", "Backup"), TAKES(A_GUEST, ARG(NAME, id), REPOSITORY(in)))
ROUTE(COMMAND, POST, "/guests/{name}/backups/{id}/verify", "backup verify", BACKUP_VERIFY, "Backup",
      TAKES(A_GUEST, ARG(NAME, id), REPOSITORY(in)))
ROUTE(BROWSE, GET, "/guests/{name}/backups/{id}/files", "backup files", BACKUP_FILES,
      "[BackupFile]", .summary = "list a directory in a backup")
ROUTE(BROWSE, GET, "/guests/{name}/backups/{id}/file", "backup extract", BACKUP_DOWNLOAD,
      "application/octet-stream", NAMED("backup_download", "download one file of a backup"))
ROUTE(COMMAND, POST, "/guests/{name}/restore", "backup restore --yes", GUEST_RESTORE, "EndedTask",
      .task = "restore", PLAN("backup restore --dry-run", "RestorePlan"),
      TAKES(A_GUEST, MAY_ARG(NAME, id, "default: the newest backup"), REPOSITORY(in),
	    OPTION(NAME, as), OPTION(NAME, only), NEW_POOL, FLAG(force)))
ROUTE(COMMAND, PATCH, "/guests/{name}/backup-schedule", "backup schedule", BACKUP_SCHEDULE, "Done",
      .body = "settings",
      TAKES(A_GUEST, ARG(SETTINGS, settings, "see domus-backup(7)"), REPOSITORY(to)))
ROUTE(COMMAND, DELETE, "/guests/{name}/backup-schedule", "backup schedule", BACKUP_SCHEDULE, "Done",
      NAMED("backup_schedule_off", "end its scheduled backups"), TAKES(A_GUEST, WORD("off")))

ROUTE(METHOD, GET, "/backup-jobs", "backup job list", BACKUP_JOB_LIST, "[BackupJob]",
      .summary = "list the backup jobs", TAKES(FILTER(name), FILTER(repository)))
ROUTE(COMMAND, GET, "/backup-jobs/{name}", "backup job show", BACKUP_JOB_LIST, "BackupJob",
      .summary = "show one backup job", TAKES(ARG(NAME, name)))
ROUTE(METHOD, PUT, "/backup-jobs/{name}", "backup job set", BACKUP_JOB_SET, "Done",
      .summary = "create or replace a backup job")
ROUTE(METHOD, DELETE, "/backup-jobs/{name}", "backup job delete", BACKUP_JOB_DELETE, "Done",
      .summary = "delete a backup job; its backups stay")
ROUTE(COMMAND, POST, "/backup-jobs/{name}/run", "backup job run", BACKUP_JOB_RUN, "Done",
      .summary = "make its backups now", WAITS, TAKES(ARG(NAME, name)))
ROUTE(COMMAND, POST, "/backup-jobs/{name}/verify", "backup job verify", BACKUP_JOB_RUN, "Done",
      .summary = "begin to verify its backups", TAKES(ARG(NAME, name)))

ROUTE(METHOD, GET, "/repositories", "repository list", REPOSITORY_LIST, "[Repository]",
      TAKES(FILTER(name)))
ROUTE(COMMAND, GET, "/repositories/{name}", "repository show", REPOSITORY_LIST, "Repository",
      TAKES(ARG(NAME, name)))
ROUTE(COMMAND, POST, "/repositories/{name}/check", "repository check", BACKUP_VERIFY, "Repository",
      TAKES(ARG(NAME, name), OPTION(BOOL, full, "verify all backup data")))

/* ---- tasks, events, alerts ---- */

ROUTE(METHOD, GET, "/tasks", "task list", TASK_LIST, "[Task]",
      TAKES(FILTER(kind), FILTER(state), FILTER(node)))
ROUTE(METHOD, GET, "/tasks/{id}", "task show", TASK_SHOW, "Task")
ROUTE(METHOD, GET, "/tasks/{id}/wait", "task wait", TASK_WAIT, "Task",
      .summary = "show a task when it has ended, or at the timeout")
ROUTE(METHOD, GET, "/tasks/{id}/log", "task log", TASK_LOG, "TaskLog")
ROUTE(COMMAND, POST, "/tasks/{id}/cancel", "task cancel", TASK_CANCEL, "Task", WAITS,
      TAKES(ARG(NUMBER, id)))

ROUTE(METHOD, GET, "/events", "events", EVENTS, "Events")
ROUTE(EVENTS, GET, "/events/stream", "events --follow", EVENTS_WAIT, "text/event-stream",
      NAMED("events_stream", "follow the events, as server-sent events or by WebSocket"),
      TAKES(OWN(NUMBER, after, false, "the last id that you have; Last-Event-ID overrides it"),
	    FILTER(kind), FILTER(subject), FILTER(severity)))
ROUTE(METRICS, GET, "/metrics", NULL, STATUS, "text/plain",
      NAMED("metrics", "metrics for Prometheus; also at /metrics"))

ROUTE(METHOD, GET, "/devices", "device list", DEVICE_LIST, "[PciDevice]")

ROUTE(METHOD, GET, "/alerts", "alert list", ALERT_LIST, "[Recipient]")
ROUTE(METHOD, PUT, "/alerts/{name}", "alert set", ALERT_SET, "Done",
      .summary = "add or replace a recipient")
ROUTE(METHOD, DELETE, "/alerts/{name}", "alert remove", ALERT_REMOVE, "Done")
ROUTE(COMMAND, POST, "/alerts/{name}/test", "alert test", ALERT_TEST, "Nothing",
      TAKES(ARG(NAME, name)))

/* ---- access ---- */

ROUTE(METHOD, GET, "/session", "user whoami", WHOAMI, "Caller")
ROUTE(LOGIN, POST, "/session", NULL, WEB_LOGIN, "Session",
      NAMED("login", "log in by link, token or password, and get a cookie"))
ROUTE(LOGOUT, DELETE, "/session", NULL, WEB_LOGOUT, "Done|Nothing",
      NAMED("logout", "end this session"))
ROUTE(METHOD, GET, "/users", "user list", USER_LIST, "[User]", TAKES(FILTER(name), FILTER(role)))
ROUTE(METHOD, POST, "/users", "user create", USER_CREATE, "Done")
ROUTE(METHOD, PATCH, "/users/{name}", "user set", USER_SET, "Done")
ROUTE(METHOD, DELETE, "/users/{name}", "user delete", USER_DELETE, "Done")
ROUTE(METHOD, PUT, "/users/{name}/password", "user password", USER_PASSWORD, "Done")
ROUTE(METHOD, POST, "/users/{name}/totp", "user totp", USER_TOTP, "Totp")
ROUTE(METHOD, GET, "/tokens", "token list", TOKEN_LIST, "[Token]",
      TAKES(FILTER(user), FILTER(name)))
ROUTE(METHOD, POST, "/tokens", "token create", TOKEN_CREATE, "NewToken")
ROUTE(METHOD, DELETE, "/tokens/{user}/{name}", "token delete", TOKEN_DELETE, "Done")
ROUTE(METHOD, GET, "/allowed", "allow list", ALLOW_LIST, "[string]")
ROUTE(METHOD, GET, "/audit", "audit", AUDIT, "Audit")
ROUTE(METHOD, GET, "/web", "web status", WEB_SHOW, "Web")

ROUTE(CALL, POST, "/call/{method}", NULL, WHOAMI, "Reply",
      NAMED("call", "call a method of domus-api(7), which needs its own role"), .body = "params",
      TAKES(OWN(NAME, method, true), OWN(OBJECT, params, false)))
ROUTE(DESCRIPTION, GET, "/openapi.json", NULL, WEB_CONFIG, "object",
      NAMED("description", "this description"))
