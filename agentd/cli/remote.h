/* SPDX-License-Identifier: Apache-2.0
 * domus --host: the whole command runs on a node, by the caller's own ssh. */
#ifndef DOMUS_CLI_REMOTE_H
#define DOMUS_CLI_REMOTE_H

#include "cli.h"

/*
 * As cli_main. But if the first argument is --host, or else @host is neither NULL nor empty, this
 * process becomes ssh to that host. Help is always given here. With --url, or else after a login, it is url_main.
 */
int remote_main(int argc, char **argv, const char *host, const struct cli_io *io);

#endif
