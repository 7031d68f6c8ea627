domus-users(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-users - users, roles, tokens and the audit log

# DESCRIPTION

Users and tokens are kept in the ledger (the replicated cluster database), so they hold on every node. To let the Unix account *anna* run two guests and nothing else:

```
domus guest group web1 shop
domus guest group db1 shop
domus user create anna role=user groups=shop unix=true
```

She can now log in to any node and run *domus guest list*, *start*, *stop*, *console* and so on. Do not add her to the Unix group *domus*, which may do much more.
*domus user whoami* shows one's own rights. A request without the right for it exits with 8.

# ROLES

Each role includes the ones before it. *domus-api*(7) gives the role of every method.

*viewer*
	Lists and shows guests, nodes, storage, backups, tasks, events and load. It does not see a guest's kernel command line.

*user*
	Starts, stops, pauses, resumes, reboots and resets guests, and uses their console, screen and keyboard. *--force* and *--on* need an operator.

*operator*
	Creates, changes, clones, migrates, backs up, restores and deletes guests, volumes and templates. It sets rules, and drains and fences nodes.

*admin*
	Manages users, tokens and groups, and reads the audit log. It runs *node confirm-off*, *remove* and *replace*, *cluster leave*, *timing* and *update*, *guard*, *disarm*, *fence tune*, *fence remove*, *alert set* and *alert remove*.

Root may do everything. A member of the Unix group *domus* is an operator who may also run *node confirm-off*, *remove* and *replace*, *cluster init*, *join*, *leave* and *timing*, *guard* and *disarm*.
A node without quorum hears of no revocation, so there a user of the ledger can only read.

# WHAT ONLY ROOT MAY DO

No role equals root on a host. Only root creates pools, manages repositories, adopts volumes, exports images and sites, exports, imports or forces the ledger, sets fence devices, adds and removes PCI devices, turns the web on, restores a cluster, and gives a guest a *kernel* of the host.
A restore, clone, import or *apply* by anyone else is refused as a whole if it needs one of these.

Others name no path on a host. They use these instead:

- Repositories, by name, for backups and restores.
- Volumes, as images and ISOs for *guest install*.
- A file that they can read themselves, which *domus* then uploads to the agent.
- URLs that begin with a prefix that root has allowed, for images and webhooks; and allowed programs, for alerts.

```
domus allow add https://cloud.debian.org/images/
domus allow add /usr/local/sbin/page-me
```

The node fetches such a URL with its own netrc, and follows the server's redirects.

# UPLOADS

An upload belongs to its user, and is on one node, below _/var/lib/domus/uploads_. For more room, mount a file system there or make that path a symbolic link.
Uploads leave 1 GiB of their file system free, or a tenth of a small one. A user has up to 64 on a node. One is deleted a day after its last write; *domus* deletes its own after the import, if it can still reach the node.

# GROUPS

A guest belongs to at most one group, which only an admin sets. A group exists as soon as something names it, and has nothing to do with Unix groups, facts or the groups of *domus-rules*(5).
It follows a guest through a rename and a restore in place. A clone, a template's instance and a guest that is restored after its deletion have none.

A viewer or a user can be limited to groups. For it no other guest exists, and *status*, *why*, plans, nodes, storage and backups are refused.
It sees its guests' events from the time when they joined the group or were last renamed, and their failures, last migration and load from when they joined it. A reason may name a node, or another guest that a rule mentions.
The console of a guest on another node needs *ssh* to that node, or *--url*.
When a user loses the right to a guest, its *guest console* or *guest vnc* is disconnected, says so, and exits with 8.

# TOKENS

A token is a credential for a program, or for a user without a Unix account. It is shown once; the ledger has only its SHA-256.

```
domus user create backups role=operator
domus token create backups/nightly expires=365d >token
DOMUS_TOKEN_FILE=token domus backup create web1
```

*DOMUS_TOKEN* holds a token itself, and *DOMUS_TOKEN_FILE* names a file with one. Any Unix account on a node can use it. The request then has the token's rights and no others, also if root runs it.

A token has its user's role and groups unless you give it less, and never more than its user has now. It expires after 90 days, or after *expires=*, which is at most 3650d.
Users manage their own tokens, but only an admin's token can create another one. Deleting a token or its user takes effect with the next request, also in a running task, and cuts its consoles.

A cluster has up to 1,024 users and 4,096 tokens, and a user up to 32 tokens. An account has up to 16 connections and 500 requests a second on a node; root has connections of its own.
*ledger export* includes users, tokens and groups. A site directory and *cluster restore* do not, so create them again after a disaster.

# PASSWORDS AND SESSIONS

For the web a user can have a password and a second factor: *domus user password* and *domus user totp*. A login there gives a session, which works like a token; see *domus-web*(7).
A session from a password or a link has its user's rights, and can create that user's tokens.

# AUDIT LOG

*domus audit* shows who requested what, when, on which node, from where, with which credential and with which outcome.

```
domus audit --since 18:00 --until 06:00
domus audit --guest web1 --user anna
domus audit --refused --since 7d
```

It has each request that changes something, opens a console or reads the users or this log, each refusal for lack of rights, and each login of a user or token. What the cluster does by itself is in *domus events*.
The outcome is *ok* if the request was accepted, *unknown* if the caller left first, or else a code of *domus-api*(7).

The credential is *root*, *group* (the Unix group domus), *unix*, *token* with its name, or *session*. A login to the web has *password*, *link* or *token*, and a bad console ticket has *none*. For root the record has *SUDO_USER*. FROM is the client's address in *SSH_CONNECTION*. The caller's environment supplies both, so they are its own word.
A record has names, numbers and paths, but no definition, URL, fence parameter, key, password or token. A login with an unknown name is recorded as the account of *domus-webd*(8), since that name may be a password.

The same login, refusal, screenshot or keyboard input is recorded once in ten minutes, except for logins to the web. A node records up to 120 refusals a minute, and counts the rest.

Each node keeps its own records, and copies of those that it has heard from the others, in _/var/lib/domus/audit_ for 90 days. They also go to its journal, after "audit:".
The files take up to 16 MiB for each user and day, and stop when less than 128 MiB is free; *status* then shows an alarm. Root on a node can change that node's files, and a damaged line is skipped without notice.
To check a node's records, compare *audit --node* there with the same command on another node, which adds its copies.
_index.db_ in that directory speeds up searches. It is rebuilt if it is damaged or deleted.
While its disk hangs, a node holds 4 MiB of records. It drops further ones, with an alarm, and logs their number.
An agent that is killed loses its last two seconds of records from its own files; its journal and the other nodes get them at once.

# SEE ALSO

*domus*(8), *domus-api*(7), *domus-events*(7), *domus-task*(7), *domus-web*(7)
