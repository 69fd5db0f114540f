/* SPDX-License-Identifier: Apache-2.0
 * `usage compare`: what has changed since the period before, and who explains most of it (F70).
 * usage.c has its row of the table. Private to proto/admin.
 */
#ifndef HOLDFAST_PROTO_ADMIN_COMPARE_H
#define HOLDFAST_PROTO_ADMIN_COMPARE_H

#include "proto/admin/document.h"

extern const struct admin_author admin_compare;
extern const struct admin_field admin_compare_members[]; /* of the total, and of each change */
bool admin_compare_complete(struct admin_reader *r, void *query);

#endif
