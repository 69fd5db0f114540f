/* SPDX-License-Identifier: Apache-2.0
 * If one image is too large, damaged or in an unsupported format, all earlier images are replaced,
 * and likewise for files. In a chat, a message directly after a tool result counts as part of that
 * result.
 */
#include "edge/translate/unreadable.h"

#include "edge/dialect/find.h"
#include "edge/guard/encoded.h"
#include "proto/base/bytes.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

#include <sys/param.h>

/* ---- errors ---- */

enum {
    IMAGES = 1 << EDGE_SORT_IMAGE,
    FILES = 1 << EDGE_SORT_FILE | 1 << EDGE_SORT_TEXT_FILE,
};

static bool names_any(const char *words, const char *const *names)
{
    while (*names != NULL && !edge_text_names(words, *names, strlen(*names)))
        names++;
    return *names != NULL;
}

static const char *const unsupported[] = {
    "not support",      "n't support",       "unsupported", "only supported",   "that support",
    "not enabled",      "unknown variant",   "part type",   "not a multimodal", "invalid value: ",
    "only allowed for", "data required for", NULL};
static const char *const faulty[] = {"invalid image", "invalid file",      "not valid", "corrupt",
                                     "not process",   "unable to process", "too large", "too many",
                                     "exceed",        "at most ",          "no pages",  NULL};

/* "Unsupported" alone may mean one attachment. So the error must be about the model or a type of
 * content part, and about no property of an attachment. */
static bool lacks_capability(const char *words)
{
    static const char *const of_model_or_part[] = {
        "model",      "vision",    "modal",           "image input",
        "file input", "pdf input", "document input",  "content type",
        "part type",  ".type",     "unknown variant", "only allowed for",
        NULL};
    static const char *const of_attachment[] = {
        "file type", "image type",   "extension",    "mime",        "media type", "media_type",
        "image/",    "application/", "image format", "file format", "formats",    "pixel",
        "dimension", "animated",     "encrypted",    NULL};
    if (strcasestr(words, "at most 0 ") != NULL)
        return true;
    if (edge_text_mentions(words, faulty) || edge_text_mentions(words, of_attachment))
        return false;
    return edge_text_mentions(words, unsupported) && edge_text_mentions(words, of_model_or_part);
}

struct edge_attachment_refusal edge_attachments_refused(const char *words)
{
    /* These errors do not say which part they refuse. */
    static const char *const of_any_part[] = {
        "content must be a string", /* Groq */
        "messages.content.type",    /* z.ai */
        "content[].type",           /* llama.cpp */
        "invalid message format",   /* Ollama */
        "allowed values ['text']",  /* Groq, for an unknown type of part */
        NULL};
    static const char *const images[] = {"image",  "images",     "image_url",   "input_image",
                                         "vision", "multimodal", "multi-modal", NULL};
    static const char *const files[] = {"file",      "files",        "input_file", "document",
                                        "documents", "document_url", "pdf",        NULL};
    if (edge_text_mentions(words, of_any_part))
        return (struct edge_attachment_refusal){IMAGES | FILES, true};
    struct edge_attachment_refusal r = {.is_unsupported = lacks_capability(words)};
    if (!edge_text_mentions(words, unsupported) && !edge_text_mentions(words, faulty))
        return r;
    if (names_any(words, images))
        r.sorts |= IMAGES;
    if (names_any(words, files))
        r.sorts |= FILES;
    return r;
}

/* ---- one part ---- */

struct attached {
    enum edge_attachment_sort sort;
    struct proto_str data; /* Its bytes or its URL. */
};

/* Returns whether a content part of any API is an attachment, and then describes it. */
static bool read_part(yyjson_val *part, struct attached *a)
{
    static const char *const images[] = {"image", "image_url", "input_image", NULL};
    static const char *const files[] = {"document", "document_url", "file", "input_file", NULL};
    static const char *const holders[] = {"source", "file", "image_url", NULL};
    static const char *const fields[] = {"data",      "url",          "file_data", "file_url",
                                         "image_url", "document_url", NULL};
    static const char *const pdf[] = {"data:application/pdf", NULL};
    yyjson_val *type = yyjson_obj_get(part, "type"), *holder = part, *data = NULL;
    const bool is_image = edge_json_among(type, images);
    if (!is_image && !edge_json_among(type, files))
        return false;
    JSON_EACH_FIELD (name, value, part)
        if (yyjson_is_obj(value) && edge_json_among(name, holders))
            holder = value;
    JSON_EACH_FIELD (name, value, holder)
        if (yyjson_is_str(value) && edge_json_among(name, fields))
            data = value;
    struct proto_str text = edge_json_str(data);
    *a = (struct attached){EDGE_SORT_FILE, text};
    if (is_image && !edge_json_begins(data, pdf))
        a->sort = EDGE_SORT_IMAGE;
    else if (text.n == 0 || edge_json_is(holder, "text") ||
             edge_encoded_kind(&text, holder) == EDGE_ENCODED_TEXT)
        a->sort = EDGE_SORT_TEXT_FILE;
    return true;
}

/* An attachment can be long. Its length and its two ends identify it. */
static void add_to_hash(uint64_t *sum, struct proto_str data)
{
    enum { END_BYTES = 256 };
    const size_t n = MIN(data.n, END_BYTES);
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, &data.n, sizeof data.n);
    if (n > 0) {
        proto_sha256_add(&h, data.p, n);
        proto_sha256_add(&h, data.p + data.n - n, n);
    }
    proto_sha256_out(&h, &hash);
    *sum += base_get_le(hash.b, sizeof *sum);
}

/* ---- the conversation ---- */

struct walk {
    enum edge_schema schema;
    struct edge_attachments found;
    /* These are set only if attachments are replaced. */
    unsigned refused;
    yyjson_mut_doc *doc;
    struct edge_losses *losses;
    bool failed;
};

/* The note keeps the attachment's cache mark. */
static void put_note(struct walk *w, yyjson_mut_val *part, enum edge_attachment_sort sort)
{
    const char *type = w->schema == EDGE_SCHEMA_RESPONSES ? "input_text" : "text";
    const char *note = "[A file was left out here, because the model could not read it.]";
    if (sort == EDGE_SORT_IMAGE)
        note = "[An image was left out here, because the model could not read it.]";
    yyjson_mut_val *mark = yyjson_mut_obj_get(part, "cache_control");
    yyjson_mut_obj_clear(part);
    w->failed |= !yyjson_mut_obj_add_str(w->doc, part, "type", type) ||
                 !yyjson_mut_obj_add_str(w->doc, part, "text", note);
    if (mark != NULL)
        w->failed |= !yyjson_mut_obj_add_val(w->doc, part, "cache_control", mark);
}

/* Some chat models without vision take a message's content only as one string. */
static void join_texts(struct walk *w, yyjson_mut_val *message)
{
    yyjson_mut_arr_iter parts = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(message, "content"));
    struct base_buf joined = {0};
    yyjson_mut_val *part;
    while ((part = yyjson_mut_arr_iter_next(&parts)) != NULL) {
        yyjson_mut_val *text = yyjson_mut_obj_get(part, "text");
        if (!yyjson_mut_is_str(text) || yyjson_mut_obj_size(part) > 2)
            break;
        if (base_buf_len(&joined) > 0)
            w->failed |= !edge_buf_put(&joined, "\n\n");
        w->failed |= base_buf_add(&joined, yyjson_mut_get_str(text), yyjson_mut_get_len(text)) < 0;
    }
    if (part == NULL) {
        yyjson_mut_val *all =
            yyjson_mut_strncpy(w->doc, base_buf_at(&joined), base_buf_len(&joined));
        w->failed |= !yyjson_mut_obj_replace(message, yyjson_mut_str(w->doc, "content"), all);
    }
    base_buf_close(&joined);
}

struct part_list {
    const char *field; /* The name of the array. */
    const char *path;  /* Its name among the losses. */
    bool is_newest;    /* The user has added it since the model's last answer. */
};

static void visit_parts(struct walk *w, yyjson_val *owner, yyjson_mut_val *copy,
                        struct part_list list)
{
    yyjson_mut_arr_iter copies = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(copy, list.field));
    bool has_note = false;
    JSON_EACH_ITEM (part, yyjson_obj_get(owner, list.field)) {
        yyjson_mut_val *part_copy = yyjson_mut_arr_iter_next(&copies);
        struct attached a;
        if (edge_json_is(part, "tool_result") && !edge_json_is(owner, "tool_result"))
            visit_parts(w, part, part_copy, (struct part_list){"content", list.path, false});
        if (!read_part(part, &a))
            continue;
        const unsigned sort = 1U << a.sort;
        if (list.is_newest) {
            w->found.newest |= sort;
        } else if ((w->refused & sort) != 0) {
            put_note(w, part_copy, a.sort);
            edge_losses_add(w->losses, list.path, edge_json_text(part, "type"));
            has_note = true;
        } else {
            w->found.replaceable |= sort;
            add_to_hash(&w->found.hash[a.sort], a.data);
        }
    }
    if (has_note && w->schema == EDGE_SCHEMA_CHAT)
        join_texts(w, copy);
}

static bool has_role(yyjson_val *turn, const char *role)
{
    return yyjson_equals_str(yyjson_obj_get(turn, "role"), role);
}

/* Returns the index after the model's last answer or tool call. An assistant's message at the very
 * end is only the start of an answer. */
static size_t first_unanswered(yyjson_val *turns)
{
    size_t n = 0, first = 0;
    JSON_EACH_ITEM (turn, turns) {
        const bool is_answer =
            has_role(turn, "assistant") || yyjson_obj_get(turn, "call_id") != NULL;
        if (++n < yyjson_arr_size(turns) && is_answer)
            first = n;
    }
    return first;
}

static void walk(struct walk *w, const struct edge_call *call)
{
    w->schema = call->dialect->schema;
    if (w->schema == EDGE_SCHEMA_OTHER)
        return;
    const bool has_items = w->schema == EDGE_SCHEMA_RESPONSES;
    const char *name = has_items ? "input" : "messages";
    const char *path = has_items ? "input.content:" : "messages.content:";
    yyjson_val *turns = yyjson_obj_get(call->root, name), *previous = NULL;
    yyjson_mut_arr_iter copies =
        yyjson_mut_arr_iter_with(yyjson_mut_obj_get(yyjson_mut_doc_get_root(w->doc), name));
    const size_t unanswered = first_unanswered(turns);
    size_t index = 0;
    JSON_EACH_ITEM (turn, turns) {
        yyjson_mut_val *copy = yyjson_mut_arr_iter_next(&copies);
        /* A chat's tool messages take only text, so agents put attachments in the next message. */
        const bool is_of_tool = has_role(turn, "tool") || has_role(previous, "tool");
        const bool is_newest = index++ >= unanswered && !is_of_tool;
        visit_parts(w, turn, copy, (struct part_list){"content", path, is_newest});
        if (has_items)
            visit_parts(w, turn, copy, (struct part_list){"output", "input.output:", false});
        previous = turn;
    }
}

struct edge_attachments edge_attachments_of(const struct edge_call *call)
{
    struct walk w = {0};
    walk(&w, call);
    return w.found;
}

bool edge_attachments_replace(const struct edge_call *call, yyjson_mut_doc *copy,
                              struct edge_losses *losses)
{
    struct walk w = {.refused = call->amends.repairs.attachments, .doc = copy, .losses = losses};
    if (w.refused != 0)
        walk(&w, call);
    return !w.failed;
}
