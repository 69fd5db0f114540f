/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/origin.h"

#include "ledger/store/files.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdio.h>

static const char name[] = "ORIGIN";

int origin_write(const char *dir, const struct proto_uuid *cluster, struct store_why *why)
{
    char uuid[PROTO_UUID_TEXT], line[PROTO_UUID_TEXT + 1];
    proto_uuid_print(cluster, uuid);
    (void)snprintf(line, sizeof line, "%s\n", uuid);
    return files_write_text(dir, name, line, why);
}

int origin_ensure(const char *dir, const struct proto_uuid *own, const struct proto_uuid *genesis,
                  struct store_why *why)
{
    struct proto_uuid stored;
    if (proto_uuid_none(genesis) || proto_uuid_eq(own, genesis) ||
        origin_read(dir, &stored) != -ENOENT)
        return 0;
    return origin_write(dir, genesis, why);
}

int origin_read(const char *dir, struct proto_uuid *cluster)
{
    char text[64];
    int rv = files_read_line(dir, name, text, sizeof text);
    if (rv)
        return rv;
    return proto_uuid_parse(proto_str_of(text), cluster) ? 0 : -EUCLEAN;
}
