/* SPDX-License-Identifier: Apache-2.0
 * The values that a guardrail or a rate limit inherits. They are "inherit" in a record, and that is
 * what an omitted field means.
 *
 * But files are older than inheritance, and their omitted fields meant `off` and 0. They keep that
 * meaning for an *older record*: a guardrail without `inherit_words`, or a limit that inherits
 * nothing. While the cluster's feature level has no inheritance, every record is such a record, and
 * `inherit_words` is null.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/rules/rate_limit.h"

#define X(name) #name,
static const char *const detectors[] = {PROTO_DETECTORS(X) NULL};
#undef X
#define X(number, name) #name,
static const char *const limit_values[] = {PROTO_LIMIT_VALUES(X) NULL};
#undef X

static bool inherits(const struct org_record *r, const char *field)
{
    return r && org_is(r->values, field, ORG_INHERIT);
}

static bool any_is_inherit(yyjson_mut_val *values, const char *const *fields)
{
    while (*fields && !org_is(values, *fields, ORG_INHERIT))
        fields++;
    return *fields != NULL;
}

/* ---- the file's records ---- */

static void complete_guardrail(struct apply *a, struct org_record *r, bool is_too_early)
{
    if (!yyjson_mut_obj_get(r->entry, "inherit_words")) {
        if (is_too_early)
            tree_put(a->doc, r->values, "inherit_words", yyjson_mut_null(a->doc));
        else if (r->peer)
            tree_put(a->doc, r->values, "inherit_words",
                     yyjson_mut_obj_get(r->peer->values, "inherit_words"));
    }
    const bool is_older = is_too_early || (r->peer && !admin_is_true(r->values, "inherit_words"));
    for (const char *const *field = detectors; is_older && *field; field++)
        if (!yyjson_mut_obj_get(r->entry, *field) && !inherits(r->peer, *field))
            org_set_text(a->doc, r->values, *field, "off");
}

static void complete_limit(struct apply *a, struct org_record *r, bool is_too_early)
{
    const bool peer_is_older = r->peer && !any_is_inherit(r->peer->values, limit_values);
    if (!is_too_early && (!peer_is_older || any_is_inherit(r->entry, limit_values)))
        return;
    for (const struct org_field *f = org_sections[r->kind].fields; f->name; f++)
        if (inherits(r, f->name) && org_is_limit_value(f->name) &&
            !yyjson_mut_obj_get(r->entry, f->name))
            tree_put(a->doc, r->values, f->name,
                     admin_value(a->doc, org_field_type(r->kind, f), f->preset));
}

void apply_complete_inheritance(struct apply *a)
{
    const bool is_too_early = apply_places_are_too_early(a);
    ORG_EACH (r, &a->wanted, ORG_GUARDRAIL)
        complete_guardrail(a, r, is_too_early);
    ORG_EACH (r, &a->wanted, ORG_RATE_LIMIT)
        complete_limit(a, r, is_too_early);
}

const char *apply_inheriting_field(const struct org_record *r)
{
    if (r->kind != ORG_GUARDRAIL && r->kind != ORG_RATE_LIMIT)
        return NULL;
    if (admin_is_true(r->values, "inherit_words"))
        return "inherit_words";
    for (const char *const *f = r->kind == ORG_GUARDRAIL ? detectors : limit_values; *f; f++)
        if (inherits(r, *f))
            return *f;
    return NULL;
}

/* ---- requests. With --url, the feature level may be unknown, so a new record's request leaves
 * to the ledger what it inherits. ---- */

void apply_trim_guardrail(const struct org_record *r, yyjson_mut_val *body)
{
    const bool is_new = !r->peer && !r->row;
    yyjson_mut_val *inherit_words = yyjson_mut_obj_get(body, "inherit_words");
    if (yyjson_mut_is_null(inherit_words) || (is_new && yyjson_mut_is_true(inherit_words)))
        yyjson_mut_obj_remove_key(body, "inherit_words");
    if (!is_new || !any_is_inherit(body, detectors))
        return;
    for (const char *const *field = detectors; *field; field++)
        if (org_is(body, *field, ORG_INHERIT))
            yyjson_mut_obj_remove_key(body, *field);
    if (org_has_usual_places(body)) /* A request without all settings would choose them. */
        yyjson_mut_obj_remove_key(body, "where");
}

void apply_trim_limit(struct apply *a, const struct org_record *r, yyjson_mut_val *body)
{
    yyjson_mut_val *again = yyjson_mut_arr(a->doc);
    for (const char *const *field = limit_values; *field; field++) {
        if (!org_is(body, *field, ORG_INHERIT))
            continue;
        yyjson_mut_obj_remove_key(body, *field);
        if (r->peer && !inherits(r->peer, *field))
            tree_add(a->doc, again, *field);
    }
    if (tree_says(again))
        tree_put(a->doc, body, "inherit", again);
}
