/* SPDX-License-Identifier: Apache-2.0
 * Finds the record that a text stands for. Any text can be a record's name. Besides, "3" and "#3"
 * can be number 3, "name:3" can be the name "3", and a key has a public part. One rule holds for
 * all kinds of records: a text that fits two records is refused as ambiguous, and none is chosen.
 *
 * - A revoked or deleted record keeps its number. It keeps its name unless a live record has it.
 * - Spaces at the ends of a name count only to tell records apart.
 * - Only the rows that the caller may list count, so an error reveals no other record.
 * - Leading zeros set a number apart from a name such as "#3". A number that is longer than any
 *   name needs no search. Nor does the number of a member or an invitation, or an org's UUID.
 *
 * The caller asks the ledger: admin_lookup_begin, admin_lookup_row for every row of
 * admin_lookup_query, then admin_lookup_end.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LOOKUP_H
#define HOLDFAST_PROTO_ADMIN_LOOKUP_H

#include "proto/admin/admin.h"

#define ADMIN_NAME_PREFIX "name:"
/* Formats a record's number for a command that we print. Unquoted, # begins a shell's comment. */
#define ADMIN_NUMBER_WORD "\"#%u\""

enum { ADMIN_SHOWN_MAX = 400 };

struct admin_lookup {
    enum admin_kind kind;
    uint8_t query;
    const char *what; /* as "team" */
    struct proto_str want;
    struct proto_str forced; /* what follows ADMIN_NAME_PREFIX in `want`. Else empty */
    struct proto_str name;   /* for the query: the id of an address. Else empty */
    unsigned hits;
    bool exact;                     /* the hits have the name as it is typed, with all its blanks */
    struct proto_uuid org;          /* the result, for orgs */
    uint32_t number;                /* the result, for the others */
    uint32_t dead;                  /* a deleted or revoked record that has this name; 0: none */
    uint32_t same_number;           /* the text read as a number; 0: it is none */
    bool has_mark;                  /* the text has # before that number */
    bool number_taken;              /* a record has that number */
    uint32_t longest_mark;          /* bytes of the longest name that is # and that number */
    bool fits_want, fits_forced;    /* a record, live or not, has that text as its name */
    bool is_ambiguous;              /* admin_lookup_end() has refused the text for that reason */
    char alike[PROTO_NAME_MAX + 1]; /* a name that differs only in letter case; empty: none */
    char shown[ADMIN_SHOWN_MAX];    /* ids of the hits, as many as fit */
};

/* kind ADMIN_UUID: an org. The text is not copied. true: it is an id, and the result is there. */
bool admin_lookup_begin(struct admin_lookup *l, enum admin_kind kind, struct proto_str text);
/* Returns the query for the records that the text can stand for. The caller adds the org. */
struct proto_query_head admin_lookup_query(const struct admin_lookup *l);
void admin_lookup_compare(struct admin_lookup *l, const union admin_row *row);
/* The same for an encoded row. false: it cannot be decoded. */
bool admin_lookup_row(struct admin_lookup *l, struct proto_str row);
/* NULL: the result is there. Else the code of the error: "ambiguous", or one as "TEAM_UNKNOWN". */
const char *admin_lookup_end(struct admin_lookup *l, char why[ADMIN_WHY_MAX]);
/* Returns what follows ADMIN_NAME_PREFIX in `text`, or "" if it lacks the prefix. */
struct proto_str admin_lookup_forced_name(struct proto_str text);
/* Whether `text` is `name`, with or without the prefix. For a caller that sees only one record. */
bool admin_lookup_is_name(struct proto_str text, struct proto_str name);
/* The name in a row of this kind; "": the record is deleted or revoked. Not for people. */
struct proto_str admin_lookup_name(enum admin_kind kind, const union admin_row *row);

#endif
