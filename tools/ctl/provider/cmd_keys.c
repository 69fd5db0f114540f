/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl provider keys: prints the tables of proto/provider/schema.h. The manual's reference
 * is made from its JSON.
 */
#include "proto/provider/schema.h"
#include "proto/rules/price.h"
#include "proto/text/printed.h"
#include "tools/ctl/provider/provider.h"

enum { CELL_BYTES = 128 };

static void put_number(struct proto_text *t, const struct schema_key *key, int64_t number)
{
    switch (key->type) {
    case SCHEMA_TEXT:
        break;
    case SCHEMA_BOOL:
        proto_text_put(t, number != 0 ? "true" : "false");
        break;
    case SCHEMA_NUMBER:
        proto_text_int(t, number);
        break;
    case SCHEMA_CHOICE:
        proto_text_put(t, key->choices[number]);
        break;
    case SCHEMA_FACTOR:
        proto_text_printf(t, "%g", (double)number / PROTO_FACTOR_ONE);
        break;
    case SCHEMA_MONEY:
        proto_text_put(t, proto_dollars(number).text);
        break;
    }
}

static void out_default(struct ctl *c, yyjson_mut_val *row, const struct schema_key *key)
{
    char text[CELL_BYTES];
    struct proto_text t = proto_text_over(text, sizeof text);
    if (key->flags & SCHEMA_REQUIRED)
        proto_text_put(&t, "required");
    else if (key->usual != NULL)
        proto_text_put(&t, key->usual);
    else
        put_number(&t, key, key->preset);
    out_text(c, row, "default", text);
}

static void out_range(struct ctl *c, yyjson_mut_val *row, const struct schema_key *key)
{
    char text[CELL_BYTES];
    struct proto_text t = proto_text_over(text, sizeof text);
    if (key->type == SCHEMA_NUMBER || key->type == SCHEMA_FACTOR) {
        put_number(&t, key, key->min);
        proto_text_put(&t, "–");
        put_number(&t, key, key->max);
    }
    for (int i = 0; key->choices != NULL && key->choices[i] != NULL; i++) {
        if (i > 0)
            proto_text_put(&t, ", ");
        proto_text_put(&t, key->choices[i]);
    }
    out_text(c, row, "range", text);
}

static void out_key(struct ctl *c, yyjson_mut_val *row, const struct schema_key *key)
{
    out_text(c, row, "key", key->name);
    if (key->flags & SCHEMA_NUMBERED) {
        char last[SCHEMA_KEY_BYTES];
        schema_numbered(key->name, SCHEMA_NUMBERED_MAX - 1, last);
        out_text(c, row, "last", last);
    }
    out_default(c, row, key);
    out_range(c, row, key);
    if (key->flags & SCHEMA_NOT_IN_FILE)
        out_text(c, row, "only_in", "document");
    else if (key->flags & SCHEMA_SHARED)
        out_null(c, row, "only_in");
    else
        out_text(c, row, "only_in", "edge.conf");
    out_bool(c, row, "secret", key->flags & SCHEMA_SECRET);
    out_bool(c, row, "cloud", key->flags & SCHEMA_CLOUD);
    out_text(c, row, "help", key->help);
}

static int run(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"section", "key", "only_in", "default", NULL};
    struct ctl *c = ctx;
    (void)a;
    yyjson_mut_val *rows = out_table(c, "keys", columns);
    for (size_t i = 0; schemas[i] != NULL; i++) {
        for (size_t k = 0; k < schemas[i]->n_keys; k++) {
            yyjson_mut_val *row = out_row(c, rows);
            out_text(c, row, "section", schemas[i]->name);
            out_key(c, row, &schemas[i]->keys[k]);
        }
    }
    return CTL_OK;
}

const struct args_command cmd_provider_keys = {
    .name = "keys",
    .summary = "Lists the configuration keys of providers, routes, targets and aliases.",
    .run = run,
    .notes = "With --json, the output also includes the range and description of each key.",
    .example = "holdfastctl provider keys"};
