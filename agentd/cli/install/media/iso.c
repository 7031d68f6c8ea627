/* SPDX-License-Identifier: Apache-2.0
 * The volume descriptor of ECMA-119, and El Torito's boot catalogue. */
#include "iso.h"

#include "base/buf.h"
#include "base/mem.h"

#include <fcntl.h>
#include <inttypes.h>
#include <openssl/sha.h>
#include <string.h>
#include <unistd.h>

#define SECTOR       2048
#define HEAD         (1024 * 1024)
#define PRIMARY      (16 * SECTOR)
#define BOOT_RECORD  (17 * SECTOR)
#define SIZE_AT      (PRIMARY + 80)
#define CATALOGUE_AT (BOOT_RECORD + 71)
#define ENTRY        32

enum { VALIDATION = 0x01, BOOTABLE = 0x88, SECTION = 0x90, LAST_SECTION = 0x91 };
enum { PLATFORM_BIOS = 0x00, PLATFORM_UEFI = 0xef };

/* A number of sectors, as bytes. */
static int64_t sectors_at(const uint8_t *b)
{
	return (b[0] | b[1] << 8 | b[2] << 16 | (int64_t)b[3] << 24) * SECTOR;
}

static void read_catalogue(int fd, const uint8_t *head, struct iso *iso)
{
	static const char magic[] = "\0CD001\1EL TORITO SPECIFICATION";
	uint8_t list[SECTOR], platform = PLATFORM_BIOS;

	if (memcmp(head + BOOT_RECORD, magic, sizeof(magic) - 1) ||
	    pread(fd, list, SECTOR, sectors_at(head + CATALOGUE_AT)) != SECTOR)
		return;
	for (const uint8_t *e = list; e < list + SECTOR; e += ENTRY) {
		if (*e == VALIDATION || *e == SECTION || *e == LAST_SECTION)
			platform = e[1];
		iso->bios |= *e == BOOTABLE && platform == PLATFORM_BIOS;
		iso->uefi |= *e == BOOTABLE && platform == PLATFORM_UEFI;
	}
}

static int read_head(int fd, struct iso *ret, struct err *ret_err)
{
	_cleanup_(mem_freep) uint8_t *head = mem_alloc0(HEAD);
	_cleanup_(buf_free) struct buf mark = { 0 };
	int64_t size = lseek(fd, 0, SEEK_END);
	uint8_t sum[SHA256_DIGEST_LENGTH];

	if (pread(fd, head, HEAD, 0) < 0)
		return err_set(ret_err, -EINVAL, "%s", strerror(errno));
	if (memcmp(head + PRIMARY, "\1CD001", 6))
		return err_set(ret_err, -EINVAL,
			       "it is not an ISO; download it again or unpack it, and use --image "
			       "for a disk image");
	if (size < sectors_at(head + SIZE_AT))
		return err_set(ret_err, -EINVAL,
			       "it is truncated at %" PRIi64 " of %" PRIi64
			       " bytes; download it again",
			       size, sectors_at(head + SIZE_AT));
	*ret = (struct iso){ 0 };
	read_catalogue(fd, head, ret);
	buf_hex(&mark, SHA256(head, HEAD, sum), sizeof(ret->mark) / 2);
	return STRCPY(ret->mark, mark.data);
}

int iso_read(const char *path, struct iso *ret, struct err *ret_err)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK), rc;

	if (fd < 0)
		return err_set(ret_err, -EINVAL, "%s", strerror(errno));
	rc = read_head(fd, ret, ret_err);
	close(fd);
	return rc;
}
