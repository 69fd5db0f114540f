/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/skim.h"

#include <string.h>

/* The way to the answer in both providers' lines, and there to reports and searches. */
static const char *const ways[] = {"\"response\"", "\"body\"",    "\"result\"", "\"message\"",
                                   "\"output\"",   "\"choices\"", "\"x_groq\"", NULL};
static const char *const wholes[] = {"\"usage\"", "\"tool_usage\"",  "\"status_code\"",
                                     "\"type\"",  "\"stop_reason\"", "\"stop_details\"",
                                     "\"error\"", "\"model\"",       NULL};
static const char *const ids[] = {"\"custom_id\"", NULL};

void poller_skim_next(struct poller_skim *s)
{
    base_buf_clear(&s->kept);
    *s = (struct poller_skim){.kept = s->kept, .keeps_ids = s->keeps_ids};
}

static void keep(struct poller_skim *s, const char *p, size_t n)
{
    if (s->mode != SKIM_DROP && !s->full)
        s->full = base_buf_len(&s->kept) + n > POLLER_KEPT_MAX || base_buf_add(&s->kept, p, n) < 0;
}

static bool is_named(struct poller_skim *s, const char *const *names)
{
    const size_t n = base_buf_len(&s->kept) - s->name_at;
    for (; *names != NULL; names++)
        if (strlen(*names) == n && memcmp(*names, base_buf_at(&s->kept) + s->name_at, n) == 0)
            return true;
    return false;
}

/* At the colon behind a member's name. */
static void choose(struct poller_skim *s)
{
    const bool whole = is_named(s, wholes) || (s->keeps_ids && is_named(s, ids));
    if (whole || is_named(s, ways)) {
        keep(s, ":", 1);
        s->mode = whole ? SKIM_KEEP : SKIM_CHOOSE;
        return;
    }
    s->kept.end = s->kept.off + s->name_at;
    keep(s, "\"\":0", 4);
    s->mode = SKIM_DROP;
}

static void add_outside(struct poller_skim *s, char c)
{
    if (c == ' ' || c == '\t' || c == '\r')
        return;
    if (s->mode != SKIM_CHOOSE) {
        if (s->depth == 0 && (c == ',' || c == '}'))
            s->mode = SKIM_CHOOSE;
        else if (c == '{' || c == '[')
            s->depth++;
        else if ((c == '}' || c == ']') && s->depth > 0)
            s->depth--;
    } else if (c == ':') {
        choose(s);
        return;
    }
    s->quoted = c == '"';
    if (s->quoted && s->mode == SKIM_CHOOSE)
        s->name_at = base_buf_len(&s->kept);
    keep(s, &c, 1);
}

/* Returns how many of the bytes belong to the string, with its closing quote. */
static size_t add_quoted(struct poller_skim *s, const char *p, size_t n)
{
    size_t i = 0;
    for (; i < n && s->quoted; i++) {
        s->quoted = s->escaped || p[i] != '"';
        s->escaped = !s->escaped && p[i] == '\\';
    }
    keep(s, p, i);
    return i;
}

void poller_skim_add(struct poller_skim *s, const char *p, size_t n)
{
    for (size_t i = 0; i < n && !s->full;) {
        if (s->quoted)
            i += add_quoted(s, p + i, n - i);
        else
            add_outside(s, p[i++]);
    }
}
