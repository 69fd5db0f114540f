/* SPDX-License-Identifier: Apache-2.0
 * The lines about one org: failing channels, dropped alerts, a stuck top-up, keys and admin tokens
 * that end soon, write-offs, money set aside that leaves no room for other calls, guardrails that
 * skip personal data in system prompts, and quotas that are nearly used up.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_ORG_LINES_H
#define HOLDFAST_LEDGER_ATTENTION_ORG_LINES_H

#include "ledger/core/core.h"
#include "proto/message/attention.h"

enum {
    ORG_LINES_DAYS = 7,        /* A key or token is listed this long before it ends. */
    ORG_LINES_NEWEST = 4096,   /* Only so many of an org's newest keys, and tokens, are read. */
    ORG_LINES_ASIDE_PART = 10, /* Calls have no room if such a part of what is set aside is left. */
    ORG_LINES_ASIDE_KEYS = 100000, /* So many of the newest keys are searched for that money. */
};

struct org_viewer {
    uint32_t rights; /* enum proto_right */
    uint32_t user;   /* 0: it is no member */
};

/* Adds the lines that concern the viewer. Returns the number of records that it has read. */
unsigned org_lines_add(struct attention_list *list, struct core_machine *m,
                       const struct proto_uuid *org, struct org_viewer viewer, int64_t now_us);
/* Leaves only kind, time and advice of a line about an org. Other lines stay as they are. */
void org_lines_redact(struct proto_attention_row *row);

#endif
