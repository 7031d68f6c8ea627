/* SPDX-License-Identifier: Apache-2.0
 * The real host of helper/host.h: libxl, libxenctrl, xenstore and libdevmapper. All calls block. */
#ifndef DOMUS_XEN_LIBXL_REAL_H
#define DOMUS_XEN_LIBXL_REAL_H

#include "xenhelper/host.h"

#include <libxl.h>

#define HOTPLUG_PROGRAM "domus-xen-hotplug" /* beside domus-xen */
#define KIB_PER_MIB     UINT64_C(1024)

/* Zero is ready: each library is opened at its first use, which the quick verbs never reach. */
struct real {
	xentoollog_logger logger;
	struct err first_error; /* that libxl has logged since real_libxl */
	libxl_ctx *libxl;
	struct xc_interface_core *xc;
	struct xs_handle *store;
	char hotplug[PATH_MAX];
};

extern const struct host_ops real_ops;

/* libraries.c. NULL after a failure. */
libxl_ctx *real_libxl(struct real *r, struct err *ret_err);
struct xc_interface_core *real_xc(struct real *r, struct err *ret_err);
struct xs_handle *real_store(struct real *r, struct err *ret_err);
/* 0 if libxl's @rc is; else -EIO with the first error that libxl has logged. */
int real_result(struct real *r, int rc, struct err *ret_err);
/* The value of /local/domain/@id/@key on the heap, or NULL. */
char *real_read(struct real *r, uint32_t id, const char *key);

/* config.c: the outputs are initialized here, and disposed of by the caller, also after a failure. */
int config_domain(const struct real *r, const struct machine *m, libxl_domain_config *ret,
		  struct err *ret_err);
void config_disk(const struct real *r, const struct machine *m, const struct spec_disk *drive,
		 libxl_device_disk *ret);
void config_nic(const struct real *r, const struct machine *m, const struct spec_nic *nic,
		libxl_device_nic *ret);
void config_vcpus(const struct real *r, const struct guest_spec *spec, libxl_bitmap *ret);
int config_weight(const struct guest_spec *spec);

/* change.c */
int real_change(void *h, uint32_t id, const struct machine *m, struct err *ret_err);

/* stray.c */
int real_describe(void *h, uint32_t id, struct buf *ret, struct err *ret_err);
int real_lend(void *h, uint32_t id, struct err *ret_err);
int real_compare(void *h, uint32_t id, const struct xen_record *record, struct err *ret_err);

/* cfg.c: @paths has one for each disk; "" leaves it out. */
void cfg_write(const libxl_domain_config *c, const char *const *paths, struct buf *out);

/* monitor.c: the xl processes that wait for a domain's end. -EBUSY: the domain of one is not known. */
int monitor_check(struct err *ret_err);
void monitor_end(uint32_t id, const char *name);

/* snapshot.c */
int real_snapshots(void *h, struct snapshot *v, size_t n, struct err *ret_err);

/* facts.c */
int real_facts(void *h, struct host_facts *ret, struct buf *offers, struct err *ret_err);
void real_usage(void *h, uint32_t id, struct usage *ret);

/* valve.c */
int real_valves(void *h, valve_list *ret, struct err *ret_err);
int real_valve_open(void *h, const char *name, const char *path, bool readonly,
		    char ret_device[static DEVICE_MAX], struct err *ret_err);
int real_valve_borrow(void *h, const char *name, const char *path, struct err *ret_err);
int real_valve_act(void *h, const char *name, enum valve_act act, struct err *ret_err);
int real_valve_grow(void *h, const char *name, uint64_t bytes, struct err *ret_err);

#endif
