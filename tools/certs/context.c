/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/context.h"

#include <openssl/crypto.h>
#include <pthread.h>

/* It lives as long as the process. NULL: memory ran out, and the thread keeps its context. */
static OSSL_LIB_CTX *context;

static void make_context(void)
{
    /* OpenSSL reads openssl.cnf at its first need, and must not read it into our context. */
    (void)OPENSSL_init_crypto(OPENSSL_INIT_LOAD_CONFIG, NULL);
    context = OSSL_LIB_CTX_new();
}

OSSL_LIB_CTX *certs_context_enter(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    (void)pthread_once(&once, make_context);
    return OSSL_LIB_CTX_set0_default(context);
}

void certs_context_leave(OSSL_LIB_CTX *earlier)
{
    (void)OSSL_LIB_CTX_set0_default(earlier);
}
