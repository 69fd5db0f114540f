/* SPDX-License-Identifier: Apache-2.0
 * Tells a model in words what its API has no form for: a block, a part or an item of the history.
 *
 *   [web_search_call
 *   query: zlib release]
 *
 * No type is known here, so the types of next month are told, too. A string is told only if the
 * guardrails' own walk takes it for a text that they can redact. So no id, signature, ciphertext or
 * attachment is told, and nothing reaches a model unchecked.
 */
#include "edge/guard/texts.h"
#include "edge/translate/draft.h"
#include "proto/text/each.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    LABEL_MAX = 48,  /* A type or a field's name with more bytes is not told. */
    WORD_MAX = 2048, /* A longer string without a blank is data, such as base64. */
    NUMBER_MAX = 6,  /* A number with more bytes could be personal data. */
};

static int by_address(const void *a, const void *b)
{
    const uintptr_t x = (uintptr_t)((const struct edge_text *)a)->text.p;
    const uintptr_t y = (uintptr_t)((const struct edge_text *)b)->text.p;
    return (x > y) - (x < y);
}

bool draft_is_checked(struct draft *d, yyjson_val *string)
{
    const struct edge_text key = {.text = edge_json_str(string)};
    if (d->texts == NULL && !d->w.failed) {
        struct edge_texts texts = {0};
        d->w.failed = !edge_texts_find(&texts, d->root, false);
        d->texts = texts.e;
        d->n_texts = texts.n;
        if (d->texts != NULL)
            qsort(d->texts, d->n_texts, sizeof key, by_address);
    }
    if (d->texts == NULL || key.text.n == 0)
        return false;
    const struct edge_text *found = bsearch(&key, d->texts, d->n_texts, sizeof key, by_address);
    return found != NULL && (found->traits & EDGE_TEXT_FIXED) == 0;
}

/* Returns whether each word between the underscores is one that the APIs use. */
static bool is_usual(const char *name)
{
    static const char words[] =
        "_action_apply_approval_arguments_bash_call_code_command_compaction_computer_content_"
        "context_custom_diff_document_editor_encrypted_error_execution_exit_fetch_file_function_"
        "generation_image_input_interpreter_local_logs_mcp_name_output_patch_path_prompt_queries_"
        "query_reason_result_return_revised_search_server_shell_source_stderr_stdout_summary_text_"
        "title_tool_url_use_web_";
    char word[LABEL_MAX + sizeof "__"];
    for (size_t n = 0; *name != '\0'; name += n + (name[n] == '_')) {
        n = strcspn(name, "_");
        (void)snprintf(word, sizeof word, "_%.*s_", (int)n, name);
        if (strstr(words, word) == NULL)
            return false;
    }
    return true;
}

/* Guardrails do not read types and the names of fields. So only plain words are told, and where
 * there are guardrails, only the usual ones. */
static struct proto_str label_of(const struct draft *d, yyjson_val *name, const char *otherwise)
{
    const struct proto_str s = edge_json_str(name);
    const bool plain =
        s.n > 0 && s.n <= LABEL_MAX && strspn(s.p, "abcdefghijklmnopqrstuvwxyz_") == s.n;
    return plain && (!d->guarded || is_usual(s.p)) ? s : proto_str_of(otherwise);
}

static bool is_data(struct proto_str s)
{
    return s.n > WORD_MAX && memchr(s.p, ' ', s.n) == NULL && memchr(s.p, '\n', s.n) == NULL &&
           (unsigned char)s.p[0] < 0x80;
}

/* Writes one line for each text in the value. edge_call_read has bounded the depth. */
static void put_lines(struct draft *d, struct edge_writer *w, struct proto_str label,
                      yyjson_val *value)
{
    if (yyjson_is_obj(value)) {
        JSON_EACH_FIELD (name, item, value) {
            if (!edge_json_among(name, DRAFT_NAMES("type", "cache_control", DRAFT_CODEX_LABEL)))
                put_lines(d, w, label_of(d, name, "field"), item);
        }
    } else if (yyjson_is_arr(value)) {
        /* A list of numbers is data. */
        JSON_EACH_ITEM (item, value) {
            if (!yyjson_is_raw(item))
                put_lines(d, w, label, item);
        }
    } else if (yyjson_is_raw(value)) {
        if (yyjson_get_len(value) <= NUMBER_MAX)
            edge_write(w, "\n%r: %v", label, value);
    } else if (!is_data(edge_json_str(value)) && draft_is_checked(d, value)) {
        edge_write(w, "\n%r: %r", label, edge_json_str(value));
    }
}

struct proto_str draft_tell(struct draft *d, const char *place, yyjson_val *object, bool always)
{
    struct edge_writer w = {.out = &d->words};
    base_buf_clear(&d->words);
    draft_drop_type(d, place, object);
    if (d->refused)
        return proto_str_of("");
    edge_write(&w, "[%r", label_of(d, yyjson_obj_get(object, "type"), "item"));
    const size_t head = base_buf_len(&d->words);
    if (always || !edge_json_is(object, "thinking")) /* The model would imitate told thinking. */
        put_lines(d, &w, proto_str_of("text"), object);
    const bool silent = base_buf_len(&d->words) == head;
    edge_write(&w, silent ? ", left out]" : "]");
    d->w.failed |= w.failed;
    d->losses->told |= !silent;
    return w.failed || (silent && !always) ? proto_str_of("") : edge_buf_str(&d->words);
}

bool draft_close(struct draft *d)
{
    free(d->texts);
    base_buf_close(&d->words);
    return !d->refused && (!d->w.failed || edge_error_no_memory(d->error));
}
