/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the check of a peer's certificate chain. The first byte selects whether we are the client,
 * whether the peer's key is revoked, and the chunk size. DER certificates follow, each after a
 * two-byte length. The last certificate is the trust anchor, so that a mutated certificate can be
 * accepted without a valid signature.
 *
 * - The result and the common name do not depend on the chunk size.
 * - A revoked key is always refused.
 * - An edge's name contains no character that is special to a shell.
 */
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"
#include "proto/net/session.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/wrap.h"

#include <ctype.h>
#include <sys/param.h>

enum { AS_CLIENT = 1, REVOKED = 2, PIECE_SHIFT = 2 };

static struct net_keys keys;
static uint8_t choices;

WRAP(struct net_keys *, net_keyring_take, struct net_keyring *ring)
{
    return &keys;
}

WRAP(void, net_keys_release, struct net_keys *taken)
{
}

WRAP(bool, net_revoked_has, struct net_revoked *r, const br_x509_pkey *key)
{
    return choices & REVOKED;
}

static void on_subject(void *arg, const void *bytes, size_t n)
{
    br_x500_name *name = arg;
    memcpy(name->data + name->len, bytes, n);
    name->len += n;
}

static void trust_last(struct fuzz_source chain)
{
    static br_x509_decoder_context decoder;
    static uint8_t subject[UINT16_MAX];
    br_x509_trust_anchor *anchor = keys.anchors.anchor;
    const uint8_t *last = chain.p;
    size_t n = 0;
    unsigned count = 0;
    for (; chain.n > 0; count++)
        last = fuzz_piece(&chain, sizeof subject, &n);
    *anchor = (br_x509_trust_anchor){.dn.data = subject, .flags = count > 1 ? BR_X509_TA_CA : 0};
    br_x509_decoder_init(&decoder, on_subject, &anchor->dn);
    br_x509_decoder_push(&decoder, last, n);
    keys.anchors.n = br_x509_decoder_get_pkey(&decoder) != NULL;
    anchor->pkey = decoder.pkey;
}

/* Calls the checks as BearSSL's handshake does. */
static struct net_session *check(const struct net_tls *tls, struct fuzz_source chain, size_t piece)
{
    const char *name = choices & AS_CLIENT ? "node-1.ledger.holdfast" : NULL;
    struct net_session *s = net_session_new(tls, name);
    FUZZ_HOLDS(s != NULL);
    const br_x509_class **x509 = &s->x509.vtable;
    (*x509)->start_chain(x509, name);
    while (chain.n > 0) {
        size_t n;
        const uint8_t *der = fuzz_piece(&chain, UINT16_MAX, &n);
        (*x509)->start_cert(x509, (uint32_t)n);
        for (size_t at = 0; at < n; at += piece) {
            uint8_t *exact = fuzz_copy(der + at, MIN(piece, n - at));
            (*x509)->append(x509, exact, MIN(piece, n - at));
            free(exact);
        }
        (*x509)->end_cert(x509);
    }
    s->engine->err = (int)(*x509)->end_chain(x509);
    return s;
}

static void check_edge_name(const struct net_session *s)
{
    char name[NET_COMMON_NAME_MAX + 1];
    net_session_edge_name(s, name, sizeof name);
    const size_t n = strlen(name);
    FUZZ_HOLDS(n == 0 || strcmp(s->common_name + n, ".edge.holdfast") == 0);
    for (size_t i = 0; i < n; i++)
        FUZZ_HOLDS(isalnum((unsigned char)name[i]) || strchr("._-", name[i]) != NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    const struct net_tls_files files = {.ca_file = "", .cert_file = "", .keyring = (void *)&keys};
    struct fuzz_source chain = {data, n};
    struct net_tls *tls;
    char error[256];
    choices = fuzz_byte(&chain);
    trust_last(chain);
    FUZZ_HOLDS(net_tls_load(&tls, &files, error) == 0);
    struct net_session *whole = check(tls, chain, UINT16_MAX);
    struct net_session *cut = check(tls, chain, 1U + (choices >> PIECE_SHIFT));
    FUZZ_HOLDS(strcmp(net_session_cause(whole), net_session_cause(cut)) == 0);
    if (whole->engine->err == BR_ERR_OK) {
        FUZZ_HOLDS(memchr(whole->common_name, '\0', sizeof whole->common_name) != NULL);
        FUZZ_HOLDS(strcmp(whole->common_name, cut->common_name) == 0);
        FUZZ_HOLDS(!(choices & REVOKED) || whole->refusal == NET_REFUSED_REVOKED);
        check_edge_name(whole);
    }
    net_session_free(whole);
    net_session_free(cut);
    net_tls_free(tls);
    return 0;
}
