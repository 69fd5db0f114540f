/* SPDX-License-Identifier: Apache-2.0
 * The mail goes to somebody who has not asked for it. So no text of the org can put a link into it.
 */
#include "edge/courier/invitation.h"

#include "proto/message/role.h"

#include <stdio.h>

static const char certificate_warning[] =
    " Your browser may warn about the certificate, because this server has its own CA. Your "
    "administrator can confirm that, and give you the CA's certificate.";

static const char *what_role_may_do(unsigned role)
{
    switch (role) {
    case PROTO_ROLE_owner:
        return "owner (manages everything, including billing)";
    case PROTO_ROLE_admin:
        return "admin (manages keys, budgets and members)";
    case PROTO_ROLE_member:
        return "member (creates personal API keys)";
    default:
        return "viewer (sees keys, budgets and usage)";
    }
}

void invitation_write(struct letter *l, const struct proto_item_row *r, const struct vault *vault,
                      const struct courier_config *config)
{
    char org[LETTER_NAME], name[LETTER_NAME] = "", address[VAULT_TEXT_MAX + 1];
    char opened[VAULT_TEXT_MAX + 1], when[LETTER_TIME], secret[PROTO_OPERATOR_TEXT_LEN + 1];
    letter_without_links(letter_org(r), org);
    if (vault_open(vault, r->inviter, opened))
        letter_without_links(proto_str_of(opened), name);
    const bool by_user = vault_open(vault, r->address, address);

    struct letter_note *n = letter_begin(l);
    if (name[0] != '\0')
        (void)snprintf(l->title, sizeof l->title, "%s invited you to %s on Holdfast", name, org);
    else
        (void)snprintf(l->title, sizeof l->title, "You are invited to %s on Holdfast", org);
    (void)snprintf(n->text, sizeof n->text,
                   "%s uses Holdfast to manage API keys and budgets for language models. Accept "
                   "this invitation to create your account.%s",
                   org, config->has_own_ca ? certificate_warning : "");
    letter_fact(n, "Organisation", "%s", org);
    if (by_user && name[0] != '\0')
        letter_fact(n, "Invited by", "%s (%s)", name, address);
    else
        letter_fact(n, "Invited by", "%s", by_user ? address : "an administrator");
    letter_fact(n, "Your role", "%s", what_role_may_do(r->role));
    letter_fact(n, "Valid until", "%s", letter_time(r->expires_us, when));

    vault_link(vault, &r->seed, secret);
    l->button = "Accept the invitation";
    (void)snprintf(l->link, sizeof l->link, "%s/#/invite/%s", config->url, secret);
    explicit_bzero(secret, sizeof secret);
    (void)snprintf(
        l->sender, sizeof l->sender,
        "The link works once, for anyone who opens it, so do not forward this email. If you did "
        "not expect an invitation, you can ignore it.");
}
