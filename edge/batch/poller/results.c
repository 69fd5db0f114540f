/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/results.h"

#include "edge/batch/poller/cache_terms.h"
#include "edge/dialect/json.h"
#include "edge/money/floor_row.h"
#include "edge/money/region.h"
#include "edge/target/errors.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

_Static_assert(POLLER_GROUPS_MAX * (2 * 64 + 11 * PROTO_UNIT_COUNT) <= PROTO_BATCH_GROUPS_BYTES,
               "all groups fit a command, also if each is sent in two parts");

void poller_results_init(struct poller_results *r, const struct edge_dialect *dialect,
                         const struct proto_batch_row *row)
{
    *r = (struct poller_results){.dialect = dialect, .row = row};
    r->skim.keeps_ids = !batch_api_of(dialect)->has_metadata;
}

void poller_results_close(struct poller_results *r)
{
    base_buf_close(&r->skim.kept);
}

/* ---- one line ---- */

/* NULL: there are too many. */
static struct poller_group *group_of(struct poller_results *r, int64_t input, const char *region)
{
    struct poller_group wanted = {.input = (uint32_t)MIN(input, UINT32_MAX)};
    while (wanted.tier < r->row->tiers.n && input > r->row->tiers.e[wanted.tier].above)
        wanted.tier++;
    for (struct poller_group *g = r->group; g < r->group + r->n_groups; g++)
        if (g->tier == wanted.tier && strcmp(g->region, region) == 0)
            return g;
    if (r->n_groups == POLLER_GROUPS_MAX)
        return NULL;
    memcpy(wanted.region, region, strlen(region));
    r->group[r->n_groups] = wanted;
    return &r->group[r->n_groups++];
}

/* False: it has no report. No answer has an input of 0 tokens. */
static bool meter_answer(struct poller_results *r, yyjson_val *answer)
{
    const struct edge_call call = {.dialect = r->dialect,
                                   .hour_cache = batch_cache_of(r->row->file) != BATCH_CACHE_SHORT};
    struct edge_meter meter = {0};
    struct proto_units units;
    size_t n;
    char *json = yyjson_val_write(answer, YYJSON_WRITE_ALLOW_INVALID_UNICODE, &n);
    if (json != NULL)
        r->dialect->answer(&call, &meter, json, n);
    free(json);
    edge_uncounted_merge(&r->uncounted, &meter.usage.uncounted);
    if (meter.usage.fallback.ran || meter.usage.images > 0 || meter.usage.advisor[0] != '\0')
        edge_uncounted_add(&r->uncounted, "beside:", "batch"); /* a batch has one row of prices */
    edge_usage_units(&meter.usage, &units);
    if (meter.usage.waived) {
        units = (struct proto_units){{0}};
        edge_usage_add_beside(&meter.usage.beside, &units);
    }
    const int64_t input = edge_units_input(&units);
    struct poller_group *g = input > 0 ? group_of(r, input, meter.usage.region) : NULL;
    for (unsigned i = 0; g != NULL && i < PROTO_UNIT_COUNT; i++)
        if (__builtin_add_overflow(g->units.n[i], units.n[i], &g->units.n[i]))
            g->units.n[i] = INT64_MAX;
    if (g != NULL && r->on_line != NULL)
        r->on_line(r->arg, &meter, &units, g);
    return g != NULL || (meter.usage.waived && input == 0);
}

/* Returns false if the line is no result. */
static bool read_line(struct poller_results *r, yyjson_val *line)
{
    const struct batch_api *api = batch_api_of(r->dialect);
    yyjson_val *result = yyjson_obj_get(line, api->result), *type = yyjson_obj_get(result, "type");
    int64_t status = 0;
    if (!api->has_metadata)
        r->marks += proto_batch_mark(edge_json_text(line, "custom_id"));
    const bool has_status = edge_json_count(yyjson_obj_get(result, "status_code"), &status);
    if (r->kind != NULL && status / 100 != 2)
        r->refused += edge_kind_bills_error(r->kind, status, edge_buf_str(&r->skim.kept));
    if (api->has_files && !has_status)
        return yyjson_is_null(result);
    const bool answered = api->has_files ? status / 100 == 2 : yyjson_equals_str(type, "succeeded");
    if (answered && meter_answer(r, yyjson_obj_get(result, api->answer)))
        r->metered++;
    else if (answered)
        r->unread++;
    return api->has_files || yyjson_is_str(type);
}

void poller_results_end(struct poller_results *r)
{
    const struct proto_str kept = edge_buf_str(&r->skim.kept);
    if (kept.n > 0 || r->skim.full) {
        yyjson_doc *doc = r->skim.full ? NULL : edge_json_read_answer(kept.p, kept.n);
        r->lines++;
        r->broken += !read_line(r, yyjson_doc_get_root(doc));
        yyjson_doc_free(doc);
    }
    poller_skim_next(&r->skim);
}

void poller_results_add(struct poller_results *r, const char *p, size_t n)
{
    for (const char *end; n > 0 && (end = memchr(p, '\n', n)) != NULL; p = end + 1) {
        poller_skim_add(&r->skim, p, (size_t)(end - p));
        poller_results_end(r);
        n -= (size_t)(end - p) + 1;
    }
    poller_skim_add(&r->skim, p, n);
}

/* ---- for the ledger ---- */

/* Moves the long writes out of `units`, into a group like `v` with twice its factor. */
static void put_doubled_writes(struct proto_writer *w, const struct proto_batch_row *row,
                               struct proto_batch_group v, struct proto_units *units)
{
    if (v.factor_ppm == 0)
        v.factor_ppm = row->factor_ppm;
    if (v.factor_ppm == 0)
        v.factor_ppm = PROTO_FACTOR_ONE;
    v.factor_ppm = MIN(2 * v.factor_ppm, PROTO_FACTOR_MAX);
    v.units.e[v.units.n++] =
        (struct proto_usage){PROTO_UNIT_cache_write_1h, units->n[PROTO_UNIT_cache_write_1h]};
    units->n[PROTO_UNIT_cache_write_1h] = 0;
    proto_batch_group_put(w, &v);
}

static void put_group(struct proto_writer *w, const struct proto_batch_row *row,
                      const struct poller_group *g)
{
    char option[PROTO_OPTION_MAX + 1];
    struct proto_batch_group v = {.input = g->input};
    if (g->region[0] != '\0' && !edge_region_is_in(g->region, row->price)) {
        const bool further = row->price.n > 0 && memchr(row->price.p, '@', row->price.n) != NULL;
        (void)snprintf(option, sizeof option, "%c%s", further ? '+' : '@', g->region);
        v.option = proto_str_of(option);
        v.factor_ppm = edge_region_factor(g->region, row->factor_ppm);
    }
    if (g->due_nanos > g->nanos) { /* The ledger ignores a group's factor beside an option's row. */
        v.option = proto_str_of("");
        v.factor_ppm =
            edge_floor_factor(MAX(v.factor_ppm, row->factor_ppm), g->nanos, g->due_nanos);
    }
    struct proto_units units = g->units;
    if (units.n[PROTO_UNIT_cache_write_1h] > 0 && batch_cache_of(row->file) == BATCH_CACHE_DOUBLED)
        put_doubled_writes(w, row, v, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        if (units.n[i] > 0)
            v.units.e[v.units.n++] = (struct proto_usage){(uint8_t)i, units.n[i]};
    proto_batch_group_put(w, &v);
}

void poller_results_settle(const struct poller_results *r, int64_t billed,
                           uint8_t room[PROTO_BATCH_GROUPS_BYTES], struct proto_batch_settle *s)
{
    struct proto_writer w = proto_writer_over(room, PROTO_BATCH_GROUPS_BYTES);
    const uint64_t seen = r->metered + r->unread;
    const uint64_t answered =
        r->refused + (billed < 0 ? seen + r->broken : MAX(seen, (uint64_t)billed));
    for (uint32_t i = 0; i < r->n_groups; i++)
        put_group(&w, r->row, &r->group[i]);
    s->groups = (struct proto_str){(const char *)room, (uint32_t)w.n};
    s->answered = (uint32_t)MIN(answered, UINT32_MAX);
    s->unread = (uint32_t)MIN(answered - r->metered, UINT32_MAX);
}
