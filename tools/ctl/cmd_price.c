/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl price: import, list and show, and the table of all its commands.
 */
#include "tools/ctl/price/price.h"

#include "proto/admin/price.h"
#include "proto/models/openrouter_row.h"
#include "tools/ctl/price/surplus.h"

#include <stdio.h>

enum { NAMES_SHOWN = 20 };

/* ---- import ---- */

static void report_derived(struct ctl *c, const struct prices *p)
{
    yyjson_mut_val *rounded_up = yyjson_mut_arr(c->doc);
    uint64_t points = 0, rows = 0;
    for (uint32_t i = 0; i < p->n_rows; i++) {
        const struct prices_row *row = &p->rows[i];
        points += row->derived;
        rows += row->derived > 0;
        if (row->rounded_up)
            yyjson_mut_arr_add_strcpy(c->doc, rounded_up, row->price.model.p);
    }
    out_uint(c, c->out, "derived", points);
    out_uint(c, c->out, "derived_rows", rows);
    if (c->json)
        yyjson_mut_obj_add_val(c->doc, c->out, "rounded_up", rounded_up);
}

static void report(struct ctl *c, const struct prices *p, bool all)
{
    yyjson_mut_val *reasons = yyjson_mut_obj(c->doc), *unmetered = yyjson_mut_obj(c->doc);
    yyjson_mut_val *unknown = yyjson_mut_obj(c->doc);
    out_text(c, c->out, "format", prices_format_name(p->format));
    out_text(c, c->out, "at", p->at);
    out_uint(c, c->out, "entries", p->entries);
    out_uint(c, c->out, "rows", p->n_rows);
    out_uint(c, c->out, "skipped", p->n_skips);
    report_derived(c, p);
    for (uint32_t i = 0; i < p->n_skips; i++) {
        uint64_t n = 0;
        for (uint32_t k = 0; k < p->n_skips; k++)
            n += p->skips[k].reason == p->skips[i].reason;
        if (!yyjson_mut_obj_get(reasons, p->skips[i].reason))
            yyjson_mut_obj_add_uint(c->doc, reasons, p->skips[i].reason, n);
    }
    for (uint32_t i = 0; i < p->n_notes; i++)
        yyjson_mut_obj_add(p->notes[i].kind == PRICES_UNMETERED ? unmetered : unknown,
                           yyjson_mut_strcpy(c->doc, p->notes[i].key),
                           yyjson_mut_uint(c->doc, p->notes[i].count));
    yyjson_mut_obj_add_val(c->doc, c->out, "reasons", reasons);
    yyjson_mut_obj_add_val(c->doc, c->out, "unmetered", unmetered);
    yyjson_mut_obj_add_val(c->doc, c->out, "unknown", unknown);
    yyjson_mut_val *list = all ? out_list(c, "skipped_names") : NULL;
    for (uint32_t i = 0; all && i < p->n_skips; i++) {
        yyjson_mut_val *to = out_row(c, list);
        out_text(c, to, "name", p->skips[i].name);
        out_text(c, to, "reason", p->skips[i].reason);
    }
}

/* A text of the catalogue must not steer the terminal. */
static const char *printable(const char *text)
{
    return proto_utf8_clean(proto_str_of(text)) ? text : "(a name with control characters)";
}

static void notes_people(const struct prices *p, enum prices_note_kind kind, const char *what)
{
    uint32_t shown = 0;
    for (uint32_t i = 0; i < p->n_notes; i++)
        if (p->notes[i].kind == kind)
            fprintf(stderr, "%s %s (%u)", shown++ ? "," : what, printable(p->notes[i].key),
                    p->notes[i].count);
    if (shown > 0)
        fputc('\n', stderr);
}

/* The provider's row to use in place of a name that was skipped. NULL: there is none. */
static const char *row_in_place_of(const struct prices *p, const struct prices_skip *skip)
{
    for (uint32_t i = 0; i < p->n_rows; i++) {
        const char *name = p->rows[i].price.model.p, *slash = strchr(name, '/');
        if (slash && strcmp(slash + 1, skip->name) == 0)
            return name;
    }
    return NULL;
}

/* A model's name may have a slash of its own, so PROVIDER/MODEL needs an example. */
static void skips_people(const struct prices *p, bool all)
{
    const char *row = NULL, *name = NULL;
    for (uint32_t i = 0; i < p->n_skips && (all || !row); i++) {
        const char *found = row_in_place_of(p, &p->skips[i]);
        if (all)
            printf("no price for %s: %s%s%s\n", printable(p->skips[i].name), p->skips[i].reason,
                   found ? "; see " : "", found ? printable(found) : "");
        if (found && !row) {
            row = found;
            name = p->skips[i].name;
        }
    }
    (void)fflush(stdout); /* both may go to one pipe */
    if (!all && p->n_skips > 0)
        fprintf(stderr, "--skipped lists each of these names with its reason\n");
    if (row)
        fprintf(stderr,
                "PROVIDER is the host that you call, before the whole name: %s has a price as %s\n"
                "'holdfastctl price list --match NAME' lists such rows; set one as price_model in "
                "the edge's [route]\n",
                printable(name), printable(row));
}

/* What was skipped or not read, and why, for people. */
static void report_people(const struct ctl *c, const struct prices *p, bool all)
{
    if (c->json)
        return;
    JSON_KEYS (key, yyjson_mut_obj_get(c->out, "reasons"))
        fprintf(stderr, "skipped %llu: %s\n",
                (unsigned long long)yyjson_mut_get_uint(JSON_VALUE(key)), yyjson_mut_get_str(key));
    skips_people(p, all);
    notes_people(p, PRICES_UNMETERED, "prices of units that are not metered:");
    notes_people(p, PRICES_NOT_KNOWN, "unknown members, which are not read:");
    if (p->notes_left_out > 0)
        fprintf(stderr, "%u more members are not read\n", p->notes_left_out);
    for (uint32_t i = 0; i < p->n_rows; i++)
        if (p->rows[i].rounded_up)
            fprintf(stderr, "%s needs more than %d prices: some of its calls get a higher one\n",
                    p->rows[i].price.model.p, PROTO_MAX_point);
}

/* What the version is called: --source, or the file's name. */
static const char *source_of(const struct args *a)
{
    const char *base = strrchr(a->operand, '/');
    return args_given(a, "source") ? args_text(a, "source") : base ? base + 1 : a->operand;
}

/* Some providers print the price of 1,000 tokens. */
static void warn_of_dear(struct ctl *c, const struct prices *p)
{
    char names[PRICE_NOTE_MAX / 2];
    struct proto_text t = proto_text_over(names, sizeof names);
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->n_rows; i++) {
        const struct proto_price *row = &p->rows[i].price;
        if (prices_at(row, PROTO_CLASS_standard, PROTO_UNIT_input, 0) > PRICES_TOO_DEAR ||
            prices_at(row, PROTO_CLASS_standard, PROTO_UNIT_output, 0) > PRICES_TOO_DEAR)
            price_add_name(&t, row->model.p, n++, NAMES_SHOWN);
    }
    if (n > 0)
        price_warn(c,
                   "a million tokens cost more than $1,000, so check the unit of these prices: %s",
                   names);
}

/* What the file's author must know, even if most of the file is right. */
static void warn_of_file(struct ctl *c, const struct prices *p)
{
    char names[PRICE_NOTE_MAX / 2];
    struct proto_text t = proto_text_over(names, sizeof names);
    uint32_t n = 0;
    for (uint32_t i = 0; i < p->n_skips; i++)
        if (p->skips[i].per_million)
            price_add_name(&t, printable(p->skips[i].name), n++, NAMES_SHOWN);
    if (n > 0)
        price_warn(c,
                   "%u %s left out, because a cent or more for one token looks like the price of a "
                   "million tokens: %s",
                   n, n == 1 ? "entry is" : "entries are", names);
    for (uint32_t i = 0; i < p->n_rows; i++) {
        const struct proto_str name = p->rows[i].price.model;
        if (proto_plain_trim(name).n != name.n) {
            price_warn(c, "the name '%s' has a blank at an end, so calls do not find its price",
                       name.p);
            break;
        }
    }
    if (p->n_bad_limits > 0)
        price_warn(c, "%s of %s is no number of tokens, so it is left out (such limits: %u)",
                   p->bad_limit, p->bad_limit_model, p->n_bad_limits);
    if (p->n_twice > 0)
        price_warn(c, "the file has %s%s twice, with different prices: the first entry counts",
                   p->twice, p->n_twice > 1 ? " and other names" : "");
}

/* Before 0.23.0, a reseller's price in genai-prices made the row MODEL beside HOST/MODEL. Calls and
 * budgets may depend on such a copy, so it stays, with the highest new price of its hosts. */
static int keep_copies(struct price_change *change, const struct prices *file)
{
    int error = 0;
    for (uint32_t i = 0; !error && i < file->n_rows; i++) {
        struct proto_price row = file->rows[i].price;
        struct proto_str host;
        const struct proto_price *original = prices_find(&change->old, row.model);
        row.model = prices_split(row.model, &host);
        const struct proto_price *copy = prices_find(&change->old, row.model);
        if (!original || !copy || !prices_same_points(original, copy))
            continue;
        const struct proto_price *kept = prices_find(&change->next, row.model);
        if (!prices_find(file, row.model) && (!kept || price_is_higher(&row, kept)))
            error = prices_put(&change->next, &row);
    }
    return error;
}

static int make_import(struct ctl *c, struct price_change *change)
{
    const struct prices *file = change->ctx;
    int error = prices_merge(&change->next, file);
    if (!error && file->format == PRICES_GENAI && change->kind == PRICE_REPLACE)
        error = keep_copies(change, file);
    return price_edited(c, error);
}

static int open_file(struct ctl *c, const struct args *a, struct prices *p,
                     struct price_change *change)
{
    char today[PRICES_AT_MAX], why[PRICES_ERROR_MAX];
    price_today(today);
    if (!a->operand)
        return ctl_fail(c, CTL_USAGE, "usage", "FILE is missing");
    if (prices_load(p, a->operand, args_given(a, "at") ? args_text(a, "at") : today, why))
        return ctl_fail(c, CTL_USAGE, "catalogue", "%s", why);
    if (change->kind == PRICE_EDIT && args_given(a, "source"))
        price_name_by_hand(change, "merge ", source_of(a));
    else
        (void)snprintf(change->source, sizeof change->source, "%s%s",
                       change->kind == PRICE_EDIT ? "merge " : "", source_of(a));
    return CTL_OK;
}

static int open_built_in(struct ctl *c, const struct args *a, struct prices *p,
                         struct price_change *change)
{
    if (a->operand || args_given(a, "at") || args_given(a, "source"))
        return ctl_fail(c, CTL_USAGE, "usage", "--built-in takes no FILE, --at or --source");
    const int rv = price_built_in_open(c, p, change);
    if (rv == CTL_OK)
        price_built_in_age(c, p->at);
    return rv;
}

static int import(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct prices p = {0};
    struct price_change change = {.kind = args_given(a, "merge") ? PRICE_EDIT : PRICE_REPLACE,
                                  .make = make_import,
                                  .ctx = &p,
                                  .works_alone = true};
    int rv = (args_given(a, "built-in") ? open_built_in : open_file)(c, a, &p, &change);
    if (rv != CTL_OK)
        return rv;
    if (p.n_rows == 0)
        rv = ctl_fail(c, CTL_USAGE, "catalogue", "%s: no model has a usable price", a->operand);
    if (p.n_rows > CORE_PRICE_ROWS_MAX)
        rv = ctl_fail(c, CTL_USAGE, "catalogue", "%s: %u rows; the ledger takes at most %d",
                      a->operand, (unsigned)p.n_rows, CORE_PRICE_ROWS_MAX);
    warn_of_file(c, &p);
    warn_of_dear(c, &p);
    if (rv == CTL_OK)
        rv = price_change(c, a, &change);
    else
        out_bool(c, c->out, "dry_run", args_given(a, "dry-run"));
    report(c, &p, args_given(a, "skipped"));
    report_people(c, &p, args_given(a, "skipped"));
    prices_close(&p);
    return rv;
}

/* ---- list, show ---- */

/* The table has every price per million, which misleads for a unit that is no token. */
static void units_people(yyjson_mut_val *points)
{
    JSON_EACH (point, points) {
        char million[PROTO_MONEY_TEXT_MAX], one[PROTO_MONEY_TEXT_MAX];
        const int64_t price = yyjson_mut_get_sint(yyjson_mut_obj_get(point, "nanos_per_giga"));
        if (!yyjson_mut_equals_str(yyjson_mut_obj_get(point, "class"), "standard") ||
            yyjson_mut_get_uint(yyjson_mut_obj_get(point, "above")) > 0 || price == 0)
            continue;
        proto_money_print(price / 1000 + (price % 1000 != 0), million);
        proto_money_print(price / 1000000000 + (price % 1000000000 != 0), one);
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            if (prices_pieces(u) &&
                yyjson_mut_equals_str(yyjson_mut_obj_get(point, "unit"), proto_unit_name(u)))
                fprintf(stderr, "%s: $%s is the price of a million %s; one costs $%s\n",
                        proto_unit_name(u), million, prices_pieces(u), one);
    }
}

static int read_rows(struct ctl *c, yyjson_mut_val *list)
{
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_prices, NULL);
    while (ctl_next(&at))
        admin_price_write(c->doc, out_row(c, list), &at.row.prices);
    return ctl_done(&at);
}

/* Fills c->out with the version and all rows, from the ledger or from an admin API. */
static int read_all(struct ctl *c, const struct args *a)
{
    const struct admin_operation *list = &admin_price_operations[0], *active = list + 1;
    uint32_t version = 0;
    int rv = c->url
                 ? ctl_remote(c, a, "/admin/v1/price/active", active, yyjson_mut_obj(c->doc), NULL)
                 : price_active(c, &version);
    if (rv != CTL_OK)
        return rv;
    if (c->url)
        yyjson_mut_obj_remove_key(c->out, "rows");
    else
        out_uint(c, c->out, "version", version);
    out_text(c, c->out, "unit", "dollars per million tokens");
    yyjson_mut_val *rows = out_list(c, "prices");
    rv = c->url ? ctl_remote(c, a, "/admin/v1/price/list", list, yyjson_mut_obj(c->doc), NULL)
                : read_rows(c, rows);
    if (rv != CTL_OK)
        yyjson_mut_obj_remove_key(c->out, "prices");
    return rv;
}

static const char *model_of(yyjson_mut_val *row)
{
    return admin_text_of(row, "model").p;
}

static int list(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"model",     "input",      "cache_read", "output",
                                          "max_input", "max_output", NULL};
    struct ctl *c = ctx;
    const char *part = args_text(a, "match"), *similar = NULL;
    int rv = read_all(c, a);
    if (rv != CTL_OK)
        return rv;
    yyjson_mut_val *row, *all = yyjson_mut_obj_remove_key(c->out, "prices");
    price_built_in_tell(c, all);
    price_provisional_tell(c, NULL);
    yyjson_mut_val *table = out_table(c, "prices", columns);
    while ((row = yyjson_mut_arr_remove_first(all)) != NULL) {
        if (!part || strstr(model_of(row), part))
            yyjson_mut_arr_append(table, row);
        else if (!similar && strcasestr(model_of(row), part))
            similar = model_of(row);
    }
    if (similar)
        price_notice(c, "letter case counts, so --match leaves out models such as %s", similar);
    return CTL_OK;
}

static int show(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"unit", "class", "above", "dollars_per_million", NULL};
    struct ctl *c = ctx;
    const char *similar = NULL;
    int rv = read_all(c, a);
    yyjson_mut_val *row, *all = yyjson_mut_obj_get(c->out, "prices");
    yyjson_mut_obj_clear(c->out);
    if (rv != CTL_OK)
        return rv;
    while ((row = yyjson_mut_arr_remove_first(all)) && strcmp(model_of(row), a->operand) != 0)
        if (strcasecmp(model_of(row), a->operand) == 0 ||
            strcmp(proto_openrouter_model(proto_str_of(model_of(row))).p, a->operand) == 0)
            similar = model_of(row);
    if (!row)
        return ctl_fail(c, CTL_REFUSED, "NOT_FOUND", "the active catalogue has no model '%s'; %s%s",
                        a->operand, similar ? "it has " : "'holdfastctl price set' adds one",
                        similar ? similar : "");
    yyjson_mut_doc_set_root(c->doc, c->out = row);
    c->table = "points";
    c->columns = columns;
    if (!c->json)
        units_people(yyjson_mut_obj_get(row, "points"));
    return CTL_OK;
}

/* ---- the tables ---- */

static const struct args_option import_options[] = {
    {"built-in", .help = "import the prices built into holdfastctl instead of FILE"},
    {"at", "WHEN",
     .help = "use the prices in effect on this date, or at a time such as 2026-11-22T10:00:00Z "
             "(default:\ttoday)"},
    {"source", "TEXT", .help = "a name for this version (default:\tthe file name)",
     ARGS_TEXT(1, PROTO_NAME_MAX)},
    {"merge", .help = "add or update the models in FILE, and keep all others"},
    {PRICE_DRY_RUN},
    {PRICE_YES},
    {"skipped", .help = "list every skipped model with the reason"},
    {0}};
static const struct args_command price_import = {
    .name = "import",
    .summary = "Imports and activates a price catalogue.",
    .run = import,
    .options = import_options,
    .operand = "[FILE]",
    .notes = "FILE is the LiteLLM price map, the genai-prices catalogue, the OpenRouter model "
             "list, or a table as described in docs/providers/catalogues.md. Without --merge it "
             "replaces the whole catalogue, so models missing from FILE lose their price. Prices "
             "are rounded up to nano-dollars per 10^9 units, and missing prices are derived. Open "
             "holds are settled at the version that was active when they were created.",
    .example = "holdfastctl price import --built-in\n"
               "holdfastctl price import model_prices.json --dry-run"};

static const struct args_option list_options[] = {
    {"match", "TEXT", .help = "only models whose name contains this text"}, {0}};
static const struct args_command price_list = {
    .name = "list",
    .summary = "Lists the active catalogue, in dollars per million tokens.",
    .run = list,
    .options = list_options,
    .example = "holdfastctl price list --match gpt-6-sol"};

static const struct args_command price_show = {.name = "show",
                                               .summary = "Shows all price points of one model.",
                                               .run = show,
                                               .operand = "MODEL",
                                               .example = "holdfastctl price show gpt-6-sol"};

static const struct args_command *const commands[] = {
    &price_import,       &cmd_price_update,   &cmd_price_set,
    &cmd_price_rollback, &cmd_price_versions, &price_list,
    &price_show,         &cmd_price_rebate,   NULL};
const struct args_command cmd_price = {.name = "price",
                                       .summary = "Manages the price catalogue.",
                                       .commands = commands,
                                       .example = "holdfastctl price list"};
