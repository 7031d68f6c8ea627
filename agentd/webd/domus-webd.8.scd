domus-webd(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-webd - the HTTPS server of a Domus node

# SYNOPSIS

*domus-webd* [*--socket* _SUFFIX_]

# DESCRIPTION

*domus-webd* serves the web console, the REST API, event streams, consoles, metrics and Redfish. _/usr/share/doc/domus/docs/api.md_ and _console.md_ introduce them, and _/api/v1/openapi.json_ describes each route.
It listens on all addresses while *domus web on* holds, and gets its port and certificates from the agent; see *domus-web*(7). It has no files.

It runs as the account *domus-web*, which has no role. The agent checks the credential of each request. A read is cached for one credential and one ledger index, and for at most a second.
A restart ends streams and consoles, and no write or task. For the console of a guest on another node it connects to that node's *domus-webd*, at its ring address.

Where a route is a subcommand of *domus*(8), the agent runs that in a jail: with a user id of its own, without network, and with no files but the host's programs, the request's texts and the caller's uploads.

*--socket* _SUFFIX_
	Serves the agent that was started with this option.

# LIMITS

[[ *What*
:[ *Limit*
:[ *Beyond it*
|  TLS handshake and head
:  10 s, 16 KiB
:  408; 414 or 431
|  JSON body
:  10 s, 128 KiB, 14 levels
:  408; 413; 400
|  upload
:  64 KiB in 30 s
:  408
|  a client that does not read
:  30 s, and 120 s for an answer
:  closed
|  idle connection
:  75 s
:  closed
|  connections of one address
:  256; none for a listed proxy
:  429, then closed
|  all connections
:  1,536
:  an idle one is closed
|  reads, or writes, of one user
:  32 at once, 256 waiting for 35 s
:  429
|  consoles of one address
:  32 on a node
:  429 after 35 s
|  subcommands on a node
:  48, and 32 of one user
:  409
|  backups whose files a node reads
:  2, with 8 requests each
:  409

The agent gives all requests over HTTPS together 500 turns a second, and a fifth of its time; the rest wait. A request that is not valid HTTP gets an error in HTML.

# SEE ALSO

*domus-web*(7), *domus-users*(7), *domus-api*(7)
