/* SPDX-License-Identifier: Apache-2.0
 * Serial numbers of an iSCSI target's disks. */
#include "iscsi/luns.h"

#include "base/mem.h"

#include <errno.h>
#include <inttypes.h>
#include <iscsi/iscsi.h>
#include <iscsi/scsi-lowlevel.h>
#include <stdlib.h>
#include <string.h>

#define INITIATOR \
	"iqn.2008-11.org.linux-kvm" /* as QEMU's tools call themselves: the server may let in nobody else */
#define WAIT_S   5
#define LUNS_MAX 64
#define ANSWER   4096

/* tgt and FreeBSD's ctld number the disks of each server alike, unless they are told otherwise. */
static const struct {
	const char *vendor, *serial;
} alike[] = { { "IET", "beaf" }, { "FREEBSD", "MYSERIAL" } };

static const char *without_blanks(const char *text, size_t *ret_len)
{
	size_t len;

	text += strspn(text, " ");
	len = strlen(text);
	while (len && text[len - 1] == ' ')
		len--;
	*ret_len = len;
	return text;
}

/* FNV-1a */
static uint64_t add_text(uint64_t sum, const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		sum = (sum ^ (unsigned char)text[i]) * UINT64_C(0x100000001b3);
	return (sum ^ '\n') * UINT64_C(0x100000001b3);
}

bool luns_identity(const char *vendor, const char *serial, char ret[static 17])
{
	size_t vendor_len, len;
	uint64_t sum = UINT64_C(0xcbf29ce484222325);

	vendor = without_blanks(vendor, &vendor_len);
	serial = without_blanks(serial, &len);
	if (!len)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(alike); i++)
		if (!strncmp(vendor, alike[i].vendor, strlen(alike[i].vendor)) &&
		    !strncmp(serial, alike[i].serial, strlen(alike[i].serial)))
			return false;
	sum = add_text(add_text(sum, vendor, vendor_len), serial, len);
	snprintf(ret, 17, "%016" PRIx64, sum);
	return true;
}

static int use_password(struct iscsi_context *c, const struct net_disk *server, struct err *ret_err)
{
	char path[sizeof(server->secrets) + 16], password[256];
	FILE *in;
	size_t n;

	if (server->auth != NET_CHAP)
		return 0;
	snprintf(path, sizeof(path), "%s/password", server->secrets);
	in = fopen(path, "re");
	n = in ? fread(password, 1, sizeof(password) - 1, in) : 0;
	password[n] = '\0';
	if (in)
		fclose(in);
	if (n)
		iscsi_set_initiator_username_pwd(c, server->user, password);
	explicit_bzero(password, sizeof(password));
	return n ? 0 : err_set(ret_err, -EACCES, "%s: cannot be read", path);
}

/* A page of what the disk says about itself, or its first word (@page 0). To be freed with the task. */
static void *inquire(struct iscsi_context *c, int lun, int page, struct scsi_task **ret_task)
{
	*ret_task = iscsi_inquiry_sync(c, lun, page != 0, page, 255);
	return *ret_task && (*ret_task)->status == SCSI_STATUS_GOOD
		       ? scsi_datain_unmarshall(*ret_task)
		       : NULL;
}

static void print_lun(struct iscsi_context *c, int lun, FILE *out)
{
	struct scsi_task *first, *second;
	const struct scsi_inquiry_standard *disk = inquire(c, lun, 0, &first);
	const struct scsi_inquiry_unit_serial_number *serial =
		inquire(c, lun, SCSI_INQUIRY_PAGECODE_UNIT_SERIAL_NUMBER, &second);
	char identity[17];

	if (disk && disk->device_type == SCSI_INQUIRY_PERIPHERAL_DEVICE_TYPE_DIRECT_ACCESS &&
	    serial && serial->usn &&
	    luns_identity(disk->vendor_identification, serial->usn, identity))
		fprintf(out, "%s\n", identity);
	if (first)
		scsi_free_scsi_task(first);
	if (second)
		scsi_free_scsi_task(second);
}

static int print_all(struct iscsi_context *c, FILE *out, struct err *ret_err)
{
	struct scsi_task *task = iscsi_reportluns_sync(c, 0, ANSWER);
	const struct scsi_reportluns_list *list =
		task && task->status == SCSI_STATUS_GOOD ? scsi_datain_unmarshall(task) : NULL;

	for (uint32_t i = 0; list && i < list->num && i < LUNS_MAX; i++)
		print_lun(c, list->luns[i], out);
	if (task)
		scsi_free_scsi_task(task);
	return list ? 0
		    : err_set(ret_err, -EIO, "it does not say which disks it has: %s",
			      iscsi_get_error(c));
}

int luns_print(const struct net_disk *server, FILE *out, struct err *ret_err)
{
	struct iscsi_context *c = iscsi_create_context(INITIATOR);
	char portal[NET_DISK_URI_MAX];
	int r;

	if (!c)
		return err_set(ret_err, -ENOMEM, "no memory");
	net_disk_portal(server, portal);
	iscsi_set_targetname(c, server->target);
	iscsi_set_session_type(c, ISCSI_SESSION_NORMAL);
	iscsi_set_header_digest(c, ISCSI_HEADER_DIGEST_NONE_CRC32C);
	iscsi_set_timeout(c, WAIT_S);
	iscsi_set_noautoreconnect(c, 1);
	r = use_password(c, server, ret_err);
	if (r == 0 && iscsi_full_connect_sync(c, portal, -1) != 0)
		r = err_set(ret_err, -EIO, "%s", iscsi_get_error(c));
	if (r == 0)
		r = print_all(c, out, ret_err);
	iscsi_destroy_context(c);
	return r;
}
