/* SPDX-License-Identifier: Apache-2.0
 * A text's name chooses a shard, which has a lock, and there a set of four entries. A set is in the order
 * of use, so its last entry is the one to forget.
 */
#include "edge/guard/memo.h"

#include "proto/base/check.h"
#include "proto/base/pages.h"
#include "proto/base/random.h"

#include <errno.h>
#include <openssl/evp.h>
#include <pthread.h>
#include <sodium/crypto_shorthash_siphash24.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum {
    SHARDS = 64,
    WAYS = 4,
    SHARD_TEXTS = EDGE_MEMO_TEXTS / SHARDS,
    SHARD_FINDINGS = EDGE_MEMO_FINDINGS / SHARDS,
    FINDING_BYTES = 16, /* to redact a finding takes about as long as to scan so many */
    SHORT_BYTES = 256,  /* up to here, SipHash alone is faster than Poly1305 and SipHash */
    POLY1305_KEY_BYTES = 32,
    POLY1305_BYTES = 16,
};
_Static_assert((int)EDGE_MEMO_TEXT_FINDINGS <= SHARD_FINDINGS, "an empty shard takes any text");

struct name {
    uint64_t half[2];
};

/* All zero: it is free. */
struct entry {
    struct name name;
    struct edge_scan_finding *found; /* NULL: the text is clean */
    size_t n;
};

struct shard {
    pthread_mutex_t lock;
    size_t n_findings;
    size_t hand; /* the entry that is looked at next if there are too many findings */
    struct entry *entries;
};

struct edge_memo {
    /* First, so that no set lies on more lines of the cache than it must. */
    struct entry entries[EDGE_MEMO_TEXTS];
    uint8_t poly1305_key[POLY1305_KEY_BYTES];
    uint8_t key[crypto_shorthash_siphashx24_KEYBYTES];
    struct shard shards[SHARDS];
};

/* These live as long as the process. The machine's openssl.cnf does not apply to the context. */
static OSSL_LIB_CTX *openssl;
static EVP_MAC *poly1305;

static void fetch_poly1305(void)
{
    openssl = OSSL_LIB_CTX_new();
    if (openssl != NULL)
        poly1305 = EVP_MAC_fetch(openssl, "POLY1305", NULL);
}

struct edge_memo *edge_memo_new(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, fetch_poly1305);
    if (poly1305 == NULL)
        return NULL;
    struct edge_memo *m = /* its pages take memory only when they are used */
        mmap(NULL, sizeof *m, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (m == MAP_FAILED)
        return NULL;
    base_pages_large(m->entries, sizeof m->entries);
    base_random(m->key, sizeof m->key);
    base_random(m->poly1305_key, sizeof m->poly1305_key);
    for (size_t i = 0; i < SHARDS; i++) {
        pthread_mutex_init(&m->shards[i].lock, NULL);
        m->shards[i].entries = m->entries + i * SHARD_TEXTS;
    }
    return m;
}

static void forget(struct shard *s, struct entry *e)
{
    s->n_findings -= e->n;
    free(e->found);
    *e = (struct entry){0};
}

/* Forgets texts with findings until at most so many findings are left. */
static void shrink(struct shard *s, size_t most)
{
    while (s->n_findings > most) {
        struct entry *e = &s->entries[s->hand++ % SHARD_TEXTS];
        if (e->n > 0)
            forget(s, e);
    }
}

void edge_memo_free(struct edge_memo *m)
{
    if (m == NULL)
        return;
    for (size_t i = 0; i < SHARDS; i++) {
        shrink(&m->shards[i], 0);
        pthread_mutex_destroy(&m->shards[i].lock);
    }
    munmap(m, sizeof *m);
}

/* ---- names ---- */

bool edge_memo_begin(struct edge_memo_visit *v, struct edge_memo *m,
                     const struct proto_hash *policy, const struct proto_hash *cred,
                     size_t allowance)
{
    const struct proto_hash both[] = {*policy, *cred};
    v->allowance = allowance;
    v->spent = false;
    v->scanned = v->remembered = v->added = 0;
    v->n_expected = v->next_expected = 0;
    v->memo = m;
    v->poly1305 = EVP_MAC_CTX_new(poly1305);
    crypto_shorthash_siphashx24(v->key, (const uint8_t *)both, sizeof both, m->key);
    return v->poly1305 != NULL;
}

void edge_memo_end(struct edge_memo_visit *v)
{
    EVP_MAC_CTX_free(v->poly1305);
    v->poly1305 = NULL;
}

/* These calls allocate nothing, so they cannot fail. */
static void condense(struct edge_memo_visit *v, struct proto_str text, uint8_t out[POLY1305_BYTES])
{
    size_t n;
    const bool ok = EVP_MAC_init(v->poly1305, v->memo->poly1305_key, POLY1305_KEY_BYTES, NULL) &&
                    EVP_MAC_update(v->poly1305, (const uint8_t *)text.p, text.n) &&
                    EVP_MAC_final(v->poly1305, out, &n, POLY1305_BYTES);
    CHECK(ok);
}

static struct name name_of(struct edge_memo_visit *v, enum proto_place place, uint32_t kinds,
                           struct proto_str text)
{
    struct {
        uint32_t place, kinds, n;
        uint8_t bytes[SHORT_BYTES]; /* a short text itself, or the hash of a longer one */
    } all;
    const size_t n = text.n <= SHORT_BYTES ? text.n : POLY1305_BYTES;
    struct name name;
    all.place = place;
    all.kinds = kinds;
    all.n = text.n;
    if (text.n > SHORT_BYTES)
        condense(v, text, all.bytes);
    else if (n > 0)
        memcpy(all.bytes, text.p, n);
    crypto_shorthash_siphashx24((uint8_t *)&name, (const uint8_t *)&all,
                                sizeof all - sizeof all.bytes + n, v->key);
    return name;
}

/* ---- the table ---- */

static struct shard *shard_of(struct edge_memo *m, struct name name)
{
    return &m->shards[name.half[0] % SHARDS];
}

static struct entry *set_of(struct shard *s, struct name name)
{
    return s->entries + name.half[1] % (SHARD_TEXTS / WAYS) * WAYS;
}

/* WAYS: no entry of the set has that name. */
static size_t way_of(const struct entry *set, struct name name)
{
    size_t way = 0;
    while (way < WAYS && memcmp(&set[way].name, &name, sizeof name) != 0)
        way++;
    return way;
}

static void move_to_front(struct entry *set, size_t way)
{
    const struct entry used = set[way];
    for (; way > 0; way--)
        set[way] = set[way - 1];
    *set = used;
}

static bool get(struct edge_memo_visit *v, struct name name, struct edge_scan_findings *found)
{
    struct shard *s = shard_of(v->memo, name);
    struct entry *set = set_of(s, name);
    pthread_mutex_lock(&s->lock);
    const size_t way = way_of(set, name);
    if (way < WAYS) {
        move_to_front(set, way);
        for (size_t i = 0; i < set->n; i++)
            v->found[i] = set->found[i];
        *found = (struct edge_scan_findings){v->found, set->n};
    }
    pthread_mutex_unlock(&s->lock);
    return way < WAYS;
}

static void put(struct edge_memo *m, struct name name, struct edge_scan_findings found)
{
    struct shard *s = shard_of(m, name);
    struct entry *set = set_of(s, name), e = {.name = name, .n = found.count};
    if (e.n > 0 && e.n <= EDGE_MEMO_TEXT_FINDINGS)
        e.found = calloc(e.n, sizeof *e.found);
    if (e.n > 0 && e.found == NULL)
        return;
    for (size_t i = 0; i < e.n; i++)
        e.found[i] = found.items[i];
    pthread_mutex_lock(&s->lock);
    const size_t way = way_of(set, name); /* another thread may have been faster */
    move_to_front(set, way < WAYS ? way : WAYS - 1);
    forget(s, set);
    shrink(s, SHARD_FINDINGS - e.n);
    *set = e;
    s->n_findings += e.n;
    pthread_mutex_unlock(&s->lock);
}

/* ---- a scan ---- */

void edge_memo_expect(struct edge_memo_visit *v, const struct edge_memo_text *texts, size_t n)
{
    struct name names[EDGE_MEMO_AHEAD];
    CHECK(n <= EDGE_MEMO_AHEAD);
    for (size_t i = 0; i < n; i++) {
        names[i] = name_of(v, texts[i].place, texts[i].kinds, texts[i].text);
        v->expected[i] = texts[i];
        memcpy(v->expected_names[i], &names[i], sizeof *names);
    }
    for (size_t i = 0; i < n; i++)
        __builtin_prefetch(set_of(shard_of(v->memo, names[i]), names[i]));
    v->n_expected = n;
    v->next_expected = 0;
}

/* Works like name_of, but does not hash an expected text again. */
static struct name take_name(struct edge_memo_visit *v, enum proto_place place, uint32_t kinds,
                             struct proto_str text)
{
    const struct edge_memo_text *next = v->expected + v->next_expected;
    if (v->next_expected == v->n_expected || next->text.p != text.p || next->text.n != text.n ||
        next->place != place || next->kinds != kinds)
        return name_of(v, place, kinds, text);
    struct name name;
    memcpy(&name, v->expected_names[v->next_expected++], sizeof name);
    return name;
}

static bool spend(struct edge_memo_visit *v, size_t bytes)
{
    v->spent |= bytes > v->allowance;
    v->allowance -= v->spent ? 0 : bytes;
    return !v->spent;
}

int edge_memo_scan(struct edge_memo_visit *v, struct edge_scanner *scanner, enum proto_place place,
                   const struct edge_scan_query *query, struct proto_str text,
                   struct edge_scan_findings *found)
{
    const struct name name = take_name(v, place, query->kinds, text);
    if (get(v, name, found)) {
        v->remembered += text.n;
    } else {
        const int rc =
            spend(v, text.n) ? edge_scan(scanner, query, text.p, text.n, found) : -EAGAIN;
        if (rc < 0)
            return rc;
        v->scanned += text.n;
        if (v->added++ < EDGE_MEMO_REQUEST_TEXTS)
            put(v->memo, name, *found);
    }
    return spend(v, found->count * FINDING_BYTES) ? 0 : -EAGAIN;
}
