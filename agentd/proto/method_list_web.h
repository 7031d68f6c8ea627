/* SPDX-License-Identifier: Apache-2.0
 * The part of method_list.h about HTTPS. Only domus-webd may call a method with the role NONE, and
 * only without a token. */

METHOD(WEB_WAIT, web_wait, "web.wait", NONE,
       "{last}, the number of the newest event; answers when the model is not at `index`, when the "
       "node is current or ceases to be, or at the timeout",
       NEEDS_NUMBER(index, 0, INT64_MAX), NEEDS_NUMBER(timeout_ms, 1, PROTO_WAIT_MAX_MS))
METHOD(WEB_SYNC, web_sync, "web.sync", NONE,
       "likewise; answers when this node has all that was acknowledged before")
METHOD(WEB_CONFIG, web_config, "web.config", NONE,
       "{revision, on, port, proxies, node, nodes:[{name, peer_name, addresses}], authority, "
       "certificate, key, own}, where own is null or {certificate, key}. Only {revision} if that "
       "is `known`, and {revision, on} while it is off",
       MAY_AS(TEXT, "known", digest))
METHOD(WEB_SHOW, web_show, "web.show", READ,
       "{on, port, names, proxies, node, nodes, alarms, authority, certificate, own}; the last "
       "three are null or {pem, fingerprint, expires_us}")
METHOD(WEB_ON, web_on, "web.on", ROOT,
       "see domus-web(7); what is not given stays. names, proxies: by commas, or none",
       MAY_NUMBER_AS("port", size, 1, 65535), MAY(TEXT, names), MAY(TEXT, proxies),
       MAY_AS(BOOL, "new_authority", force), KEY)
METHOD(WEB_OFF, web_off, "web.off", ROOT, "also ends all sessions", KEY)
METHOD(WEB_CERTIFICATE, web_certificate, "web.certificate", ROOT,
       "installs one's own, in PEM; without parameters it removes that",
       MAY_AS(OBJECT_OR_TEXT, "certificate", text), MAY_AS(OBJECT_OR_TEXT, "key", data), KEY)
METHOD(WEB_LINK, web_link, "web.link", ROOT,
       "{secret, user, expires_us} of a login link; without a name it is for an admin, who is "
       "created if there is none",
       MAY(NAME, name))

METHOD(WEB_LOGIN, web_login, "web.login", NONE,
       "{secret, user, role, groups, expires_us} of a new session, whose secret works as a token "
       "does. It takes a link's secret, a token's, or user, password and TOTP code",
       MAY(TEXT, link), MAY(TEXT, secret), MAY(TEXT, user), MAY(TEXT, password), MAY(TEXT, code))
METHOD(WEB_LOGOUT, web_logout, "web.logout", OWN, "ends the caller's session")
METHOD(USER_PASSWORD, user_password, "user.password", OWN,
       "sets or removes the password, or leaves it to PAM (only for root), and ends the user's "
       "sessions. Only an admin may name another user or omit an old password",
       MAY(NAME, name), MAY(TEXT, password), MAY(TEXT, old_password), MAY(BOOL, pam),
       MAY(BOOL, remove))
METHOD(USER_TOTP, user_totp, "user.totp", OWN,
       "{index, name, secret, uri}: a new TOTP secret, which is told only now; with remove both "
       "are null. The rights are as for user.password",
       MAY(NAME, name), MAY(TEXT, old_password), MAY(BOOL, remove))

METHOD(CONSOLE_TICKET, console_ticket, "console.ticket", USE,
       "{ticket, node, expires_us}, for one use within 30 s; open: vnc, or serial0 to serial3. It "
       "needs a token or a session",
       NEEDS(NAME, name), NEEDS_AS(NAME, "open", kind))
METHOD(CONSOLE_REDEEM, console_redeem, "console.redeem", NONE,
       "{here, node}. On the guest's node it uses the ticket up, and the open console comes with "
       "the reply",
       NEEDS_AS(TEXT, "ticket", secret))
