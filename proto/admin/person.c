/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/person.h"

#include "proto/admin/nouns.h"
#include "proto/base/random.h"
#include "proto/secret/address.h"
#include "proto/text/plain.h"

#include <stdio.h>

enum { LINK_MAX = 512 };

bool admin_needs_vault(struct admin_reader *r, const char *member)
{
    return r->vault ||
           admin_refuse(r, member,
                        " needs vault.key: the configuration names none, or it cannot be read");
}

bool admin_address_id(struct admin_reader *r, const char *member, struct proto_str typed,
                      struct proto_str *hex)
{
    char address[PROTO_ADDRESS_MAX + 1], text[PROTO_HASH_TEXT];
    struct proto_hash id;
    const char *why = address_read(typed, address);
    if (why)
        return admin_refuse(r, member, ": %s", why);
    if (!r->find)
        return true;
    if (!admin_needs_vault(r, member))
        return false;
    vault_address_id(r->vault, proto_str_of(address), &id);
    return admin_keep(r, proto_hash_print(&id, text), sizeof text - 1, hex);
}

bool admin_seal_name(struct admin_reader *r, const char *member, struct proto_str *name)
{
    uint8_t sealed[VAULT_SEALED_MAX];
    *name = proto_plain_trim(*name);
    if (!admin_needs_vault(r, member))
        return false;
    return name->n == 0 ||
           admin_keep(r, sealed, vault_seal(r->vault, &r->head->id, *name, sealed), name);
}

bool admin_show_link(struct admin_reader *r, const char *member, const char *page,
                     const char *secret)
{
    char link[LINK_MAX];
    if (!r->web_url || r->web_url[0] == '\0')
        return admin_refuse(r, member,
                            " gets no link: the configuration has no [web] url. Copy it from the "
                            "edge that serves the dashboard");
    (void)snprintf(link, sizeof link, "%s/#/%s/%s", r->web_url, page, secret);
    const bool kept = admin_keep(r, link, strlen(link), &r->link);
    explicit_bzero(link, sizeof link);
    return kept;
}

void admin_make_token(admin_token_text *make, char secret[PROTO_OPERATOR_TEXT_LEN + 1],
                      struct proto_hash *hash)
{
    uint8_t random[32];
    base_random(random, sizeof random);
    make(random, secret);
    explicit_bzero(random, sizeof random);
    proto_key_hash(proto_str_of(secret), hash);
}
