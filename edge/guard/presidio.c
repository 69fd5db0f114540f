/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/presidio.h"

#include "edge/dialect/unescape.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>

enum point_kind {
    GAP,   /* it is never redacted */
    BLANK, /* a range does not begin or end with it */
    SIGN,  /* a range needs more than these */
    LETTER,
};

struct edge_presidio_point {
    uint32_t passage, at;
    uint8_t n; /* bytes in the passage */
    uint8_t kind;
    bool bare; /* it is in JSON, outside a string: a number is redacted as a whole */
};

/* ---- the question ---- */

static bool put(struct edge_guard *g, struct base_buf *body, const char *json)
{
    return edge_guard_check(g, base_buf_add(body, json, strlen(json)));
}

static bool add_point(struct edge_presidio *q, struct edge_guard *g, struct edge_presidio_point p)
{
    if (q->n_points == EDGE_PRESIDIO_CHARACTERS_MAX)
        return edge_guard_fail(
            g, 400, "it has too much new text for its moderator: the limit is %d characters",
            EDGE_PRESIDIO_CHARACTERS_MAX);
    if (q->n_points == q->room) {
        struct edge_presidio_point *points = reallocarray(q->points, 2 * q->room + 256, sizeof p);
        if (points == NULL)
            return edge_guard_check(g, -ENOMEM);
        q->points = points;
        q->room = 2 * q->room + 256;
    }
    q->points[q->n_points++] = p;
    return true;
}

/* The number of a \uXXXX at this place; below 0: there is none. */
static long unit_at(struct proto_str s, size_t at)
{
    if (at + 6 > s.n || memcmp(s.p + at, "\\u", 2) != 0)
        return -1;
    return edge_hex4(s.p + at + 2);
}

/* Reads an escape of JSON that is one code point. False: there is none. */
static bool read_escape(struct proto_str s, struct edge_presidio_point *p)
{
    const long unit = unit_at(s, p->at);
    if (unit >> 10 == 0xd800 >> 10 && unit_at(s, p->at + 6) >> 10 == 0xdc00 >> 10) {
        p->n = 12;
        p->kind = LETTER;
    } else if (unit >= 0 && (unit < 0xd800 || unit > 0xdfff)) {
        p->n = 6;
        p->kind = LETTER;
    } else if (s.p[p->at] == '\\' && p->at + 1 < s.n && s.p[p->at + 1] != '\0' &&
               strchr("\"\\/bfnrt", s.p[p->at + 1]) != NULL) {
        p->n = 2;
        p->kind = isalpha((unsigned char)s.p[p->at + 1]) ? BLANK : SIGN;
    } else {
        return false;
    }
    return true;
}

static void read_character(struct proto_str s, struct edge_presidio_point *p)
{
    const unsigned char c = (unsigned char)s.p[p->at];
    p->n = 1;
    while (p->at + p->n < s.n && (s.p[p->at + p->n] & 0xc0) == 0x80)
        p->n++;
    p->kind = c >= 0x80 || isalnum(c) ? LETTER : c <= ' ' ? BLANK : SIGN;
}

/* Writes the character of a point as the analyzer is to read it. It finds names in JSON more easily
 * without the quotes and brackets. *quoted: the place is inside a string of that JSON. */
static int write_point(const struct edge_text *t, struct edge_presidio_point *p, bool *quoted,
                       struct base_buf *body)
{
    const bool json = (t->traits & EDGE_TEXT_JSON) != 0;
    const char *at = t->text.p + p->at;
    if (json && *quoted && read_escape(t->text, p))
        return base_buf_add(body, at, p->n); /* it means the same in the question */
    read_character(t->text, p);
    p->bare = json && !*quoted;
    if (json && (*at == '"' || (p->bare && *at != '\0' && strchr("{}[]", *at) != NULL))) {
        *quoted ^= *at == '"';
        p->kind = GAP;
        return base_buf_add(body, " ", 1);
    }
    if (p->bare && (*at == ':' || *at == ',' || p->kind == BLANK))
        p->kind = GAP;
    return edge_json_escape(body, (struct proto_str){at, p->n});
}

bool edge_presidio_add(struct edge_presidio *q, struct edge_guard *g, const struct edge_text *t,
                       struct base_buf *body)
{
    const struct edge_presidio_point line_end = {.kind = GAP};
    bool ok = q->n == 0 ? put(g, body, "{\"text\":\"")
                        : put(g, body, "\\n\\n") && add_point(q, g, line_end) &&
                              add_point(q, g, line_end);
    bool quoted = false;
    for (uint32_t at = 0, placeholder_end = 0; ok && at < t->text.n;) {
        struct edge_presidio_point p = {.passage = q->n, .at = at};
        const struct proto_str rest = {t->text.p + at, t->text.n - at};
        if (at >= placeholder_end && (*rest.p == '<' || *rest.p == '\\'))
            placeholder_end =
                at + edge_placeholders_read(&g->placeholders, rest, t->traits & EDGE_TEXT_JSON).n;
        ok = edge_guard_check(g, write_point(t, &p, &quoted, body));
        if (at < placeholder_end)
            p.kind = GAP;
        ok = ok && add_point(q, g, p);
        at += p.n;
    }
    q->n++;
    return ok;
}

bool edge_presidio_end(struct edge_guard *g, const struct edge_moderator *m, struct base_buf *body)
{
    return put(g, body, "\"") && put(g, body, m->options) && put(g, body, "}");
}

/* ---- the reply ---- */

struct result {
    size_t start, end; /* code points */
    double score;
    const char *entity;
};

/* Of ranges that begin together, the longer one gives the name, and then the surer one. */
static int by_place(const void *a, const void *b)
{
    const struct result *x = a, *y = b;
    if (x->start != y->start)
        return x->start < y->start ? -1 : 1;
    if (x->end != y->end)
        return x->end > y->end ? -1 : 1;
    if (x->score != y->score)
        return x->score > y->score ? -1 : 1;
    return strcmp(x->entity, y->entity);
}

static bool read_result(const struct edge_presidio *q, yyjson_val *object, struct result *r)
{
    yyjson_val *start = yyjson_obj_get(object, "start"), *end = yyjson_obj_get(object, "end");
    *r = (struct result){yyjson_get_uint(start), yyjson_get_uint(end),
                         yyjson_get_num(yyjson_obj_get(object, "score")),
                         yyjson_get_str(yyjson_obj_get(object, "entity_type"))};
    return yyjson_is_uint(start) && yyjson_is_uint(end) && r->start <= r->end &&
           r->end <= q->n_points && r->entity != NULL && *r->entity != '\0';
}

static bool is_in_bare_word(const struct edge_presidio_point *p)
{
    return p->bare && p->kind != GAP;
}

/* Adds the points [from, to), which have no gap. If it takes in more, *covered grows. So a long word
 * is read once, not once for each result in it. 0 or -ENOMEM. */
static int add_range(struct edge_presidio *q, size_t from, size_t to, const char *entity,
                     size_t *covered)
{
    const struct edge_presidio_point *p = q->points;
    bool has_letter = false;
    for (size_t i = from; i < to; i++)
        has_letter |= p[i].kind == LETTER;
    if (!has_letter)
        return 0;
    while (p[from].kind == BLANK)
        from++;
    while (p[to - 1].kind == BLANK)
        to--;
    while (from > 0 && is_in_bare_word(&p[from - 1]))
        from--;
    while (to < q->n_points && is_in_bare_word(&p[to]))
        to++;
    *covered = to > *covered ? to : *covered;
    struct edge_range range = {.at = p[from].at, .end = p[to - 1].at + p[to - 1].n};
    for (size_t i = 0; i < sizeof range.label - 1 && entity[i] != '\0'; i++)
        range.label[i] =
            (char)(isalnum((unsigned char)entity[i]) ? toupper((unsigned char)entity[i]) : '_');
    return edge_ranges_add(&q->found[p[from].passage], &range);
}

static int add_results(struct edge_presidio *q, struct result *results, size_t n)
{
    size_t covered = 0;
    int rc = 0;
    qsort(results, n, sizeof *results, by_place);
    for (const struct result *r = results; r < results + n; r++) {
        if (r->end <= covered)
            continue;
        covered = r->end;
        for (size_t from = r->start, to; rc == 0 && from < r->end; from = to + 1) {
            for (to = from; to < r->end && q->points[to].kind != GAP;)
                to++;
            rc = add_range(q, from, to, r->entity, &covered);
        }
    }
    return rc;
}

bool edge_presidio_read(struct edge_presidio *q, struct edge_guard *g, struct proto_str reply)
{
    yyjson_doc *doc = yyjson_read(reply.p, reply.n, 0);
    yyjson_val *object, *list = yyjson_doc_get_root(doc);
    struct result *results = calloc(yyjson_arr_size(list) + 1, sizeof *results);
    bool clear = yyjson_is_arr(list);
    size_t i, n;
    q->found = calloc(q->n, sizeof *q->found);
    if (results == NULL || q->found == NULL) {
        edge_guard_check(g, -ENOMEM);
    } else {
        yyjson_arr_foreach(list, i, n, object)
        {
            clear = clear && read_result(q, object, &results[i]);
        }
        if (clear)
            edge_guard_check(g, add_results(q, results, yyjson_arr_size(list)));
        else
            edge_guard_fail(g, 503, "its moderator gave no clear answer");
    }
    free(results);
    yyjson_doc_free(doc);
    return edge_guard_ok(g);
}

void edge_presidio_close(struct edge_presidio *q)
{
    for (uint32_t i = 0; q->found != NULL && i < q->n; i++)
        free(q->found[i].e);
    free(q->found);
    free(q->points);
}

void edge_presidio_act(struct edge_guard *g, const struct edge_guardrail *rail,
                       struct edge_passage *passage, const struct edge_ranges *found)
{
    struct edge_verdict verdict = {rail->action[PROTO_DETECTOR_moderation],
                                   PROTO_DETECTOR_moderation, rail};
    const bool redacts = verdict.action == PROTO_ACTION_redact;
    if (redacts) /* until it is done: a text that must not change is only flagged */
        verdict.action = PROTO_ACTION_flag;
    for (size_t i = 0; i < found->n; i++)
        if (edge_guard_note(g, verdict, found->e[i].label, &passage->is) && redacts)
            edge_guard_check(g, edge_ranges_add(&passage->redact, &found->e[i]));
}
