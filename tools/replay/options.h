/* SPDX-License-Identifier: Apache-2.0
 * The options of holdfast-replay. Read once by main, before anything is opened; read-only after
 * that.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_OPTIONS_H
#define HOLDFAST_TOOLS_REPLAY_OPTIONS_H

#include "proto/args/args.h"

enum { REPLAY_ARCHIVES_MAX = 8 };

/* What names a call: a place in the log, a hold, or the id of a row of `calls`. */
struct replay_receipt {
    uint64_t index; /* 0: only the hold is known */
    uint32_t ordinal;
    bool has_chain;
    struct proto_hash chain;
    struct proto_uuid hold;
    uint64_t fact;
};

enum replay_month { REPLAY_ANY_MONTH, REPLAY_THIS_MONTH, REPLAY_LAST_MONTH, REPLAY_NAMED_MONTH };

struct replay_options {
    const char *dir;
    const char *old_programs; /* NULL: they are looked for */
    const char *archives[REPLAY_ARCHIVES_MAX];
    unsigned n_archives; /* 0: the log is whole */
    const char *usage;   /* NULL: no usage store is made */
    uint64_t memory_mib;
    bool json, transactions, rates, log, progress, allow_empty, copy, marks_damage, spend;
    bool has_since;
    int64_t since_us; /* 0: from the beginning */
    bool has_org;
    struct proto_uuid org;
    const char *org_name; /* in the place of `org`; NULL: not given */
    /* --by, --month or --csv asks for the lines of spend.h. */
    bool itemises, csv, by_model;
    unsigned by; /* enum proto_dimension; 0: one line for each org */
    enum replay_month month;
    int32_t named_month; /* in months since January 1970 */
    bool has_at;
    int64_t at_us;
    bool has_head; /* --expect-head: the chain as it was kept elsewhere */
    uint64_t head_index;
    struct proto_hash head;
    bool has_digest; /* --expect-digest: what an earlier audit printed */
    uint64_t digest_index;
    struct proto_hash digest;
    bool has_receipt;
    uint64_t receipt_index;
    uint32_t receipt_ordinal;
    struct proto_hash receipt_chain;
    bool has_prove;
    struct replay_receipt prove;
    const char *from_backup, *out, *check_proof; /* NULL: not given */
    bool has_saved_head;                         /* --head: of proto/message/head.h */
    struct proto_hash saved_head;
};

/* Whether the report is about this org, which has this name at the end of the log. */
bool replay_options_choose(const struct replay_options *o, const struct proto_uuid *org,
                           const char *name);

extern const struct args_option replay_options_table[];

/* Refuses options that do not go together. Returns ARGS_RUN, or the exit status. */
int replay_options_check(const struct args *args);
/* args: a command line that was read by replay_options_table. */
void replay_options_read(struct replay_options *o, const struct args *args);

#endif
