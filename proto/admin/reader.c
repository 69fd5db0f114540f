/* SPDX-License-Identifier: Apache-2.0
 * What every part that reads a request needs: refusing it, and its texts.
 */
#include "proto/admin/nouns.h"
#include "proto/base/format.h"

bool admin_refuse(struct admin_reader *r, const char *member, const char *why, ...)
{
    BASE_FORMAT(r->why, sizeof r->why, why);
    r->member = member;
    return false;
}

bool admin_keep(struct admin_reader *r, const void *bytes, size_t n, struct proto_str *copy)
{
    *copy = admin_text(yyjson_mut_strncpy(r->doc, bytes, n));
    return copy->n == n || admin_refuse(r, r->member, ": out of memory");
}
