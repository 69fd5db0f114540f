/* SPDX-License-Identifier: Apache-2.0
 * Judges from a survey how far back the nodes' logs reach, and how many copies they are. Archives
 * count only for `complete` (survey_last_copy.h).
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_HISTORY_H
#define HOLDFAST_PROTO_STATUS_SURVEY_HISTORY_H

#include "proto/message/archive.h"
#include "proto/message/attention.h"
#include "proto/message/envelope.h"

struct survey_node;

/* What one node reports about its log. */
struct survey_log {
    uint64_t first;   /* its first entry; 0: not known */
    int64_t since_us; /* the time of that entry; 0: not known */
    bool trims;       /* The operator has set a retention. */
    bool fetches;     /* It is fetching older entries, or is looking for them. */
    int64_t percent;
    char trouble[PROTO_REASON_MAX + 1]; /* why the fetching keeps failing; "": it does not */
    struct survey_archive {
        bool unread;                       /* The node has just started, and has yet to read it. */
        uint64_t first, last;              /* 0: it has no entries */
        char folder[PROTO_REASON_MAX + 1]; /* "": the node has none */
        struct archive_trouble trouble;
    } archive;
};

struct survey_history {
    uint64_t first;   /* the oldest entry that any member has; 0: not known */
    int64_t since_us; /* its time; 0: not known */
    unsigned copies;  /* members that are known to have it */
    bool complete;    /* All members answer, none has to fetch, and none has a last copy. */
};

struct survey_history survey_history_of(const struct survey_node *nodes, unsigned n);
/* Adds the lines of the kinds `history` and `archive`. */
void survey_history_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n);

#endif
