/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/lookup.h"

#include "proto/admin/names.h"
#include "proto/admin/nouns.h"
#include "proto/message/hint.h"
#include "proto/secret/child_key.h"
#include "proto/text/plain.h"

#include <stdio.h>
#include <sys/param.h>

/* Records that have a number and a name. */
static const struct kind {
    const char *what, *unknown;
    uint8_t query;
    size_t number, name, dead; /* members of its rows; 0: it has none */
} kinds[] = {
#define KIND(row, number, name, dead)                                                              \
    offsetof(struct proto_##row, number), offsetof(struct proto_##row, name),                      \
        offsetof(struct proto_##row, dead)
    [ADMIN_TEAM] = {"team", "TEAM_UNKNOWN", PROTO_QUERY_teams, KIND(team_row, team, name, deleted)},
    [ADMIN_KEY] = {"key", "KEY_UNKNOWN", PROTO_QUERY_keys, KIND(key_row, key, label, revoked)},
    [ADMIN_BUDGET] = {"budget", "BUDGET_UNKNOWN", PROTO_QUERY_budgets,
                      KIND(budget_row, budget, label, deleted)},
    [ADMIN_TOKEN] = {"token", "NOT_FOUND", PROTO_QUERY_tokens,
                     KIND(token_row, token, label, revoked)},
    [ADMIN_UUID] = {"organisation", "ORG_UNKNOWN", PROTO_QUERY_orgs,
                    KIND(org_row, number, name, deleted)},
    [ADMIN_SERVICE] = {"service", "NOT_FOUND", PROTO_QUERY_services,
                       KIND(service_row, service, name, revoked)},
    [ADMIN_MEMBER] = {"member", "MEMBER_UNKNOWN", PROTO_QUERY_members,
                      offsetof(struct proto_member_row, member), 0, 0},
    [ADMIN_INVITE] = {"invite", "NOT_FOUND", PROTO_QUERY_invites,
                      offsetof(struct proto_invite_row, invite), 0, 0},
    [ADMIN_CHANNEL] = {"channel", "NOT_FOUND", PROTO_QUERY_channels,
                       offsetof(struct proto_channel_row, channel),
                       offsetof(struct proto_channel_row, label), 0},
};

struct proto_str admin_lookup_name(enum admin_kind kind, const union admin_row *row)
{
    const char *at = (const char *)row;
    const bool dead = kinds[kind].dead != 0 && at[kinds[kind].dead];
    return dead ? proto_str_of("")
                : *(const struct proto_str *)(const void *)(at + kinds[kind].name);
}

struct proto_str admin_lookup_forced_name(struct proto_str text)
{
    const uint32_t n = sizeof ADMIN_NAME_PREFIX - 1;
    if (text.n <= n || memcmp(text.p, ADMIN_NAME_PREFIX, n) != 0)
        return proto_str_of("");
    return (struct proto_str){text.p + n, text.n - n};
}

bool admin_lookup_is_name(struct proto_str text, struct proto_str name)
{
    return proto_str_eq(text, name) ||
           (name.n > 0 && proto_str_eq(admin_lookup_forced_name(text), name));
}

bool admin_has_label(yyjson_mut_val *request, yyjson_mut_val *row)
{
    const struct proto_str typed = admin_text_of(request, "label");
    const struct proto_str wanted = proto_name_trim(typed);
    const struct proto_str label = proto_name_trim(admin_text_of(row, "label"));
    return typed.n == 0 || (label.n == wanted.n && proto_hint_finds(wanted, label));
}

static bool has_mark(struct proto_str text)
{
    return text.n > 0 && text.p[0] == '#';
}

/* Reads "3" or "#3", up to UINT32_MAX. Returns 0 for any other text. */
static uint32_t number_of(struct proto_str text)
{
    uint64_t v = 0;
    for (uint32_t i = has_mark(text) ? 1 : 0; i < text.n; i++) {
        if (text.p[i] < '0' || text.p[i] > '9' || v > UINT32_MAX)
            return 0;
        v = v * 10 + (unsigned)(text.p[i] - '0');
    }
    return v <= UINT32_MAX ? (uint32_t)v : 0;
}

bool admin_lookup_begin(struct admin_lookup *l, enum admin_kind kind, struct proto_str text)
{
    *l = (struct admin_lookup){.kind = kind,
                               .query = kinds[kind].query,
                               .what = kinds[kind].what,
                               .want = text,
                               .forced = admin_lookup_forced_name(text)};
    text = proto_plain_trim(text);
    if (kind == ADMIN_UUID)
        return proto_uuid_parse(text, &l->org);
    if (kind == ADMIN_KEY)
        (void)proto_key_public(text, &l->want);
    if (kind == ADMIN_KEY && proto_key_is_child(text)) /* Its public part would name its root. */
        l->want.n += sizeof PROTO_CHILD_MARK;
    l->same_number = number_of(text);
    l->has_mark = l->same_number != 0 && has_mark(text);
    const bool has_names = kinds[kind].name != 0;
    if (!has_names || text.n > PROTO_NAME_MAX)
        l->number = l->same_number;
    if (kind == ADMIN_MEMBER && proto_str_eq(text, proto_str_of("me")))
        l->query = PROTO_QUERY_whoami;
    else if (!has_names) /* the ledger finds an address itself */
        l->name = text;
    return l->number != 0;
}

struct proto_query_head admin_lookup_query(const struct admin_lookup *l)
{
    struct proto_query_head query = {.kind = l->query, .name = l->name};
    if (l->kind == ADMIN_KEY || l->kind == ADMIN_BUDGET)
        query.label = proto_hint_text(l->want);
    return query;
}

static void hit(struct admin_lookup *l, const union admin_row *row, uint32_t number)
{
    char id[PROTO_UUID_TEXT];
    const size_t n = strlen(l->shown);
    l->number = number;
    l->hits++;
    snprintf(id, sizeof id, "%u", (unsigned)number);
    if (l->kind == ADMIN_UUID) {
        l->org = row->orgs.org;
        proto_uuid_print(&l->org, id);
    }
    if (n + strlen(id) + 3 < sizeof l->shown)
        snprintf(l->shown + n, sizeof l->shown - n, "%s%s", n > 0 ? ", " : "", id);
}

/* The first exact name drops the hits that had other blanks. */
static bool is_named(struct admin_lookup *l, struct proto_str typed, struct proto_str name,
                     bool dead)
{
    const struct proto_str has = proto_plain_trim(name), want = proto_plain_trim(typed);
    const bool exact = proto_str_eq(name, typed);
    if ((!dead || !l->alike[0]) && admin_names_alike(has, want))
        (void)snprintf(l->alike, sizeof l->alike, "%.*s", (int)has.n, has.p);
    if (exact && !dead && !l->exact) {
        l->exact = true;
        l->hits = 0;
        l->shown[0] = '\0';
    }
    return exact || (has.n > 0 && !l->exact && proto_str_eq(has, want));
}

static void compare_number(struct admin_lookup *l, uint32_t number, struct proto_str name)
{
    if (number == l->same_number)
        l->number_taken = true;
    name = proto_plain_trim(name);
    if (has_mark(name) && number_of(name) == l->same_number && name.n > l->longest_mark)
        l->longest_mark = name.n;
}

void admin_lookup_compare(struct admin_lookup *l, const union admin_row *row)
{
    const struct kind *k = &kinds[l->kind];
    if (l->query == PROTO_QUERY_whoami) {
        if (row->whoami.member != 0)
            hit(l, row, row->whoami.member);
        return;
    }
    const char *at = (const char *)row;
    const uint32_t number = *(const uint32_t *)(const void *)(at + k->number);
    if (k->name == 0) { /* the ledger has compared the address */
        if (l->name.n > 0)
            hit(l, row, number);
        return;
    }
    const bool dead = k->dead != 0 && *(const bool *)(const void *)(at + k->dead);
    const struct proto_str name = *(const struct proto_str *)(const void *)(at + k->name);
    const bool public = l->kind == ADMIN_KEY && proto_str_eq(row->keys.public, l->want);
    const bool by_forced = l->forced.n > 0 && is_named(l, l->forced, name, dead);
    const bool by_want = is_named(l, l->want, public ? row->keys.public : name, dead && !public);
    const bool named = by_forced || by_want;
    l->fits_forced |= by_forced;
    l->fits_want |= by_want;
    if (l->same_number != 0)
        compare_number(l, number, name);
    if (public || (named && !dead))
        hit(l, row, number);
    else if (named && (l->dead == 0 || number != l->same_number))
        l->dead = number;
    if (named && l->hits == 0 && l->kind == ADMIN_UUID)
        l->org = row->orgs.org;
}

bool admin_lookup_row(struct admin_lookup *l, struct proto_str bytes)
{
    union admin_row row;
    if (!admin_row_get(l->query, bytes, &row))
        return false;
    admin_lookup_compare(l, &row);
    return true;
}

const char *admin_lookup_end(struct admin_lookup *l, char why[ADMIN_WHY_MAX])
{
    const bool org = l->kind == ADMIN_UUID;
    const int n = l->want.n <= PROTO_NAME_MAX ? (int)l->want.n : 0;
    if (l->hits == 0)
        l->number = l->dead != 0 ? l->dead : l->same_number;
    const bool two_names = l->fits_want && l->fits_forced;
    const bool name_and_number = l->number_taken && l->number != l->same_number;
    l->is_ambiguous = two_names || l->hits > 1 || name_and_number;
    if (two_names)
        snprintf(why, ADMIN_WHY_MAX, "one %s is called '%.*s' and another '%.*s': give the %s",
                 l->what, n, l->want.p, (int)MIN(l->forced.n, PROTO_NAME_MAX), l->forced.p,
                 org ? "UUID" : "number");
    else if (l->hits > 1)
        snprintf(why, ADMIN_WHY_MAX, "%u %ss are called '%.*s': give the %s (%s)", l->hits, l->what,
                 n, l->want.p, org ? "UUID" : "number", l->shown);
    else if (name_and_number)
        snprintf(why, ADMIN_WHY_MAX,
                 "'%.*s' is the number of one %s and the name of another: give \"#%0*u\" for the "
                 "number, or \"" ADMIN_NAME_PREFIX "%.*s\" for the name",
                 n, l->want.p, l->what, (int)l->longest_mark, (unsigned)l->same_number, n,
                 l->want.p);
    else if (l->number != 0)
        return NULL;
    else if (l->query == PROTO_QUERY_whoami)
        snprintf(why, ADMIN_WHY_MAX, "'me' is nobody: this credential is not that of a member");
    else if (l->alike[0])
        snprintf(why, ADMIN_WHY_MAX, "no such %s: letter case counts (did you mean '%s'?)", l->what,
                 l->alike);
    else if (org)
        snprintf(why, ADMIN_WHY_MAX, "no organisation is called '%.*s' ('org list' shows all)", n,
                 l->want.p);
    else if (l->kind == ADMIN_MEMBER)
        snprintf(why, ADMIN_WHY_MAX,
                 "no such member ('member list' shows all, 'invite list' who has not accepted)");
    else /* the text may be a secret */
        snprintf(why, ADMIN_WHY_MAX, "no such %s ('%s list' shows all)", l->what, l->what);
    return l->is_ambiguous ? "ambiguous" : kinds[l->kind].unknown;
}
