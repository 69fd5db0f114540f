/* SPDX-License-Identifier: Apache-2.0
 * Finds records by name, number or subject in a search tree, so that a plan for thousands of records
 * does not compare each with each.
 */
#include "tools/ctl/apply/apply.h"

#include "proto/base/check.h"
#include "proto/secret/address.h"

#include <search.h>

struct slot {
    const char *key;
    struct org_record *record;
};

static int compare_slots(const void *a, const void *b)
{
    return strcmp(((const struct slot *)a)->key, ((const struct slot *)b)->key);
}

struct org_record **apply_slot(struct apply *a, const char *format, ...)
{
    struct slot *slot = tree_alloc(a->doc, sizeof *slot);
    va_list ap;
    va_start(ap, format);
    slot->key = tree_vprint(a->doc, format, ap);
    va_end(ap);
    struct slot **found = (struct slot **)tsearch(slot, &a->index, compare_slots);
    CHECK(found != NULL);
    return &(*found)->record;
}

struct org_record **apply_named(struct apply *a, enum org_kind kind, const char *name)
{
    return apply_slot(a, "name %s %s", org_sections[kind].name, name);
}

struct org_record **apply_absent(struct apply *a, enum org_kind kind, const char *name)
{
    return apply_slot(a, "absent %s %s", org_sections[kind].name, name);
}

const char *apply_subject_name(struct apply *a, const struct org_record *r)
{
    const char *name = org_text(r->values, "subject");
    char address[PROTO_ADDRESS_MAX + 1];
    if (apply_subject_kind(r->values) == ORG_MEMBER && !address_read(proto_str_of(name), address))
        return tree_print(a->doc, "%s", address);
    return name;
}

struct org_record **apply_unnamed(struct apply *a, const struct org_record *r)
{
    return apply_slot(a, "unnamed %s", org_title(a->doc, r));
}

struct org_record **apply_in_file(struct apply *a, const struct org_record *r)
{
    return apply_slot(a, "file %s", org_title(a->doc, r));
}

struct org_record **apply_budgets_of(struct apply *a, const char *scope, const char *subject)
{
    return apply_slot(a, "budgets %s %s", scope, subject);
}

struct org_record **apply_defaults_of(struct apply *a, const char *scope, const char *team)
{
    return apply_slot(a, "defaults %s %s", scope, team);
}

struct org_record **apply_siblings(struct apply *a, const struct org_record *r)
{
    if (tree_text(r->values, "team"))
        return apply_defaults_of(a, org_text(r->values, "scope"), org_text(r->values, "team"));
    return apply_budgets_of(a, org_text(r->values, "scope"), org_text(r->values, "subject"));
}

static struct org_record **any_default(struct apply *a, const struct org_record *budget)
{
    return apply_slot(a, "any default %s", org_text(budget->values, "scope"));
}

bool apply_scope_has_default(struct apply *a, const struct org_record *budget)
{
    return *any_default(a, budget) != NULL;
}

void apply_add_sibling(struct apply *a, struct org_record *budget)
{
    struct org_record **siblings = apply_siblings(a, budget);
    budget->sibling = *siblings;
    *siblings = budget;
    if (org_is_record_default(budget->values) || admin_is_true(budget->values, "default"))
        *any_default(a, budget) = budget;
    if (budget->team) {
        budget->next_of_team = a->of_teams;
        a->of_teams = budget;
    }
}

enum org_kind apply_subject_kind(yyjson_mut_val *values)
{
    if (org_is_record_default(values))
        return ORG_KINDS;
    if (org_is(values, "scope", "team"))
        return ORG_TEAM;
    if (org_is(values, "scope", "key"))
        return ORG_KEY;
    if (org_is(values, "scope", "member"))
        return ORG_MEMBER;
    return ORG_KINDS;
}

/* The document owns the slots. */
static void keep_slot(void *slot)
{
    (void)slot;
}

void apply_index_close(struct apply *a)
{
    tdestroy(a->index, keep_slot);
}
