/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/state_changes.h"

#include <errno.h>
#include <stdlib.h>

void state_changes_init(struct state_changes *c)
{
    *c = (struct state_changes){0};
}

void state_changes_close(struct state_changes *c)
{
    free(c->base);
    *c = (struct state_changes){0};
}

void state_changes_clear(struct state_changes *c)
{
    c->n = c->count = 0;
}

int state_changes_add(struct state_changes *c, const void *key, size_t klen, const void *value,
                      size_t vlen)
{
    if (klen == 0 || klen > STATE_KEY_MAX || vlen > STATE_VALUE_MAX)
        return -EINVAL;
    if (!value)
        vlen = 0;
    size_t need = c->n + STATE_CHANGE_HEAD + klen + vlen;
    if (need > c->cap) {
        size_t cap = c->cap ? c->cap : 65536;
        while (cap < need)
            cap *= 2;
        uint8_t *base = realloc(c->base, cap);
        if (!base)
            return -ENOMEM;
        c->base = base;
        c->cap = cap;
    }
    uint8_t *p = c->base + c->n;
    base_put_le(p, klen, 2);
    base_put_le(p + 2, value ? vlen : UINT32_MAX, 4);
    memcpy(p + STATE_CHANGE_HEAD, key, klen);
    if (vlen > 0)
        memcpy(p + STATE_CHANGE_HEAD + klen, value, vlen);
    c->n = need;
    c->count++;
    return 0;
}

/* ---- sorting ---- */
static struct state_change_place place_of(const uint8_t *at)
{
    struct state_change_place place = {.at = at};
    size_t klen = base_get_le(at, 2);
    memcpy(place.prefix, at + STATE_CHANGE_HEAD,
           klen < sizeof place.prefix ? klen : sizeof place.prefix);
    for (unsigned i = 0; i < 3; i++)
        place.prefix[i] = be64toh(place.prefix[i]);
    return place;
}

static int compare_keys(const uint8_t *a, const uint8_t *b)
{
    size_t an = base_get_le(a, 2), bn = base_get_le(b, 2);
    int order = memcmp(a + STATE_CHANGE_HEAD, b + STATE_CHANGE_HEAD, an < bn ? an : bn);
    return order != 0 ? order : (an > bn) - (an < bn);
}

static int compare_places(const void *a, const void *b)
{
    const struct state_change_place *x = a, *y = b;
    for (unsigned i = 0; i < 3; i++)
        if (x->prefix[i] != y->prefix[i])
            return x->prefix[i] < y->prefix[i] ? -1 : 1;
    int order = compare_keys(x->at, y->at);
    return order != 0 ? order : (x->at > y->at) - (x->at < y->at);
}

static void sort_few(struct state_change_place *places, size_t n)
{
    for (size_t i = 1; i < n; i++) {
        const struct state_change_place one = places[i];
        size_t k = i;
        for (; k > 0 && compare_places(&places[k - 1], &one) > 0; k--)
            places[k] = places[k - 1];
        places[k] = one;
    }
}

/* A radix sort by the first eight bits in which the prefixes differ. It takes a quarter of qsort's
 * time, whose comparisons the processor cannot predict. Words before `word` are equal. Each level
 * uses up eight bits or the rest of a word, so there are at most 24. spare: room for n places. */
static void sort(struct state_change_place *places, struct state_change_place *spare, size_t n,
                 unsigned word)
{
    enum { FEW = 12, BUCKETS = 256 };
    uint64_t differ = 0;
    if (n <= FEW) {
        sort_few(places, n);
        return;
    }
    for (; word < 3; word++) {
        for (size_t i = 1; i < n; i++)
            differ |= places[i].prefix[word] ^ places[0].prefix[word];
        if (differ != 0)
            break;
    }
    if (differ == 0) {
        qsort(places, n, sizeof *places, compare_places);
        return;
    }
    const int shift = differ < BUCKETS ? 0 : 56 - __builtin_clzll(differ);
    size_t at[BUCKETS + 1] = {0};
    for (size_t i = 0; i < n; i++)
        at[(places[i].prefix[word] >> shift) % BUCKETS + 1]++;
    for (unsigned b = 0; b < BUCKETS; b++)
        at[b + 1] += at[b];
    for (size_t i = 0; i < n; i++)
        spare[at[(places[i].prefix[word] >> shift) % BUCKETS]++] = places[i];
    memcpy(places, spare, n * sizeof *places);
    for (size_t b = 0, from = 0; b < BUCKETS; from = at[b++])
        if (at[b] - from > 1)
            sort(places + from, spare, at[b] - from, word);
}

struct state_change_place *state_changes_sort(const struct state_changes *c, size_t *n)
{
    *n = c->count;
    struct state_change_place *places = malloc(2 * *n * sizeof *places);
    if (!places)
        return NULL;
    const uint8_t *p = c->base;
    for (size_t i = 0; i < *n; i++, p = state_change_at(p).next)
        places[i] = place_of(p);
    sort(places, places + *n, *n, 0);
    return places;
}

bool state_change_same_key(const uint8_t *a, const uint8_t *b)
{
    return compare_keys(a, b) == 0;
}
