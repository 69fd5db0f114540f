/* SPDX-License-Identifier: Apache-2.0
 * A program can give a TLS server faster code for elliptic curves than BearSSL's own. So only that
 * program links the libraries which have the code.
 */
#ifndef HOLDFAST_PROTO_HTTP_TLS_CURVES_H
#define HOLDFAST_PROTO_HTTP_TLS_CURVES_H

#include "proto/net/keyring.h"

#include <bearssl.h>

struct http_tls;

/* Call it once, before `tls` serves a connection or is adopted. All threads will use `curves` for
 * the key exchange, so it must outlive the last connection. If `tls` has an EC key, `signer_of` is
 * called now. The signer moves with that key in http_tls_adopt, and is wiped with it. */
void http_tls_set_curves(struct http_tls *tls, const br_ec_impl *curves,
                         struct net_signer (*signer_of)(const br_ec_private_key *key));

#endif
