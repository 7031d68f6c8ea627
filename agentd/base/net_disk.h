/* SPDX-License-Identifier: Apache-2.0
 * Disks that a server of the network has: exports of NBD servers, and LUNs of iSCSI targets. Their addresses are
 * what QEMU and its tools understand: nbd://HOST:PORT/EXPORT, iscsi://HOST:PORT/TARGET/LUN. If the server wants a secret, it is said behind
 * that where this node has it: "?chap=bob@/etc/domus/pools/san". The secret itself never leaves its file but to QEMU. */
#ifndef DOMUS_BASE_NET_DISK_H
#define DOMUS_BASE_NET_DISK_H

#include "buf.h"

#include <stdint.h>

enum net_kind { NET_NBD, NET_ISCSI };
/* How both ends know each other: not at all; by a password (iSCSI); by certificates or a key in common, and encrypted (NBD). */
enum net_auth { NET_NO_AUTH, NET_CHAP, NET_X509, NET_PSK };

struct net_disk {
	enum net_kind kind;
	char host[254];     /* a name, an IPv4 address, or an IPv6 one without its brackets */
	unsigned port;
	char target[224];   /* iSCSI: its name (iqn.YYYY-MM...); else "" */
	char export_name[64]; /* NBD; else "" */
	unsigned lun;       /* iSCSI */
	enum net_auth auth;
	char user[64];      /* CHAP; else "" */
	char secrets[256];  /* the folder with the files for @auth; else "" */
};

#define NET_DISK_URI_MAX 900

/*
 * A server as people say it: "HOST[:PORT]" of NBD, "HOST[:PORT]/TARGET" of iSCSI. Names and passwords are refused, and so is
 * everything that is no such name: what is taken can stand in a command line. @ret is filled but for its disk.
 */
bool net_server_in(enum net_kind kind, const char *text, struct net_disk *ret);
/* A volume's name becomes one of the server's disks: of NBD an export, of iSCSI "lun0", "lun1" ... False: it cannot. */
bool net_disk_choose(struct net_disk *d, const char *volume);
/* False: the user, or the folder's path, has characters that mean something in an address or to QEMU. */
bool net_disk_secure(struct net_disk *d, enum net_auth auth, const char *user, const char *folder);

void net_disk_uri(const struct net_disk *d, char ret[static NET_DISK_URI_MAX]);
/* The way back: false when @uri is nothing that net_disk_uri has made. */
bool net_disk_in(const char *uri, struct net_disk *ret);
/* "HOST:PORT", with brackets around an IPv6 address. */
void net_disk_portal(const struct net_disk *d, char ret[static NET_DISK_URI_MAX]);

/* What QEMU is told of it, as "file.driver=nbd,file.export=web1"; @id: of its object. The last number is the LUN's. */
void net_disk_options(const struct net_disk *d, const char *id, struct buf *b);
/* The object through which QEMU reads its secrets. False, and nothing, when it has none. */
bool net_disk_object(const struct net_disk *d, const char *id, struct buf *b);

#endif
