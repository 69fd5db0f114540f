/* SPDX-License-Identifier: Apache-2.0
 * Any text as LiteLLM's config.yaml, and as a dump of its database.
 *
 * YAML is refused with its line, or gives a tree within the bounds. That tree, written as JSON, reads
 * as the same tree. A dump is refused with a cause, or each row is found by its id and has values that
 * the ledger takes. The same file given twice adds no key.
 */
#include "proto/base/typed.h"
#include "tests/fuzz/fuzz.h"
#include "tools/ctl/litellm/dump.h"

#include <stdlib.h>

static size_t count_nodes(yyjson_mut_val *v, unsigned depth)
{
    size_t n = 1;
    FUZZ_HOLDS(depth <= TREE_DEPTH_MAX);
    FUZZ_HOLDS(yyjson_mut_is_ctn(v) || yyjson_mut_is_str(v) || yyjson_mut_is_null(v));
    JSON_EACH (each, v)
        n += count_nodes(each, depth + 1);
    JSON_KEYS (key, v) {
        FUZZ_HOLDS(yyjson_mut_obj_get(v, yyjson_mut_get_str(key)) == JSON_VALUE(key));
        n += count_nodes(JSON_VALUE(key), depth + 1);
    }
    return n;
}

static void read_yaml(const char *text)
{
    enum { SMALL = 60 }; /* nodes. Writing a large tree with its repeated texts takes too long */
    char error[TREE_ERROR];
    yyjson_mut_doc *doc = tree_new();
    yyjson_mut_val *root = tree_read_yaml(doc, proto_str_of(text), error);
    FUZZ_HOLDS(root ? error[0] == '\0' : strncmp(error, "line ", 5) == 0);
    const size_t nodes = root ? count_nodes(root, 0) : 0;
    FUZZ_HOLDS(nodes <= TREE_YAML_NODES);
    char *json = root && nodes < SMALL ? yyjson_mut_val_write(root, 0, NULL) : NULL;
    struct proto_str rest = proto_str_of(json ? json : "");
    FUZZ_HOLDS(!json || yyjson_mut_equals(root, tree_read_json(doc, &rest, false)));
    free(json);
    yyjson_mut_doc_free(doc);
}

static void check_row(const struct dump *d, const struct dump_row *row)
{
    const struct dump_limits *l = &row->limits;
    FUZZ_HOLDS(dump_find(d, row->table, row->id) == row);
    FUZZ_HOLDS(row->table != DUMP_KEY ||
               (strlen(row->id) == 64 && strspn(row->id, "0123456789abcdef") == 64));
    FUZZ_HOLDS(row->spend_nanos >= 0 && row->spend_nanos <= DUMP_NANOS_MAX && row->expires_us >= 0);
    FUZZ_HOLDS(l->max_nanos >= DUMP_NONE && l->max_nanos <= DUMP_NANOS_MAX);
    FUZZ_HOLDS(l->rpm >= DUMP_NONE && l->rpm <= UINT32_MAX);
    FUZZ_HOLDS(!l->duration || admin_litellm_seconds(proto_str_of(l->duration)) >= -1);
    FUZZ_HOLDS(yyjson_mut_is_obj(row->metadata) && yyjson_mut_is_arr(row->models));
    JSON_EACH (model, row->models)
        FUZZ_HOLDS(yyjson_mut_is_str(model));
    JSON_KEYS (model, l->by_model) {
        struct dump_model_budget budget;
        FUZZ_HOLDS(!dump_model_budget(JSON_VALUE(model), &budget) || budget.nanos >= DUMP_NONE);
    }
}

/* The number of keys; 0 also if it is refused. */
static size_t read_dump(const char *text, unsigned times)
{
    struct dump d = {.doc = tree_new()};
    size_t keys = 0;
    bool ok = true;
    for (unsigned i = 0; i < times && ok; i++)
        ok = dump_read(&d, text);
    ok = ok && dump_finish(&d);
    FUZZ_HOLDS(ok || d.error[0] != '\0');
    for (size_t i = 0; ok && i < d.n; i++) {
        check_row(&d, &d.rows[i]);
        keys += d.rows[i].table == DUMP_KEY;
    }
    dump_close(&d);
    yyjson_mut_doc_free(d.doc);
    return keys;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char why[BASE_TYPED_WHY];
    char *text = base_typed_value((const char *)data, size, NULL, why);
    if (text) {
        read_yaml(text);
        FUZZ_HOLDS(read_dump(text, 1) == read_dump(text, 2));
    }
    free(text);
    return 0;
}
