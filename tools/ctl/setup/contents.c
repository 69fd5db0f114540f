/* SPDX-License-Identifier: Apache-2.0
 * What a new ledger gets: prices, the edge's credentials, an organisation, a budget and a key.
 * The steps use the other commands of holdfastctl. Each can be done twice.
 */
#include "proto/base/check.h"
#include "proto/base/typed.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/setup/document.h"
#include "tools/ctl/setup/setup.h"

#define KEY_LABEL "first"

enum { WORDS_MAX = 16 };

int setup_call_at(struct setup *s, const char *dir, yyjson_mut_val **out, const char *const *words)
{
    struct args args;
    const char *argv[WORDS_MAX + 1] = {"holdfastctl"};
    int argc = 1;
    for (; *words; words++) {
        CHECK(argc < WORDS_MAX);
        argv[argc++] = *words;
    }
    struct ctl c = {.json = true,
                    .config = dir,
                    .timeout_ms = s->c->timeout_ms,
                    .doc = s->c->doc,
                    .out = yyjson_mut_obj(s->c->doc)};
    if (args_read(&args, s->a->program, argc, (char **)argv) != ARGS_RUN)
        return ctl_fail(s->c, CTL_USAGE, "files", "%s/%s is damaged", s->place.dir, PLACE_PENDING);
    const int rv = args.command->run(&c, &args);
    if (out)
        *out = c.out;
    if (rv != CTL_OK)
        (void)ctl_fail(s->c, rv, strcmp(c.code, "usage") == 0 ? "failed" : c.code, "%s: %s",
                       args.path + strlen("holdfastctl "), c.error);
    ctl_close(&c);
    return rv;
}

/* Whether the list has a row with that text; with key NULL, any row. */
static bool has_row(yyjson_mut_val *out, const char *list, const char *key, const char *text)
{
    JSON_EACH (row, yyjson_mut_obj_get(out, list))
        if (!key || strcmp(setup_text(row, key), text) == 0)
            return true;
    return false;
}

/* `kept` is the answer of `price list` with the models that keep their prices, or NULL. */
static int set_local_price(struct setup *s, yyjson_mut_val *kept, const char *model)
{
    if (has_row(kept, "prices", "model", model))
        return CTL_OK;
    return SETUP_CALL(s, NULL, "price", "set", model, "--input", setup_text(s->record, "input"),
                      "--output", setup_text(s->record, "output"));
}

static void load_openrouter_prices(struct setup *s)
{
    char note[PRICE_NOTE_MAX];
    s->has_own_prices =
        price_update_openrouter(s->c, s->place.dir, s->providers.of_preset.url, note);
    s->price_note = ctl_copy(s->c, proto_str_of(note));
}

int setup_load_prices(struct setup *s)
{
    yyjson_mut_val *out, *model, *models = yyjson_mut_obj_get(s->record, "models");
    int rv = SETUP_CALL(s, &out, "price", "versions");
    if (rv == CTL_OK && !has_row(out, "versions", NULL, NULL))
        rv = SETUP_CALL(s, NULL, "price", "import", "--built-in");
    if (rv == CTL_OK && s->providers.preset == &provider_presets[PRESET_openrouter])
        load_openrouter_prices(s);
    /* A backup's own prices stay, unless --local-price names others. */
    yyjson_mut_val *kept = NULL, *flags = yyjson_mut_obj_get(s->record, "flags");
    if (rv == CTL_OK && models && setup_backup(s) && !yyjson_mut_obj_get(flags, "local-price"))
        rv = SETUP_CALL(s, &kept, "price", "list");
    yyjson_mut_arr_iter each = yyjson_mut_arr_iter_with(models);
    while (rv == CTL_OK && (model = yyjson_mut_arr_iter_next(&each)) != NULL)
        rv = set_local_price(s, kept, yyjson_mut_get_str(model));
    return rv == CTL_OK && models ? set_local_price(s, kept, PROVIDER_LOCAL_ROW) : rv;
}

/* The services of a backup do not count, because they are revoked. */
static bool has_service(const struct setup *s, yyjson_mut_val *out, const char *name)
{
    JSON_EACH (row, yyjson_mut_obj_get(out, "services")) {
        const uint64_t number = yyjson_mut_get_uint(yyjson_mut_obj_get(row, "service"));
        if (number > setup_backup_number(s, "last_service") &&
            strcmp(setup_text(row, "name"), name) == 0)
            return true;
    }
    return false;
}

/* The token was written with the other files, so it cannot be lost. */
static int make_service(struct setup *s, const char *name, const char *file, uint32_t rights)
{
    struct ctl *c = s->c;
    struct proto_command cmd = {.head.kind = PROTO_CMD_service_make};
    struct ctl_reply reply;
    yyjson_mut_val *out;
    char why[BASE_TYPED_WHY];
    const int rv = SETUP_CALL(s, &out, "service", "list");
    if (rv != CTL_OK || has_service(s, out, name))
        return rv;
    const struct disk_path path = disk_path(s->place.dir, file);
    char *token = base_typed_key_file(path.text, DISK_FILE_MAX, why);
    if (!token)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", path.text, why);
    cmd.body.service_make.name = proto_str_of(name);
    cmd.body.service_make.rights = rights;
    proto_key_hash(proto_str_of(token), &cmd.body.service_make.secret);
    base_typed_free(token);
    return ctl_command(c, &cmd, &reply);
}

int setup_make_services(struct setup *s)
{
    int rv = make_service(s, "courier", "courier.token", PROTO_SERVICE_MAIL);
    /* A setup that an older version has begun lacks these files. */
    if (rv == CTL_OK && disk_has(s->place.dir, "people.token"))
        rv = make_service(s, "people", "people.token", PROTO_SERVICE_PEOPLE);
    if (rv == CTL_OK && disk_has(s->place.dir, "batches.token"))
        rv = make_service(s, "batches", "batches.token", PROTO_SERVICE_BATCHES);
    if (rv == CTL_OK && disk_has(s->place.dir, DOCUMENT_TOKEN_FILE))
        rv = make_service(s, DOCUMENT_SERVICE, DOCUMENT_TOKEN_FILE, PROTO_SERVICE_PROVIDERS);
    return rv;
}

/* No edge can open the versions of a backup, so the next version follows them. */
static int put_first_document(struct setup *s, const char *text)
{
    const char *dir = s->place.dir;
    const uint32_t before = setup_backup_number(s, "providers_version");
    struct proto_providers_row stored = {0};
    struct vault key;
    int rv = document_ensure_key(s->c, dir, DOCUMENT_KEY_FILE, &key);
    if (rv == CTL_OK)
        rv = document_get(s->c, &stored);
    if (rv == CTL_OK && stored.version == before)
        rv = document_put(s->c, dir, &key, (struct document_version){before + 1, text, "setup"});
    vault_wipe(&key);
    return rv;
}

int setup_share_providers(struct setup *s)
{
    const char *dir = s->place.dir;
    char why[BASE_TYPED_WHY];
    if (!disk_has(dir, SETUP_DOCUMENT_FILE))
        return setup_backup_number(s, "providers_version") > 0 ? put_first_document(s, "") : CTL_OK;
    const struct disk_path path = disk_path(dir, SETUP_DOCUMENT_FILE);
    char *text = base_typed_read(path.text, PROTO_PROVIDERS_TEXT_MAX, NULL, why);
    if (!text)
        return ctl_fail(s->c, CTL_USAGE, "files", "%s: %s", path.text, why);
    const int rv = put_first_document(s, text);
    base_typed_free(text);
    return rv == CTL_OK ? disk_remove(s->c, dir, SETUP_DOCUMENT_FILE) : rv;
}

int setup_make_org(struct setup *s)
{
    yyjson_mut_val *out;
    const char *org = setup_text(s->record, "org");
    const int rv = SETUP_CALL(s, &out, "org", "list");
    if (rv != CTL_OK || has_row(out, "orgs", "org", org))
        return rv;
    const struct disk_path name = disk_format("--name=%s", setup_text(s->record, "name"));
    return SETUP_CALL(s, NULL, "org", "create", "--uuid", org, name.text, "--credit-line",
                      "unlimited", "--provisional-prices", "yes", "--allow-provider-cost", "yes");
}

int setup_make_budget(struct setup *s)
{
    yyjson_mut_val *out;
    const char *org = setup_text(s->record, "org");
    const int rv = SETUP_CALL(s, &out, "budget", "list", "--org", org);
    if (rv != CTL_OK || has_row(out, "budgets", NULL, NULL))
        return rv;
    return SETUP_CALL(s, NULL, "budget", "put", "--org", org, "--scope", "org", "--window",
                      "monthly", "--mode", "hard_block", "--label", "monthly", "--limit",
                      setup_text(s->record, "budget"));
}

/* A key that the ledger has and the file lacks was never shown, so it gets a new secret. */
int setup_make_key(struct setup *s)
{
    yyjson_mut_val *out;
    char why[BASE_TYPED_WHY];
    const char *org = setup_text(s->record, "org");
    char *kept = base_typed_key_file(disk_path(s->place.dir, SETUP_KEY_FILE).text, 512, why);
    (void)snprintf(s->key, sizeof s->key, "%s", kept ? kept : "");
    base_typed_free(kept);
    if (s->key[0])
        return CTL_OK;
    int rv = SETUP_CALL(s, &out, "key", "list", "--org", org);
    if (rv == CTL_OK && has_row(out, "keys", "label", KEY_LABEL))
        rv = SETUP_CALL(s, &out, "key", "rotate", "--org", org, "--key", KEY_LABEL);
    else if (rv == CTL_OK)
        rv = SETUP_CALL(s, &out, "key", "create", "--org", org, "--label", KEY_LABEL);
    if (rv != CTL_OK)
        return rv;
    (void)snprintf(s->key, sizeof s->key, "%s", setup_text(out, "api_key"));
    return disk_write(s->c, s->place.dir, SETUP_KEY_FILE, disk_format("%s\n", s->key).text, 0600);
}

/* Each run that is not finished invites again, so the link that it shows works. */
int setup_invite_owner(struct setup *s)
{
    yyjson_mut_val *out;
    const char *org = setup_text(s->record, "org"), *owner = setup_text(s->record, "owner");
    if (owner[0] == '\0')
        return CTL_OK;
    int rv = SETUP_CALL(s, &out, "member", "list", "--org", org);
    if (rv != CTL_OK || has_row(out, "members", "email", owner))
        return rv;
    const struct disk_path email = disk_format("--email=%s", owner);
    rv = SETUP_CALL(s, &out, "member", "invite", "--org", org, email.text, "--role", "owner",
                    "--mail", "no");
    if (rv == CTL_OK)
        out_text(s->c, s->c->out, "owner", owner);
    if (rv == CTL_OK && !setup_prints_to_log(s))
        out_text(s->c, s->c->out, "owner_link", setup_text(out, "link"));
    if (rv != CTL_REFUSED || !setup_backup(s))
        return rv;
    /* A rule or quota of the restored organisation must not keep the edge from starting. */
    (void)fprintf(stderr, "holdfastctl: warning: %s\n", s->c->error);
    s->c->error[0] = '\0';
    return CTL_OK;
}
