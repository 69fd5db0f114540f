/* SPDX-License-Identifier: Apache-2.0
 * CRC-32C (Castagnoli) of a log entry, or of a record of the state. It finds damage on the disk
 * whenever one is read. It does not protect against changes on purpose: the hash chain does. Any
 * thread.
 */
#ifndef HOLDFAST_LEDGER_STORE_CHECKSUM_H
#define HOLDFAST_LEDGER_STORE_CHECKSUM_H

#include "ledger/store/entry.h"

/* Of index, term, kind and payload. */
uint32_t entry_checksum(const struct log_entry *e);

/* The same for processors without an instruction for it; and for tests, to compare. */
uint32_t entry_checksum_plain(const struct log_entry *e);

uint32_t record_checksum(const void *key, size_t klen, const void *value, size_t vlen);

#endif
