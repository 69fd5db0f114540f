/* SPDX-License-Identifier: Apache-2.0
 * One walk finds and removes seals, so both number them alike. It reads the call's document and
 * edits a copy in step. To find seals, it runs without a copy: yyjson's functions accept NULL.
 */
#include "edge/translate/seals.h"

#include "edge/dialect/gemini.h"
#include "edge/dialect/ids.h"
#include "edge/dialect/unsigned.h"
#include "proto/text/each.h"

#include <limits.h>
#include <stdlib.h>

struct walk {
    const struct edge_repairs *repairs;
    struct edge_seal seal;
    edge_seal_found *found; /* NULL while seals are removed. */
    void *arg;
    yyjson_mut_doc *doc;
    struct edge_losses *losses;
    bool lacks_reasoning; /* The last reasoning item was removed. */
};

bool edge_seal_is_removed(const struct edge_repairs *repairs, const struct edge_seal *seal)
{
    return (repairs->seals[seal->number / CHAR_BIT] >> seal->number % CHAR_BIT & 1) != 0;
}

void edge_seal_remove(struct edge_repairs *repairs, const struct edge_seal *seal)
{
    repairs->seals[seal->number / CHAR_BIT] |= (uint8_t)(1U << seal->number % CHAR_BIT);
    repairs->any_seal = true;
}

/* Counts one seal. Returns whether it is removed, and then adds `path` and `name` to the losses. */
static bool visit(struct walk *w, yyjson_val *text, const char *path, const char *name)
{
    if (yyjson_equals_str(text, EDGE_UNSIGNED) || yyjson_equals_str(text, EDGE_NO_SIGNATURE))
        return false;
    w->seal.text = edge_json_str(text);
    const bool removed = w->found == NULL && edge_seal_is_removed(w->repairs, &w->seal);
    if (w->found != NULL)
        w->found(w->arg, &w->seal);
    if (removed)
        edge_losses_add(w->losses, path, proto_str_of(name));
    if (w->seal.number < EDGE_SEALS_MAX - 1)
        w->seal.number++;
    return removed;
}

/* ---- the elements of lists: each function returns whether its element stays ---- */

typedef bool keeps(struct walk *w, yyjson_val *element, yyjson_mut_val *copy);

/* Filters the list `name` of an object. Returns whether that has removed all its elements. */
static bool filter(struct walk *w, yyjson_val *object, yyjson_mut_val *copy, const char *name,
                   keeps *keep)
{
    yyjson_val *list = yyjson_obj_get(object, name);
    yyjson_mut_val *copies = yyjson_mut_obj_get(copy, name);
    JSON_EACH_ITEM (element, list) {
        yyjson_mut_val *first = yyjson_mut_arr_remove_first(copies);
        if (keep(w, element, first))
            yyjson_mut_arr_append(copies, first);
    }
    return copies != NULL && yyjson_arr_size(list) > 0 && yyjson_mut_arr_size(copies) == 0;
}

static yyjson_val *seal_of(yyjson_val *block)
{
    yyjson_val *data = yyjson_obj_get(block, "data");
    return data != NULL ? data : yyjson_obj_get(block, "signature");
}

static bool keep_block(struct walk *w, yyjson_val *block, yyjson_mut_val *copy)
{
    (void)copy;
    if (!edge_json_is(block, "thinking") && !edge_json_is(block, "redacted_thinking"))
        return true;
    return !visit(w, seal_of(block), "messages.content:", edge_json_text(block, "type").p);
}

static bool keep_thinking(struct walk *w, yyjson_val *block, yyjson_mut_val *copy)
{
    (void)copy;
    return !visit(w, seal_of(block), "messages.", "thinking_blocks");
}

static bool keep_detail(struct walk *w, yyjson_val *detail, yyjson_mut_val *copy)
{
    (void)copy;
    return !visit(w, seal_of(detail), "messages.", "reasoning_details");
}

static bool keep_tool_call(struct walk *w, yyjson_val *call, yyjson_mut_val *copy)
{
    static const char pointer[] = "/extra_content/google/thought_signature";
    yyjson_val *text = yyjson_ptr_get(call, pointer);
    if (yyjson_is_str(text) && visit(w, text, "messages.tool_calls.", "extra_content"))
        yyjson_mut_set_str(yyjson_mut_ptr_get(copy, pointer), EDGE_NO_SIGNATURE);
    return true;
}

static bool keep_message(struct walk *w, yyjson_val *message, yyjson_mut_val *copy)
{
    if (filter(w, message, copy, "content", keep_block)) { /* Claude refuses an empty message. */
        yyjson_mut_val *text = yyjson_mut_arr_add_obj(w->doc, yyjson_mut_obj_get(copy, "content"));
        yyjson_mut_obj_add_str(w->doc, text, "type", "text");
        yyjson_mut_obj_add_str(w->doc, text, "text", "(empty)");
    }
    if (filter(w, message, copy, "thinking_blocks", keep_thinking))
        yyjson_mut_obj_remove_key(copy, "thinking_blocks");
    if (filter(w, message, copy, "reasoning_details", keep_detail))
        yyjson_mut_obj_remove_key(copy, "reasoning_details");
    (void)filter(w, message, copy, "tool_calls", keep_tool_call);
    w->seal.turn++;
    return true;
}

/* OpenAI refuses an item that has its id but lacks the reasoning before it. */
static bool keep_item(struct walk *w, yyjson_val *item, yyjson_mut_val *copy)
{
    static const char *const paired[] = {
        "message",          "function_call", "custom_tool_call", "web_search_call",
        "local_shell_call", "shell_call",    "apply_patch_call", NULL};
    yyjson_val *type = yyjson_obj_get(item, "type");
    const bool reasons = yyjson_equals_str(type, "reasoning");
    const bool whole = !edge_item_is_kept(item);
    w->seal.id = edge_json_text(item, "id");
    if (reasons)
        w->lacks_reasoning =
            whole && visit(w, yyjson_obj_get(item, "encrypted_content"), "input:", "reasoning");
    else if (w->lacks_reasoning && whole && (type == NULL || edge_json_among(type, paired)))
        yyjson_mut_obj_remove_key(copy, "id");
    w->seal.turn++;
    return !reasons || !w->lacks_reasoning;
}

/* Gemini needs no signature on a text, but demands one on a function call. */
static bool keep_part(struct walk *w, yyjson_val *part, yyjson_mut_val *copy)
{
    const char *name = "thoughtSignature";
    if (yyjson_obj_get(part, name) == NULL)
        name = "thought_signature";
    yyjson_val *text = yyjson_obj_get(part, name);
    if (!yyjson_is_str(text) || !visit(w, text, "contents.parts.", name))
        return true;
    if (yyjson_obj_get(part, "text") != NULL)
        yyjson_mut_obj_remove_key(copy, name);
    else
        yyjson_mut_set_str(yyjson_mut_obj_get(copy, name), EDGE_NO_SIGNATURE);
    return true;
}

static bool keep_content(struct walk *w, yyjson_val *content, yyjson_mut_val *copy)
{
    (void)filter(w, content, copy, "parts", keep_part);
    w->seal.turn++;
    return true;
}

static void walk(struct walk *w, const struct edge_call *call)
{
    yyjson_mut_val *copy = yyjson_mut_doc_get_root(w->doc);
    if (call->dialect->action != NULL)
        (void)filter(w, call->root, copy, "contents", keep_content);
    else if (call->dialect->schema == EDGE_SCHEMA_RESPONSES)
        (void)filter(w, call->root, copy, "input", keep_item);
    else if (call->dialect->schema != EDGE_SCHEMA_OTHER)
        (void)filter(w, call->root, copy, "messages", keep_message);
}

void edge_seals_find(const struct edge_call *call, edge_seal_found *found, void *arg)
{
    walk(&(struct walk){.repairs = &call->amends.repairs, .found = found, .arg = arg}, call);
}

void edge_seals_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                      struct edge_losses *losses)
{
    walk(&(struct walk){.repairs = &call->amends.repairs, .doc = copy, .losses = losses}, call);
}

/* ---- errors ---- */

bool edge_seals_are_refused(const char *words)
{
    /* An error has both texts of a row. */
    static const char *const refusals[][2] = {
        {"invalid_encrypted_content", ""},  {"encrypted content", "could not be"},
        {"encrypted_content", "decrypt"},   {"Item with id 'rs_", "not found"},
        {"].content'", "maximum length 0"}, /* OpenAI refuses reasoning in plain text. */
        {"signature", "thinking"},          {"invalid `data`", "redacted_thinking"},
        {"thought signature", ""},          {"thought_signature", "invalid value"},
        {"encrypted", "recognized prefix"}, {"created under a different", "resource"},
        {"thinking", "cannot be modified"},
    };
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++)
        if (strcasestr(words, refusals[i][0]) != NULL && strcasestr(words, refusals[i][1]) != NULL)
            return true;
    return false;
}

/* Anthropic names the message's index. OpenAI names the item's id, or the end of its ciphertext. */
bool edge_seal_is_named(const struct edge_seal *seal, const char *words)
{
    enum { END_BYTES = 4 };
    const char *index = strstr(words, "messages.");
    if (index != NULL)
        return seal->turn >= strtoull(index + strlen("messages."), NULL, 10);
    const char *dots = strstr(words, "...");
    if (dots != NULL && seal->text.n >= END_BYTES)
        return strncmp(dots + strlen("..."), seal->text.p + seal->text.n - END_BYTES, END_BYTES) ==
               0;
    size_t n = seal->id.n;
    if (edge_id_tail(seal->id) != NULL)
        n -= EDGE_STORED_TAIL;
    return n > 0 && memmem(words, strlen(words), seal->id.p, n) != NULL;
}
