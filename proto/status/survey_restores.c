/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_restores.h"

#include "proto/base/str.h"
#include "proto/text/str.h"

#include <stdlib.h>

static bool read_one(struct restore_facts *restores, const struct proto_fact *f, bool survivor)
{
    char name[PROTO_NAME_MAX + 1], *end;
    attention_copy_text(name, sizeof name, f->name);
    const char *rest = base_after(name, restore_kind_name(survivor));
    if (rest == NULL || rest[0] != '_')
        return false;
    struct restore_fact one = {
        .survivor = survivor, .index = strtoull(rest + 1, &end, 10), .until_us = f->number};
    if (one.index == 0 || end[0] != '_')
        return false;
    one.from_us = strtoll(end + 1, NULL, 10);
    if (restores->n < RESTORES_LISTED && restores->n < restores->count)
        restores->latest[restores->n++] = one;
    return true;
}

bool survey_restores_read(struct restore_facts *restores, const struct proto_fact *f)
{
    if (!proto_str_is(f->name, RESTORES_FACT))
        return read_one(restores, f, false) || read_one(restores, f, true);
    *restores = (struct restore_facts){.count = (uint64_t)f->number};
    return true;
}

struct restore_facts survey_restores_of(const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *best = NULL;
    for (unsigned i = 0; i < n; i++)
        if (nodes[i].restores.count > 0 &&
            (best == NULL || nodes[i].s.applied_index > best->s.applied_index))
            best = &nodes[i];
    if (best == NULL)
        return (struct restore_facts){0};
    return best->restores;
}
