/* SPDX-License-Identifier: Apache-2.0
 * The restores and survivors of the cluster as JSON, for `status` and the admin API.
 */
#ifndef HOLDFAST_PROTO_ADMIN_RESTORES_H
#define HOLDFAST_PROTO_ADMIN_RESTORES_H

#include "proto/admin/admin.h"
#include "proto/message/restores.h"

/* Adds `restores`, with the oldest first, and `restores_unlisted`. */
void admin_restores_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct restore_facts *all);
/* Adds `restores` as a list of sentences, unless there is none. */
void admin_restores_say(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct restore_facts *all);

#endif
