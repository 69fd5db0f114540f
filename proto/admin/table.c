/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include <stdio.h>

const struct admin_noun *const admin_nouns[] = {
#define X(name) &admin_##name,
    ADMIN_NOUNS(X)
#undef X
        NULL};

void admin_path(const struct admin_noun *noun, const struct admin_operation *op,
                char path[ADMIN_PATH_MAX])
{
    (void)snprintf(path, ADMIN_PATH_MAX, "/admin/v1/%s%s%s", noun->name, op->verb ? "/" : "",
                   op->verb ? op->verb : "");
}
