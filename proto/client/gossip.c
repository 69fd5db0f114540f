/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/gossip.h"

#include "proto/base/check.h"
#include "proto/base/random.h"
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

/* Every other frame begins with an array. The digit is the number of the format. */
#define MAGIC "roster 1"

enum {
    MAGIC_BYTES = sizeof MAGIC - 1,
    PAGE_BYTES = GOSSIP_PAGE * sizeof(struct net_revocation),
    /* An encoded row is at most twice as large as its struct. */
    ROW_BYTES_MAX = 2 * sizeof(struct roster_row),
    HEAD_BYTES_MAX = 128 + ROW_BYTES_MAX + GOSSIP_RIVALS_MAX,
};

struct gossip {
    struct net_revoked *revoked;
    pthread_mutex_t mutex; /* of `known` and `standing` */
    struct gossip_message known;
    struct gossip_standing standing;
    atomic_uint version;
    _Atomic uint64_t due_ms;
};

/* ---- messages ---- */

static void put_standing(struct proto_writer *w, const struct gossip_standing *s)
{
    if (s->tenure.since_us <= 0)
        return;
    proto_put_uint(w, (uint64_t)s->tenure.since_us);
    proto_put_uint(w, (uint64_t)s->tenure.until_us);
    proto_put_bool(w, s->refuses_to_retire);
}

static struct gossip_standing get_standing(struct proto_reader *in)
{
    uint64_t since_us = 0, until_us = 0;
    bool refuses = false;
    if (!proto_get_uint(in, &since_us, INT64_MAX) || !proto_get_uint(in, &until_us, INT64_MAX) ||
        !proto_get_bool(in, &refuses))
        return (struct gossip_standing){0};
    return (struct gossip_standing){{(int64_t)since_us, (int64_t)until_us}, refuses};
}

struct net_frame *gossip_encode(const struct gossip_message *m)
{
    const size_t cap = HEAD_BYTES_MAX + (size_t)m->roster.n * ROW_BYTES_MAX + m->revocations.n;
    struct net_frame *f = net_frame_new(MAGIC_BYTES + cap);
    if (!f)
        return NULL;
    memcpy(f->bytes, MAGIC, MAGIC_BYTES);
    struct proto_writer w = proto_writer_over(f->bytes + MAGIC_BYTES, cap);
    proto_put_bin(&w, m->cluster.b, sizeof m->cluster.b);
    roster_claim_put(&w, &m->sender);
    proto_put_uint(&w, m->process);
    roster_put(&w, &m->roster);
    proto_put_uint(&w, m->cursor);
    proto_put_bin(&w, m->revocations.p, m->revocations.n);
    proto_put_str(&w, m->rivals);
    put_standing(&w, &m->standing);
    CHECK(!w.full);
    f->len = (uint32_t)(MAGIC_BYTES + w.n);
    f->tag = GOSSIP_TAG;
    return f;
}

bool gossip_decode(const void *bytes, size_t n, struct gossip_message *out)
{
    if (n < MAGIC_BYTES || memcmp(bytes, MAGIC, MAGIC_BYTES) != 0)
        return false;
    struct proto_reader in = proto_reader_over((const char *)bytes + MAGIC_BYTES, n - MAGIC_BYTES);
    const bool is_whole =
        proto_get_fixed(&in, out->cluster.b, sizeof out->cluster.b, false) &&
        roster_claim_get(&in, &out->sender) && proto_get_uint(&in, &out->process, UINT64_MAX) &&
        roster_get(&in, &out->roster) && proto_get_uint(&in, &out->cursor, NET_REVOKED_MAX) &&
        proto_get_bin(&in, &out->revocations, NET_REVOKED_MAX * sizeof(struct net_revocation)) &&
        out->revocations.n % sizeof(struct net_revocation) == 0 &&
        proto_get_str(&in, &out->rivals, GOSSIP_RIVALS_MAX);
    if (is_whole)
        out->standing = get_standing(&in);
    return is_whole;
}

/* ---- what a process knows ---- */

struct gossip *gossip_new(const struct proto_uuid *cluster, struct net_revoked *revoked)
{
    struct gossip *g = calloc(1, sizeof *g);
    if (!g)
        return NULL;
    g->revoked = revoked;
    g->known.cluster = *cluster;
    base_random(&g->known.process, sizeof g->known.process);
    (void)pthread_mutex_init(&g->mutex, NULL); /* cannot fail without attributes */
    return g;
}

void gossip_free(struct gossip *g)
{
    if (g)
        pthread_mutex_destroy(&g->mutex);
    free(g);
}

struct net_revoked *gossip_revoked(const struct gossip *g)
{
    return g->revoked;
}

void gossip_claim(struct gossip *g, const struct roster_claim *own)
{
    g->known.sender = *own;
    (void)roster_merge_row(&g->known.roster, &(struct roster_row){.claim = *own});
    atomic_fetch_add(&g->version, 1);
}

void gossip_set_standing(struct gossip *g, const struct gossip_standing *own)
{
    pthread_mutex_lock(&g->mutex);
    g->standing = *own;
    pthread_mutex_unlock(&g->mutex);
}

static struct gossip_standing standing_of(struct gossip *g)
{
    pthread_mutex_lock(&g->mutex);
    const struct gossip_standing own = g->standing;
    pthread_mutex_unlock(&g->mutex);
    return own;
}

void gossip_merge(struct gossip *g, const struct roster *from)
{
    pthread_mutex_lock(&g->mutex);
    if (roster_merge(&g->known.roster, from))
        atomic_fetch_add(&g->version, 1);
    pthread_mutex_unlock(&g->mutex);
}

unsigned gossip_version(const struct gossip *g)
{
    return atomic_load(&g->version);
}

void gossip_snapshot(struct gossip *g, struct gossip_message *out)
{
    pthread_mutex_lock(&g->mutex);
    *out = g->known;
    pthread_mutex_unlock(&g->mutex);
}

bool gossip_is_due(struct gossip *g, uint64_t now_ms)
{
    uint64_t due_ms = atomic_load(&g->due_ms);
    return now_ms >= due_ms &&
           atomic_compare_exchange_strong(&g->due_ms, &due_ms, now_ms + GOSSIP_EVERY_MS);
}

/* ---- revocations ---- */

static struct proto_str next_page(const struct gossip *g, unsigned *cursor,
                                  struct net_revocation page[GOSSIP_PAGE])
{
    const unsigned n = net_revoked_next(g->revoked, NET_REVOKED_SIGNED, cursor, page, GOSSIP_PAGE);
    return (struct proto_str){(const char *)page, n * (uint32_t)sizeof *page};
}

static void take_page(struct gossip *g, struct net_keyring *ring, struct proto_str page)
{
    struct net_revocation one;
    for (size_t at = 0; at < page.n && at < PAGE_BYTES; at += sizeof one) {
        memcpy(&one, page.p + at, sizeof one);
        if (net_revoked_knows(g->revoked, &one))
            continue;
        struct net_keys *keys = net_keyring_take(ring);
        if (net_revocation_verify(&one, &keys->anchors))
            net_revoked_learn(g->revoked, &one);
        net_keys_release(keys);
    }
}

struct net_frame *gossip_answer(struct gossip *g, struct net_keyring *ring,
                                const struct gossip_message *request, const char *rivals)
{
    struct net_revocation page[GOSSIP_PAGE];
    struct gossip_message answer;
    unsigned cursor = (unsigned)request->cursor;
    if (!proto_uuid_eq(&request->cluster, &g->known.cluster))
        return net_frame_of(MAGIC, MAGIC_BYTES);
    take_page(g, ring, request->revocations);
    gossip_snapshot(g, &answer);
    answer.revocations = next_page(g, &cursor, page);
    answer.cursor = cursor;
    answer.rivals = proto_str_of(rivals);
    answer.standing = standing_of(g);
    return gossip_encode(&answer);
}

/* ---- asking over one connection ---- */

bool gossip_link_ask(struct gossip_link *l)
{
    struct net_revocation page[GOSSIP_PAGE];
    struct gossip_message request;
    unsigned sent = l->sent;
    if (!l->conn || l->waiting)
        return false;
    gossip_snapshot(l->gossip, &request);
    request.standing = standing_of(l->gossip);
    request.cursor = l->cursor;
    request.revocations = next_page(l->gossip, &sent, page);
    struct net_frame *f = gossip_encode(&request);
    if (!f || net_conn_send(l->conn, f) != 0) {
        net_frame_free(f);
        return false;
    }
    l->sent = sent;
    l->sent_all = request.revocations.n < PAGE_BYTES;
    l->waiting = true;
    return true;
}

void gossip_link_open(struct gossip_link *l, struct gossip *g, struct net_keyring *ring,
                      struct net_conn *conn)
{
    if (!g)
        return;
    *l = (struct gossip_link){.gossip = g, .ring = ring, .conn = conn};
    (void)gossip_link_ask(l);
}

void gossip_link_closed(struct gossip_link *l, const struct net_conn *conn)
{
    if (conn == l->conn)
        *l = (struct gossip_link){.informed = l->informed};
}

void gossip_link_answered(struct gossip_link *l, const struct net_conn *conn,
                          const struct net_frame *f)
{
    struct gossip_message answer;
    if (conn != l->conn || !gossip_decode(f->bytes, f->len, &answer) ||
        !proto_uuid_eq(&answer.cluster, &l->gossip->known.cluster))
        return;
    gossip_merge(l->gossip, &answer.roster);
    take_page(l->gossip, l->ring, answer.revocations);
    const bool has_more = answer.revocations.n == PAGE_BYTES && answer.cursor > l->cursor;
    l->waiting = false;
    l->informed = l->sent_all;
    l->cursor = answer.cursor;
    l->node = answer.sender;
    memset(l->rivals, 0, sizeof l->rivals);
    if (answer.rivals.n > 0)
        memcpy(l->rivals, answer.rivals.p, answer.rivals.n);
    if (has_more || !l->sent_all)
        (void)gossip_link_ask(l);
}

bool gossip_link_is_outdated(const struct gossip_link *l)
{
    if (!l->conn)
        return false;
    pthread_mutex_lock(&l->gossip->mutex);
    const struct gossip_message *known = &l->gossip->known;
    /* A node must not count an older machine's vote. A client has nowhere else to go, unless the
     * address has changed. */
    const bool is_node = known->sender.id != 0;
    const bool outdated = is_node ? roster_outranks(&known->roster, &l->node)
                                  : roster_has_moved(&known->roster, &l->node);
    pthread_mutex_unlock(&l->gossip->mutex);
    return outdated;
}
