domus-web(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-web - access by HTTPS: turning it on, certificates and logins

# DESCRIPTION

Install the package *domus-web* on every node, and run on one of them, as root:

```
domus web on
```

It prints the address, the certificate's fingerprint and a link that logs you in once. The setting is in the ledger (the replicated cluster database).
*domus-webd*(8) always runs, and listens only while the setting is on. The nodes must reach each other at that port, for the consoles of each other's guests.

*names=* lists the host names and addresses by which clients reach the cluster. The first one appears in links.
*proxies=* lists the addresses of reverse proxies, whose word about a client's address is believed. Without it all their clients share one limit on failed logins.

# CERTIFICATES

The first *web on* creates the cluster's certificate authority (EC P-256, for ten years). Its key is in the ledger, so only root can read it. To let a client trust all nodes:

```
domus web authority >domus-ca.pem
curl --cacert domus-ca.pem https://n1:8443/...
```

A client that trusts this authority trusts root on the nodes for any name, so prefer to give it to single programs.

Each agent issues its node's certificate, for a year, and keeps it in _/var/lib/domus/certificate.json_. It names the node, the cluster, *names=*, the host's full name and addresses, localhost, and node-_ID_.domus.internal.
The agent renews it 60 days before it expires, when *names=* changes, and within ten minutes when the host gets a new name or address.

To use your own certificate on all nodes, without a restart:

```
domus web certificate fullchain.pem privkey.pem
domus web on names=vm.example.org
```

The first file may hold intermediate certificates, up to 16 KiB in all, and both may be the same file. The key must have no passphrase. Run the first command again after each renewal, as from an ACME client's hook.

*domus status* shows an alarm 21 days before your certificate expires, and 180 days before the authority does. *domus web on authority=new* replaces the authority, and clients must then fetch the new one.
Do that also when a host or an export of the ledger has fallen into other hands.

# LOGINS

A login gives a session, which works like a token (*domus-users*(7)) on every node. There are three ways:

*Link*
	Root prints one with *domus web login* [_USER_]. It works once, within 15 minutes, and needs no code.

*Token*
	The session has only that token's rights.

*Password*
	*domus user password* _USER_ sets it: from 8 characters to 255 bytes. The ledger has its *crypt*(5) hash.
	After *domus user password* _USER_ *pam*, which only root may run, each node checks the account of that name by _/etc/pam.d/domus_ instead.

After *domus user totp* _USER_ a password login also needs the six digits of an authenticator app. Each code works once, and the clocks may differ by 30 s. To show the secret as a QR code:

```
domus user totp anna | qrencode -t utf8
```

Users change their own password and TOTP secret with the present password, and an admin changes anyone's without it. Only an admin's token can set a first password or change TOTP.

A session ends after 12 hours, at its logout, with its user or its token, when its user's password changes, and at *web off*. That cuts its consoles, and refuses the further requests of its tasks.

On a node without quorum only a password logs in. That session can only read, only on that node, and for an hour or until the agent restarts. Such a node knows nothing of newer passwords, nor of codes that were used elsewhere.

# LIMITS

[[ *what*
:[ *limit*
|  failed logins of a user name, on each node
:  10, then one a minute
|  failed logins from an address or IPv6 /64, on each node
:  30, then one in 10 s
|  password logins that a node checks at once
:  4
|  sessions of a user or of a token
:  16; the oldest ends
|  sessions in a cluster
:  4,096
|  unused console tickets, which last 30 s
:  32 a user, 1,024 in all

Someone who keeps guessing a user's password also blocks that user's password logins. Links, tokens and sessions still work. *domus audit --refused* shows the guesses.

*ledger export* includes the settings, keys, password hashes and TOTP secrets. A site directory and *cluster restore* do not.

# SEE ALSO

*domus*(8), *domus-users*(7), *domus-webd*(8)
