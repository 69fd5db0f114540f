/* SPDX-License-Identifier: Apache-2.0
 * A pace above 150 tokens a second needs two responses from the same organisation, or from two
 * organisations. Responses that arrive within a second, as from a cache, are ignored, and so is
 * text that arrives together with the first.
 *
 * The priority tier, unknown tiers and `speed: fast` have their own pace. It applies to calls that
 * ask for them, and to keys that the provider has served that way without being asked.
 */
#include "edge/cost/profile.h"

#include <string.h>
#include <sys/param.h>

enum {
    LENGTHS_KEPT = 4096,  /* answers that count for the usual length; then all classes are halved */
    PACE_LEAST_MS = 1000, /* a shorter time says little about the pace */
    PROSE_PER_1000_BYTES = 250, /* Tokens of English words, as most tokenizers count them. */
};

static bool known(const struct edge_profile *p)
{
    return p->reports >= PROFILE_REPORTS;
}

/* ---- the lengths ---- */

/* Classes 4k to 4k + 3 share the numbers from 2^k up to 2^(k+1). */
static unsigned class_of(int64_t tokens)
{
    if (tokens < 4)
        return (unsigned)tokens;
    unsigned power = 63U - (unsigned)__builtin_clzll((uint64_t)tokens);
    unsigned class = 4 * power + (unsigned)(tokens >> (power - 2) & 3);
    return class < PROFILE_LENGTHS ? class : PROFILE_LENGTHS - 1;
}

/* The largest number of its class. */
static int64_t top_of(unsigned class)
{
    if (class < 4)
        return class;
    return ((INT64_C(5) + class % 4) << (class / 4 - 2)) - 1;
}

static void add_length(struct edge_profile *p, int64_t tokens)
{
    p->lengths[class_of(tokens)]++;
    if (++p->n_lengths < LENGTHS_KEPT)
        return;
    p->n_lengths = 0;
    for (unsigned i = 0; i < PROFILE_LENGTHS; i++)
        p->n_lengths += p->lengths[i] /= 2;
}

int64_t edge_profile_usual(const struct edge_profile *p)
{
    uint32_t longer = 0;
    unsigned class = PROFILE_LENGTHS;
    if (p->n_lengths < PROFILE_REPORTS)
        return PROFILE_USUAL_ASSUMED;
    while (class > 0 && longer + p->lengths[class - 1] <= p->n_lengths / 20)
        longer += p->lengths[--class];
    return class > 0 ? top_of(class - 1) : 0;
}

/* ---- speeds ---- */

enum edge_speed edge_speed_asked(const struct edge_call *call)
{
    if (call->tier.unknown[0] != '\0' || call->speed_bytes > 0)
        return EDGE_SPEED_OTHER;
    return call->priority ? EDGE_SPEED_PRIORITY : EDGE_SPEED_STANDARD;
}

enum edge_speed edge_speed_reported(const struct edge_usage *u)
{
    const bool has_speed = u->speed[0] != '\0' && strcmp(u->speed, "standard") != 0;
    if (u->tier.unknown[0] != '\0' || has_speed)
        return EDGE_SPEED_OTHER;
    return u->tier.class == PROTO_CLASS_priority ? EDGE_SPEED_PRIORITY : EDGE_SPEED_STANDARD;
}

/* Returns the caller's place, or else a free one, or else the last one. */
static unsigned upgrade_of(const struct edge_profile_most *most, uint64_t caller)
{
    unsigned i = 0;
    while (i < PROFILE_UPGRADES - 1 && most->upgrades[i].speed != EDGE_SPEED_STANDARD &&
           most->upgrades[i].caller != caller)
        i++;
    return i;
}

static void learn_upgrade(struct edge_profile_most *most, const struct edge_profile_answer *a)
{
    struct edge_upgrade *e = &most->upgrades[upgrade_of(most, a->whose.caller)];
    if (a->speed > a->whose.speed)
        *e = (struct edge_upgrade){a->whose.caller, MAX(e->speed, a->speed)};
}

/* A caller that has got a higher speed without asking may get it again. */
static enum edge_speed likely_speed(const struct edge_profile *p, struct edge_whose whose)
{
    const enum edge_speed now = p->most.upgrades[upgrade_of(&p->most, whose.caller)].speed;
    const enum edge_speed before = p->before.upgrades[upgrade_of(&p->before, whose.caller)].speed;
    const enum edge_speed least =
        whose.priority_by_default ? EDGE_SPEED_PRIORITY : EDGE_SPEED_STANDARD;
    return MAX(MAX(whose.speed, least), MAX(now, before));
}

/* ---- ratio and pace ---- */

static int64_t pace_of(int64_t tokens, uint64_t ms)
{
    return (tokens * 1000 + (int64_t)ms - 1) / (int64_t)ms;
}

/* Returns the tokens of the text. Reported reasoning is in it only if the text is long enough, and
 * either marks its thinking or has more words than the answer has tokens. Marked thinking that is
 * too short for its tokens is a summary, and counts like the answer. */
static int64_t shown_of(const struct edge_profile_answer *a)
{
    const int64_t answer = MAX(a->tokens - a->hidden, 0);
    const int64_t answer_bytes = a->text_bytes - a->thought_bytes;
    const bool has_thinking = a->thought_bytes > 0 || a->words > answer;
    const bool is_summary = a->thought_bytes > 0 && a->hidden > a->thought_bytes / 2;
    if (!has_thinking || a->tokens > a->text_bytes / 2)
        return answer;
    if (is_summary && answer_bytes > 0)
        return (int64_t)((__int128)answer * a->text_bytes / answer_bytes);
    return a->tokens;
}

/* A relay that keeps back a stream's head then passes on all thinking that was shown until then. */
static int64_t after_burst(const struct edge_profile_answer *a, int64_t shown)
{
    if (a->burst_bytes == 0)
        return shown;
    return shown - (int64_t)((__int128)shown * a->burst_bytes / a->text_bytes);
}

static void learn_unseen(struct edge_profile_most *most, const struct edge_profile_answer *a,
                         int64_t shown)
{
    int64_t unseen = a->tokens - shown;
    if (unseen <= 0 || a->text_ms < PACE_LEAST_MS || a->silent_ms == 0)
        return;
    int64_t as_text = shown * (int64_t)a->silent_ms / (int64_t)a->text_ms + 1;
    int64_t percent = (unseen * 100 + as_text - 1) / as_text;
    most->unseen_percent = MAX(most->unseen_percent, MIN(percent, PROFILE_PERCENT_MAX));
}

/* An org without a place takes that of the slowest one, if its answer was faster. */
static void learn_pace(struct edge_org_pace *paces, uint64_t org, int64_t pace)
{
    struct edge_org_pace *e = paces;
    for (unsigned i = 1; i < PROFILE_ORGS && e->org != org; i++)
        if (paces[i].org == org || paces[i].highest < e->highest)
            e = &paces[i];
    if (e->org == org)
        *e = (struct edge_org_pace){org, MAX(e->highest, pace),
                                    MAX(e->second, MIN(e->highest, pace))};
    else if (pace > e->highest)
        *e = (struct edge_org_pace){org, pace, 0};
}

/* So one odd answer does not count for ever. */
static void count_report(struct edge_profile *p)
{
    if (++p->reports < 2 * PROFILE_SPAN)
        return;
    p->reports = PROFILE_SPAN;
    p->before = p->most;
    p->most = (struct edge_profile_most){0};
}

void edge_profile_learn(struct edge_profile *p, const struct edge_profile_answer *a)
{
    int64_t shown = shown_of(a);
    struct edge_profile_most *most = &p->most;
    add_length(p, a->tokens);
    /* A token of text has at least one byte. So far more tokens than bytes were not all shown. */
    if (a->hidden > 0 || shown > a->text_bytes + PROFILE_MARKS)
        p->hides = true;
    bool tells_ratio = shown >= PROFILE_LONG && a->text_bytes > 0;
    if (tells_ratio)
        count_report(p);
    learn_upgrade(most, a);
    if (a->ms >= PACE_LEAST_MS) { /* A quicker answer may have come from a cache. */
        const enum edge_speed speed = MAX(a->whose.speed, a->speed);
        int64_t pace = pace_of(a->tokens, a->ms);
        if (a->text_ms >= PACE_LEAST_MS)
            pace = MAX(pace, pace_of(after_burst(a, shown), a->text_ms));
        learn_pace(most->paces[speed], a->whose.org, pace);
        if (tells_ratio)
            most->timed[speed]++;
    }
    learn_unseen(most, a, shown);
    if (tells_ratio)
        most->per_1000_bytes =
            MAX(most->per_1000_bytes,
                ((shown - PROFILE_MARKS) * 1000 + a->text_bytes - 1) / a->text_bytes);
}

/* A quarter more than the highest ratio that was seen; twice as much while there are few reports. */
static int64_t ratio_of(const struct edge_profile *p)
{
    int64_t most = MAX(p->most.per_1000_bytes, p->before.per_1000_bytes);
    if (p->reports < PROFILE_REPORTS_FEW)
        return 0;
    return most + most / (known(p) ? 4 : 1);
}

static int64_t tokens_of(int64_t text_bytes, int64_t plain_bytes, int64_t ratio, int64_t marks)
{
    int64_t tokens = plain_bytes / 1000 * ratio + (plain_bytes % 1000 * ratio + 999) / 1000 +
                     (text_bytes - plain_bytes) + marks;
    return tokens < text_bytes ? tokens : text_bytes; /* a token has at least a byte */
}

int64_t edge_profile_tokens_more(const struct edge_profile *p, int64_t text_bytes,
                                 int64_t plain_bytes)
{
    int64_t ratio = ratio_of(p);
    return tokens_of(text_bytes, plain_bytes, ratio > 0 ? ratio : 500, 0);
}

/* A few tokens are apart from the ratio: an answer has marks that are not text. */
int64_t edge_profile_tokens(const struct edge_profile *p, int64_t text_bytes, int64_t plain_bytes)
{
    int64_t ratio = ratio_of(p);
    return ratio > 0 ? tokens_of(text_bytes, plain_bytes, ratio, PROFILE_MARKS)
                     : tokens_of(text_bytes, plain_bytes, 500, 0);
}

int64_t edge_profile_tokens_at_most(const struct edge_profile *p, int64_t text_bytes,
                                    int64_t plain_bytes)
{
    return ratio_of(p) > 0 ? edge_profile_tokens(p, text_bytes, plain_bytes) : text_bytes;
}

bool edge_profile_knows_text(const struct edge_profile *p)
{
    return ratio_of(p) > 0;
}

/* One answer may have come from a cache, and one org may have such a cache. So a pace that nothing
 * confirms counts only up to the assumed one. */
static int64_t believed_pace(const struct edge_org_pace *paces, uint64_t org)
{
    int64_t highest = 0, confirmed = 0;
    for (const struct edge_org_pace *e = paces; e < paces + PROFILE_ORGS && e->highest > 0; e++) {
        confirmed = MAX(confirmed, MIN(highest, e->highest));
        highest = MAX(highest, e->highest);
        if (e->org == org)
            confirmed = MAX(confirmed, e->second);
    }
    return MAX(confirmed, MIN(highest, PROFILE_PACE_ASSUMED));
}

/* A speed that calls ask for never becomes known, because a provider need not grant it. */
static uint32_t timed_answers(const struct edge_profile *p, struct edge_whose whose)
{
    if (whose.speed != EDGE_SPEED_STANDARD)
        return 0;
    const enum edge_speed likely = likely_speed(p, whose);
    return p->most.timed[likely] + p->before.timed[likely];
}

int64_t edge_profile_pace(const struct edge_profile *p, struct edge_whose whose)
{
    const enum edge_speed likely = likely_speed(p, whose);
    int64_t pace = timed_answers(p, whose) >= PROFILE_REPORTS ? 1 : PROFILE_PACE_ASSUMED;
    for (unsigned speed = EDGE_SPEED_STANDARD; speed <= likely; speed++) {
        const int64_t now = believed_pace(p->most.paces[speed], whose.org);
        const int64_t before = believed_pace(p->before.paces[speed], whose.org);
        pace = MAX(pace, MAX(now, before));
    }
    return pace;
}

/* Returns the pace of any org's fastest answer, confirmed or not. */
static int64_t fastest_seen(const struct edge_profile *p, enum edge_speed likely)
{
    int64_t pace = 0;
    for (unsigned speed = EDGE_SPEED_STANDARD; speed <= likely; speed++)
        for (unsigned i = 0; i < PROFILE_ORGS; i++)
            pace =
                MAX(pace, MAX(p->most.paces[speed][i].highest, p->before.paces[speed][i].highest));
    return pace;
}

/* Many cheap models are slow. A few answers show that, long before the route is known. */
int64_t edge_profile_top_pace(const struct edge_profile *p, struct edge_whose whose)
{
    const int64_t pace = edge_profile_pace(p, whose);
    const uint32_t timed = timed_answers(p, whose);
    if (whose.token_nanos <= 0 || timed >= PROFILE_REPORTS)
        return pace;
    int64_t assumed = MIN(PROFILE_RATE_NANOS / whose.token_nanos, PROFILE_PACE_CHEAP);
    if (timed >= PROFILE_REPORTS_FEW) {
        const int64_t fastest = fastest_seen(p, likely_speed(p, whose));
        assumed = MIN(assumed, fastest);
    }
    return MAX(pace, assumed);
}

/* In this and the next function, a new route's first answers count only where they exceed what was
 * assumed. A margin on top of them would make the estimates of all running streams jump. */
int64_t edge_profile_tokens_written(const struct edge_profile *p, int64_t text_bytes,
                                    int64_t plain_bytes)
{
    const int64_t most = MAX(p->most.per_1000_bytes, p->before.per_1000_bytes);
    const int64_t ratio = known(p) ? ratio_of(p) : MAX(most, PROSE_PER_1000_BYTES);
    return tokens_of(text_bytes, plain_bytes, ratio, 0);
}

int64_t edge_profile_unseen(const struct edge_profile *p, uint64_t ms, int64_t text_pace)
{
    const int64_t most = MAX(p->most.unseen_percent, p->before.unseen_percent);
    const int64_t percent = known(p) ? MAX(most, 100) * 5 / 4 : MAX(most, 125);
    if (text_pace > 0 && !known(p))
        text_pace = MAX(text_pace, PROFILE_PACE_SLOWEST);
    return (int64_t)ms * text_pace / 1000 * percent / 100;
}
