/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands and the query with which an org's identity provider manages users through
 * SCIM. ledger/core/scim.c has the rules.
 *
 * The ledger keeps an *entry* for each such person, under the person's member number. The ledger
 * cannot read the person's attributes. An edge that has the vault key sends them encrypted, or as
 * keyed hashes (ids):
 *   profile      holds the encrypted attributes.
 *   user_name    is the id of userName, which is unique in the org.
 *   external_id  is the id of externalId, or all zero if there is none.
 *   email        is the address id of the work email, or all zero if there is none.
 */
#ifndef HOLDFAST_PROTO_SCIM_H
#define HOLDFAST_PROTO_SCIM_H

#include "proto/people.h"

enum {
    PROTO_SCIM_PROFILE_MAX = 1024, /* An encrypted profile has at most this many bytes. */
    PROTO_SCIM_PAGE = 100,         /* One answer lists at most this many users. */
    PROTO_SCIM_SCAN = 1024,        /* One query scans at most this many member numbers. */
};

/* These are the SCIM states of a person, as X(number, name).
 *   managed      The person is a member whom the identity provider can deactivate.
 *   provisioned  The person becomes a member at the first sign-in by SSO.
 *   deactivated  The person is not a member, and cannot become one. */
#define PROTO_SCIM_STATES(X) X(1, managed) X(2, provisioned) X(3, deactivated)
#define X(number, name) PROTO_SCIM_##name = (number),
enum proto_scim_state { PROTO_SCIM_STATES(X) };
#undef X
/* Returns the state's name, or "?" for an unknown number. */
const char *proto_scim_state_name(unsigned state);

enum proto_scim_turn { PROTO_SCIM_KEEP, PROTO_SCIM_ACTIVATE, PROTO_SCIM_DEACTIVATE };

/* scim_put creates or changes an entry, and returns the member's number.
 *   member   is 0 to create an entry. Only then are `person` and `address` set, to identify the
 *            person.
 *   alias    is the address id of userName. If no member has the address `person`, the member with
 *            the address `alias` gets the new entry.
 *   turn     says whether to activate or deactivate the person (enum proto_scim_turn).
 *   name     replaces the member's name, unless it is empty.
 *   profile  replaces the attributes, unless it is empty.
 * The result is ALREADY_MEMBER if the person has an entry already, and IDENTITY_TAKEN if another
 * entry has the userName. */
#define PROTO_FIELDS_scim_put(F)                                                                   \
    PROTO_PERSON(F)                                                                                \
    F(HASH, alias, 0)                                                                              \
    F(U32, member, 0)                                                                              \
    F(U8, turn, 0)                                                                                 \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(BIN, profile, PROTO_SCIM_PROFILE_MAX)                                                        \
    F(HASH, user_name, 0)                                                                          \
    F(HASH, external_id, 0)                                                                        \
    F(HASH, email, 0)
PROTO_DECLARE(scim_put)
/* scim_delete removes the member from the org, and deletes the member's entry. */
#define PROTO_FIELDS_scim_delete(F) F(U32, member, 0)
PROTO_DECLARE(scim_delete)

/* The query `scim_users` returns a row for each entry, and for each member without an entry.
 * `profile` is empty if none is stored. The query has three forms:
 *   - With `name`, it returns at most one row. `name` holds two ids in hex. The first is looked up
 *     among the entries. The second is an address id, which finds a member without an entry.
 *   - With `of`, it returns the row of the member whose number is `of`, if there is one.
 *   - Otherwise it scans the next PROTO_SCIM_SCAN member numbers, and returns up to PROTO_SCIM_PAGE
 *     rows. The upper 32 bits of `after` say how many rows to skip. An extra last row has member 0,
 *     and its `counted` is the number of users in the scanned range. */
#define PROTO_FIELDS_scim_row(F)                                                                   \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(BIN, name, PROTO_SEALED_NAME_MAX)                                                            \
    F(BIN, profile, PROTO_SCIM_PROFILE_MAX)                                                        \
    F(BOOL, active, 0)                                                                             \
    F(I64, created_us, 0)                                                                          \
    F(I64, changed_us, 0)                                                                          \
    F(U32, counted, 0)
PROTO_DECLARE(scim_row)

#endif
