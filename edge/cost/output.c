/* SPDX-License-Identifier: Apache-2.0
 * Letters and spaces count at 1.25 times the route's highest recent tokens per byte. Rare pairs of
 * letters count more, and a new route assumes up to one token per byte. Other bytes are a token
 * each.
 *
 * Time without text counts at 1.25 times the pace of the text that follows, or otherwise at the
 * route's pace, as does time in which the client did not read. An estimate adds two seconds at the
 * response's pace for the provider to stop.
 */
#include "edge/cost/output.h"

#include "edge/dialect/usage.h"

#include <sys/param.h>

enum { PACE_MAX = 1000000000 }; /* so that no product overflows */

void edge_output_begin(struct edge_output *o, const struct edge_profile *profile,
                       struct edge_whose whose, uint64_t now_ms)
{
    *o = (struct edge_output){.profile = profile,
                              .route_pace = edge_profile_pace(profile, whose),
                              .top_pace = edge_profile_top_pace(profile, whose),
                              .sent_ms = now_ms};
}

void edge_output_head(struct edge_output *o, int status, uint64_t now_ms)
{
    if (o->awaits_head && status < 300)
        o->head_ms = now_ms;
    o->awaits_head = false;
}

/* The time since the last text, if the provider may have worked in it. */
static uint64_t pause_ms(const struct edge_output *o, uint64_t now_ms)
{
    if (o->first_text_ms == 0)
        return o->awaits_head ? 0 : now_ms - MAX(o->sent_ms, o->head_ms);
    uint64_t ms = now_ms - o->text_ms;
    return o->behind || o->thinks || ms > OUTPUT_SILENT_MS ? ms : 0;
}

/* Text before this time says nothing about the pace. */
static void begin_window(struct edge_output *o, uint64_t now_ms)
{
    o->window_ms = now_ms;
    o->window_bytes = o->text_bytes;
    o->window_plain = o->plain_bytes;
    o->window_words = o->words;
    o->window_odd = o->odd_bytes;
    o->window_thought = o->thought_bytes;
}

/* Tokens of the text since then. */
static int64_t tokens_since(const struct edge_output *o, int64_t text_bytes, int64_t plain_bytes,
                            int64_t words)
{
    text_bytes = o->text_bytes - text_bytes;
    plain_bytes = o->plain_bytes - plain_bytes;
    return MAX(edge_profile_tokens_more(o->profile, text_bytes, plain_bytes),
               edge_output_least(text_bytes, plain_bytes, o->words - words));
}

/* A client can ask for a language or a jumble of letters that its route has never seen. Most unusual
 * pairs of letters begin a token, so they show that the learnt ratio does not apply. */
static int64_t tokens_by_letters(int64_t text_bytes, int64_t plain_bytes, int64_t odd_bytes)
{
    return text_bytes - plain_bytes + plain_bytes / 5 + odd_bytes * 2 / 3;
}

static int64_t written_in_window(const struct edge_output *o)
{
    const int64_t text = o->text_bytes - o->window_bytes, plain = o->plain_bytes - o->window_plain;
    const int64_t by_ratio = edge_profile_tokens_written(o->profile, text, plain);
    const int64_t by_letters = tokens_by_letters(text, plain, o->odd_bytes - o->window_odd);
    const int64_t by_words = edge_output_least(text, plain, o->words - o->window_words);
    return MAX(by_ratio, MAX(by_letters, by_words));
}

static void measure(struct edge_output *o, bool has_paused, uint64_t now_ms)
{
    uint64_t ms = now_ms - o->window_ms;
    if (ms < OUTPUT_WINDOW_MS)
        return;
    int64_t tokens = tokens_since(o, o->window_bytes, o->window_plain, o->window_words);
    int64_t pace = tokens * 1000 / (int64_t)ms + 1;
    if (o->thought_bytes > o->window_thought) {
        o->thought_pace = MAX(o->thought_pace, pace);
    } else {
        o->pace = MAX(o->pace, pace);
        if (!has_paused) {
            o->written_tokens += written_in_window(o);
            o->written_ms += (int64_t)ms;
        }
    }
    begin_window(o, now_ms);
}

void edge_output_text(struct edge_output *o, int64_t text_bytes, int64_t plain_bytes,
                      uint64_t now_ms)
{
    if (text_bytes <= o->text_bytes)
        return;
    const uint64_t paused_ms = pause_ms(o, now_ms);
    *(o->behind ? &o->behind_ms : &o->silent_ms) += paused_ms;
    o->texts++;
    o->text_bytes = text_bytes;
    o->plain_bytes = plain_bytes;
    if (o->first_text_ms == 0 || o->behind)
        begin_window(o, now_ms);
    if (o->first_text_ms == 0)
        o->first_text_ms = now_ms;
    if (now_ms - o->first_text_ms < OUTPUT_BURST_MS)
        o->burst_bytes = text_bytes;
    o->text_ms = now_ms;
    o->behind = false;
    measure(o, paused_ms > 0, now_ms);
}

void edge_output_meter(struct edge_output *o, const struct edge_meter *meter, uint64_t now_ms)
{
    const int64_t thought = meter->thought_bytes - o->thought_bytes;
    const bool answers = meter->text_bytes - o->text_bytes > thought;
    o->words = meter->words;
    o->odd_bytes = meter->odd_bytes;
    o->thought_bytes = meter->thought_bytes;
    if (thought > 0)
        o->thinks = true;
    edge_output_text(o, meter->text_bytes, meter->plain_bytes, now_ms);
    if (answers && o->others == 0) /* Of several answers, another one may still think. */
        o->thinks = false;
}

/* The route has learnt its paces from calls for one answer. Returns the pace of all answers. */
static int64_t of_all(const struct edge_output *o, int64_t each)
{
    int64_t pace;
    bool fits = !__builtin_mul_overflow(each, 1 + o->others, &pace);
    return fits && pace < PACE_MAX ? pace : PACE_MAX;
}

static int64_t at_pace(int64_t pace, uint64_t ms)
{
    return ((int64_t)ms * pace + 999) / 1000;
}

/* It is the average, because a delayed event makes the next window look fast. 0: not known. */
static int64_t writing_pace(const struct edge_output *o)
{
    return o->written_ms > 0 ? o->written_tokens * 1000 / o->written_ms + 1 : 0;
}

/* From here on, `assumed` is o->route_pace or o->top_pace. */

/* Silence counts by the pace of the answer's text, as soon as that shows one. What a slow client
 * keeps us from reading counts by the route's: the client decides at which pace its text comes. */
static int64_t by_time(const struct edge_output *o, int64_t assumed, uint64_t now_ms)
{
    uint64_t silent_ms = o->silent_ms, behind_ms = o->behind_ms;
    int64_t pace = of_all(o, assumed);
    *(o->behind ? &behind_ms : &silent_ms) += pause_ms(o, now_ms);
    int64_t most = at_pace(pace, silent_ms);
    /* Of several answers, some may think while others write. */
    int64_t likely =
        o->others > 0 ? 0 : edge_profile_unseen(o->profile, silent_ms, writing_pace(o));
    return at_pace(pace, behind_ms) + (likely > 0 && likely < most ? likely : most);
}

/* Returns what the time adds to a text of so many tokens. Its reasoning was made in that time. */
static int64_t unseen(const struct edge_output *o, int64_t text, int64_t assumed, uint64_t now_ms)
{
    int64_t thought = 0;
    if (o->thought_bytes > 0)
        thought = (int64_t)((__int128)text * o->thought_bytes / o->text_bytes);
    return MAX(by_time(o, assumed, now_ms) - thought, 0);
}

static int64_t before_head(const struct edge_output *o, int64_t assumed, uint64_t now_ms)
{
    const uint64_t until_ms = o->awaits_head ? now_ms : MAX(o->head_ms, o->sent_ms);
    return at_pace(of_all(o, assumed), until_ms - o->sent_ms);
}

int64_t edge_output_before_head(const struct edge_output *o, uint64_t now_ms)
{
    return before_head(o, o->route_pace, now_ms);
}

static int64_t with_time(const struct edge_output *o, int64_t text, int64_t assumed,
                         uint64_t now_ms)
{
    return text + unseen(o, text, assumed, now_ms) + before_head(o, assumed, now_ms);
}

static int64_t text_tokens(const struct edge_output *o)
{
    int64_t tokens = edge_profile_tokens(o->profile, o->text_bytes, o->plain_bytes);
    if (edge_profile_knows_text(o->profile))
        tokens = MAX(tokens, tokens_by_letters(o->text_bytes, o->plain_bytes, o->odd_bytes));
    return MAX(tokens, edge_output_least(o->text_bytes, o->plain_bytes, o->words));
}

int64_t edge_output_tokens(const struct edge_output *o, uint64_t now_ms)
{
    return with_time(o, text_tokens(o), o->top_pace, now_ms);
}

int64_t edge_output_likely(const struct edge_output *o, uint64_t now_ms)
{
    enum { TOKEN_BYTES = 4, SIGN_BYTES = 2 }; /* of plain text, and of other text */
    const int64_t by_bytes =
        o->plain_bytes / TOKEN_BYTES + (o->text_bytes - o->plain_bytes) / SIGN_BYTES;
    return with_time(o, MAX(by_bytes, o->words), o->route_pace, now_ms);
}

static int64_t present_pace(const struct edge_output *o, int64_t assumed, uint64_t now_ms)
{
    int64_t most = of_all(o, assumed);
    if (o->thinks || (o->thought_bytes > 0 && o->pace == 0))
        return MAX(most, o->thought_pace);
    if (o->first_text_ms == 0 || pause_ms(o, now_ms) > 0)
        return most;
    if (o->pace > 0)
        return o->pace;
    /* No window is full yet. The first text counts, too, so this is rather too much. */
    int64_t ms = (int64_t)(now_ms - o->first_text_ms);
    int64_t pace = tokens_since(o, 0, 0, 0) * 1000 / (ms + 1) + 1;
    return ms >= OUTPUT_GLANCE_MS && pace < most ? pace : most;
}

int64_t edge_output_pace(const struct edge_output *o, uint64_t now_ms)
{
    return present_pace(o, o->top_pace, now_ms);
}

/* While the route is new, a token a byte would be four times the bill. Then the text's letters tell,
 * or its events: each has a token at least. A short text keeps its token a byte, as a margin for the
 * pace, of which it shows little. */
static int64_t at_most(const struct edge_output *o, int64_t assumed, uint64_t now_ms)
{
    enum { SHORT_BYTES = 1024 };
    int64_t text = text_tokens(o);
    if (!edge_profile_knows_text(o->profile))
        text = MAX(MAX(text + (o->odd_bytes + 1) / 2, o->texts),
                   o->text_bytes < SHORT_BYTES ? o->text_bytes : SHORT_BYTES);
    return with_time(o, text, assumed, now_ms) + OUTPUT_NOTICE_S * present_pace(o, assumed, now_ms);
}

int64_t edge_output_at_most(const struct edge_output *o, uint64_t now_ms)
{
    return at_most(o, o->route_pace, now_ms);
}

int64_t edge_output_when_cut(const struct edge_output *o, uint64_t now_ms)
{
    return at_most(o, o->top_pace, now_ms);
}

int64_t edge_output_beside_text(const struct edge_output *o, uint64_t now_ms)
{
    return o->profile->hides ? unseen(o, text_tokens(o), o->route_pace, now_ms) : 0;
}

bool edge_output_is_hidden(const struct edge_output *o, uint64_t now_ms)
{
    const int64_t text = text_tokens(o);
    return o->silent_ms + o->behind_ms + pause_ms(o, now_ms) > OUTPUT_SILENT_MS &&
           unseen(o, text, o->route_pace, now_ms) > text;
}
