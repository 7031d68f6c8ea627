/* SPDX-License-Identifier: Apache-2.0
 * A site's pools and volumes. Data is never replaced or deleted: a source counts only for a volume
 * that is missing. */
#include "site_plan.h"

#include "base/url.h"
#include "cli/text.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <unistd.h>

static bool same_place(const char *a, const char *b)
{
	for (; *a && *a == *b; a++)
		b++;
	return !a[strspn(a, "/")] && !b[strspn(b, "/")];
}

int site_plan_pool(struct site_plan *p, struct statement *s)
{
	const char *name = s->cli.args[0], *path, *backend;
	const json_t *pool = cli_member(p->pools, "name", name);
	int ret = pool_place_in(&s->cli, &backend, &path);
	struct site_change *c;

	if (ret)
		return ret;
	backend = backend ?: "dir";
	if (!pool && !strcmp(backend, "dir") && access(path, F_OK) < 0 && errno == ENOENT)
		site_add(p, SITE_OBSTACLE, "pool", name,
			 "this node has no directory %s; create or mount it on each node", path);
	if (!pool) {
		c = site_add(p, SITE_ADD, "pool", name, "%s %s", backend, path);
		site_say(c, "pool", "create", NULL);
		site_pass(c, s, 0, ~(cli_option_set)0);
		json_array_append_new(p->pools, json_pack("{s:s}", "name", name));
	} else if (strcmp(cli_str(pool, "backend"), backend) ||
		   !same_place(cli_str(pool, "path"), path)) {
		site_add(p, SITE_OBSTACLE, "pool", name,
			 "it is %s %s, not %s %s, and a pool cannot move: correct %s",
			 cli_str(pool, "backend"), cli_str(pool, "path"), backend, path, s->place);
	}
	return 0;
}

/* What a statement says of a volume. */
struct wish {
	struct volume_name v;
	char name[128]; /* POOL/NAME */
	uint64_t size;  /* 0: any */
};

static int check_options(struct cli *cli)
{
	static const struct {
		enum cli_option source;
		cli_option_set allows;
	} rows[] = { { OPT_IMAGE, OPT(IMAGE) | OPT(SHA256) | OPT(FORMAT) },
		     { OPT_FROM, OPT(FROM) | OPT(THIN) | OPT(FORMAT) },
		     { OPT_ADOPT, OPT(ADOPT) | OPT(SHARED) | OPT(FORMAT) } };
	cli_option_set allowed = OPT(FORMAT) | OPT(SPARSE) | OPT(SHARED);
	const char *with = "an empty volume";

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (cli_flag(cli, rows[i].source)) {
			allowed = rows[i].allows;
			with = cli_options[rows[i].source].name;
		}
	for (int o = 0; o < OPT_MAX; o++)
		if (cli->options[o] && !(allowed & OPT_BIT(o)))
			return cli_error(cli, EXIT_USAGE, "%s cannot be combined with %s",
					 cli_options[o].name, with);
	return 0;
}

static int read_wish(struct cli *cli, struct wish *w)
{
	int ret = check_options(cli) ?: volume_name_in(cli, cli->args[0], &w->v);

	if (ret)
		return ret;
	snprintf(w->name, sizeof(w->name), "%s/%s", w->v.pool, w->v.name);
	if (cli->n_args > 1 &&
	    (text_parse_bytes(cli->args[1], &w->size) < 0 || !w->size || w->size % 4096))
		return cli_error(cli, EXIT_USAGE,
				 "%s is not a valid disk size; use a size such as 512M or 10G",
				 cli->args[1]);
	return 0;
}

static void import(struct site_plan *p, struct statement *s, const struct wish *w)
{
	const char *given = s->cli.options[OPT_IMAGE];
	_cleanup_(mem_freep) char *image =
		url_is(given) ? mem_strdup(given) : site_path(p->site, given);
	struct site_change *c;

	if (!url_is(image) && access(image, F_OK) < 0 && errno == ENOENT) {
		site_add(p, SITE_OBSTACLE, "volume", w->name,
			 "its image %s is not on this node: make it, or copy it here", image);
		return;
	}
	/* The address may hold a token. */
	c = site_add(p, SITE_ADD, "volume", w->name, "from %.*s",
		     (int)strcspn(image, url_is(image) ? "?" : ""), image);
	site_say(c, "image", "import", NULL);
	site_pass(c, s, s->cli.n_args, OPT(SHA256) | OPT(FORMAT));
	site_say(c, "--", image, w->name, NULL);
}

static int copy(struct site_plan *p, struct statement *s, const struct wish *w)
{
	const char *source = s->cli.options[OPT_FROM];
	struct volume_name from;
	struct site_change *c;
	int ret = volume_name_in(&s->cli, source, &from);

	if (ret)
		return ret;
	if (!volume_find(p->volumes, &from)) {
		site_add(p, SITE_OBSTACLE, "volume", w->name,
			 "there is no volume %s to copy: name it above %s", source, s->place);
		return 0;
	}
	c = site_add(p, SITE_ADD, "volume", w->name, "a %scopy of %s",
		     cli_flag(&s->cli, OPT_THIN) ? "thin " : "", source);
	site_say(c, "volume", "clone", source, w->name, NULL);
	site_pass(c, s, s->cli.n_args, OPT(THIN) | OPT(FORMAT));
	return 0;
}

static void restore(struct site_plan *p, const struct wish *w, const json_t *source)
{
	site_say(site_add(p, SITE_ADD, "volume", w->name, "from backup %s/%s",
			  cli_str(source, "guest"), cli_str(source, "id")),
		 "backup", "restore", cli_str(source, "guest"), cli_str(source, "id"), "--in",
		 cli_str(source, "in"), "--only", cli_str(source, "disk"), "--as", w->v.name,
		 "--pool", w->v.pool, NULL);
}

static void make(struct site_plan *p, struct statement *s, const struct wish *w)
{
	bool adopts = cli_flag(&s->cli, OPT_ADOPT);
	struct site_change *c;

	if (!adopts && !w->size) {
		site_add(p, SITE_OBSTACLE, "volume", w->name,
			 "it is missing: give it a size, --image or --from in %s", s->place);
		return;
	}
	c = site_add(p, SITE_ADD, "volume", w->name, "%s%s", adopts ? "adopted" : "empty, ",
		     adopts ? "" : s->cli.args[1]);
	site_say(c, "volume", adopts ? "adopt" : "create", w->name, NULL);
	site_pass(c, s, adopts ? s->cli.n_args : 1, OPT(FORMAT) | OPT(SPARSE) | OPT(SHARED));
}

/* Whether several guests may have it: an ISO is for all. */
static bool is_shared(const struct statement *s)
{
	const char *image = s->cli.options[OPT_IMAGE], *format = s->cli.options[OPT_FORMAT];

	if (image)
		return format ? !strcmp(format, "iso")
			      : fnmatch("*.iso?([?#]*)", image, FNM_EXTMATCH | FNM_CASEFOLD) == 0;
	return cli_flag(&s->cli, OPT_SHARED) || (format && !strcmp(format, "iso"));
}

static int add(struct site_plan *p, struct statement *s, const struct wish *w)
{
	const json_t *backup = json_object_get(p->site->restores, w->name);
	bool has_source = backup || cli_flag(&s->cli, OPT_IMAGE) || cli_flag(&s->cli, OPT_FROM),
	     adopts = cli_flag(&s->cli, OPT_ADOPT);
	struct site_change *c;
	int ret = 0;

	if (!cli_member(p->pools, "name", w->v.pool))
		site_add(p, SITE_OBSTACLE, "volume", w->name,
			 "there is no pool %s; add the line `pool %s PATH`", w->v.pool, w->v.pool);
	else if (backup)
		restore(p, w, backup);
	else if (cli_flag(&s->cli, OPT_IMAGE))
		import(p, s, w);
	else if (cli_flag(&s->cli, OPT_FROM))
		ret = copy(p, s, w);
	else
		make(p, s, w);
	if (ret)
		return ret;
	c = &p->changes->v[p->changes->n - 1];
	if (c->action == SITE_ADD && has_source && w->size) {
		c->grows_to = w->size;
		if (!p->site->restores)
			buf_printf(&c->details, "grown to %s\n", s->cli.args[1]);
	}
	json_array_append_new(p->volumes,
			      json_pack("{s:s, s:s, s:b, s:b, s:b}", "pool", w->v.pool, "name",
					w->v.name, "shared", is_shared(s), "planned", !adopts,
					"created_empty", !has_source && !adopts));
	return 0;
}

/* In bytes where rounding could hide the difference. */
static void put_size(struct buf *out, uint64_t size, uint64_t other)
{
	if ((size > other ? size - other : other - size) < size / 100)
		buf_printf(out, "%" PRIu64 " bytes", size);
	else
		text_bytes(out, size);
}

static void compare(struct site_plan *p, struct statement *s, const struct wish *w,
		    const json_t *volume)
{
	const char *format = s->cli.options[OPT_FORMAT];
	uint64_t size = (uint64_t)cli_int(volume, "size");
	const json_t *pool = cli_member(p->pools, "name", w->v.pool);
	/* A volume group rounds up to whole extents. */
	uint64_t slack = strcmp(cli_str(pool, "backend"), "dir") ? (4 << 20) - 1 : 0;
	_cleanup_(buf_free) struct buf has = { 0 }, wanted = { 0 };

	put_size(&has, size, w->size);
	put_size(&wanted, w->size, size);
	if (size < w->size)
		site_mind_resize(p, volume);
	if (size < w->size && cli_int(volume, "templates"))
		site_add(p, SITE_OBSTACLE, "volume", w->name,
			 "it belongs to a template, and cannot grow");
	else if (size < w->size)
		site_say(site_add(p, SITE_CHANGE, "volume", w->name, "size %s -> %s", has.data,
				  wanted.data),
			 "volume", "resize", w->name, s->cli.args[1], NULL);
	if (w->size && size > w->size + slack)
		site_add(p, SITE_DIFFERS, "volume", w->name,
			 "it has %s, not %s, and shrinking is not supported", has.data,
			 wanted.data);
	if (format && strcmp(format, "iso") && !cli_flag(&s->cli, OPT_THIN) &&
	    strcmp(format, cli_str(volume, "format")))
		site_add(p, SITE_DIFFERS, "volume", w->name, "it is %s, not %s, and stays so",
			 cli_str(volume, "format"), format);
	if (cli_flag(&s->cli, OPT_SHARED) && !cli_bool(volume, "shared"))
		site_add(p, SITE_DIFFERS, "volume", w->name, "it is not shared, and stays so");
}

int site_plan_volume(struct site_plan *p, struct statement *s)
{
	struct wish w = { 0 };
	int ret = read_wish(&s->cli, &w);
	const json_t *volume = volume_find(p->volumes, &w.v);
	const char *state = cli_str(volume, "state");

	if (ret)
		return ret;
	if (!volume)
		site_mind_moved(p, &w.v);
	if (!volume || !strcmp(state, "failed"))
		return add(p, s, &w);
	if (strcmp(state, "ready"))
		site_add(p, SITE_OBSTACLE, "volume", w.name,
			 "it is %s: try again when that is over", state);
	else
		compare(p, s, &w, volume);
	return 0;
}
