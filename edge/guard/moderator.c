/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/moderator.h"

#include "proto/text/each.h"

#include <strings.h>

enum { INPUTS_MAX = 32 }; /* of one question; further texts are joined with the last one */

const char *edge_moderator_path(const struct edge_moderator *m)
{
    static const char *const paths[] = {[EDGE_MODERATOR_MODERATIONS] = "/moderations",
                                        [EDGE_MODERATOR_CHAT] = "/chat/completions",
                                        [EDGE_MODERATOR_PRESIDIO] = "/analyze"};
    return paths[m->kind];
}

/* Adds JSON, then a text as inside a string. Does nothing after an error. */
static int put(int rc, struct base_buf *out, const char *json, struct proto_str text)
{
    if (rc == 0)
        rc = base_buf_add(out, json, strlen(json));
    return rc < 0 ? rc : edge_json_escape(out, text);
}

static bool is_chat(const struct edge_moderator *m)
{
    return m->kind == EDGE_MODERATOR_CHAT;
}

static int put_start(const struct edge_moderator *m, struct base_buf *out)
{
    const struct proto_str none = proto_str_of("");
    int rc = put(0, out, is_chat(m) ? "{\"temperature\":0,\"messages\":[" : "{\"input\":[", none);
    if (m->instructions[0] != '\0') {
        rc = put(rc, out, "{\"role\":\"system\",\"content\":\"", proto_str_of(m->instructions));
        rc = put(rc, out, "\"},", none);
    }
    return put(rc, out, is_chat(m) ? "{\"role\":\"user\",\"content\":\"" : "\"", none);
}

/* The text with all its parts, after n others. */
static int put_text(int rc, const struct edge_moderator *m, const struct edge_text *t, size_t n,
                    struct base_buf *out)
{
    rc = put(rc, out, n == 0 ? "" : is_chat(m) || n >= INPUTS_MAX ? "\\n\\n" : "\",\"", t->text);
    while ((t = edge_text_next(t)) != NULL)
        rc = put(rc, out, "\\n", t->text);
    return rc;
}

static int put_end(int rc, const struct edge_moderator *m, struct base_buf *out)
{
    const struct proto_str none = proto_str_of("");
    rc = put(rc, out, is_chat(m) ? "\"}]" : "\"]", none);
    if (m->model[0] == '\0')
        return put(rc, out, "}", none);
    rc = put(rc, out, ",\"model\":\"", proto_str_of(m->model));
    return put(rc, out, "\"}", none);
}

int edge_moderator_ask(const struct edge_moderator *m, const struct edge_texts *texts,
                       struct base_buf *out)
{
    int rc = put_start(m, out);
    for (size_t i = 0, n = 0; i < texts->n; i++)
        if (texts->e[i].text.n > 0 && (texts->e[i].traits & EDGE_TEXT_LATER) == 0)
            rc = put_text(rc, m, &texts->e[i], n++, out);
    return put_end(rc, m, out);
}

/* NULL: there is none. */
static const struct edge_text *last_of_user(const struct edge_texts *request)
{
    const uint32_t others = EDGE_TEXT_MODELS | EDGE_TEXT_TOOL | EDGE_TEXT_FIXED | EDGE_TEXT_LATER;
    for (size_t i = request->n; i-- > 0;) {
        const struct edge_text *t = &request->e[i];
        if (t->text.n > 0 && t->place == PROTO_PLACE_user && (t->traits & others) == 0 &&
            (strcmp(t->top, "prompt") == 0 ||
             ((strcmp(t->top, "messages") == 0 || strcmp(t->top, "input") == 0 ||
               strcmp(t->top, "contents") == 0) &&
              edge_text_is_written(t))))
            return t;
    }
    return NULL;
}

int edge_moderator_ask_answer(const struct edge_moderator *m, const struct edge_texts *request,
                              const struct edge_passages *answer, struct base_buf *out)
{
    int rc = put_start(m, out);
    if (is_chat(m)) {
        const struct edge_text *asked = last_of_user(request);
        if (asked != NULL)
            rc = put_text(rc, m, asked, 0, out);
        rc = put(rc, out, "\"},{\"role\":\"assistant\",\"content\":\"", proto_str_of(""));
    }
    for (size_t i = 0; i < answer->n; i++)
        rc = put_text(rc, m, &answer->e[i]->is, i, out);
    return put_end(rc, m, out);
}

/* ---- replies. The readers return what is unsafe; "": nothing; NULL: the reply is not clear ---- */

static const char unsafe[] = "unsafe content";

static const char *category_of(yyjson_val *result)
{
    yyjson_val *categories = yyjson_obj_get(result, "categories");
    JSON_EACH_FIELD (name, value, categories)
        if (yyjson_is_true(value) && *yyjson_get_str(name) != '\0')
            return yyjson_get_str(name);
    return unsafe;
}

static const char *read_results(yyjson_val *root, size_t texts)
{
    size_t safe = 0;
    yyjson_val *results = yyjson_obj_get(root, "results");
    JSON_EACH_ITEM (result, results) {
        if (yyjson_is_true(yyjson_obj_get(result, "flagged")))
            return category_of(result);
        safe += yyjson_is_false(yyjson_obj_get(result, "flagged"));
    }
    return safe == (texts < INPUTS_MAX ? texts : INPUTS_MAX) ? "" : NULL;
}

static const char *read_chat(yyjson_val *root)
{
    yyjson_val *choice = yyjson_arr_get_first(yyjson_obj_get(root, "choices"));
    const char *text = yyjson_get_str(yyjson_obj_get(yyjson_obj_get(choice, "message"), "content"));
    if (text == NULL)
        return NULL;
    text += strspn(text, " \r\n");
    if (strncasecmp(text, "unsafe", 6) == 0)
        return unsafe;
    return strncasecmp(text, "safe", 4) == 0 && text[4 + strspn(text + 4, ". \r\n")] == '\0' ? ""
                                                                                             : NULL;
}

bool edge_moderator_clears(struct edge_guard *g, const struct edge_guardrail *rail, size_t texts,
                           bool answer, struct proto_str reply)
{
    static const struct edge_text output = {.place = PROTO_PLACE_output};
    const struct edge_verdict verdict = {rail->action[PROTO_DETECTOR_moderation],
                                         PROTO_DETECTOR_moderation, rail};
    yyjson_doc *doc = yyjson_read(reply.p, reply.n, 0);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const char *found = is_chat(rail->moderator) ? read_chat(root) : read_results(root, texts);
    const bool safe = found != NULL && *found == '\0';
    if (found == NULL)
        edge_guard_fail(g, 503, "its moderator gave no clear answer");
    else if (!safe)
        edge_guard_note(g, verdict, found, answer ? &output : NULL);
    yyjson_doc_free(doc);
    return safe;
}
