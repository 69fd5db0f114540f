/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/document.h"

#include "edge/dialect/gemini.h"
#include "edge/guard/encoded.h"
#include "edge/guard/marks.h"
#include "edge/guard/memo.h"
#include "edge/guard/prompt.h"

#include <errno.h>
#include <stdlib.h>

struct job {
    struct edge_guard *g;
    const struct edge_texts *texts;
    bool scans; /* else only the ranges of moderators are redacted */
    struct edge_marks marks;
    struct base_buf joined;  /* the parts of one message */
    struct base_buf written; /* the texts that have changed */
    size_t *at;              /* for each text: 1 + its place in `written`, or 0. NULL: all 0 */
};

static void write_part(struct job *j, const struct edge_text *whole, const struct edge_text *part,
                       size_t at)
{
    const size_t before = base_buf_len(&j->written);
    if (part->text.n == 0 ||
        !edge_marks_write(&j->marks, j->g, whole, (struct edge_span){at, at + part->text.n},
                          &j->written))
        return;
    if (edge_text_stays_number(part))
        edge_guard_fail(j->g, 400, "a schema has a finding as a number, which cannot be redacted");
    if (j->at == NULL)
        j->at = calloc(j->texts->n, sizeof *j->at);
    if (j->at == NULL)
        edge_guard_check(j->g, -ENOMEM);
    else
        j->at[part - j->texts->e] = 1 + before;
}

/* Each part is scanned by itself, and then all of them as one text. */
static void check_parts(struct job *j, const struct edge_text *first)
{
    const struct edge_text *t;
    struct edge_text whole = *first;
    size_t at;
    base_buf_clear(&j->joined);
    for (t = first; first->next > 0 && t != NULL; t = edge_text_next(t)) {
        if (!edge_guard_check(j->g, base_buf_add(&j->joined, t->text.p, t->text.n)))
            return;
        whole.text = edge_buf_str(&j->joined);
    }
    j->marks = (struct edge_marks){.e = j->marks.e, .room = j->marks.room};
    for (t = first, at = 0; t != NULL; at += t->text.n, t = edge_text_next(t)) {
        const struct edge_span part = {at, at + t->text.n};
        whole.item = t->item; /* A refusal names the part. */
        if (j->scans)
            edge_marks_scan(&j->marks, j->g, &whole, part, part);
    }
    whole.item = first->item;
    if (first->next > 0 && j->scans)
        edge_marks_scan_rest(&j->marks, j->g, &whole);
    for (t = first, at = 0; t != NULL; at += t->text.n, t = edge_text_next(t))
        edge_marks_add_ranges(&j->marks, j->g, t, (uint32_t)at);
    if (whole.place == PROTO_PLACE_output)
        edge_marks_restore(&j->marks, j->g, &whole, (struct edge_span){0, whole.text.n}, false);
    else if ((whole.traits & EDGE_TEXT_FIXED) == 0)
        edge_placeholders_avoid(&j->g->placeholders, whole.text);
    edge_marks_sort(&j->marks);
    for (t = first, at = 0; j->marks.n > 0 && t != NULL; at += t->text.n, t = edge_text_next(t))
        write_part(j, &whole, t, at);
}

static bool is_moderated(const struct edge_policy *p)
{
    for (unsigned i = 0; i < p->n; i++)
        if (p->rails[i].action[PROTO_DETECTOR_moderation] >= PROTO_ACTION_redact)
            return true;
    return false;
}

static void check_unreadable(struct edge_guard *g, const struct edge_text *t)
{
    if (t->place == PROTO_PLACE_output)
        return;
    if ((t->traits & EDGE_TEXT_ATTACHMENT) != 0)
        edge_guard_note(g, edge_policy_judge(g->policy, t->place, NULL),
                        "an image, audio or a file", t);
    else if (edge_policy_stops(g->policy, t->place) || is_moderated(g->policy))
        edge_guard_fail(g, 400, "%s",
                        (t->traits & EDGE_TEXT_BASE64) != 0
                            ? "a file of text is not UTF-8. Save it as UTF-8"
                            : "its input is a list of token numbers. Send text");
}

/* System prompt and tools come first, wherever they stand. So their placeholders keep their numbers
 * while the conversation grows. */
static bool comes_first(const struct edge_text *t)
{
    return t->place == PROTO_PLACE_tools ||
           (t->place == PROTO_PLACE_system && (t->item < 0 || strcmp(t->top, "system") == 0));
}

static bool is_due(const struct edge_text *t, bool first)
{
    return (t->traits & EDGE_TEXT_LATER) == 0 && comes_first(t) == first;
}

/* Tells the memo which texts from the i-th on come next, and returns the index behind them. Messages
 * with several parts are left out, because a copy of them is scanned. */
static size_t announce(const struct job *j, size_t i, bool first)
{
    struct edge_memo_text next[EDGE_MEMO_AHEAD] = {0};
    size_t n = 0;
    for (; i < j->texts->n && n < EDGE_MEMO_AHEAD; i++) {
        const struct edge_text *t = &j->texts->e[i];
        if (is_due(t, first) && t->text.n > 0 && t->next == 0 &&
            j->g->policy->at[t->place].actions != 0)
            next[n++] = (struct edge_memo_text){t->text, t->place, edge_marks_kinds(j->g, t)};
    }
    edge_memo_expect(j->g->memo, next, n);
    return i;
}

static void check_all(struct job *j, bool first)
{
    size_t announced = 0;
    for (size_t i = 0; i < j->texts->n && edge_guard_ok(j->g); i++) {
        const struct edge_text *t = &j->texts->e[i];
        if (!is_due(t, first))
            continue;
        if (j->g->memo != NULL && i >= announced)
            announced = announce(j, i, first);
        if (t->text.n > 0 || t->next > 0)
            check_parts(j, t);
        else if (j->scans)
            check_unreadable(j->g, t);
    }
}

/* A number becomes a string. */
static void replace(struct edge_text_cursor *cursor, const struct edge_text *t, const char *text,
                    struct edge_edits *edits)
{
    const struct edge_span span = edge_text_span(cursor, t);
    if ((t->traits & EDGE_TEXT_BASE64) != 0) {
        edge_encoded_put(edits, cursor->json.p, span, text);
        return;
    }
    const bool number = (t->traits & EDGE_TEXT_NUMBER) != 0;
    if (number)
        edge_edits_put(edits, (struct edge_span){span.at, span.at}, "\"");
    edge_edits_put(edits, span, text);
    if (number)
        edge_edits_put(edits, (struct edge_span){span.end, span.end}, "\"");
}

static void do_job(struct job j, struct edge_text_cursor cursor, struct edge_edits *edits)
{
    const struct edge_texts *texts = j.texts;
    check_all(&j, true);
    check_all(&j, false);
    for (size_t i = 0; j.at != NULL && edge_guard_ok(j.g) && i < texts->n; i++)
        if (j.at[i] != 0)
            replace(&cursor, &texts->e[i], base_buf_at(&j.written) + j.at[i] - 1, edits);
    free(j.at);
    free(j.marks.e);
    base_buf_close(&j.joined);
    base_buf_close(&j.written);
}

void edge_guard_texts(struct edge_guard *g, struct proto_str json, const struct edge_texts *texts,
                      struct edge_edits *edits)
{
    do_job((struct job){.g = g, .texts = texts, .scans = true},
           (struct edge_text_cursor){.json = json}, edits);
}

/* ---- requests ---- */

static struct edge_text_cursor start_of(const struct edge_call *call)
{
    return (struct edge_text_cursor){.json = {call->body, (uint32_t)call->body_len},
                                     .doc = call->doc};
}

/* The provider has kept earlier turns, whose placeholders we do not know any more. New ones get other
 * numbers, so that an old one is not restored to a new value. */
static void avoid_earlier_turns(struct edge_guard *g, const char *previous)
{
    struct proto_hash hash;
    proto_sha256_of(previous, strlen(previous), &hash);
    for (unsigned kind = 0; kind < EDGE_KINDS_MAX; kind++)
        g->placeholders.last[kind] = 1000000 + (uint32_t)base_get_be(hash.b, 4) % 8000000;
}

/* Such an answer tells its text once more, token by token. */
static bool asks_for_logprobs(yyjson_val *root)
{
    size_t i, n;
    yyjson_val *value = yyjson_obj_get(root, "logprobs"),
               *include = yyjson_obj_get(root, "include");
    bool asks = edge_json_given(value) && !yyjson_is_false(value);
    value = edge_gemini_get(edge_gemini_get(root, "generationConfig"), "responseLogprobs");
    asks |= edge_json_given(value) && !yyjson_is_false(value);
    yyjson_arr_foreach(include, i, n, value)
    {
        asks |= yyjson_equals_str(value, "message.output_text.logprobs");
    }
    yyjson_val *fields = yyjson_obj_get(root, "include[]"); /* of a form */
    return asks || yyjson_arr_size(fields) > 0;
}

bool edge_guard_request(struct edge_guard *g, const struct edge_call *call, struct base_buf *out)
{
    struct edge_texts texts = {0};
    struct edge_edits edits;
    if (call->previous[0] != '\0')
        avoid_earlier_turns(g, call->previous);
    else if (call->kept_item[0] != '\0')
        avoid_earlier_turns(g, call->kept_item);
    if ((g->policy->at[PROTO_PLACE_output].actions >> PROTO_ACTION_redact & 1) != 0 &&
        asks_for_logprobs(call->root))
        edge_guard_fail(g, 400, "logprobs would show what is redacted in the answer");
    if ((g->policy->at[PROTO_PLACE_output].actions >> PROTO_ACTION_redact & 1) != 0 &&
        call->form != NULL &&
        yyjson_equals_str(yyjson_obj_get(call->root, "response_format"), "verbose_json"))
        edge_guard_fail(g, 400, "the tokens and words of verbose_json would show what is redacted");
    edge_edits_init(&edits, out);
    if (base_buf_len(&g->policy->prompt) > 0 &&
        !edge_prompt_add(call, base_buf_at(&g->policy->prompt), &edits))
        edge_guard_fail(g, 400, "its system prompt is neither a text nor a list");
    if (g->policy->n > 0 &&
        edge_guard_check(g, edge_texts_of_call(&texts, call) ? 0 : -ENOMEM))
        do_job((struct job){.g = g, .texts = &texts, .scans = true}, start_of(call), &edits);
    free(texts.e);
    return edge_guard_check(g, edge_edits_apply(&edits, call->body, call->body_len));
}

/* With all labels known, a number that an early text uses itself is avoided, too. */
static void learn_labels(struct edge_guard *g)
{
    for (size_t i = 0; i < g->passages.n; i++)
        for (size_t k = 0; k < g->passages.e[i]->redact.n; k++)
            if (edge_placeholders_kind(&g->placeholders, g->passages.e[i]->redact.e[k].label) < 0)
                return; /* edge_marks_add_ranges refuses the call */
}

bool edge_guard_redact(struct edge_guard *g, const struct edge_call *call, struct base_buf *out)
{
    struct edge_texts texts = {0};
    struct edge_edits edits;
    learn_labels(g);
    edge_edits_init(&edits, out);
    if (edge_guard_check(g, edge_texts_of_call(&texts, call) ? 0 : -ENOMEM))
        do_job((struct job){.g = g, .texts = &texts}, start_of(call), &edits);
    free(texts.e);
    return edge_guard_check(g, edge_edits_apply(&edits, call->body, call->body_len));
}

/* ---- answers ---- */

/* An event with a part of reasoning comes before the seal of its item, so it shows no signature.
 * It may change even if one follows, because clients build their next turn from the whole item. */
static bool is_unsigned(const struct edge_guard *g, yyjson_val *answer)
{
    static const char *const parts[] = {"response.reasoning_summary_", "response.reasoning_text.",
                                        NULL};
    return g->unsigned_answer ||
           (!g->signed_summary && edge_json_begins(yyjson_obj_get(answer, "type"), parts));
}

yyjson_doc *edge_guard_read(struct edge_guard *g, struct proto_str json, struct edge_texts *texts)
{
    yyjson_doc *doc = edge_json_parse(json.p, json.n);
    if (edge_texts_find(texts, yyjson_doc_get_root(doc), true)) {
        const bool may_change = is_unsigned(g, yyjson_doc_get_root(doc));
        g->spelled |= texts->spelled;
        for (size_t i = 0; may_change && i < texts->n; i++)
            texts->e[i].traits &= ~(uint32_t)EDGE_TEXT_FIXED;
        return doc;
    }
    texts->n = 0;
    if (json.n > 0 && edge_policy_stops(g->policy, PROTO_PLACE_output))
        edge_guard_fail(g, 502, "the provider's answer cannot be read");
    return doc;
}

bool edge_guard_collect(struct edge_guard *g, struct proto_str body)
{
    struct edge_texts texts = {0};
    yyjson_doc *doc = edge_guard_read(g, body, &texts);
    for (size_t i = 0; i < texts.n && edge_guard_ok(g); i++)
        edge_guard_check(g, edge_passages_add(&g->passages, &texts.e[i]));
    free(texts.e);
    yyjson_doc_free(doc);
    return edge_guard_ok(g);
}

bool edge_guard_answer(struct edge_guard *g, struct proto_str body, struct base_buf *out)
{
    struct edge_texts texts = {0};
    struct edge_edits edits;
    yyjson_doc *doc = edge_guard_read(g, body, &texts);
    edge_edits_init(&edits, out);
    edge_guard_texts(g, body, &texts, &edits);
    free(texts.e);
    yyjson_doc_free(doc);
    return edge_guard_check(g, edge_edits_apply(&edits, body.p, body.n));
}
