/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/moderator.h"

#include <strings.h>

enum { INPUTS_MAX = 32 }; /* of one question; further texts are joined with the last one */

const char *edge_moderator_path(const struct edge_moderator *m)
{
    return m->chat ? "/chat/completions" : "/moderations";
}

/* Adds JSON, then a text as inside a string. Does nothing after an error. */
static int put(int rc, struct base_buf *out, const char *json, struct proto_str text)
{
    if (rc == 0)
        rc = base_buf_add(out, json, strlen(json));
    return rc < 0 ? rc : edge_json_escape(out, text);
}

int edge_moderator_ask(const struct edge_moderator *m, const struct edge_texts *texts,
                       struct base_buf *out)
{
    const struct proto_str none = proto_str_of("");
    int rc = put(0, out, m->chat ? "{\"temperature\":0,\"messages\":[" : "{\"input\":[", none);
    if (m->instructions[0] != '\0') {
        rc = put(rc, out, "{\"role\":\"system\",\"content\":\"", proto_str_of(m->instructions));
        rc = put(rc, out, "\"},", none);
    }
    rc = put(rc, out, m->chat ? "{\"role\":\"user\",\"content\":\"" : "\"", none);
    for (size_t i = 0, n = 0; i < texts->n; i++) {
        const struct edge_text *t = &texts->e[i];
        if (t->text.n == 0 || (t->traits & EDGE_TEXT_LATER) != 0)
            continue;
        rc = put(rc, out, n == 0 ? "" : m->chat || n >= INPUTS_MAX ? "\\n\\n" : "\",\"", t->text);
        while ((t = edge_text_next(t)) != NULL)
            rc = put(rc, out, "\\n", t->text);
        n++;
    }
    rc = put(rc, out, m->chat ? "\"}]" : "\"]", none);
    if (m->model[0] == '\0')
        return put(rc, out, "}", none);
    rc = put(rc, out, ",\"model\":\"", proto_str_of(m->model));
    return put(rc, out, "\"}", none);
}

/* ---- replies. The readers return what is unsafe; "": nothing; NULL: the reply is not clear ---- */

static const char unsafe[] = "unsafe content";

static const char *category_of(yyjson_val *result)
{
    size_t i, n;
    yyjson_val *name, *value, *categories = yyjson_obj_get(result, "categories");
    yyjson_obj_foreach(categories, i, n, name, value)
    {
        if (yyjson_is_true(value) && *yyjson_get_str(name) != '\0')
            return yyjson_get_str(name);
    }
    return unsafe;
}

static const char *read_results(yyjson_val *root, size_t texts)
{
    size_t i, n, safe = 0;
    yyjson_val *result, *results = yyjson_obj_get(root, "results");
    yyjson_arr_foreach(results, i, n, result)
    {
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
                           struct proto_str reply)
{
    const struct edge_verdict verdict = {rail->action[PROTO_DETECTOR_moderation],
                                         PROTO_DETECTOR_moderation, rail};
    yyjson_doc *doc = yyjson_read(reply.p, reply.n, 0);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const char *found = rail->moderator->chat ? read_chat(root) : read_results(root, texts);
    const bool safe = found != NULL && *found == '\0';
    if (found == NULL)
        edge_guard_fail(g, 503, "its moderator gave no clear answer");
    else if (!safe)
        edge_guard_note(g, verdict, found, NULL);
    yyjson_doc_free(doc);
    return safe;
}
