/* SPDX-License-Identifier: Apache-2.0
 * Draws edit tokens and versions of the shared providers.
 */
#include "ledger/core/record.h"
#include "shadow_world.h"

enum { SEALED_MOST = 2 * CORE_PIECE_BYTES + 1, FIRST_SECRET = 9100 };
_Static_assert(SEALED_MOST + 256 <= BYTES_MAX, "a command has room for it");

bool of_providers(void)
{
    return w.seed % 28 == 0;
}

void send_as_editor(struct proto_command *c)
{
    const struct shadow_service *service =
        shadow_service_with(&w.shadow, one_in(15) ? PROTO_SERVICE_MAIL : PROTO_SERVICE_PROVIDERS);
    if (service)
        c->head.cred = secret_of(secret_number(&service->hash));
}

static void make_editor(void)
{
    struct proto_command c = make_command(PROTO_CMD_service_make, 0);
    c.head.org = (struct proto_uuid){{0}};
    c.body.service_make =
        (struct proto_service_make){.name = proto_str_of("editor"),
                                    .rights = PROTO_SERVICE_PROVIDERS,
                                    .secret = secret_of(FIRST_SECRET + (uint32_t)rnd(50))};
    if (w.shadow.site.services + 15 < SHADOW_SERVICES)
        make_send(&c);
}

/* The sizes lie around those of whole pieces, so a new version has more or fewer than the one that
 * it replaces. */
static void make_version(void)
{
    static const uint32_t sizes[] = {
        0, 1, 40, CORE_PIECE_BYTES - 1, CORE_PIECE_BYTES, CORE_PIECE_BYTES + 1, SEALED_MOST};
    char sealed[SEALED_MOST];
    struct proto_command c = make_command(PROTO_CMD_providers_put, 0);
    struct proto_providers_put *v = &c.body.providers_put;
    c.head.org = (struct proto_uuid){{0}};
    if (!one_in(15))
        send_as_editor(&c);
    v->version = w.shadow.providers.newest + (one_in(10) ? (uint32_t)rnd(3) : 1);
    v->summary = proto_str_of("apply");
    v->sealed = (struct proto_str){sealed, sizes[rnd(sizeof sizes / sizeof *sizes)]};
    for (uint32_t i = 0; i < v->sealed.n; i++)
        sealed[i] = (char)rnd(256);
    if (w.shadow.providers.newest + BATCH + 2 < SHADOW_DOCUMENTS)
        make_send(&c);
}

void make_providers(void)
{
    if (one_in(shadow_service_with(&w.shadow, PROTO_SERVICE_PROVIDERS) ? 50 : 2))
        make_editor();
    else
        make_version();
}
