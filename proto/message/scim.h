/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands and the query with which an org's identity provider manages users through
 * SCIM. ledger/core/people/scim.c has the rules.
 *
 * The ledger keeps an *entry* (a SCIM record) for each of these users. The entry is stored under
 * the *member number*, which is the user's id within the org. The ledger cannot read the user's
 * SCIM attributes. The gateway encrypts or hashes them with the cluster's vault key
 * (proto/secret/vault.h), and sends these fields:
 *   profile      holds the encrypted attributes.
 *   user_name    is the keyed hash of the attribute userName, which is unique in the org.
 *   external_id  is the keyed hash of the attribute externalId, or all zero if there is none.
 *   email        is the *address id* of the work e-mail address, or all zero if there is none. An
 *                address id is the keyed hash that vault_address_id computes.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_SCIM_H
#define HOLDFAST_PROTO_MESSAGE_SCIM_H

#include "proto/message/people.h"

enum {
    PROTO_SCIM_PROFILE_MAX = 1024, /* An encrypted profile has at most this many bytes. */
    PROTO_SCIM_PAGE = 100,         /* One answer lists at most this many users. */
    PROTO_SCIM_SCAN = 1024,        /* One query scans at most this many member numbers. */
};

/* These are the SCIM states of a person, as X(number, name).
 *   managed      The person is a member whom the identity provider can deactivate.
 *   provisioned  The person is not a member yet, but joins the org at the first sign-in by SSO.
 *   deactivated  The person is not a member, and cannot become one. */
#define PROTO_SCIM_STATES(X) X(1, managed) X(2, provisioned) X(3, deactivated)
#define X(number, name) PROTO_SCIM_##name = (number),
enum proto_scim_state { PROTO_SCIM_STATES(X) };
#undef X
/* Returns the state's name, or "?" for an unknown number. */
const char *proto_scim_state_name(unsigned state);

enum proto_scim_turn { PROTO_SCIM_KEEP, PROTO_SCIM_ACTIVATE, PROTO_SCIM_DEACTIVATE };

/* scim_put creates or changes a user's SCIM entry, and returns the user's member number.
 *   member   is the member number of the user to change, or 0 to create an entry. `person` and
 *            `address` (people.h) are set only to create an entry, and identify its user.
 *   alias    is a second way to find an existing member, because userName may also be an e-mail
 *            address. `alias` is the address id of userName. If no member matches `person`, the
 *            member who matches `alias` gets the new entry.
 *   turn     says whether to activate or deactivate the person (enum proto_scim_turn).
 *   name     is the member's new name, or is empty to keep the old name.
 *   profile  holds the new attributes, or is empty to keep the old ones.
 *   old_alias  is the `alias` of the stored profile. The ledger needs it for an entry that was
 *            written below PROTO_LEVEL_USER_NAMES.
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
    F(HASH, email, 0)                                                                              \
    F(LEVEL, user_names, PROTO_LEVEL_USER_NAMES)                                                   \
    F(HASH, old_alias, 0)
PROTO_DECLARE(scim_put)
/* scim_delete removes the member from the org, and deletes the member's entry. old_alias is as in
 * scim_put. */
#define PROTO_FIELDS_scim_delete(F)                                                                \
    F(U32, member, 0)                                                                              \
    F(LEVEL, user_names, PROTO_LEVEL_USER_NAMES)                                                   \
    F(HASH, old_alias, 0)
PROTO_DECLARE(scim_delete)

/* The query `scim_users` returns a row for each SCIM entry, and for each member without an entry.
 * `profile` is empty if no attributes are stored. The query's fields select one of three forms:
 *  - If `name` is set, the query searches for one user. `name` holds two hashes in hex. The first
 *    is compared with the hashed attributes of the entries. If no entry matches, the second hash is
 *    looked up as an address id, which also finds a member without an entry.
 *  - If `of` is set, the query returns the row of the user with the member number `of`, if there is
 *    one.
 *  - Otherwise the query scans PROTO_SCIM_SCAN member numbers, and returns up to PROTO_SCIM_PAGE
 *    rows. The scan starts after the member number in the lower 32 bits of `after`. The upper 32
 *    bits say how many rows to skip. An extra row ends the answer: its `member` is 0, and its
 *    `counted` says how many users the scan has found. */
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
