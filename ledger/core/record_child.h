/* SPDX-License-Identifier: Apache-2.0
 * Defines the stored records of child keys (child.h) and of money that is set aside (aside.h).
 * record.h explains how records are laid out. All times are on the ledger's clock.
 */
#ifndef HOLDFAST_LEDGER_CORE_RECORD_CHILD_H
#define HOLDFAST_LEDGER_CORE_RECORD_CHILD_H

#include "proto/base/types.h"

/* A child is known for a day after its end. */
#define CORE_CHILD_KEEP_US INT64_C(86400000000)

enum core_child_text {
    CORE_CHILD_CUSTOMER,
    CORE_CHILD_USER,
    CORE_CHILD_AGENT,
    CORE_CHILD_SESSION,
    CORE_CHILD_ENV,
    CORE_CHILD_LABEL,
    CORE_CHILD_TEXTS
};

/* Its key is the org and the number. Amounts and counts include all descendants. */
struct core_child {
    uint64_t number, parent; /* The parent is 0 for a direct child of the root. */
    int64_t created_us, end_us;
    int64_t budget, spent, held;
    int64_t unconfirmed, growing; /* Parts of `held`, as in struct core_counter. */
    int64_t free;                 /* What is set aside for its children, and not held. */
    uint64_t calls, refused;
    uint64_t epoch;           /* See struct core_cuts. */
    uint32_t key, team, user; /* The root, with its team and member. */
    uint32_t holds, open;     /* The holds in `held`, and those of them that are open. */
    uint32_t descendants;     /* Counted only in a direct child of the root. */
    uint16_t models_bytes;
    uint8_t text_n[CORE_CHILD_TEXTS];
    uint8_t depth, set_aside, revoked;
    uint8_t queued; /* Its money is still set aside, so it has a struct core_child_due. */
    uint32_t cut_short;
    uint8_t tail[]; /* Its models (models.h), then its texts. */
};

/* Returns whether no result depends on the record any more (retention.c). */
bool core_child_dead(const struct core_child *c, int64_t clock_us);

/* The part of a child's `spent` that was written off (write_off.h). Its key is the child's. */
struct core_child_write_off {
    int64_t amount, keep_until_us;
};
/* It is kept for 90 days after the child's end, which is longer than the child's holds can last. */
#define CORE_CHILD_WRITE_OFF_KEEP_US (90 * CORE_CHILD_KEEP_US)

/* Its key is the sealed credential. */
struct core_child_cred {
    struct proto_uuid org;
    uint64_t child;
    int64_t keep_until_us;
};

/* The cut that was made for an Idempotency-Key. Its key is the org, the sender and that value. */
struct core_child_repeat {
    struct proto_uuid command;
    uint64_t child;
    int64_t keep_until_us;
};

/* When money that is set aside returns. Its key is the org and `what`. */
struct core_child_due {
    struct proto_uuid org;
    uint64_t what; /* A child's number, CORE_DUE_OVERLAP plus a root's, or CORE_DUE_REVIEW. */
    int64_t due_us;
    uint32_t org_number;
    uint8_t pad[4];
};
#define CORE_DUE_OVERLAP (UINT64_C(1) << 63)
#define CORE_DUE_REVIEW (UINT64_C(1) << 62)

/* A child's longest life and the day after it touch this many days. */
enum { CORE_CUT_DAYS = 9 };

/* The cuts under one root. Its key is the org and the root's number, or 0 for the whole org. */
struct core_cuts {
    /* Children of the root's newest secret have this epoch. Those of the secret before have the
     * epoch before, and work until overlap_us. All other children have ended. */
    uint64_t epoch;
    int64_t overlap_us;
    int64_t overlap_free;          /* The part of the root's `free` that returns at overlap_us. */
    uint64_t last;                 /* The newest child. */
    uint64_t first[CORE_CUT_DAYS]; /* The first child of `day` and of each day before, or 0. */
    uint32_t day, today;           /* The day of the last cut, and the cuts on that day. */
    uint32_t daily_max;            /* 0 stands for PROTO_CHILD_CUTS. */
    uint32_t queued;               /* Children with that flag. */
    /* From PROTO_LEVEL_STOPPED on (child_end.h). */
    uint64_t released;     /* The root keeps nothing aside for the children up to this number. */
    uint32_t next_watched; /* The next root in the org's list, which begins at root 0; 0: none. */
    uint8_t watched;       /* The root is in that list. */
    uint8_t pad[1];
    uint16_t older_epochs; /* From PROTO_LEVEL_OVERLAPS on: so many more epochs overlap. */
};

/* Its key is the org, a scope (team, member or key) and a subject. It exists while it is not 0. */
struct core_aside {
    int64_t free;    /* Set aside, and not held. */
    int64_t running; /* Held by calls on money that was set aside. */
};

_Static_assert(sizeof(struct core_child) == 144, "child record");
_Static_assert(sizeof(struct core_child_write_off) == 16, "child_write_off record");
_Static_assert(sizeof(struct core_child_cred) == 32, "child_cred record");
_Static_assert(sizeof(struct core_child_repeat) == 32, "child_repeat record");
_Static_assert(sizeof(struct core_child_due) == 40, "child_due record");
_Static_assert(sizeof(struct core_cuts) == 136, "cuts record");
_Static_assert(sizeof(struct core_aside) == 16, "aside record");

#endif
