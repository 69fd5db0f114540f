/* SPDX-License-Identifier: Apache-2.0
 * Reads an org file into records. The field decides the type of a value, not YAML: a team called
 * `no` or `1.10` keeps that name. Values take the forms that holdfastctl's options take.
 */
#include "tools/ctl/apply/org_file.h"

#include "proto/text/plain.h"
#include "proto/text/str.h"

struct reader {
    yyjson_mut_doc *doc;
    struct org_records *out;
    size_t bytes; /* The size of the texts so far, with those that aliases repeat. */
    const char *fault;
};

__attribute__((format(printf, 3, 4))) static bool refuse(struct reader *in, size_t line,
                                                         const char *format, ...)
{
    va_list ap;
    va_start(ap, format);
    in->fault = tree_print(in->doc, "line %zu: %s", line, tree_vprint(in->doc, format, ap));
    va_end(ap);
    return false;
}

static bool check_keys(struct reader *in, yyjson_mut_val *mapping, yyjson_mut_val *known)
{
    JSON_KEYS (key, mapping) {
        if (tree_lists(known, yyjson_mut_get_str(key)) ||
            proto_str_starts_with(admin_text(key), "x-"))
            continue;
        const char *name = "...";
        if (yyjson_mut_get_len(key) <= PROTO_NAME_MAX)
            name = org_show(in->doc, key);
        return refuse(in, tree_line(key), "unknown field \"%s\"; expected one of: %s", name,
                      tree_join(in->doc, known, ", "));
    }
    return true;
}

/* ---- values ---- */

static bool takes_list(const struct admin_field *type)
{
    return type->kind == ADMIN_MODELS || type->kind == ADMIN_SET || type->kind == ADMIN_NUMBERS ||
           type->word_list;
}

/* Returns what is wrong with the form or size of a value, or NULL. */
static const char *check_form(struct reader *in, const struct admin_field *type, yyjson_mut_val *v)
{
    if (yyjson_mut_is_null(v))
        return "the value is missing. A text such as \"null\" or \"#3\" needs quotes";
    if (yyjson_mut_is_ctn(v) && !takes_list(type))
        return "expected a single value";
    if (yyjson_mut_is_obj(v))
        return "expected a list";
    in->bytes += admin_text(v).n;
    JSON_EACH (item, v) {
        if (!yyjson_mut_is_str(item))
            return "expected a list of single values";
        in->bytes += admin_text(item).n;
    }
    if (in->bytes > TREE_YAML_MAX)
        return tree_print(in->doc, "more than %d bytes, with those that aliases repeat",
                          TREE_YAML_MAX);
    return NULL;
}

/* Puts each entry of a word list in quotes, unless it has them, so that it is read as one word.
 * Returns NULL if an entry has several lines. */
static yyjson_mut_val *whole_words(yyjson_mut_doc *doc, yyjson_mut_val *list)
{
    yyjson_mut_val *words = yyjson_mut_arr(doc);
    JSON_EACH (entry, list) {
        const char *word = admin_copy(doc, proto_plain_trim(admin_text(entry))).p;
        if (!tree_matches(word, "\"*\"") || org_words_count(doc, word) > 1)
            word = org_word_quoted(doc, proto_str_of(word));
        if (org_words_count(doc, word) > 1)
            return NULL;
        yyjson_mut_arr_add_str(doc, words, word);
    }
    return words;
}

/* Returns the value as the admin API takes it. */
static yyjson_mut_val *as_request(yyjson_mut_doc *doc, const struct admin_field *type,
                                  yyjson_mut_val *v)
{
    if (yyjson_mut_is_str(v))
        return admin_value(doc, type, yyjson_mut_get_str(v));
    if (type->word_list)
        return admin_value(doc, type, tree_join(doc, v, "\n"));
    if (type->kind == ADMIN_NUMBERS && yyjson_mut_arr_size(v) > 0)
        return admin_value(doc, type, tree_join(doc, v, ","));
    return v;
}

static const char *read_percentage(yyjson_mut_doc *doc, struct org_record *r, struct proto_str text)
{
    const int64_t limit = org_limit(r->values);
    int64_t percent;
    text.n--;
    if (limit == PROTO_NO_LIMIT || !proto_plain_integer(text, &percent) || percent < 1 ||
        percent > 100)
        return "expected dollars, or 1% to 100% of the limit";
    const int64_t nanos = limit / 100 * percent + limit % 100 * percent / 100;
    org_set_text(doc, r->values, "soft_limit", tree_dollars(doc, nanos));
    return NULL;
}

/* Stores the canonical form of a value: what the admin API would answer after it has read the value.
 * Returns what is wrong with the value, or NULL. */
static const char *read_value(struct reader *in, struct org_record *r, const struct org_field *f,
                              yyjson_mut_val *v)
{
    struct admin_field type = *org_field_type(r->kind, f);
    const char *fault = check_form(in, &type, v);
    if (fault)
        return fault;
    if (type.word_list && yyjson_mut_is_arr(v) && in->out->version >= ORG_FILE_SAFE)
        v = whole_words(in->doc, v);
    if (!v)
        return "an entry has several lines; give each word or phrase its own entry";
    v = as_request(in->doc, &type, v);
    if (type.kind == ADMIN_MODELS) {
        tree_put(in->doc, r->values, f->name, org_models(in->doc, v));
        return NULL;
    }
    if (yyjson_mut_equals(v, yyjson_mut_obj_get(r->values, f->name)))
        return NULL; /* A default such as `rpm: 0` may be outside the option's range. */
    const struct proto_str text = admin_text(v);
    if (strcmp(f->name, "soft_limit") == 0 && text.n > 0 && text.p[text.n - 1] == '%')
        return read_percentage(in->doc, r, text);

    struct admin_reader reader = {.doc = in->doc};
    void *parsed = tree_alloc(in->doc, sizeof(struct proto_str) + sizeof(int64_t));
    type.name = f->name;
    type.at = 0;
    type.aside = false;
    type.must = f->preset == NULL;
    if (!admin_read_value(&reader, &type, v, parsed)) {
        if (reader.expected[0])
            return tree_print(in->doc, "expected %s", reader.expected);
        return tree_print(in->doc, "%s", reader.why + strspn(reader.why, ": "));
    }
    yyjson_mut_val *answer = yyjson_mut_obj(in->doc);
    admin_write(in->doc, answer, &type, parsed);
    v = yyjson_mut_obj_get(answer, f->name);
    if (type.word_list)
        v = org_words(in->doc, v);
    if (!yyjson_mut_is_null(v))
        tree_put(in->doc, r->values, f->name, v);
    return NULL;
}

/* ---- records ---- */

static bool check_subject(struct reader *in, const struct org_record *r)
{
    const char *scope = tree_text(r->values, "scope"), *subject = tree_text(r->values, "subject");
    const bool needs_subject = scope && strcmp(scope, "org") != 0;
    if (needs_subject && !subject)
        return refuse(in, org_line(r->entry, "scope"), "subject is missing: which %s", scope);
    if (!needs_subject && subject)
        return refuse(in, org_line(r->entry, "subject"), "the scope org takes no subject");
    const bool takes_team =
        org_is(r->values, "subject", "*") && proto_scope_has_defaults(org_scope(r->values));
    if (tree_text(r->values, "team") && !takes_team)
        return refuse(in, org_line(r->entry, "team"),
                      "team needs the subject \"*\", and is not for models or providers");
    if (r->kind != ORG_BUDGET || !org_is_record_default(r->values))
        return true;
    if (org_is(r->values, "scope", "key") && yyjson_mut_obj_get(r->entry, "default") &&
        !admin_is_true(r->values, "default"))
        return refuse(in, org_line(r->entry, "default"),
                      "a budget for each key is always a default");
    tree_put(in->doc, r->values, "default", yyjson_mut_false(in->doc)); /* It has no such mark. */
    return true;
}

static bool check_rights(struct reader *in, const struct org_record *r)
{
    static const struct {
        const char *field, *scope;
    } rights[] = {{"members_see", "org"}, {"leads", "member"}, {"finance", "member"}};
    if (org_is(r->values, "subject", "*"))
        return refuse(in, org_line(r->entry, "subject"),
                      "rights are for one member, not for \"*\"");
    for (size_t i = 0; i < sizeof rights / sizeof *rights; i++) {
        const char *field = rights[i].field;
        if (yyjson_mut_obj_get(r->entry, field) && !org_is(r->values, "scope", rights[i].scope))
            return refuse(in, org_line(r->entry, field), "%s is only for the scope %s", field,
                          rights[i].scope);
    }
    return true;
}

static bool read_record(struct reader *in, enum org_kind kind, yyjson_mut_val *entry)
{
    struct org_record *r = org_add(in->doc, in->out, kind);
    r->entry = entry;
    for (const struct org_field *f = org_sections[kind].fields; f->name; f++) {
        yyjson_mut_val *v = yyjson_mut_obj_get(entry, f->name);
        if (f->preset)
            tree_put(in->doc, r->values, f->name, org_default(in->doc, r, f));
        else if (!v)
            return refuse(in, org_line(entry, f->name), "%s is missing", f->name);
        const char *fault = v ? read_value(in, r, f, v) : NULL;
        if (fault)
            return refuse(in, org_line(entry, f->name), "%s: %s", f->name, fault);
    }
    r->unique_name = org_text(r->values, "name");
    return check_subject(in, r) && (kind != ORG_RIGHTS || check_rights(in, r));
}

static bool read_section(struct reader *in, enum org_kind kind, yyjson_mut_val *root)
{
    const struct org_section *s = &org_sections[kind];
    yyjson_mut_val *list = yyjson_mut_obj_get(root, s->name), *known = yyjson_mut_arr(in->doc);
    const size_t line = org_line(root, s->name);
    if (!list)
        return true;
    if (!yyjson_mut_is_arr(list))
        return refuse(in, line, "%s: expected entries that begin with \"- \", or [] for none",
                      s->name);
    in->out->has_section[kind] = true;
    for (const struct org_field *f = s->fields; f->name; f++)
        tree_add(in->doc, known, f->name);
    JSON_EACH (entry, list) {
        if (yyjson_mut_obj_size(entry) == 0)
            return refuse(in, yyjson_mut_is_str(entry) ? tree_line(entry) : line,
                          "%s: each entry needs fields, as in \"- %s: ...\"", s->name,
                          s->fields->name);
        if (!check_keys(in, entry, known) || !read_record(in, kind, entry))
            return false;
    }
    return true;
}

static bool read_root(struct reader *in, yyjson_mut_val *root)
{
    if (org_is(root, "version", "1"))
        in->out->version = ORG_FILE_FIRST;
    else if (org_is(root, "version", "2"))
        in->out->version = ORG_FILE_SAFE;
    else
        return refuse(in, org_line(root, "version"),
                      "expected \"version: 2\", as 'holdfastctl export' writes it, or "
                      "\"version: 1\"");
    yyjson_mut_val *known = yyjson_mut_arr(in->doc);
    tree_add(in->doc, known, "version");
    for (enum org_kind kind = 0; kind < ORG_SECTIONS; kind++)
        tree_add(in->doc, known, org_sections[kind].name);
    if (!check_keys(in, root, known))
        return false;
    for (enum org_kind kind = 0; kind < ORG_SECTIONS; kind++)
        if (!read_section(in, kind, root))
            return false;
    return true;
}

const char *org_file_read(yyjson_mut_doc *doc, struct proto_str text, struct org_records *out)
{
    struct reader in = {.doc = doc, .out = out};
    char *error = tree_alloc(doc, TREE_ERROR);
    yyjson_mut_val *root = tree_read_strict_yaml(doc, text, error);
    if (!root)
        return error;
    return read_root(&in, root) ? NULL : in.fault;
}
