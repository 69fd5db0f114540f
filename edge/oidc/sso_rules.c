/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/oidc/sso_rules.h"

#include "edge/oidc/oidc.h"
#include "proto/base/typed.h"
#include "proto/message/role.h"
#include "proto/secret/address.h"
#include "proto/text/each.h"
#include "proto/text/plain.h"
#include "proto/text/str.h"

#include <inttypes.h>
#include <stdio.h>

#define BLANKS " \t"

struct test {
    struct proto_str claim, value;
};

/* ---- the text of a rule ---- */

/* Reads a part that ends with `stop` or with the text. Returns that place; NULL: it is malformed. */
static const char *read_part(const char *p, char stop, struct proto_str *out)
{
    const char *end = p += strspn(p, BLANKS);
    if (*p == '"') {
        end = strchr(++p, '"');
        if (end == NULL)
            return NULL;
        *out = (struct proto_str){p, (uint32_t)(end - p)};
        end += 1 + strspn(end + 1, BLANKS);
    } else {
        while (*end != '\0' && *end != ',' && *end != '"' &&
               (*end != stop || strncmp(end, "://", 3) == 0))
            end++;
        *out = proto_plain_trim((struct proto_str){p, (uint32_t)(end - p)});
    }
    return out->n > 0 && (*end == stop || *end == '\0') ? end : NULL;
}

/* Takes a test off the list. false: the list has ended, or is malformed; then *list is NULL. */
static bool next_test(const char **list, struct test *t)
{
    if (**list == '\0')
        return false;
    const char *p = read_part(*list, ':', &t->claim);
    p = p != NULL && *p == ':' ? read_part(p + 1, ',', &t->value) : NULL;
    *list = p != NULL && *p == ',' ? p + 1 : p;
    return p != NULL;
}

bool sso_tests_valid(const char *tests)
{
    struct test t;
    unsigned n = 0;
    while (next_test(&tests, &t))
        n++;
    return n > 0 && tests != NULL;
}

/* ---- claims ---- */

/* A name may have dots itself, so each dot is tried as the end of one. */
static yyjson_val *member_at(yyjson_val *object, struct proto_str path)
{
    yyjson_val *found = yyjson_obj_getn(object, path.p, path.n);
    for (uint32_t i = 0; found == NULL && yyjson_is_obj(object) && i < path.n; i++)
        if (path.p[i] == '.')
            found = member_at(yyjson_obj_getn(object, path.p, i),
                              (struct proto_str){path.p + i + 1, path.n - i - 1});
    return yyjson_is_null(found) ? NULL : found;
}

static yyjson_val *claim_at(const struct sso_claims *claims, struct proto_str path)
{
    yyjson_val *found = member_at(claims->token, path);
    return found != NULL ? found : member_at(claims->userinfo, path);
}

static yyjson_val *claim(const struct sso_claims *claims, const char *name)
{
    return claim_at(claims, proto_str_of(name));
}

static bool equals(yyjson_val *value, struct proto_str wanted)
{
    char number[24];
    struct proto_str has = oidc_text(value);
    if (yyjson_is_bool(value)) {
        has = proto_str_of(yyjson_is_true(value) ? "true" : "false");
    } else if (yyjson_is_uint(value)) {
        (void)snprintf(number, sizeof number, "%" PRIu64, yyjson_get_uint(value));
        has = proto_str_of(number);
    }
    return has.n > 0 && (proto_str_is(wanted, "*") || proto_str_eq(has, wanted));
}

static bool has_value(yyjson_val *value, struct proto_str wanted)
{
    JSON_EACH_ITEM (item, value)
        if (equals(item, wanted))
            return true;
    return equals(value, wanted);
}

bool sso_claims_lack(const struct sso_rules *rules, const struct sso_claims *claims)
{
    struct test t;
    for (unsigned i = 0; i < rules->n; i++)
        for (const char *list = rules->rule[i].tests; next_test(&list, &t);)
            if (claim_at(claims, t.claim) == NULL)
                return true;
    return claim(claims, "email") == NULL || claim(claims, "email_verified") == NULL ||
           (rules->hosted != NULL && claim(claims, "hd") == NULL);
}

bool sso_rules_name_hd(const struct sso_rules *rules, yyjson_val *hd)
{
    struct test t;
    for (unsigned i = 0; i < rules->n; i++)
        for (const char *list = rules->rule[i].tests; next_test(&list, &t);)
            if (rules->rule[i].role != 0 && proto_str_is(t.claim, "hd") &&
                (hd == NULL || equals(hd, t.value)))
                return true;
    return false;
}

/* ---- the person ---- */

bool sso_domains_valid(const char *domains)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-.," BLANKS;
    return domains[strspn(domains, letters)] == '\0' &&
           domains[strspn(domains, ".," BLANKS)] != '\0';
}

bool sso_domains_have(const char *domains, const char *domain)
{
    for (struct proto_str list = proto_str_of(domains); list.n > 0 && domain[0] != '\0';)
        if (proto_str_is_nocase(proto_plain_item(&list, "," BLANKS), domain))
            return true;
    return false;
}

/* Some providers write the answer as a string or a number. Only a clear yes is one. */
static bool denies(yyjson_val *object, const char *name)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    return value != NULL && !yyjson_is_true(value) && !equals(value, proto_str_of("1")) &&
           !proto_str_is_nocase(oidc_text(value), "true");
}

/* xms_edov is what Entra ID has in place of email_verified. */
static bool is_unverified(yyjson_val *object)
{
    return denies(object, "email_verified") || denies(object, "xms_edov");
}

bool sso_address_is_open(const struct sso_rules *rules, const struct sso_claims *claims)
{
    return claim(claims, "email") == NULL ||
           (claims->unconfirmed && !rules->trust_unverified &&
            claim(claims, "email_verified") == NULL && claim(claims, "xms_edov") == NULL);
}

static const char *read_address(const struct sso_rules *rules, const struct sso_claims *claims,
                                struct sso_person *who)
{
    const struct proto_str given = oidc_text(claim(claims, "email"));
    /* address_read would also find an address inside a longer text. */
    if (given.n == 0 || address_read(given, who->address) != NULL ||
        !proto_str_is_nocase(given, who->address))
        return "the provider gave no email address";
    if (!sso_domains_have(rules->domains, strrchr(who->address, '@') + 1))
        return "your email address is in no domain of this sign-in";
    who->unverified = !rules->trust_unverified &&
                      (is_unverified(claims->token) || is_unverified(claims->userinfo));
    return who->unverified || sso_address_is_open(rules, claims)
               ? "the provider has not verified your email address"
               : NULL;
}

/* Anybody who has once read a company's mail can keep a private Google account with that address.
 * Such an account has no `hd`. Neither has one of Gmail, whose addresses are Google's own. */
static bool is_foreign(const struct sso_rules *rules, const struct sso_claims *claims,
                       const struct sso_person *who)
{
    yyjson_val *hd = claim(claims, "hd");
    if (rules->hosted == NULL)
        return false;
    if (!yyjson_is_str(hd))
        return who->no_address != NULL || strcmp(strrchr(who->address, '@'), "@gmail.com") != 0 ||
               !sso_domains_have(rules->hosted, "gmail.com");
    return !sso_domains_have(rules->hosted, yyjson_get_str(hd)) &&
           !(rules->hosted_by_rules && sso_rules_name_hd(rules, hd));
}

/* A long name is cut. One with a control character is dropped. */
static void read_name(const struct sso_claims *claims, char out[PROTO_NAME_MAX + 1])
{
    const struct proto_str name = proto_plain_trim(oidc_text(claim(claims, "name")));
    const size_t n = base_typed_utf8(name.p, name.n < PROTO_NAME_MAX ? name.n : PROTO_NAME_MAX);
    for (size_t i = 0; i < n; i++)
        if ((unsigned char)name.p[i] < ' ' || name.p[i] == 0x7f)
            return;
    if (n > 0)
        memcpy(out, name.p, n);
}

/* Entra ID's sign that it has left the claim out. */
static bool omits_groups(const struct sso_claims *claims)
{
    return claim(claims, "groups") == NULL &&
           (claim(claims, "_claim_names.groups") != NULL || claim(claims, "hasgroups") != NULL);
}

/* `email` is the address that counts. Else anybody who can type an address would get its role. */
static bool passes(const struct test *t, const struct sso_claims *claims, struct sso_person *who)
{
    if (proto_str_is(t->claim, "email"))
        return who->no_address == NULL &&
               (proto_str_is(t->value, "*") || proto_str_is_nocase(t->value, who->address));
    who->groups_omitted |= proto_str_is(t->claim, "groups") && omits_groups(claims);
    return has_value(claim_at(claims, t->claim), t->value);
}

/* hopeful: a test of a claim that is missing matches. */
static void apply(const struct sso_rule *rule, const struct sso_claims *claims, bool hopeful,
                  struct sso_person *who)
{
    struct test t;
    bool matches = false;
    for (const char *list = rule->tests; !matches && next_test(&list, &t);)
        matches = passes(&t, claims, who) || (hopeful && claim_at(claims, t.claim) == NULL);
    who->role_rules |= rule->role != 0;
    who->team_rules |= rule->role == 0;
    if (matches && proto_role_rank(rule->role) > proto_role_rank(who->role))
        who->role = rule->role;
    if (matches && who->team == NULL)
        who->team = rule->team;
}

static void read_person(const struct sso_rules *rules, const struct sso_claims *claims,
                        bool hopeful, struct sso_person *out)
{
    *out = (struct sso_person){0};
    out->no_address = read_address(rules, claims, out);
    if (out->no_address != NULL)
        out->address[0] = '\0';
    out->foreign = is_foreign(rules, claims, out);
    read_name(claims, out->name);
    for (unsigned i = 0; i < rules->n; i++)
        apply(&rules->rule[i], claims, hopeful, out);
}

void sso_person_read(const struct sso_rules *rules, const struct sso_claims *claims,
                     struct sso_person *out)
{
    read_person(rules, claims, false, out);
}

/* Compares the least that UserInfo can give with the most. */
bool sso_claims_decide(const struct sso_rules *rules, const struct sso_claims *claims)
{
    struct sso_person least, most;
    read_person(rules, claims, false, &least);
    read_person(rules, &(struct sso_claims){.token = claims->token}, true, &most);
    return least.role == most.role && least.team == most.team &&
           !(least.foreign && claim(claims, "hd") == NULL);
}
