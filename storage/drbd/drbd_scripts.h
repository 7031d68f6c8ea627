/* SPDX-License-Identifier: Apache-2.0
 * The shell scripts of replicated pools. Each can find its work half done. Private to storage/.
 *
 * All take the same arguments: helper, pool, group, logical volume, port, size, "good" or "stale", and two of their own. */
#ifndef DOMUS_STORAGE_DRBD_SCRIPTS_H
#define DOMUS_STORAGE_DRBD_SCRIPTS_H

extern const char drbd_script_list[];   /* prints a line "LOGICAL-VOLUME BYTES" for each copy */
extern const char drbd_script_space[];  /* prints the group's bytes, and the free ones */
extern const char drbd_script_draft[];  /* makes LOGICAL-VOLUME+ of zeros, or of [file, object] */
extern const char drbd_script_seal[];   /* makes the draft the first copy */
extern const char drbd_script_sweep[];  /* [where an image was unpacked] */
extern const char drbd_script_remove[]; /* [zero or discard] */
extern const char drbd_script_tend[];   /* own address, peer's address; reads the secret */
extern const char drbd_script_map[], drbd_script_unmap[];

#endif
