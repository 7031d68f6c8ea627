/* SPDX-License-Identifier: Apache-2.0
 * The part of method_list.h about HTTPS. Only domus-webd may call a method with the role NONE, and
 * only without a token. */

METHOD(WEB_WAIT, web_wait, "web.wait", NONE,
       "{last}, the number of the newest event; answers when the model is not at `index`, when the "
       "node is current or ceases to be, or at the timeout",
       NEEDS_NUMBER(index, 0, INT64_MAX), NEEDS_NUMBER(timeout_ms, 1, PROTO_WAIT_MAX_MS))
