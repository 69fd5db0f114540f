/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/rates.h"

#include "ledger/core/limit.h"
#include "proto/base/buf.h"
#include "proto/message/release_reason.h"
#include "proto/rules/budget.h"
#include "proto/rules/rate_limit.h"

#include <search.h>
#include <stdlib.h>

#define MINUTE_US INT64_C(60000000)

/* Whose calls a tally counts. Compared byte by byte. */
struct whose {
    struct proto_uuid org;
    struct proto_hash customer; /* SHA-256 of the name; none in other scopes */
    uint32_t subject;
    uint8_t scope;
    uint8_t each; /* 1: one customer under the limit `*`, or one member under either limit */
    uint8_t pad[2];
};

struct values {
    uint32_t rpm, tpm, parallel;
    uint32_t inherits; /* see proto/rules/rate_limit.h */
};

struct tally {
    struct whose of;
    bool live;
    struct values own;
    uint32_t max_rpm, max_tpm, max_parallel; /* the operator's, for an org */
    uint32_t life; /* how often the limit was made; of `each`: the life that it has counted in */
    struct base_buf calls; /* the int64_t times of the calls of the last minute */
};

/* One call in one tally. */
struct place {
    struct proto_uuid hold;
    int64_t clock_us;
    struct tally *tally;
};

static int compare(const void *a, const void *b)
{
    return memcmp(a, b, sizeof(struct whose));
}

/* NULL: there is none, or no memory to make it. */
static struct tally *get(struct replay_rates *r, const struct whose *of, bool make)
{
    struct tally **found = tfind(of, &r->tree, compare);
    if (found || !make)
        return found ? *found : NULL;
    struct tally *e = calloc(1, sizeof *e);
    if (e)
        e->of = *of;
    if (e && tsearch(e, &r->tree, compare))
        return e;
    free(e);
    r->no_memory = true;
    return NULL;
}

static void free_tally(void *tally)
{
    struct tally *e = tally;
    base_buf_close(&e->calls);
    free(e);
}

void replay_rates_close(struct replay_rates *r)
{
    tdestroy(r->tree, free_tally);
    r->tree = NULL;
    base_buf_close(&r->places);
}

static struct whose whose(const struct proto_uuid *org, unsigned scope, uint32_t subject,
                          struct proto_str customer)
{
    struct whose of = {.org = *org, .subject = subject, .scope = (uint8_t)scope};
    if (customer.n > 0)
        proto_sha256_of(customer.p, customer.n, &of.customer);
    return of;
}

/* ---- the limits ---- */

PROTO_DEFINE_MERGE(limit_put)

static bool has_bit(uint32_t inherits, unsigned value)
{
    return inherits >> value & 1;
}

/* Returns the values that the limit inherits after the command. */
static uint32_t inherits_after(const struct replay_rates *r, const struct tally *e,
                               const struct proto_limit_put *v)
{
    const bool has_level = !r->machine || core_machine_level(r->machine) >= PROTO_LEVEL_INHERITS;
    if (!has_level || !proto_limit_can_inherit(v->scope, v->selector))
        return 0;
    uint32_t inherits = e->live ? e->own.inherits : PROTO_ALL_LIMIT_VALUES;
#define X(number, name)                                                                            \
    if (proto_is_given(v->given, offsetof(struct proto_limit_put_nth, name)))                      \
        inherits &= ~(1u << (number));
    PROTO_LIMIT_VALUES(X)
#undef X
    return inherits | v->inherits;
}

/* `by_default` is the tally of the limit `*`, or NULL. */
static struct values in_force(struct values own, const struct tally *by_default)
{
    struct values inherited = {0};
    if (by_default && by_default->live)
        inherited = by_default->own;
    if (has_bit(own.inherits, PROTO_LIMIT_VALUE_rpm))
        own.rpm = inherited.rpm;
    if (has_bit(own.inherits, PROTO_LIMIT_VALUE_tpm))
        own.tpm = inherited.tpm;
    if (has_bit(own.inherits, PROTO_LIMIT_VALUE_parallel))
        own.parallel = inherited.parallel;
    return own;
}

static void put_limit(struct replay_rates *r, const struct proto_command *c)
{
    const struct proto_limit_put *v = &c->body.limit_put;
    const struct whose of = whose(&c->head.org, v->scope, v->subject, v->selector);
    if (v->models.n > 0)
        return;
    struct tally *e = get(r, &of, true);
    if (!e)
        return;
    if (!e->live && v->scope != PROTO_SCOPE_org) { /* an org's count outlives its limit */
        e->life++;
        base_buf_clear(&e->calls);
    }
    struct proto_limit_put now = {0};
    if (e->live)
        now = (struct proto_limit_put){
            .rpm = e->own.rpm, .tpm = e->own.tpm, .parallel = e->own.parallel};
    proto_limit_put_merge(&now, v);
    e->own = (struct values){now.rpm, now.tpm, now.parallel, inherits_after(r, e, v)};
    e->live = true;
}

static void delete_limit(struct replay_rates *r, const struct proto_command *c)
{
    const struct proto_limit_delete *v = &c->body.limit_delete;
    const struct whose of = whose(&c->head.org, v->scope, v->subject, v->selector);
    struct tally *e = get(r, &of, false);
    if (e && v->models.n == 0)
        e->live = false;
}

PROTO_DEFINE_MERGE(org_set)

static void set_org(struct replay_rates *r, const struct proto_command *c)
{
    const struct proto_org_set *v = &c->body.org_set; /* org_create has the same fields */
    const struct whose of = whose(&c->head.org, PROTO_SCOPE_org, 0, (struct proto_str){0});
    struct tally *e = get(r, &of, true);
    if (!e)
        return;
    struct proto_org_set now = {
        .max_rpm = e->max_rpm, .max_tpm = e->max_tpm, .max_parallel = e->max_parallel};
    proto_org_set_merge(&now, v);
    e->max_rpm = now.max_rpm;
    e->max_tpm = now.max_tpm;
    e->max_parallel = now.max_parallel;
}

void replay_rates_carry(struct replay_rates *r, struct core_machine *m, const struct proto_uuid *id,
                        struct core_org *org)
{
    struct whose of = whose(id, PROTO_SCOPE_org, 0, (struct proto_str){0});
    struct tally *e = get(r, &of, true);
    if (!e)
        return;
    e->max_rpm = org->max_rpm;
    e->max_tpm = org->max_tpm;
    e->max_parallel = org->max_parallel;
    for (uint32_t i = 0; i < org->limits; i++) {
        const struct core_limit_subject *s;
        const struct core_limit *limit = core_limit_numbered(m, id, org, i + 1, &s);
        if (!limit || s->selector_n > sizeof s->selector)
            continue;
        of = whose(id, s->scope, s->subject, core_str(s->selector, s->selector_n));
        e = get(r, &of, true);
        if (!e)
            return;
        e->live = true;
        e->own = (struct values){limit->rpm, limit->tpm, limit->parallel, limit->inherits};
    }
}

/* ---- the calls ---- */

static void note_place(struct replay_rates *r, struct tally *e)
{
    const struct place place = {r->hold, r->clock_us, e};
    struct base_buf *places = &r->places;
    while (base_buf_len(places) > 0 &&
           ((struct place *)base_buf_at(places))->clock_us < r->clock_us - MINUTE_US)
        base_buf_take(places, sizeof place);
    if (base_buf_grow(places, 2 * (base_buf_len(places) + sizeof place)) != 0 ||
        base_buf_add(places, &place, sizeof place) != 0)
        r->no_memory = true;
}

/* Removes one call with this time, unless the tally has begun again since. */
static void uncount(struct replay_rates *r, struct tally *e, int64_t clock_us)
{
    int64_t *times = (int64_t *)base_buf_at(&e->calls);
    const size_t n = base_buf_len(&e->calls) / sizeof *times;
    r->calls--;
    for (size_t i = n; i-- > 0;) {
        if (times[i] != clock_us)
            continue;
        memmove(&times[i], &times[i + 1], (n - i - 1) * sizeof *times);
        e->calls.end -= sizeof *times;
        return;
    }
}

/* The places of one hold are next to each other, and usually near the end. */
static void return_places(struct replay_rates *r, const struct proto_uuid *hold)
{
    const struct place *places = (const struct place *)base_buf_at(&r->places);
    size_t i = base_buf_len(&r->places) / sizeof *places;
    while (i > 0 && !proto_uuid_eq(&places[i - 1].hold, hold))
        i--;
    for (; i > 0 && proto_uuid_eq(&places[i - 1].hold, hold); i--)
        uncount(r, places[i - 1].tally, places[i - 1].clock_us);
}

static void count(struct replay_rates *r, struct tally *e, uint32_t rpm, uint64_t index)
{
    const size_t size = sizeof r->clock_us;
    struct base_buf *calls = &e->calls;
    while (base_buf_len(calls) > 0 && *(int64_t *)base_buf_at(calls) < r->clock_us - MINUTE_US)
        base_buf_take(calls, size);
    const uint32_t n = (uint32_t)(base_buf_len(calls) / size) + 1;
    /* With twice the room, the buffer seldom moves its bytes. */
    if (base_buf_grow(calls, 2 * size * n) != 0 || base_buf_add(calls, &r->clock_us, size) != 0) {
        r->no_memory = true;
        return;
    }
    note_place(r, e);
    r->calls++;
    if (rpm == 0 || r->passed || (uint64_t)n * r->most_of < (uint64_t)r->most * rpm)
        return;
    r->most = n;
    r->most_of = rpm;
    r->passed = n > rpm;
    r->index = index;
}

static void count_org(struct replay_rates *r, const struct whose *of, uint64_t index)
{
    struct tally *e = get(r, of, false);
    if (!e || !(e->live || (e->max_rpm | e->max_tpm | e->max_parallel) != 0))
        return;
    uint32_t rpm = e->live ? e->own.rpm : 0;
    if (rpm == 0 || (e->max_rpm != 0 && e->max_rpm < rpm))
        rpm = e->max_rpm;
    count(r, e, rpm, index);
}

/* The ledger counts no call under a limit whose values are all 0. */
static void count_under(struct replay_rates *r, struct tally *e, struct values limit,
                        uint64_t index)
{
    if ((limit.rpm | limit.tpm | limit.parallel) != 0)
        count(r, e, limit.rpm, index);
}

static bool count_one(struct replay_rates *r, const struct whose *of,
                      const struct tally *by_default, uint64_t index)
{
    struct tally *e = get(r, of, false);
    if (!e || !e->live)
        return false;
    count_under(r, e, in_force(e->own, by_default), index);
    return true;
}

/* A customer without a limit of its own has a count of its own under the limit `*`. */
static void count_customer(struct replay_rates *r, const struct proto_uuid *org,
                           struct proto_str customer, uint64_t index)
{
    const struct proto_str star = proto_str_of("*");
    struct whose of = whose(org, PROTO_SCOPE_customer, 0, customer);
    const struct whose all = whose(org, PROTO_SCOPE_customer, 0, star);
    const struct tally *limit = get(r, &all, false);
    if (!proto_str_eq(customer, star) && count_one(r, &of, limit, index))
        return;
    of.each = 1;
    struct tally *e = limit && limit->live ? get(r, &of, true) : NULL;
    if (!e)
        return;
    if (e->life != limit->life)
        base_buf_clear(&e->calls);
    e->life = limit->life;
    count_under(r, e, limit->own, index);
}

static void count_member(struct replay_rates *r, const struct proto_uuid *org, uint32_t member,
                         uint64_t index)
{
    struct whose of = whose(org, PROTO_SCOPE_member, member, (struct proto_str){0});
    const struct whose all = whose(org, PROTO_SCOPE_member, 0, proto_str_of("*"));
    const struct tally *by_default = get(r, &all, false);
    const struct tally *limit = get(r, &of, false);
    if (!limit || !limit->live)
        limit = by_default;
    of.each = 1;
    struct tally *e = limit && limit->live ? get(r, &of, true) : NULL;
    if (e)
        count_under(r, e, in_force(limit->own, by_default), index);
}

static void count_call(struct replay_rates *r, const struct proto_command *c,
                       const struct proto_reserved *v, uint64_t index)
{
    const struct proto_str none = {0};
    const struct whose org = whose(&v->org, PROTO_SCOPE_org, 0, none);
    const struct whose team = whose(&v->org, PROTO_SCOPE_team, v->team, none);
    const struct whose key = whose(&v->org, PROTO_SCOPE_key, v->key, none);
    r->hold = c->head.id;
    count_org(r, &org, index);
    (void)count_one(r, &team, NULL, index);
    (void)count_one(r, &key, NULL, index);
    const uint32_t member = r->machine ? core_machine_key_user(r->machine, &v->org, v->key) : 0;
    if (member != 0)
        count_member(r, &v->org, member, index);
    if (c->body.reserve.customer.n > 0)
        count_customer(r, &v->org, c->body.reserve.customer, index);
}

void replay_rates_result(struct replay_rates *r, uint64_t index, int64_t time_us,
                         const struct proto_command *c, const struct proto_result *result)
{
    if (time_us > r->time_us && r->time_us != 0) /* an operator can set the time back */
        r->clock_us += time_us - r->time_us;
    r->time_us = time_us;
    if (!c || result->code != PROTO_OK || (result->flags & PROTO_FLAG_DUPLICATE) != 0)
        return;
    switch (c->head.kind) {
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_set:
        set_org(r, c);
        break;
    case PROTO_CMD_limit_put:
        put_limit(r, c);
        break;
    case PROTO_CMD_limit_delete:
        delete_limit(r, c);
        break;
    case PROTO_CMD_reserve:
        if ((result->flags & PROTO_FLAG_REPLACES) == 0)
            count_call(r, c, &result->body.reserved, index);
        break;
    case PROTO_CMD_release:
        if ((c->body.release.reason & PROTO_RELEASE_UNSENT) != 0 &&
            (result->flags & PROTO_FLAG_LATE) == 0)
            return_places(r, &c->body.release.hold);
        break;
    default:
        break;
    }
}
