/* SPDX-License-Identifier: Apache-2.0
 * Guardrails scan the texts of a request for things such as email addresses and secrets. Each match
 * is a finding. The memo caches the findings of recent texts. An AI agent resends its whole
 * conversation in every request, and with the memo each text is scanned only once.
 *
 * The memo stores only the findings, never the text. The guardrails' decisions, redaction
 * placeholders and counts are still computed for every request. All threads share one memo.
 *
 * A text is looked up by the following 128-bit hash, called the text's name. `policy` is the id of
 * the guardrail policy. `place` says where the text occurs, such as in the system prompt. `kinds`
 * says what the scan looks for.
 *
 *   SipHash(SipHash(secret, policy, API key), place, kinds, length, Poly1305(secret, text))
 *
 * A short text stands in the formula itself, in place of its Poly1305 hash.
 *
 * If two texts had the same name, the second would pass the guardrails without a scan. Finding such
 * a collision is not feasible. The two secrets in the formula are random, and never leave the
 * process. Poly1305 is a universal hash. For someone who does not know its secret, two texts of at
 * most L bytes collide with a chance of L * 2^-107, which is 2^-82 for 32 MiB.
 *
 * The memo uses one Poly1305 key for all texts, so Poly1305's outputs must stay secret, too. They
 * are used only as input to SipHash, a pseudorandom function. So neither a text's slot in the hash
 * table nor the duration of a call reveals anything about them.
 *
 * OpenSSL's Poly1305 was chosen because it hashes long texts twice as fast as libsodium's, and
 * needs no special CPU instructions.
 *
 * Each reload of the configuration needs a new memo, because the configuration defines the
 * operator's own search patterns. Those patterns can change while the policy's id stays the same.
 * Also, cached findings hold pointers to the patterns' names.
 *
 * The constants below limit the memo's size. If a new entry would exceed a limit, either older
 * entries are evicted or the new entry is not stored.
 */
#ifndef HOLDFAST_EDGE_GUARD_MEMO_H
#define HOLDFAST_EDGE_GUARD_MEMO_H

#include "edge/scan/scan.h"
#include "proto/rules/guardrail.h"

#include <openssl/types.h>

enum {
    EDGE_MEMO_TEXTS = 262144,
    EDGE_MEMO_FINDINGS = 262144,
    EDGE_MEMO_TEXT_FINDINGS = 1024,  /* A text with more findings than this is not cached. */
    EDGE_MEMO_REQUEST_TEXTS = 16384, /* One request adds at most this many texts. */
    EDGE_MEMO_NAME_BYTES = 16,
    EDGE_MEMO_AHEAD = 32, /* edge_memo_expect takes at most this many texts. */
};

struct edge_memo;

struct edge_memo *edge_memo_new(void);    /* Returns NULL if memory ran out. */
void edge_memo_free(struct edge_memo *m); /* `m` may be NULL. */

/* The arguments of a later call of edge_memo_scan. */
struct edge_memo_text {
    struct proto_str text;
    enum proto_place place;
    uint32_t kinds;
};

/* A visit holds the state of one request while it uses the memo. It belongs to one thread. */
struct edge_memo_visit {
    /* The allowance limits the scanning work of one request. It is the count of bytes that may
     * still be scanned. Each finding also reduces the allowance by a fixed amount, even if the
     * finding comes from the cache. */
    size_t allowance;
    /* This is set once the remaining allowance was too small for a text. */
    bool spent;
    /* `scanned` counts the bytes that were scanned. `remembered` counts the bytes whose findings
     * came from the cache. */
    size_t scanned, remembered;
    /* Only memo.c uses the remaining fields. */
    struct edge_memo *memo;
    unsigned added;
    uint8_t key[EDGE_MEMO_NAME_BYTES];
    EVP_MAC_CTX *poly1305;
    struct edge_memo_text expected[EDGE_MEMO_AHEAD];
    uint8_t expected_names[EDGE_MEMO_AHEAD][EDGE_MEMO_NAME_BYTES];
    size_t n_expected, next_expected;
    struct edge_scan_finding found[EDGE_MEMO_TEXT_FINDINGS];
};

/* Starts a visit. `policy` is the id of the guardrail policy, and `cred` is the hash of the API
 * key. Returns false if memory ran out. End the visit in either case; its counts stay valid. */
__attribute__((warn_unused_result)) bool
edge_memo_begin(struct edge_memo_visit *v, struct edge_memo *m, const struct proto_hash *policy,
                const struct proto_hash *cred, size_t allowance);
void edge_memo_end(struct edge_memo_visit *v);
/* Announces texts in the order in which they will be scanned; other texts may come between them.
 * Their entries are then fetched from memory together, which affects only speed. Their bytes must
 * stay unchanged until the visit ends. */
void edge_memo_expect(struct edge_memo_visit *v, const struct edge_memo_text *texts, size_t n);
/* Scans `text` like edge_scan, but uses cached findings if there are any. The findings are valid
 * until the next use of `v` or of the scanner. `query` says what to search for. Except for
 * query->kinds, it must equal the query that the guardrail policy defines for `place`. Returns
 * -EAGAIN if v->allowance is used up. */
__attribute__((warn_unused_result)) int
edge_memo_scan(struct edge_memo_visit *v, struct edge_scanner *scanner, enum proto_place place,
               const struct edge_scan_query *query, struct proto_str text,
               struct edge_scan_findings *found);

#endif
