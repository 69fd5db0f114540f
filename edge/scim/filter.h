/* SPDX-License-Identifier: Apache-2.0
 * Parses and evaluates SCIM filters (RFC 7644 3.4.2.2). Only the subset that identity providers use
 * is supported: comparisons with `eq`, joined by `and`.
 */
#ifndef HOLDFAST_EDGE_SCIM_FILTER_H
#define HOLDFAST_EDGE_SCIM_FILTER_H

#include "edge/scim/user.h"

enum { SCIM_TERMS_MAX = 4 };

struct scim_term {
    enum scim_attribute attribute;
    const char *value;
};
struct scim_filter {
    unsigned n;
    /* Each term is one comparison. The attribute of term[0] is always id, userName, externalId or
     * email. */
    struct scim_term term[SCIM_TERMS_MAX];
};

/* Parses a filter into *f, which must be zeroed. The values are stored in `doc`. Returns false if
 * the filter is malformed or not supported. */
bool scim_filter_read(yyjson_mut_doc *doc, const char *text, struct scim_filter *f);
bool scim_filter_matches(const struct scim_filter *f, const struct vault *v,
                         const struct scim_user *u);

#endif
