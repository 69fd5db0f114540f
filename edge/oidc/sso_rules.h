/* SPDX-License-Identifier: Apache-2.0
 * What a provider's claims mean here: address, name, role and team. Pure.
 *
 * A rule is a list of tests, CLAIM:VALUE, of which one must match. Either part may be in double
 * quotes. Without them, CLAIM ends at the first colon that does not begin "://", and VALUE at a comma.
 * CLAIM is a claim's whole name, or a path through objects, as realm_access.roles. The claim must
 * be VALUE, or be an array that has it. The VALUE * stands for any.
 */
#ifndef HOLDFAST_EDGE_OIDC_SSO_RULES_H
#define HOLDFAST_EDGE_OIDC_SSO_RULES_H

#include "proto/people.h"

#include <yyjson.h>

enum { SSO_RULES_MAX = 256 }; /* of a section */

struct sso_rule {
    uint8_t role; /* 0: it gives a team */
    char *team;
    char *tests; /* sso_tests_valid */
};

struct sso_rules {
    char *domains;        /* of addresses; separated by commas or blanks */
    char *hosted;         /* the claim `hd` must be one of these domains; NULL: it is not checked */
    bool hosted_by_rules; /* an `hd` that a role rule names is accepted, too */
    bool trust_unverified; /* an address counts even if the provider calls it unverified */
    unsigned n;
    struct sso_rule rule[SSO_RULES_MAX];
};

/* Objects. A claim of the ID token hides that of UserInfo, which may be NULL. */
struct sso_claims {
    yyjson_val *token, *userinfo;
    bool unconfirmed; /* UserInfo was not read, and it may call the address unverified */
};

struct sso_person {
    char address[PROTO_ADDRESS_MAX + 1]; /* "": none counts */
    const char *no_address;              /* then why; static text */
    bool unverified;                     /* trust_unverified would make the address count */
    bool foreign;                        /* `hd` is not accepted, so nobody signs in */
    char name[PROTO_NAME_MAX + 1];
    bool role_rules, team_rules; /* there are such rules */
    uint8_t role;                /* the highest that matches; 0: none */
    const char *team;            /* the first that matches; NULL: none. It points into the rules */
    bool groups_omitted; /* a rule needs `groups`, and the person has too many for a token */
};

bool sso_tests_valid(const char *tests);
bool sso_domains_valid(const char *domains);
/* Returns true if the list `domains` contains `domain`, ignoring case. */
bool sso_domains_have(const char *domains, const char *domain);
/* Whether a claim that matters is not there. */
bool sso_claims_lack(const struct sso_rules *rules, const struct sso_claims *claims);
/* Whether role, team and `foreign` are the same, whatever UserInfo adds to the ID token. */
bool sso_claims_decide(const struct sso_rules *rules, const struct sso_claims *claims);
/* Whether UserInfo could change if the address counts. */
bool sso_address_is_open(const struct sso_rules *rules, const struct sso_claims *claims);
/* Whether a role rule tests `hd` for this value; NULL: for any. */
bool sso_rules_name_hd(const struct sso_rules *rules, yyjson_val *hd);
void sso_person_read(const struct sso_rules *rules, const struct sso_claims *claims,
                     struct sso_person *out);

#endif
