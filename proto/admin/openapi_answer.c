/* SPDX-License-Identifier: Apache-2.0
 * The schema of the response to an operation of the table. A field is `required` only if every
 * successful response has it.
 */
#include "proto/admin/openapi_parts.h"

#include "proto/admin/advice/advice.h"
#include "proto/admin/bill.h"
#include "proto/admin/budget_state.h"
#include "proto/admin/hold_end_all.h"
#include "proto/admin/left.h"
#include "proto/admin/preview/preview.h"
#include "proto/admin/time/period.h"
#include "proto/admin/tries.h"
#include "proto/admin/why.h"

#include <stdio.h>

static void put_told(yyjson_mut_doc *doc, yyjson_mut_val *properties, const struct admin_field *f)
{
    char exact[64];
    for (; f && f->name; f++) {
        if (f->aside || f->kind == ADMIN_SECRET)
            continue;
        openapi_put(doc, properties, f->name, openapi_type_of(f->kind, true));
        (void)snprintf(exact, sizeof exact, "%s_nanos", f->name);
        if (f->kind == ADMIN_MONEY)
            openapi_put(doc, properties, exact, "{'type':'integer'}");
        if (f->kind == ADMIN_SUBJECT)
            openapi_put(doc, properties, "selector", "{'type':'string'}");
        if (f->word_list) {
            openapi_put(doc, properties, "word_count", "{'type':'integer'}");
            openapi_put(doc, properties, "word_note", "{'type':'string'}");
        }
    }
}

/* Requires the fields that admin_write() always writes. An unlimited amount has no NAME_nanos. */
static void require_told(yyjson_mut_doc *doc, yyjson_mut_val *schema, const struct admin_field *f)
{
    for (; f && f->name; f++)
        if (!f->aside && f->kind != ADMIN_SECRET && f->column == 0)
            openapi_require(doc, schema, f->name);
}

/* clang-format off */
static const char price_points[] = "{'type':'array','items':" OBJECT(
    "'unit','class','above','nanos_per_giga','dollars_per_million'",
    TEXT("unit") "," TEXT("class") "," COUNT("above") "," COUNT("nanos_per_giga") ","
    TEXT("dollars_per_million")) "}";
/* clang-format on */

static void require_row(yyjson_mut_doc *doc, yyjson_mut_val *schema,
                        const struct admin_operation *op)
{
    if (op->query == PROTO_QUERY_prices) {
        openapi_require(doc, schema, "model");
        openapi_put(doc, yyjson_mut_obj_get(schema, "properties"), "points", price_points);
        return;
    }
    for (const struct admin_field *f = op->row; f && f->name; f++) {
        const bool is_removed =
            op->query == PROTO_QUERY_facts && strcmp(f->name, "key_public") == 0;
        if (!is_removed)
            require_told(doc, schema, (const struct admin_field[]){*f, {0}});
    }
}

/* What org_zone.c writes. */
static void put_zone(yyjson_mut_doc *doc, yyjson_mut_val *properties,
                     const struct admin_operation *op)
{
    openapi_put(doc, properties, "utc_offset", "{'type':'integer'}");
    openapi_put(doc, properties, "utc_offset_minutes", "{'type':'integer'}");
    openapi_put(doc, properties, "time_zone", "{'type':'string'}");
    openapi_put(doc, properties, "time_zone_until", "{'type':['string','null']}");
    if (op->query && !op->rows)
        openapi_put(doc, properties, "utc_offsets",
                    "{'type':'array','items':{'type':'object','properties':{"
                    "'since':{'type':['string','null']},'minutes':{'type':'integer'}}}}");
}

static void put_advice(yyjson_mut_doc *doc, yyjson_mut_val *properties,
                       const struct admin_operation *op)
{
    static const struct admin_field counted[] = {{.name = "spent_before", .kind = ADMIN_MONEY},
                                                 {.name = "counted", .kind = ADMIN_SWITCH},
                                                 {0}};
    openapi_put(doc, properties, "notice",
                "{'type':'string','description':'human-readable; multi-line'}");
    openapi_put(doc, properties, "notices",
                "{'type':'array','items':{'$ref':'#/components/schemas/Notice'}}");
    openapi_put(doc, properties, "names",
                "{'type':'array','items':{'$ref':'#/components/schemas/Name'}}");
    if (op->query == PROTO_QUERY_budgets || op->query == PROTO_QUERY_budget)
        openapi_put(doc, properties, "matched", "{'type':['boolean','null']}");
    if (op->query == PROTO_QUERY_channels)
        openapi_put(
            doc, properties, "sends_email",
            "{'type':'boolean','description':'false if no email can be sent; otherwise absent'}");
    if (admin_is_about_channels(op))
        openapi_put(doc, properties, "courier",
                    "{'type':'string','description':'whether alerts are delivered'}");
    if (op->command == PROTO_CMD_budget_put)
        put_told(doc, properties, counted);
}

/* What why.c and tries.c write. */
static void put_why(yyjson_mut_doc *doc, yyjson_mut_val *properties)
{
    openapi_put(doc, properties, "why",
                "{'type':'string','description':'human-readable; multi-line'}");
    yyjson_mut_val *tries = openapi_put(doc, properties, "tries", "{'type':'array'}");
    put_told(
        doc,
        openapi_put(doc, openapi_put(doc, tries, "items", "{'type':'object'}"), "properties", "{}"),
        admin_try_fields);
    properties = openapi_put(doc, openapi_put(doc, properties, "refusal", "{'type':'object'}"),
                             "properties", "{}");
    for (unsigned kind = 1; admin_why_fields(kind); kind++)
        put_told(doc, properties, admin_why_fields(kind));
}

static void put_bill(yyjson_mut_doc *doc, yyjson_mut_val *properties)
{
    properties = openapi_put(doc, openapi_put(doc, properties, "bill", EMPTY), "properties", "{}");
    put_told(doc, properties, admin_bill_fields);
    yyjson_mut_val *lines = openapi_put(doc, properties, "lines", "{'type':'array'}");
    yyjson_mut_val *line = openapi_put(doc, lines, "items", EMPTY);
    put_told(doc, openapi_put(doc, line, "properties", "{}"), admin_bill_line_fields);
}

/* What left.c writes. */
static void put_left(yyjson_mut_doc *doc, yyjson_mut_val *schema, yyjson_mut_val *properties)
{
#define BUDGET "{'$ref':'#/components/schemas/BudgetShowResponse'}"
    put_told(doc, properties, admin_left_fields);
    require_told(doc, schema, admin_left_fields);
    if (yyjson_mut_obj_get(properties, "key") == NULL) /* A customer need not have a key. */
        openapi_put(doc, properties, "key", "{'type':['integer','null']}");
    openapi_put(doc, properties, "refusal", "{'type':['string','null']}");
    openapi_put(doc, properties, "binding", BUDGET);
    openapi_put(doc, properties, "budgets", "{'type':'array','items':" BUDGET "}");
    openapi_require(doc, schema, "refusal");
    openapi_require(doc, schema, "budgets");
}

/* With `all`, no command or many are sent, so the answer has no receipt. */
static void put_ended_holds(yyjson_mut_doc *doc, yyjson_mut_val *root, yyjson_mut_val *properties)
{
    put_told(doc, properties, admin_hold_end_all_answer);
    openapi_put(doc, properties, "notice",
                "{'type':'string','description':'human-readable; multi-line'}");
    JSON_KEYS (name, yyjson_mut_ptr_get(root, "/components/schemas/Receipt/properties"))
        admin_put(doc, properties, yyjson_mut_get_str(name),
                  yyjson_mut_val_mut_copy(doc, JSON_VALUE(name)));
}

/* The receipt of a dry run has the index 0. */
static void put_preview(yyjson_mut_doc *doc, yyjson_mut_val *properties)
{
    openapi_put(doc, properties, "dry_run", "{'type':'boolean'}");
    openapi_put(doc, properties, "existed", "{'type':'boolean'}");
    openapi_put(doc, properties, "changes",
                "{'type':'array','items':{'$ref':'#/components/schemas/Change'}}");
    openapi_put(doc, properties, "effects",
                "{'type':'array','items':{'$ref':'#/components/schemas/Notice'}}");
    openapi_put(doc, properties, "notice",
                "{'type':'string','description':'human-readable; multi-line'}");
}

/* Returns the shape of the ledger's result, if it has amounts. */
static unsigned shape_of(unsigned command)
{
    switch (command) {
    case PROTO_CMD_deposit:
    case PROTO_CMD_grant:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
    case PROTO_CMD_adjust:
    case PROTO_CMD_rebate:
        return PROTO_SHAPE_balances;
    case PROTO_CMD_hold_end:
        return PROTO_SHAPE_settled;
    default:
        return 0;
    }
}

static bool has_sealed(const struct admin_field *f)
{
    while (f && f->name && f->kind != ADMIN_SEALED)
        f++;
    return f && f->name;
}

/* clang-format off */
#define DOLLARS(name) TEXT(name) "," COUNT(name "_nanos")
#define OBJECTS "{'type':'array','items':" EMPTY "}"
#define LINES \
    "{'type':'array','items':{'type':'object','additionalProperties':true," \
    "'required':['model','calls','amount'],'properties':{" \
    TEXT("model") "," COUNT("calls") "," COUNT("input_tokens") "," COUNT("output_tokens") "," \
    SWITCH("rebate") "," SWITCH("estimated") "," DOLLARS("amount") "}}}"
static const char invoices[] = "{'type':'array','items':" OBJECT(
    "'number','date','due','from','to','note','lines','total','total_nanos'",
    MAYBE_TEXT("number") "," TEXT("date") "," MAYBE_TEXT("due") "," MAYBE_TEXT("from") ","
    TEXT("to") "," MAYBE_TEXT("note") "," TEXT("customer") "," TEXT("team") "," TEXT("key") ","
    "'lines':" LINES "," DOLLARS("total")) "}";
static const char document_period[] = OBJECT("'first_day','last_day'",
    MAYBE_TEXT("since") "," MAYBE_TEXT("until") "," TEXT("time_zone") "," TEXT("text") ","
    TEXT("notice") "," TEXT("first_day") "," TEXT("last_day"));
/* clang-format on */

static void put_document(yyjson_mut_doc *doc, yyjson_mut_val *properties,
                         const struct admin_operation *op)
{
    put_told(doc, properties, op->row);
    openapi_put(doc, properties, "notice",
                "{'type':'string','description':'human-readable; multi-line'}");
    if (op->org == ADMIN_ORG_NONE) {
        openapi_put(doc, properties, "month", "{'type':'string'}");
        openapi_put(doc, properties, "final", "{'type':'boolean'}");
        openapi_put(doc, properties, "currency", "{'type':'string'}");
        openapi_put(doc, properties, "organisations", OBJECTS);
        return;
    }
    openapi_put(doc, properties, "period", document_period);
    if (op->query == PROTO_QUERY_usage) {
        openapi_put(doc, properties, "changes", OBJECTS);
        openapi_put(doc, properties, "before", document_period);
        openapi_put(doc, properties, "change_percent", "{'type':['number','null']}");
        return;
    }
    static const char *const of_invoice[] = {"from", "to", "number", "due", "note"};
    for (size_t i = 0; i < sizeof of_invoice / sizeof *of_invoice; i++)
        openapi_put(doc, properties, of_invoice[i], "{'type':['string','null']}");
    openapi_put(doc, properties, "lines", LINES);
    openapi_put(doc, properties, "invoices", invoices);
    openapi_put(doc, properties, "payment_list", OBJECTS);
    openapi_put(doc, properties, "totals", EMPTY);
    openapi_put(doc, properties, "totals_only", "{'type':'boolean'}");
}

static void put_answer(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *path,
                       yyjson_mut_val *schema, const struct admin_noun *noun,
                       const struct admin_operation *op)
{
    yyjson_mut_val *properties = openapi_put(doc, schema, "properties", "{}");
    if (admin_is_report(op))
        openapi_put(
            doc, properties, "period",
            "{'type':'object','properties':{'since':{'type':['string','null']},"
            "'until':{'type':['string','null']},'time_zone':{'type':'string'},"
            "'as_asked':{'type':'boolean'},'text':{'type':'string'},'notice':{'type':'string'}}}");
    if (op->author) {
        put_document(doc, properties, op);
        return;
    }
    const bool filters = proto_query_about_usage(op->query);
    const bool of_answer = filters || admin_is_about_channels(op); /* not of each row */
    if (admin_advises(op) && of_answer)
        put_advice(doc, properties, op);
    if (has_sealed(op->row))
        openapi_put(doc, properties, "notice",
                    "{'type':'string','description':'human-readable; multi-line'}");
    if (op->rows) {
        yyjson_mut_val *list = openapi_put(doc, properties, op->rows, "{'type':'array'}");
        openapi_put(doc, properties, "next", "{'type':['integer','null']}");
        openapi_require(doc, schema, op->rows);
        openapi_require(doc, schema, "next");
        schema = openapi_json(doc, EMPTY);
        yyjson_mut_obj_add_val(doc, list, "items", openapi_name(doc, root, path, "Row", schema));
        properties = openapi_put(doc, schema, "properties", "{}");
    }
    require_row(doc, schema, op);
    put_told(doc, properties, op->command ? op->fields : op->row);
    put_told(doc, properties, op->tells);
    put_told(doc, properties, admin_answer(shape_of(op->command)));
    if (admin_advises(op) && !of_answer)
        put_advice(doc, properties, op);
    if (admin_is_report(op))
        openapi_put(doc, properties, "local_time", "{'type':'string'}");
    if (op->query == PROTO_QUERY_usage) {
        openapi_put(doc, properties, "forecast",
                    "{'type':'string','description':'only with month=this'}");
        openapi_put(doc, properties, "forecast_nanos", "{'type':'integer'}");
    }
    if (admin_has_budget_rows(op->query) || op->command == PROTO_CMD_budget_raise)
        put_told(doc, properties, admin_budget_state_fields);
    if (op->query == PROTO_QUERY_calls) {
        put_why(doc, properties);
        put_bill(doc, properties);
    }
    if (op->run == admin_left_run)
        put_left(doc, schema, properties);
    if (op->query == PROTO_QUERY_whoami)
        openapi_put(doc, properties, "api_url",
                    "{'type':'string','description':'for LLM calls; no /v1'}");
    if (op->query == PROTO_QUERY_whoami)
        openapi_put(doc, properties, "sees_providers", "{'type':'boolean'}");
    if (op->query == PROTO_QUERY_orgs || op->complete == admin_zone_complete)
        put_zone(doc, properties, op);
    if (op->command == PROTO_CMD_hold_end)
        put_ended_holds(doc, root, properties);
    else if (admin_previews(op))
        put_preview(doc, properties);
    else if (op->command)
        require_told(doc, schema, op->tells);
    if (op->org != ADMIN_ORG_NEW && op->verb && strcmp(op->verb, "create") == 0)
        openapi_put(doc, properties, noun->name, "{'type':'integer'}");
    for (const struct admin_field *f = op->fields; f && f->name; f++)
        if (strcmp(f->name, "update") == 0 && !admin_previews(op))
            openapi_put(doc, properties, "existed",
                        "{'type':'boolean','description':'only with update'}");
    if (op->command == PROTO_CMD_key_create) {
        openapi_put(doc, properties, "old_budget",
                    "{'type':'string','description':'only with update'}");
        openapi_put(doc, properties, "old_budget_nanos", "{'type':'integer'}");
    }
    if (op->makes)
        openapi_put(doc, properties, op->makes, "{'type':'integer'}");
    if (op->command == PROTO_CMD_invite_make || op->command == PROTO_CMD_member_link)
        openapi_put(doc, properties, "link",
                    "{'type':'string','description':'if the edge shows links'}");
    if (op->command == PROTO_CMD_token_create)
        openapi_put(doc, properties, "scim_url",
                    "{'type':'string','description':'for the scim role'}");
    if (op->shows)
        openapi_put(doc, properties, op->shows,
                    "{'type':'string','description':'shown only once'}");
    if (op->now.name)
        openapi_put(doc, properties, op->now.name, "{'type':'boolean'}");
}

/* Generators drop whatever stands beside a $ref, so allOf joins the receipt and the other fields. */
yyjson_mut_val *openapi_answer(yyjson_mut_doc *doc, yyjson_mut_val *root, const char *path,
                               const struct admin_noun *noun, const struct admin_operation *op)
{
    yyjson_mut_val *schema = openapi_json(doc, EMPTY);
    put_answer(doc, root, path, schema, noun, op);
    if (op->command == 0 || op->command == PROTO_CMD_hold_end)
        return schema;
    yyjson_mut_val *both = openapi_json(doc, "{'allOf':[{'$ref':'#/components/schemas/Receipt'}]}");
    if (yyjson_mut_obj_size(yyjson_mut_obj_get(schema, "properties")) > 0)
        yyjson_mut_arr_append(yyjson_mut_obj_get(both, "allOf"), schema);
    return both;
}
