/* SPDX-License-Identifier: Apache-2.0
 * How method_list.h writes parameters: a method NEEDS one, or MAY have one; _AS: under another name
 * than its field's in struct params. Who includes this defines REQUIRED and OPTIONAL, both as
 * (type, name, field, min, max). */
#ifndef DOMUS_PROTO_METHOD_PARAMS_H
#define DOMUS_PROTO_METHOD_PARAMS_H

#include <stdint.h>

#define NEEDS_AS(type, name, field)          REQUIRED(type, name, field, 0, 0)
#define MAY_AS(type, name, field)            OPTIONAL(type, name, field, 0, 0)
#define MAY_NUMBER_AS(name, field, min, max) OPTIONAL(NUMBER, name, field, min, max)
#define NEEDS(type, field)                   NEEDS_AS(type, #field, field)
#define MAY(type, field)                     MAY_AS(type, #field, field)
#define NEEDS_NUMBER(field, min, max)        REQUIRED(NUMBER, #field, field, min, max)
#define MAY_NUMBER(field, min, max)          MAY_NUMBER_AS(#field, field, min, max)

/* Those that several methods have. */
#define POOL        MAY(NAME, pool)
#define SIZE        NEEDS_NUMBER(size, 1, UINT64_C(1) << 50) /* 1 PiB */
#define AS_OF       MAY_NUMBER(as_of, 1, INT64_MAX)
#define KEY         MAY(TEXT, idempotency_key)
#define IF_REVISION MAY_NUMBER(if_revision, 1, INT64_MAX)
#define COUNTS \
	MAY_NUMBER(keep_last, 0, 1000), MAY_NUMBER(hourly, 0, 1000), MAY_NUMBER(daily, 0, 1000), \
		MAY_NUMBER(weekly, 0, 1000), MAY_NUMBER(monthly, 0, 1000)
#define TASK_ID     REQUIRED(NUMBER, "id", index, 1, INT64_MAX)
#define OF_SNAPSHOT POOL, MAY(NAME, name), MAY(NAME, guest), NEEDS(NAME, snapshot)
#define IN_BACKUP \
	NEEDS(NAME, name), NEEDS_AS(NAME, "id", snapshot), NEEDS(TEXT, path), \
		MAY_AS(NAME, "in", repository), MAY_AS(TEXT, "filesystem", match)

#endif
