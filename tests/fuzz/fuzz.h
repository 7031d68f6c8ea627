/* SPDX-License-Identifier: Apache-2.0
 * What is fuzzed: functions that take any bytes and abort if a promise is broken. */
#ifndef DOMUS_TESTS_FUZZ_H
#define DOMUS_TESTS_FUZZ_H

#include <stddef.h>

/*
 * The policy language. What can be read is printed, and read as the same again; what is wrong is told with a place in the text;
 * checking and the windows come to an end.
 */
void fuzz_rules(const char *text, size_t len);

/* Disk images' first bytes, and what qemu-img, tar and find say. What is taken is within its limits. */
void fuzz_storage(const char *text, size_t len);
/* A part of it: what lvm reports. A volume that can be read is covered by its pieces; what cannot is told why. */
void fuzz_lvm(const char *text, size_t len);
/* Another part: NBD requests to a backup's writer. Its file never outgrows the disk. */
void fuzz_nbd(const char *text, size_t len);

/*
 * By the first byte: a guest agent's answers, another node's entry about a guest, a guest's frame, or requests to the history.
 * What is taken can be sent on and shown as JSON.
 */
void fuzz_load(const char *text, size_t len);

/*
 * "VERB PATH KEY=VALUE...", a header's value and a body, each after a line's end. No value becomes an option of a command, no
 * secret has a character that ends a header, and no text adds a line to the metrics.
 */
void fuzz_web(const char *text, size_t len);

#endif
