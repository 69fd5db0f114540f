/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl provider adopt: moves providers, routes and aliases from an edge.conf into the shared
 * document. The file loses them only when all edges run the new version, so no call fails.
 */
#include "proto/base/typed.h"
#include "tools/ctl/provider/movable.h"
#include "tools/ctl/provider/provider.h"
#include "tools/ctl/setup/rights.h"
#include "tools/ctl/setup/setup.h"

struct adopt {
    struct ctl *c;
    const struct args *a;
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
    if (d->a->operand)
        d->path = disk_format("%s", d->a->operand);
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
                        "providers. Add that, and restart the edge",
                        d->path.text);
    movable_find(d->c, d->conf, &d->moved, d->stay);
    return CTL_OK;
}

static int send_sections(struct adopt *d)
{
    struct ctl *c = d->c;
    char *text = sections_text(&d->moved, SECTIONS_WITH_SECRETS);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "config", "%s: %s", d->path.text, d->moved.error);
    yyjson_mut_val *body = yyjson_mut_obj(c->doc);
    out_text(c, body, "text", text);
    out_bool(c, body, "force", args_given(d->a, "force"));
    base_typed_free(text);
    int rv = CTL_OK;
    if (d->moved.first)
        rv = provider_change(c, d->a, "adopt", body);
    else
        out_bool(c, c->out, "changed", false);
    if (rv == CTL_UNWELL)
        provider_notice(c, "the file stays as it is: run this again when all edges are well");
    if (rv != CTL_OK)
        return rv;
    for (const struct section *s = d->moved.first; s; s = s->next)
        provider_notice(c, disk_format("[%s %s] becomes shared", s->schema->name, s->name).text);
    JSON_EACH (sentence, d->stay)
        provider_notice(c, admin_text(sentence).p);
    return CTL_OK;
}

static int cut_file(struct adopt *d)
{
    const char *name = basename(d->path.text);
    if (d->place.dir[0])
        rights_restore_for_top(&d->place);
    char *rest = movable_cut(d->text, &d->moved);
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
        provider_notice(
            c, "the other edges' files still win: delete these sections there, and reload");
    if (!signalled) {
        provider_notice(c, "send SIGHUP to this file's edge, so that it uses the shared sections");
    } else if (!provider_await(c, has_reloaded, &d->moved, &list)) {
        provider_notice(c, "the edge has not reloaded its file: see its log");
        return CTL_UNWELL;
    }
    return CTL_OK;
}

static int run(void *ctx, const struct args *a)
{
    static int (*const steps[])(struct adopt *) = {find_file, read_file, send_sections};
    struct ctl *c = ctx;
    struct adopt d = {.c = c, .a = a, .stay = yyjson_mut_arr(c->doc)};
    int rv = provider_open(c);
    for (size_t i = 0; rv == CTL_OK && i < sizeof steps / sizeof *steps; i++)
        rv = steps[i](&d);
    if (rv == CTL_OK && d.moved.first && !args_given(a, "dry-run")) {
        rv = cut_file(&d);
        if (rv == CTL_OK)
            rv = reload(&d);
    }
    (void)rights_restore();
    sections_close(&d.moved);
    base_conf_free(d.conf);
    base_typed_free(d.text);
    return provider_report(c, rv);
}

static const struct args_option options[] = {
    {"force", .help = "go on although the result does not fit edge.conf"}, {PROVIDER_DRY_RUN}, {0}};
const struct args_command cmd_provider_adopt = {
    .name = "adopt",
    .summary = "Moves the providers and routes of an edge.conf into the shared document.",
    .run = run,
    .operand = "[FILE]",
    .options = options,
    .exits = provider_exits,
    .notes = "The default FILE is the edge.conf beside ctl.conf. Its old text is kept in "
             "FILE.before-adopt. Keys are read from their files, from providers.env, or from this "
             "command's environment. A provider that needs another file, a proxy or a cloud's "
             "identity stays, with its routes. Shared sections of the same names are replaced.",
    .example = "holdfastctl provider adopt --dry-run"};
