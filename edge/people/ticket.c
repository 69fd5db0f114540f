/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/ticket.h"

#include <sodium.h>
#include <stddef.h>

#define BASE64 sodium_base64_VARIANT_URLSAFE_NO_PADDING

enum { HEAD = offsetof(struct people_ticket, address) };
enum { SEALED_MAX = HEAD + PROTO_ADDRESS_MAX + VAULT_OVERHEAD };
_Static_assert(sodium_base64_ENCODED_LEN(SEALED_MAX, BASE64) <= PEOPLE_TICKET_TEXT, "room");

static const char use[] = "sign-up";

void people_ticket_seal(const struct people_ticket *t, const struct vault *vault,
                        char out[PEOPLE_TICKET_TEXT])
{
    const struct proto_str plain = {(const char *)t, HEAD + (uint32_t)strlen(t->address)};
    uint8_t sealed[VAULT_SEALED_MAX];
    struct vault own;
    vault_for(vault, use, &own);
    const size_t n = vault_seal(&own, &t->org, plain, sealed);
    vault_wipe(&own);
    sodium_bin2base64(out, PEOPLE_TICKET_TEXT, sealed, n, BASE64);
}

bool people_ticket_open(const char *text, const struct vault *vault, int64_t now_ms,
                        struct people_ticket *out)
{
    uint8_t sealed[SEALED_MAX];
    char plain[VAULT_TEXT_MAX + 1] = {0};
    struct vault own;
    size_t n;
    if (sodium_base642bin(sealed, sizeof sealed, text, strlen(text), NULL, &n, NULL, BASE64) != 0)
        return false;
    vault_for(vault, use, &own);
    const bool ours =
        vault_open(&own, (struct proto_str){(const char *)sealed, (uint32_t)n}, plain);
    vault_wipe(&own);
    memcpy(out, plain, sizeof *out);
    return ours && now_ms < proto_uuid_time_ms(&out->org) + INT64_C(1000) * PROTO_MAILED_LINK_S;
}
