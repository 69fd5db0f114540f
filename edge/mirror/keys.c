/* SPDX-License-Identifier: Apache-2.0
 * A key's hash is a SHA-256, so its first bytes choose the set, and its next ones stand for it.
 */
#include "edge/mirror/keys.h"

#include <stdlib.h>
#include <string.h>

enum { WAYS = 4, SETS = EDGE_KEYS_MAX / WAYS };

struct edge_keys {
    struct place {
        uint64_t tag;
        uint64_t until_ms; /* 0: free */
        struct proto_uuid org;
    } sets[SETS][WAYS];
};

struct edge_keys *edge_keys_new(void)
{
    return calloc(1, sizeof(struct edge_keys));
}

void edge_keys_free(struct edge_keys *k)
{
    free(k);
}

static size_t split(const struct proto_hash *cred, uint64_t *tag)
{
    uint32_t set;
    memcpy(&set, cred->b, sizeof set);
    memcpy(tag, cred->b + sizeof set, sizeof *tag);
    return set % SETS;
}

void edge_keys_accepted(struct edge_keys *k, const struct proto_hash *cred,
                        const struct proto_uuid *org, uint64_t now_ms)
{
    uint64_t tag;
    struct place *set = k->sets[split(cred, &tag)], *oldest = set;
    for (struct place *p = set; p < set + WAYS; p++) {
        if (p->until_ms != 0 && p->tag == tag) {
            oldest = p;
            break;
        }
        if (p->until_ms < oldest->until_ms)
            oldest = p;
    }
    *oldest = (struct place){tag, now_ms + EDGE_KEYS_LIFE_MS, *org};
}

void edge_keys_forget(struct edge_keys *k, const struct proto_hash *cred)
{
    uint64_t tag;
    struct place *set = k->sets[split(cred, &tag)];
    for (struct place *p = set; p < set + WAYS; p++)
        if (p->tag == tag)
            *p = (struct place){0};
}

/* A free place, if the key has none. */
static struct place find(const struct edge_keys *k, const struct proto_hash *cred)
{
    uint64_t tag;
    const struct place *set = k->sets[split(cred, &tag)];
    for (const struct place *p = set; p < set + WAYS; p++)
        if (p->tag == tag)
            return *p;
    return (struct place){0};
}

bool edge_keys_knows(const struct edge_keys *k, const struct proto_hash *cred, uint64_t now_ms)
{
    return find(k, cred).until_ms > now_ms;
}

struct proto_uuid edge_keys_org(const struct edge_keys *k, const struct proto_hash *cred)
{
    return find(k, cred).org;
}
