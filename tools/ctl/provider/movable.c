/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/provider/movable.h"

#include "proto/base/str.h"
#include "proto/base/typed.h"
#include "tools/ctl/provider/provider.h"

#include <stdlib.h>

struct search {
    struct ctl *c;
    struct base_conf *conf;
    struct base_conf *variables; /* providers.env, which systemd gives to the edge; or NULL */
    struct sections file, *out;
    yyjson_mut_val *stay;
};

static void stays(struct search *m, const struct section *s, const char *subject, const char *why)
{
    yyjson_mut_arr_add_strcpy(
        m->c->doc, m->stay,
        disk_format("[%s %s] stays in the file: %s %s", s->schema->name, s->name, subject, why)
            .text);
}

/* ---- providers ---- */

static void ignore_warning(void *arg, const char *text)
{
    (void)arg;
    (void)text;
}

/* Returns what the line's file or variable holds, or NULL. */
static char *read_named(struct search *m, const struct section *s, const struct section_line *line)
{
    char why[BASE_TYPED_WHY], error[BASE_CONF_ERROR], *path = NULL;
    if (line->row->flags & SCHEMA_VARIABLE) {
        const char *value = m->variables ? base_conf_get(m->variables, "", line->value) : NULL;
        return base_typed_key(value ? value : getenv(line->value), why);
    }
    if (base_conf_path_of(m->conf, disk_format("provider %s", s->name).text, line->key, true, &path,
                          error) != 0)
        return NULL;
    char *text = base_typed_read_loose(path, BASE_CONF_LINE_MAX, NULL, why);
    char *secret = base_typed_key(text, why);
    base_typed_free(text);
    free(path);
    return secret;
}

/* KEY_file and KEY_env become KEY. Returns why the line cannot move, or NULL. */
static const char *move_line(struct search *m, const struct section *from,
                             const struct section_line *line, struct section *to)
{
    if (line->row->flags & SCHEMA_SHARED) {
        section_set(to, line->key, line->value);
        return NULL;
    }
    const struct schema_key *key = NULL;
    if (base_ends_with(line->key, "_file") || base_ends_with(line->key, "_env")) {
        const int n = (int)(strrchr(line->key, '_') - line->key);
        key = schema_find(&schema_provider, disk_format("%.*s", n, line->key).text);
    }
    if (!key || !(key->flags & SCHEMA_SHARED))
        return "cannot be shared";
    const char *why = NULL;
    char *value = read_named(m, from, line);
    if (!value || value[0] == '\0')
        why = "names something that this command cannot read";
    else if ((line->row->flags & SCHEMA_VARIABLE) && base_starts_with(value, "sk-hf-"))
        why = "names a variable that has a key of Holdfast here";
    else
        section_set(to, key->name, value);
    base_typed_free(value);
    return why;
}

static void move_provider(struct search *m, const struct section *from)
{
    struct section *to = sections_add(m->out, &schema_provider, from->name);
    for (const struct section_line *line = from->lines; line; line = line->next) {
        const char *why = move_line(m, from, line, to);
        if (why) {
            stays(m, from, line->key, why);
            section_remove(to);
            return;
        }
    }
}

/* ---- routes and aliases ---- */

static bool is_target(const struct section *s)
{
    return s->schema == &schema_route || s->schema == &schema_target;
}

struct target {
    struct proto_str model;
    const char *provider;
};

/* In "MODEL PROVIDER", either name may have spaces. The edge splits it in the same way. */
static struct target target_of(const struct search *m, const struct section *s)
{
    const char *provider = section_get(s, "provider"), *space = strchr(s->name, ' ');
    if (s->schema == &schema_route || !space)
        return (struct target){proto_str_of(s->name), provider ? provider : ""};
    provider = space + strspn(space, " ");
    if (!sections_find(&m->file, &schema_provider, provider))
        provider = strrchr(s->name, ' ') + 1;
    const struct proto_str model = {s->name, (uint32_t)(provider - s->name)};
    return (struct target){proto_name_trim(model), provider};
}

static void move_target(struct search *m, const struct section *from)
{
    const struct proto_str model = target_of(m, from).model;
    for (const struct section *s = m->file.first; s; s = s->next) {
        const struct target t = target_of(m, s);
        if (is_target(s) && proto_str_eq(t.model, model) &&
            sections_find(&m->file, &schema_provider, t.provider) &&
            !sections_find(m->out, &schema_provider, t.provider)) {
            stays(m, from, t.provider, "serves this model, and stays there");
            return;
        }
    }
    section_copy(sections_add(m->out, from->schema, from->name), from);
}

static bool has_moved_route(const struct search *m, struct proto_str model)
{
    for (const struct section *s = m->out->first; s; s = s->next) {
        const struct proto_str name = target_of(m, s).model;
        if (!is_target(s) || name.n == 0)
            continue;
        const uint32_t n = name.n - 1;
        const bool is_prefix = name.p[n] == '*' && model.n >= n && memcmp(name.p, model.p, n) == 0;
        if (is_prefix || proto_str_eq(name, model))
            return true;
    }
    return false;
}

/* The document must be valid alone, so each model of an alias needs a route in it. */
static void move_alias(struct search *m, const struct section *from)
{
    const char *models = section_get(from, "models");
    for (struct proto_str list = proto_str_of(models ? models : ""); list.n > 0;) {
        const struct proto_str model = proto_plain_item(&list, " ,");
        if (model.n > 0 && !has_moved_route(m, model)) {
            stays(m, from, ctl_copy(m->c, model), "has no route that moves");
            return;
        }
    }
    section_copy(sections_add(m->out, &schema_alias, from->name), from);
}

void movable_find(struct ctl *c, struct base_conf *conf, struct sections *out, yyjson_mut_val *stay)
{
    char error[BASE_CONF_ERROR];
    struct search m = {.c = c, .conf = conf, .out = out, .stay = stay};
    const struct disk_path dir = provider_folder_of(base_conf_path(conf));
    sections_read(&m.file, conf);
    memcpy(out->error, m.file.error, sizeof out->error);
    if (base_conf_load(&m.variables, disk_path(dir.text, "providers.env").text, error) == 0)
        base_conf_on_warning(m.variables, ignore_warning, NULL);
    for (const struct section *s = m.file.first; s; s = s->next)
        if (s->schema == &schema_provider)
            move_provider(&m, s);
    for (const struct section *s = m.file.first; s; s = s->next)
        if (is_target(s))
            move_target(&m, s);
    for (const struct section *s = m.file.first; s; s = s->next)
        if (s->schema == &schema_alias)
            move_alias(&m, s);
    base_conf_free(m.variables);
    sections_close(&m.file);
}
