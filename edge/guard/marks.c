/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/marks.h"

#include "edge/guard/memo.h"

#include <errno.h>
#include <stdlib.h>

enum { NUMBER_MAX = 64 }; /* A run of more digits is not taken for a number. */

static struct proto_str slice(struct proto_str s, size_t at, size_t end)
{
    return (struct proto_str){s.p + at, (uint32_t)(end - at)};
}

static void add(struct edge_marks *m, struct edge_guard *g, struct edge_mark mark)
{
    if (m->n == m->room) {
        struct edge_mark *e = reallocarray(m->e, 2 * m->room + 8, sizeof *e);
        if (e == NULL) {
            edge_guard_check(g, -ENOMEM);
            return;
        }
        m->e = e;
        m->room = 2 * m->room + 8;
    }
    m->e[m->n++] = mark;
}

static int by_place(const void *a, const void *b)
{
    const struct edge_mark *x = a, *y = b;
    if (x->at != y->at)
        return x->at < y->at ? -1 : 1;
    return x->end != y->end ? (x->end > y->end ? -1 : 1) : (int)x->kind - (int)y->kind;
}

void edge_marks_sort(struct edge_marks *m)
{
    if (m->n - m->written < 2)
        return;
    struct edge_mark *last = m->e + m->written;
    qsort(last, m->n - m->written, sizeof *last, by_place);
    for (const struct edge_mark *next = last + 1; next < m->e + m->n; next++) {
        if (next->at >= last->end)
            *++last = *next;
        else if (next->end > last->end)
            last->end = next->end;
    }
    m->n = (size_t)(last - m->e) + 1;
}

/* ---- placeholders in answers ---- */

static struct edge_placeholder placeholder_at(const struct edge_guard *g, const struct edge_text *t,
                                              size_t at)
{
    if (t->text.p[at] != '<' && t->text.p[at] != '\\')
        return (struct edge_placeholder){0};
    return edge_placeholders_read(&g->placeholders, slice(t->text, at, t->text.n),
                                  t->traits & EDGE_TEXT_JSON);
}

/* "password: <SECRET_1>" has no secret, and "<EMAIL_1>" does not use the word "email". */
static bool is_in_placeholder(const struct edge_guard *g, const struct edge_text *t,
                              const struct edge_mark *mark)
{
    for (size_t back = 0; back <= mark->at && back < EDGE_PLACEHOLDER_BYTES; back++)
        if (mark->at - back + placeholder_at(g, t, mark->at - back).n >= mark->end)
            return true;
    return false;
}

uint32_t edge_marks_restore(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                            struct edge_span bytes, bool more)
{
    const unsigned restore = g->policy->restore;
    if (t->place != PROTO_PLACE_output || g->placeholders.n == 0 || restore == PROTO_RESTORE_none ||
        (t->traits & EDGE_TEXT_FIXED) != 0 ||
        (restore == PROTO_RESTORE_text && (t->traits & EDGE_TEXT_TOOL) != 0))
        return (uint32_t)bytes.end;
    uint32_t at = (uint32_t)bytes.at;
    while (at < bytes.end) {
        const struct edge_placeholder p = placeholder_at(g, t, at);
        const bool escape = t->text.p[at] == '\\' && (t->traits & EDGE_TEXT_JSON) != 0;
        const uint32_t end = at + (p.n > 0 ? p.n : 1u + escape);
        if (more && (p.unfinished || end > bytes.end))
            return at;
        if (p.n > 0)
            add(m, g, (struct edge_mark){.at = at, .end = end, .value = p.value});
        at = end;
    }
    return (uint32_t)bytes.end;
}

/* ---- findings ---- */

uint32_t edge_marks_kinds(const struct edge_guard *g, const struct edge_text *t)
{
    uint32_t kinds = g->policy->at[t->place].query.kinds;
    if (t->place == PROTO_PLACE_user &&
        (t->traits & (EDGE_TEXT_MODELS | EDGE_TEXT_TOOL | EDGE_TEXT_LABEL | EDGE_TEXT_FIXED)) != 0)
        kinds &= ~EDGE_SCAN_BIT(EDGE_SCAN_INJECTION);
    if ((t->traits & EDGE_TEXT_LINK) != 0)
        kinds &= ~EDGE_SCAN_BIT(EDGE_SCAN_URL);
    return kinds;
}

static struct edge_scan_findings scan(struct edge_guard *g, const struct edge_text *t,
                                      struct edge_span read)
{
    const struct edge_policy_place *place = &g->policy->at[t->place];
    struct edge_scan_query query = place->query;
    struct edge_scan_findings found = {0};
    query.kinds = edge_marks_kinds(g, t);
    if (g->abandoned)
        edge_guard_fail(g, 503, "the client has left");
    if (place->actions == 0 || !edge_guard_ok(g))
        return found;
    const struct proto_str text = slice(t->text, read.at, read.end);
    const int rc = g->memo != NULL
                       ? edge_memo_scan(g->memo, g->scanner, t->place, &query, text, &found)
                       : edge_scan(g->scanner, &query, text.p, text.n, &found);
    if (!edge_guard_check(g, rc))
        found.count = 0;
    return found;
}

/* A finding in a number of a tool's arguments takes the whole number, so that they stay JSON. */
static void take_whole_number(struct proto_str json, struct edge_mark *mark)
{
    static const char number[] = "0123456789+-.eE";
    uint32_t at = mark->at, end = mark->at;
    while (at > 0 && mark->at - at < NUMBER_MAX && memchr(number, json.p[at - 1], sizeof number - 1))
        at--;
    while (end < json.n && end - at < NUMBER_MAX && memchr(number, json.p[end], sizeof number - 1))
        end++;
    if (end >= mark->end && at > 0 && strchr(":[, \t\n", json.p[at - 1]) != NULL && end < json.n &&
        strchr(",]} \t\r\n", json.p[end]) != NULL && json.p[end - 1] != '.')
        *mark = (struct edge_mark){.at = at, .end = end, .kind = mark->kind};
}

static void judge_one(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                      const struct edge_scan_finding *f, struct edge_mark mark)
{
    const bool fixed = (t->traits & EDGE_TEXT_FIXED) != 0;
    struct edge_verdict v = edge_policy_judge(g->policy, t->place, f);
    /* A model's thinking keeps its placeholders, signed or not, and returns in the next request. */
    const bool by_model =
        fixed || (t->traits & EDGE_TEXT_MODELS) != 0 || t->place == PROTO_PLACE_output;
    if (mark.at >= mark.end || (by_model && is_in_placeholder(g, t, &mark)))
        return;
    if (fixed && v.action == PROTO_ACTION_redact)
        v.action = PROTO_ACTION_flag;
    if ((t->traits & EDGE_TEXT_JSON) != 0 && t->place != PROTO_PLACE_output)
        take_whole_number(t->text, &mark);
    if (edge_guard_note(g, v, f->name, t) && v.action == PROTO_ACTION_redact && m != NULL)
        add(m, g, mark);
}

uint32_t edge_marks_scan(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                         struct edge_span read, struct edge_span judge)
{
    const struct edge_scan_findings found = scan(g, t, read);
    const uint32_t base = (uint32_t)read.at, from = (uint32_t)judge.at;
    uint32_t to = (uint32_t)judge.end;
    for (size_t i = found.count; i-- > 0;)
        if (base + found.items[i].start < to && base + found.items[i].end > to)
            to = base + found.items[i].start;
    for (size_t i = 0; i < found.count; i++) {
        const struct edge_scan_finding *f = &found.items[i];
        const uint32_t at = base + f->start, end = base + f->end;
        if (end <= to)
            judge_one(m, g, t, f,
                      (struct edge_mark){.at = at > from ? at : from, .end = end, .kind = f->kind});
    }
    return to > from ? to : from;
}

void edge_marks_scan_rest(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t)
{
    const struct edge_scan_findings found = scan(g, t, (struct edge_span){0, t->text.n});
    edge_marks_sort(m);
    for (size_t i = 0, k = 0, old = m->n; i < found.count; i++) {
        const struct edge_scan_finding *f = &found.items[i];
        while (k < old && m->e[k].end <= f->start)
            k++;
        const bool known =
            k < old && m->e[k].at < f->end && m->e[k].kind == f->kind && f->kind != EDGE_SCAN_WORD;
        judge_one(known ? NULL : m, g, t, f,
                  (struct edge_mark){.at = f->start, .end = f->end, .kind = f->kind});
    }
}

void edge_marks_take(struct edge_marks *m, struct edge_guard *g, struct edge_marks *from,
                     uint32_t end)
{
    while (from->written < from->n && from->e[from->written].at < end)
        add(m, g, from->e[from->written++]);
}

void edge_marks_add_ranges(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                           uint32_t at)
{
    const struct edge_verdict v = {PROTO_ACTION_redact, PROTO_DETECTOR_moderation, NULL};
    const struct edge_passage *passage = edge_passages_find(&g->passages, t);
    if (passage == NULL || (t->traits & EDGE_TEXT_FIXED) != 0)
        return;
    for (size_t i = 0; i < passage->redact.n; i++) {
        const struct edge_range *r = &passage->redact.e[i];
        const int kind = edge_placeholders_kind(&g->placeholders, r->label);
        if (kind == -E2BIG)
            edge_guard_fail(g, 400, "its moderator finds too many kinds of data: the limit is %d",
                            EDGE_LABELS_MAX);
        if (edge_guard_check(g, kind) && edge_guard_note(g, v, r->label, t))
            add(m, g,
                (struct edge_mark){.at = at + r->at, .end = at + r->end, .kind = (unsigned)kind});
    }
}

/* ---- writing ---- */

/* A value from JSON in a string is kept without its escapes: it may be restored into plain text. */
static int take_out(struct edge_guard *g, const struct edge_text *t, unsigned kind,
                    struct proto_str value, char name[EDGE_PLACEHOLDER_BYTES])
{
    struct base_buf quoted = {0};
    yyjson_doc *doc = NULL;
    if ((t->traits & EDGE_TEXT_JSON) != 0 && memchr(value.p, '\\', value.n) != NULL &&
        base_buf_add(&quoted, "\"", 1) == 0 && base_buf_add(&quoted, value.p, value.n) == 0 &&
        base_buf_add(&quoted, "\"", 1) == 0)
        doc = yyjson_read(base_buf_at(&quoted), base_buf_len(&quoted), 0);
    int rc =
        edge_placeholders_add(&g->placeholders, kind,
                              doc != NULL ? edge_json_str(yyjson_doc_get_root(doc)) : value, name);
    if (rc == -E2BIG)
        edge_guard_fail(g, 400, "it has too many different values to redact: the limit is %d",
                        EDGE_PLACEHOLDERS_MAX);
    yyjson_doc_free(doc);
    base_buf_close(&quoted);
    return rc;
}

/* The provider can still tell two callers apart. */
static void hash(const struct edge_guard *g, unsigned kind, struct proto_str value,
                 char name[EDGE_PLACEHOLDER_BYTES])
{
    char tail[16];
    struct proto_text text = proto_text_over(tail, sizeof tail);
    struct proto_sha256 h;
    struct proto_hash sum;
    proto_sha256_init(&h);
    proto_sha256_add(&h, g->salt.b, sizeof g->salt.b);
    proto_sha256_add(&h, value.p, value.n);
    proto_sha256_out(&h, &sum);
    proto_text_put(&text, "_");
    proto_text_hex(&text, sum.b, 6);
    edge_placeholder_write(&g->placeholders, kind, tail, name);
}

/* Whether the text is JSON, and has a number at this place. Its placeholder needs quotes. */
static bool is_number(struct edge_marks *m, const struct edge_text *t, size_t at)
{
    if ((t->traits & EDGE_TEXT_JSON) == 0)
        return false;
    for (; m->read < at; m->read += t->text.p[m->read] == '\\' ? 2 : 1)
        m->quoted ^= t->text.p[m->read] == '"';
    return !m->quoted;
}

static int write_placeholder(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                             const struct edge_mark *mark, struct base_buf *out)
{
    char name[EDGE_PLACEHOLDER_BYTES];
    const struct proto_str value = slice(t->text, mark->at, mark->end);
    int rc = 0;
    if (g->spelled)
        edge_guard_fail(g, 400, "the tokens of the answer would show what is redacted");
    if (t->place == PROTO_PLACE_output)
        edge_placeholder_write(&g->placeholders, mark->kind, "", name);
    else if ((t->traits & EDGE_TEXT_LABEL) != 0)
        hash(g, mark->kind, value, name);
    else
        rc = take_out(g, t, mark->kind, value, name);
    const size_t quote = is_number(m, t, mark->at) ? 2 : 0;
    if (rc == 0 && (rc = base_buf_add(out, "\\\"", quote)) == 0)
        rc = base_buf_add(out, name, strlen(name));
    return rc < 0 ? rc : base_buf_add(out, "\\\"", quote);
}

static int write_value(struct edge_guard *g, const struct edge_text *t, struct proto_str value,
                       struct base_buf *out)
{
    struct base_buf inner = {0};
    if ((g->restored += value.n) > EDGE_GUARD_RESTORED_MAX) {
        edge_guard_fail(g, 400, "too much would be restored in the answer: the limit is %d MiB",
                        EDGE_GUARD_RESTORED_MAX >> 20);
        return -E2BIG;
    }
    if ((t->traits & EDGE_TEXT_JSON) == 0)
        return edge_json_escape(out, value);
    int rc = edge_json_escape(&inner, value);
    if (rc == 0)
        rc = edge_json_escape(out, edge_buf_str(&inner));
    base_buf_close(&inner);
    return rc;
}

bool edge_marks_write(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                      struct edge_span piece, struct base_buf *out)
{
    size_t at = piece.at;
    int rc = 0;
    for (; rc == 0 && m->written < m->n && m->e[m->written].at < piece.end; m->written++) {
        const struct edge_mark *mark = &m->e[m->written];
        if (mark->at >= at && (rc = edge_json_escape(out, slice(t->text, at, mark->at))) == 0)
            rc = mark->value.n > 0 ? write_value(g, t, mark->value, out)
                                   : write_placeholder(m, g, t, mark, out);
        at = mark->end > at ? mark->end : at;
        if (at > piece.end)
            break; /* it takes the start of the next piece, too */
    }
    if (rc == 0 && at == piece.at)
        return false;
    if (rc == 0 && at < piece.end)
        rc = edge_json_escape(out, slice(t->text, at, piece.end));
    return edge_guard_check(g, rc < 0 ? rc : base_buf_add(out, "", 1));
}
