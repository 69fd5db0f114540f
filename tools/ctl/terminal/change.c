/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/change.h"

#include "proto/base/check.h"
#include "proto/text/plain.h"
#include "proto/text/str.h"
#include "tools/ctl/terminal/cells.h"
#include "tools/ctl/terminal/wording.h"

#include <stdio.h>

enum {
    READ_TIMEOUT_MS = 5000, /* An unavailable ledger must not double the command's timeout. */
    LONG_TEXT_WIDTH = 48,   /* Prompts and word lists are shortened to this. */
};

/* These fields of the answer are printed below the sentence. */
static const char kept[] = "notice link scim_url delivered why next";
/* These options say how to make the change, and are no part of the record. */
static const char unstored[] = "reason override update template count_spent from_zero no_team";

struct change {
    struct ctl *c;
    struct screen s;
    const struct admin_operation *op;
    const struct wording *wording;
    const char *noun;          /* The noun of the command that reads the record. */
    yyjson_mut_val *old, *now; /* The record. Each is NULL if it is absent or unknown. */
    yyjson_mut_val *known;     /* The first of `old`, `now` and the answer that exists. */
};

/* ---- reading the record ---- */

static const struct admin_operation *find_reader(const char *command, char path[ADMIN_PATH_MAX])
{
    struct proto_str verb = proto_str_of(command);
    const struct proto_str name = proto_str_take(&verb, ' ');
    for (const struct admin_noun *const *noun = admin_nouns; *noun != NULL; noun++) {
        if (!proto_str_is(name, (*noun)->name))
            continue;
        for (const struct admin_operation *op = (*noun)->operations; op->summary != NULL; op++) {
            admin_path(*noun, op, path);
            if (op->verb == NULL || proto_str_is(verb, op->verb))
                return op;
        }
    }
    CHECK(false);
}

static int read_from_ledger(struct ctl *c, const struct admin_operation *op,
                            const struct proto_uuid *org, yyjson_mut_val *parameters)
{
    struct proto_command unsent = {0};
    struct admin_task t = ctl_task(c, op, op->org == ADMIN_ORG_NONE ? unsent.head.org : *org);
    t.then = admin_task_rows;
    t.asked.head.kind = op->query;
    if (yyjson_mut_obj_size(parameters) > 0) {
        t.then = admin_task_read;
        t.reader.object = parameters;
        t.command = &unsent;
    }
    return ctl_run(c, &t, NULL);
}

/* A command that shows one record finds it by the options of the change. */
static yyjson_mut_val *parameters_for(struct ctl *c, const struct admin_operation *reader)
{
    yyjson_mut_val *parameters = yyjson_mut_obj(c->doc);
    if (reader->rows != NULL || reader->fields == NULL)
        return parameters;
    for (const struct admin_field *f = reader->fields; f->name != NULL; f++)
        yyjson_mut_obj_add_val(
            c->doc, parameters, f->name,
            yyjson_mut_val_mut_copy(c->doc, yyjson_mut_obj_get(c->request, f->name)));
    return parameters;
}

/* Gives an org's settings the form of their options. The offset follows from the time zone. */
static void adapt_org(struct ctl *c, yyjson_mut_val *org)
{
    out_uint(c, org, "unconfirmed_hours",
             yyjson_mut_get_uint(yyjson_mut_obj_get(org, "unconfirmed_s")) / 3600);
    if (yyjson_mut_obj_get(c->request, "utc_offset") == NULL)
        yyjson_mut_obj_remove_key(org, "utc_offset");
}

/* Returns NULL if the read fails, but an empty list if it names a key that does not exist. Without
 * `parameters`, the options of the change are used. */
static yyjson_mut_val *read_with(struct ctl *c, const struct proto_uuid *org, const char *reader,
                                 yyjson_mut_val *parameters)
{
    char path[ADMIN_PATH_MAX];
    const struct admin_operation *op = find_reader(reader, path);
    if (parameters == NULL)
        parameters = parameters_for(c, op);
    yyjson_mut_val *const answer = c->out;
    const unsigned timeout_ms = c->timeout_ms;
    int rv;
    c->out = yyjson_mut_obj(c->doc);
    if (timeout_ms > READ_TIMEOUT_MS)
        c->timeout_ms = READ_TIMEOUT_MS;
    if (c->url != NULL)
        rv = ctl_remote(c, c->args, path, op, parameters, NULL);
    else
        rv = read_from_ledger(c, op, org, parameters);
    if (op->query == PROTO_QUERY_orgs)
        adapt_org(c, c->out);
    yyjson_mut_val *found = op->rows != NULL ? yyjson_mut_obj_get(c->out, op->rows) : c->out;
    if (rv != CTL_OK)
        found = NULL;
    if (op->query == PROTO_QUERY_caller && strcmp(c->code, "KEY_UNKNOWN") == 0)
        found = yyjson_mut_arr(c->doc);
    c->out = answer;
    c->timeout_ms = timeout_ms;
    c->error[0] = c->code[0] = '\0';
    yyjson_mut_doc_set_root(c->doc, answer);
    return found;
}

/* Returns the text that names the changed key, or "" if the key does not exist yet. */
static struct proto_str name_of_key(struct ctl *c)
{
    yyjson_mut_val *number = yyjson_mut_obj_get(c->out, "key");
    if (number != NULL) {
        char text[sizeof "#4294967295"];
        (void)snprintf(text, sizeof text, "#%u", (unsigned)yyjson_mut_get_uint(number));
        return admin_copy(c->doc, proto_str_of(text));
    }
    if (admin_is_true(c->request, "update"))
        return admin_text_of(c->request, "label");
    struct proto_str name = admin_text_of(c->request, "key");
    (void)proto_key_public(proto_plain_trim(name), &name); /* No secret may go into a URL. */
    return name;
}

/* An org can have too many keys to list. Returns a list of at most one key, or NULL if the name is
 * ambiguous or the cluster is too old for `key show`. */
static yyjson_mut_val *read_key(struct ctl *c, const struct proto_uuid *org)
{
    const struct proto_str name = name_of_key(c);
    yyjson_mut_val *list = yyjson_mut_arr(c->doc), *parameters = yyjson_mut_obj(c->doc);
    if (name.n == 0)
        return list;
    out_str(c, parameters, "key", name);
    yyjson_mut_val *found = read_with(c, org, "key show", parameters);
    if (!yyjson_mut_is_obj(found))
        return found;
    yyjson_mut_arr_append(list, found);
    return list;
}

yyjson_mut_val *change_read(struct ctl *c, const struct proto_uuid *org)
{
    const struct wording *wording = wording_of(c->args->path);
    if (wording == NULL || wording->reader == NULL)
        return NULL;
    yyjson_mut_val *found = NULL;
    if (wording->reader == wording_keys)
        found = read_key(c, org);
    if (found == NULL)
        found = read_with(c, org, wording->reader, NULL);
    return found;
}

static bool has(yyjson_mut_val *object, const char *field)
{
    return yyjson_mut_obj_get(object, field) != NULL;
}

static bool agree(yyjson_mut_val *a, yyjson_mut_val *b, const char *field)
{
    if (!value_is_set(a, field) && !value_is_set(b, field))
        return true;
    return yyjson_mut_equals(yyjson_mut_obj_get(a, field), yyjson_mut_obj_get(b, field));
}

/* Limits, prompts and bindings have no id. Their subject identifies them. */
static bool is_by_subject(const struct change *h)
{
    return has(h->c->out, "scope") && strcmp(h->noun, "budget") != 0;
}

static bool lists_model(yyjson_mut_val *record, yyjson_mut_val *model)
{
    JSON_EACH (listed, yyjson_mut_obj_get(record, "models"))
        if (yyjson_mut_equals(listed, model))
            return true;
    return false;
}

static bool has_models_of(yyjson_mut_val *record, yyjson_mut_val *other)
{
    JSON_EACH (model, yyjson_mut_obj_get(other, "models"))
        if (!lists_model(record, model))
            return false;
    return true;
}

static bool is_the_record(const struct change *h, yyjson_mut_val *row)
{
    yyjson_mut_val *answer = h->c->out;
    if (is_by_subject(h))
        return agree(row, answer, "scope") && agree(row, answer, "subject") &&
               agree(row, answer, "selector") && has_models_of(row, answer) &&
               has_models_of(answer, row);
    return agree(row, answer, has(row, h->noun) && has(answer, h->noun) ? h->noun : "name");
}

static yyjson_mut_val *find_record(const struct change *h, yyjson_mut_val *found)
{
    if (yyjson_mut_is_obj(found))
        return found;
    JSON_EACH (row, found)
        if (is_the_record(h, row))
            return row;
    return NULL;
}

/* ---- its name ---- */

static const char *own_name(const struct change *h)
{
    if (fields_have("member invite", h->noun))
        return admin_text_of(h->known, "email").p;
    if (fields_have("budget channel key token", h->noun))
        return admin_text_of(h->known, "label").p;
    return admin_text_of(h->known, "name").p;
}

static const char *own_id(const struct change *h)
{
    const char *id = value_text(&h->s, h->known, h->noun);
    if (value_kind(h->known, h->noun) == VALUE_NUMBER)
        return screen_format(&h->s, "#%s", id);
    return id;
}

/* Returns "key ci", "key #3" or "limit for team research". */
static const char *record_name(const struct change *h)
{
    const struct screen *s = &h->s;
    if (is_by_subject(h) && strcmp(h->noun, "guardrail") == 0)
        return cells_subject(s, h->known);
    if (is_by_subject(h) && value_is_set(h->known, "models"))
        return screen_format(s, "%s for %s (only %s)", h->noun, cells_subject(s, h->known),
                             value_text(s, h->known, "models"));
    if (is_by_subject(h))
        return screen_format(s, "%s for %s", h->noun, cells_subject(s, h->known));
    if (strcmp(h->noun, "whoami") == 0)
        return "your account";
    return screen_join(s, h->noun, " ", own_name(h)[0] != '\0' ? own_name(h) : own_id(h));
}

/* A budget's sentence begins with its bare name. */
static const char *heading(const struct change *h)
{
    if (strcmp(h->noun, "budget") == 0 && own_name(h)[0] != '\0')
        return own_name(h);
    return record_name(h);
}

/* ---- its values ---- */

/* Returns the field of the record that an option sets. */
static const char *field_for(yyjson_mut_val *record, const char *option)
{
    if (strcmp(option, "team") == 0 && has(record, "team_name"))
        return "team_name";
    if (strcmp(option, "member") == 0 && value_is_set(record, "email"))
        return "email";
    return option;
}

static const char *value_for(const struct screen *s, yyjson_mut_val *record, const char *option)
{
    if (strcmp(option, "subject") == 0)
        return cells_subject(s, record);
    const char *text = value_phrase(s, record, field_for(record, option));
    if (fields_have("text word_list", option))
        return screen_format(s, "\"%s\"",
                             screen_shorten(s, screen_escape(s, text), LONG_TEXT_WIDTH));
    return text;
}

/* Returns "rpm 60 → 90", or "" if the value is the same or unknown. */
static const char *difference(const struct change *h, const char *option)
{
    const struct screen *s = &h->s;
    if (h->old == NULL || h->now == NULL)
        return "";
    const char *from = value_for(s, h->old, option), *to = value_for(s, h->now, option);
    if (strcmp(from, to) == 0 && agree(h->old, h->now, option))
        return "";
    if (strcmp(option, "limit") == 0)
        return screen_arrow(s, from, to);
    return screen_join(s, value_words(s, option), " ", screen_arrow(s, from, to));
}

/* Returns "rpm 90", or "" if the option was not given. It never repeats a secret. */
static const char *given_value(const struct change *h, const struct admin_field *f)
{
    const struct screen *s = &h->s;
    yyjson_mut_val *source = h->c->request;
    if (!has(source, f->name) || fields_have(unstored, f->name) ||
        fields_have("scope subject", f->name) || strcmp(f->name, h->noun) == 0)
        return "";
    if (is_by_subject(h) && f->kind == ADMIN_MODELS)
        return ""; /* The record's name has them. */
    if (f->kind == ADMIN_FLAG)
        return value_words(s, f->name);
    if (has(h->now, f->name))
        source = h->now;
    else if (has(h->c->out, f->name) || f->secret)
        source = h->c->out;
    return screen_join(s, value_words(s, f->name), " ", value_for(s, source, f->name));
}

static const char *given_values(const struct change *h, const char *except)
{
    const char *text = "";
    for (const struct admin_field *f = h->op->fields; f->name != NULL; f++)
        if (!fields_have(except, f->name))
            text = screen_join(&h->s, text, ", ", given_value(h, f));
    return text;
}

/* ---- sentences ---- */

static const char *say_created(const struct change *h)
{
    const struct screen *s = &h->s;
    const char *text = screen_format(s, "Created %s", record_name(h));
    const char *values = given_values(h, "name label");
    if (!is_by_subject(h) && own_name(h)[0] != '\0' && own_id(h)[0] != '\0')
        text = screen_format(s, "%s (%s)", text, own_id(h));
    if (h->op->command == PROTO_CMD_budget_put) {
        values = screen_join(s, cells_limit(s, h->known), " for ", cells_subject(s, h->known));
        values = screen_join(s, values, ", ", given_values(h, "label limit window team"));
    }
    return screen_join(s, text, ": ", values);
}

/* A key's budget is no part of its record, so the answer has the old limit. */
static const char *updated_value(const struct change *h, const struct admin_field *f)
{
    const struct screen *s = &h->s;
    yyjson_mut_val *answer = h->c->out;
    if (strcmp(f->name, "budget") == 0 && has(answer, "old_budget")) {
        if (value_nanos(answer, "old_budget") == value_nanos(answer, "budget"))
            return "";
        return screen_join(
            s, "budget", " ",
            screen_arrow(s, value_text(s, answer, "old_budget"), value_text(s, answer, "budget")));
    }
    if (strcmp(f->name, "move_keys") == 0 && has(h->c->request, f->name))
        return "personal keys moved to the member's team";
    if (strcmp(f->name, "team") == 0 && h->op->command == PROTO_CMD_budget_put)
        return ""; /* The subject names it. */
    if (h->old != NULL && has(h->now, f->name) && !f->secret)
        return difference(h, f->name);
    return given_value(h, f);
}

static const char *say_updated(const struct change *h)
{
    const struct screen *s = &h->s;
    const char *text = "";
    for (const struct admin_field *f = h->op->fields; f->name != NULL; f++)
        text = screen_join(s, text, ", ", updated_value(h, f));
    if (admin_is_true(h->c->out, "counted"))
        text = screen_join(s, text, ", ",
                           screen_format(s, "counts the %s that was spent in this window",
                                         value_dollars(s, value_nanos(h->c->out, "spent_before"))));
    if (text[0] == '\0' && (h->old == NULL || h->now == NULL))
        return screen_format(s, "Saved %s", record_name(h));
    if (text[0] == '\0' || !value_is_set(h->c->out, "index")) /* No command was needed. */
        return screen_join(s, heading(h), ": ",
                           screen_join(s, "unchanged", ", ", given_values(h, "name label email")));
    return screen_join(s, heading(h), ": ", text);
}

static const char *raised_limit(const struct screen *s, yyjson_mut_val *budget)
{
    int64_t sum;
    if (!proto_add(value_nanos(budget, "limit"), value_nanos(budget, "raised"), &sum))
        return "unlimited";
    return value_dollars(s, sum);
}

static const char *say_raised(const struct change *h)
{
    const struct screen *s = &h->s;
    const char *text = screen_arrow(s, raised_limit(s, h->old), raised_limit(s, h->now));
    if (has(h->c->request, "name") || has(h->c->request, "member"))
        text = screen_join(s, text, " for ", cells_subject(s, h->now));
    if (value_is_set(h->now, "raised"))
        text = screen_join(s, text, " until ", value_text(s, h->now, "reset"));
    if (value_is_set(h->old, "raised") && value_is_set(h->now, "raised"))
        text = screen_format(s, "%s, in place of the earlier raise by %s", text,
                             value_text(s, h->old, "raised"));
    return screen_join(s, heading(h), ": ", text);
}

static const char *say_done(struct change *h)
{
    const struct screen *s = &h->s;
    const char *text = wording_fill(s, h->wording->sentence, record_name(h), h->c->out);
    const char *watched = h->wording->watched, *values = "";
    h->s.exact = false; /* Balances are rounded, unlike the amounts that the user has typed. */
    for (const char *field; (field = fields_next(s, &watched)) != NULL;)
        values = screen_join(s, values, ", ", difference(h, field));
    if (has(h->c->request, "free_budget"))
        values = screen_join(s, values, "; ",
                             "budgets no longer count what was given back or written off for "
                             "the call");
    return screen_join(s, text, ": ", values);
}

static const char *say(struct change *h, bool was_read)
{
    yyjson_mut_val *answer = h->c->out;
    if (admin_is_true(answer, "duplicate"))
        return "Nothing changed: this command was carried out before";
    if (h->op->command == PROTO_CMD_invite_make && value_is_set(answer, "member"))
        return say_updated(h);
    if (h->op->command == PROTO_CMD_invite_make && !value_is_set(answer, "index"))
        return screen_format(&h->s, "%s is invited already",
                             value_text(&h->s, h->c->request, "email"));
    if (h->op->command == PROTO_CMD_budget_raise && h->old != NULL && h->now != NULL)
        return say_raised(h);
    if (h->wording->sentence != NULL)
        return say_done(h);
    const bool is_new = was_read ? h->old == NULL : strcmp(h->op->verb, "create") == 0;
    if (is_new && !admin_is_true(answer, "existed"))
        return say_created(h);
    return say_updated(h);
}

/* A text in the field `mail` says that an invitation was not mailed. */
static void reduce_answer(const struct change *h, const char *sentence)
{
    struct ctl *c = h->c;
    yyjson_mut_val *answer = c->out;
    c->out = yyjson_mut_obj(c->doc);
    yyjson_mut_doc_set_root(c->doc, c->out);
    out_text(c, c->out, "sentence",
             screen_join(&h->s, sentence, "\n", admin_text_of(answer, "mail").p));
    if (h->op->shows != NULL && admin_text_of(answer, h->op->shows).n > 0) {
        out_str(c, c->out, "secret", admin_text_of(answer, h->op->shows));
        out_text(c, c->out, "secret_field", h->op->shows);
    }
    JSON_KEYS (key, answer)
        if (fields_have(kept, admin_text(key).p))
            admin_put(c->doc, c->out, admin_text(key).p,
                      yyjson_mut_val_mut_copy(c->doc, JSON_VALUE(key)));
}

void change_describe(struct ctl *c, const struct admin_operation *op, const struct proto_uuid *org,
                     yyjson_mut_val *before)
{
    struct change h = {
        .c = c, .s = screen_open(c->doc), .op = op, .wording = wording_of(c->args->path)};
    if (h.wording == NULL)
        return;
    const char *reader = h.wording->reader != NULL ? h.wording->reader : h.wording->command;
    h.s.exact = true;
    h.noun = fields_next(&h.s, &reader);
    h.old = find_record(&h, before);
    /* A command that ends a record may also have ended the caller's credential. */
    if (before != NULL && !fields_have("delete remove revoke", op->verb ? op->verb : ""))
        h.now = find_record(&h, change_read(c, org));
    h.known = h.old != NULL ? h.old : h.now;
    if (h.known == NULL)
        h.known = c->out;
    reduce_answer(&h, say(&h, before != NULL));
}
