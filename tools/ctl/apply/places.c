/* SPDX-License-Identifier: Apache-2.0
 * A guardrail's `whole_request`. As on the command line, its default is `none` beside a `where`, and
 * otherwise `secrets_and_pii`. But a file that has neither field leaves `secrets` as it is, because
 * checking system prompts for personal data could stop every call.
 *
 * The value is null while the cluster's feature level cannot store it.
 */
#include "tools/ctl/apply/apply.h"

#define FIELD "whole_request"

/* With --url, only the ledger's guardrails show the level. */
bool apply_places_are_too_early(const struct apply *a)
{
    const struct org_record *any = a->live.first[ORG_GUARDRAIL];
    if (any)
        return !tree_text(any->values, FIELD);
    return a->c->client && ledger_client_level(a->c->client) < PROTO_LEVEL_GUARD_PLACES;
}

/* Returns the value that the ledger chooses for a request with all other fields of `values`. */
static const char *left_to_ledger(const struct org_record *guardrail, yyjson_mut_val *values)
{
    if (!org_has_usual_places(values))
        return "none";
    if (guardrail->peer && org_has_usual_places(guardrail->peer->values))
        return org_text(guardrail->peer->values, FIELD);
    return "secrets_and_pii";
}

void apply_complete_places(struct apply *a)
{
    ORG_EACH (r, &a->wanted, ORG_GUARDRAIL) {
        if (yyjson_mut_obj_get(r->entry, FIELD))
            continue;
        if (apply_places_are_too_early(a))
            tree_put(a->doc, r->values, FIELD, yyjson_mut_null(a->doc));
        else if (!yyjson_mut_obj_get(r->entry, "where") &&
                 strcmp(left_to_ledger(r, r->values), "secrets") == 0)
            org_set_text(a->doc, r->values, FIELD, "secrets");
    }
}

void apply_trim_places(const struct org_record *guardrail, yyjson_mut_val *body)
{
    if (!tree_text(body, FIELD) || org_is(body, FIELD, left_to_ledger(guardrail, body)))
        yyjson_mut_obj_remove_key(body, FIELD);
}
