/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/left.h"
#include "proto/admin/nouns.h"

#include "proto/base/random.h"
#include "proto/message/hint.h"
#include "proto/rules/budget.h"

#define WHICH(message) ADMIN(message, "key", key, KEY, "the key", .must = true)
/* What `create` and `set` have in common. An empty --models must not lift a key's restriction. */
#define SETTINGS(message, is_new)                                                                  \
    ADMIN(message, "label", label, TEXT,                                                           \
          "a label, which other commands accept as the name of the key"),                          \
        ADMIN(message, "env", env, TEXT, "the key's environment, such as prod or staging"),        \
        ADMIN(message, "customer", customer, TEXT,                                                 \
              "the customer that all calls of the key and its child keys count towards"),          \
        ADMIN(message, "expires", expires_us, TIME,                                                \
              "when the key expires: a date, a time, a duration such as 30d or 12h, or never "     \
              "(default:\tnever)"),                                                                \
        ADMIN(message, "models", models, MODELS,                                                   \
              "the models that the key may use, as catalogue names or patterns such as claude-* "  \
              "(default:\t*, all models)",                                                         \
              .empty_is_all = (is_new))
#define CHILDREN(message)                                                                          \
    ADMIN(message, "children", children, NUMBER,                                                   \
          "how many child keys it and its descendants may create per day; 0 disables child keys "  \
          "and paid tools (default: 100000)",                                                      \
          .max = PROTO_CHILD_CUTS_MAX)

static const struct admin_field create[] = {
    ADMIN(key_create, "team", team, TEAM, "the team that owns the key (default:\tnone)"),
    SETTINGS(key_create, true),
    ADMIN(key_create, "budget", budget, MONEY,
          "the key's spending limit per window; the key is never usable without this budget"),
    ADMIN(key_create, "window", window, NAMED, "the window of that budget (default:\tmonthly)",
          .name_of = proto_window_name, .words = ADMIN_WORDS(PROTO_WINDOWS)),
    ADMIN(key_create, "personal", personal, FLAG,
          "create a personal key that counts towards your member budgets; always set for the "
          "member role"),
    ADMIN(key_create, "member", member, MEMBER, "create a personal key for this member"),
    CHILDREN(key_create),
    ADMIN_UPDATE("update the key with this label and owner if it exists, keeping its secret"),
    {0}};
static const struct admin_field set[] = {
    WHICH(key_set),
    SETTINGS(key_set, false),
    ADMIN(key_set, "team", team, TEAM,
          "move the key to this team; past spending stays with the old team"),
    ADMIN_ASIDE("no_team", FLAG, "remove the key from its team"),
    ADMIN(key_set, "blocked", blocked, SWITCH, "block or unblock calls with this key"),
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
    ADMIN_SPARSE(key_row, customer, TEXT),
    {0}};
static const struct admin_field show[] = {
    ADMIN(query_head, "key", of, KEY, "the key", .must = true), {0}};
static const struct admin_field list[] = {
    ADMIN(query_head, "member", of, MEMBER, "only the personal keys of this member (or 'me')"),
    ADMIN_LABEL_FILTER("keys"),
    ADMIN(query_head, "search", search, TEXT,
          "only keys whose label, public part, environment, customer or team contains this text"),
    {0}};

static bool keeps(yyjson_mut_val *request, yyjson_mut_val *key)
{
    static const char *const searched[] = {"label", "public", "env", "customer", "team_name"};
    const struct proto_str search = admin_text_of(request, "search");
    bool is_found = false;
    for (size_t i = 0; i < sizeof searched / sizeof *searched; i++)
        is_found = is_found || proto_hint_finds(search, admin_text_of(key, searched[i]));
    return is_found && admin_has_label(request, key);
}

static const struct admin_field rotate[] = {
    WHICH(key_rotate),
    ADMIN(key_rotate, "overlap", overlap_s, SPAN,
          "how long the old secret stays valid, such as 24h (default:\tno overlap)",
          .max = PROTO_OVERLAP_MAX_S),
    {0}};
static const struct admin_field revoke[] = {WHICH(key_revoke), ADMIN_REASON(key_revoke), {0}};

static const struct admin_field created[] = {ADMIN_COLUMN(key_create, public, TEXT), {0}};
static const struct admin_field rotated[] = {ADMIN_COLUMN(key_rotate, public, TEXT), {0}};

void admin_make_secret(struct admin_reader *r,
                       void (*make)(const uint8_t *, const uint8_t *, char *),
                       struct proto_str *public, struct proto_hash *hash)
{
    uint8_t random[ADMIN_SEED_BYTES];
    if (r->seed != NULL)
        memcpy(random, r->seed, sizeof random);
    else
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
    {"create", "Creates an API key and prints it once.", .command = PROTO_CMD_key_create,
     .fields = create, .complete = complete_create, .shows = "api_key", .tells = created,
     .notes = "The ledger stores only a hash of the key, so it cannot be shown again. If you lose "
              "a key, rotate it.",
     .example = "--label notebook --budget 50"},
    {"list", "Lists the keys of an organisation, without their secrets.", .query = PROTO_QUERY_keys,
     .fields = list, .keeps = keeps, .row = row, .rows = "keys"},
    {"show", "Shows a key, what it has left, and the budgets that bind it.",
     .query = PROTO_QUERY_caller, .fields = show, .row = row, .run = admin_left_run,
     .notes = "A call can also meet the budgets of its model and provider, and of the names that it "
              "sends.",
     .example = "--key notebook"},
    {"set", "Changes the specified settings of a key, keeping its secret.", ADMIN_CHANGE(key_set),
     .fields = set, .complete = complete_set,
     .notes =
         "A team lead can block the team's keys, and unblock keys that were blocked by a lead.",
     .example = "--key notebook --models gpt-6-luna"},
    {"revoke", "Revokes a key immediately.", .command = PROTO_CMD_key_revoke, .fields = revoke,
     .now = {"revoked", true}, .example = "--key '#3' --reason leaked"},
    {"rotate", "Replaces the secret of a key, keeping its budgets, limits and history.",
     .command = PROTO_CMD_key_rotate, .fields = rotate, .complete = complete_rotate,
     .shows = "api_key", .tells = rotated,
     .notes =
         "The old secret expires immediately, or after the overlap period. After a second rotation "
         "with an overlap, all old secrets work until the new deadline, but none for more "
         "than 30 days. A rotation without an overlap ends them all.",
     .example = "--key notebook --overlap 24h"},
    {0}};
const struct admin_noun admin_key = {"key", "Manages API keys.", operations};
