/* SPDX-License-Identifier: Apache-2.0
 * What the detectors have lately found in the texts of requests; mostly nothing. An agent sends the
 * same texts in every turn, and they are scanned only once. A scan is a pure function of its text and
 * its query, and only its result is kept. So all that follows it is done in every turn: verdicts,
 * placeholders, counts. No text is kept. All threads share one memo.
 *
 * A text is known by 128 bits:
 *
 *   SipHash(SipHash(secret, policy, API key), place, kinds, length, UMAC-128(secret, text))
 *
 * Whoever gave two texts the same name would get the second one past the guard. That is not feasible.
 * UMAC is a universal hash: without its key, any two texts collide with a chance of about 2^-120 (RFC
 * 4418, section 6). Both secrets are random, and stay in the process. UMAC's nonce is fixed, so its tags
 * must stay secret, too. They only enter SipHash, a pseudorandom function. So neither a text's place in
 * the table nor the time of a call tells anything about them. Of the hashes of Nettle and libsodium, UMAC
 * is the fastest on long texts, and it needs no special instructions.
 *
 * The policy's id does not cover the operator's patterns, and findings point to their names. So a memo
 * serves one reading of the configuration.
 *
 * The constants below bound it. At a bound, other texts are forgotten, or the new one is not kept.
 */
#ifndef HOLDFAST_EDGE_GUARD_MEMO_H
#define HOLDFAST_EDGE_GUARD_MEMO_H

#include "edge/scan/scan.h"
#include "proto/guardrail.h"

#include <nettle/umac.h>

enum {
    EDGE_MEMO_TEXTS = 262144,
    EDGE_MEMO_FINDINGS = 262144,
    EDGE_MEMO_TEXT_FINDINGS = 1024,  /* of one text */
    EDGE_MEMO_REQUEST_TEXTS = 16384, /* that one request adds */
    EDGE_MEMO_NAME_BYTES = 16,
};

struct edge_memo;

struct edge_memo *edge_memo_new(void);    /* NULL: no memory */
void edge_memo_free(struct edge_memo *m); /* accepts NULL */

/* One request's use of the memo, on one thread. */
struct edge_memo_visit {
    /* The work that is still allowed, in bytes of a scan. A finding counts, even a remembered one. */
    size_t allowance;
    bool spent;                 /* a text needed more */
    size_t scanned, remembered; /* bytes */
    /* private */
    struct edge_memo *memo;
    unsigned added;
    uint8_t key[EDGE_MEMO_NAME_BYTES];
    struct umac128_ctx umac;
    struct edge_scan_finding found[EDGE_MEMO_TEXT_FINDINGS];
};

/* policy: its id. cred: of the API key. */
void edge_memo_begin(struct edge_memo_visit *v, struct edge_memo *m,
                     const struct proto_hash *policy, const struct proto_hash *cred,
                     size_t allowance);
/* As edge_scan; the findings are valid until the next use of `v` or of the scanner. The query must be
 * the policy's for that place: only its kinds may differ. -EAGAIN: the allowance is spent. */
__attribute__((warn_unused_result)) int
edge_memo_scan(struct edge_memo_visit *v, struct edge_scanner *scanner, enum proto_place place,
               const struct edge_scan_query *query, struct proto_str text,
               struct edge_scan_findings *found);

#endif
