/* SPDX-License-Identifier: Apache-2.0
 * In single sign-on, an OpenID Connect identity provider describes the user in JSON fields called
 * claims. The claims come from the ID token, and from the provider's UserInfo endpoint. These
 * functions map the claims to an email address, a name, a role and a team.
 *
 * The operator configures rules, each of which assigns a role or a team. A rule has a list of tests
 * of the form CLAIM:VALUE, such as groups:admins. A test passes if the claim equals VALUE, or is an
 * array that contains VALUE. The VALUE * matches any value. A rule matches if at least one of its
 * tests passes.
 *
 * CLAIM is a claim's whole name, or a path through nested objects, such as realm_access.roles.
 * CLAIM and VALUE may each be in double quotes. An unquoted CLAIM ends at the first colon that is
 * not part of "://". An unquoted VALUE ends at a comma.
 */
#ifndef HOLDFAST_EDGE_OIDC_SSO_RULES_H
#define HOLDFAST_EDGE_OIDC_SSO_RULES_H

#include "proto/message/people.h"

#include <yyjson.h>

enum { SSO_RULES_MAX = 256 }; /* One section [sso] may have this many rules. */

struct sso_rule {
    /* The rule assigns this role. The value is 0 if the rule assigns `team` instead. */
    uint8_t role;
    char *team;
    char *tests; /* This list of CLAIM:VALUE tests has passed sso_tests_valid. */
};

struct sso_rules {
    char *domains; /* The accepted email domains are separated by commas or spaces. */
    /* Google's hosted-domain claim `hd` must be one of these domains. NULL disables the check. */
    char *hosted;
    /* If this is set, the rules that assign a role extend the list `hosted`. For example, such a
     * rule with the test hd:example.com makes example.com an accepted value of the claim `hd`. */
    bool hosted_by_rules;
    /* An email address is accepted even if the provider marks it as unverified. */
    bool trust_unverified;
    unsigned n;
    struct sso_rule rule[SSO_RULES_MAX];
};

/* The claims come from two JSON objects. The ID token takes precedence over UserInfo, which may
 * be NULL. */
struct sso_claims {
    yyjson_val *token, *userinfo;
    /* UserInfo has not been fetched, and might still mark the email address as unverified. */
    bool unconfirmed;
};

struct sso_person {
    /* The email address is "" if the claims have no acceptable one. */
    char address[PROTO_ADDRESS_MAX + 1];
    const char *no_address; /* If `address` is empty, this static string tells why. */
    /* The address was rejected only because the provider has not verified it. */
    bool unverified;
    /* This is set if Google's hosted-domain claim `hd` does not name an accepted domain. The
     * sign-in must then be refused. */
    bool foreign;
    char name[PROTO_NAME_MAX + 1];
    /* `role_rules` is set if any configured rule assigns a role, and `team_rules` if any assigns a
     * team. */
    bool role_rules, team_rules;
    uint8_t role; /* This is the highest role whose rule matches, or 0. */
    /* Of the rules that assign a team, the first one that matches sets this name. It is NULL if
     * none of them matches. */
    const char *team;
    /* A rule needs the claim `groups`, but the provider omitted it because the user has too many
     * groups. */
    bool groups_omitted;
};

bool sso_tests_valid(const char *tests);
bool sso_domains_valid(const char *domains);
/* Returns true if the list `domains` contains `domain`, ignoring case. */
bool sso_domains_have(const char *domains, const char *domain);
/* Returns true if a rule, or the check of the email address, needs a claim that is missing. */
bool sso_claims_lack(const struct sso_rules *rules, const struct sso_claims *claims);
/* Returns true if UserInfo could not change the user's role, the user's team, or the check of
 * Google's hosted-domain claim `hd`. The ID token alone then decides all three. */
bool sso_claims_decide(const struct sso_rules *rules, const struct sso_claims *claims);
/* Returns true if UserInfo is needed to decide whether the email address is accepted. */
bool sso_address_is_open(const struct sso_rules *rules, const struct sso_claims *claims);
/* Searches the rules that assign a role for the test hd:DOMAIN, which checks Google's hosted-domain
 * claim. The argument `hd` gives DOMAIN; NULL stands for any domain. Returns true if a rule has
 * that test. */
bool sso_rules_name_hd(const struct sso_rules *rules, yyjson_val *hd);
void sso_person_read(const struct sso_rules *rules, const struct sso_claims *claims,
                     struct sso_person *out);

#endif
