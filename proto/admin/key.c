/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/nouns.h"

#include "proto/base/random.h"
#include "proto/budget.h"

#define WHICH(message) ADMIN(message, "key", key, KEY, "the key", .must = true)
/* What `create` and `set` have in common. An empty --models must not lift a key's restriction. */
#define SETTINGS(message, is_new)                                                                  \
    ADMIN(message, "label", label, TEXT, "what it is for; commands take it as the key's name"),    \
        ADMIN(message, "env", env, TEXT, "its environment, as prod or staging"),                   \
        ADMIN(message, "expires", expires_us, TIME,                                                \
              "a date, a time, 30d, 12h, or never, as at first"),                                  \
        ADMIN(message, "models", models, MODELS,                                                   \
              "the models it may use, as the catalogue names them or as claude-*; *, as at "       \
              "first: all",                                                                        \
              .empty_is_all = (is_new))
#define CHILDREN(message)                                                                          \
    ADMIN(message, "children", children, NUMBER,                                                   \
          "child keys that it may cut a day; a new key has 100000. 0: none, and no paid tools",    \
          .max = PROTO_CHILD_CUTS_MAX)

static const struct admin_field create[] = {
    ADMIN(key_create, "team", team, TEAM, "the team it belongs to (default:\tnone)"),
    SETTINGS(key_create, true),
    ADMIN(key_create, "budget", budget, MONEY,
          "what it may spend in a window; the key never works without this budget"),
    ADMIN(key_create, "window", window, NAMED, "of that budget (default:\tmonthly)",
          .name_of = proto_window_name, .words = ADMIN_WORDS(PROTO_WINDOWS)),
    ADMIN(key_create, "personal", personal, FLAG,
          "it is your own, and your budgets as a member count it; a member's key always is"),
    ADMIN(key_create, "member", member, MEMBER, "it is a personal key of this member"),
    CHILDREN(key_create),
    ADMIN_UPDATE("if a key of the same owner has this label, change that one; its text stays"),
    {0}};
static const struct admin_field set[] = {
    WHICH(key_set),
    SETTINGS(key_set, false),
    ADMIN(key_set, "team", team, TEAM,
          "the team it moves to; what it has spent stays with the old team"),
    ADMIN_ASIDE("no_team", FLAG, "takes the key out of its team"),
    ADMIN(key_set, "blocked", blocked, SWITCH, "its calls are refused, until you say no again"),
    CHILDREN(key_set),
    {0}};

static const struct admin_field row[] = {
    ADMIN_COLUMN(key_row, key, NUMBER),
    ADMIN_DETAIL(key_row, team, NUMBER),
    ADMIN_COLUMN(key_row, team_name, TEXT),
    ADMIN_COLUMN(key_row, public, TEXT),
    ADMIN_COLUMN(key_row, label, TEXT),
    ADMIN_COLUMN(key_row, env, TEXT),
    ADMIN_COLUMN(key_row, spent, MONEY),
    ADMIN_COLUMN(key_row, revoked, SWITCH),
    ADMIN(key_row, "expires", expires_us, TIME, NULL),
    ADMIN(key_row, "created", created_us, TIME, NULL, .detail = true),
    ADMIN(key_row, "overlap_ends", overlap_us, TIME, NULL, .detail = true),
    ADMIN_COLUMN(key_row, models, MODELS),
    ADMIN_DETAIL(key_row, member, NUMBER),
    ADMIN(key_row, "email", address, SEALED, NULL, .sparse = true),
    ADMIN(key_row, "stopped", stop, NAMED, NULL, .name_of = proto_key_stop_name, .sparse = true),
    ADMIN_SPARSE(key_row, blocked, SWITCH),
    ADMIN(key_row, "stops", stops_us, TIME, NULL, .sparse = true),
    ADMIN_SPARSE(key_row, maker_left, SWITCH),
    ADMIN_DETAIL(key_row, maker, NUMBER),
    ADMIN_DETAIL(key_row, children, NUMBER),
    ADMIN_DETAIL(key_row, has_children, SWITCH),
    ADMIN(key_row, "blocked_by", blocked_by, NAMED, NULL, .name_of = proto_blocker_name,
          .detail = true),
    {0}};
static const struct admin_field list[] = {
    ADMIN(query_head, "member", of, MEMBER, "only the personal keys of this member, or: me"), {0}};

static const struct admin_field rotate[] = {
    WHICH(key_rotate),
    ADMIN(key_rotate, "overlap", overlap_s, SPAN,
          "how long the old text works on, as 24h (default:\tnot at all)",
          .max = PROTO_OVERLAP_MAX_S),
    {0}};
static const struct admin_field revoke[] = {WHICH(key_revoke), ADMIN_REASON(key_revoke), {0}};

static const struct admin_field created[] = {ADMIN_COLUMN(key_create, public, TEXT), {0}};
static const struct admin_field rotated[] = {ADMIN_COLUMN(key_rotate, public, TEXT), {0}};

void admin_make_secret(struct admin_reader *r,
                       void (*make)(const uint8_t *, const uint8_t *, char *),
                       struct proto_str *public, struct proto_hash *hash)
{
    uint8_t random[8 + 32];
    base_random(random, sizeof random);
    make(random, random + 8, r->secret);
    explicit_bzero(random, sizeof random);
    *public = (struct proto_str){r->secret + strlen("sk-hf-"), PROTO_KEY_PUBLIC_LEN};
    proto_key_hash(proto_str_of(r->secret), hash);
}

static bool complete_create(struct admin_reader *r, void *body)
{
    struct proto_key_create *k = body;
    if (admin_is_true(r->object, "update") && proto_name_trim(k->label).n == 0)
        return admin_refuse(r, "label", " is missing: it says which key to update");
    if (!admin_member(r, "budget") && k->window != 0)
        return admin_refuse(r, "budget", " is missing: a window belongs to a budget");
    if (admin_member(r, "budget") && k->window == 0)
        k->window = PROTO_WINDOW_monthly;
    k->no_children = admin_member(r, "children") && k->children == 0;
    admin_make_secret(r, proto_key_make, &k->public, &k->secret);
    return true;
}

static bool complete_set(struct admin_reader *r, void *body)
{
    (void)body;
    if (!yyjson_mut_get_bool(admin_member(r, "no_team")))
        return true;
    r->given |= 1u << offsetof(struct proto_key_set_nth, team);
    return !admin_member(r, "team") || admin_refuse(r, "no_team", " contradicts the team");
}

static bool complete_rotate(struct admin_reader *r, void *body)
{
    struct proto_key_rotate *k = body;
    admin_make_secret(r, proto_key_make, &k->public, &k->secret);
    return true;
}

static const struct admin_operation operations[] = {
    {"create", "Makes a key and prints it, only this once.", .command = PROTO_CMD_key_create,
     .fields = create, .complete = complete_create, .shows = "api_key", .tells = created,
     .notes =
         "The ledger stores only a hash of the key. A lost key cannot be shown again: rotate it.",
     .example = "--label notebook --budget 50"},
    {"list", "Lists the keys of an organisation by their public parts.", .query = PROTO_QUERY_keys,
     .fields = list, .row = row, .rows = "keys"},
    {"set", "Changes what is given of a key. Its text stays as it is.", ADMIN_CHANGE(key_set),
     .fields = set, .complete = complete_set,
     .notes = "A team's lead can block the team's keys, and lift a lead's block.",
     .example = "--key notebook --models gpt-4o-mini"},
    {"revoke", "Ends a key at once.", .command = PROTO_CMD_key_revoke, .fields = revoke,
     .now = {"revoked", true}, .example = "--key 3 --reason leaked"},
    {"rotate", "Replaces the text of a key. Its budgets, limits and history stay.",
     .command = PROTO_CMD_key_rotate, .fields = rotate, .complete = complete_rotate,
     .shows = "api_key", .tells = rotated,
     .notes = "The old text ends at once, or after the overlap. Another rotation, or revoking the "
              "key, ends the overlap.",
     .example = "--key notebook --overlap 24h"},
    {0}};
const struct admin_noun admin_key = {"key", "Manages the keys that API clients present.",
                                     operations};
