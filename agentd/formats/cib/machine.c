/* SPDX-License-Identifier: Apache-2.0
 * Takes name, sizes, cards and disks from libvirt's domain XML or from an xl.cfg. */
#include "import_priv.h"

#include "base/saved.h"

#include <sys/stat.h>

#define FILE_MAX_MIB 1
#define BLANKS       " \t\r\n"

/* Rounds up; -1 for an unknown unit. */
static int64_t mib_of(const xmlNode *memory)
{
	static const struct {
		const char *names;
		int64_t bytes;
	} sizes[] = {
		{ "b bytes", 1 },     { "KB", 1000 },          { "k KiB", 1 << 10 },
		{ "MB", 1000000 },    { "M MiB", 1 << 20 },    { "GB", 1000000000 },
		{ "G GiB", 1 << 30 }, { "TB", 1000000000000 }, { "T TiB", 1LL << 40 },
	};
	const char *unit = xml_attr(memory, "unit");
	int64_t n = value_number(xml_text(memory)), bytes;

	for (size_t i = 0; n > 0 && i < ARRAY_SIZE(sizes); i++)
		if (value_in(*unit ? unit : "KiB", sizes[i].names) &&
		    !__builtin_mul_overflow(n, sizes[i].bytes, &bytes))
			return (bytes - 1) / (1 << 20) + 1;
	return memory ? -1 : 0;
}

static const char *part_of(struct import *im, xmlNode *e, const char *child, const char *name)
{
	return report_text(im, "%s", xml_attr(xml_child(e, child), name));
}

static void read_domain(struct import *im, xmlNode *domain, struct machine *out)
{
	xmlNode *devices = xml_child(domain, "devices"), *vcpu = xml_child(domain, "vcpu");
	const char *current = xml_attr(vcpu, "current");

	out->name = report_text(im, "%s", xml_text(xml_child(domain, "name")));
	out->memory_mib = mib_of(xml_child(domain, "memory"));
	out->vcpus = vcpu ? value_number(*current ? current : xml_text(vcpu)) : 0;
	for (XML_EACH(e, devices, "interface"))
		vec_push(&out->nics, (struct machine_nic){ part_of(im, e, "source", "bridge"),
							   part_of(im, e, "mac", "address") });
	for (XML_EACH(e, devices, "disk")) {
		const char *path = part_of(im, e, "source",
					   value_in(xml_attr(e, "type"), "block") ? "dev" : "file");
		bool removable = value_in(xml_attr(e, "device"), "cdrom floppy");

		vec_push(&out->disks, (struct machine_disk){ removable ? "" : path,
							     xml_child(e, "readonly") != NULL });
	}
}

/* Cuts the next field off a list with commas; NULL at its end. */
static const char *next_field(struct import *im, const char **rest)
{
	const char *start = *rest + strspn(*rest, ", \t");
	size_t n = strcspn(start, ",");

	*rest = start + n;
	while (n && start[n - 1] == ' ')
		n--;
	return n ? report_text(im, "%.*s", (int)n, start) : NULL;
}

static void add_xl_nic(struct import *im, const char *text, struct machine *out)
{
	struct machine_nic nic = { "", "" };

	for (const char *field; (field = next_field(im, &text));)
		if (!strncmp(field, "bridge=", 7))
			nic.bridge = field + 7;
		else if (!strncmp(field, "mac=", 4))
			nic.mac = field + 4;
	vec_push(&out->nics, nic);
}

static void add_xl_disk(struct import *im, const char *text, struct machine *out)
{
	struct machine_disk disk = { "", false };
	bool removable = false;

	for (const char *field; (field = next_field(im, &text));) {
		const char *path = strchr(field, '/');

		if (path && path[1] != '/' && strncmp(field, "script=", 7) &&
		    (path == field || strchr(":=", path[-1])))
			disk.path = path;
		disk.readonly |= value_in(field, "r ro access=r access=ro");
		removable |= !path && strstr(field, "cdrom");
	}
	if (removable)
		disk.path = "";
	vec_push(&out->disks, disk);
}

static void set_xl(struct import *im, const char *key, const char *value, struct machine *out)
{
	if (!strcmp(key, "name"))
		out->name = value;
	else if (!strcmp(key, "memory"))
		out->memory_mib = value_number(value);
	else if (!strcmp(key, "vcpus"))
		out->vcpus = value_number(value);
	else if (!strcmp(key, "vif"))
		add_xl_nic(im, value, out);
	else if (!strcmp(key, "disk"))
		add_xl_disk(im, value, out);
}

/* A word before "=" is a key; each other word or string is a value of the last key. */
static int read_xl(struct import *im, const char *p, struct machine *out, struct err *ret_err)
{
	const char *key = "";

	while (*(p += strspn(p, BLANKS "[],;="))) {
		bool quoted = *p == '"' || *p == '\'';
		const char *end = quoted ? strchrnul(p + 1, *p) : p + strcspn(p, BLANKS "[],;=#");
		const char *word = report_text(im, "%.*s", (int)(end - p - quoted), p + quoted);

		if (*p == '#') {
			end = strchrnul(p, '\n');
		} else if (!quoted && end[strspn(end, " \t")] == '=') {
			key = word;
			if (!strcmp(key, "vif"))
				vec_clear(&out->nics);
			if (!strcmp(key, "disk"))
				vec_clear(&out->disks);
		} else if (quoted ? *end != '\0'
				  : value_number(word) >= 0 ||
					    !value_in(key, "name memory vcpus vif disk")) {
			set_xl(im, key, word, out);
		} else {
			return err_set(ret_err, -EINVAL,
				       "a value is neither a number nor a string");
		}
		p = end + quoted;
	}
	return *key ? 0 : err_set(ret_err, -EINVAL, "the file is neither domain XML nor an xl.cfg");
}

static int read_file(struct import *im, const char *path, struct machine *out, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct stat st;
	xmlDoc *doc;
	int rc = 0;

	if (!*path)
		return err_set(ret_err, -EINVAL, "the resource names no file");
	if (*path != '/' || (stat(path, &st) == 0 && !S_ISREG(st.st_mode)))
		return err_set(ret_err, -EINVAL, "that is no absolute path of a plain file");
	if (xml_read_file(path, FILE_MAX_MIB, &text, ret_err) < 0 ||
	    saved_clean(&text, ret_err) < 0)
		return -EINVAL;
	if (buf_cstr(&text)[strspn(buf_cstr(&text), BLANKS)] != '<')
		return read_xl(im, buf_cstr(&text), out, ret_err);
	if (xml_parse(&text, &doc, ret_err) < 0)
		return -EINVAL;
	if (xml_is(xmlDocGetRootElement(doc), "domain"))
		read_domain(im, xmlDocGetRootElement(doc), out);
	else
		rc = err_set(ret_err, -EINVAL, "the file describes no domain");
	xmlFreeDoc(doc);
	return rc;
}

void machine_read(struct import *im, xmlNode *primitive, const char *path, struct machine *out)
{
	struct err err;

	if (read_file(im, path, out, &err) == 0) {
		report_difference(im, primitive,
				  "only name, memory, processors, bridges, MACs and disks come "
				  "from %s: compare firmware, kernel, VLANs and devices yourself",
				  path);
		return;
	}
	vec_free(&out->nics);
	vec_free(&out->disks);
	*out = (struct machine){ 0 };
	report_difference(im, primitive, "the definition lacks disks and network cards: %s%s%s",
			  path, *path ? ": " : "", err.text);
}
