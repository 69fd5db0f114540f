/* SPDX-License-Identifier: Apache-2.0
 * The steps of `update` that all kinds of records share. update_kinds.c has the others.
 */
#include "proto/admin/task/update.h"

#include "proto/admin/preview/preview.h"
#include "proto/base/format.h"
#include "proto/text/plain.h"
#include "proto/wire/hash.h"

#include <stdlib.h>

enum { UUID_RANDOM_AT = 9 }; /* From this byte on, a UUIDv7 has neither time nor version. */

bool update_conflict(struct admin_task *t, const char *format, ...)
{
    char why[ADMIN_WHY_MAX];
    BASE_FORMAT(why, sizeof why, format);
    return admin_task_fail(t, 409, "conflict", why);
}

/* `--budget NAME` means `--label NAME` here, because no budget may have that name yet. Returns false
 * if the request gives another label. */
static bool use_as_label(struct admin_task *t, const struct update_kind *kind,
                         struct proto_str name)
{
    yyjson_mut_val *request = t->reader.object;
    const struct proto_str label = admin_text_of(request, kind->name_field);
    if (strcmp(t->op->verb, "put") != 0)
        return false;
    if (yyjson_mut_obj_get(request, kind->name_field) && !proto_str_eq(label, name))
        return false;
    admin_put_text(t->reader.doc, request, kind->name_field, name);
    yyjson_mut_obj_remove_key(request, t->noun->name);
    return true;
}

void admin_update_prepare(struct admin_task *t, const struct update_kind *kind)
{
    const struct proto_str which = admin_text_of(t->reader.object, t->noun->name);
    const struct proto_str name = proto_plain_trim(which);
    const bool may_be_number = name.n == 0 || strspn(name.p, "#0123456789") >= name.n;
    if (!may_be_number && admin_lookup_forced_name(which).n == 0)
        (void)use_as_label(t, kind, name);
}

bool admin_update_take_forced_name(struct admin_task *t, const struct update_kind *kind)
{
    const struct admin_lookup *l = &t->lookup;
    if (l->forced.n == 0 || strcmp(l->what, t->noun->name) != 0)
        return false;
    const struct proto_str name = l->fits_want ? l->want : l->forced;
    return use_as_label(t, kind, proto_plain_trim(name));
}

void admin_update_begin(struct admin_task *t, const struct update_kind *kind, admin_stage *read)
{
    yyjson_mut_val *request = yyjson_mut_val_mut_copy(t->reader.doc, t->reader.object);
    t->update = calloc(1, sizeof *t->update);
    if (!t->update || !request) {
        admin_task_fail(t, 503, "memory", "no memory");
        return;
    }
    t->update->is_implied = yyjson_mut_obj_remove_key(request, "update") == NULL;
    t->update->kind = kind;
    t->update->read = read;
    t->update->request = request;
    t->update->id = t->command->head.id;
    kind->search(t);
}

/* ---- the search ---- */

void update_search(struct admin_task *t, struct proto_query_head query, admin_on_row *on_row,
                   admin_stage *then)
{
    t->update->fit = UPDATE_OTHER;
    t->update->hits = 0;
    admin_task_ask(t, &(struct proto_query){.head = query}, on_row, then);
    if (t->op->org == ADMIN_ORG_NEW)
        t->query.head.org = (struct proto_uuid){0};
}

static struct proto_str wanted_name(const struct admin_update *u)
{
    return proto_plain_trim(admin_text_of(u->request, u->kind->name_field));
}

enum update_fit update_fit_of(const struct admin_task *t, struct proto_str name)
{
    const struct proto_str wanted = wanted_name(t->update);
    if (wanted.n > 0 && proto_str_eq(proto_plain_trim(name), wanted))
        return UPDATE_BY_NAME;
    return UPDATE_OTHER;
}

bool update_note(struct admin_task *t, const union admin_row *row, uint32_t number,
                 enum update_fit fit)
{
    struct admin_update *u = t->update;
    char id[PROTO_UUID_TEXT];
    if (fit == UPDATE_OTHER || fit < u->fit)
        return true;
    if (fit > u->fit) {
        u->fit = fit;
        u->hits = 0;
        u->ids[0] = '\0';
        u->number = number;
        if (!admin_row_get(t->query.head.kind, admin_copy(t->reader.doc, t->encoded), &u->row))
            return admin_task_fail(t, 503, "memory", "no memory");
    }
    u->hits++;
    if (t->query.head.kind == PROTO_QUERY_orgs)
        proto_uuid_print(&row->orgs.org, id);
    else
        (void)snprintf(id, sizeof id, "%u", (unsigned)number);
    const size_t n = strlen(u->ids);
    if (n + strlen(", ") + strlen(id) < sizeof u->ids)
        (void)snprintf(u->ids + n, sizeof u->ids - n, "%s%s", n > 0 ? ", " : "", id);
    return true;
}

bool update_is_unique(struct admin_task *t, const char *what)
{
    const struct admin_update *u = t->update;
    char why[ADMIN_WHY_MAX];
    if (u->hits <= 1)
        return true;
    (void)snprintf(why, sizeof why,
                   "%u %ss match (%s), so it is not clear which one to update: rename or remove "
                   "the others",
                   u->hits, what, u->ids);
    return admin_task_fail(t, 409, "ambiguous", why);
}

/* The names are looked up again, because the new request may have others. */
static void read_again(struct admin_task *t, yyjson_mut_val *request)
{
    t->reader.object = request;
    t->reader.found_invitee = false;
    t->n_found = 0;
    t->then = t->update->read;
}

void update_decide(struct admin_task *t)
{
    struct admin_update *u = t->update;
    if (u->hits == 0) {
        read_again(t, u->request);
    } else if (u->fit == UPDATE_NAME_TAKEN) {
        update_conflict(t,
                        "%s %u has this name, but another subject: choose another name, or give "
                        "that number to move it",
                        t->noun->name, (unsigned)u->number);
    } else if (update_is_unique(t, t->noun->name)) {
        u->answer = yyjson_mut_obj(t->reader.doc);
        if (t->op->org != ADMIN_ORG_NEW)
            yyjson_mut_obj_add_uint(t->reader.doc, u->answer, t->noun->name, u->number);
        u->kind->change(t);
    }
}

/* ---- the change ---- */

const struct admin_operation *update_operation(const struct admin_task *t, const char *verb)
{
    for (const struct admin_operation *op = t->noun->operations; op->summary; op++)
        if (strcmp(op->verb, verb) == 0)
            return op;
    return NULL;
}

const struct admin_field *update_field(const struct admin_field *fields, const char *name)
{
    for (const struct admin_field *f = fields; f->name; f++)
        if (strcmp(f->name, name) == 0)
            return f;
    return NULL;
}

/* Also copies the record's value into the answer. A field that rows lack counts as different. */
static bool has_value(struct admin_task *t, const struct admin_field *f)
{
    struct admin_update *u = t->update;
    const struct admin_field *column = update_field(update_operation(t, "list")->row, f->name);
    yyjson_mut_val *wanted = yyjson_mut_obj(t->reader.doc);
    if (!column || f->aside)
        return false;
    admin_write(t->reader.doc, wanted, f, &t->command->body);
    admin_write(t->reader.doc, u->answer, column, &u->row);
    return yyjson_mut_equals(yyjson_mut_obj_get(wanted, f->name),
                             yyjson_mut_obj_get(u->answer, f->name));
}

bool update_compare(struct admin_task *t, const char *ignored)
{
    struct admin_update *u = t->update;
    yyjson_mut_doc *doc = t->reader.doc;
    const struct admin_operation *set = update_operation(t, "set");
    for (const struct admin_field *f = t->op->fields; f->name; f++) {
        yyjson_mut_val *given = yyjson_mut_obj_get(u->request, f->name);
        if (!given || proto_plain_word(ignored, proto_str_of(f->name)).n > 0)
            continue;
        if (has_value(t, f) || strcmp(f->name, u->kind->name_field) == 0)
            continue;
        if (!set || !update_field(set->fields, f->name))
            return update_conflict(t, "%s %u has this name, and its %s cannot be changed",
                                   t->noun->name, (unsigned)u->number, f->name);
        if (!u->change)
            u->change = yyjson_mut_obj(doc);
        admin_put(doc, u->change, f->name, yyjson_mut_val_mut_copy(doc, given));
    }
    return true;
}

/* The retry of a request that has made the record sends another command than the first try did. The
 * ledger would refuse that one under the same id. */
void update_derive_id(struct admin_task *t, uint8_t command)
{
    const struct proto_uuid both[] = {t->update->id, {{command}}};
    struct proto_uuid *id = &t->command->head.id;
    struct proto_hash hash;
    proto_sha256_of(both, sizeof both, &hash);
    memcpy(id->b + UUID_RANDOM_AT, hash.b, sizeof id->b - UUID_RANDOM_AT);
}

void admin_write_empty_receipt(yyjson_mut_doc *doc, yyjson_mut_val *out)
{
    admin_put(doc, out, "index", yyjson_mut_uint(doc, 0));
    admin_put(doc, out, "ordinal", yyjson_mut_uint(doc, 0));
    admin_put_text(doc, out, "chain", proto_str_of(""));
    admin_put(doc, out, "duplicate", yyjson_mut_false(doc));
}

void update_write_answer(struct admin_task *t)
{
    static const struct admin_field org = ADMIN_COLUMN(command_head, org, UUID);
    if (t->op->org != ADMIN_ORG_NONE)
        admin_write(t->reader.doc, t->out, &org, &(struct proto_command_head){.org = t->org});
    admin_update_tell(t);
    admin_preview_tell_unchanged(t);
}

void update_finish(struct admin_task *t)
{
    struct admin_update *u = t->update;
    yyjson_mut_doc *doc = t->reader.doc;
    if (!u->change) {
        update_write_answer(t);
        if (!u->has_receipt)
            admin_write_empty_receipt(doc, t->out);
        return;
    }
    yyjson_mut_val *number = yyjson_mut_obj_get(u->answer, t->noun->name);
    if (number)
        admin_put(doc, u->change, t->noun->name, yyjson_mut_val_mut_copy(doc, number));
    if (update_operation(t, "set"))
        t->op = update_operation(t, "set");
    const bool has_used_id = u->made.shape == PROTO_SHAPE_created;
    if (u->creation == NULL || has_used_id)
        update_derive_id(t, t->op->command);
    read_again(t, u->change);
}

bool admin_update_retries(struct admin_task *t, unsigned code)
{
    struct admin_update *u = t->update;
    if (code != PROTO_COMMAND_ID_REUSED || u == NULL || u->creation == NULL || u->is_retry)
        return false;
    u->is_retry = true;
    u->request = u->creation;
    u->answer = u->change = NULL;
    read_again(t, u->request);
    return true;
}

void admin_update_tell(struct admin_task *t)
{
    yyjson_mut_doc *doc = t->reader.doc;
    if (!t->update)
        return;
    JSON_KEYS (key, t->update->answer)
        admin_put(doc, t->out, admin_text(key).p, yyjson_mut_val_mut_copy(doc, JSON_VALUE(key)));
    admin_put(doc, t->out, "existed", yyjson_mut_bool(doc, t->update->answer != NULL));
}
