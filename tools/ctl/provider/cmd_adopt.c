/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl provider adopt: moves providers, routes and aliases from an edge.conf into the shared
 * document. The file loses them only when all edges run the new version, so no call fails.
 * `set`, `route` and `remove` do the same by themselves where they need it.
 */
#include "proto/base/str.h"
#include "proto/base/typed.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/provider/movable.h"
#include "tools/ctl/provider/provider.h"
#include "tools/ctl/setup/setup.h"

struct adopt {
    struct ctl *c;
    const struct args *a;
    const char *file; /* NULL: the edge.conf beside ctl.conf. */
    bool force;
    const char *everywhere; /* The provider or model whose sections all edges are to ignore. */
    struct disk_path path, dir;
    struct place place; /* It is set only if the file is that of a setup. */
    char *text;
    struct base_conf *conf;
    struct sections moved;
    yyjson_mut_val *stay;
};

static int find_file(struct adopt *d)
{
    struct ctl *c = d->c;
    if (d->file)
        d->path = disk_format("%s", d->file);
    else
        d->path = disk_path(provider_folder_of(c->conf.path).text, "edge.conf");
    d->dir = provider_folder_of(d->path.text);
    if (!disk_has(d->dir.text, PLACE_DONE))
        return CTL_OK;
    const int rv = place_find(c, d->dir.text, &d->place);
    return rv == CTL_OK ? rights_lower_or_refuse(c, &d->place) : rv;
}

static int read_file(struct adopt *d)
{
    char why[BASE_TYPED_WHY], error[BASE_CONF_ERROR];
    d->text = base_typed_read_loose(d->path.text, BASE_CONF_FILE_MAX, NULL, why);
    if (!d->text)
        return ctl_fail(d->c, CTL_USAGE, "files", "%s: %s", d->path.text, why);
    if (base_conf_parse(&d->conf, d->path.text, d->text, error) != 0)
        return ctl_fail(d->c, CTL_USAGE, "config", "%s", error);
    if (!base_conf_get(d->conf, "edge", "providers_key"))
        return ctl_fail(d->c, CTL_USAGE, "config",
                        "%s has no providers_key in [edge], so its edge would lose these "
                        "providers. Add that, and reload the edge",
                        d->path.text);
    movable_find(d->c, d->conf, &d->moved, d->stay);
    return CTL_OK;
}

static int put_sections(struct adopt *d, yyjson_mut_val *body, const char *field)
{
    char *text = sections_text(&d->moved, SECTIONS_WITH_SECRETS);
    if (!text)
        return ctl_fail(d->c, CTL_USAGE, "config", "%s: %s", d->path.text, d->moved.error);
    out_text(d->c, body, field, text);
    base_typed_free(text);
    return CTL_OK;
}

static bool has_text(yyjson_mut_val *list, const char *text)
{
    JSON_EACH (item, list)
        if (yyjson_mut_equals_str(item, text))
            return true;
    return false;
}

static void tell_sections(struct adopt *d)
{
    struct ctl *c = d->c;
    for (const struct section *s = d->moved.first; s; s = s->next) {
        const struct disk_path title = disk_format("%s %s", s->schema->name, s->name);
        const char *fate = "becomes shared";
        if (has_text(yyjson_mut_obj_get(c->out, "skipped"), title.text))
            fate = "leaves the file: the edges ignore it already";
        provider_notice(c, disk_format("[%s] %s", title.text, fate).text);
    }
    JSON_EACH (sentence, d->stay)
        provider_notice(c, admin_text(sentence).p);
}

static int send_sections(struct adopt *d)
{
    struct ctl *c = d->c;
    yyjson_mut_val *body = yyjson_mut_obj(c->doc);
    int rv = put_sections(d, body, "text");
    if (rv != CTL_OK)
        return rv;
    out_bool(c, body, "force", d->force);
    if (d->everywhere)
        out_text(c, body, "everywhere", d->everywhere);
    if (d->moved.first)
        rv = provider_change(c, d->a, "adopt", body);
    else
        out_bool(c, c->out, "changed", false);
    if (rv == CTL_UNWELL)
        provider_notice(c, "the file was not changed: run this again when all edges are healthy");
    if (rv == CTL_OK)
        tell_sections(d);
    return rv;
}

static int cut_file(struct adopt *d)
{
    const char *name = basename(d->path.text);
    struct ini ini;
    if (d->place.dir[0])
        rights_restore_for_top(&d->place);
    ini_open(&ini, d->text);
    for (const struct section *s = d->moved.first; s; s = s->next) {
        const struct disk_path title = disk_format("%s %s", s->schema->name, s->name);
        ini_apply(&ini, (struct ini_edit){.section = title.text});
    }
    char *rest = ini_text(&ini);
    ini_close(&ini);
    int rv = disk_write(d->c, d->dir.text, disk_format("%s" PROVIDER_BEFORE_ADOPT, name).text,
                        d->text, 0600);
    if (rv == CTL_OK)
        rv = disk_write(d->c, d->dir.text, name, rest, 0644);
    base_typed_free(rest);
    return rv;
}

static bool has_row_of_file(yyjson_mut_val *rows, const char *field, const struct schema *schema,
                            const struct sections *moved)
{
    JSON_EACH (row, rows)
        if (strcmp(admin_text_of(row, "source").p, "file") == 0 &&
            sections_find(moved, schema, admin_text_of(row, field).p))
            return true;
    return false;
}

static bool has_reloaded(yyjson_mut_val *list, const void *moved)
{
    return !has_row_of_file(yyjson_mut_obj_get(list, "providers"), "name", &schema_provider,
                            moved) &&
           !has_row_of_file(yyjson_mut_obj_get(list, "routes"), "model", &schema_route, moved);
}

static void tell_of_other_edges(const struct adopt *d)
{
    struct ctl *c = d->c;
    if (yyjson_mut_is_true(yyjson_mut_obj_get(c->out, "everywhere")))
        provider_notice(c, disk_format("the other edges ignore the sections of %s in their files "
                                       "from now on. The rest of their files still wins",
                                       d->everywhere)
                               .text);
    else
        provider_notice(
            c, "the other edges' files still win: delete these sections there, and reload");
}

static int reload(struct adopt *d)
{
    struct ctl *c = d->c;
    yyjson_mut_val *list;
    bool signalled = false;
    (void)rights_restore();
    const int rv = d->place.dir[0] ? setup_reload_edge(c, &d->place, &signalled) : CTL_OK;
    if (rv != CTL_OK)
        return rv;
    if (yyjson_mut_arr_size(yyjson_mut_obj_get(c->out, "edges")) > 1)
        tell_of_other_edges(d);
    if (!signalled) {
        provider_notice(c, "send SIGHUP to this file's edge, so that it uses the shared sections");
    } else if (!provider_await(c, has_reloaded, &d->moved, &list)) {
        provider_notice(c, "the edge has not reloaded its file: see its log");
        return CTL_UNWELL;
    }
    return CTL_OK;
}

static int move_sections(struct adopt *d)
{
    int rv = send_sections(d);
    if (rv != CTL_OK || !d->moved.first || args_given(d->a, "dry-run"))
        return rv;
    rv = cut_file(d);
    return rv == CTL_OK ? reload(d) : rv;
}

static int open_file(struct adopt *d)
{
    d->stay = yyjson_mut_arr(d->c->doc);
    const int rv = find_file(d);
    return rv == CTL_OK ? read_file(d) : rv;
}

static void close_file(struct adopt *d)
{
    (void)rights_restore();
    sections_close(&d->moved);
    base_conf_free(d->conf);
    base_typed_free(d->text);
}

/* ---- before another change ---- */

static bool is_only_in_file(yyjson_mut_val *row)
{
    return strcmp(admin_text_of(row, "source").p, "file") == 0 &&
           !yyjson_mut_is_true(yyjson_mut_obj_get(row, "replaced"));
}

static bool names_provider(yyjson_mut_val *body, const char *name)
{
    JSON_EACH (entry, yyjson_mut_obj_get(body, "to")) {
        const char *rest = base_after(admin_text(entry).p, name);
        if (rest && (*rest == '\0' || *rest == '='))
            return true;
    }
    return yyjson_mut_equals_str(yyjson_mut_obj_get(body, "name"), name);
}

/* A file that replaces a shared provider is meant for its own edge, so it is not adopted unasked. */
static bool needs_file(yyjson_mut_val *list, yyjson_mut_val *body)
{
    bool needs = false;
    JSON_EACH (row, yyjson_mut_obj_get(list, "providers")) {
        if (yyjson_mut_is_true(yyjson_mut_obj_get(row, "replaced")))
            return false;
        if (is_only_in_file(row) && names_provider(body, admin_text_of(row, "name").p))
            needs = true;
    }
    JSON_EACH (row, yyjson_mut_obj_get(list, "routes"))
        if (strcmp(admin_text_of(row, "source").p, "file") == 0 &&
            yyjson_mut_equals(yyjson_mut_obj_get(row, "model"), yyjson_mut_obj_get(body, "model")))
            needs = true;
    return needs;
}

/* Returns the sentence that says why a provider of the change stays in the file, or NULL. */
static const char *find_unmovable(struct adopt *d, yyjson_mut_val *list, yyjson_mut_val *body)
{
    JSON_EACH (row, yyjson_mut_obj_get(list, "providers")) {
        const char *name = admin_text_of(row, "name").p;
        JSON_EACH (sentence, d->stay)
            if (names_provider(body, name) &&
                base_starts_with(admin_text(sentence).p, disk_format("[provider %s]", name).text))
                return admin_text(sentence).p;
    }
    return NULL;
}

static int try_change(struct adopt *d, yyjson_mut_val *body)
{
    struct ctl *c = d->c;
    yyjson_mut_val *trial = yyjson_mut_val_mut_copy(c->doc, body);
    out_bool(c, trial, "dry_run", true);
    const int rv = put_sections(d, trial, "adopted");
    return rv == CTL_OK ? provider_post(c, d->a->command->name, trial) : rv;
}

/* --id belongs to the change itself. */
static int adopt_for(struct adopt *d, yyjson_mut_val *body)
{
    struct ctl *c = d->c;
    const struct proto_uuid id = c->command_id;
    c->command_id = (struct proto_uuid){{0}};
    int rv = try_change(d, body);
    if (rv == CTL_OK && args_given(d->a, "dry-run")) {
        provider_notice(c, disk_format("%s would be adopted first", d->path.text).text);
        tell_sections(d);
        return CTL_OK;
    }
    if (rv == CTL_OK)
        rv = move_sections(d);
    c->command_id = id;
    if (rv == CTL_UNWELL)
        provider_notice(c, "only the adoption is stored: run this command again");
    if (rv != CTL_OK)
        return rv;

    yyjson_mut_val *notices = yyjson_mut_obj_get(c->out, "notices");
    rv = provider_change(c, d->a, d->a->command->name, body);
    provider_notice(
        c, disk_format("%s was adopted first. Its old text is in edge.conf" PROVIDER_BEFORE_ADOPT,
                       d->path.text)
               .text);
    JSON_EACH (notice, notices)
        provider_notice(c, admin_text(notice).p);
    return rv;
}

static int change_with_file(struct adopt *d, yyjson_mut_val *list, yyjson_mut_val *body)
{
    struct ctl *c = d->c;
    const char *verb = d->a->command->name;
    const char *unmovable = find_unmovable(d, list, body);
    if (unmovable && strcmp(verb, "remove") != 0)
        return ctl_fail(c, CTL_REFUSED, proto_code_name(PROTO_NOT_FOUND),
                        "%s. Edit %s, and reload the edge", unmovable, d->path.text);
    if (unmovable || !d->moved.first)
        return provider_change(c, d->a, verb, body);
    /* The command can reload only the edge of its own setup. */
    if (yyjson_mut_arr_size(yyjson_mut_obj_get(list, "edges")) > 1 || !d->place.dir[0])
        d->everywhere = admin_text_of(body, strcmp(verb, "route") == 0 ? "model" : "name").p;
    return adopt_for(d, body);
}

int provider_change_adopting(struct ctl *c, const struct args *a, yyjson_mut_val *body)
{
    struct adopt d = {.c = c, .a = a};
    yyjson_mut_val *list = NULL;
    const bool has_file =
        c->url == c->conf.web_url && disk_has(provider_folder_of(c->conf.path).text, "edge.conf");
    if (has_file && provider_get(c, "list", NULL, &list) == CTL_UNAVAILABLE)
        return CTL_UNAVAILABLE;
    c->error[0] = '\0'; /* The change names its own cause. */
    if (list == NULL || !needs_file(list, body))
        return provider_change(c, a, a->command->name, body);
    int rv = open_file(&d);
    const bool is_open = rv == CTL_OK;
    if (is_open)
        rv = change_with_file(&d, list, body);
    close_file(&d);
    if (is_open)
        return rv;
    c->error[0] = '\0'; /* A shared route can be changed without the file, and the edge warns. */
    return provider_change(c, a, a->command->name, body);
}

/* ---- the command ---- */

static int run(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct adopt d = {.c = c, .a = a, .file = a->operand, .force = args_given(a, "force")};
    int rv = provider_open(c);
    if (rv == CTL_OK)
        rv = open_file(&d);
    if (rv == CTL_OK)
        rv = move_sections(&d);
    close_file(&d);
    return provider_report(c, rv);
}

static const struct args_option options[] = {
    {"force", .help = "continue even if the result conflicts with edge.conf"},
    {PROVIDER_DRY_RUN},
    {0}};
const struct args_command cmd_provider_adopt = {
    .name = "adopt",
    .summary = "Moves the providers and routes of an edge.conf into the shared document.",
    .run = run,
    .operand = "[FILE]",
    .options = options,
    .exits = provider_exits,
    .notes =
        "FILE defaults to the edge.conf next to ctl.conf. The original is saved as "
        "FILE.before-adopt. Keys are read from their files, from providers.env, or from this "
        "command's environment. A provider that needs another file, a proxy or a cloud identity "
        "stays in FILE with its routes. Shared sections with the same names are replaced.",
    .example = "holdfastctl provider adopt --dry-run"};
