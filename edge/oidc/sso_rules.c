/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/oidc/sso_rules.h"

#include "edge/oidc/oidc.h"
#include "proto/address.h"
#include "proto/base/typed.h"
#include "proto/plain.h"
#include "proto/role.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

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

static bool is_text(struct proto_str s, const char *text)
{
    return proto_str_eq(s, proto_str_of(text));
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
    return has.n > 0 && (is_text(wanted, "*") || proto_str_eq(has, wanted));
}

static bool has_value(yyjson_val *value, struct proto_str wanted)
{
    size_t i, n;
    yyjson_val *item;
    yyjson_arr_foreach(value, i, n, item)
    {
        if (equals(item, wanted))
            return true;
    }
    return equals(value, wanted);
}

bool sso_claims_lack(const struct sso_rules *rules, const struct sso_claims *claims)
{
    struct test t;
    for (unsigned i = 0; i < rules->n; i++)
        for (const char *list = rules->rule[i].tests; next_test(&list, &t);)
            if (claim_at(claims, t.claim) == NULL)
                return true;
    return claim(claims, "email") == NULL || claim(claims, "email_verified") == NULL;
}

/* ---- the person ---- */

static bool equals_in_any_case(struct proto_str a, const char *b)
{
    return a.n == strlen(b) && strncasecmp(a.p, b, a.n) == 0;
}

bool sso_domains_valid(const char *domains)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-.," BLANKS;
    return domains[strspn(domains, letters)] == '\0' &&
           domains[strspn(domains, ".," BLANKS)] != '\0';
}

/* Some providers write the word as a string. xms_edov is what Entra ID has in place of the first. */
static bool is_unverified(const struct sso_claims *claims)
{
    const struct proto_str no = proto_str_of("false");
    return equals(claim(claims, "email_verified"), no) || equals(claim(claims, "xms_edov"), no);
}

static const char *read_address(const struct sso_rules *rules, const struct sso_claims *claims,
                                char out[PROTO_ADDRESS_MAX + 1])
{
    const struct proto_str given = oidc_text(claim(claims, "email"));
    /* address_read would also find an address inside a longer text. */
    if (given.n == 0 || address_read(given, out) != NULL || !equals_in_any_case(given, out))
        return "the provider gave no e-mail address";
    if (is_unverified(claims))
        return "the provider has not verified your e-mail address";
    for (struct proto_str list = proto_str_of(rules->domains); list.n > 0;)
        if (equals_in_any_case(proto_plain_item(&list, "," BLANKS), strrchr(out, '@') + 1))
            return NULL;
    return "your e-mail address is in no domain of this sign-in";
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
    if (is_text(t->claim, "email"))
        return who->no_address == NULL &&
               (is_text(t->value, "*") || equals_in_any_case(t->value, who->address));
    who->groups_omitted |= is_text(t->claim, "groups") && omits_groups(claims);
    return has_value(claim_at(claims, t->claim), t->value);
}

static void apply(const struct sso_rule *rule, const struct sso_claims *claims,
                  struct sso_person *who)
{
    struct test t;
    bool matches = false;
    for (const char *list = rule->tests; !matches && next_test(&list, &t);)
        matches = passes(&t, claims, who);
    who->role_rules |= rule->role != 0;
    who->team_rules |= rule->role == 0;
    if (matches && proto_role_rank(rule->role) > proto_role_rank(who->role))
        who->role = rule->role;
    if (matches && who->team == NULL)
        who->team = rule->team;
}

void sso_person_read(const struct sso_rules *rules, const struct sso_claims *claims,
                     struct sso_person *out)
{
    *out = (struct sso_person){0};
    out->no_address = read_address(rules, claims, out->address);
    if (out->no_address != NULL)
        out->address[0] = '\0';
    read_name(claims, out->name);
    for (unsigned i = 0; i < rules->n; i++)
        apply(&rules->rule[i], claims, out);
}
