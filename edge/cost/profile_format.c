/* SPDX-License-Identifier: Apache-2.0
 * One list of fields serves both directions: each code_ function writes the value that it gets, or
 * reads one, and returns the value.
 */
#include "edge/cost/profile_format.h"

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#include <errno.h>
#include <sys/param.h>

enum {
    NUMBER_BYTES = 8,
    FIGURE_MAX = 1000000000, /* Of a pace or a ratio. No product of such figures overflows. */
    COUNT_MAX = 1 << 24,     /* Of answers. */
};

static const char magic[NUMBER_BYTES + 1] = "HFPROFIL";

struct coder {
    struct base_buf *out; /* NULL: the coder reads. */
    const char *at, *end;
    int error;
    struct edge_profile_clock now;
};

static void code_bytes(struct coder *c, void *bytes, size_t n)
{
    if (c->error != 0)
        return;
    if (c->out != NULL) {
        c->error = base_buf_add(c->out, bytes, n);
    } else if ((size_t)(c->end - c->at) < n) {
        c->error = -EBADMSG;
    } else {
        memcpy(bytes, c->at, n);
        c->at += n;
    }
}

static uint64_t code_any(struct coder *c, uint64_t value)
{
    uint8_t bytes[NUMBER_BYTES];
    base_put_le(bytes, value, sizeof bytes);
    code_bytes(c, bytes, sizeof bytes);
    return base_get_le(bytes, sizeof bytes);
}

static int64_t code_number(struct coder *c, int64_t value, int64_t most)
{
    const uint64_t coded = code_any(c, (uint64_t)value);
    return (int64_t)MIN(coded, (uint64_t)most);
}

static uint32_t code_count(struct coder *c, uint32_t value)
{
    return (uint32_t)code_number(c, value, COUNT_MAX);
}

static bool code_flag(struct coder *c, bool value)
{
    return code_number(c, value, 1) == 1;
}

/* A time of the loop's clock, at most `span_ms` ahead. 0 stays 0, and a past time becomes 1. */
static uint64_t code_deadline(struct coder *c, uint64_t until_ms, int64_t span_ms)
{
    const int64_t now_ms = c->now.wall_us / 1000;
    int64_t wall_ms = 0;
    if (until_ms > 0)
        wall_ms = now_ms + MAX((int64_t)until_ms - (int64_t)c->now.loop_ms, 0);
    wall_ms = code_number(c, wall_ms, now_ms + span_ms);
    if (wall_ms == 0)
        return 0;
    return wall_ms > now_ms ? c->now.loop_ms + (uint64_t)(wall_ms - now_ms) : 1;
}

static void code_most(struct coder *c, struct edge_profile_most *most)
{
    most->per_1000_bytes = code_number(c, most->per_1000_bytes, FIGURE_MAX);
    most->unseen_percent = code_number(c, most->unseen_percent, PROFILE_PERCENT_MAX);
    for (unsigned speed = 0; speed < EDGE_SPEEDS; speed++) {
        most->timed[speed] = code_count(c, most->timed[speed]);
        for (unsigned i = 0; i < PROFILE_ORGS; i++) {
            struct edge_org_pace *e = &most->paces[speed][i];
            e->org = code_any(c, e->org);
            e->highest = code_number(c, e->highest, FIGURE_MAX);
            e->second = code_number(c, e->second, FIGURE_MAX);
        }
    }
    for (struct edge_upgrade *e = most->upgrades; e < most->upgrades + PROFILE_UPGRADES; e++) {
        e->caller = code_any(c, e->caller);
        e->speed = (enum edge_speed)code_number(c, e->speed, EDGE_SPEEDS - 1);
    }
}

static void code_habits(struct coder *c, struct edge_habits *h)
{
    h->excess = code_number(c, h->excess, EDGE_TOKENS_MAX);
    h->excess_until_ms = code_deadline(c, h->excess_until_ms, EDGE_HABITS_MS);
    for (unsigned i = 0; i < EDGE_HABITS_CALLERS; i++)
        h->callers[i] = code_any(c, h->callers[i]);
    h->next_caller = code_count(c, h->next_caller % EDGE_HABITS_CALLERS);
}

static void code_tier(struct coder *c, struct edge_default_tier *tier)
{
    tier->until_ms = code_deadline(c, tier->until_ms, EDGE_TIER_KEPT_MS);
    tier->standard_from_ms = code_deadline(c, tier->standard_from_ms, EDGE_TIER_RUN_MS);
    tier->standard_answers = code_count(c, tier->standard_answers);
}

static void code_row(struct coder *c, struct edge_profile_row *row)
{
    struct edge_profile *p = &row->profile;
    row->owner = code_any(c, row->owner);
    const int64_t name_bytes = code_number(c, (int64_t)strlen(row->model), PROTO_NAME_MAX);
    code_bytes(c, row->model, (size_t)name_bytes);
    row->saved_us = code_number(c, row->saved_us, INT64_MAX / 2);
    p->reports = code_count(c, p->reports);
    p->hides = code_flag(c, p->hides);
    p->host_named = code_flag(c, p->host_named);
    p->host_cancelled = code_flag(c, p->host_cancelled);
    p->had_priority = code_flag(c, p->had_priority);
    code_most(c, &p->most);
    code_most(c, &p->before);
    p->n_lengths = 0;
    for (unsigned i = 0; i < PROFILE_LENGTHS; i++) {
        p->lengths[i] = code_count(c, p->lengths[i]);
        p->n_lengths += p->lengths[i];
    }
    code_habits(c, &p->habits);
    code_tier(c, &p->default_tier);
}

static bool is_recent(const struct edge_profile_row *row, struct edge_profile_clock now)
{
    const int64_t day_us = INT64_C(86400) * 1000000;
    return row->saved_us > now.wall_us - PROFILE_FORMAT_DAYS * day_us;
}

int edge_profile_encode(struct edge_profile_table *t, struct edge_profile_clock now,
                        struct base_buf *out)
{
    struct coder c = {.out = out, .now = now};
    struct edge_profile_row row;
    struct proto_hash sum;
    c.error = base_buf_add(out, magic, NUMBER_BYTES);
    (void)code_any(&c, PROFILE_FORMAT);
    for (unsigned i = 0; edge_profile_table_export(t, i, now.wall_us, &row); i++)
        if (is_recent(&row, now))
            code_row(&c, &row);
    if (c.error != 0)
        return c.error;
    proto_sha256_of(base_buf_at(out), base_buf_len(out), &sum);
    return base_buf_add(out, sum.b, sizeof sum.b);
}

/* The sum is checked first, so that a damaged format number does not pass for a newer one. */
enum edge_profile_decoding edge_profile_decode(struct edge_profile_table *t, const char *bytes,
                                               size_t n, struct edge_profile_clock now)
{
    struct proto_hash sum;
    if (n < 2 * (size_t)NUMBER_BYTES + sizeof sum.b || memcmp(bytes, magic, NUMBER_BYTES) != 0)
        return EDGE_PROFILES_DAMAGED;
    struct coder c = {.at = bytes + NUMBER_BYTES, .end = bytes + n - sizeof sum.b, .now = now};
    proto_sha256_of(bytes, n - sizeof sum.b, &sum);
    if (memcmp(sum.b, c.end, sizeof sum.b) != 0)
        return EDGE_PROFILES_DAMAGED;
    if (code_any(&c, 0) > PROFILE_FORMAT)
        return EDGE_PROFILES_NEWER;
    while (c.at < c.end) {
        struct edge_profile_row row = {0};
        code_row(&c, &row);
        if (c.error != 0)
            return EDGE_PROFILES_DAMAGED;
        if (is_recent(&row, now))
            edge_profile_table_import(t, &row);
    }
    return EDGE_PROFILES_READ;
}
