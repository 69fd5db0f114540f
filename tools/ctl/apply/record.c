/* SPDX-License-Identifier: Apache-2.0
 * Reads, compares and describes the values of an org file's records.
 */
#include "tools/ctl/apply/org_file.h"

#include "proto/rules/budget.h"
#include "proto/rules/guardrail.h"
#include "proto/rules/money.h"
#include "proto/rules/rate_limit.h"
#include "proto/rules/window.h"
#include "proto/text/plain.h"

#include <stdlib.h>

struct org_record *org_add(yyjson_mut_doc *doc, struct org_records *to, enum org_kind kind)
{
    struct org_record *r = tree_alloc(doc, sizeof *r);
    *r = (struct org_record){.kind = kind, .values = yyjson_mut_obj(doc), .unique_name = ""};
    if (to->last[kind])
        to->last[kind]->next = r;
    else
        to->first[kind] = r;
    to->last[kind] = r;
    return r;
}

const char *org_text(yyjson_mut_val *values, const char *field)
{
    return admin_text_of(values, field).p;
}

void org_set_text(yyjson_mut_doc *doc, yyjson_mut_val *values, const char *field, const char *text)
{
    tree_put(doc, values, field, yyjson_mut_str(doc, text));
}

bool org_is(yyjson_mut_val *values, const char *field, const char *text)
{
    return strcmp(org_text(values, field), text) == 0;
}

bool org_same(yyjson_mut_val *a, yyjson_mut_val *b, const char *field)
{
    return yyjson_mut_equals(yyjson_mut_obj_get(a, field), yyjson_mut_obj_get(b, field));
}

int64_t org_dollars(yyjson_mut_val *budget, const char *field)
{
    int64_t nanos;
    if (proto_money_parse(admin_text_of(budget, field), &nanos) != 0)
        return PROTO_NO_LIMIT;
    return nanos;
}

int64_t org_limit(yyjson_mut_val *budget)
{
    return org_dollars(budget, "limit");
}

unsigned org_window_rank(yyjson_mut_val *budget)
{
    for (unsigned window = 1; window <= PROTO_WINDOW_LAST; window++)
        if (org_is(budget, "window", proto_window_name(window)))
            return proto_window_rank(window);
    return 0;
}

static int compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

yyjson_mut_val *org_models(yyjson_mut_doc *doc, yyjson_mut_val *list)
{
    const char **names = (const char **)tree_alloc(doc, yyjson_mut_arr_size(list) * sizeof *names);
    yyjson_mut_val *sorted = yyjson_mut_arr(doc);
    size_t n = 0;
    JSON_EACH (name, list)
        names[n++] = admin_copy(doc, proto_plain_trim(admin_text(name))).p;
    qsort((void *)names, n, sizeof *names, compare_texts);
    for (size_t i = 0; i < n; i++)
        if (i == 0 || strcmp(names[i - 1], names[i]) != 0)
            yyjson_mut_arr_add_str(doc, sorted, names[i]);
    if (yyjson_mut_arr_size(sorted) == 1 && tree_lists(sorted, "*"))
        yyjson_mut_arr_clear(sorted);
    return sorted;
}

const char *org_show(yyjson_mut_doc *doc, yyjson_mut_val *value)
{
    const struct proto_str text = admin_text(value);
    if (text.n > 0 && proto_utf8_clean(text))
        return admin_copy(doc, text).p;
    if (yyjson_mut_is_arr(value)) {
        yyjson_mut_val *items = yyjson_mut_arr(doc);
        JSON_EACH (item, value)
            yyjson_mut_arr_add_str(doc, items, org_show(doc, item));
        return tree_print(doc, "[%s]", tree_join(doc, items, ", "));
    }
    char *json = yyjson_mut_val_write(value, 0, NULL);
    const char *shown = tree_print(doc, "%s", json ? json : "?");
    free(json);
    return shown;
}

unsigned org_scope(yyjson_mut_val *values)
{
    return proto_scope_parse(admin_text_of(values, "scope"));
}

bool org_is_record_default(yyjson_mut_val *values)
{
    return proto_scope_has_record_defaults(org_scope(values)) && org_is(values, "subject", "*");
}

const char *org_whose(yyjson_mut_doc *doc, const struct org_record *r)
{
    if (org_is(r->values, "scope", "org"))
        return "the organisation";
    if (tree_text(r->values, "team"))
        return tree_print(doc, "each %s of team \"%s\"", org_text(r->values, "scope"),
                          org_text(r->values, "team"));
    return tree_print(doc, "%s \"%s\"", org_text(r->values, "scope"),
                      org_text(r->values, "subject"));
}

const char *org_title(yyjson_mut_doc *doc, const struct org_record *r)
{
    const char *noun = org_sections[r->kind].singular;
    if (r->unique_name[0])
        return tree_print(doc, "%s \"%s\"", noun, r->unique_name);
    const char *title = tree_print(doc, "%s of %s", noun, org_whose(doc, r));
    if (r->kind != ORG_BUDGET && r->kind != ORG_RATE_LIMIT)
        return title;
    if (r->kind == ORG_BUDGET)
        title = tree_print(doc, "%s, %s", title, org_text(r->values, "window"));
    yyjson_mut_val *models = yyjson_mut_obj_get(r->values, "models");
    if (yyjson_mut_arr_size(models) == 0)
        return title;
    return tree_print(doc, "%s, for %s", title, org_show(doc, models));
}

size_t org_line(yyjson_mut_val *entry, const char *field)
{
    JSON_KEYS (key, entry)
        if (yyjson_mut_equals_str(key, field))
            return tree_line(key);
    return yyjson_mut_is_obj(entry) ? tree_line(entry) : 1;
}

bool org_has_usual_places(yyjson_mut_val *guardrail)
{
    uint32_t where = 0;
    for (unsigned place = 1; place <= PROTO_PLACE_LAST; place++)
        if (tree_lists(yyjson_mut_obj_get(guardrail, "where"), proto_place_name(place)))
            where |= 1u << place;
    return where == PROTO_USUAL_PLACES;
}

/* Returns whether a guardrail's entry in a file has `where`, or would have it in an export. */
static bool names_places(const struct org_record *guardrail)
{
    if (guardrail->entry)
        return yyjson_mut_obj_get(guardrail->entry, "where") != NULL;
    return !org_has_usual_places(guardrail->values);
}

bool org_is_limit_value(const char *field)
{
#define X(number, name) " " #name
    return tree_among(field, &PROTO_LIMIT_VALUES(X)[1]);
#undef X
}

static bool can_inherit(const struct org_record *limit)
{
    return proto_limit_can_inherit(org_scope(limit->values),
                                   proto_name_trim(admin_text_of(limit->values, "subject")));
}

yyjson_mut_val *org_default(yyjson_mut_doc *doc, const struct org_record *r,
                            const struct org_field *f)
{
    const char *text = f->preset;
    if (!text)
        return NULL;
    if (strcmp(f->name, "alert_at") == 0 && org_is(r->values, "subject", "*"))
        text = "100";
    if (strcmp(f->name, "whole_request") == 0 && names_places(r))
        text = "none";
    if (strcmp(text, ORG_INHERIT) == 0 &&
        yyjson_mut_is_null(yyjson_mut_obj_get(r->values, "inherit_words")))
        text = "off"; /* The feature level has no inheritance. */
    if (r->kind == ORG_RATE_LIMIT && org_is_limit_value(f->name) && can_inherit(r))
        return yyjson_mut_str(doc, ORG_INHERIT);
    return admin_value(doc, org_field_type(r->kind, f), text);
}
