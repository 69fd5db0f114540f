/* SPDX-License-Identifier: Apache-2.0
 * What old_machine.c and the program holdfast-machine (b675346/main.c) write to each other, over
 * two pipes on one host. Both releases compile this file, so it includes none of theirs.
 *
 *   to the program     a page: entries, each followed by its payload; then one with index 0
 *   from the program   for each entry its events, the last one OLD_APPLIED or OLD_FAILED
 *
 * The program reads a whole page before it answers, so neither side waits for the other for ever.
 * When its input ends it writes all records to its store, and exits with 0.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_WIRE_H
#define HOLDFAST_LEDGER_MIGRATE_WIRE_H

#include <stdint.h>

#define OLD_WIRE_VERSION "1" /* the program's first argument */

enum {
    OLD_PAGE_MAX = 16 << 20, /* bytes */
    OLD_TEXT_MAX = 512 * 1024,
    /* A table that the program adds to its store: first half of a name's SHA-256 -> the name. */
    OLD_TABLE_NAMES = 255,
};

struct old_entry {
    uint64_t index, term;
    uint32_t len;
    uint16_t kind;  /* enum entry_kind */
    uint16_t texts; /* 1: each OLD_RESULT is wanted with its text */
};

enum old_event_type {
    OLD_READY = 1, /* the store is open; index, time and chain say where it stands */
    OLD_TRANSFER,
    OLD_ORG,    /* an org was made or renamed; text: its name */
    OLD_RESULT, /* only if wanted; text: the members "command" and "result", as JSON */
    OLD_APPLIED,
    OLD_FAILED, /* text: the cause */
};

/* Followed by text_n bytes. */
struct old_event {
    uint32_t type, text_n;
    uint64_t index;
    int64_t time_us;
    uint32_t ordinal;           /* of a transfer or result */
    uint8_t org[16], ref[16];   /* of a transfer; org also of OLD_ORG */
    uint8_t from, to, kind;     /* of a transfer */
    uint8_t disagrees;          /* OLD_APPLIED: the leader had another chain at `checked` */
    int64_t amount;             /* of a transfer */
    uint64_t checked;           /* OLD_APPLIED: the entry whose chain was compared; 0: none */
    uint8_t chain[32];          /* OLD_APPLIED: after this entry */
    uint32_t commands, refused; /* OLD_APPLIED */
    uint32_t expired;           /* OLD_APPLIED */
    uint32_t damaged;           /* OLD_FAILED: 1 if the entry is to blame */
};

#endif
