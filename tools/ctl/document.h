/* SPDX-License-Identifier: Apache-2.0
 * The operations whose answer is a document: statement, usage compare.
 */
#ifndef HOLDFAST_TOOLS_CTL_DOCUMENT_H
#define HOLDFAST_TOOLS_CTL_DOCUMENT_H

#include "tools/ctl/ctl.h"

extern const struct args_option ctl_document_options[]; /* its forms; ends with {0} */

/* asked: what admin_read has made of c->request. path: of the operation, for --url. */
int ctl_document(struct ctl *c, const struct args *a, const char *path,
                 const struct admin_operation *op, const struct proto_query *asked);

#endif
