/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/health.h"

#include "proto/secret/providers_key.h"

#include <stdio.h>

_Static_assert(PROTO_EDGE_ERROR_MAX + VAULT_OVERHEAD <= PROTO_EDGE_SEALED_MAX, "a sealed error");

static bool open_text(const struct vault *key, struct proto_str sealed,
                      char out[PROTO_EDGE_SEALED_MAX])
{
    if (key == NULL || sealed.n <= VAULT_OVERHEAD ||
        !providers_open_report(key, sealed, (uint8_t *)out))
        return false;
    out[sealed.n - VAULT_OVERHEAD] = '\0';
    return proto_utf8_clean(proto_str_of(out));
}

void admin_edge_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_edge_row *edge,
                      const struct vault *key)
{
    static const struct admin_field fields[] = {
        ADMIN_COLUMN(edge_row, name, TEXT),
        ADMIN(edge_row, "state", state, NAMED, NULL, .name_of = proto_edge_state_name),
        ADMIN_COLUMN(edge_row, build, TEXT),
        ADMIN(edge_row, "seen", seen_us, TIME, NULL),
        ADMIN_COLUMN(edge_row, shares, SWITCH),
        ADMIN_COLUMN(edge_row, version, NUMBER),
        {0}};
    char error[PROTO_EDGE_SEALED_MAX];
    admin_write_fields(doc, to, fields, edge, NULL);
    if (edge->error.n == 0)
        yyjson_mut_obj_add_null(doc, to, "error");
    else if (open_text(key, edge->error, error))
        yyjson_mut_obj_add_strcpy(doc, to, "error", error);
    else if (key != NULL)
        yyjson_mut_obj_add_str(doc, to, "error", "unreadable: the edge has another providers.key");
    else
        yyjson_mut_obj_add_str(doc, to, "error", "see 'holdfastctl provider list'");
}

void admin_refused_edges_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                               const struct refused_edges *refused)
{
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, to, "refused_edges");
    for (const struct refused_edge *edge = refused->of; edge < refused->of + refused->n; edge++) {
        yyjson_mut_val *row = yyjson_mut_arr_add_obj(doc, list);
        yyjson_mut_obj_add_strcpy(doc, row, "name", edge->name);
        yyjson_mut_obj_add_strcpy(doc, row, "address", edge->address);
        yyjson_mut_obj_add_str(doc, row, "cause", refused_cause_name(edge->cause));
        yyjson_mut_obj_add_str(doc, row, "why", refused_cause_text(edge->cause));
        admin_put_time(doc, row, "since", edge->since_us);
    }
}

static void write_last_error(yyjson_mut_doc *doc, yyjson_mut_val *to,
                             const struct proto_provider_health *p, const struct vault *key)
{
    static const struct admin_field fields[] = {
        ADMIN(provider_report, "time", failed_us, TIME, NULL),
        ADMIN_COLUMN(provider_report, status, NUMBER),
        ADMIN(provider_report, "cause", failure, NAMED, NULL, .name_of = proto_failure_name),
        {0}};
    char message[PROTO_EDGE_SEALED_MAX];
    if (!open_text(key, p->sum.words, message))
        (void)snprintf(message, sizeof message, "The provider %s.",
                       proto_failure_phrase(p->sum.failure));
    admin_write_fields(doc, to, fields, &p->sum, NULL);
    yyjson_mut_obj_add_strcpy(doc, to, "edge", p->edge);
    yyjson_mut_obj_add_strcpy(doc, to, "message", message);
}

void admin_health_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct proto_provider_health *p, const struct vault *key)
{
    static const struct proto_provider_health idle;
    if (p == NULL)
        p = &idle;
    yyjson_mut_obj_add_str(doc, to, "state", proto_health_state_name(proto_health_state(p)));
    yyjson_mut_obj_add_uint(doc, to, "calls", p->sum.calls);
    yyjson_mut_obj_add_uint(doc, to, "failures", p->sum.failures);
    yyjson_mut_obj_add_uint(doc, to, "paused_targets", p->sum.paused);
    if (p->sum.failed_us == 0)
        yyjson_mut_obj_add_null(doc, to, "last_error");
    else
        write_last_error(doc, yyjson_mut_obj_add_obj(doc, to, "last_error"), p, key);
}

/* Scripts search the lines of `status` for "drift", so these fields avoid that word. */
void admin_daily_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct daily_facts *daily)
{
    const char *audit = "none";
    if (daily->drift || daily->forked)
        audit = "differs";
    else if (daily->audited_us != 0)
        audit = "clean";
    yyjson_mut_obj_add_str(doc, to, "backup", daily_state_name(daily->state));
    admin_put_time(doc, to, "last_backup", daily->backup_us);
    yyjson_mut_obj_add_str(doc, to, "audit", audit);
    admin_put_time(doc, to, "audited_until", daily->audited_us);
    if (daily->forked)
        yyjson_mut_obj_add_bool(doc, to, "forked", true);
}

void admin_bill_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct daily_bill *bill)
{
    yyjson_mut_val *day = yyjson_mut_null(doc);
    if (bill->agrees_through != 0)
        day = yyjson_mut_strcpy(doc, daily_date(bill->agrees_through).text);
    yyjson_mut_obj_add_str(doc, to, "bill", daily_bill_state_name(bill->state));
    yyjson_mut_obj_add_val(doc, to, "bill_agrees_through", day);
}
