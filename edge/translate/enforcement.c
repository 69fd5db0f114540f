/* SPDX-License-Identifier: Apache-2.0
 * One walk serves the requests of all three APIs. Its recursion is bounded, because a client's body
 * is nested at most EDGE_JSON_DEPTH_MAX deep, and a translation adds only a few levels.
 */
#include "edge/translate/enforcement.h"

#include "edge/dialect/body.h"
#include "edge/dialect/find.h"
#include "edge/translate/writer.h"
#include "proto/base/bytes.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

#include <stdlib.h>

/* A request has its output format at one of these places. */
static const char *const formats[] = {"/response_format/json_schema", "/text/format",
                                      "/output_config/format", "/output_format", NULL};

bool edge_enforcement_is_refused(const char *words)
{
    static const char *const of_schema[] = {"schema", "grammar", "regex", "' type, ", NULL};
    if (strstr(words, "tool_choice") != NULL)
        return false;
    return edge_text_mentions(words, of_schema) ||
           edge_text_names(words, "strict", strlen("strict"));
}

/* ---- the walk ---- */

struct walk {
    yyjson_mut_doc *doc;
    const char *path; /* The losses call the present tool or format so. */
    struct edge_losses *losses;
    bool is_strict_by_default; /* A response's function is strict unless it says otherwise. */
};

static bool remove_field(const struct walk *w, yyjson_mut_val *object, const char *name)
{
    if (yyjson_mut_obj_remove_key(object, name) == NULL)
        return false;
    edge_losses_add(w->losses, w->path, proto_str_of(name));
    return true;
}

/* Moves a keyword into the schema's description, where the model still reads it. */
static bool describe_keyword(const struct walk *w, yyjson_mut_val *schema, const char *keyword)
{
    yyjson_mut_val *value = yyjson_mut_obj_get(schema, keyword);
    if (value == NULL)
        return false;
    const char *own = yyjson_mut_get_str(yyjson_mut_obj_get(schema, "description"));
    char *json = yyjson_mut_val_write(value, 0, NULL);
    struct base_buf text = {0};
    struct edge_writer words = {.out = &text, .failed = json == NULL};
    if (own != NULL)
        edge_write(&words, "%r\n", proto_str_of(own));
    if (json != NULL)
        edge_write(&words, "%r: %r", proto_str_of(keyword), proto_str_of(json));
    const bool moved =
        !words.failed &&
        yyjson_mut_obj_put(schema, yyjson_mut_str(w->doc, "description"),
                           yyjson_mut_strncpy(w->doc, base_buf_at(&text), base_buf_len(&text)));
    free(json);
    base_buf_close(&text);
    return moved && remove_field(w, schema, keyword);
}

/* `schema` may also be a list of schemas. Only keywords are followed, because a property or a
 * constant may be called `pattern`, too. */
static void remove_patterns(const struct walk *w, yyjson_mut_val *schema)
{
    static const char *const with_schemas[] = {"items",
                                               "prefixItems",
                                               "additionalItems",
                                               "contains",
                                               "anyOf",
                                               "allOf",
                                               "oneOf",
                                               "not",
                                               "if",
                                               "then",
                                               "else",
                                               "propertyNames",
                                               "additionalProperties",
                                               NULL};
    static const char *const with_named_schemas[] = {"properties", "$defs", "definitions",
                                                     "dependentSchemas", NULL};
    yyjson_mut_arr_iter list = yyjson_mut_arr_iter_with(schema);
    for (yyjson_mut_val *one; (one = yyjson_mut_arr_iter_next(&list)) != NULL;)
        remove_patterns(w, one);
    if (!yyjson_mut_is_obj(schema))
        return;
    (void)describe_keyword(w, schema, "pattern");
    if (describe_keyword(w, schema, "patternProperties")) /* Those properties must stay allowed. */
        yyjson_mut_obj_remove_key(schema, "additionalProperties");
    for (const char *const *keyword = with_schemas; *keyword != NULL; keyword++)
        remove_patterns(w, yyjson_mut_obj_get(schema, *keyword));
    for (const char *const *keyword = with_named_schemas; *keyword != NULL; keyword++) {
        yyjson_mut_obj_iter names = yyjson_mut_obj_iter_with(yyjson_mut_obj_get(schema, *keyword));
        for (yyjson_mut_val *name; (name = yyjson_mut_obj_iter_next(&names)) != NULL;)
            remove_patterns(w, yyjson_mut_obj_iter_get_val(name));
    }
}

/* `definition` is a function or an output format. */
static void relax_definition(const struct walk *w, yyjson_mut_val *definition)
{
    yyjson_mut_val *strict = yyjson_mut_obj_get(definition, "strict");
    if (yyjson_mut_is_true(strict) && w->is_strict_by_default) {
        yyjson_mut_set_bool(strict, false);
        edge_losses_add(w->losses, w->path, proto_str_of("strict"));
    } else if (yyjson_mut_is_true(strict)) {
        (void)remove_field(w, definition, "strict");
    }
    remove_patterns(w, yyjson_mut_obj_get(definition, "parameters"));
    remove_patterns(w, yyjson_mut_obj_get(definition, "input_schema"));
    remove_patterns(w, yyjson_mut_obj_get(definition, "schema"));
}

/* `owner` is a request, an input item that loads tools, or a namespace. */
static void relax_tools(const struct walk *w, yyjson_mut_val *owner)
{
    yyjson_mut_arr_iter tools = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(owner, "tools"));
    for (yyjson_mut_val *tool; (tool = yyjson_mut_arr_iter_next(&tools)) != NULL;) {
        relax_definition(w, tool);
        relax_definition(w, yyjson_mut_obj_get(tool, "function"));
        relax_tools(w, tool);
    }
}

static const char *format_path(const struct edge_call *call)
{
    if (call->dialect->schema == EDGE_SCHEMA_CHAT)
        return "response_format.";
    if (call->dialect->schema == EDGE_SCHEMA_RESPONSES)
        return "text.format.";
    return "output_config.format.";
}

/* `request` is the call in the API `api`. */
static void relax_request(const struct edge_call *call, const struct edge_dialect *api,
                          yyjson_mut_doc *request, struct edge_losses *losses)
{
    yyjson_mut_val *root = yyjson_mut_doc_get_root(request);
    struct walk w = {request, "tools.", losses, api->schema == EDGE_SCHEMA_RESPONSES};
    relax_tools(&w, root);
    yyjson_mut_arr_iter items = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(root, "input"));
    for (yyjson_mut_val *item; (item = yyjson_mut_arr_iter_next(&items)) != NULL;)
        relax_tools(&w, item);
    w.path = format_path(call);
    for (const char *const *pointer = formats; *pointer != NULL; pointer++)
        relax_definition(&w, yyjson_mut_doc_ptr_get(request, *pointer));
}

bool edge_enforcement_exists(const struct edge_call *call)
{
    /* Claude enforces each format, so the translation of a message's format is strict. */
    if (call->dialect->schema == EDGE_SCHEMA_MESSAGES)
        for (const char *const *pointer = formats; *pointer != NULL; pointer++)
            if (yyjson_is_obj(yyjson_ptr_get(call->root, *pointer)))
                return true;
    struct edge_losses losses = {0};
    yyjson_mut_doc *copy = yyjson_doc_mut_copy(call->doc, NULL);
    relax_request(call, call->dialect, copy, &losses);
    yyjson_mut_doc_free(copy);
    return edge_losses_any(&losses);
}

bool edge_enforcement_remove(const struct edge_call *call, const struct edge_dialect *upstream,
                             struct base_buf *body, struct edge_losses *losses)
{
    yyjson_doc *doc = edge_json_parse(base_buf_at(body), base_buf_len(body));
    yyjson_mut_doc *copy = yyjson_doc_mut_copy(doc, NULL);
    yyjson_doc_free(doc);
    relax_request(call, upstream, copy, losses);
    char *text = yyjson_mut_write(copy, 0, NULL);
    yyjson_mut_doc_free(copy);
    base_buf_clear(body);
    const bool ok = text != NULL && edge_buf_put(body, text);
    free(text);
    return ok;
}

/* ---- the hash ---- */

static void add_value(struct proto_sha256 *h, yyjson_val *value)
{
    size_t n = 0;
    char *text = yyjson_val_write(value, 0, &n);
    if (text != NULL)
        proto_sha256_add(h, text, n);
    free(text);
}

uint64_t edge_enforcement_subject(const struct edge_call *call)
{
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    add_value(&h, yyjson_obj_get(call->root, "tools"));
    JSON_EACH_ITEM (item, yyjson_obj_get(call->root, "input"))
        add_value(&h, yyjson_obj_get(item, "tools"));
    for (const char *const *pointer = formats; *pointer != NULL; pointer++)
        add_value(&h, yyjson_ptr_get(call->root, *pointer));
    proto_sha256_out(&h, &hash);
    return base_get_le(hash.b, sizeof(uint64_t));
}
