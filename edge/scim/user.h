/* SPDX-License-Identifier: Apache-2.0
 * With SCIM, an identity provider creates and updates the members of an org. SCIM calls a member a
 * user. This file defines the user attributes that Holdfast keeps. Its functions convert the
 * attributes between SCIM's JSON and the encrypted form that the ledger stores.
 */
#ifndef HOLDFAST_EDGE_SCIM_USER_H
#define HOLDFAST_EDGE_SCIM_USER_H

#include "edge/admin/call.h"

#define SCIM_USER_SCHEMA "urn:ietf:params:scim:schemas:core:2.0:User"

enum { SCIM_TEXT_MAX = 256 }; /* An attribute's value has at most this many bytes. */

/* Classifies the attribute paths that occur in SCIM requests, such as "name.givenName".
 *
 * The values before SCIM_TEXTS are the string attributes, and the ledger stores them in this order.
 * So add a new string attribute only directly before SCIM_TEXTS. */
enum scim_attribute {
    SCIM_USER_NAME,
    SCIM_EXTERNAL_ID,
    SCIM_EMAIL,
    SCIM_DISPLAY_NAME,
    SCIM_FORMATTED,
    SCIM_GIVEN_NAME,
    SCIM_FAMILY_NAME,
    SCIM_TEXTS,
    SCIM_ID = SCIM_TEXTS,
    SCIM_ACTIVE,
    SCIM_NAME, /* The path names the whole `name` object. */
    /* The path names entries of the list `emails`, rather than the address inside an entry.
     * Holdfast keeps only one address, so it treats these paths alike: `emails`,
     * `emails[type eq "work"]` and `emails[primary eq true]`. */
    SCIM_EMAILS,
    SCIM_OTHER, /* The path names an attribute that Holdfast ignores. */
};

struct scim_user {
    uint32_t member;
    bool active;
    int64_t created_us, changed_us;
    /* An attribute without a value is an empty string. */
    char text[SCIM_TEXTS][SCIM_TEXT_MAX + 1];
};

/* Returns the attribute that a path (RFC 7644 3.10) names, or SCIM_OTHER. */
enum scim_attribute scim_attribute_of(struct proto_str path);
/* Returns an attribute's full name, such as "name.givenName". `a` must not be SCIM_OTHER. */
const char *scim_attribute_name(enum scim_attribute a);
/* Removes the prefix `start` from the text, ignoring case. Returns false if the text has no such
 * prefix. */
bool scim_take(struct proto_str *text, const char *start);
/* Parses a SCIM user id, which is the org member's numeric id in decimal. Returns 0 if the id is
 * invalid. */
uint32_t scim_number_of(const char *text);

/* Returns the keyed hash by which the ledger looks up a userName, externalId or email. The hash is
 * all zeros for an empty text or an invalid email. */
struct proto_hash scim_id_of(const struct vault *v, enum scim_attribute a, const char *text);
/* Decrypts the ledger's row for one org member into *u. If the row has no SCIM attributes that can
 * be decrypted, the member's email address is used as both userName and email. */
void scim_user_read(const struct vault *v, const struct proto_scim_row *row, struct scim_user *u);
/* Encrypts the user's attributes into the scim_put command in c->command, and adds the hashes by
 * which the ledger looks up the user (scim_id_of). Returns false if the attributes together are too
 * long. */
bool scim_user_seal(struct admin_call *c, const struct scim_user *u);
yyjson_mut_val *scim_user_write(struct admin_call *c, const struct scim_user *u);

#endif
