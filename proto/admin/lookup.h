/* SPDX-License-Identifier: Apache-2.0
 * From what people write to what the ledger knows: an org by name or UUID; a team, key or channel by
 * name, number or #number, a key also by its public part. Names need not be unique. A name that several
 * records have is refused, with their ids; none of them is chosen. Blanks at the ends of a name
 * count only to tell such records apart.
 *
 * The caller asks the ledger: admin_lookup_begin, admin_lookup_row for every row of `query`, then
 * admin_lookup_end.
 */
#ifndef HOLDFAST_PROTO_ADMIN_LOOKUP_H
#define HOLDFAST_PROTO_ADMIN_LOOKUP_H

#include "proto/admin/admin.h"

enum { ADMIN_SHOWN_MAX = 400 };

struct admin_lookup {
    enum admin_kind kind;
    uint8_t query;
    const char *what; /* as "team" */
    struct proto_str want;
    struct proto_str name; /* for the query: the id of an address. Else empty */
    unsigned hits;
    bool exact;                     /* the hits have the name as it is typed, with all its blanks */
    struct proto_uuid org;          /* the result, for orgs */
    uint32_t number;                /* the result, for the others */
    uint32_t dead;                  /* a deleted or revoked record that has this name; 0: none */
    uint32_t same_number;           /* the text read as a number; 0: it is none */
    bool number_taken;              /* a record has that number, and another name */
    bool number_wins;               /* a key or budget in use has that number */
    char alike[PROTO_NAME_MAX + 1]; /* a name that differs only in letter case; empty: none */
    char shown[ADMIN_SHOWN_MAX];    /* ids of the hits, as many as fit */
};

/* kind ADMIN_UUID: an org. The text is not copied. true: it is an id, and the result is there. */
bool admin_lookup_begin(struct admin_lookup *l, enum admin_kind kind, struct proto_str text);
void admin_lookup_compare(struct admin_lookup *l, const union admin_row *row);
/* The same for an encoded row. false: it cannot be decoded. */
bool admin_lookup_row(struct admin_lookup *l, struct proto_str row);
/* NULL: the result is there. Else the code of the error: "ambiguous", or one as "TEAM_UNKNOWN". */
const char *admin_lookup_end(struct admin_lookup *l, char why[ADMIN_WHY_MAX]);
/* The name in a row of this kind; "": the record is deleted or revoked. Not for people. */
struct proto_str admin_lookup_name(enum admin_kind kind, const union admin_row *row);

#endif
