/* SPDX-License-Identifier: Apache-2.0
 * Applies the body of a SCIM request (POST, PUT or PATCH) to a user's attributes. Processing
 * continues after an error, so that a deactivation is noticed even if other parts of the body are
 * invalid.
 */
#ifndef HOLDFAST_EDGE_SCIM_CHANGE_H
#define HOLDFAST_EDGE_SCIM_CHANGE_H

#include "edge/scim/user.h"

struct scim_change {
    struct scim_user user;
    /* This says whether to activate or deactivate the user. If the body sets the attribute `active`
     * more than once, the last value wins. */
    enum proto_scim_turn turn;
    const char *type; /* This is the scimType of the first error, or NULL if there was no error. */
    char why[160];
};

/* Records an error in ch->type and ch->why, unless they already hold an earlier error. */
__attribute__((format(printf, 3, 4))) void
scim_change_refuse(struct scim_change *ch, const char *type, const char *format, ...);
/* Replaces all attributes of the user by those in the body of a POST or PUT. */
void scim_change_replace(struct scim_change *ch, yyjson_val *body);
void scim_change_patch(struct scim_change *ch, yyjson_val *body);

#endif
