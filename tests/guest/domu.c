/* SPDX-License-Identifier: Apache-2.0
 * The first and only process of Xen's test guest (tests/lab/xenlab.py).
 *
 * Ten times a second it counts on /dev/xvda, past every cache. Before each write it looks whether
 * the disk still has its last one. Its console takes the words show, reboot and crash. */
#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <unistd.h>
#include <x86intrin.h>

#define SECTOR  512
#define ADDRESS "10.77.0.101"

struct record {
	[[gnu::nonstring]] char magic[8];
	uint64_t count, boot;
	uint64_t foreign; /* how often another writer was seen, over all boots */
	uint64_t errors;  /* of the disk, likewise */
};

static void write_text(const char *path, const char *text)
{
	FILE *file = fopen(path, "we");

	if (file && (fputs(text, file) < 0) + fclose(file))
		perror(path);
}

static void load_modules(void)
{
	FILE *list = fopen("/modules/order", "re");
	char name[64], path[80];

	while (list && fscanf(list, "%63s", name) == 1) {
		snprintf(path, sizeof(path), "/modules/%s", name);
		if (syscall(SYS_finit_module, open(path, O_RDONLY), "", 0) < 0)
			perror(name);
	}
	if (list)
		fclose(list);
}

static void bring_up_network(void)
{
	struct sockaddr_in at = { .sin_family = AF_INET, .sin_addr.s_addr = inet_addr(ADDRESS) };
	struct ifreq request = { .ifr_name = "eth0" };
	int fd = socket(AF_INET, SOCK_DGRAM, 0);

	memcpy(&request.ifr_addr, &at, sizeof(at));
	ioctl(fd, SIOCSIFADDR, &request);
	request.ifr_flags = IFF_UP;
	ioctl(fd, SIOCSIFFLAGS, &request);
}

static size_t count_files(const char *pattern)
{
	glob_t found = { 0 };
	size_t n = glob(pattern, 0, NULL, &found) ? 0 : found.gl_pathc;

	globfree(&found);
	return n;
}

static void obey(int disk)
{
	char line[32] = "";
	struct sysinfo info;

	if (read(STDIN_FILENO, line, sizeof(line) - 1) <= 0 || sysinfo(&info) < 0)
		return;
	if (strstr(line, "reboot"))
		reboot(RB_AUTOBOOT);
	if (strstr(line, "crash"))
		write_text("/proc/sysrq-trigger", "c");
	printf("mib=%lu cpus=%zu disks=%zu nics=%zu disk_mib=%ld\n",
	       info.totalram * info.mem_unit >> 20,
	       count_files("/sys/devices/system/cpu/cpu[0-9]*"), count_files("/sys/block/xvd*"),
	       count_files("/sys/class/net/eth*"), lseek(disk, 0, SEEK_END) >> 20);
}

static void count(int disk)
{
	static alignas(4096) union {
		struct record record;
		char bytes[SECTOR];
	} sector;
	struct record own = { .magic = "DOMUSXEN", .boot = __rdtsc() };

	if (pread(disk, &sector, SECTOR, 0) == SECTOR &&
	    !memcmp(&sector, own.magic, sizeof(own.magic))) {
		own.count = sector.record.count;
		own.foreign = sector.record.foreign;
		own.errors = sector.record.errors;
	}
	for (;;) {
		own.count++;
		sector.record = own;
		own.errors += pwrite(disk, &sector, SECTOR, 0) != SECTOR;
		if (poll(&(struct pollfd){ STDIN_FILENO, POLLIN, 0 }, 1, 100) > 0)
			obey(disk);
		own.errors += pread(disk, &sector, SECTOR, 0) != SECTOR;
		own.foreign += sector.record.boot != own.boot || sector.record.count != own.count;
	}
}

/* The kernel runs /sbin/poweroff when Xen asks for a shutdown. */
int main(void)
{
	int disk;

	if (getpid() != 1)
		return reboot(RB_POWER_OFF);
	if (mkdir("/sbin", 0755) < 0 || mkdir("/sys", 0755) < 0 ||
	    symlink("/init", "/sbin/poweroff") < 0)
		perror("/sbin");
	mount("devtmpfs", "/dev", "devtmpfs", 0, NULL);
	mount("proc", "/proc", "proc", 0, NULL);
	mount("sysfs", "/sys", "sysfs", 0, NULL);
	setvbuf(stdout, NULL, _IOLBF, 0);
	load_modules();
	while ((disk = open("/dev/xvda", O_RDWR | O_DIRECT)) < 0)
		usleep(100000);
	bring_up_network();
	count(disk);
}
