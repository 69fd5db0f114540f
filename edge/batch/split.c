/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/split.h"

#include "edge/dialect/json.h"

#include <sys/param.h>

/* Takes `word` from the front. BATCH_CUT_ITEM: it stood there. */
static enum batch_cut take_word(struct batch_split *s, const char *word, bool last)
{
    const size_t n = strlen(word), have = MIN(n, base_buf_len(&s->in));
    if (have > 0 && memcmp(base_buf_at(&s->in), word, have) != 0)
        return BATCH_CUT_BAD;
    if (have < n)
        return last ? BATCH_CUT_BAD : BATCH_CUT_MORE;
    base_buf_take(&s->in, n);
    return BATCH_CUT_ITEM;
}

/* ---- lines ---- */

static enum batch_cut find_line(struct batch_split *s, bool last, struct proto_str *item)
{
    for (size_t n; (n = base_buf_len(&s->in)) > 0; batch_split_pass(s)) {
        const char *p = base_buf_at(&s->in), *end = memchr(p + s->scanned, '\n', n - s->scanned);
        s->scanned = end != NULL ? (size_t)(end - p) : n;
        if (s->scanned > s->item_max)
            return BATCH_CUT_LONG;
        if (end == NULL && !last)
            return BATCH_CUT_MORE;
        s->whole = s->scanned + (end != NULL);
        *item = (struct proto_str){p, (uint32_t)s->scanned};
        while (item->n > 0 && edge_json_is_blank(p[item->n - 1]))
            item->n--;
        if (item->n > 0)
            return BATCH_CUT_ITEM;
    }
    return last ? BATCH_CUT_END : BATCH_CUT_MORE;
}

/* ---- objects ---- */

enum { OPEN, NAME, COLON, LIST, FIRST, OBJECT, BETWEEN, CLOSE, CLOSED };

static enum batch_cut find_object(struct batch_split *s, bool last, struct proto_str *item)
{
    const char *p = base_buf_at(&s->in);
    const size_t n = MIN(base_buf_len(&s->in), s->item_max);
    if (p[0] != '{')
        return BATCH_CUT_BAD;
    while (s->whole == 0 && s->scanned < n) {
        const char c = p[s->scanned++];
        if (s->escaped)
            s->escaped = false;
        else if (c == '"')
            s->quoted = !s->quoted;
        else if (s->quoted)
            s->escaped = c == '\\';
        else if (c == '{')
            s->depth++;
        else if (c == '}' && --s->depth == 0)
            s->whole = s->scanned;
    }
    *item = (struct proto_str){p, (uint32_t)s->whole};
    if (s->whole > 0)
        return BATCH_CUT_ITEM;
    return n == s->item_max ? BATCH_CUT_LONG : last ? BATCH_CUT_BAD : BATCH_CUT_MORE;
}

static enum batch_cut walk_array(struct batch_split *s, bool last, struct proto_str *item)
{
    static const char *const words[] = {[OPEN] = "{", [NAME] = "\"requests\"", [COLON] = ":",
                                        [LIST] = "[", [BETWEEN] = ",",         [CLOSE] = "}"};
    for (;;) {
        base_buf_take(&s->in, edge_json_skip_blanks(base_buf_at(&s->in), base_buf_len(&s->in), 0));
        if (base_buf_len(&s->in) == 0)
            return !last ? BATCH_CUT_MORE : s->place == CLOSED ? BATCH_CUT_END : BATCH_CUT_BAD;
        if ((s->place == FIRST || s->place == BETWEEN) &&
            take_word(s, "]", last) == BATCH_CUT_ITEM) {
            s->place = CLOSE;
            continue;
        }
        if (s->place == FIRST || s->place == OBJECT)
            return find_object(s, last, item);
        const enum batch_cut cut =
            s->place == CLOSED ? BATCH_CUT_BAD : take_word(s, words[s->place], last);
        if (cut != BATCH_CUT_ITEM)
            return cut;
        s->place = s->place == BETWEEN ? OBJECT : s->place + 1;
    }
}

/* ---- both ---- */

enum batch_cut batch_split_peek(struct batch_split *s, bool last, struct proto_str *item)
{
    if (!s->begun && take_word(s, "\xEF\xBB\xBF", last) == BATCH_CUT_MORE)
        return BATCH_CUT_MORE;
    s->begun = true;
    return s->array ? walk_array(s, last, item) : find_line(s, last, item);
}

void batch_split_pass(struct batch_split *s)
{
    base_buf_take(&s->in, s->whole);
    s->scanned = s->whole = 0;
    s->place = BETWEEN;
    s->passed++;
}
