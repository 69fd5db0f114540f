/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl price update: downloads a catalogue, and merges it into the active one (update.h).
 */
#include "tools/ctl/price/update.h"

#include "proto/prices/correction.h"
#include "proto/text/printed.h"
#include "tools/ctl/price/settings.h"

#include <libgen.h>
#include <stdlib.h>

enum { ACCEPTED_MAX = 32 };

static int check_accepted(struct ctl *c, const struct update *u)
{
    const char *name;
    for (unsigned at = 0; (name = args_next(u->a, "accept", &at));)
        if (!update_offered(u, proto_str_of(name)))
            return ctl_fail(c, CTL_USAGE, "catalogue",
                            "--accept: the catalogue has no price for '%s'", name);
    return CTL_OK;
}

static int prepare(struct ctl *c, struct update *u, const char *from, struct price_change *change)
{
    *change = (struct price_change){.kind = PRICE_EDIT,
                                    .make = update_make,
                                    .advise = update_advise,
                                    .ctx = u,
                                    .confirms = true};
    const int rv = price_built_in_open(c, &u->built_in, change);
    if (rv != CTL_OK)
        return rv;
    char why[PRICES_ERROR_MAX];
    if (prices_outdated(&u->outdated, why))
        return ctl_fail(c, CTL_USAGE, "catalogue", "the corrections of built-in prices: %s", why);
    change->yes = u->a && args_given(u->a, "if-due");
    u->from = from;
    u->left = calloc(u->catalogue.n_rows + u->stand_ins.n_rows + 1, sizeof *u->left);
    return u->left ? CTL_OK : ctl_fail(c, CTL_USAGE, "catalogue", "no memory");
}

static void close_update(struct update *u)
{
    prices_close(&u->catalogue);
    prices_close(&u->built_in);
    prices_close(&u->outdated);
    prices_close(&u->openrouter);
    prices_close(&u->stand_ins);
    free(u->left);
}

static int merge(struct ctl *c, struct update *u, const char *from)
{
    struct price_change change;
    int rv = price_edited(c, update_name_stand_ins(u));
    if (rv == CTL_OK)
        rv = check_accepted(c, u);
    if (rv == CTL_OK)
        rv = prepare(c, u, from, &change);
    if (rv != CTL_OK)
        return rv;
    out_text(c, c->out, "from", from);
    out_text(c, c->out, "format", prices_format_name(u->catalogue.format));
    out_uint(c, c->out, "rows", u->catalogue.n_rows);
    out_uint(c, c->out, "skipped", u->catalogue.n_skips + u->openrouter.n_skips);
    return price_change(c, u->a, &change);
}

/* The option, else the variable of the environment. NULL: neither. */
static const char *option_or(const struct args *a, const char *option, const char *variable)
{
    const char *text = args_given(a, option) ? args_text(a, option) : getenv(variable);
    return text && text[0] ? text : NULL;
}

static int download_and_merge(struct ctl *c, const struct args *a, enum price_turn turn)
{
    struct update u = {.a = a, .turn = turn};
    char from[PRICE_URL_SHOWN];
    const char *address = option_or(a, "from", PRICE_URL_VARIABLE);
    const char *authority = option_or(a, "ca-file", "SSL_CERT_FILE");
    if (!address)
        address = PRICE_DEFAULT_URL;
    int rv = price_download(c, address, authority, &u.catalogue, from);
    if (rv == CTL_OK)
        price_providers_read(c, &u.providers);
    if (rv == CTL_OK && u.catalogue.format != PRICES_OPENROUTER)
        rv = price_openrouter_add(c, &u.providers, authority, &u.catalogue, &u.openrouter);
    if (rv == CTL_OK)
        rv = merge(c, &u, from);
    close_update(&u);
    return rv;
}

static int load_settings(struct ctl *c)
{
    struct disk_path ctl_conf = disk_format("%s", c->conf.path);
    return price_settings_load(c, dirname(ctl_conf.text));
}

static int update_if_due(struct ctl *c, const struct args *a)
{
    enum price_turn turn = PRICE_TURN_NONE;
    if (args_given(a, "from") || args_given(a, "dry-run"))
        return ctl_fail(c, CTL_USAGE, "usage", "--if-due takes no --from or --dry-run");
    int rv = ctl_open(c, false);
    if (rv == CTL_OK)
        rv = load_settings(c);
    if (rv == CTL_OK)
        rv = price_automatic_begin(c, &turn);
    const bool is_due = turn != PRICE_TURN_NONE;
    if (c->json)
        out_bool(c, c->out, "due", is_due);
    if (!is_due) {
        c->printed = rv == CTL_OK && !c->json;
        return rv;
    }
    rv = download_and_merge(c, a, turn);
    price_automatic_end(c, rv != CTL_OK);
    return rv;
}

static int update(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    if (args_given(a, "if-due"))
        return update_if_due(c, a);
    int rv = ctl_open(c, true);
    if (rv == CTL_OK)
        rv = load_settings(c);
    if (rv == CTL_OK)
        rv = download_and_merge(c, a, PRICE_TURN_NONE);
    if (rv == CTL_OK && !args_given(a, "from") && !args_given(a, "dry-run"))
        price_automatic_end(c, false);
    return rv;
}

static void describe_loaded(const struct update *u, struct proto_text *note)
{
    const unsigned n = u->catalogue.n_rows - u->n_left;
    proto_text_printf(note, "OpenRouter's prices of %u model%s are loaded.", n, n == 1 ? "" : "s");
    if (u->n_left > 0)
        proto_text_printf(note,
                          " Prices that look wrong or were set manually are not changed: %u. See "
                          "'holdfastctl price update'.",
                          (unsigned)u->n_left);
}

bool price_update_openrouter(const struct ctl *c, const char *config, const char *base_url,
                             char note[PRICE_NOTE_MAX])
{
    struct ctl own = {.json = true,
                      .config = config,
                      .timeout_ms = c->timeout_ms,
                      .doc = c->doc,
                      .out = yyjson_mut_obj(c->doc)};
    struct update u = {0};
    struct price_change change;
    char from[PRICE_URL_SHOWN];
    int rv = ctl_open(&own, true);
    if (rv == CTL_OK)
        rv = price_download_openrouter(&own, base_url, getenv("SSL_CERT_FILE"), &u.catalogue, from);
    if (rv == CTL_OK)
        rv = prepare(&own, &u, from, &change);
    if (rv == CTL_OK)
        rv = price_change_silently(&own, &change);
    yyjson_mut_doc_set_root(c->doc, c->out); /* A change that is tried again sets its own root. */

    struct proto_text text = proto_text_over(note, PRICE_NOTE_MAX);
    if (rv == CTL_OK)
        describe_loaded(&u, &text);
    else
        proto_text_printf(&text, PRICE_NO_OPENROUTER ": %s", own.error);
    close_update(&u);
    ctl_close(&own);
    return rv == CTL_OK;
}

static const struct args_option options[] = {
    {"from", "URL",
     .help = "the catalogue (default:\t$HOLDFAST_PRICES_URL, then the LiteLLM price map)"},
    {"ca-file", "FILE", .help = "the CAs to trust (default:\t$SSL_CERT_FILE, then the system CAs)"},
    {"yes", .help = "apply the changes without asking for confirmation"},
    {PRICE_DRY_RUN},
    {"if-due", .help = "update without asking, but only if an automatic update is due; meant to be "
                       "called by a scheduler every minute"},
    {"accept", "MODEL", .repeat = ACCEPTED_MAX,
     .help = "accept the catalogue prices for this model, even if they are suspicious, rename it, "
             "or replace a manually set price"},
    {"accept-all", .help = "accept all changes that are held back, but keep manually set prices"},
    {0}};
const struct args_command cmd_price_update = {
    .name = "update",
    .summary = "Downloads a public price catalogue, shows the changes and applies them.",
    .run = update,
    .options = options,
    .notes = "On a terminal, the command asks for confirmation. Otherwise it changes prices only "
             "with --yes. Manually set prices and models missing from the catalogue are kept. "
             "Suspicious changes, such as a price falling by more than half, are held back, as are "
             "prices that were rolled back, and rows that would rename a model in budgets and "
             "reports.\n\n"
             "The download uses $https_proxy and $no_proxy, or else the proxy in edge.conf. The "
             "LiteLLM price map comes from raw.githubusercontent.com. If OpenRouter is a provider, "
             "its models are priced from its own model list.",
    .example = "holdfastctl price update --dry-run\n"
               "holdfastctl price update --yes"};
