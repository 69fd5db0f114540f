/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/binding.h"

#include "proto/message/budget_state.h"
#include "proto/rules/budget.h"

enum { SUMMARY_BYTES = 192, CENT_NANOS = 10000000, MICRO_NANOS = 1000 };

const struct admin_field admin_budget_of_key[] = {
    ADMIN_COLUMN(budget_row, budget, NUMBER),
    ADMIN(budget_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),
    ADMIN_COLUMN(budget_row, label, TEXT),
    ADMIN_COLUMN(budget_row, models, MODELS),
    ADMIN(budget_row, "mode", mode, NAMED, NULL, .name_of = proto_mode_name),
    ADMIN(budget_row, "window", window, NAMED, NULL, .name_of = proto_window_name),
    ADMIN_COLUMN(budget_row, limit, MONEY),
    ADMIN_COLUMN(budget_row, raised, MONEY),
    ADMIN_COLUMN(budget_row, spent, MONEY),
    ADMIN_COLUMN(budget_row, held, MONEY),
    ADMIN_COLUMN(budget_row, set_aside, MONEY),
    ADMIN_COLUMN(budget_row, written_off, MONEY),
    ADMIN_COLUMN(budget_row, left, MONEY),
    ADMIN(budget_row, "reset", reset_us, TIME, NULL),
    {0}};

static bool caps_all(const struct proto_budget_row *b)
{
    return !b->deleted && b->mode != PROTO_MODE_alert_only && b->limit != PROTO_NO_LIMIT &&
           b->models.n == 0;
}

static int64_t end_of(const struct proto_budget_row *b)
{
    return b->reset_us != 0 ? b->reset_us : INT64_MAX;
}

/* Of two budgets that have the same left, the later reset says when there is more. */
bool admin_binding_is_tighter(const struct proto_budget_row *b,
                              const struct proto_budget_row *binding)
{
    if (!caps_all(b))
        return false;
    if (binding == NULL || b->left < binding->left)
        return true;
    return b->left == binding->left && end_of(b) > end_of(binding);
}

bool admin_binding_find(struct proto_answer answer, struct proto_budget_row *binding)
{
    bool found = false;
    struct proto_str bytes;
    union admin_row row;
    for (uint32_t i = 0; i < answer.n && proto_answer_row(&answer, &bytes); i++) {
        if (!admin_row_get(PROTO_QUERY_budgets, bytes, &row) ||
            !admin_binding_is_tighter(&row.budgets, found ? binding : NULL))
            continue;
        *binding = row.budgets;
        found = true;
    }
    return found;
}

struct proto_printed admin_left_dollars(int64_t nanos)
{
    const int64_t unit = nanos < CENT_NANOS ? MICRO_NANOS : CENT_NANOS;
    return proto_dollars(nanos - nanos % unit);
}

static const char *owner_of(const struct proto_budget_row *b)
{
    switch (b->scope) {
    case PROTO_SCOPE_org:
        return "the organisation's";
    case PROTO_SCOPE_team:
        return "your team's";
    case PROTO_SCOPE_member:
        return "your";
    case PROTO_SCOPE_customer:
        return "this customer's";
    default:
        return "this key's";
    }
}

/* "$35.80 of $200.00 left in your monthly budget, until 2027-01-01 00:00 UTC" */
static void put_summary(struct proto_text *t, const struct proto_budget_row *b)
{
    const struct proto_printed reset = proto_timestamp(b->reset_us);
    proto_text_printf(t, "$%s of $%s left in %s", admin_left_dollars(b->left).text,
                      proto_dollars(proto_budget_whole(b)).text, owner_of(b));
    if (b->window != PROTO_WINDOW_absolute)
        proto_text_printf(t, " %s", proto_window_name(b->window));
    proto_text_put(t, " budget");
    if (b->reset_us != 0)
        proto_text_printf(t, ", until %.10s %.5s UTC", reset.text, reset.text + 11);
}

void admin_binding_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                         const struct proto_budget_row *binding)
{
    char summary[SUMMARY_BYTES];
    struct proto_text t = proto_text_over(summary, sizeof summary);
    put_summary(&t, binding);
    admin_write_fields(doc, yyjson_mut_obj_add_obj(doc, to, "binding"), admin_budget_of_key,
                       binding, NULL);
    yyjson_mut_obj_add_strcpy(doc, to, "summary", summary);
}
