/* SPDX-License-Identifier: Apache-2.0
 * domus-bench-state: a state of many nodes and guests: what it takes in memory and as a snapshot, and how long that is made,
 * read back and digested, in processor time: on a core that has nothing else to do that is the real time.
 *
 *	domus-bench-state NODES GUESTS */
#include "engine/state.h"
#include "policy/apply/record.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define REASONS	  4
#define SPEC	  "{\"name\":\"%s\",\"memory_mib\":2048,\"vcpus\":2,\"disks\":[{\"volume\":\"%s\"},{\"volume\":\"%s-data\"}]," \
		  "\"nics\":[{\"bridge\":\"br0\",\"mac\":\"52:54:00:00:00:01\"}],\"on_crash\":\"restart\",\"vnc\":false}"

static struct id id_of(uint64_t number)
{
	struct id id = { { 1 } };

	memcpy(id.b + 8, &number, sizeof(number));
	return id;
}

static int64_t used_us(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &ts);
	return (int64_t)ts.tv_sec * 1000000 + ts.tv_nsec / 1000;
}

static uint64_t resident(void)
{
	FILE *file = fopen("/proc/self/statm", "r");
	unsigned long long pages = 0;

	if (!file || fscanf(file, "%*u %llu", &pages) != 1)
		pages = 0;
	if (file)
		fclose(file);
	return pages * (uint64_t)sysconf(_SC_PAGESIZE);
}

static void add_node(struct model *m, uint32_t id)
{
	struct node *n = mem_new(struct node);

	n->id = id;
	snprintf(n->name, sizeof(n->name), "node%u", id);
	n->incarnation = id_of(id);
	n->state = NODE_ONLINE;
	n->memory_mib = 512 * 1024;
	n->cpus = 64;
	snprintf(n->fence_agent, sizeof(n->fence_agent), "fence_ipmilan");
	map_put_u64(m->nodes, id, n);
	node_note(m, n, NOTICE(NODE_JOINED));
}

static void add_volume(struct model *m, struct guest *g, const char *suffix)
{
	struct guest_volume *of = vec_add(&g->volumes);
	struct volume *v = mem_new(struct volume);
	char key[VOLUME_KEY_SIZE];

	snprintf(v->pool, sizeof(v->pool), "default");
	snprintf(v->name, sizeof(v->name), "%.40s%s", g->name, suffix);
	v->size = UINT64_C(20) << 30;
	v->state = VOLUME_READY;
	v->revision = m->index;
	memcpy(of->pool, v->pool, sizeof(of->pool));
	memcpy(of->name, v->name, sizeof(of->name));
	volume_key(v->pool, v->name, key);
	map_put(m->volumes, key, v);
}

static void add_guest(struct model *m, uint32_t number, uint32_t nodes)
{
	struct guest *g = mem_new(struct guest);
	char spec[512];

	snprintf(g->name, sizeof(g->name), "guest%05u", number);
	g->uuid = id_of(number);
	snprintf(spec, sizeof(spec), SPEC, g->name, g->name, g->name);
	g->spec = mem_strdup(spec);
	g->memory_mib = 2048;
	g->vcpus = 2;
	g->desired = DESIRED_RUNNING;
	g->state = GUEST_RUNNING;
	g->owner = (struct owner){ 1 + number % nodes, id_of(1 + number % nodes), m->index };
	add_volume(m, g, "");
	add_volume(m, g, "-data");
	map_put(m->guests, g->name, g);
	for (int i = 0; i < REASONS; i++) {
		m->index++;
		guest_note(m, g,
			   notice_because(NOTICE(GUEST_RELEASED, "node1"),
					  NOTICE(FENCE_SUCCEEDED, "device")));
	}
}

static void fill(struct model *m, uint32_t nodes, uint32_t guests)
{
	struct pool *p = mem_new(struct pool);

	snprintf(p->name, sizeof(p->name), "default");
	snprintf(p->backend, sizeof(p->backend), "dir");
	snprintf(p->path, sizeof(p->path), "/srv/domus");
	map_put(m->pools, p->name, p);
	m->index = m->term = 1;
	m->time_us = INT64_C(1700000000000000);
	for (uint32_t i = 1; i <= nodes; i++)
		add_node(m, i);
	for (uint32_t i = 0; i < guests; i++)
		add_guest(m, i, nodes);
}

/* As engine_digest makes it. */
static void digest(const struct state *s)
{
	unsigned char sum[EVP_MAX_MD_SIZE];
	struct buf json = { 0 };

	state_json(s, &json);
	if (!EVP_Digest(json.data, json.len, sum, NULL, EVP_sha256(), NULL))
		abort();
	buf_free(&json);
}

int main(int argc, char **argv)
{
	uint64_t before = resident(), bytes;
	struct state *s = state_new(), *back = NULL;
	struct buf snapshot = { 0 };
	int64_t began, made, read, digested;
	struct err err = { 0 };

	if (argc != 3 || atoi(argv[1]) < 1)
		return 2;
	fill(state_model(s), (uint32_t)atoi(argv[1]), (uint32_t)atoi(argv[2]));
	bytes = resident() - before;
	began = used_us();
	state_out(s, &snapshot);
	made = used_us();
	if (state_in(snapshot.data, snapshot.len, &back, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return 1;
	}
	read = used_us();
	digest(s);
	digested = used_us();
	printf("{\"memory_bytes\": %llu, \"snapshot_bytes\": %zu, \"make_us\": %lld, \"read_us\": %lld, \"digest_us\": %lld}\n",
	       (unsigned long long)bytes, snapshot.len, (long long)(made - began), (long long)(read - made), (long long)(digested - read));
	buf_free(&snapshot);
	state_free(back);
	state_free(s);
	return 0;
}
