/* SPDX-License-Identifier: Apache-2.0
 * What domus-setup and the agents say to each other when a host joins or leaves the ring. */
#ifndef DOMUS_PROTO_RING_CONFIG_H
#define DOMUS_PROTO_RING_CONFIG_H

#define RING_DESK_GROUP    "domus-ring"
#define RING_DESK_TEXT_MAX 1024
#define RING_DESK_S        10 /* in which a host has changed its file */

/* A message is its kind (u8), the question's random number (u64), and a text (wire.h). */
enum ring_desk_kind {
	RING_DESK_CHANGE = 1, /* the text is the input of `domus-setup --take-change` */
	RING_DESK_ANSWER,     /* the text is empty, or says what failed */
};

#endif
