/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/history_ids.h"

#include "edge/dialect/ids.h"
#include "proto/base/bytes.h"
#include "proto/base/str.h"
#include "proto/wire/hash.h"

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

enum {
    SHORT_ID_BYTES = 9, /* Mistral takes only this length, and every other provider accepts it. */
    CALL_ID_MAX = 40,   /* OpenAI's limit in a chat. */
    ITEM_ID_MAX = 64,
};

unsigned history_ids_refused(const char *words)
{
    /* An error has both texts of a row. The first such row counts. */
    static const struct {
        const char *texts[2];
        unsigned edit;
    } refusals[] = {
        {{"Tool call id was", "length of 9"}, EDGE_HISTORY_SHORT_CALL_IDS},
        {{"tool_calls[", "].id': string too long"}, EDGE_HISTORY_PLAIN_CALL_IDS},
        {{"call_id'", "string too long"}, EDGE_HISTORY_PLAIN_CALL_IDS},
        {{"tool_use.id", "should match pattern"}, EDGE_HISTORY_PLAIN_CALL_IDS},
        {{"Expected an ID that", ""}, EDGE_HISTORY_NO_ODD_ITEM_IDS},
        {{"input[", "].id': string too long"}, EDGE_HISTORY_NO_ODD_ITEM_IDS},
        {{"created under a different", "resource"}, EDGE_HISTORY_NO_ITEM_IDS},
    };
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++)
        if (strcasestr(words, refusals[i].texts[0]) != NULL &&
            strcasestr(words, refusals[i].texts[1]) != NULL)
            return refusals[i].edit;
    return 0;
}

static struct proto_str text_of(yyjson_mut_val *object, const char *name)
{
    yyjson_mut_val *value = yyjson_mut_obj_get(object, name);
    if (!yyjson_mut_is_str(value))
        return (struct proto_str){NULL, 0};
    return (struct proto_str){yyjson_mut_get_str(value), (uint32_t)yyjson_mut_get_len(value)};
}

static bool has_type(yyjson_mut_val *object, const char *type)
{
    return yyjson_mut_equals_str(yyjson_mut_obj_get(object, "type"), type);
}

static bool is_plain(struct proto_str id, size_t most)
{
    return id.n > 0 && id.n <= most && strspn(id.p, ALPHANUMERIC "_-") >= id.n;
}

/* ---- the ids of tool calls ---- */

/* The new id depends only on the old one. So a result still names its call, and the provider's
 * prompt cache matches in the next turn. Returns whether the id was replaced. */
static bool shorten(yyjson_mut_doc *doc, yyjson_mut_val *object, const char *name, unsigned edits)
{
    enum { BASE = sizeof ALPHANUMERIC - 1 };
    const struct proto_str id = text_of(object, name);
    if (id.p == NULL || (id.n == SHORT_ID_BYTES && strspn(id.p, ALPHANUMERIC) == id.n))
        return false;
    if ((edits & EDGE_HISTORY_SHORT_CALL_IDS) == 0 && is_plain(id, CALL_ID_MAX))
        return false;
    char made[SHORT_ID_BYTES];
    struct proto_hash hash;
    proto_sha256_of(id.p, id.n, &hash);
    uint64_t number = base_get_le(hash.b, sizeof number);
    for (size_t i = 0; i < sizeof made; i++, number /= BASE)
        made[i] = ALPHANUMERIC[number % BASE];
    return yyjson_mut_obj_replace(object, yyjson_mut_str(doc, name),
                                  yyjson_mut_strncpy(doc, made, sizeof made));
}

/* `turn` is a message or an input item, in any of the three APIs. */
static bool shorten_in(yyjson_mut_doc *doc, yyjson_mut_val *turn, unsigned edits)
{
    bool changed = shorten(doc, turn, "tool_call_id", edits);
    changed |= shorten(doc, turn, "call_id", edits);
    yyjson_mut_arr_iter calls = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(turn, "tool_calls"));
    for (yyjson_mut_val *call; (call = yyjson_mut_arr_iter_next(&calls)) != NULL;)
        changed |= shorten(doc, call, "id", edits);
    yyjson_mut_arr_iter blocks = yyjson_mut_arr_iter_with(yyjson_mut_obj_get(turn, "content"));
    for (yyjson_mut_val *block; (block = yyjson_mut_arr_iter_next(&blocks)) != NULL;) {
        if (has_type(block, "tool_use"))
            changed |= shorten(doc, block, "id", edits);
        else if (has_type(block, "tool_result"))
            changed |= shorten(doc, block, "tool_use_id", edits);
    }
    return changed;
}

/* ---- the ids of input items ---- */

/* Returns how OpenAI begins the id of such an item, or NULL if the item may need its id. */
static const char *prefix_of(yyjson_mut_val *item)
{
    static const char *const prefixes[][2] = {
        {"message", "msg"},          {"reasoning", "rs"},
        {"function_call", "fc"},     {"function_call_output", "fc"},
        {"custom_tool_call", "ctc"}, {"custom_tool_call_output", "ctco"},
    };
    if (yyjson_mut_obj_get(item, "type") == NULL)
        return yyjson_mut_obj_get(item, "role") != NULL ? "msg" : NULL;
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
        if (has_type(item, prefixes[i][0]))
            return prefixes[i][1];
    return NULL;
}

static bool is_odd(struct proto_str id, const char *prefix)
{
    if (edge_id_tail(id) != NULL) /* The provider does not get the tail. */
        id.n -= EDGE_STORED_TAIL;
    return !is_plain(id, ITEM_ID_MAX) || !base_starts_with(id.p, prefix);
}

static bool is_by_model(yyjson_mut_val *item)
{
    yyjson_mut_val *role = yyjson_mut_obj_get(item, "role");
    if (role != NULL)
        return yyjson_mut_equals_str(role, "assistant");
    return yyjson_mut_obj_get(item, "output") == NULL;
}

/* Reasoning needs its id, so it goes as a whole if that is odd. Reasoning that stays is the
 * target's own, and the target wants the ids of the items that were made with it. */
static void remove_item_ids(yyjson_mut_val *input, unsigned edits, struct edge_losses *losses)
{
    bool follows_reasoning = false;
    for (size_t n = yyjson_mut_arr_size(input); n > 0; n--) {
        yyjson_mut_val *item = yyjson_mut_arr_remove_first(input);
        const struct proto_str id = text_of(item, "id");
        const char *prefix = id.p != NULL ? prefix_of(item) : NULL;
        const bool odd = prefix != NULL && is_odd(id, prefix);
        if (has_type(item, "reasoning"))
            follows_reasoning = !odd;
        else if (!is_by_model(item))
            follows_reasoning = false;
        if (odd && has_type(item, "reasoning")) {
            edge_losses_add(losses, "input:", proto_str_of("reasoning"));
            continue;
        }
        if (odd ||
            (prefix != NULL && !follows_reasoning && (edits & EDGE_HISTORY_NO_ITEM_IDS) != 0)) {
            yyjson_mut_obj_remove_key(item, "id");
            edge_losses_add(losses, "input.", proto_str_of("id"));
        }
        yyjson_mut_arr_append(input, item);
    }
}

bool history_ids_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                       struct edge_losses *losses)
{
    const unsigned edits = call->amends.repairs.history;
    yyjson_mut_val *turns = yyjson_mut_obj_get(yyjson_mut_doc_get_root(copy), call->dialect->turns);
    /* The provider has stored a part of such a conversation, with the ids that it knows. */
    if (call->previous[0] != '\0' || call->kept_item[0] != '\0')
        return false;
    if (call->dialect->schema == EDGE_SCHEMA_RESPONSES &&
        (edits & (EDGE_HISTORY_NO_ODD_ITEM_IDS | EDGE_HISTORY_NO_ITEM_IDS)) != 0)
        remove_item_ids(turns, edits, losses);
    if ((edits & (EDGE_HISTORY_SHORT_CALL_IDS | EDGE_HISTORY_PLAIN_CALL_IDS)) == 0)
        return false;
    bool changed = false;
    yyjson_mut_arr_iter all = yyjson_mut_arr_iter_with(turns);
    for (yyjson_mut_val *turn; (turn = yyjson_mut_arr_iter_next(&all)) != NULL;)
        changed |= shorten_in(copy, turn, edits);
    return changed;
}
