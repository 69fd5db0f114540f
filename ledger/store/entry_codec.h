/* SPDX-License-Identifier: Apache-2.0
 * A log entry as bytes. In a segment of the log the entry is the value of a record, so its length
 * is known from there. In a sequence (log files, seeding) its length stands before it. The index is
 * not among the bytes: the place says it. Numbers are little-endian.
 *
 *   entry:     term u64 | kind u8 | checksum u32 | payload
 *   sequence:  length of the entry u32 | entry | ...
 */
#ifndef HOLDFAST_LEDGER_STORE_ENTRY_CODEC_H
#define HOLDFAST_LEDGER_STORE_ENTRY_CODEC_H

#include "ledger/store/entry.h"

enum {
    ENTRY_HEAD = 8 + 1 + 4,
    ENTRY_SEQUENCE_HEAD = 4 + ENTRY_HEAD, /* bytes of an entry in a sequence, less its payload */
};

/* Writes ENTRY_HEAD + e->len bytes. */
void entry_put(uint8_t *out, const struct log_entry *e);
/* e->index is given; e->data points into p. 0, or -EUCLEAN: damaged. */
__attribute__((warn_unused_result)) int entry_get(const void *p, size_t n, struct log_entry *e);

/* The same in a sequence. put returns the number of bytes written; get moves *p on. */
size_t entry_sequence_put(uint8_t *out, const struct log_entry *e);
__attribute__((warn_unused_result)) int entry_sequence_get(const uint8_t **p, const uint8_t *end,
                                                           struct log_entry *e);

/* The same for the log files of the first format: term, kind, length, payload; no checksum. */
enum { ENTRY_FIRST_HEAD = 8 + 1 + 4 };
__attribute__((warn_unused_result)) int
entry_sequence_get_first(const uint8_t **p, const uint8_t *end, struct log_entry *e);

#endif
