/* SPDX-License-Identifier: Apache-2.0
 * What holdfastctl says or asks about names on standard error. For that it reads lists aside: the
 * command's own answer and error stay as they are.
 */
#include "tools/ctl/warn.h"

#include "tools/ctl/typed_by_person.h"

#include <stdio.h>

/* ---- lists aside ---- */

/* Adds the list to `answer`, and returns its rows. Only --url takes `parameters`. */
static yyjson_mut_val *read_list(struct ctl *c, struct proto_query_head query,
                                 yyjson_mut_val *parameters, yyjson_mut_val *answer)
{
    char path[ADMIN_PATH_MAX];
    const struct admin_operation *op = ctl_operation_of(query.kind, true, path);
    struct ctl aside = {.url = c->url,
                        .token_file = c->token_file,
                        .timeout_ms = c->timeout_ms,
                        .doc = c->doc,
                        .out = answer};
    if (c->url)
        (void)ctl_remote(&aside, c->args, path, op, parameters, NULL);
    else
        (void)ctl_rows(c, query, true, answer);
    yyjson_mut_doc_set_root(c->doc, c->out);
    c->error[0] = c->code[0] = '\0';
    return yyjson_mut_obj_get(answer, op->rows);
}

/* ---- a name that is taken ---- */

/* Whether `which` of a request names this row: a key or budget may keep its own name. */
static bool is_changed(yyjson_mut_val *row, const char *noun, struct proto_str name,
                       struct proto_str which)
{
    char number[24];
    (void)snprintf(number, sizeof number, "#%u",
                   (unsigned)yyjson_mut_get_uint(yyjson_mut_obj_get(row, noun)));
    which = proto_name_trim(which);
    return which.n > 0 &&
           (admin_lookup_is_name(which, name) || proto_str_eq(which, proto_str_of(number)) ||
            proto_str_eq(which, proto_str_of(number + 1)) ||
            proto_str_eq(which, admin_text_of(row, "public")));
}

static bool says_yes(void)
{
    char line[16] = "";
    return fgets(line, sizeof line, stdin) && (line[strspn(line, " ")] | 0x20) == 'y';
}

int ctl_ask_if_name_is_taken(struct ctl *c, const struct proto_command *command)
{
    enum admin_kind kind = ADMIN_TEAM;
    struct admin_lookup lookup;
    const struct proto_str name = admin_given_name(command, &kind);
    if (admin_is_true(c->request, "update"))
        return CTL_OK;
    if (name.n == 0 || c->json || !ctl_is_typed_by_person())
        return CTL_OK;
    (void)admin_lookup_begin(&lookup, kind, name);
    struct proto_query_head query = admin_lookup_query(&lookup);
    if (kind != ADMIN_UUID)
        query.org = command->head.org;
    yyjson_mut_val *parameters = yyjson_mut_obj(c->doc);
    if (query.label.n > 0)
        out_str(c, parameters, "label", name);
    yyjson_mut_val *rows = read_list(c, query, parameters, yyjson_mut_obj(c->doc));
    JSON_EACH (row, rows) {
        const char *member = yyjson_mut_obj_get(row, "label") ? "label" : "name";
        const bool has_name = proto_str_eq(proto_name_trim(admin_text_of(row, member)), name);
        const bool is_dead = admin_is_true(row, "deleted") || admin_is_true(row, "revoked");
        const bool is_personal =
            kind == ADMIN_KEY && yyjson_mut_get_uint(yyjson_mut_obj_get(row, "member"));
        if (!has_name || is_dead || is_personal ||
            is_changed(row, lookup.what, name, admin_text_of(c->request, lookup.what)))
            continue;
        if (!yyjson_mut_obj_get(c->request, lookup.what))
            (void)fprintf(stderr, "To use the existing %s instead, give --update.\n", lookup.what);
        (void)fprintf(stderr, "Another %s is called '%.*s'.", lookup.what, (int)name.n, name.p);
        if (kind != ADMIN_UUID)
            (void)fprintf(stderr, " It is #%u.",
                          (unsigned)yyjson_mut_get_uint(yyjson_mut_obj_get(row, lookup.what)));
        (void)fprintf(stderr, "\nCommands will need the %s to tell them apart. Go on? [y/N] ",
                      kind == ADMIN_UUID ? "UUID" : "number");
        return says_yes() ? CTL_OK : ctl_fail(c, CTL_REFUSED, "cancelled", "nothing was changed");
    }
    return CTL_OK;
}

/* ---- exports ---- */

static void print_notice(yyjson_mut_val *object)
{
    for (const char *line = admin_text_of(object, "notice").p; *line; line += *line == '\n') {
        const size_t n = strcspn(line, "\n");
        (void)fprintf(stderr, "holdfastctl: notice: %.*s\n", (int)n, line);
        line += n;
    }
}

/* The filters of names and the period of a request about usage. NULL: it has no such filter. */
static yyjson_mut_val *names_and_period(struct ctl *c, yyjson_mut_val *request)
{
#define X(name) #name,
    static const char *const members[] = {PROTO_USAGE_NAMES(X) "since", "until", "month"};
#undef X
    yyjson_mut_val *to = yyjson_mut_obj(c->doc);
    for (unsigned i = 0; i < sizeof members / sizeof *members; i++) {
        if (i == PROTO_BY_time - PROTO_BY_customer && yyjson_mut_obj_size(to) == 0)
            return NULL;
        if (yyjson_mut_obj_get(request, members[i]))
            out_str(c, to, members[i], admin_text_of(request, members[i]));
    }
    out_bool(c, to, "partial", true);
    return to;
}

void ctl_warn_export(struct ctl *c, const struct admin_operation *op,
                     const struct proto_query *query)
{
    const bool filters = proto_query_about_usage(op->query);
    const struct proto_query_head list = {.kind = filters ? PROTO_QUERY_usage : op->query,
                                          .org = query->head.org};
    yyjson_mut_val *asked = filters ? names_and_period(c, c->request) : yyjson_mut_obj(c->doc);
    yyjson_mut_val *answer = yyjson_mut_obj(c->doc);
    if (!admin_advises(op) || !asked)
        return;
    yyjson_mut_val *rows = c->url || !filters ? read_list(c, list, asked, answer) : NULL;
    if (!c->url) { /* An edge has added its notices itself. */
        struct admin_task t = ctl_task(c, op, list.org);
        t.reader.object = c->request;
        t.asked = *query;
        t.out = answer;
        admin_advice_begin(&t, NULL);
        (void)ctl_run(c, &t, NULL);
    }
    print_notice(answer);
    for (yyjson_mut_val *row; (row = yyjson_mut_arr_remove_first(rows)) != NULL;)
        if (yyjson_mut_obj_get(row, "names"))
            print_notice(row);
}
