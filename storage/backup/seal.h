/* SPDX-License-Identifier: Apache-2.0
 * Encryption by a passphrase: scrypt, then AES-256-GCM. Keys, salts and sealed texts are in hex. */
#ifndef DOMUS_BACKUP_SEAL_H
#define DOMUS_BACKUP_SEAL_H

#define SEAL_KEY_SIZE  65
#define SEAL_SALT_SIZE 33

bool seal_new_salt(char ret[static SEAL_SALT_SIZE]);
/* Blocks for a few tenths of a second, and takes 128 MiB. False: @salt is none, or memory is short. */
bool seal_derive(const char *passphrase, const char *salt, char ret[static SEAL_KEY_SIZE]);

/* Encrypts @secret, and authenticates it together with @plain. A new string, or NULL. */
char *seal_close(const char *key, const char *plain, const char *secret);
/* The secret as a new string. NULL: the key is wrong, or @plain or @sealed was changed. */
char *seal_open(const char *key, const char *plain, const char *sealed);

#endif
