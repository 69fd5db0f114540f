/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/sse.h"

#include <string.h>

void edge_sse_init(struct edge_sse *s, edge_sse_judge *judge, void *arg)
{
    *s = (struct edge_sse){.judge = judge, .arg = arg, .event_max = EDGE_SSE_EVENT_MAX};
}

void edge_sse_close(struct edge_sse *s)
{
    base_buf_close(&s->held);
    base_buf_close(&s->joined);
    base_buf_close(&s->edited);
}

static const char *event_at(struct edge_sse *s)
{
    return s->lent_len > 0 ? s->lent : base_buf_at(&s->held);
}

static size_t event_len(const struct edge_sse *s)
{
    return s->lent_len + base_buf_len(&s->held);
}

/* Copies the unfinished event out of the caller's bytes. */
static int hold(struct edge_sse *s)
{
    const int rc = base_buf_add(&s->held, s->lent, s->lent_len);
    s->lent_len = 0;
    if (rc < 0) /* its bytes are lost */
        s->line_at = s->line_len = s->data_lines = 0;
    return rc;
}

/* Takes the next bytes of the unfinished event. Most events come whole, and are never copied. */
static int keep(struct edge_sse *s, const char *p, size_t n, struct base_buf *out)
{
    if (!s->passing && base_buf_len(&s->held) == 0 && s->lent_len + n <= s->event_max) {
        s->lent = p - s->lent_len;
        s->lent_len += n;
        return 0;
    }
    int rc = hold(s);
    if (rc < 0)
        return rc;
    if (!s->passing && base_buf_len(&s->held) + n > s->event_max) {
        s->passing = true;
        s->data_lines = 0; /* unjudged */
        base_buf_clear(&s->joined);
        rc = base_buf_add(out, base_buf_at(&s->held), base_buf_len(&s->held));
        if (rc < 0)
            return rc;
        s->unjudged += base_buf_len(&s->held);
        base_buf_clear(&s->held);
    }
    if (s->passing)
        s->unjudged += n;
    return base_buf_add(s->passing ? out : &s->held, p, n);
}

/* Looks for data in the line at line_at, which is complete. */
static int take_line(struct edge_sse *s)
{
    const char *line = event_at(s) + s->line_at;
    size_t n = s->line_len;
    size_t at = s->line_at;
    if (!s->started && n >= 3 && memcmp(line, "\xEF\xBB\xBF", 3) == 0) {
        line += 3;
        at += 3;
        n -= 3;
    }
    if (n < 4 || memcmp(line, "data", 4) != 0 || (n > 4 && line[4] != ':')) {
        s->has_id |= n > 3 && memcmp(line, "id:", 3) == 0;
        return 0;
    }
    size_t skip = n == 4 ? 4 : n > 5 && line[5] == ' ' ? 6 : 5;
    if (s->data_lines++ == 0) {
        s->data_at = at + skip;
        s->data_len = n - skip;
        return 0;
    }
    int rc = 0;
    if (s->data_lines == 2)
        rc = base_buf_add(&s->joined, event_at(s) + s->data_at, s->data_len);
    if (rc == 0)
        rc = base_buf_add(&s->joined, "\n", 1);
    if (rc == 0)
        rc = base_buf_add(&s->joined, event_at(s) + at + skip, n - skip);
    return rc;
}

int edge_sse_copy(struct edge_sse *s, struct base_buf *out, size_t *data_at)
{
    const char *event = event_at(s), *data = base_buf_at(&s->joined);
    const size_t n = event_len(s);
    int rc = base_buf_add(out, event, s->data_lines <= 1 ? n : s->data_at);
    *data_at = s->data_lines > 0 ? s->data_at : 0;
    if (s->data_lines <= 1) /* the LF of a last CRLF has not come yet */
        return rc == 0 && event[n - 1] == '\r' ? base_buf_add(out, "\n", 1) : rc;
    for (size_t i = 0; rc == 0 && i < base_buf_len(&s->joined); i++)
        rc = base_buf_add(out, data[i] == '\n' ? " " : data + i, 1);
    return rc == 0 ? base_buf_add(out, "\n\n", 2) : rc;
}

/* The event is complete, and not hidden. */
static int pass_event(struct edge_sse *s, const char *event, size_t n, struct base_buf *out)
{
    if (base_buf_len(&s->edited) == 0 || s->data_lines != 1)
        return base_buf_add(out, event, n);
    const size_t end = s->data_at + s->data_len;
    int rc = base_buf_add(out, event, s->data_at);
    if (rc == 0)
        rc = base_buf_add(out, base_buf_at(&s->edited), base_buf_len(&s->edited));
    return rc == 0 ? base_buf_add(out, event + end, n - end) : rc;
}

static int end_event(struct edge_sse *s, struct base_buf *out)
{
    bool hidden = false;
    base_buf_clear(&s->edited);
    if (s->data_lines == 1)
        hidden = s->judge(s->arg, event_at(s) + s->data_at, s->data_len);
    else if (s->data_lines > 1)
        hidden = s->judge(s->arg, base_buf_at(&s->joined), base_buf_len(&s->joined));
    else if (s->judges_all && !s->passing)
        hidden = s->judge(s->arg, NULL, 0);
    int rc = 0;
    if (!hidden && !s->passing)
        rc = pass_event(s, event_at(s), event_len(s), out);
    s->lent_len = 0;
    base_buf_clear(&s->held);
    base_buf_clear(&s->joined);
    s->data_lines = 0;
    s->passing = false;
    s->closed_hidden = hidden;
    return rc;
}

/* The line has ended, and its end is kept. */
static int end_line(struct edge_sse *s, struct base_buf *out)
{
    int rc = 0;
    s->closed_event = s->line_len == 0;
    if (s->closed_event)
        rc = end_event(s, out);
    else if (!s->passing)
        rc = take_line(s);
    s->started = true;
    s->line_len = 0;
    s->line_at = event_len(s);
    return rc;
}

/* The LF of a CRLF whose CR has ended the line before. */
static int take_lf(struct edge_sse *s, const char *lf, struct base_buf *out)
{
    if (!s->closed_event) {
        int rc = keep(s, lf, 1, out);
        s->line_at = event_len(s);
        return rc;
    }
    return s->closed_hidden ? 0 : base_buf_add(out, "\n", 1);
}

static const char *find_end(const char *p, size_t n)
{
    const char *lf = memchr(p, '\n', n);
    const char *cr = memchr(p, '\r', lf != NULL ? (size_t)(lf - p) : n);
    return cr != NULL ? cr : lf;
}

int edge_sse_feed(struct edge_sse *s, const char *p, size_t n, struct base_buf *out)
{
    int rc = 0;
    while (n > 0 && rc == 0) {
        if (s->after_cr) {
            s->after_cr = false;
            if (*p == '\n') {
                rc = take_lf(s, p, out);
                p++;
                n--;
                continue;
            }
        }
        const char *end = find_end(p, n);
        size_t line = end != NULL ? (size_t)(end - p) : n;
        size_t all = end != NULL ? line + 1 : n;
        s->line_len += line;
        rc = keep(s, p, all, out);
        if (rc == 0 && end != NULL) {
            s->after_cr = *end == '\r';
            rc = end_line(s, out);
        }
        p += all;
        n -= all;
    }
    const int held = hold(s);
    return rc < 0 ? rc : held;
}

size_t edge_sse_unjudged(const struct edge_sse *s)
{
    return s->unjudged + base_buf_len(&s->held);
}

struct proto_str edge_sse_unfinished(struct edge_sse *s)
{
    static const char name[] = "data:";
    const char *held = base_buf_at(&s->held);
    if (s->data_lines > 0)
        return (struct proto_str){held + s->data_at, (uint32_t)s->data_len};
    if (s->passing || s->line_len < sizeof name ||
        memcmp(held + s->line_at, name, sizeof name - 1) != 0)
        return (struct proto_str){"", 0};
    return (struct proto_str){held + s->line_at + sizeof name - 1,
                              (uint32_t)(s->line_len - (sizeof name - 1))};
}

int edge_sse_finish(struct edge_sse *s, struct base_buf *out)
{
    int rc = 0;
    if (base_buf_len(&s->held) == 0)
        return 0;
    if (s->line_len > 0)
        rc = take_line(s);
    s->line_len = 0;
    s->line_at = 0;
    if (rc == 0)
        rc = end_event(s, out);
    return rc;
}
