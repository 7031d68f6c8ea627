/* SPDX-License-Identifier: Apache-2.0
 * Live migration: the driver makes the connection, and domus-xen does the rest with it. */
#include "xen_priv.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define SCHEME     "xen:"
#define SILENCE_US (STREAM_SILENT_MS * US_PER_MS)

void migrate_close(struct domain *d)
{
	stream_in_close(TAKE_PTR(d->listening));
	stream_out_close(TAKE_PTR(d->connecting));
	json_decref(TAKE_PTR(d->way));
	if (d->stream >= 0)
		close(d->stream);
	d->stream = -1;
	d->cancelled = d->expects_memory = false;
}

static int order_of(const struct xen *x, const struct id *uuid, const struct stream_way *way,
		    json_t **ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf key = { 0 };

	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		if (way->carried[i].volume[0])
			return err_set(ret_err, -ENOTSUP,
				       "a Xen guest cannot migrate with its disks");
	if (way->streams > 1)
		return err_set(ret_err, -ENOTSUP, "a Xen guest migrates in one stream");
	if (way->peer_key[0] && stream_key_derive(&x->key, uuid, way, &key, ret_err) < 0)
		return -EINVAL;
	*ret = json_pack("{s:s, s:I}", "key", buf_cstr(&key), "silence_us", (json_int_t)SILENCE_US);
	return 0;
}

/* ---- the target ---- */

static void after_receive(struct domain *d, const struct xen_status *s)
{
	if (s->state == DOMAIN_LOADED)
		domain_tell(d, DOMAIN_EV_LOADED, "everything is here");
	else
		domain_tell(d, DOMAIN_EV_FAILED, s->err.text);
}

/* The address is told only after the preparation, so whoever comes before that is not the source. */
static void accepted(void *ctx, int fd)
{
	struct domain *d = ctx;

	stream_in_close(TAKE_PTR(d->listening));
	if (d->work.after) {
		close(fd);
		return;
	}
	d->stream = fd;
	domain_work(d, (struct work){ XEN_RECEIVE, TAKE_PTR(d->way), after_receive });
	domain_tell(d, DOMAIN_EV_RECEIVES, "the stream has begun");
}

static int listen_for(struct domain *d, const struct domain_args *args, struct err *ret_err)
{
	struct xen *x = d->x;
	int r = order_of(x, &d->info.uuid, &args->way, &d->way, ret_err)
			?: stream_in_open(x->loop, args->listen_hosts, x->next_port++, accepted, d,
					  &d->listening, ret_err);

	if (r < 0)
		return r;
	(args->way.peer_key[0] ? stream_in_expect_tls : stream_in_expect_relay)(d->listening);
	snprintf(d->address, sizeof(d->address), SCHEME "%s:%u", stream_in_host(d->listening),
		 stream_in_port(d->listening));
	return 0;
}

int xen_prepare_in(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx,
		   struct domain **ret, struct err *ret_err)
{
	struct domain *d = NULL;
	int r = xen_make(drv, args, STEP_PREPARE_IN, (struct waiter){ done, ctx }, &d, ret_err);

	if (r < 0)
		return r;
	d->expects_memory = args->restores;
	r = args->restores ? 0 : listen_for(d, args, ret_err);
	if (r < 0) {
		xen_files_remove(&d->files);
		domain_free(d);
		return r;
	}
	domain_work(d, (struct work){ XEN_PREPARE, NULL, after_step });
	*ret = d;
	return 0;
}

/* ---- the source ---- */

/* Xen sends the whole memory once, and then what has changed, in at most five more passes. */
void migrate_progress(void *ctx, const struct xen_status *s)
{
	struct domain *d = ctx;
	struct domain_info *info = &d->info;

	info->strides += s->bytes > info->sent_bytes;
	info->sent_bytes = s->bytes;
	info->remaining_bytes = s->bytes < info->total_bytes ? info->total_bytes - s->bytes : 0;
	domain_tell(d, DOMAIN_EV_PROGRESS, "sending");
}

/* A cancel is done before the outcome is told, as with every step. */
static void after_send(struct domain *d, const struct xen_status *s)
{
	if (d->step == STEP_CANCEL_SEND)
		domain_done(d, &(struct err){ 0 });
	if (s->state == DOMAIN_SENT)
		domain_tell(d, DOMAIN_EV_SENT, "sent and confirmed");
	else
		domain_tell(d, DOMAIN_EV_FAILED, s->err.text);
}

static void connected(void *ctx, int fd, const struct err *err)
{
	struct domain *d = ctx;

	stream_out_close(TAKE_PTR(d->connecting));
	if (err->code) {
		migrate_close(d);
		domain_done(d, err);
		return;
	}
	d->stream = fd;
	d->info.state = DOMAIN_SENDING;
	d->info.sent_bytes = d->info.total_ms = d->info.downtime_ms = 0;
	d->info.remaining_bytes = d->info.total_bytes = (uint64_t)d->record.spec->memory_mib << 20;
	domain_work(d, (struct work){ XEN_SEND, TAKE_PTR(d->way), after_send });
	domain_done(d, err);
}

static int read_address(const struct send_params *params, struct hosts *ret, uint16_t *ret_port,
			struct err *ret_err)
{
	const char *host = params->address + strlen(SCHEME), *colon = strrchr(params->address, ':');
	bool fits = !strncmp(params->address, SCHEME, strlen(SCHEME)) && colon > host;

	*ret = (struct hosts){ .n = 1 };
	if (fits)
		snprintf(ret->v[0], sizeof(ret->v[0]), "%.*s", (int)(colon - host), host);
	if (!fits || !stream_is_number(ret->v[0]))
		return err_set(ret_err, -EINVAL, "the target's address is not one of a Xen node");
	*ret_port = (uint16_t)strtoul(colon + 1, NULL, 10);
	for (size_t i = 0; params->hosts && i < params->hosts->n && ret->n < HOSTS_MAX; i++)
		if (strcmp(params->hosts->v[i], ret->v[0]) != 0)
			mem_strcpy(ret->v[ret->n++], HOST_TEXT_MAX, params->hosts->v[i]);
	return 0;
}

int xen_send(void *drv, struct domain *d, const struct send_params *params, driver_done_fn *done,
	     void *ctx, struct err *ret_err)
{
	json_auto_t *order = NULL;
	struct hosts hosts;
	uint16_t port = 0;
	int r = read_address(params, &hosts, &port, ret_err)
			?: order_of(drv, &d->info.uuid, &params->way, &order, ret_err);

	r = r ?: domain_begin(d, STEP_SEND, (struct waiter){ done, ctx }, ret_err);
	if (r < 0)
		return r;
	json_object_set_new(order, "rate", json_integer((json_int_t)params->max_bytes_per_s));
	json_object_set_new(order, "stall_us", json_integer(params->deadline_us));
	d->way = json_incref(order);
	d->connecting = stream_out_open(d->x->loop, &hosts, port, connected, d);
	return 0;
}

int xen_cancel_send(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		    struct err *ret_err)
{
	int r = domain_begin(d, STEP_CANCEL_SEND, (struct waiter){ done, ctx }, ret_err);

	(void)drv;
	if (r == 0) {
		d->cancelled = true;
		shutdown(d->stream, SHUT_RDWR);
	}
	return r;
}
