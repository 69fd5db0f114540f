/* SPDX-License-Identifier: Apache-2.0
 * What holdfastctl says or asks about names on standard error. For that it reads lists aside: the
 * command's own answer and error stay as they are.
 */
#include "tools/ctl/advise.h"

#include "proto/admin/lookup.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

/* ---- lists aside ---- */

struct list {
    const struct admin_operation *op;
    char path[ADMIN_PATH_MAX];
    yyjson_mut_val *answer, *rows;
};

static struct list list_of(struct ctl *c, unsigned query)
{
    struct list l = {.answer = yyjson_mut_obj(c->doc)};
    for (unsigned n = 0; admin_nouns[n] && !l.op; n++) {
        for (const struct admin_operation *op = admin_nouns[n]->operations; op->summary; op++) {
            if (op->query == query && op->rows) {
                l.op = op;
                admin_path(admin_nouns[n], op, l.path);
                l.rows = yyjson_mut_obj_add_arr(c->doc, l.answer, op->rows);
            }
        }
    }
    return l;
}

static int add_row(struct ctl *c, struct proto_str bytes, void *ctx)
{
    const struct list *l = ctx;
    union admin_row row;
    if (!admin_row_get(l->op->query, bytes, &row))
        return -EBADMSG;
    admin_write_row(c->doc, out_row(c, l->rows), l->op, &(struct proto_query){0}, &row,
                    ctl_vault(c));
    return 0;
}

static void read_remote(struct ctl *c, const struct args *a, const struct list *l,
                        yyjson_mut_val *parameters)
{
    struct ctl aside = {.url = c->url,
                        .token_file = c->token_file,
                        .timeout_ms = c->timeout_ms,
                        .doc = c->doc,
                        .out = l->answer};
    (void)ctl_remote(&aside, a, l->path, l->op, parameters, NULL);
    yyjson_mut_doc_set_root(c->doc, c->out);
}

static void read_rows(struct ctl *c, const struct args *a, const struct proto_uuid *org,
                      struct list *l)
{
    if (c->url)
        read_remote(c, a, l, yyjson_mut_obj(c->doc));
    else if (ctl_open(c, true) == CTL_OK)
        (void)ctl_query(c, l->op->query, org, 0, false, add_row, l);
    c->error[0] = c->code[0] = '\0';
}

static struct proto_str text_of(yyjson_mut_val *object, const char *member)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(object, member));
    return proto_str_of(text ? text : "");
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
    return which.n > 0 && (proto_str_eq(which, name) || proto_str_eq(which, proto_str_of(number)) ||
                           proto_str_eq(which, proto_str_of(number + 1)) ||
                           proto_str_eq(which, text_of(row, "public")));
}

static bool says_yes(void)
{
    char line[16] = "";
    return fgets(line, sizeof line, stdin) && (line[strspn(line, " ")] | 0x20) == 'y';
}

int ctl_ask_if_name_is_taken(struct ctl *c, const struct args *a, const struct proto_uuid *org,
                             const struct proto_command *command, yyjson_mut_val *object)
{
    enum admin_kind kind = ADMIN_TEAM;
    struct admin_lookup lookup;
    size_t i, n;
    yyjson_mut_val *row;
    const struct proto_str name = admin_given_name(command, &kind);
    if (name.n == 0 || c->json || !isatty(STDIN_FILENO) || !isatty(STDOUT_FILENO) ||
        !isatty(STDERR_FILENO))
        return CTL_OK;
    (void)admin_lookup_begin(&lookup, kind, name);
    struct list l = list_of(c, lookup.query);
    read_rows(c, a, kind == ADMIN_UUID ? NULL : org, &l);
    yyjson_mut_arr_foreach(l.rows, i, n, row)
    {
        const char *member = yyjson_mut_obj_get(row, "label") ? "label" : "name";
        if (!proto_str_eq(proto_name_trim(text_of(row, member)), name) ||
            yyjson_mut_get_bool(yyjson_mut_obj_get(row, "deleted")) ||
            yyjson_mut_get_bool(yyjson_mut_obj_get(row, "revoked")) ||
            (kind == ADMIN_KEY && yyjson_mut_get_uint(yyjson_mut_obj_get(row, "member")) != 0) ||
            is_changed(row, lookup.what, name, text_of(object, lookup.what)))
            continue;
        (void)fprintf(stderr,
                      "Another %s is called '%.*s'. Commands will need the %s to tell them apart. "
                      "Go on? [y/N] ",
                      lookup.what, (int)name.n, name.p, kind == ADMIN_UUID ? "UUID" : "number");
        return says_yes() ? CTL_OK : ctl_fail(c, CTL_REFUSED, "cancelled", "nothing was changed");
    }
    return CTL_OK;
}

/* ---- exports ---- */

static void print_notice(yyjson_mut_val *object)
{
    for (const char *line = text_of(object, "notice").p; *line; line += *line == '\n') {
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
            out_str(c, to, members[i], text_of(request, members[i]));
    }
    out_bool(c, to, "partial", true);
    return to;
}

void ctl_warn_export(struct ctl *c, const struct args *a, const struct admin_operation *op,
                     const struct admin_reader *reader, const struct proto_query *query)
{
    const bool filters = proto_query_about_usage(op->query);
    size_t i, n;
    yyjson_mut_val *row, *asked = filters ? names_and_period(c, reader->object) : NULL;
    if (!admin_advises(op) || (filters && !asked))
        return;
    struct list l = list_of(c, filters ? PROTO_QUERY_usage : op->query);
    if (!filters)
        read_rows(c, a, &query->head.org, &l);
    else if (c->url)
        read_remote(c, a, &l, asked);
    if (!c->url)
        ctl_advise(c, (struct admin_occasion){
                          .op = op, .reader = reader, .query = query, .out = l.answer});
    print_notice(l.answer);
    yyjson_mut_arr_foreach(l.rows, i, n, row)
    {
        if (yyjson_mut_obj_get(row, "names"))
            print_notice(row);
    }
}

/* ---- tables ---- */

void ctl_show_row_notices(struct ctl *c)
{
    static const char *columns[ADMIN_FIELDS_MAX + 2];
    size_t i, n, last = 0;
    yyjson_mut_val *row, *rows = c->table ? yyjson_mut_obj_get(c->out, c->table) : NULL;
    yyjson_mut_arr_foreach(rows, i, n, row)
    {
        if (!yyjson_mut_obj_get(row, "notice"))
            continue;
        for (; c->columns[last]; last++)
            columns[last] = c->columns[last];
        columns[last] = "notice";
        c->columns = columns;
        return;
    }
}
