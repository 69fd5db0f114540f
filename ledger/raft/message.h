/* SPDX-License-Identifier: Apache-2.0
 * What ledger nodes send each other: libraft's messages in canonical MessagePack.
 *
 * A message is one array: [version, cluster, group, from, to, incarnation, sequence, clock_us,
 * kind, notice, body]. The body is an array whose fields depend on the kind (message.c). The head
 * differs for each receiver; the body is encoded once and sent to all. A new version may be sent
 * only when the feature level in force says that every node knows it.
 *
 * The decoder accepts one encoding of each message. It refuses everything that the engine or a
 * CHECK could not handle: terms out of order, invalid configurations, lengths out of bounds. It
 * allocates nothing; what it returns points into the caller's bytes.
 */
#ifndef HOLDFAST_LEDGER_RAFT_MESSAGE_H
#define HOLDFAST_LEDGER_RAFT_MESSAGE_H

#include "ledger/raft/notice.h"
#include "ledger/store/entry.h"
#include "proto/wire/wire.h"

#include <raft.h>

enum {
    MESSAGE_VERSION = 2,
    MESSAGE_NOTICE = 7, /* our own kind, beside libraft's: a head with its notice, no content */
    MESSAGE_HEAD_MAX = 128 + NOTICE_MAX, /* bytes */
    MESSAGE_ENTRIES_MAX = 4096,          /* in one AppendEntries */
    MESSAGE_ENTRY_OVERHEAD = 24,         /* bytes of an entry in addition to its payload */
    MESSAGE_BODY_OVERHEAD = 64,          /* bytes of a body without its entries or configuration */
};

/* Higher indexes, terms and ids are refused, so that sums of them cannot overflow. */
#define MESSAGE_NUMBER_MAX (UINT64_MAX >> 2)
/* The same for clocks: microseconds from 1970, in either direction. */
#define MESSAGE_CLOCK_MAX_US (INT64_MAX >> 3)

struct message_head {
    struct proto_uuid cluster;
    uint16_t group;
    uint64_t from, to;
    uint64_t incarnation, sequence; /* order of the sender's messages to this receiver */
    int64_t clock_us;               /* the sender's wall clock */
    struct notice notice;
};

struct message {
    struct message_head head;
    struct raft_message raft;  /* its pointers are not set */
    struct log_entry *entries; /* AppendEntries: the caller's array, append_entries.n_entries */
    struct proto_str conf;     /* InstallSnapshot: the configuration */
};

/* kind: enum raft_message_type or MESSAGE_NOTICE, as in raft_message.type. Returns the length. */
size_t message_put_head(uint8_t out[MESSAGE_HEAD_MAX], const struct message_head *head,
                        unsigned kind);
/* The body of any kind. `entries` are those of an AppendEntries, `conf` the configuration of an
 * InstallSnapshot; the fields of `m` for them are not read. */
void message_put_body(struct proto_writer *w, const struct raft_message *m,
                      const struct log_entry *entries, unsigned n, struct proto_str conf);

/* 0; -EPROTONOSUPPORT for another version; -EBADMSG for anything else, with the cause in *why
 * (static text). */
__attribute__((warn_unused_result)) int
message_decode(const void *bytes, size_t n, struct message *out,
               struct log_entry entries[MESSAGE_ENTRIES_MAX], const char **why);
/* Reads only the head, also of a message for another cluster. */
bool message_peek(const void *bytes, size_t n, struct message_head *out);

#endif
