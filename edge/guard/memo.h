/* SPDX-License-Identifier: Apache-2.0
 * The memo is a cache of what the detectors have found in the texts of recent requests. An agent
 * sends the same texts in every turn, and each is scanned only once. Only the findings are kept,
 * never the text. Verdicts, placeholders and counts are still computed in every turn. All threads
 * share one memo.
 *
 * The cache key of a text, called its name, has 128 bits:
 *
 *   SipHash(SipHash(secret, policy, API key), place, kinds, length, UMAC-128(secret, text))
 *
 * If two texts had the same name, the second would pass the guardrails without a scan. Finding such
 * a collision is not feasible. UMAC is a universal hash: without its key, any two texts collide
 * with a chance of about 2^-120 (RFC 4418, section 6). Both secrets are random, and stay in the
 * process. UMAC's nonce is fixed, so its tags must stay secret, too. They only enter SipHash, a
 * pseudorandom function. So neither a text's place in the table nor the duration of a call reveals
 * anything about the tags. Of the hashes of Nettle and libsodium, UMAC is the fastest on long
 * texts, and it needs no special instructions.
 *
 * The policy's id does not cover the operator's patterns, and findings point to the names of those
 * patterns. So each reload of the configuration needs a new memo.
 *
 * The constants below limit the memo's size. At a limit, other entries are evicted, or the new one
 * is not stored.
 */
#ifndef HOLDFAST_EDGE_GUARD_MEMO_H
#define HOLDFAST_EDGE_GUARD_MEMO_H

#include "edge/scan/scan.h"
#include "proto/guardrail.h"

#include <nettle/umac.h>

enum {
    EDGE_MEMO_TEXTS = 262144,
    EDGE_MEMO_FINDINGS = 262144,
    EDGE_MEMO_TEXT_FINDINGS = 1024,  /* A text with more findings than this is not cached. */
    EDGE_MEMO_REQUEST_TEXTS = 16384, /* One request adds at most this many texts. */
    EDGE_MEMO_NAME_BYTES = 16,
};

struct edge_memo;

struct edge_memo *edge_memo_new(void);    /* Returns NULL if memory ran out. */
void edge_memo_free(struct edge_memo *m); /* `m` may be NULL. */

/* A visit holds the state of one request while it uses the memo. It belongs to one thread. */
struct edge_memo_visit {
    /* The request may still do this much work, measured in scanned bytes. Each finding also uses
     * some of it, even a cached one. */
    size_t allowance;
    bool spent; /* A text has needed more work than the allowance had left. */
    /* `scanned` counts the bytes that were scanned. `remembered` counts the bytes whose findings
     * came from the cache. */
    size_t scanned, remembered;
    /* Only memo.c uses the remaining fields. */
    struct edge_memo *memo;
    unsigned added;
    uint8_t key[EDGE_MEMO_NAME_BYTES];
    struct umac128_ctx umac;
    struct edge_scan_finding found[EDGE_MEMO_TEXT_FINDINGS];
};

/* Starts a visit. `policy` is the id of the guardrail policy, and `cred` is the hash of the API
 * key. */
void edge_memo_begin(struct edge_memo_visit *v, struct edge_memo *m,
                     const struct proto_hash *policy, const struct proto_hash *cred,
                     size_t allowance);
/* Works like edge_scan, but uses cached findings if there are any. The findings are valid until the
 * next use of `v` or of the scanner. Apart from its `kinds`, `query` must equal the policy's query
 * for `place`. Returns -EAGAIN if the allowance is used up. */
__attribute__((warn_unused_result)) int
edge_memo_scan(struct edge_memo_visit *v, struct edge_scanner *scanner, enum proto_place place,
               const struct edge_scan_query *query, struct proto_str text,
               struct edge_scan_findings *found);

#endif
