/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl price. A catalogue goes to the ledger as rows, in several commands. The last command
 * makes the new version active, so an import that breaks off changes no price.
 */
#include "tools/ctl/ctl.h"

#include "tools/prices/prices.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum {
    DROPPED_NAMES = 20, /* models listed that an import leaves without a price */
    IMPORT_TRIES = 3,   /* when somebody else imports at the same time */
    ROWS_MAX = 20000,   /* as CORE_PRICE_ROWS_MAX of ledger/core/record.h; checked before sending */
};

/* ---- import ---- */
static int totals_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct proto_totals_row t;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    (void)c;
    if (!proto_totals_row_get(&r, &t))
        return -EBADMSG;
    *(uint32_t *)ctx = t.price_version;
    return 1;
}

/* Rows from *next on, as many as fit; *next moves past them. */
static uint32_t fill(const struct prices *p, uint32_t *next, struct proto_writer *w)
{
    uint32_t first = *next;
    while (*next < p->n_rows) {
        struct proto_writer trial = *w;
        proto_price_put(&trial, &p->rows[*next].price);
        if (trial.full)
            break;
        *w = trial;
        ++*next;
    }
    return *next - first;
}

/* All rows as version `version`. */
static int send_rows(struct ctl *c, const struct prices *p, uint32_t version, const char *source,
                     struct ctl_reply *reply)
{
    static uint8_t rows[PROTO_ROWS_MAX];
    bool shown = !c->json && isatty(STDERR_FILENO);
    for (uint32_t next = 0; next < p->n_rows;) {
        struct proto_writer w = proto_writer_over(rows, sizeof rows);
        struct proto_command cmd = {.head.kind = PROTO_CMD_price_import};
        struct proto_price_import *i = &cmd.body.price_import;
        *i = (struct proto_price_import){
            .version = version, .source = proto_str_of(source), .first = next + 1};
        i->count = fill(p, &next, &w);
        i->last = next == p->n_rows;
        i->rows = (struct proto_str){(const char *)rows, (uint32_t)w.n};
        c->command_id = (struct proto_uuid){{0}}; /* one id cannot serve several commands */
        int rv = ctl_command(c, &cmd, reply);
        if (shown)
            fprintf(stderr, "\r%u of %u rows%s", next, p->n_rows,
                    i->last || rv != CTL_OK ? "\n" : "");
        if (rv != CTL_OK)
            return rv;
    }
    return CTL_OK;
}

/* ---- what an import leaves without a price ---- */

static int compare_models(const void *a, const void *b)
{
    const struct proto_str *x = a, *y = b;
    int order = memcmp(x->p, y->p, x->n < y->n ? x->n : y->n);
    return order ? order : (x->n > y->n) - (x->n < y->n);
}

struct dropping {
    struct proto_str *models; /* of the new catalogue, in order */
    uint32_t n, dropped;
    yyjson_mut_val *names; /* the first DROPPED_NAMES */
};

static int dropped_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct dropping *d = ctx;
    struct proto_price p;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (!proto_price_get(&r, &p))
        return -EBADMSG;
    if (bsearch(&p.model, d->models, d->n, sizeof p.model, compare_models))
        return 0;
    if (d->dropped++ < DROPPED_NAMES)
        yyjson_mut_arr_add_strncpy(c->doc, d->names, p.model.p, p.model.n);
    return 0;
}

/* Calls of a model that the new catalogue does not have will be refused as unpriced. */
static int find_dropped(struct ctl *c, const struct prices *p)
{
    struct dropping d = {.n = p->n_rows, .names = yyjson_mut_arr(c->doc)};
    d.models = calloc(p->n_rows, sizeof *d.models);
    if (!d.models)
        return ctl_fail(c, CTL_USAGE, "catalogue", "no memory");
    for (uint32_t i = 0; i < p->n_rows; i++)
        d.models[i] = p->rows[i].price.model;
    qsort(d.models, d.n, sizeof *d.models, compare_models);
    int rv = ctl_query(c, PROTO_QUERY_prices, NULL, 0, false, dropped_row, &d);
    free(d.models);
    if (rv != CTL_OK)
        return rv;
    out_uint(c, c->out, "dropped", d.dropped);
    yyjson_mut_obj_add_val(c->doc, c->out, "dropped_names", d.names);
    if (d.dropped > 0 && !c->json)
        fprintf(stderr,
                "%u models of the catalogue so far have no price in this one (%s%s): calls of them "
                "are unpriced from now on\n",
                d.dropped, yyjson_mut_get_str(yyjson_mut_arr_get_first(d.names)),
                d.dropped > 1 ? " ..." : "");
    return CTL_OK;
}

/* ---- the import ---- */

static int send_all(struct ctl *c, const struct prices *p, const char *source)
{
    struct ctl_reply reply;
    uint32_t active = 0;
    int rv = CTL_OK;
    for (int i = 0; i < IMPORT_TRIES; i++) {
        rv = ctl_query(c, PROTO_QUERY_totals, NULL, 0, false, totals_row, &active);
        if (rv == CTL_OK)
            rv = find_dropped(c, p);
        if (rv == CTL_OK)
            rv = send_rows(c, p, active + 1, source, &reply);
        if (rv != CTL_REFUSED || reply.result.code != PROTO_VERSION_CONFLICT)
            break;
        if (i + 1 < IMPORT_TRIES) {
            c->error[0] = '\0';
            c->detail.n = 0;
            yyjson_mut_obj_clear(c->out);
        }
    }
    if (rv != CTL_OK)
        return rv;
    out_uint(c, c->out, "version", active + 1);
    out_receipt(c, &reply);
    return CTL_OK;
}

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

/* The row to use for a name that was skipped because it needs its provider. NULL: there is none. */
static const char *row_in_place_of(const struct prices *p, const struct prices_skip *skip)
{
    if (!strstr(skip->reason, "PROVIDER/MODEL"))
        return NULL;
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
                   found ? ", such as " : "", found ? printable(found) : "");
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
    yyjson_mut_obj_iter it;
    yyjson_mut_val *key;
    if (c->json)
        return;
    yyjson_mut_obj_iter_init(yyjson_mut_obj_get(c->out, "reasons"), &it);
    while ((key = yyjson_mut_obj_iter_next(&it)))
        fprintf(stderr, "skipped %llu: %s\n",
                (unsigned long long)yyjson_mut_get_uint(yyjson_mut_obj_iter_get_val(key)),
                yyjson_mut_get_str(key));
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

static int import(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct prices p;
    char today[PRICES_AT_MAX], why[PRICES_ERROR_MAX];
    time_t now = time(NULL);
    struct tm tm;
    (void)gmtime_r(&now, &tm);
    (void)strftime(today, sizeof today, "%Y-%m-%d", &tm);
    if (prices_load(&p, a->operand, args_given(a, "at") ? args_text(a, "at") : today, why))
        return ctl_fail(c, CTL_USAGE, "catalogue", "%s", why);
    int rv = CTL_OK;
    if (p.n_rows == 0)
        rv = ctl_fail(c, CTL_USAGE, "catalogue", "%s: no model has a usable price", a->operand);
    if (p.n_rows > ROWS_MAX)
        rv = ctl_fail(c, CTL_USAGE, "catalogue", "%s: %u rows; the ledger takes at most %d",
                      a->operand, (unsigned)p.n_rows, ROWS_MAX);
    if (rv == CTL_OK && !args_given(a, "dry-run")) {
        rv = ctl_open(c, true);
        if (rv == CTL_OK)
            rv = send_all(c, &p, source_of(a));
    }
    out_bool(c, c->out, "dry_run", args_given(a, "dry-run"));
    report(c, &p, args_given(a, "skipped"));
    report_people(c, &p, args_given(a, "skipped"));
    prices_close(&p);
    return rv;
}

/* ---- list, show ---- */
struct looking {
    yyjson_mut_val *list;
    const char *part, *exact;
    bool found;
};

static void points_out(struct ctl *c, yyjson_mut_val *list, const struct proto_price *p)
{
    static const char *const classes[PROTO_CLASS_COUNT] = {"standard", "priority", "flex", "batch"};
    for (uint32_t i = 0; i < p->points.n; i++) {
        const struct proto_point *e = &p->points.e[i];
        yyjson_mut_val *point = out_row(c, list);
        out_text(c, point, "unit", proto_unit_name(e->unit));
        out_text(c, point, "class", e->class < PROTO_CLASS_COUNT ? classes[e->class] : "?");
        out_uint(c, point, "above", e->above);
        out_int(c, point, "nanos_per_giga", e->price);
        /* per million: three decimals more than a nano-dollar has */
        char text[48];
        snprintf(text, sizeof text, "%lld.%012lld", (long long)(e->price / 1000000000000),
                 (long long)(e->price % 1000000000000));
        size_t n = strlen(text);
        while (text[n - 1] == '0' && text[n - 3] != '.')
            text[--n] = '\0';
        out_text(c, point, "dollars_per_million", text);
    }
}

/* The standard price of a unit per million, for the table. */
static void unit_out(struct ctl *c, yyjson_mut_val *to, const char *key,
                     const struct proto_price *p, unsigned unit)
{
    for (uint32_t i = 0; i < p->points.n; i++)
        if (p->points.e[i].class == 0 && p->points.e[i].unit == unit && p->points.e[i].above == 0) {
            char text[PROTO_MONEY_TEXT_MAX];
            int64_t exact = p->points.e[i].price;
            proto_money_print(exact / 1000 + (exact % 1000 != 0), text);
            out_text(c, to, key, text);
        }
}

/* 0: the catalogue does not say it. */
static void tokens_out(struct ctl *c, yyjson_mut_val *to, const char *key, uint32_t tokens)
{
    if (tokens > 0)
        out_uint(c, to, key, tokens);
    else
        out_null(c, to, key);
}

/* The table has every price per million, which misleads for a unit that is no token. */
static void units_people(const struct proto_price *p)
{
    static const char *const plurals[PROTO_UNIT_COUNT] = {[PROTO_UNIT_request] = "requests",
                                                          [PROTO_UNIT_web_search] = "searches",
                                                          [PROTO_UNIT_image] = "images",
                                                          [PROTO_UNIT_second] = "seconds"};
    for (uint32_t i = 0; i < p->points.n; i++) {
        const struct proto_point *e = &p->points.e[i];
        char million[PROTO_MONEY_TEXT_MAX], one[PROTO_MONEY_TEXT_MAX];
        if (e->class != PROTO_CLASS_standard || e->above > 0 || e->price == 0 ||
            e->unit >= PROTO_UNIT_COUNT || !plurals[e->unit])
            continue;
        proto_money_print(e->price / 1000 + (e->price % 1000 != 0), million);
        proto_money_print(e->price / 1000000000 + (e->price % 1000000000 != 0), one);
        fprintf(stderr, "%s: $%s is the price of a million %s; one costs $%s\n",
                proto_unit_name(e->unit), million, plurals[e->unit], one);
    }
}

static const char *const point_columns[] = {"unit", "class", "above", "dollars_per_million", NULL};

static int price_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct looking *l = ctx;
    struct proto_price p;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (!proto_price_get(&r, &p))
        return -EBADMSG;
    if (l->part && !memmem(p.model.p, p.model.n, l->part, strlen(l->part)))
        return 0;
    if (l->exact && !proto_str_eq(p.model, proto_str_of(l->exact)))
        return 0;
    l->found = true;
    yyjson_mut_val *to = l->list ? out_row(c, l->list) : c->out;
    out_str(c, to, "model", p.model);
    tokens_out(c, to, "max_input", p.max_input);
    tokens_out(c, to, "max_output", p.max_output);
    unit_out(c, to, "input", &p, PROTO_UNIT_input);
    unit_out(c, to, "cache_read", &p, PROTO_UNIT_cache_read);
    unit_out(c, to, "output", &p, PROTO_UNIT_output);
    points_out(c,
               l->list ? yyjson_mut_obj_add_arr(c->doc, to, "points")
                       : out_table(c, "points", point_columns),
               &p);
    if (l->exact && !c->json)
        units_people(&p);
    return l->exact != NULL;
}

static int list(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"model",     "input",      "cache_read", "output",
                                          "max_input", "max_output", NULL};
    struct ctl *c = ctx;
    struct looking l = {.part = args_text(a, "match")};
    uint32_t version = 0;
    int rv = ctl_open(c, false);
    if (rv == CTL_OK)
        rv = ctl_query(c, PROTO_QUERY_totals, NULL, 0, false, totals_row, &version);
    if (rv != CTL_OK)
        return rv;
    out_uint(c, c->out, "version", version);
    out_text(c, c->out, "unit", "dollars per million tokens");
    l.list = out_table(c, "prices", columns);
    return ctl_query(c, PROTO_QUERY_prices, NULL, 0, false, price_row, &l);
}

static int show(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct looking l = {.exact = a->operand};
    int rv = ctl_open(c, false);
    if (rv == CTL_OK)
        rv = ctl_query(c, PROTO_QUERY_prices, NULL, 0, false, price_row, &l);
    if (rv == CTL_OK && !l.found)
        rv = ctl_fail(c, CTL_REFUSED, "NOT_FOUND", "the active catalogue has no model '%s'",
                      a->operand);
    return rv;
}

/* ---- the tables ---- */

static const struct args_option import_options[] = {
    {"at", "WHEN",
     .help = "the prices of that day, or of a time as 2026-11-22T10:00:00Z (default:\ttoday)"},
    {"source", "TEXT", .help = "a name for this version (default:\tthe file's)",
     ARGS_TEXT(1, PROTO_NAME_MAX)},
    {"dry-run", .help = "read and report, send nothing"},
    {"skipped", .help = "list every model that gets no price, with the reason"},
    {0}};
static const struct args_command price_import = {
    .name = "import",
    .summary = "Makes a price catalogue the active one.",
    .run = import,
    .options = import_options,
    .operand = "FILE",
    .notes =
        "FILE is the LiteLLM price map or the genai-prices catalogue, as JSON. It replaces the "
        "whole catalogue: a model that FILE lacks has no price afterwards. Prices are rounded "
        "up to nano-dollars per 10^9 units. Prices that the catalogue lacks are derived. Open "
        "holds settle at the version under which they "
        "were made.",
    .example = "holdfastctl price import model_prices.json --dry-run"};

static const struct args_option list_options[] = {
    {"match", "TEXT", .help = "only models with this text in their names"}, {0}};
static const struct args_command price_list = {
    .name = "list",
    .summary = "Lists the active catalogue, in dollars per million tokens.",
    .run = list,
    .options = list_options,
    .example = "holdfastctl price list --match gpt-4o"};

static const struct args_command price_show = {.name = "show",
                                               .summary = "Shows all price points of one model.",
                                               .run = show,
                                               .operand = "MODEL",
                                               .example = "holdfastctl price show gpt-4o"};

static const struct args_command *const commands[] = {&price_import, &price_list, &price_show,
                                                      NULL};
const struct args_command cmd_price = {.name = "price",
                                       .summary = "Manages the price catalogue.",
                                       .commands = commands,
                                       .example = "holdfastctl price list"};
