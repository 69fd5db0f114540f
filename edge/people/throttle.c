/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/throttle.h"

#include <sodium.h>

enum { MINUTE_MS = 60000, SENDER_BYTES = 8 };

void people_throttle_init(struct people_throttle *t, unsigned most)
{
    _Static_assert(sizeof t->key == crypto_shorthash_KEYBYTES, "key");
    randombytes_buf(t->key, sizeof t->key);
    t->most = most;
}

static uint64_t hash_of(const struct people_throttle *t, struct proto_str sender)
{
    uint64_t hash;
    _Static_assert(sizeof hash == crypto_shorthash_BYTES, "hash");
    crypto_shorthash((uint8_t *)&hash, (const uint8_t *)sender.p,
                     sender.n < SENDER_BYTES ? sender.n : SENDER_BYTES, t->key);
    return hash;
}

uint64_t people_throttle_take(struct people_throttle *t, struct proto_str sender, uint64_t now_ms)
{
    const uint64_t hash = hash_of(t, sender);
    struct people_tries *tries = &t->of[hash % PEOPLE_THROTTLE_SENDERS];
    if (tries->sender != hash || tries->until_ms <= now_ms)
        *tries = (struct people_tries){.sender = hash, .until_ms = now_ms + MINUTE_MS};
    if (tries->n == t->most)
        return tries->until_ms - now_ms;
    tries->n++;
    return 0;
}

void people_throttle_return(struct people_throttle *t, struct proto_str sender, uint64_t taken_ms)
{
    const uint64_t hash = hash_of(t, sender);
    struct people_tries *tries = &t->of[hash % PEOPLE_THROTTLE_SENDERS];
    if (tries->sender == hash && tries->n > 0 && tries->until_ms <= taken_ms + MINUTE_MS)
        tries->n--;
}
