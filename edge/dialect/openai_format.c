/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/openai_format.h"

#include "edge/dialect/find.h"
#include "edge/dialect/json_end.h"
#include "edge/dialect/odd_error.h"
#include "edge/dialect/unescape.h"
#include "proto/text/each.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    /* Further calls of a stream, and further choices or pieces of an event, are not corrected. */
    CALLS_MAX = 1024,
    NO_INDEX = -1,
};

/* Frees the document. Returns whether its text was added to `out`. */
static bool write_out(yyjson_mut_doc *doc, struct base_buf *out)
{
    const yyjson_write_flag as_read =
        YYJSON_WRITE_ALLOW_INVALID_UNICODE | YYJSON_WRITE_ALLOW_INF_AND_NAN;
    if (doc == NULL)
        return false;
    char *text = yyjson_mut_write(doc, as_read, NULL);
    const bool written = text != NULL && edge_buf_put(out, text);
    free(text);
    yyjson_mut_doc_free(doc);
    return written;
}

static void put(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *name,
                yyjson_mut_val *value)
{
    if (value != NULL)
        yyjson_mut_obj_put(object, yyjson_mut_str(doc, name), value);
}

/* ---- responses ---- */

/* A response or an event, and the place in it that is being read. */
struct draft {
    yyjson_val *root;
    yyjson_mut_doc *copy; /* It is made for the first correction. */
    size_t choice, piece; /* Positions in `choices`, and in that choice's `tool_calls`. */
};

static yyjson_mut_val *root_of(struct draft *d)
{
    if (d->copy == NULL) {
        d->copy = yyjson_mut_doc_new(NULL);
        yyjson_mut_doc_set_root(d->copy, yyjson_val_mut_copy(d->copy, d->root));
    }
    return yyjson_mut_doc_get_root(d->copy);
}

static yyjson_mut_val *choice_of(struct draft *d)
{
    return yyjson_mut_arr_get(yyjson_mut_obj_get(root_of(d), "choices"), d->choice);
}

static yyjson_mut_val *piece_of(struct draft *d)
{
    return yyjson_mut_arr_get(yyjson_mut_ptr_get(choice_of(d), "/delta/tool_calls"), d->piece);
}

static bool says_stop(yyjson_val *choice)
{
    return yyjson_equals_str(yyjson_obj_get(choice, "finish_reason"), "stop");
}

static void finish_with_calls(struct draft *d)
{
    yyjson_mut_set_str(yyjson_mut_obj_get(choice_of(d), "finish_reason"), "tool_calls");
}

static bool contains(struct proto_str text, const char *part)
{
    return memmem(text.p, text.n, part, strlen(part)) != NULL;
}

void edge_chat_correct_finish(struct base_buf *response)
{
    const struct proto_str text = edge_buf_str(response);
    if (!contains(text, "\"tool_calls\"") || !contains(text, "\"stop\""))
        return;
    yyjson_doc *doc = edge_json_read_answer(text.p, text.n);
    struct draft d = {.root = yyjson_doc_get_root(doc)};
    JSON_EACH_ITEM (choice, yyjson_obj_get(d.root, "choices")) {
        if (says_stop(choice) && yyjson_arr_size(yyjson_ptr_get(choice, "/message/tool_calls")) > 0)
            finish_with_calls(&d);
        if (++d.choice == CALLS_MAX)
            break;
    }
    struct base_buf corrected = {.limit = response->limit};
    if (write_out(d.copy, &corrected)) {
        base_buf_close(response);
        *response = corrected;
    }
    yyjson_doc_free(doc);
}

/* ---- streams ---- */

struct call {
    int64_t choice;
    int64_t given, index; /* The provider's index or NO_INDEX, and the one that the client gets. */
    uint64_t id_hash;     /* 0: the provider has sent no ID. */
    struct edge_json_end arguments;
};

static struct call *calls_of(struct edge_chunks *chunks)
{
    return (struct call *)chunks->calls.base;
}

static size_t count_of(const struct edge_chunks *chunks)
{
    return base_buf_len(&chunks->calls) / sizeof(struct call);
}

static uint64_t hash_of(struct proto_str id)
{
    if (id.n == 0)
        return 0;
    return edge_text_hash(id);
}

/* Of the calls with the piece's choice and index, returns the one with its ID, or else the last. */
static struct call *find_call(struct edge_chunks *chunks, const struct call *piece)
{
    struct call *last = NULL;
    for (size_t i = count_of(chunks); i-- > 0;) {
        struct call *call = &calls_of(chunks)[i];
        if (call->choice != piece->choice || call->given != piece->given)
            continue;
        if (piece->id_hash == 0 || call->id_hash == piece->id_hash)
            return call;
        if (last == NULL)
            last = call;
    }
    return last;
}

/* Some providers give all calls the same index, or none. Others repeat the name in each piece, or
 * the whole call at its end, and the client must not run that call twice. */
static bool continues(const struct call *call, const struct call *piece, yyjson_val *function)
{
    const bool both_have_ids = call->id_hash != 0 && piece->id_hash != 0;
    if (edge_json_text(function, "name").n == 0)
        return true;
    if (both_have_ids && call->id_hash != piece->id_hash)
        return false;
    if (both_have_ids && piece->given != NO_INDEX)
        return true;
    return !call->arguments.complete || yyjson_get_len(yyjson_obj_get(function, "arguments")) == 0;
}

/* A call keeps the provider's index if that is still free. NULL: there is no room for the call. */
static struct call *add_call(struct edge_chunks *chunks, struct call call)
{
    const size_t n = count_of(chunks);
    bool is_free = call.given != NO_INDEX;
    for (size_t i = 0; i < n; i++) {
        const struct call *other = &calls_of(chunks)[i];
        if (other->choice == call.choice) {
            is_free &= other->index != call.given;
            call.index = MAX(call.index, other->index + 1);
        }
    }
    if (is_free)
        call.index = call.given;
    if (n == CALLS_MAX || base_buf_add(&chunks->calls, &call, sizeof call) < 0)
        return NULL;
    return &calls_of(chunks)[n];
}

static int64_t index_of(yyjson_val *object, int64_t otherwise)
{
    int64_t index;
    if (edge_json_count(yyjson_obj_get(object, "index"), &index) && index <= INT32_MAX)
        return index;
    return otherwise;
}

static void correct_piece(struct edge_chunks *chunks, struct draft *d, yyjson_val *choice,
                          yyjson_val *value)
{
    yyjson_val *function = yyjson_obj_get(value, "function");
    const struct call piece = {.choice = index_of(choice, 0),
                               .given = index_of(value, NO_INDEX),
                               .id_hash = hash_of(edge_json_text(value, "id"))};
    struct call *call = find_call(chunks, &piece);
    const bool begins = call == NULL || !continues(call, &piece, function);
    if (begins)
        call = add_call(chunks, piece);
    if (call == NULL)
        return;
    if (call->id_hash == 0)
        call->id_hash = piece.id_hash;
    edge_json_end_follow(&call->arguments, edge_json_text(function, "arguments"));
    if (call->index != piece.given) {
        yyjson_mut_val *copy = piece_of(d);
        put(d->copy, copy, "index", yyjson_mut_sint(d->copy, call->index));
    }
    if (begins && yyjson_is_obj(function) && edge_json_text(value, "type").n == 0) {
        yyjson_mut_val *copy = piece_of(d);
        put(d->copy, copy, "type", yyjson_mut_str(d->copy, "function"));
    }
}

static bool has_calls(struct edge_chunks *chunks, yyjson_val *choice)
{
    const int64_t index = index_of(choice, 0);
    for (size_t i = 0; i < count_of(chunks); i++)
        if (calls_of(chunks)[i].choice == index)
            return true;
    return false;
}

static void correct_choice(struct edge_chunks *chunks, struct draft *d, yyjson_val *choice)
{
    yyjson_val *pieces = yyjson_obj_get(yyjson_obj_get(choice, "delta"), "tool_calls");
    d->piece = 0;
    JSON_EACH_ITEM (piece, pieces) {
        if (yyjson_is_obj(piece))
            correct_piece(chunks, d, choice, piece);
        if (++d->piece == CALLS_MAX)
            break;
    }
    if (chunks->stops_after_calls && says_stop(choice) && has_calls(chunks, choice))
        finish_with_calls(d);
}

void edge_chunks_correct(struct edge_chunks *chunks, yyjson_val *event, yyjson_val *choices)
{
    struct draft d = {.root = event};
    JSON_EACH_ITEM (choice, choices) {
        correct_choice(chunks, &d, choice);
        if (++d.choice == CALLS_MAX)
            break;
    }
    (void)write_out(d.copy, chunks->corrected);
}

void edge_chunks_add_choices(struct edge_chunks *chunks, yyjson_val *event)
{
    struct draft d = {.root = event};
    yyjson_mut_val *root = root_of(&d);
    put(d.copy, root, "choices", yyjson_mut_arr(d.copy));
    (void)write_out(d.copy, chunks->corrected);
}

void edge_chunks_close(struct edge_chunks *chunks)
{
    base_buf_close(&chunks->calls);
}

/* ---- errors ---- */

/* Returns the provider's own words. If their place is unknown, the whole body is the message. */
static struct proto_str message_of(yyjson_val *object, struct proto_str body)
{
    static const char *const places[] = {"/error/message", "/message", "/error", "/detail"};
    struct edge_odd_error odd;
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        const struct proto_str text = edge_json_str(yyjson_ptr_get(object, places[i]));
        if (text.n > 0)
            return text;
    }
    if (edge_odd_error_read(object, &odd))
        return odd.message;
    return body;
}

/* Returns an error with the fields that SDKs read, taken from a body that has them at its top. */
static yyjson_mut_val *new_error(yyjson_mut_doc *doc, yyjson_val *object)
{
    yyjson_mut_val *error = yyjson_mut_obj(doc);
    yyjson_val *type = yyjson_obj_get(object, "type"), *code = yyjson_obj_get(object, "code");
    yyjson_val *replaced = yyjson_obj_get(object, "error");
    /* Beside a message, it is a title such as "Bad Request". Otherwise, it is the message. */
    const bool is_title = yyjson_is_str(replaced) && edge_json_text(object, "message").n > 0;
    if (is_title && !yyjson_is_str(type))
        type = replaced;
    if (yyjson_is_str(type))
        put(doc, error, "type", yyjson_val_mut_copy(doc, type));
    if (yyjson_is_arr(replaced) || (is_title && type != replaced))
        put(doc, error, "details", yyjson_val_mut_copy(doc, replaced));
    put(doc, error, "param", yyjson_val_mut_copy(doc, yyjson_obj_get(object, "param")));
    if (edge_json_scalar(code).n > 0)
        put(doc, error, "code", yyjson_val_mut_copy(doc, code));
    return error;
}

static yyjson_mut_doc *restate_error(int status, yyjson_val *root, struct proto_str body)
{
    char of_status[sizeof "The provider answered with status -2147483648."];
    yyjson_val *object = root;
    if (yyjson_is_arr(root)) /* Google sends a list with one error. */
        object = yyjson_arr_get_first(root);
    struct proto_str message = message_of(object, body);
    if (message.n == 0 || !edge_is_utf8(message.p, message.n)) {
        (void)snprintf(of_status, sizeof of_status, "The provider answered with status %d.",
                       status);
        message = proto_str_of(of_status);
    }
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *copy = yyjson_val_mut_copy(doc, object);
    if (!yyjson_mut_is_obj(copy))
        copy = yyjson_mut_obj(doc);
    yyjson_mut_doc_set_root(doc, copy);
    if (!yyjson_is_obj(yyjson_obj_get(object, "error")))
        put(doc, copy, "error", new_error(doc, object));
    put(doc, yyjson_mut_obj_get(copy, "error"), "message",
        yyjson_mut_strncpy(doc, message.p, message.n));
    if (yyjson_arr_size(root) > 1)
        put(doc, copy, "errors", yyjson_val_mut_copy(doc, root));
    return doc;
}

bool edge_chat_correct_error(int status, struct proto_str body, struct base_buf *out)
{
    yyjson_doc *doc = edge_json_read_answer(body.p, body.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const bool is_usual = yyjson_is_str(yyjson_obj_get(yyjson_obj_get(root, "error"), "message"));
    const bool corrected = !is_usual && write_out(restate_error(status, root, body), out);
    yyjson_doc_free(doc);
    return corrected;
}
