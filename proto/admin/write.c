/* SPDX-License-Identifier: Apache-2.0
 * Writes the rows of answers as JSON.
 */
#include "proto/admin/nouns.h"

#include "proto/admin/bill.h"
#include "proto/admin/budget_state.h"
#include "proto/admin/price.h"
#include "proto/admin/time/org_zone.h"
#include "proto/admin/tries.h"
#include "proto/admin/why.h"
#include "proto/admin/word_list.h"
#include "proto/message/result.h"
#include "proto/rules/budget.h"
#include "proto/rules/forecast.h"
#include "proto/rules/money.h"
#include "proto/secret/address.h"
#include "proto/secret/vault.h"

#include <stdio.h>

bool admin_row_get(unsigned query, struct proto_str bytes, union admin_row *row)
{
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    switch (query) {
#define X(number, name, message, ...)                                                              \
    case PROTO_QUERY_##name:                                                                       \
        return proto_##message##_get(&r, &row->name);
        PROTO_QUERIES(X)
#undef X
    default:
        return false;
    }
}

static uint64_t number_of(const struct admin_field *f, const void *at)
{
    return f->size == 1   ? *(const uint8_t *)at
           : f->size == 2 ? *(const uint16_t *)at
           : f->size == 4 ? *(const uint32_t *)at
                          : *(const uint64_t *)at;
}

static yyjson_mut_val *text_value(yyjson_mut_doc *doc, struct proto_str s)
{
    return yyjson_mut_strncpy(doc, s.n ? s.p : "", s.n);
}

static void add_word_count(yyjson_mut_doc *doc, yyjson_mut_val *to, struct proto_str list)
{
    const char *note = admin_words_note(list);
    admin_put(doc, to, "word_count", yyjson_mut_uint(doc, admin_words_count(list)));
    if (note)
        admin_put(doc, to, "word_note", yyjson_mut_str(doc, note));
}

static yyjson_mut_val *models_value(yyjson_mut_doc *doc, const void *at)
{
    const uint32_t *n = at;
    const struct proto_allowed *e = admin_models(at);
    yyjson_mut_val *list = yyjson_mut_arr(doc);
    for (uint32_t i = 0; i < *n; i++)
        yyjson_mut_arr_append(list, text_value(doc, e[i].model));
    return list;
}

static yyjson_mut_val *list_value(yyjson_mut_doc *doc, struct proto_str list)
{
    yyjson_mut_val *entries = yyjson_mut_arr(doc);
    for (struct proto_str entry; proto_list_next(&list, &entry);)
        yyjson_mut_arr_append(entries, text_value(doc, entry));
    return entries;
}

static yyjson_mut_val *lists_value(yyjson_mut_doc *doc, struct proto_str lists)
{
    yyjson_mut_val *by_owner = yyjson_mut_obj(doc);
    struct proto_str list;
    for (unsigned owner = proto_lists_next(&lists, &list); owner != 0;
         owner = proto_lists_next(&lists, &list))
        yyjson_mut_obj_add_val(doc, by_owner, proto_list_owner_name(owner), list_value(doc, list));
    return by_owner;
}

void admin_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct admin_field *f,
                 const void *message)
{
    const void *at = (const char *)message + f->at;
    const int64_t *money = at; /* if it is MONEY */
    int64_t sum = 0;
    const struct proto_str *s = at; /* if it is TEXT, HEX or IP */
    char text[PROTO_HASH_TEXT];
    struct proto_text t = proto_text_over(text, sizeof text);
    yyjson_mut_val *v = NULL;
    switch (f->kind) {
    case ADMIN_NUMBER:
        ADMIN_NOUN_KINDS(ADMIN_CASE)
        v = yyjson_mut_uint(doc, number_of(f, at) / (f->unit ? f->unit : 1));
        break;
    case ADMIN_SPAN:
        (void)snprintf(text, sizeof text, "%us", (unsigned)number_of(f, at));
        v = yyjson_mut_strcpy(doc, text);
        break;
    case ADMIN_SIGNED:
        v = yyjson_mut_sint(doc, *(const int64_t *)at);
        break;
    case ADMIN_SET:
        v = yyjson_mut_arr(doc);
        for (uint64_t set = number_of(f, at); set != 0; set &= set - 1)
            yyjson_mut_arr_add_str(doc, v, f->name_of((unsigned)__builtin_ctzll(set)));
        break;
    case ADMIN_TEXT:
    case ADMIN_LINES:
        if (f->word_list)
            add_word_count(doc, to, *s);
        v = text_value(doc, *s);
        break;
    case ADMIN_SWITCH:
    case ADMIN_FLAG:
        v = yyjson_mut_bool(doc, *(const bool *)at);
        break;
    case ADMIN_MONEY:
        for (unsigned i = 0; i <= f->plus; i++)
            sum += money[i];
        if (sum != PROTO_NO_LIMIT) {
            admin_put_money(doc, to, f->name, sum);
            if (f->max > 0 && sum == f->max)
                admin_put_text(doc, to, f->name, proto_str_of("unlimited"));
            return;
        }
        v = yyjson_mut_null(doc);
        break;
    case ADMIN_MODELS:
        v = models_value(doc, at);
        break;
    case ADMIN_LIST:
        v = list_value(doc, *s);
        break;
    case ADMIN_LISTS:
        v = lists_value(doc, *s);
        break;
    case ADMIN_TIME:
    case ADMIN_PAST:
        admin_put_time(doc, to, f->name, *(const int64_t *)at);
        return;
    case ADMIN_UUID:
        proto_uuid_print(at, text);
        v = proto_uuid_none(at) ? yyjson_mut_null(doc) : yyjson_mut_strcpy(doc, text);
        break;
    case ADMIN_SEALED:
        v = yyjson_mut_null(doc);
        break;
    case ADMIN_SECRET:
        return;
    case ADMIN_NUMBERS:
        v = yyjson_mut_arr_with_uint8(doc, (const uint8_t *)s->p, s->n);
        break;
    case ADMIN_HEX:
        proto_text_hex(&t, (const uint8_t *)s->p, s->n);
        v = yyjson_mut_strcpy(doc, text);
        break;
    case ADMIN_IP:
        proto_text_ip(&t, *s);
        v = yyjson_mut_strcpy(doc, text);
        break;
    case ADMIN_NAMED:
        if (number_of(f, at) == 0 && !f->names_zero)
            v = yyjson_mut_null(doc);
        else
            v = yyjson_mut_strcpy(doc, f->name_of((unsigned)number_of(f, at)));
        break;
    case ADMIN_SUBJECT:
        admin_put(doc, to, f->name, yyjson_mut_uint(doc, *(const uint32_t *)at));
        admin_put_text(doc, to, "selector", ((const struct admin_subject *)message)->selector);
        return;
    }
    admin_put(doc, to, f->name, v);
}

/* false: it is sealed, and stays so. */
static bool write_opened(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct admin_field *f,
                         const void *message, const struct vault *vault)
{
    const struct proto_str *sealed = (const void *)((const char *)message + f->at);
    char text[VAULT_TEXT_MAX + 1];
    if (f->kind == ADMIN_SEALED && vault && vault_open(vault, *sealed, text)) {
        char id[ADDRESS_LOG_ID_TEXT];
        if (f->log_id)
            address_log_id(vault, text, id);
        admin_put(doc, to, f->name, yyjson_mut_strcpy(doc, f->log_id ? id : text));
        return true;
    }
    admin_write(doc, to, f, message);
    return f->kind != ADMIN_SEALED || sealed->n == 0;
}

void admin_write_fields(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct admin_field *fields,
                        const void *message, const struct vault *vault)
{
    for (const struct admin_field *f = fields; f && f->name; f++)
        write_opened(doc, to, f, message, vault);
}

void admin_budget_state_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                              const struct proto_budget_row *row, const struct vault *vault)
{
    if (yyjson_mut_obj_get(to, "state") != NULL)
        admin_budget_state_remove(to);
    for (const struct admin_field *f = admin_budget_state_fields; f->name != NULL; f++)
        if (admin_budget_state_applies(f, row))
            write_opened(doc, to, f, row, vault);
}

/* A token has its label as `who`. A user has the address, or else the number. */
static void name_person(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_audit_row *row)
{
    char number[24];
    const char *address = yyjson_mut_get_str(yyjson_mut_obj_get(to, "email"));
    (void)snprintf(number, sizeof number, "member %u", (unsigned)row->member);
    if (row->member != 0 && row->who.n == 0)
        admin_put(doc, to, "who", yyjson_mut_strcpy(doc, address ? address : number));
}

/* A forecast of $0 is one only if the budget is on track. */
static bool lacks_forecast(unsigned query, const union admin_row *row)
{
    if (admin_has_budget_rows(query))
        return row->budget.forecast == 0 && row->budget.outlook != PROTO_OUTLOOK_on_track;
    return query == PROTO_QUERY_alerts && row->alerts.forecast == 0;
}

static void explain_call(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row)
{
    const struct proto_cause *cause = row->cause.e;
    const struct admin_field *fields = row->cause.n > 0 ? admin_why_fields(cause->kind) : NULL;
    if (!admin_tries_write(doc, to, row))
        admin_why_write(doc, to, row);
    if (fields)
        admin_write_fields(doc, yyjson_mut_obj_add_obj(doc, to, "refusal"), fields, cause, NULL);
}

const char *admin_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to,
                            const struct admin_operation *op, const struct proto_query *q,
                            const union admin_row *row, const struct vault *vault)
{
    bool opened = true;
    if (op->query == PROTO_QUERY_items) {
        const struct proto_item_row shown = admin_outbox_shown(row->items);
        admin_write_fields(doc, to, op->row, &shown, vault);
        return NULL;
    }
    if (op->query == PROTO_QUERY_prices) {
        admin_price_write_row(doc, to, &row->prices);
        return NULL;
    }
    for (const struct admin_field *f = op->row; f->name; f++)
        if (admin_shown(f, q))
            opened &= write_opened(doc, to, f, row, vault);
    if (op->query == PROTO_QUERY_facts) /* They are loaded into tables with fixed columns. */
        yyjson_mut_obj_remove_key(to, "key_public");
    if (op->query == PROTO_QUERY_usage && !(proto_usage_columns(&q->usage) & PROTO_BY(member)))
        opened = true; /* Without `key_email`, `key_public` still tells the keys apart. */
    if (op->query == PROTO_QUERY_orgs)
        admin_zone_write_row(doc, to, &row->orgs, op->rows == NULL);
    if (admin_has_budget_rows(op->query))
        admin_budget_state_write(doc, to, &row->budget, vault);
    if (admin_has_budget_rows(op->query) && admin_budget_is_key_default(&row->budget))
        admin_put(doc, to, "default", yyjson_mut_true(doc));
    if (lacks_forecast(op->query, row)) {
        admin_put(doc, to, "forecast", yyjson_mut_null(doc));
        yyjson_mut_obj_remove_key(to, "forecast_nanos");
    }
    if (op->query == PROTO_QUERY_calls)
        explain_call(doc, to, &row->calls);
    if (op->query == PROTO_QUERY_calls && proto_usage_searches(&q->usage))
        admin_call_bill_write(doc, to, &row->calls);
    if (op->query == PROTO_QUERY_audit)
        name_person(doc, to, &row->audit);
    if (opened)
        return NULL;
    return vault ? "addresses are left out: they were sealed with another vault.key"
                 : "addresses are left out: the configuration names no vault.key, or it cannot be "
                   "read";
}

const struct admin_field *admin_answer(unsigned shape)
{
    static const struct admin_field balances[] = {
        ADMIN(balances, "balance", available, MONEY, NULL, .plus = 2), /* with promo and held */
        ADMIN_COLUMN(balances, available, MONEY),
        ADMIN_COLUMN(balances, promo, MONEY),
        ADMIN_COLUMN(balances, held, MONEY),
        ADMIN_COLUMN(balances, usage, MONEY),
        ADMIN_COLUMN(balances, fees, MONEY),
        ADMIN_COLUMN(balances, funding, MONEY),
        ADMIN_COLUMN(balances, writeoff, MONEY),
        ADMIN_COLUMN(balances, drawn, MONEY),
        ADMIN_SPARSE(balances, debt, MONEY),
        {0}};
    static const struct admin_field settled[] = {
        ADMIN(settled, "charged", cost, MONEY, NULL, .plus = 1), /* with the fee */
        ADMIN_COLUMN(settled, released, MONEY),
        {0}};
    return shape == PROTO_SHAPE_balances ? balances : shape == PROTO_SHAPE_settled ? settled : NULL;
}

static yyjson_mut_val *scim_url(yyjson_mut_doc *doc, const char *web_url)
{
    char url[ADMIN_PARAMETER_MAX];
    struct proto_text t = proto_text_over(url, sizeof url);
    proto_text_put(&t, web_url);
    proto_text_put(&t, "/scim/v2");
    return yyjson_mut_strcpy(doc, url);
}

void admin_write_change(yyjson_mut_val *to, const struct admin_reader *r,
                        const struct admin_noun *noun, const struct admin_operation *op,
                        const struct proto_command *command, const struct proto_result *result)
{
    yyjson_mut_doc *doc = r->doc;
    if (result->shape == PROTO_SHAPE_created && op->org != ADMIN_ORG_NEW)
        admin_put(doc, to, op->makes ? op->makes : noun->name,
                  yyjson_mut_uint(doc, result->body.created.number));
    for (const struct admin_field *f = op->fields; f && f->name; f++)
        if (!f->aside && (f->preset || yyjson_mut_obj_get(r->object, f->name)))
            admin_write(doc, to, f, &command->body);
    if (op->command == PROTO_CMD_org_create || op->command == PROTO_CMD_org_set)
        admin_zone_write_change(doc, to, &command->body.org_set);
    admin_write_fields(doc, to, op->tells, &command->body, r->vault);
    if (r->link.n > 0)
        admin_put_text(doc, to, "link", r->link);
    if (op->command == PROTO_CMD_token_create && command->body.token_create.role == PROTO_ROLE_scim &&
        r->web_url && r->web_url[0] != '\0')
        admin_put(doc, to, "scim_url", scim_url(doc, r->web_url));
    if (r->secret[0] != '\0')
        admin_put(doc, to, op->shows, yyjson_mut_strcpy(doc, r->secret));
    admin_write_fields(doc, to, admin_answer(result->shape), &result->body, NULL);
    if (op->command == PROTO_CMD_budget_put) /* whether it was needed */
        admin_put(doc, to, "override", yyjson_mut_bool(doc, result->flags & PROTO_FLAG_OVERRIDE));
    /* The command of a default for keys or members does not have the mark. */
    if (op->command == PROTO_CMD_budget_put && admin_is_true(r->object, "default"))
        admin_put(doc, to, "default", yyjson_mut_true(doc));
    if (op->now.name)
        admin_put(doc, to, op->now.name, yyjson_mut_bool(doc, op->now.is));
}
