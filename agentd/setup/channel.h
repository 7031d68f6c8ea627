/* SPDX-License-Identifier: Apache-2.0
 * The connection between a member and a newcomer: JSON messages in TLS 1.3. The token's secret is the
 * pre-shared key, so a handshake proves both hosts. All calls block, each for a limited time. */
#ifndef DOMUS_SETUP_CHANNEL_H
#define DOMUS_SETUP_CHANNEL_H

#include "system.h"

#include <openssl/ssl.h>

#define CHANNEL_PORT "61100" /* next to those of migrations */

/* As a text: ADDRESS_SECRET, the secret in 64 hexadecimal digits. */
struct token {
	const char *address;
	unsigned char secret[32];
};

int token_parse(const char *text, struct token *ret, struct err *ret_err); /* -EINVAL */
const char *token_text(const struct token *t);

/* The listening socket at the token's address, or -EIO. */
int channel_listen(const struct token *t, struct err *ret_err);
/* Both return NULL on failure. @t outlives the channel, which SSL_free closes. */
SSL *channel_accept(int connected_fd, const struct token *t); /* takes the descriptor */
SSL *channel_connect(const struct token *t, struct err *ret_err);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SSL, SSL_free)

bool channel_send(SSL *channel, json_t *message); /* takes @message */
/* The caller's; NULL: the connection has ended, or no JSON of at most 256 KiB came in time. */
json_t *channel_receive(SSL *channel, int seconds);

#endif
