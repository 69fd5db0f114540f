/* SPDX-License-Identifier: Apache-2.0
 * The options of holdfast-replay. Read once by main, before anything is opened; read-only after
 * that.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_OPTIONS_H
#define HOLDFAST_TOOLS_REPLAY_OPTIONS_H

#include "proto/args/args.h"

struct replay_options {
    const char *dir;
    const char *old_programs; /* NULL: they are looked for */
    const char *archive; /* NULL: the log is whole */
    const char *usage;   /* NULL: no usage store is made */
    uint64_t memory_mib;
    bool json, transactions, rates, log, progress, allow_empty, copy;
    bool has_org;
    struct proto_uuid org;
    bool has_at;
    int64_t at_us;
    bool has_head; /* --expect-head: the chain as it was kept elsewhere */
    uint64_t head_index;
    struct proto_hash head;
    bool has_receipt;
    uint64_t receipt_index;
    uint32_t receipt_ordinal;
    struct proto_hash receipt_chain;
};

extern const struct args_option replay_options_table[];

/* args: a command line that was read by replay_options_table. */
void replay_options_read(struct replay_options *o, const struct args *args);

#endif
