/* SPDX-License-Identifier: Apache-2.0 */
#include "shadow_providers.h"

#include "proto/wire/hash.h"
#include "shadow.h"

#include <stdlib.h>

enum { KEPT = 16 };

bool shadow_providers_is_new(const struct proto_command *c)
{
    return c->head.kind == PROTO_CMD_providers_put ||
           (c->head.kind == PROTO_CMD_service_make && c->body.service_make.rights > 15);
}

void shadow_providers_put(struct shadow_providers *p, const struct proto_providers_put *v,
                          struct proto_result *r)
{
    if (v->version != p->newest + 1) {
        shadow_code(r, PROTO_VERSION_CONFLICT);
        return;
    }
    if (++p->newest == SHADOW_DOCUMENTS)
        abort();
    proto_sha256_of(v->sealed.p, v->sealed.n, &p->sealed[p->newest]);
    shadow_created(r, p->newest);
}

static bool answers_rightly(const struct shadow_providers *p, struct core_machine *m, uint32_t of,
                            uint32_t has)
{
    const struct proto_query_head head = {.kind = PROTO_QUERY_providers, .of = of, .after = has};
    const uint32_t version = of != 0 ? of : p->newest;
    struct proto_answer a = shadow_ask(m, head);
    struct proto_providers_row row;
    struct proto_str bytes;
    struct proto_hash hash;
    if (version > p->newest || version + KEPT <= p->newest)
        return a.code == PROTO_NOT_FOUND && a.n == 0;
    if (a.code != PROTO_OK || a.n != 1 || !proto_answer_row(&a, &bytes))
        return false;
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    if (!proto_providers_row_get(&r, &row) || row.version != version || row.newest != p->newest)
        return false;
    if (version == has)
        return row.sealed.n == 0;
    proto_sha256_of(row.sealed.p, row.sealed.n, &hash);
    return shadow_hash_eq(&hash, &p->sealed[version]);
}

const char *shadow_providers_differ(const struct shadow_providers *p, struct core_machine *m)
{
    if (!answers_rightly(p, m, 0, 0) || !answers_rightly(p, m, 0, p->newest))
        return "the newest version of the providers differs";
    for (uint32_t of = p->newest + 1; of > 0 && of + KEPT >= p->newest; of--)
        if (!answers_rightly(p, m, of, 0))
            return "an earlier version of the providers differs";
    return NULL;
}
