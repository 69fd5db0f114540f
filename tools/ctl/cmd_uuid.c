/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl uuid: a new UUIDv7, for --id and --uuid.
 */
#include "proto/text/printed.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

static int uuid(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct proto_uuid u;
    (void)a;
    ledger_new_id(&u);
    if (c->json) {
        out_uuid(c, c->out, "uuid", &u);
    } else { /* nothing else, so that --id $(holdfastctl uuid) works */
        (void)puts(proto_uuid_string(&u).text);
    }
    return CTL_OK;
}

const struct args_command cmd_uuid = {.name = "uuid",
                                      .summary = "Prints a new UUIDv7, for --id and --uuid.",
                                      .run = uuid,
                                      .example = "holdfastctl uuid"};
