/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/embedding.h"

#include "edge/dialect/gemini.h"
#include "edge/target/gemini.h"
#include "edge/translate/writer.h"
#include "proto/text/each.h"

#include <endian.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- the request ---- */

static bool gemini_takes(yyjson_val *input)
{
    JSON_EACH_ITEM (item, input)
        if (!yyjson_is_str(item))
            return false;
    return yyjson_arr_size(input) <= EDGE_EMBEDDING_INPUTS_MAX;
}

bool edge_embedding_needs_gemini(const struct edge_call *call, const struct edge_route *route)
{
    const struct edge_provider *p = route->provider;
    if (!p->kind->gemini_apart || !call->dialect->embeds)
        return false;
    if (edge_json_given(edge_gemini_get(call->root, "taskType")))
        return true;
    return p->dialects != 0 && edge_provider_speaks(p, "/gemini/") &&
           gemini_takes(yyjson_obj_get(call->root, "input"));
}

bool edge_embedding_wants_base64(const struct edge_call *call)
{
    return yyjson_equals_str(yyjson_obj_get(call->root, "encoding_format"), "base64");
}

static bool check_label(yyjson_val *value, const char *name, struct edge_error *error)
{
    if (!edge_json_given(value) ||
        (yyjson_is_str(value) && yyjson_get_len(value) <= EDGE_EMBEDDING_LABEL_MAX))
        return true;
    return edge_error_of_request(error, name, "invalid_value",
                                 "'%s' must be a string of at most %d bytes.", name,
                                 EDGE_EMBEDDING_LABEL_MAX);
}

static bool check_input(yyjson_val *input, struct edge_error *error)
{
    return gemini_takes(input) ||
           edge_error_of_request(error, "input", "not_translatable",
                                 "With 'task_type', 'input' must be a string or a list of at most "
                                 "%d strings. Gemini takes no token ids.",
                                 EDGE_EMBEDDING_INPUTS_MAX);
}

static void name_losses(const struct edge_call *call, struct edge_losses *losses)
{
    static const char *const known[] = {"model",      "input",           "task_type",
                                        "taskType",   "title",           "user",
                                        "dimensions", "encoding_format", NULL};
    JSON_EACH_FIELD (name, value, call->root)
        if (edge_json_given(value) && !edge_json_among(name, known))
            edge_losses_add(losses, "", edge_json_str(name));
}

bool edge_embedding_request(const struct edge_call *call, const struct edge_route *route,
                            struct base_buf *out, struct edge_losses *losses,
                            struct edge_error *error)
{
    char model[sizeof "models/" + PROTO_NAME_MAX];
    struct edge_writer w = {.out = out};
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    yyjson_val *task = edge_gemini_get(call->root, "taskType");
    yyjson_val *title = yyjson_obj_get(call->root, "title");
    int64_t dimensions = 0;
    if (!check_input(input, error) || !check_label(task, "task_type", error) ||
        !check_label(title, "title", error) ||
        !edge_body_number(call, "dimensions", 1, INT32_MAX, &dimensions, error))
        return false;
    name_losses(call, losses);
    (void)snprintf(model, sizeof model, "models/%s", edge_gemini_model(route, call->model));
    edge_write(&w, "{'requests':[");
    const bool is_list = yyjson_is_arr(input);
    for (size_t i = 0; i < (is_list ? yyjson_arr_size(input) : 1); i++) {
        edge_write(&w, ",{'model':%s,'content':{'parts':[{'text':%v}]}", proto_str_of(model),
                   is_list ? yyjson_arr_get(input, i) : input);
        edge_write_member(&w, "taskType", task);
        edge_write_member(&w, "title", title);
        if (dimensions > 0)
            edge_write(&w, ",'outputDimensionality':%d", dimensions);
        edge_write(&w, "}");
    }
    edge_write(&w, "]}");
    return !w.failed || edge_error_no_memory(error);
}

/* ---- the response ---- */

/* OpenAI's base64 encodes floats of 32 bits, with the lowest byte first. */
static void put_base64(struct edge_writer *w, yyjson_val *values)
{
    enum { GROUP = 48 }; /* A multiple of three needs no padding. */
    uint32_t group[GROUP];
    char text[sodium_base64_ENCODED_LEN(sizeof group, sodium_base64_VARIANT_ORIGINAL)];
    size_t n = 0, left = yyjson_arr_size(values);
    edge_write(w, "'");
    JSON_EACH_ITEM (value, values) {
        const float number = strtof(yyjson_get_raw(value), NULL);
        memcpy(&group[n], &number, sizeof number);
        group[n] = htole32(group[n]);
        n++;
        left--;
        if (n < GROUP && left > 0)
            continue;
        sodium_bin2base64(text, sizeof text, (const unsigned char *)group, n * sizeof *group,
                          sodium_base64_VARIANT_ORIGINAL);
        edge_write(w, "%r", proto_str_of(text));
        n = 0;
    }
    edge_write(w, "'");
}

static bool is_vector(yyjson_val *values)
{
    JSON_EACH_ITEM (value, values)
        if (!yyjson_is_raw(value))
            return false;
    return yyjson_is_arr(values);
}

bool edge_embedding_answer(const char *model, bool base64, int64_t tokens, struct base_buf *answer)
{
    struct base_buf out = {.limit = answer->limit};
    struct edge_writer w = {.out = &out};
    yyjson_doc *doc = edge_json_parse(edge_buf_str(answer).p, base_buf_len(answer));
    yyjson_val *embeddings = yyjson_obj_get(yyjson_doc_get_root(doc), "embeddings");
    int64_t index = 0;
    w.failed = yyjson_arr_size(embeddings) == 0;
    edge_write(&w, "{'object':'list','data':[");
    JSON_EACH_ITEM (embedding, embeddings) {
        yyjson_val *values = yyjson_obj_get(embedding, "values");
        w.failed |= !is_vector(values);
        if (w.failed)
            break;
        edge_write(&w, ",{'object':'embedding','index':%d,'embedding':", index++);
        if (base64)
            put_base64(&w, values);
        else
            edge_write(&w, "%v", values);
        edge_write(&w, "}");
    }
    edge_write(&w, "],'model':%s,'usage':{'prompt_tokens':%d,'total_tokens':%d}}",
               proto_str_of(model), tokens, tokens);
    yyjson_doc_free(doc);
    base_buf_close(w.failed ? &out : answer);
    if (!w.failed)
        *answer = out;
    return !w.failed;
}

/* Returns the place behind the brace of the first vector if it lacks its index, and otherwise 0. */
static size_t place_of_index(struct proto_str text)
{
    struct edge_members fields;
    size_t at = 0;
    yyjson_doc *doc = edge_json_parse(text.p, text.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    yyjson_val *first = yyjson_arr_get_first(yyjson_obj_get(root, "data"));
    if (yyjson_obj_size(first) > 0 && yyjson_obj_get(first, "index") == NULL &&
        edge_members_find(text.p, text.n, edge_json_skip_blanks(text.p, text.n, 0), &fields))
        at = edge_item_next(text.p, text.n, fields.value[edge_member_of(root, "data")].at).at + 1;
    yyjson_doc_free(doc);
    return at;
}

bool edge_embedding_add_index(struct base_buf *answer)
{
    static const char index[] = "\"index\":0,";
    const size_t n = base_buf_len(answer), added = sizeof index - 1;
    const size_t at = place_of_index(edge_buf_str(answer));
    if (at == 0)
        return true;
    if (base_buf_add(answer, index, added) < 0)
        return false;
    char *place = base_buf_at(answer) + at;
    memmove(place + added, place, n - at);
    memcpy(place, index, added);
    return true;
}
