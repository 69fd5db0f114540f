/* SPDX-License-Identifier: Apache-2.0
 * One pass over the answer's tokens. yyjson checks, piece by piece, all that is left out. What it does
 * not accept stays in the outline, for the dialect to judge.
 */
#include "edge/dialect/outline.h"

#include "proto/base/random.h"
#include "proto/text/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    PIECE_BYTES = 32 << 10,
    POOL_BYTES = 32 * PIECE_BYTES, /* enough to parse any piece */
    /* A text of so many bytes has at least 4,096 when it is decoded. So it can be a data URL for
     * meter.c. A shorter one is replaced only if it has no escapes. */
    TEXT_BYTES = 6 * 4096 + 2,
    PLAIN_BYTES = 4096 + 2,
    VECTOR_DEPTH = 2, /* the dialects count the items of arrays that lie higher */
    MARK_BYTES = 16,
    CARRY_BYTES = 7, /* of one piece of text, the next one needs so many: ";base64" */
};

struct outline {
    struct edge_outline is;        /* first */
    char mark[2 * MARK_BYTES + 1]; /* begins each stub; random, so that no answer contains it */
    struct base_buf text;
    size_t copied; /* `text` stands for so many bytes of the answer */
    bool failed;   /* no memory */
    char piece[PIECE_BYTES + CARRY_BYTES + 2];
    _Alignas(max_align_t) char pool[POOL_BYTES];
};

/* ---- pieces ---- */

/* Parses a part of the answer between two signs. NULL: it is not valid, or too long. The result is
 * valid until the next call. */
static yyjson_val *parse(struct outline *o, const char signs[2], size_t at, size_t end)
{
    yyjson_alc memory;
    const size_t n = end - at;
    if (n > PIECE_BYTES || !yyjson_alc_pool_init(&memory, o->pool, sizeof o->pool))
        return NULL;
    o->piece[0] = signs[0];
    memcpy(o->piece + 1, o->is.answer.p + at, n);
    o->piece[n + 1] = signs[1];
    return yyjson_doc_get_root(
        yyjson_read_opts(o->piece, n + 2, YYJSON_READ_NUMBER_AS_RAW, &memory, NULL));
}

/* Decodes the next piece of a string's inside, and moves *at behind it. NULL: it is not valid. A cut
 * within a character or an escape is not valid either, so the cut moves back until it fits. */
static yyjson_val *decode(struct outline *o, size_t *at, size_t end)
{
    enum { ESCAPE_MAX = 12 }; /* a surrogate pair */
    size_t cut = MIN(*at + PIECE_BYTES, end);
    yyjson_val *text = parse(o, "\"\"", *at, cut);
    for (int i = 1; text == NULL && cut < end && i < ESCAPE_MAX; i++)
        text = parse(o, "\"\"", *at, --cut);
    *at = cut;
    return text;
}

static bool is_valid_text(struct outline *o, struct edge_span string)
{
    for (size_t at = string.at + 1; at < string.end - 1;)
        if (decode(o, &at, string.end - 1) == NULL)
            return false;
    return true;
}

/* Checks the array that opens at *at, and moves *at to where the check ends. True: it is valid and
 * not empty, and *at is its bracket. */
static bool is_valid_list(struct outline *o, size_t *at, bool only_numbers)
{
    const struct proto_str a = o->is.answer;
    for (size_t piece = *at + 1;;) {
        const size_t item = edge_json_skip_blanks(a.p, a.n, *at + 1);
        if (item == a.n || a.p[item] == ']' ||
            (only_numbers && a.p[item] != '-' && !isdigit((unsigned char)a.p[item])))
            return false;
        *at = edge_json_skip_blanks(a.p, a.n, edge_item_next(a.p, a.n, *at).end);
        if (*at == a.n || (a.p[*at] != ',' && a.p[*at] != ']'))
            return false;
        if (a.p[*at] == ',' && *at - piece < PIECE_BYTES / 2)
            continue;
        if (yyjson_arr_size(parse(o, "[]", piece, *at)) == 0)
            return false;
        if (a.p[*at] == ']')
            return true;
        piece = *at + 1;
    }
}

/* ---- the outline ---- */

static void replace(struct outline *o, struct edge_span span, const char *by)
{
    o->failed = o->failed ||
                base_buf_add(&o->text, o->is.answer.p + o->copied, span.at - o->copied) < 0 ||
                base_buf_add(&o->text, by, strlen(by)) < 0;
    o->copied = span.end;
}

static bool is_named(struct proto_str name, const char *text)
{
    return name.n == strlen(text) + 2 && memcmp(name.p + 1, text, name.n - 2) == 0;
}

/* The dialects count these members as text, or do not read them. */
static bool names_text(struct proto_str name)
{
    static const char *const names[] = {
        "content",  "text", "thinking", "reasoning", "reasoning_content", "arguments", "input",
        "b64_json", "data", "result",   "embedding", "transcript",        "url"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (is_named(name, names[i]))
            return true;
    return false;
}

static void shorten_text(struct outline *o, struct proto_str name, struct edge_span string)
{
    char stub[sizeof o->mark + 48];
    const size_t n = string.end - string.at;
    if (n < PLAIN_BYTES || !names_text(name) ||
        (n < TEXT_BYTES && memchr(o->is.answer.p + string.at, '\\', n) != NULL) ||
        !is_valid_text(o, string))
        return;
    (void)snprintf(stub, sizeof stub, "\"%s%zu %zu\"", o->mark, string.at + 1, string.end - 1);
    replace(o, string, stub);
}

/* Where the pass is. */
struct place {
    size_t at, depth;
    struct proto_str string; /* the last one, with its quotes */
    struct proto_str name;   /* of the member whose value comes next; empty: none does */
    size_t logprobs_depth;   /* of the object whose logprobs are being passed; 0: none */
    size_t checked;          /* no list before this place is checked again */
};

static void pass_string(struct outline *o, struct place *p)
{
    const struct edge_span string = edge_string_next(o->is.answer.p, o->is.answer.n, p->at);
    if (string.end == o->is.answer.n) /* the answer has broken off */
        replace(o, string, "\"");
    else
        shorten_text(o, p->name, string);
    p->string = (struct proto_str){o->is.answer.p + string.at, (uint32_t)(string.end - string.at)};
    p->at = string.end - 1;
}

static void pass_list(struct outline *o, struct place *p)
{
    const size_t open = p->at;
    if (p->depth >= VECTOR_DEPTH && open >= p->checked) {
        p->checked = open;
        if (is_valid_list(o, &p->checked, p->logprobs_depth == 0)) {
            p->at = p->checked;
            replace(o, (struct edge_span){open, p->at + 1}, "[0]");
            return;
        }
    }
    p->depth++;
}

static void pass_token(struct outline *o, struct place *p)
{
    const char c = o->is.answer.p[p->at];
    if ((c == ',' || c == '}') && p->depth == p->logprobs_depth)
        p->logprobs_depth = 0;
    if (c == '"')
        pass_string(o, p);
    else if (c == '[')
        pass_list(o, p);
    else if (c == '{')
        p->depth++;
    else if (c == '}' || c == ']')
        p->depth--;
    p->name = c == ':' ? p->string : (struct proto_str){NULL, 0};
    if (p->logprobs_depth == 0 && is_named(p->name, "logprobs"))
        p->logprobs_depth = p->depth;
}

static void write_outline(struct outline *o)
{
    const struct proto_str a = o->is.answer;
    struct place p = {.at = edge_json_skip_blanks(a.p, a.n, 0)};
    if (p.at < a.n && a.p[p.at] == '[') /* Each item of Gemini's list is read like a response. */
        p.at = edge_json_skip_blanks(a.p, a.n, p.at + 1);
    if (p.at == a.n || a.p[p.at] != '{') /* sound, perhaps. No dialect finds anything in it */
        return;
    for (; p.at < a.n; p.at = edge_json_skip_blanks(a.p, a.n, p.at + 1))
        pass_token(o, &p);
    replace(o, (struct edge_span){a.n, a.n}, "");
}

/* ---- for the meter ---- */

/* Counts a text piece by piece, unless it has a data URL before its first NUL. Each piece is counted
 * behind the end of the one before, and that end is taken off again. */
static void count_text(struct outline *o, struct edge_meter *meter, size_t at, size_t end)
{
    struct edge_meter all = {0}, twice = {0};
    char carry[CARRY_BYTES];
    size_t carried = 0;
    bool may_be_url = true;
    while (at < end) {
        const struct proto_str text = edge_json_str(decode(o, &at, end));
        const size_t n = carried + text.n;
        if (text.n == 0) /* is_valid_text has decoded the same pieces, so none should fail. */
            break;
        memcpy(o->piece, carry, carried);
        memcpy(o->piece + carried, text.p, text.n + 1);
        if (may_be_url && strstr(o->piece, ";base64,") != NULL)
            return;
        may_be_url = may_be_url && strlen(o->piece) == n;
        edge_meter_text(&all, o->piece, n);
        edge_meter_text(&twice, o->piece, carried);
        carried = MIN(n, sizeof carry);
        memcpy(carry, o->piece + n - carried, carried);
    }
    meter->text_bytes += all.text_bytes - twice.text_bytes;
    meter->plain_bytes += all.plain_bytes - twice.plain_bytes;
    meter->odd_bytes += all.odd_bytes - twice.odd_bytes;
    meter->words += all.words - twice.words;
}

static bool count_stub(struct edge_meter *meter, yyjson_val *value)
{
    struct outline *o = (struct outline *)meter->outline;
    const char *stub = yyjson_get_str(value);
    char *rest;
    if (stub == NULL || strncmp(stub, o->mark, sizeof o->mark - 1) != 0)
        return false;
    const size_t at = strtoul(stub + sizeof o->mark - 1, &rest, 10);
    count_text(o, meter, at, strtoul(rest, NULL, 10));
    return true;
}

/* ---- the whole ---- */

static struct outline *outline_new(struct proto_str answer)
{
    uint8_t mark[MARK_BYTES];
    struct outline *o = calloc(1, sizeof *o);
    if (o == NULL)
        return NULL;
    o->is = (struct edge_outline){answer, count_stub};
    base_random(mark, sizeof mark);
    struct proto_text t = proto_text_over(o->mark, sizeof o->mark);
    proto_text_hex(&t, mark, sizeof mark);
    write_outline(o);
    return o;
}

void edge_outline_meter(const struct edge_dialect *dialect, const struct edge_call *call,
                        struct edge_meter *meter, struct proto_str answer)
{
    /* A transcript may be subtitles, and is then searched for its times. */
    struct outline *o = NULL;
    if (answer.n >= EDGE_OUTLINE_BYTES && dialect->upload != EDGE_UPLOAD_RECORDING)
        o = outline_new(answer);
    meter->outline = o != NULL && !o->failed ? &o->is : NULL;
    const struct proto_str text = meter->outline != NULL ? edge_buf_str(&o->text) : answer;
    dialect->answer(call, meter, text.n > 0 ? text.p : "", text.n);
    meter->outline = NULL;
    if (o != NULL)
        base_buf_close(&o->text);
    free(o);
}
