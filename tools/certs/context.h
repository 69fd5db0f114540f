/* SPDX-License-Identifier: Apache-2.0
 * Private to tools/certs: a library context of OpenSSL to which the machine's openssl.cnf does not
 * apply. That file may demand algorithms that no provider has, such as those of FIPS.
 *
 * The context becomes the thread's default, because OpenSSL 3.0 does not pass an explicit one on to
 * all parts of a certificate. Enter it around whatever decodes a key, hashes, signs or verifies.
 */
#ifndef HOLDFAST_TOOLS_CERTS_CONTEXT_H
#define HOLDFAST_TOOLS_CERTS_CONTEXT_H

#include <openssl/types.h>

/* Returns the thread's earlier context, for certs_context_leave. Calls may nest. */
OSSL_LIB_CTX *certs_context_enter(void);
void certs_context_leave(OSSL_LIB_CTX *earlier);

#endif
