/* SPDX-License-Identifier: Apache-2.0
 * The bytes of the file of profiles (profile_file.h): "HFPROFIL", the format number, the rows, and
 * the SHA-256 of all that. Each number has eight little-endian bytes, and code_row in
 * profile_format.c gives their order. Deadlines are stored as wall times. Pure.
 *
 * The fields that a provider refuses (habits.h) are not stored. They cost nothing to learn again,
 * and nothing else would ever end them.
 */
#ifndef HOLDFAST_EDGE_COST_PROFILE_FORMAT_H
#define HOLDFAST_EDGE_COST_PROFILE_FORMAT_H

#include "edge/cost/profile_table.h"
#include "proto/base/buf.h"

enum {
    PROFILE_FORMAT = 1,
    PROFILE_FORMAT_BYTES_MAX = PROFILE_TABLE_ROWS * 4096, /* A row has fewer than 4,096 bytes. */
    PROFILE_FORMAT_DAYS = 30, /* A row that has not changed for so long is left out. */
};

/* One moment on both clocks. */
struct edge_profile_clock {
    int64_t wall_us;
    uint64_t loop_ms;
};

enum edge_profile_decoding { EDGE_PROFILES_READ, EDGE_PROFILES_DAMAGED, EDGE_PROFILES_NEWER };

/* Exports the table's rows into `out`, which must be empty. Returns 0 or a negative errno. */
[[nodiscard]] int edge_profile_encode(struct edge_profile_table *t, struct edge_profile_clock now,
                                      struct base_buf *out);
/* Imports the rows into the table. A number outside its range becomes the nearest one within. */
enum edge_profile_decoding edge_profile_decode(struct edge_profile_table *t, const char *bytes,
                                               size_t n, struct edge_profile_clock now);

#endif
