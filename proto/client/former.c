/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/former.h"

#include "proto/text/plain.h"
#include "proto/text/text.h"

#include <string.h>

static int read_key(struct former *f, struct base_conf *node, char error[BASE_CONF_ERROR])
{
    const char *text = base_conf_get(node, "node", "retires");
    if (!text)
        return 0;
    for (struct proto_str list = proto_str_of(text); list.n > 0;) {
        struct proto_uuid cluster;
        const struct proto_str item = proto_plain_item(&list, ", ");
        if (item.n == 0)
            continue;
        if (!proto_uuid_parse(item, &cluster) || f->n == FORMER_MAX)
            return base_conf_fail(node, "node", "retires", error,
                                  "expected at most %d UUIDs, with commas between them",
                                  FORMER_MAX);
        former_add(f, &cluster);
    }
    return 0;
}

int former_read(struct former *f, struct base_conf *node, char error[BASE_CONF_ERROR])
{
    const char *section;
    const int rv = read_key(f, node, error);
    if (rv != 0)
        return rv;
    for (unsigned i = 0; (section = base_conf_section(node, i)) != NULL; i++) {
        struct proto_uuid cluster;
        const char *name = base_conf_name(section, FORMER_SECTION);
        if (!name)
            continue;
        if (!proto_uuid_parse(proto_str_of(name), &cluster))
            return base_conf_fail(node, section, "", error, "expected the UUID of a cluster");
        former_add(f, &cluster);
    }
    return 0;
}

bool former_has(const struct former *f, const struct proto_uuid *cluster)
{
    for (unsigned i = 0; i < f->n; i++)
        if (proto_uuid_eq(&f->cluster[i], cluster))
            return true;
    return false;
}

void former_add(struct former *f, const struct proto_uuid *cluster)
{
    if (former_has(f, cluster))
        return;
    if (f->n == FORMER_MAX) {
        f->n--;
        memmove(f->cluster, f->cluster + 1, f->n * sizeof *f->cluster);
    }
    f->cluster[f->n++] = *cluster;
}
