/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/revocation.h"

#include "proto/net/ca_signature.h"

#define PURPOSE "holdfast revocation"

bool net_revocation_sign(struct net_revocation *r, const struct net_identity *ca)
{
    return net_ca_sign(ca, PURPOSE, r->key, sizeof r->key, r->signature);
}

bool net_revocation_verify(const struct net_revocation *r, const struct net_anchors *cas)
{
    return net_ca_verify(cas, PURPOSE, r->key, sizeof r->key, r->signature);
}
