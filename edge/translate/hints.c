/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/hints.h"

#include "edge/dialect/find.h"
#include "proto/base/bytes.h"
#include "proto/base/str.h"
#include "proto/text/each.h"
#include "proto/wire/hash.h"

#include <stdio.h>
#include <sys/param.h>

enum {
    NAMES_MAX = 7,
    VALUE_BYTES = 32, /* Only so many bytes of a value are compared. */
};

/* An error may also name a field that it recommends, or one that conflicts with the refused field.
 * So the rows begin with the hints that a call misses least. */
static const struct {
    const char *pointer;              /* The field in the client's request. */
    const char *names[NAMES_MAX + 1]; /* What errors call it, also after a translation. */
} hints[] = {
    {"/metadata", {"metadata"}},
    {"/store", {"store"}},
    {"/safety_identifier", {"safety_identifier"}},
    {"/user", {"user"}},
    {"/stream_options", {"stream_options"}},
    {"/top_k", {"top_k"}},
    {"/top_p", {"top_p", "topP"}},
    {"/min_p", {"min_p"}},
    {"/temperature", {"temperature"}},
    {"/frequency_penalty", {"frequency_penalty", "frequencyPenalty", "Penalty is not enabled"}},
    {"/presence_penalty", {"presence_penalty", "presencePenalty", "Penalty is not enabled"}},
    {"/repetition_penalty", {"repetition_penalty"}},
    {"/seed", {"seed"}},
    {"/verbosity", {"verbosity"}},
    {"/text/verbosity", {"verbosity"}},
    {"/prompt_cache_key", {"prompt_cache_key"}},
    {"/prompt_cache_retention", {"prompt_cache_retention"}},
    {"/prompt_cache_options", {"prompt_cache_options"}},
    {"/thinking",
     {"thinking.type", "adaptive thinking", "support thinking", "thinking is not supported",
      "'thinking'", "thinking:", "supplied: thinking"}},
    {"/reasoning/summary", {"reasoning.summary"}},
    {"/reasoning/effort",
     {"effort", "reasoning_effort", "reasoningEffort", "support thinking", "adaptive thinking",
      "thinking.type", "output_config:"}},
    {"/output_config/effort", {"effort", "reasoningEffort", "output_config:", "support thinking"}},
    {"/reasoning_effort",
     {"effort", "reasoning_effort", "reasoningEffort", "output_config:", "support thinking",
      "thinking.type.disabled"}},
    {"/generationConfig/topK", {"topK", "top_k"}},
    {"/generationConfig/topP", {"topP", "top_p"}},
    {"/generationConfig/temperature", {"temperature"}},
    {"/generationConfig/frequencyPenalty", {"frequency_penalty", "Penalty is not enabled"}},
    {"/generationConfig/presencePenalty", {"presence_penalty", "Penalty is not enabled"}},
    {"/generationConfig/thinkingConfig",
     {"thinking level", "thinking_level", "thinking budget", "thinking_budget", "thinking mode",
      "thinking is not supported"}},
    /* For Claude, a summary turns thinking on. */
    {"/reasoning/summary", {"adaptive thinking", "support thinking", "thinking.type"}},
};
enum { HINTS = sizeof hints / sizeof *hints };
_Static_assert(HINTS <= 32, "each hint has a bit");

/* The first rows only label a chat or an embedding for the provider's records. They are no hints in
 * other APIs: a response without `store` would be stored. Their names are common words, so an error
 * counts only if it calls a field unknown, or that very field not supported. */
enum {
    LABELS = 4,
    FIRST_TUNING = LABELS + 1, /* The rows from this one on tune the answer. */
};
_Static_assert(EDGE_HINTS_LABELS == (1 << LABELS) - 1, "the labels are the first rows");
_Static_assert(EDGE_HINTS_STREAM_OPTIONS == 1 << LABELS, "stream_options follows the labels");

static bool is_not_supported(const char *words, const char *label)
{
    static const char *const quotes[] = {"", "`", "'"};
    char phrase[sizeof "safety_identifier' is not supported"];
    for (size_t i = 0; i < sizeof quotes / sizeof *quotes; i++) {
        (void)snprintf(phrase, sizeof phrase, "%s%s is not supported", label, quotes[i]);
        if (edge_text_names(words, phrase, strlen(phrase)))
            return true;
    }
    return false;
}

unsigned edge_hints_named(const char *words)
{
    static const char *const unknown[] = {"unknown name",      "unknown param",
                                          "unknown field",     "unrecognized",
                                          "unsupported param", "is unsupported",
                                          "extra_forbidden",   "extra inputs",
                                          "only allowed when", NULL};
    unsigned named = 0;
    for (unsigned i = 0; i < LABELS; i++)
        if (is_not_supported(words, hints[i].names[0]))
            named |= 1U << i;
    for (unsigned i = edge_text_mentions(words, unknown) ? 0 : LABELS; i < HINTS; i++)
        for (const char *const *name = hints[i].names; *name != NULL; name++)
            if (edge_text_names(words, *name, strlen(*name)))
                named |= 1U << i;
    return named;
}

bool edge_hints_depend_on_values(const char *words)
{
    static const char *const of_field[] = {
        "not support",   "unsupported", "deprecated", "unrecognized",
        "not permitted", "unknown",     NULL};
    static const char *const of_value[] = {"value", "level", "variant",  "both", "when",
                                           "tools", "only",  "thinking", NULL};
    return !edge_text_mentions(words, of_field) || edge_text_mentions(words, of_value);
}

unsigned edge_hints_of(const struct edge_call *call)
{
    unsigned present = 0;
    for (unsigned i = call->dialect->has_labels ? 0 : LABELS; i < HINTS; i++)
        if (yyjson_ptr_get(call->root, hints[i].pointer) != NULL)
            present |= 1U << i;
    return present;
}

static void add_scalar(struct proto_sha256 *h, yyjson_val *value)
{
    const struct proto_str text = edge_json_scalar(value);
    if (text.n > 0)
        proto_sha256_add(h, text.p, MIN(text.n, VALUE_BYTES));
    proto_sha256_add(h, "", 1);
}

uint64_t edge_hints_values(const struct edge_call *call)
{
    const bool has_tools = yyjson_arr_size(yyjson_obj_get(call->root, "tools")) > 0;
    /* OpenAI refuses `metadata` only in a chat that it does not store. */
    const bool is_stored = yyjson_is_true(yyjson_obj_get(call->root, "store"));
    struct proto_sha256 h;
    struct proto_hash hash;
    proto_sha256_init(&h);
    proto_sha256_add(&h, &has_tools, sizeof has_tools);
    proto_sha256_add(&h, &is_stored, sizeof is_stored);
    for (unsigned i = FIRST_TUNING; i < HINTS; i++) {
        yyjson_val *value = yyjson_ptr_get(call->root, hints[i].pointer);
        add_scalar(&h, value);
        JSON_EACH_FIELD (name, inner, value)
            add_scalar(&h, inner);
    }
    proto_sha256_out(&h, &hash);
    return base_get_le(hash.b, sizeof(uint64_t));
}

/* Claude refuses an edit that clears thinking unless the request has thinking. */
static void remove_clear_thinking(yyjson_mut_doc *copy)
{
    yyjson_mut_val *edits = yyjson_mut_doc_ptr_get(copy, "/context_management/edits");
    for (size_t n = yyjson_mut_arr_size(edits); n > 0; n--) {
        yyjson_mut_val *edit = yyjson_mut_arr_remove_first(edits);
        const char *type = yyjson_mut_get_str(yyjson_mut_obj_get(edit, "type"));
        if (type == NULL || !base_starts_with(type, "clear_thinking_"))
            yyjson_mut_arr_append(edits, edit);
    }
}

void edge_hint_remove(yyjson_mut_doc *copy, const char *pointer, struct edge_losses *losses)
{
    const char *name = strrchr(pointer, '/') + 1;
    const size_t parent_bytes = (size_t)(name - 1 - pointer);
    yyjson_mut_val *parent = yyjson_mut_doc_ptr_getn(copy, pointer, parent_bytes);
    char path[EDGE_LOSS_BYTES] = "";
    if (yyjson_mut_obj_remove_key(parent, name) == NULL)
        return;
    if (parent_bytes > 0) {
        (void)snprintf(path, sizeof path, "%.*s.", (int)parent_bytes - 1, pointer + 1);
        if (yyjson_mut_obj_size(parent) == 0)
            yyjson_mut_doc_ptr_removen(copy, pointer, parent_bytes);
    }
    edge_losses_add(losses, path, proto_str_of(name));
    if (strcmp(name, "thinking") == 0)
        remove_clear_thinking(copy);
}

void edge_hints_apply(const struct edge_call *call, yyjson_mut_doc *copy,
                      struct edge_losses *losses)
{
    for (unsigned i = 0; i < HINTS; i++)
        if ((call->amends.repairs.hints >> i & 1) != 0)
            edge_hint_remove(copy, hints[i].pointer, losses);
}
