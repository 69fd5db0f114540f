/* SPDX-License-Identifier: Apache-2.0
 * A second setup adds OpenAI or Anthropic to an installation that
 * lacks it. The routes become those of a first setup with both.
 *
 * The record has a hash of edge.conf. If anybody else has changed that file, it stays as it is, and
 * unapplied.c tells what to do. `provider add` takes [route *] from the local server on the same terms.
 */
#include "proto/base/file.h"
#include "proto/base/url.h"
#include "proto/wire/hash.h"
#include "tools/ctl/host/ini.h"
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

#define HASH_FIELD "edge_conf_sha256"

enum { EDITS_OF_PROVIDER = 4 };

/* ---- whether it is safe ---- */

/* Returns "" if the file cannot be read. */
static struct disk_path hash_of_edge_conf(const char *dir)
{
    struct disk_path out = {""};
    struct proto_hash hash;
    char *text = base_file_read(disk_path(dir, "edge.conf").text, DISK_FILE_MAX, NULL);
    if (!text)
        return out;
    proto_sha256_of(text, strlen(text), &hash);
    free(text);
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    proto_text_hex(&t, hash.b, sizeof hash.b);
    return out;
}

void setup_note_edge_conf(struct setup *s, const char *dir)
{
    (void)yyjson_mut_obj_remove_key(s->record, HASH_FIELD);
    out_text(s->c, s->record, HASH_FIELD, hash_of_edge_conf(dir).text);
}

bool setup_edge_conf_is_noted(const struct setup *s)
{
    const char *noted = setup_text(s->record, HASH_FIELD);
    return noted[0] && strcmp(noted, hash_of_edge_conf(s->place.dir).text) == 0;
}

static bool is_as_first_written(const struct setup *s)
{
    return !setup_has_other_edges(s) && !setup_shares(s) && setup_edge_conf_is_noted(s);
}

/* After the first setup, the providers' variables often lead clients to the edge. */
static int refuse_own_url(struct setup *s, const struct setup_stands *stands, enum provider_id id)
{
    const char *url = s->providers.one[id].url;
    const struct provider_facts *f = &provider_facts[id];
    struct base_url given, public, own;
    (void)base_url_parse(&given, url);
    (void)base_url_parse(&public, stands->url.text);
    (void)base_url_parse(&own, stands->own_url.text);
    const bool is_here = base_url_is_loopback(&given) || strcmp(given.host, public.host) == 0;
    const bool is_public = strstr(url, disk_format("%s/", stands->url.text).text) == url;
    if (!is_public && (!is_here || given.port != own.port))
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "usage",
                    "%s is Holdfast's own URL, not that of %s: unset $%s, or give another --%s",
                    url, f->preset->title, f->url_variable, f->url_flag);
}

/* A key in the environment is not enough: it may be there for another program. */
static int read_providers(struct setup *s, bool *has_anthropic)
{
    struct setup_stands stands;
    if (!args_given(s->a, "openai-key-file") && !args_given(s->a, "anthropic-key-file"))
        return CTL_OK;
    int rv = setup_read_stands(s, &stands);
    *has_anthropic = stands.has[PROVIDER_ANTHROPIC];
    if (rv == CTL_OK)
        setup_add_shared_stands(s, &stands);
    for (enum provider_id id = 0; rv == CTL_OK && id < PROVIDER_LOCAL; id++) {
        if (stands.has[id] || !args_given(s->a, provider_facts[id].key_flag))
            continue;
        s->added[id] = true;
        rv = providers_read_cloud(s->c, s->a, id, &s->providers);
        if (rv == CTL_OK)
            rv = refuse_own_url(s, &stands, id);
    }
    return rv;
}

/* ---- the change ---- */

static int write_keys(struct setup *s)
{
    const struct disk_path keys = disk_path(s->place.dir, "keys");
    int rv = providers_write_keys(s->c, &s->providers, s->place.dir);
    for (enum provider_id id = 0; rv == CTL_OK && id < PROVIDER_LOCAL; id++) {
        const struct disk_path file = disk_path(keys.text, provider_facts[id].preset->name);
        if (s->added[id] && s->place.system)
            rv = owner_give_file(s->c, &s->place, file.text);
    }
    return rv;
}

static int write_edge_conf(struct setup *s, bool has_anthropic)
{
    struct ini_edit edits[PROVIDER_LOCAL * EDITS_OF_PROVIDER + 1] = {{0}}, *edit = edits;
    const struct provider *one = s->providers.one;
    if (s->added[PROVIDER_ANTHROPIC]) {
        *edit++ = (struct ini_edit){"provider anthropic", "api_key_file", "keys/anthropic"};
        *edit++ = (struct ini_edit){"provider anthropic", "kind", "anthropic"};
        *edit++ = (struct ini_edit){"provider anthropic", "base_url", one[PROVIDER_ANTHROPIC].url};
    }
    if (s->added[PROVIDER_ANTHROPIC] || has_anthropic) /* It may have had only [route *]. */
        *edit++ = (struct ini_edit){"route claude-*", "provider", "anthropic"};
    if (s->added[PROVIDER_OPENAI]) {
        *edit++ = (struct ini_edit){"provider openai", "api_key_file", "keys/openai"};
        *edit++ = (struct ini_edit){"provider openai", "base_url", one[PROVIDER_OPENAI].url};
        *edit++ = (struct ini_edit){.section = "route *"}; /* This removes the local price. */
        *edit = (struct ini_edit){"route *", "provider", "openai"};
    }
    return ini_set(s->c, s->place.dir, "edge.conf", "edge.conf", edits);
}

static int write_files(struct setup *s, bool has_anthropic)
{
    int rv = rights_lower_or_refuse(s->c, &s->place);
    if (rv == CTL_OK)
        rv = write_keys(s);
    rights_restore_for_top(&s->place);
    if (rv == CTL_OK)
        rv = write_edge_conf(s, has_anthropic);
    if (rv == CTL_OK) {
        setup_note_edge_conf(s, s->place.dir);
        setup_note_added_flags(s);
        rv = setup_update_record(s);
    }
    (void)rights_restore();
    return rv;
}

int setup_add_providers(struct setup *s)
{
    /* A container gives its flags at each start, and they count only at the first. */
    if (args_given(s->a, "container") || setup_recovers(s) || !is_as_first_written(s))
        return CTL_OK;
    bool has_anthropic = false;
    int rv = read_providers(s, &has_anthropic);
    if (rv == CTL_OK && setup_has_added(s))
        rv = write_files(s, has_anthropic);
    providers_wipe(&s->providers);
    if (rv != CTL_OK || !setup_has_added(s))
        return rv;
    bool reloaded = false;
    return setup_reload_edge(s->c, &s->place, &reloaded);
}

int setup_reload_edge(struct ctl *c, const struct place *p, bool *done)
{
    *done = units_active(p);
    if (*done)
        return units_reload(c);
    *done = keeper_is_taken(p);
    if (*done && !keeper_reload(p))
        return ctl_fail(c, CTL_USAGE, "failed",
                        "the provider was added, but the edge was not reloaded: send it SIGHUP");
    return CTL_OK;
}

int setup_remove_local_route(struct ctl *c, const char *dir, bool *removed)
{
    struct setup s = {.c = c};
    struct setup_stands stands = {0};
    int rv = place_find(c, dir, &s.place);
    if (rv == CTL_OK)
        rv = rights_lower_or_refuse(c, &s.place);
    if (rv == CTL_OK)
        rv = setup_read_record(c, dir, &s.record);
    if (rv == CTL_OK)
        rv = setup_read_stands(&s, &stands);
    const bool began_local = yyjson_mut_obj_get(s.record, "models") != NULL;
    const bool edits =
        rv == CTL_OK && began_local && !stands.has[PROVIDER_OPENAI] && is_as_first_written(&s);
    if (edits) {
        rights_restore_for_top(&s.place);
        rv = INI_SET(c, dir, "edge.conf", {.section = "route *"});
    }
    (void)rights_restore();
    if (rv != CTL_OK || !edits)
        return rv;
    return setup_reload_edge(c, &s.place, removed);
}
