/* SPDX-License-Identifier: Apache-2.0
 * The commands of holdfastctl that the table in proto/admin describes. The options of a command
 * line become the JSON object that the table's reader takes.
 */
#include "tools/ctl/ctl.h"

#include "proto/base/check.h"

#include <errno.h>
#include <stdio.h>

enum { OPTION_NAME_MAX = 32, EXAMPLE_MAX = 200 };

/* An operation as a command. */
struct verb {
    struct args_command command; /* the first member: struct args points to it */
    const struct admin_noun *noun;
    const struct admin_operation *op;
    struct args_option options[ADMIN_FIELDS_MAX + 8]; /* with those of make_verb, and the end */
    char names[ADMIN_FIELDS_MAX][OPTION_NAME_MAX];
    char example[EXAMPLE_MAX];
};

struct group {
    struct args_command command;
    struct verb verbs[ADMIN_OPERATIONS_MAX];
    const struct args_command *commands[ADMIN_OPERATIONS_MAX + 1];
};

/* ---- running one ---- */

/* Which org it is about; none: the cluster. */
static int read_org(struct ctl *c, const struct args *a, const struct admin_operation *op,
                    struct proto_uuid *org)
{
    const bool group = op->org == ADMIN_ORG_OR_GROUP && args_given(a, "group");
    if (group && args_given(a, "org"))
        return ctl_fail(c, CTL_USAGE, "usage", "--org and --group exclude each other");
    if (op->org == ADMIN_ORG_NAMED || (op->org == ADMIN_ORG_OR_GROUP && !group))
        return ctl_org(c, a, org);
    if (op->org == ADMIN_ORG_NEW && args_given(a, "uuid"))
        (void)proto_uuid_parse(ctl_str(a, "uuid"), org);
    else if (op->org == ADMIN_ORG_NEW)
        ledger_new_id(org);
    return ctl_open(c, true);
}

struct finder {
    struct ctl *c;
    const struct proto_uuid *org;
    int status;
};

static bool find(void *ctx, enum admin_kind kind, struct proto_str text, uint32_t *number)
{
    struct finder *f = ctx; /* text ends with a NUL: it is an option's */
    f->status = ctl_named(f->c, f->org, kind, text.p, number);
    return f->status == CTL_OK;
}

/* The org, and the options that are given as a message. */
static int read_request(struct ctl *c, const struct args *a, const struct verb *verb,
                        struct proto_uuid *org, void *body)
{
    int rv = read_org(c, a, verb->op, org);
    if (rv != CTL_OK)
        return rv;
    struct finder f = {.c = c, .org = org};
    struct admin_reader r = {.find = find, .ctx = &f};
    yyjson_mut_val *object = yyjson_mut_obj(c->doc);
    const struct admin_field *fields = verb->op->fields;
    for (unsigned i = 0; fields && fields[i].name; i++)
        if (args_given(a, verb->names[i]))
            yyjson_mut_obj_add_val(c->doc, object, fields[i].name,
                                   admin_value(c->doc, &fields[i], args_text(a, verb->names[i])));
    if (admin_read(&r, verb->op, c->doc, object, body))
        return CTL_OK;
    return r.why[0] ? ctl_fail(c, CTL_USAGE, "usage", "--%s%s", r.member, r.why) : f.status;
}

/* Says what was done: what was made, what was given, what is so now, the ledger's answer. api_key:
 * the text of a new one. */
static void out_change(struct ctl *c, const struct args *a, const struct verb *verb,
                       const struct proto_command *cmd, const char *api_key,
                       const struct ctl_reply *reply)
{
    struct proto_str public;
    const struct admin_field *fields = verb->op->fields;
    if (reply->result.shape == PROTO_SHAPE_created && verb->op->org != ADMIN_ORG_NEW)
        out_uint(c, c->out, verb->noun->name, reply->result.body.created.number);
    for (unsigned i = 0; fields && fields[i].name; i++)
        if (args_given(a, verb->names[i]))
            admin_write(c->doc, c->out, &fields[i], &cmd->body);
    if (proto_key_public(proto_str_of(api_key), &public)) {
        out_str(c, c->out, "public", public);
        out_text(c, c->out, "api_key", api_key);
    }
    for (const struct admin_field *f = admin_answer(reply->result.shape); f && f->name; f++)
        admin_write(c->doc, c->out, f, &reply->result.body);
    if (verb->op->now.name)
        out_bool(c, c->out, verb->op->now.name, verb->op->now.is);
    out_receipt(c, reply);
}

static int change(struct ctl *c, const struct args *a, const struct verb *verb)
{
    struct proto_command cmd = {.head.kind = verb->op->command};
    struct ctl_reply reply;
    char api_key[PROTO_KEY_TEXT_LEN + 1] = "";
    int rv = read_request(c, a, verb, &cmd.head.org, &cmd.body);
    if (rv != CTL_OK)
        return rv;
    if (verb->op->org != ADMIN_ORG_NONE) /* also if the outcome is unknown: to try again */
        out_uuid(c, c->out, "org", &cmd.head.org);
    if (verb->op->new_key)
        admin_make_key(verb->op, api_key, &cmd.body);
    rv = ctl_command(c, &cmd, &reply);
    if (rv == CTL_OK)
        out_change(c, a, verb, &cmd, api_key, &reply);
    explicit_bzero(api_key, sizeof api_key);
    if (rv == CTL_OK || rv == CTL_REFUSED)
        ctl_notice(c, &cmd, &reply);
    return rv;
}

static int read_format(struct ctl *c, const struct args *a)
{
    const bool csv = args_given(a, "csv"), raw = args_given(a, "raw-csv"),
               lines = args_given(a, "ndjson");
    if (csv + raw + lines + c->json > 1)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--csv, --raw-csv, --ndjson and --json exclude each other");
    c->format = csv ? ADMIN_CSV : raw ? ADMIN_RAW_CSV : lines ? ADMIN_NDJSON : 0;
    return CTL_OK;
}

static int ask(struct ctl *c, const struct args *a, const struct verb *verb)
{
    const struct admin_operation *op = verb->op;
    struct proto_query query = {.head.kind = op->query};
    int rv = op->rows ? read_format(c, a) : CTL_OK;
    if (rv == CTL_OK)
        rv = read_request(c, a, verb, &query.head.org, &query);
    if (rv != CTL_OK)
        return rv;
    rv = ctl_rows(c, op, &query, op->rows ? args_number(a, "limit") : 0);
    if (rv == CTL_OK)
        ctl_notice_rows(c, &query.head);
    return rv;
}

static int run(void *ctx, const struct args *a)
{
    const struct verb *verb = (const struct verb *)a->command;
    return verb->op->command ? change(ctx, a, verb) : ask(ctx, a, verb);
}

/* ---- making the commands ---- */

/* Commands that are made by hand, under nouns of the table. */
static const struct {
    const char *noun;
    const struct args_command *command;
} by_hand[] = {{"budget", &cmd_budget_put},
               {"hold", &cmd_hold_release},
               {"channel", &cmd_channel_put},
               {"service", &cmd_service_make}};

/* Checks an option's value alone, before anything is sent. */
static bool check_value(const struct args_option *o, const char *text, int64_t *number,
                        char expected[ARGS_EXPECTED_MAX])
{
    union {
        struct proto_command command;
        struct proto_query query;
    } unused = {0};
    struct admin_reader r = {0};
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    bool ok = admin_read_value(&r, o->of, admin_value(doc, o->of, text), &unused.command.body);
    (void)number;
    yyjson_mut_doc_free(doc);
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "%s", r.expected);
    return ok;
}

/* "billing_day" is --billing-day. */
static void name_option(const char *member, char name[OPTION_NAME_MAX])
{
    CHECK(strlen(member) < OPTION_NAME_MAX);
    for (unsigned i = 0; i == 0 || member[i - 1]; i++)
        name[i] = member[i] == '_' ? '-' : member[i];
}

static void make_verb(struct verb *v, const struct admin_noun *noun,
                      const struct admin_operation *op)
{
    static const struct args_option org = {CTL_ORG};
    static const struct args_option uuid = {
        "uuid", "UUID", .help = "its identity (default: a new UUIDv7)", ARGS_UUID};
    static const struct args_option group = {
        "group", .help = "what belongs to no organisation: price imports, cluster changes"};
    static const struct args_option of_lists[] = {
        {"limit", "N", .help = "at most so many rows", ARGS_NUMBER(1, INT64_MAX)},
        {"csv", .help = "print CSV for spreadsheets: no text in it is a formula"},
        {"raw-csv", .help = "print CSV for databases: every text as it is"},
        {"ndjson", .help = "print a line of JSON for each row"}};
    unsigned n = 0;
    *v = (struct verb){.noun = noun, .op = op};
    struct args_option *o = v->options;
    if (op->org != ADMIN_ORG_NONE)
        *o++ = op->org == ADMIN_ORG_NEW ? uuid : org;
    if (op->org == ADMIN_ORG_OR_GROUP)
        *o++ = group;
    for (unsigned i = 0; op->rows && i < sizeof of_lists / sizeof *of_lists; i++)
        *o++ = of_lists[i];
    for (const struct admin_field *f = op->fields; f && f->name; f++, n++) {
        CHECK(n < ADMIN_FIELDS_MAX);
        name_option(f->name, v->names[n]);
        *o++ = (struct args_option){.name = v->names[n],
                                    .value = admin_value_name(f),
                                    .help = f->help,
                                    .type = check_value,
                                    .preset = f->preset,
                                    .required = f->must,
                                    .of = f};
    }
    (void)snprintf(v->example, sizeof v->example, "holdfastctl %s%s%s%s%s%s", noun->name,
                   op->verb ? " " : "", op->verb ? op->verb : "",
                   op->org == ADMIN_ORG_NEW || op->org == ADMIN_ORG_NONE ? "" : " --org acme",
                   op->example ? " " : "", op->example ? op->example : "");
    v->command = (struct args_command){.name = op->verb ? op->verb : noun->name,
                                       .summary = op->summary,
                                       .run = run,
                                       .options = v->options,
                                       .notes = op->notes,
                                       .example = v->example};
}

void ctl_operations(const struct args_command **commands)
{
    static struct group groups[ADMIN_NOUNS_MAX];
    for (unsigned n = 0; admin_nouns[n]; n++) {
        struct group *g = &groups[n];
        const struct admin_noun *noun = admin_nouns[n];
        unsigned all = 0;
        CHECK(n < ADMIN_NOUNS_MAX);
        for (unsigned i = 0; i < sizeof by_hand / sizeof *by_hand; i++)
            if (strcmp(by_hand[i].noun, noun->name) == 0)
                g->commands[all++] = by_hand[i].command;
        for (unsigned i = 0; noun->operations[i].summary; i++) {
            CHECK(all < ADMIN_OPERATIONS_MAX);
            make_verb(&g->verbs[i], noun, &noun->operations[i]);
            g->commands[all++] = &g->verbs[i].command;
        }
        g->command = (struct args_command){.name = noun->name,
                                           .summary = noun->summary,
                                           .commands = g->commands,
                                           .example = g->verbs[0].example};
        commands[n] = noun->summary ? &g->command : g->commands[0];
    }
}
