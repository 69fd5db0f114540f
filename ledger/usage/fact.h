/* SPDX-License-Identifier: Apache-2.0
 * A fact: one event of a call, as the usage store keeps it. Facts stand one behind the other, in
 * memory and in files, in this machine's order of bytes. Each is a multiple of 8 bytes long.
 *
 * Only the reserve has the names of customer, user and so on. So the loop notes one fact when a
 * call is opened and one when it ends, and the store joins them.
 *
 * Behind the reason a fact may have a note: a refusal its encoded cause, and the end of a call one
 * byte for its receipt. Earlier releases write zeros there, and read nothing. So it is no new format.
 * Provisional prices have notes, too (provisional.h). Those of a call are lost in the join.
 * The last notes of an end are its bill, and the hash of its request ID. The join keeps the bill.
 */
#ifndef HOLDFAST_LEDGER_USAGE_FACT_H
#define HOLDFAST_LEDGER_USAGE_FACT_H

#include "ledger/core/core.h"
#include "ledger/usage/days.h"
#include "proto/base/buf.h"
#include "proto/message/bill.h"
#include "proto/message/provisional.h"

enum {
    USAGE_FORMAT = 1,       /* of all files; another layout is another number */
    USAGE_FORMAT_ZONES = 2, /* of a file that has days which are not plain (days.h) */
    USAGE_DAYS_FOLLOW =
        INT8_MIN,       /* as utc_offset: the fact's last 8 bytes are the number of its days */
    USAGE_ID_BITS = 11, /* of an id; they count the facts of one entry */
    USAGE_NAMES = PROTO_BY_provider - PROTO_BY_customer + 1,
    USAGE_WHO_MAX = 8 + USAGE_NAMES * (1 + PROTO_NAME_MAX), /* bytes of a packed usage_who */
    USAGE_FACT_MAX = 1280,
    USAGE_OPENED_PROVISIONAL = 1, /* in the flags of a call that is opened */
};
_Static_assert(PROTO_BATCH_COMMANDS + CORE_EXPIRE_PER_ENTRY <= 1 << USAGE_ID_BITS, "ids");

struct usage_fact {
    uint16_t size, status;
    uint8_t event, flags;
    int8_t utc_offset, calls;
    uint64_t id;   /* the entry's index, then USAGE_ID_BITS */
    uint64_t link; /* the place of its reserve; of one that is adjusted: the index of its settle */
    int64_t time_us;
    struct proto_uuid org, hold;
    int64_t cost, fee, written_off;
    uint32_t input, cached, output, took_ms, first_ms, refused;
    uint32_t team, key; /* from here on it is a packed usage_who, and then the reason */
    uint8_t names[];    /* each has its length in the byte before it */
};

/* Whose a call is, and what served it. */
struct usage_who {
    uint32_t team, key;
    struct proto_str name[USAGE_NAMES]; /* in the order of PROTO_USAGE_NAMES */
};
#define USAGE_NAME(who, which) (who)->name[PROTO_BY_##which - PROTO_BY_customer]

/* The id of the next fact, which is of the entry `index`. */
static inline uint64_t usage_next_id(uint64_t last_id, uint64_t index)
{
    return last_id < index << USAGE_ID_BITS ? index << USAGE_ID_BITS : last_id + 1;
}

/* Facts as the machine tells them. */
struct usage_notes {
    struct base_buf facts;
    uint64_t last_id;
    bool lost; /* there was no room for one */
};
void usage_note(struct usage_notes *notes, const struct core_call *call);

/* `end` with the names of an earlier fact of its call. `to` has USAGE_FACT_MAX bytes. */
void usage_fact_join(struct usage_fact *to, const struct usage_fact *end,
                     const struct usage_fact *earlier);
/* Takes the first of these facts. NULL: there is none, or it is damaged. */
const struct usage_fact *usage_fact_next(struct proto_str *facts);
struct proto_str usage_fact_who(const struct usage_fact *f); /* packed */
struct proto_str usage_fact_reason(const struct usage_fact *f);
/* False: it is no refusal, or has no note. Makes views. */
bool usage_fact_cause(const struct usage_fact *f, struct proto_cause *cause);
/* 1 + the ordinal of the command that has ended the call; 0: not known. */
uint32_t usage_fact_place(const struct usage_fact *f);
/* The encoded earlier tries of a call that has ended (proto/message/tries.h). */
struct proto_str usage_fact_tries(const struct usage_fact *f);
/* Reads the note of a call that is opened at a provisional price, or of an end that has a factor. The
 * first has `price` and `like`, the second what the settle says. False: there is none. Makes views. */
bool usage_fact_provisional(const struct usage_fact *f, struct proto_provisional_row *row);
/* False: it has none, as all facts of releases before 0.25.0. Makes views. */
bool usage_fact_bill(const struct usage_fact *f, struct proto_bill *bill);
/* The hash of the request ID in an end that is not yet joined; 0: it has none. */
uint64_t usage_fact_request(const struct usage_fact *f);
/* The provisional calls that a rebate ends. False: it ends none. */
struct usage_ended {
    uint64_t share, first, last;
};
bool usage_fact_ended(const struct usage_fact *rebate, struct usage_ended *ended);
int64_t usage_fact_days(const struct usage_fact *f); /* their number (days.h) */
/* The lowest format of a file that has these facts. */
unsigned usage_facts_format(struct proto_str facts);
static inline int64_t usage_fact_spent(const struct usage_fact *f)
{
    return f->cost - f->written_off + f->fee;
}
static inline bool usage_fact_is_error(const struct usage_fact *f)
{
    return f->status >= 400 && f->event != PROTO_EVENT_REFUSED;
}

/* Packs the dimensions whose PROTO_BY() is in `columns`; the others are empty. Returns the size. */
uint32_t usage_who_pack(const struct usage_who *who, unsigned columns, uint8_t to[USAGE_WHO_MAX]);
/* Makes views. What is damaged is empty. */
void usage_who_unpack(struct usage_who *who, struct proto_str packed);
/* The filters of a query. Returns the PROTO_BY() of those that are given. */
unsigned usage_who_wanted(struct usage_who *wanted, const struct proto_usage_query *q);
bool usage_who_matches(const struct usage_who *who, const struct usage_who *wanted);

#endif
