/* SPDX-License-Identifier: Apache-2.0
 * domus guest install, and what its steps share. Each step returns 0, or the exit code after it has
 * told why. */
#ifndef DOMUS_CLI_INSTALL_H
#define DOMUS_CLI_INSTALL_H

#include "cli/rollback.h"

#include "media/disc.h"
#include "media/iso.h"

#define INSTALL_OPTIONS \
	(OPT(MEDIA) | OPT(IMAGE) | OPT(NETBOOT) | OPT(OS) | OPT(ANSWERS) | OPT(USER) | \
	 OPT(PASSWORD_FILE) | OPT(SSH_KEY) | OPT(HOSTNAME) | OPT(NETWORK_CONFIG) | \
	 OPT(KERNEL_ARGS) | OPT(MEMORY) | OPT(VCPUS) | OPT(DISK_SIZE) | OPT(FORMAT) | OPT(POOL) | \
	 OPT(BRIDGE) | OPT(UEFI) | OPT(TIMEOUT) | OPT(SHA256) | OPT(ON) | OPT(NO_WAIT) | \
	 OPT(DRY_RUN) | OPT(DRIVERS) | OPT(EDITION) | OPT(IP) | OPT(GATEWAY) | OPT(DNS))

/* Ends the name of a seed that holds the addresses of --ip, and so serves no other guest. */
#define INSTALL_IP_SEED "-ip-seed"

cli_fn guest_install;

struct install_source {
	enum cli_option option; /* OPT_MEDIA, OPT_IMAGE, OPT_NETBOOT or OPT_DRIVERS */
	const char *given;
	char *place; /* a URL or an absolute path; NULL: a volume that this program cannot read */
	bool is_volume;
	struct volume_name volume; /* the given one, or the one that an ISO's file becomes */
	struct iso iso;
};

struct install {
	struct cli *cli;
	const char *command; /* begins each error */
	const char *name;
	struct scratch scratch;
	struct install_source source;
	struct install_source drivers; /* its `given` is NULL without --drivers */
	json_t *pools;                 /* as pool.list gives them */
	json_t *bridges;               /* the names of this node's */
	json_t *system;                /* as domus-osinfo gives it */
	json_t *spec;
	bool xen; /* the guest becomes an HVM guest of Xen */

	struct login login;
	struct buf answers, network;   /* the files' content; empty: there is none */
	const struct answers_way *way; /* NULL: a person answers */
	struct disc_layout installer;  /* its kernel is NULL unless the disc boots */

	struct volume_name disk, disc; /* the disc's name is "" if none is needed */
	uint64_t disk_bytes;
	int64_t timeout_s; /* 0: none */
	made_volumes made;
	bool stays; /* the guest exists and keeps its volumes, also after a failure */
};

typedef int install_fn(struct install *in);

/* These steps leave the cluster as it is. */
install_fn install_check_clashes, install_check_name, install_read_answers, install_read_login,
	install_open_scratch, install_find_source, install_find_system, install_settle_answers,
	install_make_spec, install_write_answers, install_write_network, install_make_disc;
/* These change it. */
install_fn install_make_volumes, install_run;
/* Frees all but the volumes. A signal that was held back ends the program here. */
void install_clear(struct install *in);

/* Waits a while for the installed guest's address. @shown is an answer of guest.show, and becomes a newer one. */
void install_await_address(struct install *in, struct reply *shown);
/* The same for its guest agent. Warns if the guest has the port, and no agent there. */
void install_await_agent(struct install *in, struct reply *shown);
void install_tell_login(struct install *in, const json_t *guest);

#define install_error(in, code, fmt, ...) \
	cli_error((in)->cli, code, "%s: " fmt, (in)->command __VA_OPT__(, ) __VA_ARGS__)
/* Tells @err, about @what if that is not NULL. -EINVAL is a fault of usage. */
int install_fail(struct install *in, const char *what, const struct err *err);
/* One line of progress; with --json it goes to the standard error. */
void install_say(struct install *in, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* An order whose answer is of no interest. Takes over @params. */
int install_order(struct install *in, enum method method, json_t *params);
/* Has the agent write @v to @path. */
int install_export(struct install *in, const struct volume_name *v, const char *path);
/* Gives the definition a new uuid. */
void install_set_uuid(json_t *spec);
bool install_is_windows(const struct install *in);
bool install_has_static_ip(const struct install *in);
/* Sets `bridges`, which install_has_bridge() needs. */
int install_find_bridges(struct install *in);
bool install_has_bridge(const struct install *in, const char *name);
/* The folder of a pool of files; NULL for any other. */
const char *install_pool_folder(const struct install *in, const char *pool);

#endif
