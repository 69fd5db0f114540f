/* SPDX-License-Identifier: Apache-2.0
 * The payload of a Raft entry: [header, [command, ...]]. The leader makes it. Each command is a
 * bin: one that cannot be decoded gets a result of its own and does not spoil the others.
 *
 * stamp_us: the leader's clock. The state machine's clock takes it, but never goes back.
 * check_index, check_chain: the leader's hash chain at an earlier index. Every node compares it
 *     with its own. 0: none.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BATCH_H
#define HOLDFAST_PROTO_MESSAGE_BATCH_H

#include "proto/wire/fields.h"

enum {
    PROTO_LOG_FORMAT = 1,
    PROTO_MACHINE_VERSION = 1,
    PROTO_BATCH_COMMANDS = 1000,    /* commands in one entry */
    PROTO_BATCH_BYTES = 256 * 1024, /* of one entry, unless a single command is longer */
    PROTO_BATCH_HEADER_MAX = 128,
};

#define PROTO_FIELDS_batch_header(F)                                                               \
    F(U8, format, 0)                                                                               \
    F(U16, machine, 0)                                                                             \
    F(I64, stamp_us, 0)                                                                            \
    F(U64, check_index, 0)                                                                         \
    F(HASH, check_chain, 0)
PROTO_DECLARE(batch_header)

/* To write: begin, add n times, then check w->full. */
void proto_batch_begin(struct proto_writer *w, const struct proto_batch_header *h, uint32_t n);
void proto_batch_add(struct proto_writer *w, const void *command, size_t n);

/* To read: open gives the header and the number of commands, next one command after the other. Both
 * return false if the entry is damaged, with the cause in r.error. next also checks that nothing
 * follows the last command. */
struct proto_batch {
    struct proto_reader r;
    struct proto_batch_header header;
    uint32_t n, left;
};
bool proto_batch_open(struct proto_batch *b, const void *p, size_t n);
bool proto_batch_next(struct proto_batch *b, struct proto_str *command);

#endif
