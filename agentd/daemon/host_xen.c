/* SPDX-License-Identifier: Apache-2.0
 * What Debian's service xendomains would do on this host. */
#include "host.h"

#include "base/mem.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static bool is_masked(void)
{
	struct stat st;

	return stat("/etc/systemd/system/xendomains.service", &st) == 0 && S_ISCHR(st.st_mode);
}

/* A shell reads the file, so the last assignment counts. */
static bool saves(void)
{
	FILE *file = fopen("/etc/default/xendomains", "re");
	static const char key[] = "XENDOMAINS_SAVE=";
	bool has_directory = false;
	char line[256];

	while (file && fgets(line, sizeof(line), file))
		if (!strncmp(line, key, strlen(key)))
			has_directory =
				line[strlen(key) + strspn(line + strlen(key), "\"'")] == '/';
	if (file)
		fclose(file);
	return has_directory;
}

void host_look_at_xen(struct host_facts *ret)
{
	glob_t files = { 0 };

	if (is_masked())
		return;
	ret->xen_saves = saves();
	glob("{/etc/xen/auto,/var/lib/xen/save}/*", GLOB_BRACE, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		size_t len = strlen(ret->xen_starts);

		snprintf(ret->xen_starts + len, sizeof(ret->xen_starts) - len, "%s\n",
			 files.gl_pathv[i]);
	}
	globfree(&files);
}
