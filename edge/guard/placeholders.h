/* SPDX-License-Identifier: Apache-2.0
 * The values that were taken out of one request, and their placeholders, such as <EMAIL_1>. Each kind
 * is numbered by first appearance. So every turn of a conversation begins with the same text, and the
 * provider's prompt cache stays good. Pure; all zero is an empty table.
 *
 * A kind is an enum edge_scan_kind, or a higher number that stands for a label of a moderator.
 *
 * Bounds: EDGE_PLACEHOLDERS_MAX different values, and EDGE_LABELS_MAX labels of moderators. A call with
 * more is refused.
 */
#ifndef HOLDFAST_EDGE_GUARD_PLACEHOLDERS_H
#define HOLDFAST_EDGE_GUARD_PLACEHOLDERS_H

#include "edge/scan/scan.h"
#include "proto/base/types.h"

enum {
    EDGE_PLACEHOLDERS_MAX = 65536,
    EDGE_PLACEHOLDER_BYTES = 64, /* every placeholder is shorter */
    EDGE_LABEL_BYTES = 40,       /* ... and every label, as PERSON */
    EDGE_LABELS_MAX = 128,
    EDGE_KINDS_MAX = EDGE_SCAN_KIND_COUNT + EDGE_LABELS_MAX,
};

struct edge_placeholders {
    void *by_value, *by_number; /* trees of search.h */
    uint32_t n;
    uint32_t longest; /* No value has more bytes. */
    size_t memory;    /* The values and their entries take about so many bytes. */
    uint32_t last[EDGE_KINDS_MAX];
    char (*labels)[EDGE_LABEL_BYTES]; /* of moderators; NULL: none */
    unsigned n_labels;
};

void edge_placeholders_close(struct edge_placeholders *p); /* wipes the values */

/* The kind of a label, which is copied; or -ENOMEM or -E2BIG. */
__attribute__((warn_unused_result)) int edge_placeholders_kind(struct edge_placeholders *p,
                                                               const char *label);
/* Writes "<EMAIL" + tail + ">". */
void edge_placeholder_write(const struct edge_placeholders *p, unsigned kind, const char *tail,
                            char out[EDGE_PLACEHOLDER_BYTES]);
/* The placeholder of a value, which is copied. 0, -ENOMEM or -E2BIG. */
__attribute__((warn_unused_result)) int edge_placeholders_add(struct edge_placeholders *p,
                                                              unsigned kind, struct proto_str value,
                                                              char out[EDGE_PLACEHOLDER_BYTES]);
/* Numbers that the text uses itself are not given out from now on. */
void edge_placeholders_avoid(struct edge_placeholders *p, struct proto_str text);

/* What stands at the start of a text. */
struct edge_placeholder {
    uint32_t n;             /* bytes of a placeholder of the table; 0: there is none */
    struct proto_str value; /* of that one */
    bool unfinished;        /* the whole text may be the beginning of one */
};
/* json: the text is JSON, so the angle brackets may be escaped. */
struct edge_placeholder edge_placeholders_read(const struct edge_placeholders *p,
                                               struct proto_str text, bool json);

#endif
