/* SPDX-License-Identifier: Apache-2.0
 * Finds a part of the history that only one of several machines has, in its log or its archive.
 * Seeding fetches no archive, so such a part is lost with that machine. Entries that their node is
 * going to delete without an archive do not count, and backups are no copies.
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_LAST_COPY_H
#define HOLDFAST_PROTO_STATUS_SURVEY_LAST_COPY_H

#include "proto/status/survey.h"

struct survey_last_copy {
    const struct survey_node *holder; /* NULL: there is no such part, or a member may have a copy */
    const struct survey_node *taker;  /* the member that should get a copy */
    uint64_t first, last;
    bool is_fault; /* It is no fault if all other members are set to delete their old entries. */
};

/* Returns the oldest such part. */
struct survey_last_copy survey_last_copy_of(const struct survey_node *nodes, unsigned n);
/* Adds the line that says what to copy where. */
void survey_last_copy_line(struct attention_list *list, const struct survey_last_copy *part);

#endif
