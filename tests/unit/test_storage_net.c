/* SPDX-License-Identifier: Apache-2.0
 * Disks of servers in the network: a real NBD server and a real iSCSI target on this host's loopback, open to all or not. */
#include "kit/kit.h"
#include "storage_answer.h"

#include "base/loop.h"
#include "base/mem.h"
#include "storage/storage.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <dirent.h>
#include <glob.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MIB     (UINT64_C(1) << 20)
#define LIMIT_S 30
#define TARGET  "iqn.2026-01.org.example:disks"

struct fixture {
	struct loop *loop;
	struct env env;
	struct child_runner *runner;
	struct children children;
	struct storage *storage;
	char *dir, *disk, *secrets, *pools;
	char password[24]; /* ours alone: others may run the same test beside us */
	int port, server;  /* the server's pid, or 0 */
};

static const struct storage_backend *const backends[] = { &storage_dir, &storage_nbd, &storage_iscsi, NULL };

/* ---- servers ---- */

static struct sockaddr_in here(int port)
{
	return (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr = { htonl(INADDR_LOOPBACK) } };
}

/* One that nobody has at this moment. */
static int free_port(void)
{
	struct sockaddr_in a = here(0);
	socklen_t len = sizeof(a);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	assert_int_equal(bind(fd, (struct sockaddr *)&a, len), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&a, &len), 0);
	close(fd);
	return ntohs(a.sin_port);
}

static bool listens(int port)
{
	struct sockaddr_in a = here(port);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	bool up = connect(fd, (struct sockaddr *)&a, sizeof(a)) == 0;

	close(fd);
	return up;
}

static void serve(struct fixture *f, const char *const *argv)
{
	const struct timespec pause = { .tv_nsec = 10000000 };
	int left = LIMIT_S * 100;

	f->server = fork();
	if (f->server == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
		execvp(argv[0], (char *const *)argv);
		_exit(127);
	}
	while (!listens(f->port) && waitpid(f->server, NULL, WNOHANG) == 0 && --left)
		nanosleep(&pause, NULL);
	assert_true(listens(f->port));
}

static void end_server(struct fixture *f)
{
	if (!f->server)
		return;
	kill(f->server, SIGKILL);
	waitpid(f->server, NULL, 0);
	f->server = 0;
}

/* @object: by which it knows its clients; NULL: it takes all. */
static void serve_nbd_as(struct fixture *f, const char *name, const char *object)
{
	char port[8];

	snprintf(port, sizeof(port), "%d", f->port);
	serve(f, (const char *const[]){ "qemu-nbd", "-t", "--shared=0", "-f", "raw", "-b", "127.0.0.1", "-p", port, "-x", name, f->disk,
					object ? "--tls-creds=tls" : NULL, "--object", object, NULL });
}

static void serve_nbd(struct fixture *f, const char *name)
{
	serve_nbd_as(f, name, NULL);
}

/* LUN 0 is the target's own, as with many: it has no space. */
static void serve_iscsi(struct fixture *f)
{
	char portal[64], script[1024];
	char *socket_path = kit_path(f->dir, "tgt");

	setenv("TGT_IPC_SOCKET", socket_path, 1);
	snprintf(portal, sizeof(portal), "portal=127.0.0.1:%d", f->port);
	serve(f, (const char *const[]){ "tgtd", "-f", "-C", "1", "--iscsi", portal, NULL });
	snprintf(script, sizeof(script),
		 "t='tgtadm -C 1 --lld iscsi --op'\n"
		 "$t new --mode target --tid 1 -T " TARGET " && $t new --mode logicalunit --tid 1 --lun 3 -b '%s' &&\n"
		 "$t new --mode logicalunit --tid 1 --lun 12 -b '%s' && $t bind --mode target --tid 1 -I ALL\n",
		 f->disk, f->disk);
	assert_int_equal(system(script), 0);
	mem_freep(&socket_path);
}

/* ---- */

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->loop = loop_new();
	f->env = loop_env(f->loop);
	f->runner = child_runner_new(f->loop);
	f->children = child_runner_children(f->runner);
	f->storage = storage_new(&f->env, &f->children, backends);
	f->dir = kit_mkdir();
	f->secrets = kit_path(f->dir, "secrets");
	f->pools = kit_path(f->secrets, "pools");
	assert_int_equal(mkdir(f->secrets, 0700) | mkdir(f->pools, 0700), 0);
	storage_set_secrets(f->storage, f->secrets);
	f->disk = kit_path(f->dir, "disk");
	kit_write(f->disk, "what is on it");
	assert_int_equal(truncate(f->disk, MIB), 0);
	f->port = free_port();
	snprintf(f->password, sizeof(f->password), "open-sesame-%d", getpid());
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	end_server(f);
	storage_free(f->storage);
	child_runner_free(f->runner);
	loop_free(f->loop);
	kit_rmdir(f->dir);
	mem_freep(&f->disk);
	mem_freep(&f->secrets);
	mem_freep(&f->pools);
	mem_freep(&f);
	return 0;
}

static struct pool_conf pool_at(const struct fixture *f, const char *backend)
{
	struct pool_conf conf = { .name = "net" };

	STRCPY(conf.backend, backend);
	snprintf(conf.path, sizeof(conf.path), "127.0.0.1:%d%s", f->port, strcmp(backend, "iscsi") ? "" : "/" TARGET);
	return conf;
}

static int look(struct fixture *f, const char *backend, struct result *r)
{
	struct pool_conf conf = pool_at(f, backend);

	*r = (struct result){ 0 };
	return answer(f->loop, storage_look_list(f->storage, &conf, on_list, r, &r->err), r);
}

static int map(struct fixture *f, const char *name, struct result *r)
{
	struct ticket t = { .pool = "net", .node = 1, .epoch = 1, .mode = ACCESS_PRIVATE };

	STRCPY(t.volume, name);
	*r = (struct result){ 0 };
	return answer(f->loop, storage_map(f->storage, &t, on_mapped, r, &r->err), r);
}

static int work(struct fixture *f, const char *pool, const struct storage_work *w, struct result *r)
{
	*r = (struct result){ 0 };
	return answer(f->loop, storage_work(f->storage, pool, w, NULL, on_done, r, &r->err), r);
}

static void check_content(const char *path)
{
	char *text = kit_read(path);
	struct stat st;

	assert_string_equal(text, "what is on it");
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_size, MIB);
	mem_freep(&text);
}

/* Out into a file, and into another pool by the address that it is mapped at; never changed from here. */
static void check_use(struct fixture *f, const char *backend, const char *volume)
{
	struct pool_conf conf = pool_at(f, backend), files = { .name = "files", .backend = "dir" };
	struct storage_work out = { .op = STORAGE_EXPORT }, copy = { .op = STORAGE_CREATE, .volume = "copy", .size = MIB, .from = { .format = "raw" } };
	struct storage_work removal = { .op = STORAGE_REMOVE };
	char *file = kit_path(f->dir, "out.raw"), *copied = kit_path(f->dir, "copy.raw");
	struct result r;

	STRCPY(files.path, f->dir);
	STRCPY(out.volume, volume);
	STRCPY(removal.volume, volume);
	STRCPY(out.file, file);
	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	assert_int_equal(storage_pool(f->storage, &files, NULL), 0);
	assert_int_equal(work(f, "net", &out, &r), 0);
	check_content(file);
	assert_int_equal(work(f, "net", &out, &r), -EEXIST);
	assert_int_equal(map(f, volume, &r), 0);
	STRCPY(copy.from.path, r.path);
	assert_int_equal(work(f, "files", &copy, &r), 0);
	check_content(copied);
	out.op = STORAGE_RESIZE;
	out.size = 2 * MIB;
	removal.in_use = out.in_use = true;
	assert_int_equal(work(f, "net", &out, &r), -EOPNOTSUPP);
	assert_int_equal(work(f, "net", &removal, &r), -EOPNOTSUPP);
	mem_freep(&file);
	mem_freep(&copied);
}

static void nbd(void **state)
{
	struct fixture *f = *state;
	struct result r;
	char uri[64];

	serve_nbd(f, "web1");
	assert_int_equal(look(f, "nbd", &r), 0);
	assert_int_equal(r.n, 1);
	assert_string_equal(r.infos[0].name, "web1");
	assert_int_equal(r.infos[0].size, MIB);
	check_use(f, "nbd", "web1");
	assert_int_equal(map(f, "web1", &r), 0);
	snprintf(uri, sizeof(uri), "nbd://127.0.0.1:%d/web1", f->port);
	assert_string_equal(r.path, uri);
}

static void need_target(void)
{
	if (geteuid() == 0 && system("command -v tgtd tgtadm >/dev/null") == 0)
		return;
	print_message("skipped: no iSCSI target (tgt), or not root\n");
	skip();
}

static void iscsi(void **state)
{
	struct fixture *f = *state;
	struct result r;

	need_target();
	serve_iscsi(f);
	assert_int_equal(look(f, "iscsi", &r), 0);
	assert_int_equal(r.n, 2);
	assert_string_equal(r.infos[0].name, "lun12");
	assert_string_equal(r.infos[1].name, "lun3");
	assert_int_equal(r.infos[1].size, MIB);
	check_use(f, "iscsi", "lun3");
	assert_int_equal(map(f, "web1", &r), -ENOENT);
}

/* ---- servers that want to know us ---- */

/* Whether the arguments or the environment of any process hold @text. */
static bool is_shown(const char *text)
{
	static const char *const files[] = { "cmdline", "environ" };
	static char said[1 << 17];
	DIR *all = opendir("/proc");
	struct dirent *entry;
	bool found = false;

	while (all && (entry = readdir(all)))
		for (size_t i = 0; isdigit(entry->d_name[0]) && i < ARRAY_SIZE(files); i++) {
			char path[300];
			ssize_t len;
			int fd;

			snprintf(path, sizeof(path), "/proc/%s/%s", entry->d_name, files[i]);
			fd = open(path, O_RDONLY | O_CLOEXEC);
			len = fd < 0 ? 0 : read(fd, said, sizeof(said));
			found |= len > 0 && memmem(said, (size_t)len, text, strlen(text));
			close(fd);
		}
	closedir(all);
	return found;
}

struct watcher {
	int pid, end;
};

/* Looks at all processes until it is told to end. Its status: 1, the password was shown; 2, what refers to it was, so that it has looked well. */
static struct watcher watch_processes(const struct fixture *f)
{
	int ends[2], seen = 0;
	struct watcher w;

	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	w = (struct watcher){ fork(), ends[1] };
	if (w.pid == 0) {
		struct pollfd told = { .fd = ends[0] };

		close(ends[1]);
		do
			seen |= (is_shown(f->password) ? 1 : 0) | (is_shown(f->secrets) ? 2 : 0);
		while (poll(&told, 1, 1) == 0);
		_exit(seen);
	}
	close(ends[0]);
	return w;
}

static int end_watch(const struct watcher *w)
{
	int status;

	close(w->end);
	assert_int_equal(waitpid(w->pid, &status, 0), w->pid);
	return WEXITSTATUS(status);
}

/* A file of the pool's folder, for root alone. */
static void show(const struct fixture *f, const char *name, const char *text)
{
	char path[512];

	snprintf(path, sizeof(path), "%s/net", f->pools);
	mkdir(path, 0700);
	snprintf(path, sizeof(path), "%s/net/%s", f->pools, name);
	kit_write(path, text);
	assert_int_equal(chmod(path, 0600), 0);
}

/* The right password opens it for all that is done with it, and no process shows it; none, a wrong one and one that all may read do not. */
static void chap(void **state)
{
	struct fixture *f = *state;
	struct watcher w;
	struct result r;
	char path[512], command[200];

	need_target();
	serve_iscsi(f);
	snprintf(command, sizeof(command), "t='tgtadm -C 1 --lld iscsi --mode account --user bob --op'\n$t new --password %s && $t bind --tid 1", f->password);
	assert_int_equal(system(command), 0);
	assert_int_equal(look(f, "iscsi", &r), -EIO);
	assert_non_null(strstr(r.err.text, "Authentication failure"));
	show(f, "user", "bob\n");
	show(f, "password", f->password);
	w = watch_processes(f);
	assert_int_equal(look(f, "iscsi", &r), 0);
	assert_int_equal(r.n, 2);
	check_use(f, "iscsi", "lun3");
	assert_int_equal(end_watch(&w), 2);
	show(f, "password", "open-barley-4711");
	assert_int_equal(look(f, "iscsi", &r), -EIO);
	assert_non_null(strstr(r.err.text, "Authentication failure"));
	assert_null(strstr(r.err.text, "barley"));
	snprintf(path, sizeof(path), "%s/net/password", f->pools);
	assert_int_equal(chmod(path, 0644), 0);
	assert_int_equal(look(f, "iscsi", &r), -EACCES);
	assert_non_null(strstr(r.err.text, path));
	assert_int_equal(map(f, "lun12", &r), -EACCES);
}

/* @object: the server's. @right, @wrong: folders for its client; of the latter QEMU @says what is wrong. */
static void check_tls(struct fixture *f, const char *object, const char *right, const char *wrong, const char *says)
{
	char command[1024];
	struct result r;

	serve_nbd_as(f, "web1", object);
	assert_int_equal(look(f, "nbd", &r), -EIO);
	assert_non_null(strstr(r.err.text, "TLS"));
	snprintf(command, sizeof(command), "cp -r '%s/%s' '%s/net'", f->dir, right, f->pools);
	assert_int_equal(system(command), 0);
	assert_int_equal(look(f, "nbd", &r), 0);
	assert_string_equal(r.infos[0].name, "web1");
	check_use(f, "nbd", "web1");
	snprintf(command, sizeof(command), "cp -r '%s/%s/.' '%s/net'", f->dir, wrong, f->pools);
	assert_int_equal(system(command), 0);
	assert_int_equal(look(f, "nbd", &r), -EIO);
	assert_non_null(strstr(r.err.text, says));
	/* A server that has no TLS is not spoken to without it. */
	end_server(f);
	serve_nbd(f, "web1");
	assert_int_equal(look(f, "nbd", &r), -EIO);
	assert_non_null(strstr(r.err.text, "TLS"));
}

static void certificates(void **state)
{
	struct fixture *f = *state;
	char text[1024];

	snprintf(text, sizeof(text), "mkdir '%s/other' && tests/unit/kit/certs.sh '%s' 127.0.0.1 && tests/unit/kit/certs.sh '%s/other' 127.0.0.1", f->dir, f->dir, f->dir);
	assert_int_equal(system(text), 0);
	snprintf(text, sizeof(text), "tls-creds-x509,id=tls,endpoint=server,verify-peer=on,dir=%s/server", f->dir);
	check_tls(f, text, "client", "other/client", "issuer");
}

static void key_in_common(void **state)
{
	struct fixture *f = *state;
	char text[1024];

	snprintf(text, sizeof(text), "cd '%s' && umask 077 && mkdir right wrong && echo qemu:00112233445566778899aabbccddeeff >right/keys.psk &&\n"
				     "echo qemu:ffeeddccbbaa99887766554433221100 >wrong/keys.psk && cp -r right server &&\n"
				     "openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out server/dh-params.pem", f->dir);
	assert_int_equal(system(text), 0);
	snprintf(text, sizeof(text), "tls-creds-psk,id=tls,endpoint=server,dir=%s/server", f->dir);
	check_tls(f, text, "right", "wrong", "TLS handshake failed");
}

/* Exports whose names would be something else in a file's path or a command line are no volumes. */
static void odd_name(void **state)
{
	struct fixture *f = *state;
	struct result r;

	serve_nbd(f, "a,b '/../c");
	assert_int_equal(look(f, "nbd", &r), 0);
	assert_int_equal(r.n, 0);
}

/* A server that is not there, and an address that is none, are told at once; an export that the server lacks when it is read. */
static void absent(void **state)
{
	struct fixture *f = *state;
	struct storage_work out = { .op = STORAGE_EXPORT, .volume = "other" };
	struct pool_conf conf = pool_at(f, "nbd");
	char *file = kit_path(f->dir, "out.raw");
	struct result r;

	assert_int_equal(look(f, "nbd", &r), -EIO);
	assert_non_null(strstr(r.err.text, "refused"));
	assert_int_equal(look(f, "iscsi", &r), -EIO);
	serve_nbd(f, "web1");
	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	STRCPY(out.file, file);
	assert_int_equal(work(f, "net", &out, &r), -EIO);
	assert_int_equal(access(file, F_OK), -1);
	STRCPY(conf.name, "bad");
	STRCPY(conf.path, "user@127.0.0.1");
	assert_int_equal(storage_pool(f->storage, &conf, &r.err), -EINVAL);
	mem_freep(&file);
}

/* An export that is given up leaves nothing. */
static void given_up(void **state)
{
	struct fixture *f = *state;
	struct storage_work out = { .op = STORAGE_EXPORT, .volume = "web1" };
	struct pool_conf conf = pool_at(f, "nbd");
	char *file = kit_path(f->dir, "out.raw"), *any = kit_path(f->dir, "out.raw*");
	struct result r = { 0 };
	glob_t found;

	serve_nbd(f, "web1");
	kill(f->server, SIGSTOP);
	STRCPY(out.file, file);
	assert_int_equal(storage_pool(f->storage, &conf, NULL), 0);
	assert_int_equal(storage_work(f->storage, "net", &out, NULL, on_done, &r, &r.err), 0);
	storage_cancel(f->storage, &r);
	assert_int_equal(answer(f->loop, 0, &r), -ECANCELED);
	assert_int_equal(glob(any, 0, NULL, &found), GLOB_NOMATCH);
	mem_freep(&file);
	mem_freep(&any);
}

#define WITH(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = { WITH(nbd), WITH(iscsi), WITH(chap), WITH(certificates), WITH(key_in_common), WITH(odd_name), WITH(absent), WITH(given_up) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
