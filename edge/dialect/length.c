/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/length.h"

#include "edge/dialect/json.h"
#include "proto/text/each.h"

#include <stdlib.h>

enum { CHOICE_BITS = 64 };

/* Where an API tells how an answer has ended: in a field of an object, which a list or another
 * object holds. A whole answer of Messages or Responses lacks the outer object. */
struct place {
    const char *outer, *field;
    const char *at_bound; /* The field's value if the answer has reached its bound. */
    const char *instead;  /* The value that replaces it. NULL: null does. */
};

static struct place place_of(const struct edge_dialect *dialect)
{
    if (dialect->action != NULL)
        return (struct place){"candidates", "finishReason", "MAX_TOKENS", NULL};
    if (dialect->schema == EDGE_SCHEMA_MESSAGES)
        return (struct place){"delta", "stop_reason", "max_tokens", NULL};
    if (dialect->schema == EDGE_SCHEMA_RESPONSES)
        return (struct place){"response", "status", "incomplete", NULL};
    if (dialect->schema == EDGE_SCHEMA_INTERACTIONS)
        return (struct place){"interaction", "status", "incomplete", "failed"};
    return (struct place){"choices", "finish_reason", "length", NULL};
}

static bool contains(struct proto_str text, const char *part)
{
    return text.n > 0 && memmem(text.p, text.n, part, strlen(part)) != NULL;
}

/* ---- reading ---- */

/* A response can be incomplete for other reasons. Some providers use the name of Messages. */
static bool response_is_at_bound(yyjson_val *response)
{
    static const char *const reasons[] = {"max_output_tokens", "max_tokens", NULL};
    return edge_json_among(yyjson_ptr_get(response, "/incomplete_details/reason"), reasons);
}

static bool has_reason(const struct edge_dialect *dialect, yyjson_val *holder, bool any)
{
    const struct place place = place_of(dialect);
    yyjson_val *reason = yyjson_obj_get(holder, place.field);
    if (any && edge_json_str(reason).n > 0)
        return !yyjson_equals_str(reason, "in_progress");
    if (dialect->schema == EDGE_SCHEMA_RESPONSES)
        return response_is_at_bound(holder);
    return yyjson_equals_str(reason, place.at_bound);
}

static bool names_reason(const struct edge_dialect *dialect, yyjson_val *root, bool any)
{
    yyjson_val *outer = yyjson_obj_get(root, place_of(dialect).outer);
    bool named = has_reason(dialect, outer != NULL ? outer : root, any);
    JSON_EACH_ITEM (choice, outer)
        named |= has_reason(dialect, choice, any);
    return named;
}

bool edge_says_at_bound(const struct edge_dialect *dialect, struct proto_str data)
{
    if (!contains(data, place_of(dialect).at_bound))
        return false;
    yyjson_doc *doc = edge_json_read_answer(data.p, data.n);
    bool named = names_reason(dialect, yyjson_doc_get_root(doc), false);
    JSON_EACH_ITEM (event, yyjson_doc_get_root(doc)) /* Gemini can send its events as one list. */
        named |= names_reason(dialect, event, false);
    yyjson_doc_free(doc);
    return named;
}

bool edge_is_end_mark(const struct edge_dialect *dialect, struct proto_str data)
{
    if (edge_is_done_mark(data.p, data.n))
        return true;
    if (dialect->schema != EDGE_SCHEMA_MESSAGES || !contains(data, "message_stop"))
        return false;
    yyjson_doc *doc = edge_json_read_answer(data.p, data.n);
    const bool is_mark = edge_json_is(yyjson_doc_get_root(doc), "message_stop");
    yyjson_doc_free(doc);
    return is_mark;
}

/* ---- writing ---- */

/* Frees the document. Returns whether its text was added to `out`. */
static bool write_out(yyjson_mut_doc *doc, struct base_buf *out)
{
    const yyjson_write_flag as_read =
        YYJSON_WRITE_ALLOW_INVALID_UNICODE | YYJSON_WRITE_ALLOW_INF_AND_NAN;
    char *text = yyjson_mut_write(doc, as_read, NULL);
    const bool written = text != NULL && edge_buf_put(out, text);
    free(text);
    yyjson_mut_doc_free(doc);
    return written;
}

static void replace_reason(yyjson_mut_val *holder, const struct place *place)
{
    yyjson_mut_val *reason = yyjson_mut_obj_get(holder, place->field);
    if (place->instead != NULL)
        yyjson_mut_set_str(reason, place->instead);
    else
        yyjson_mut_set_null(reason);
}

static void remove_reasons(const struct edge_dialect *dialect, yyjson_doc *doc, bool any,
                           struct edge_unended *out)
{
    const struct place place = place_of(dialect);
    yyjson_mut_doc *copy = yyjson_doc_mut_copy(doc, NULL);
    yyjson_mut_val *outer = yyjson_mut_obj_get(yyjson_mut_doc_get_root(copy), place.outer);
    yyjson_mut_arr_iter copies = yyjson_mut_arr_iter_with(outer);
    if (!yyjson_mut_is_arr(outer))
        replace_reason(outer, &place);
    JSON_EACH_ITEM (choice, yyjson_obj_get(yyjson_doc_get_root(doc), place.outer)) {
        yyjson_mut_val *changed = yyjson_mut_arr_iter_next(&copies);
        int64_t index;
        if (!edge_json_count(yyjson_obj_get(choice, "index"), &index))
            index = 0;
        if (index >= CHOICE_BITS || !has_reason(dialect, choice, any))
            continue;
        replace_reason(changed, &place);
        out->choices |= UINT64_C(1) << index;
    }
    (void)write_out(copy, &out->data);
}

bool edge_length_remove(const struct edge_dialect *dialect, struct proto_str data, bool any,
                        struct edge_unended *out)
{
    if (!any && !contains(data, place_of(dialect).at_bound))
        return false;
    yyjson_doc *doc = edge_json_read_answer(data.p, data.n);
    const bool named = names_reason(dialect, yyjson_doc_get_root(doc), any);
    /* In Responses, the event's own name tells that the answer has ended. */
    if (named && dialect->schema != EDGE_SCHEMA_RESPONSES)
        remove_reasons(dialect, doc, any, out);
    yyjson_doc_free(doc);
    return named;
}

static void add_choice(const struct edge_dialect *dialect, yyjson_mut_doc *doc,
                       yyjson_mut_val *list, unsigned index)
{
    const struct place place = place_of(dialect);
    yyjson_mut_val *choice = yyjson_mut_arr_add_obj(doc, list);
    yyjson_mut_obj_add_uint(doc, choice, "index", index);
    if (dialect->schema == EDGE_SCHEMA_CHAT)
        yyjson_mut_obj_add_obj(doc, choice, "delta");
    else if (dialect->action == NULL)
        yyjson_mut_obj_add_str(doc, choice, "text", "");
    yyjson_mut_obj_add_str(doc, choice, place.field, place.at_bound);
}

bool edge_length_restore(const struct edge_dialect *dialect, struct proto_str data,
                         uint64_t choices, struct base_buf *out)
{
    static const char *const shared[] = {"id", "object", "created", "model"};
    yyjson_doc *other = edge_json_read_answer(data.p, data.n);
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *root = yyjson_mut_obj(doc);
    yyjson_mut_doc_set_root(doc, root);
    for (size_t i = 0; i < sizeof shared / sizeof *shared; i++) {
        yyjson_val *value = yyjson_obj_get(yyjson_doc_get_root(other), shared[i]);
        yyjson_mut_obj_add_val(doc, root, shared[i], yyjson_val_mut_copy(doc, value));
    }
    yyjson_doc_free(other);
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, root, place_of(dialect).outer);
    for (unsigned index = 0; index < CHOICE_BITS; index++)
        if ((choices >> index & 1) != 0)
            add_choice(dialect, doc, list, index);
    const bool has_name = edge_buf_put(out, "data: ");
    return write_out(doc, out) && has_name && edge_buf_put(out, "\n\n");
}
