/* SPDX-License-Identifier: Apache-2.0
 * The transports, for client_connect. */
#ifndef DOMUS_CLIENT_STREAM_H
#define DOMUS_CLIENT_STREAM_H

#include "client.h"

/* False: no agent listens there. Blocks. */
bool stream_connect(const char *service, struct client *ret);
/* As client_connect, by libqb alone. */
enum reply_code qb_connect(const char *service, struct client *ret, struct err *ret_err);

#endif
