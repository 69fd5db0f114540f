/* SPDX-License-Identifier: Apache-2.0
 * Two tables of four places a set: from a key to its owner, and from an owner to the rules. Hashes and
 * UUIDs are random enough to choose the set.
 */
#include "edge/mirror/rules.h"

#include <stdlib.h>
#include <string.h>

enum { WAYS = 4 };

/* Whose rules they are. */
struct owner {
    struct proto_uuid org;
    uint32_t binding;
};

struct key {
    uint64_t used;          /* 0: free */
    struct proto_uuid cred; /* the first half of the hash */
    struct owner owner;
    uint32_t version; /* under which it has that owner */
};

struct copy {
    uint64_t used;
    struct owner owner;
    struct edge_rule_set rules;
};

struct edge_rules {
    struct ledger_client *link;
    struct edge_policies *policies;
    const struct edge_guard_config *config;
    uint64_t turn; /* counts uses */
    TAILQ_HEAD(, edge_rules_read) reads;
    struct key keys[EDGE_RULES_KEYS / WAYS][WAYS];
    struct copy copies[EDGE_RULES_SETS / WAYS][WAYS];
};

/* One question to the ledger, and who waits for its answer. */
struct edge_rules_read {
    TAILQ_ENTRY(edge_rules_read) entry;
    struct edge_rules *rules;
    struct proto_uuid cred; /* of the key that asks */
    struct owner owner;
    TAILQ_HEAD(, edge_rules_waiter) waiters;
};

struct edge_rules *edge_rules_new(struct ledger_client *link, struct edge_policies *policies,
                                  const struct edge_guard_config *config)
{
    struct edge_rules *r = calloc(1, sizeof *r);
    if (r != NULL) {
        r->link = link;
        r->policies = policies;
        r->config = config;
        TAILQ_INIT(&r->reads);
    }
    return r;
}

bool edge_rules_is_idle(const struct edge_rules *r)
{
    return TAILQ_EMPTY(&r->reads);
}

void edge_rules_free(struct edge_rules *r)
{
    for (unsigned i = 0; r != NULL && i < EDGE_RULES_SETS; i++)
        edge_policy_release(r->copies[i / WAYS][i % WAYS].rules.policy);
    free(r);
}

/* ---- the tables ---- */

static uint32_t number_of(const struct proto_uuid *id)
{
    uint32_t n;
    memcpy(&n, id->b + sizeof id->b - sizeof n, sizeof n);
    return n;
}

static struct proto_uuid half_of(const struct proto_hash *cred)
{
    struct proto_uuid half;
    memcpy(half.b, cred->b, sizeof half.b);
    return half;
}

static bool is_same(const struct owner *a, const struct owner *b)
{
    return proto_uuid_eq(&a->org, &b->org) && a->binding == b->binding;
}

/* Both return the place of the id, or the one that it can take: that has another id, or none. */
static struct key *key_place(struct edge_rules *r, const struct proto_uuid *cred)
{
    struct key *set = r->keys[number_of(cred) % (EDGE_RULES_KEYS / WAYS)], *oldest = set;
    for (struct key *k = set; k < set + WAYS; k++) {
        if (k->used != 0 && proto_uuid_eq(&k->cred, cred))
            return k;
        if (k->used < oldest->used)
            oldest = k;
    }
    return oldest;
}

static struct copy *copy_place(struct edge_rules *r, const struct owner *owner)
{
    const uint32_t number = number_of(&owner->org) + owner->binding;
    struct copy *set = r->copies[number % (EDGE_RULES_SETS / WAYS)], *oldest = set;
    for (struct copy *o = set; o < set + WAYS; o++) {
        if (o->used != 0 && is_same(&o->owner, owner))
            return o;
        if (o->used < oldest->used)
            oldest = o;
    }
    return oldest;
}

const struct edge_rule_set *edge_rules_of(struct edge_rules *r, const struct proto_hash *cred)
{
    static const struct edge_rule_set none;
    const struct proto_uuid half = half_of(cred);
    struct key *k = key_place(r, &half);
    if (k->used == 0 || !proto_uuid_eq(&k->cred, &half))
        return &none;
    struct copy *o = copy_place(r, &k->owner);
    if (o->used == 0 || !is_same(&o->owner, &k->owner) || o->rules.version != k->version)
        return &none;
    k->used = o->used = ++r->turn;
    return &o->rules;
}

void edge_rules_forget(struct edge_rules *r, const struct proto_hash *cred)
{
    const struct proto_uuid half = half_of(cred);
    struct key *k = key_place(r, &half);
    if (proto_uuid_eq(&k->cred, &half))
        *k = (struct key){0};
}

/* ---- reading ---- */

/* Forgets rules that no call uses, until all fit. The largest and oldest ones go first. */
static void make_room(struct edge_rules *r)
{
    while (r->policies->bytes > r->policies->memory->limit / EDGE_RULES_PARTS) {
        struct copy *first = NULL;
        uint64_t most = 0;
        for (unsigned i = 0; i < EDGE_RULES_SETS; i++) {
            struct copy *o = &r->copies[i / WAYS][i % WAYS];
            const struct edge_policy *p = o->rules.policy;
            if (p != NULL && p->references == 1 && p->bytes * (r->turn - o->used) > most) {
                most = p->bytes * (r->turn - o->used);
                first = o;
            }
        }
        if (first == NULL)
            return;
        edge_policy_release(first->rules.policy);
        *first = (struct copy){0};
    }
}

static void take(const struct edge_rules_read *read, struct proto_answer *answer)
{
    struct edge_rules *r = read->rules;
    struct edge_policy *policy = NULL;
    struct proto_str bytes;
    struct proto_rules_row row;
    if (answer->code != PROTO_OK || !proto_answer_row(answer, &bytes))
        return; /* the key that asked was revoked: who waits asks again */
    struct proto_reader reader = proto_reader_over(bytes.p, bytes.n);
    if (!proto_rules_row_get(&reader, &row))
        return;
    if (row.binding != 0)
        policy = edge_policy_new(r->policies, &read->owner.org, &row, r->config);
    if (row.binding != 0 && policy == NULL)
        return;
    const struct owner owner = {read->owner.org, row.binding};
    struct copy *o = copy_place(r, &owner);
    edge_policy_release(o->rules.policy);
    *o = (struct copy){
        ++r->turn, owner, {.org = owner.org, .version = row.version, .policy = policy}};
    o->rules.strict_ceiling = row.ceiling == PROTO_CEILING_strict;
    *key_place(r, &read->cred) = (struct key){r->turn, read->cred, owner, row.version};
    for (uint32_t i = 0; i < row.downgrades.n && i < EDGE_RULES_MODELS; i++) {
        const struct proto_str model = row.downgrades.e[i].model;
        memcpy(o->rules.model[o->rules.n++], model.p, model.n);
    }
    make_room(r);
}

static void on_answer(void *arg, const struct ledger_answer *a)
{
    struct edge_rules_read *read = arg;
    struct edge_rules_waiter *w;
    const bool ok = a->outcome == LEDGER_ANSWERED && a->answer != NULL;
    if (ok)
        take(read, a->answer);
    TAILQ_REMOVE(&read->rules->reads, read, entry);
    while ((w = TAILQ_FIRST(&read->waiters)) != NULL) {
        edge_rules_unwait(w);
        w->call(w->arg, ok);
    }
    free(read);
}

static struct edge_rules_read *ask(struct edge_rules *r, const struct proto_hash *cred,
                                   const struct owner *owner)
{
    struct edge_rules_read *read;
    TAILQ_FOREACH(read, &r->reads, entry)
    if (is_same(&read->owner, owner))
        return read;
    read = calloc(1, sizeof *read);
    if (read == NULL)
        return NULL;
    read->rules = r;
    read->cred = half_of(cred);
    read->owner = *owner;
    TAILQ_INIT(&read->waiters);
    const struct proto_query query = {
        .head = {.kind = PROTO_QUERY_rules, .org = owner->org, .cred = *cred}};
    if (ledger_client_query(r->link, &query, false, EDGE_RULES_QUERY_MS, on_answer, read) < 0) {
        free(read);
        return NULL;
    }
    TAILQ_INSERT_TAIL(&r->reads, read, entry);
    return read;
}

bool edge_rules_wait(struct edge_rules *r, const struct proto_hash *cred,
                     const struct proto_versions *now, struct edge_rules_waiter *w)
{
    const struct proto_uuid half = half_of(cred);
    const struct owner owner = {now->org, now->binding};
    *key_place(r, &half) = (struct key){++r->turn, half, owner, now->rules};
    if (edge_rules_of(r, cred)->version == now->rules)
        return false;
    w->read = ask(r, cred, &owner);
    if (w->read != NULL)
        TAILQ_INSERT_TAIL(&w->read->waiters, w, entry);
    return w->read != NULL;
}

void edge_rules_unwait(struct edge_rules_waiter *w)
{
    if (w->read != NULL)
        TAILQ_REMOVE(&w->read->waiters, w, entry);
    w->read = NULL;
}
