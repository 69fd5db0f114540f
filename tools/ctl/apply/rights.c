/* SPDX-License-Identifier: Apache-2.0
 * Converts between the section `rights` and the ledger's settings: the organisation's `members_see`,
 * and a member's flags `lead` and `finance`.
 *
 * The file names the team that a member leads. With a plain flag, an unchanged file would make a lead
 * who has moved the lead of the new team.
 */
#include "tools/ctl/apply/apply.h"

bool apply_rights_are_usual(yyjson_mut_val *values)
{
    return !org_is(values, "members_see", "own") && !tree_text(values, "leads") &&
           !admin_is_true(values, "finance");
}

void apply_rights_load(struct apply *a, const struct org_record *member, yyjson_mut_val *from,
                       yyjson_mut_val *row)
{
    if (org_is(from, "members_see", "own"))
        org_set_text(a->doc, row, "members_see", "own");
    if (member && member->team && admin_is_true(from, "lead"))
        org_set_text(a->doc, row, "leads", member->team->unique_name);
    if (admin_is_true(from, "finance"))
        yyjson_mut_obj_add_true(a->doc, row, "finance");
}

void apply_rights_request(struct apply *a, const struct org_record *r, yyjson_mut_val *values,
                          yyjson_mut_val *body)
{
    if (r->subject) {
        yyjson_mut_obj_add_bool(a->doc, body, "lead", tree_text(values, "leads") != NULL);
        yyjson_mut_obj_add_bool(a->doc, body, "finance", admin_is_true(values, "finance"));
    } else {
        org_set_text(a->doc, body, "members_see", values ? org_text(values, "members_see") : "all");
    }
}
