/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/left.h"

#include "proto/admin/binding.h"
#include "proto/text/str.h"
#include "tools/ctl/terminal/cells.h"
#include "tools/ctl/terminal/value.h"

static const char *text_of_code(struct proto_str name)
{
    for (unsigned code = 0; code < PROTO_CODE_COUNT; code++)
        if (proto_str_is(name, proto_code_name(code)))
            return proto_code_text(code);
    return name.p;
}

static const char *headline_of(const struct screen *s, yyjson_mut_val *answer)
{
    yyjson_mut_val *binding = yyjson_mut_obj_get(answer, "binding");
    if (value_is_set(answer, "refusal"))
        return screen_format(s, "All calls are refused: %s.",
                             text_of_code(admin_text_of(answer, "refusal")));
    if (binding == NULL)
        return "No budget limits all its calls.";
    const char *until = "";
    if (value_is_set(answer, "reset"))
        until = screen_format(s, " until %s", value_text(s, answer, "reset"));
    return screen_format(s, "$%s left%s, in budget %s (%s).",
                         admin_left_dollars(value_nanos(answer, "left")).text, until,
                         value_text(s, binding, "budget"), cells_subject(s, binding));
}

static bool is_balance_lower(yyjson_mut_val *answer)
{
    if (admin_text_of(answer, "org_balance").n == 0)
        return false;
    return admin_text_of(answer, "left").n == 0 ||
           value_nanos(answer, "org_balance") < value_nanos(answer, "left");
}

void left_adapt(struct ctl *c, const struct screen *s)
{
    const char *facts = "notice name key label public team=team_name owner=email customer env "
                        "models spent_ever=spent blocked stopped stops expires created";
    yyjson_mut_val *answer = c->out;
    c->out = yyjson_mut_obj(c->doc);
    yyjson_mut_doc_set_root(c->doc, c->out);
    const char *headline = headline_of(s, answer);
    if (is_balance_lower(answer))
        headline = screen_format(s, "%s The organisation's balance allows only $%s.", headline,
                                 admin_left_dollars(value_nanos(answer, "org_balance")).text);
    out_text(c, c->out, "headline", headline);
    for (const char *fact; (fact = fields_next(s, &facts)) != NULL;) {
        struct proto_str rest = proto_str_of(fact);
        const char *title = admin_copy(s->doc, proto_str_take(&rest, '=')).p;
        const char *field = rest.n > 0 ? rest.p : title;
        if (value_is_set(answer, field))
            out_text(c, c->out, title, value_text(s, answer, field));
    }
    admin_put(c->doc, c->out, "budgets", yyjson_mut_obj_remove_key(answer, "budgets"));
}
