/* SPDX-License-Identifier: Apache-2.0
 * Private to this folder and its tests: the bytes of a journal file.
 *
 *   one page: the head | its inode | the rest of the page is zero | record 0 | record 1 | ...
 *
 * A record is what the file knows of one hold. All of it is zero while nothing is noted there. Its
 * checksum is taken away before a change and written last, so a record that a dying process has
 * left half written does not match its checksum. Records have the byte order and the layout of the
 * machine: nobody else reads them, and a file of an earlier boot is not acted on.
 */
#ifndef HOLDFAST_EDGE_JOURNAL_RECORD_H
#define HOLDFAST_EDGE_JOURNAL_RECORD_H

#include "proto/message/command.h"

enum {
    JOURNAL_FORMAT = 1, /* another layout, or another meaning of a field, is another number */
    JOURNAL_HEAD_BYTES = 4096,
    JOURNAL_BOOT_ID = 40, /* text, filled up with zeros */
    JOURNAL_UNITS = 16,
};

struct journal_head {
    char magic[8]; /* JOURNAL_MAGIC */
    uint32_t format;
    uint32_t records;
    char boot_id[JOURNAL_BOOT_ID]; /* of the boot that the file was made in; "": unknown */
};
#define JOURNAL_MAGIC "HFJOURNL"

/* The start of the first page. Older edges write 0 behind the head, and do not read it. */
struct journal_start {
    struct journal_head head;
    uint64_t inode; /* of the file that the edge made, so a copy has another */
};

/* What a new process does about the hold. Numbers stand in files. */
enum journal_state {
    JOURNAL_FREE = 0,   /* no hold is noted */
    JOURNAL_UNSENT = 1, /* releases it: the provider has seen nothing, or has said that it failed */
    JOURNAL_SENT = 2,   /* leaves it to the ledger, where it is unconfirmed */
    JOURNAL_COST = 3,   /* settles it as the record says */
};

struct journal_record {
    uint64_t check; /* of all that follows; 0: the record is being written */
    uint8_t state;  /* enum journal_state */
    uint8_t source, class, unused[1];
    uint32_t factor_ppm; /* as in the settle. Older edges write 0 here, and do not read it */
    int64_t cost_nanos;
    struct proto_uuid hold, org;   /* org: none until the ledger has answered the reserve */
    struct proto_hash token, cred; /* cred: only until then, to find the org. Later its bytes
                                      are the settle's option, filled up with zeros */
    int64_t units[JOURNAL_UNITS];
};

_Static_assert(sizeof(struct journal_record) == 248, "the layout of a record is part of the file");
_Static_assert((int)PROTO_UNIT_COUNT <= (int)JOURNAL_UNITS, "more units need another format");
_Static_assert(PROTO_OPTION_MAX < sizeof(struct proto_hash), "an option fits the place of cred");
_Static_assert(sizeof(struct journal_start) <= JOURNAL_HEAD_BYTES, "the head has one page");

/* Finds accidents, not forgeries. Never 0. The words are mixed apart from each other, so that the
 * processor works on several at once. */
static inline uint64_t journal_check(const struct journal_record *r)
{
    uint64_t sum = 1, key = 0, word;
    for (size_t at = sizeof r->check; at < sizeof *r; at += sizeof word) {
        memcpy(&word, (const char *)r + at, sizeof word);
        key += UINT64_C(0x9e3779b97f4a7c15);
        word = (word ^ key) * UINT64_C(0xff51afd7ed558ccd);
        sum += word ^ word >> 32;
    }
    return sum != 0 ? sum : 1;
}

#endif
