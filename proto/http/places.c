/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/places.h"

#include "proto/base/hash.h"
#include "proto/base/random.h"
#include "proto/http/connection.h"

#include <arpa/inet.h>
#include <string.h>

enum { NETWORK_BYTES = 8 };

void http_places_init(struct http_places *p, size_t few)
{
    p->few = few;
    for (size_t i = 0; i < HTTP_CROWDS; i++) {
        TAILQ_INIT(&p->crowds[i]);
        TAILQ_INIT(&p->answered[i]);
        TAILQ_INIT(&p->unfinished[i]);
    }
    base_random(&p->secret, sizeof p->secret);
}

uint16_t http_places_crowd(const struct http_places *p, const char *address)
{
    uint8_t six[16];
    if (inet_pton(AF_INET6, address, six) == 1)
        return (uint16_t)(base_hash(p->secret, six, NETWORK_BYTES) % HTTP_CROWDS);
    return (uint16_t)(base_hash_text(p->secret, address) % HTTP_CROWDS);
}

void http_places_vouch(struct http_places *p, struct http_connection *c,
                       const struct proto_uuid *org)
{
    if (c->state == CONN_CLOSED) /* The client left while the handler was deciding. */
        return;
    http_places_forget(p, c);
    c->vouched = true;
    /* A UUID ends in random bytes. */
    c->org = (uint16_t)(org->b[14] << 8 | org->b[15]) % HTTP_CROWDS;
    p->of_org[c->org]++;
}

void http_places_forget(struct http_places *p, struct http_connection *c)
{
    if (c->vouched)
        p->of_org[c->org]--;
    c->vouched = false;
}

void http_places_enter(struct http_places *p, struct http_connection *c, uint64_t now_ms)
{
    if (c->vouched) {
        const bool is_answered = c->state == CONN_IDLE || c->state == CONN_LINGER;
        c->waits = is_answered ? &p->answered[c->org] : &p->unfinished[c->org];
    } else {
        c->waits = &p->crowds[c->crowd];
        p->sizes[c->crowd]++;
        p->strangers++;
    }
    c->waits_since_ms = now_ms;
    TAILQ_INSERT_TAIL(c->waits, c, waiting);
}

void http_places_leave(struct http_places *p, struct http_connection *c)
{
    if (c->waits == NULL)
        return;
    TAILQ_REMOVE(c->waits, c, waiting);
    if (c->waits == &p->crowds[c->crowd]) {
        p->sizes[c->crowd]--;
        p->strangers--;
    }
    c->waits = NULL;
}

static bool is_past_grace(const struct http_connection *c, uint64_t now_ms)
{
    return c != NULL && now_ms - c->waits_since_ms >= HTTP_GRACE_MS;
}

static bool has_few(const struct http_places *p, const struct http_connection *c)
{
    return p->of_org[c->org] <= p->few;
}

typedef bool closing_rule(const struct http_places *p, const struct http_connection *c,
                          uint64_t now_ms);

static bool may_close_answered(const struct http_places *p, const struct http_connection *c,
                               uint64_t now_ms)
{
    /* The end of an answer may still be queued when its connection becomes idle. */
    if (has_few(p, c) || http_transport_queued(&c->transport) > 0)
        return is_past_grace(c, now_ms);
    return true;
}

static bool may_close_unfinished(const struct http_places *p, const struct http_connection *c,
                                 uint64_t now_ms)
{
    return is_past_grace(c, now_ms) && (p->strangers == 0 || !has_few(p, c));
}

/* Of the oldest connection in each org's list, returns the largest org's that may be closed. */
static struct http_connection *first_of_orgs(const struct http_places *p,
                                             const struct http_waiting lists[HTTP_CROWDS],
                                             closing_rule *may_close, uint64_t now_ms)
{
    struct http_connection *first = NULL;
    for (size_t org = 0; org < HTTP_CROWDS; org++) {
        struct http_connection *c = TAILQ_FIRST(&lists[org]);
        if (c == NULL || !may_close(p, c, now_ms))
            continue;
        if (first == NULL || p->of_org[org] > p->of_org[first->org])
            first = c;
    }
    return first;
}

static struct http_connection *first_vouched(const struct http_places *p, uint64_t now_ms)
{
    struct http_connection *answered = first_of_orgs(p, p->answered, may_close_answered, now_ms);
    if (answered != NULL)
        return answered;
    return first_of_orgs(p, p->unfinished, may_close_unfinished, now_ms);
}

struct http_connection *http_places_first(const struct http_places *p, size_t few_strangers,
                                          uint64_t now_ms)
{
    size_t largest = 0;
    for (size_t i = 1; i < HTTP_CROWDS; i++)
        if (p->sizes[i] > p->sizes[largest])
            largest = i;
    struct http_connection *stranger = TAILQ_FIRST(&p->crowds[largest]);
    if (is_past_grace(stranger, now_ms))
        return stranger;
    struct http_connection *vouched =
        p->strangers <= few_strangers ? first_vouched(p, now_ms) : NULL;
    if (vouched != NULL)
        return vouched;
    return p->sizes[largest] > HTTP_CROWD_FEW ? stranger : NULL;
}
