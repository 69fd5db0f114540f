/* SPDX-License-Identifier: Apache-2.0
 * Remembers what targets have refused, so that later calls need no refused try. It is a table from
 * tags to bits. All workers share it, because a conversation's turns may reach any of them.
 *
 * An entry lasts for EDGE_HABITS_MS after it was last written. If the table is full, a new entry
 * replaces an old one, which costs its key one more unbilled try. Any thread may call these.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_REPAIR_MEMORY_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_REPAIR_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { EDGE_REPAIR_MEMORIES = 65536 };

/* Hashes bytes with a secret of the process, so no client can aim at another one's entry. */
uint64_t edge_repair_tag(const void *bytes, size_t n);

/* Takes no lock. While it returns true, a call need not look up any refusal. */
bool edge_repair_memory_is_empty(uint64_t now_ms);
/* Returns the tag's bits, or 0. */
unsigned edge_repair_memory_get(uint64_t tag, uint64_t now_ms);
void edge_repair_memory_add(uint64_t tag, unsigned bits, uint64_t now_ms);
/* Replaces the tag's bits by a number. */
void edge_repair_memory_put(uint64_t tag, unsigned number, uint64_t now_ms);
/* Gives the tag the bit 1 for as long as the process runs. edge_repair_memory_is_empty ignores it. */
void edge_repair_memory_keep(uint64_t tag);

#endif
