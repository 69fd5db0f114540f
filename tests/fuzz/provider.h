/* SPDX-License-Identifier: Apache-2.0
 * What the targets share that play a provider or another outside service.
 */
#ifndef HOLDFAST_TESTS_FUZZ_PROVIDER_H
#define HOLDFAST_TESTS_FUZZ_PROVIDER_H

#include "edge/dialect/dialect.h"
#include "edge/dialect/json.h"
#include "tests/fuzz/fuzz.h"

#define PROVIDER_KEY "sk-Zm1vLw7tPe52hYc9"

/* The row of a table that a selector chooses. */
#define ROW_OF(table, selector) ((table)[(size_t)(selector) % (sizeof(table) / sizeof((table)[0]))])

/* A provider of this kind. No target connects to its URL. */
static inline struct edge_provider provider_of(const char *kind_name)
{
    static char url[] = "http://127.0.0.1:9/v1/projects/own-project/locations/global";
    static char credential[] = "Authorization: Bearer " PROVIDER_KEY, cost_header[] = "x-cost";
    const struct edge_provider_kind *kind = edge_kind_named(kind_name);
    return (struct edge_provider){.name = "p",
                                  .kind = kind,
                                  .layout = kind->layout,
                                  .server = {.base_url = url, .credential = credential},
                                  .signer = PROVIDER_KEY,
                                  .key_part = proto_str_of(PROVIDER_KEY),
                                  .cost_header = cost_header,
                                  .trust_cost = true,
                                  .caps_hosts = kind->chooses_hosts,
                                  .stopping =
                                      kind->chooses_hosts ? EDGE_STOPS_BY_HOST : EDGE_STOPS};
}

/* The input after its selector bytes. */
static inline struct proto_str rest_of(const uint8_t *data, size_t n, size_t selectors)
{
    return (struct proto_str){(const char *)data + selectors, (uint32_t)(n - selectors)};
}

/* Takes the text before the next delimiter, or all of the text. The delimiter is dropped. */
static inline struct proto_str take_until(struct proto_str *text, char delimiter)
{
    struct proto_str piece = *text;
    uint32_t taken = text->n;
    const char *end = memchr(text->p, delimiter, text->n);
    if (end != NULL) {
        piece.n = (uint32_t)(end - text->p);
        taken = piece.n + 1;
    }
    text->p += taken;
    text->n -= taken;
    return piece;
}

static inline bool contains(struct proto_str text, const char *part)
{
    return memmem(text.p, text.n, part, strlen(part)) != NULL;
}

static inline bool is_json(struct proto_str text)
{
    yyjson_doc *doc = edge_json_parse(text.p, text.n);
    const bool valid = doc != NULL;
    yyjson_doc_free(doc);
    return valid;
}

/* Nothing that is charged may be negative. */
static inline void check_meter(const struct edge_meter *meter)
{
    struct proto_units units;
    FUZZ_HOLDS(meter->text_bytes >= 0 && meter->pieces >= 0);
    FUZZ_HOLDS(!meter->usage.has_cost || meter->usage.cost_nanos >= 0);
    edge_usage_units(&meter->usage, &units);
    for (unsigned i = 0; i < PROTO_UNIT_COUNT; i++)
        FUZZ_HOLDS(units.n[i] >= 0);
    FUZZ_HOLDS(edge_units_input(&units) >= 0 && edge_units_output(&units) >= 0);
}

#endif
