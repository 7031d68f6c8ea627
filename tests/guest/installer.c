/* SPDX-License-Identifier: Apache-2.0
 * The installer on the tests' ISO. It writes a system to the disk, and behind it the kernel's
 * arguments and the answers. Then it reboots; with lab=wait it first asks on its console. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NOTES_AT (48 << 20) /* as in tests/lab/installkit.py */

static void load_modules(void)
{
	FILE *list = fopen("/modules/order", "re");
	char path[128] = "/modules/";

	while (list && fscanf(list, "%99s", path + strlen("/modules/")) == 1)
		syscall(SYS_finit_module, open(path, O_RDONLY), "", 0);
}

static void copy(const char *path, int disk)
{
	static char chunk[1 << 20];
	int file = open(path, O_RDONLY);
	ssize_t n;

	while ((n = read(file, chunk, sizeof(chunk))) > 0)
		if (write(disk, chunk, (size_t)n) != n)
			exit(1);
	fsync(disk);
}

int main(void)
{
	char word[16] = "";
	int disk;

	mount("dev", "/dev", "devtmpfs", 0, NULL);
	mount("proc", "/proc", "proc", 0, NULL);
	load_modules();
	disk = open("/dev/vda", O_WRONLY);
	copy("/system.img", disk);
	lseek(disk, NOTES_AT, SEEK_SET);
	copy("/proc/cmdline", disk);
	copy("/preseed.cfg", disk);
	if (getenv("lab") && scanf("%15s", word) != 1)
		return 1;
	return reboot(strcmp(word, "poweroff") ? RB_AUTOBOOT : RB_POWER_OFF);
}
