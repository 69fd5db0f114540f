/* SPDX-License-Identifier: Apache-2.0
 * An org with many keys and budgets: the index of labels, and the quotas of PROTO_LEVEL_MANY_KEYS.
 */
#include "core_rig.h"
#include "ledger/core/label_index.h"
#include "ledger/core/record.h"
#include "proto/message/role.h"

enum { ADMIN = 7, FIRST_SECRET = 1000 };

static struct map below;
static unsigned store_reads;

static int counting_get(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen)
{
    store_reads++;
    return map_get(ctx, key, klen, value, vlen);
}

/* Afterwards the machine has no record in memory, and `store_reads` counts what it reads. */
static void restart_cold(struct rig *g)
{
    struct core_position at;
    rig_restart(g, &below);
    core_machine_position(g->m, &at);
    core_machine_free(g->m);
    g->config.backing.get = counting_get;
    assert_int_equal(core_machine_new(&g->m, &g->config, &at), 0);
    store_reads = 0;
}

/* Creates the key "cN". */
static unsigned sign_up(struct rig *g, uint32_t n)
{
    char label[16], public[16];
    (void)snprintf(label, sizeof label, "c%u", (unsigned)n);
    (void)snprintf(public, sizeof public, "0000p%u", (unsigned)n);
    struct proto_command c = key_command(g, 1, public, FIRST_SECRET + n);
    c.body.key_create.label = S(label);
    return apply(g, &c);
}

static unsigned rename_key(struct rig *g, uint32_t key, const char *label)
{
    struct proto_command c = command(g, PROTO_CMD_key_set);
    c.body.key_set = (struct proto_key_set){
        .key = key, .label = S(label), .given = 1U << offsetof(struct proto_key_set_nth, label)};
    return apply(g, &c);
}

/* Returns the number of the only key that the ledger gives for the label, or 0. */
static uint32_t find(struct rig *g, const char *label)
{
    static uint8_t answer[PROTO_ANSWER_MAX];
    struct proto_query q = {
        .head = {.kind = PROTO_QUERY_keys, .org = g->org, .cred = g->cred, .label = S(label)}};
    struct proto_key_row row = {0};
    do {
        uint8_t bytes[PROTO_QUERY_MAX];
        struct proto_writer in = proto_writer_over(bytes, sizeof bytes);
        struct proto_writer out = proto_writer_over(answer, sizeof answer);
        struct proto_answer a;
        assert_true(proto_query_put(&in, &q) && proto_query_seal(bytes, in.n, NULL));
        assert_int_equal(core_machine_query(g->m, bytes, in.n, g->clock_us, &out), 0);
        assert_true(proto_answer_get(answer, out.n, &a, NULL));
        assert_int_equal(a.code, PROTO_OK);
        for (uint32_t i = 0; i < a.n; i++) {
            struct proto_str encoded;
            assert_int_equal(row.key, 0);
            assert_true(proto_answer_row(&a, &encoded));
            struct proto_reader r = proto_reader_over(encoded.p, encoded.n);
            assert_true(proto_key_row_get(&r, &row));
        }
        q.head.after = a.next;
    } while (q.head.after != 0);
    return row.key;
}

static void F123_older_keys_are_indexed_a_part_at_a_time(void **state)
{
    enum { COMMANDS = 9, KEYS = COMMANDS * CORE_LABELS_PER_COMMAND };
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS - 1);
    for (uint32_t n = 2; n <= KEYS; n++)
        assert_int_equal(sign_up(g, n), PROTO_OK);
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    assert_int_equal(find(g, "c9000"), 9000);

    restart_cold(g);
    assert_int_equal(rename_key(g, 9000, "late"), PROTO_OK);
    assert_in_range(store_reads, CORE_LABELS_PER_COMMAND, 3 * CORE_LABELS_PER_COMMAND);
    assert_int_equal(rename_key(g, 5, "early"), PROTO_OK);
    for (unsigned i = 2; i <= COMMANDS; i++) {
        assert_int_equal(find(g, "early"), 5);
        assert_int_equal(find(g, "late"), 9000);
        assert_int_equal(find(g, "c2000"), 2000);
        assert_int_equal(find(g, "c5") + find(g, "c9000"), 0);
        money(g);
    }
    restart_cold(g);
    assert_int_equal(find(g, "late"), 9000);
    assert_in_range(store_reads, 1, 16);
    map_clear(&below);
}

/* `update` ignores the same spaces as a lookup, and would make a second key if the index did not. */
static void F123_the_index_ignores_every_space(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    assert_int_equal(rename_key(g, 1, "\u1680 ann\u00a0\u1680"), PROTO_OK);
    assert_int_equal(find(g, "ann"), 1);
}

/* Returns the session of member 1. */
static struct proto_hash add_admin(struct rig *g)
{
    struct proto_command c = command(g, PROTO_CMD_invite_make);
    c.body.invite_make = (struct proto_invite_make){.vault = secret(9),
                                                    .person = secret(10),
                                                    .address = S("sealed"),
                                                    .role = PROTO_ROLE_admin,
                                                    .secret = secret(20)};
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = command(g, PROTO_CMD_invite_accept);
    c.head.cred = secret(20);
    c.body.invite_accept.secret = secret(30);
    assert_int_equal(apply(g, &c), PROTO_OK);
    return secret(30);
}

static void F123_the_keys_of_a_leaver_are_found_without_reading_all(void **state)
{
    enum { KEYS = 6000, OLD = 300, NEW = 5000, ROTATED = 2000 };
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS - 1);
    const struct proto_hash admin = add_admin(g);
    for (uint32_t n = 2; n <= KEYS; n++) {
        if (n == KEYS / 2)
            raise_level(g, PROTO_LEVEL_MANY_KEYS);
        if (n == OLD || n == NEW)
            g->cred = admin;
        assert_int_equal(sign_up(g, n), PROTO_OK);
        g->cred = secret(OPERATOR);
    }
    struct proto_command c = command(g, PROTO_CMD_key_rotate);
    c.head.cred = admin;
    c.body.key_rotate =
        (struct proto_key_rotate){.key = ROTATED, .public = S("0000new"), .secret = secret(40)};
    assert_int_equal(apply(g, &c), PROTO_OK);

    restart_cold(g);
    c = command(g, PROTO_CMD_member_remove);
    c.body.member_remove.member = 1;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_in_range(store_reads, 1, KEYS / 3);
    const struct core_alert *alert =
        core_get_numbered(g->m, CORE_TABLE_alert, &g->org, core_org_get(g->m, &g->org)->alerts);
    assert_non_null(alert);
    assert_true(proto_str_eq(core_str(alert->label, alert->label_n),
                             S("#300 c300, #2000 c2000, #5000 c5000")));
    map_clear(&below);
}

static void F123_only_the_new_level_allows_more_keys(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS - 1);
    core_org_get(g->m, &g->org)->live_keys = CORE_OLD_KEYS_MAX;
    assert_int_equal(sign_up(g, 2), PROTO_QUOTA_EXCEEDED);
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    core_org_get(g->m, &g->org)->live_keys = CORE_KEYS_MAX - 1;
    assert_int_equal(sign_up(g, 2), PROTO_OK);
    assert_int_equal(sign_up(g, 3), PROTO_QUOTA_EXCEEDED);
}

/* The org counts the budgets of a scope in 16 bits, and does not look into a scope with 0. */
static void F123_a_budget_binds_when_its_scope_has_65536(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    money(g);
    core_org_get(g->m, &g->org)->budgets_in_scope[PROTO_SCOPE_customer] = UINT16_MAX - 1;
    budget(g, PROTO_SCOPE_customer, 0, "ann", PROTO_WINDOW_daily, USD(1), HARD);
    budget(g, PROTO_SCOPE_customer, 0, "bob", PROTO_WINDOW_daily, USD(1), HARD);
    assert_int_equal(reserve_for(g, "bob", USD(2)), PROTO_REQUEST_EXCEEDS_BUDGET);
}

static void become_admin(struct rig *g)
{
    struct proto_command c = command(g, PROTO_CMD_token_create);
    c.body.token_create = (struct proto_token_create){.public = S("0000admin000"),
                                                      .secret = secret(ADMIN),
                                                      .label = S("backend"),
                                                      .role = PROTO_ROLE_admin};
    assert_int_equal(apply(g, &c), PROTO_OK);
    g->cred = secret(ADMIN);
}

static void F123_the_changes_of_an_hour_grow_with_the_keys(void **state)
{
    enum { KEYS = CORE_CHANGES_MAX / CORE_CHANGES_PER_RECORD + 100 };
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS - 1);
    become_admin(g);
    uint32_t changes = 0;
    for (uint32_t n = 2; n <= KEYS; n++, changes++)
        assert_int_equal(sign_up(g, n), PROTO_OK);
    while (rename_key(g, 1, "x") == PROTO_OK)
        changes++;
    assert_int_equal(changes, CORE_CHANGES_MAX);

    g->cred = secret(OPERATOR);
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    g->cred = secret(ADMIN);
    while (changes <= 2 * CORE_CHANGES_MAX && rename_key(g, 1, "x") == PROTO_OK)
        changes++;
    assert_int_equal(g->r.code, PROTO_LIMIT_REQUESTS);
    assert_int_equal(changes, KEYS * CORE_CHANGES_PER_RECORD);
    tick(g, HOUR);
    assert_int_equal(rename_key(g, 1, "x"), PROTO_OK);
}

static unsigned start_run(struct rig *g, uint32_t n)
{
    char public[16];
    (void)snprintf(public, sizeof public, "0000r%u", (unsigned)n);
    struct proto_command c = key_command(g, 1, public, FIRST_SECRET + n);
    c.body.key_create.label = S("run-7f3a91c2e05b");
    c.body.key_create.expires_us = g->clock_us + HOUR;
    c.body.key_create.window = PROTO_WINDOW_absolute;
    c.body.key_create.budget = USD(1);
    return apply(g, &c);
}

static void F123_a_full_org_finds_expired_runs_in_several_commands(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_MANY_KEYS);
    for (uint32_t i = 0; i < CORE_OLD_BUDGETS_MAX; i++) {
        char name[16];
        (void)snprintf(name, sizeof name, "c%u", (unsigned)i);
        budget(g, PROTO_SCOPE_customer, 0, name, PROTO_WINDOW_daily, USD(1), HARD);
    }
    core_org_get(g->m, &g->org)->live_budgets = CORE_BUDGETS_MAX - 1;
    assert_int_equal(start_run(g, 1), PROTO_OK);
    tick(g, HOUR);
    assert_int_equal(start_run(g, 2), PROTO_QUOTA_EXCEEDED);
    assert_int_equal(start_run(g, 2), PROTO_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F123_older_keys_are_indexed_a_part_at_a_time),
        RIG_TEST(F123_the_index_ignores_every_space),
        RIG_TEST(F123_the_keys_of_a_leaver_are_found_without_reading_all),
        RIG_TEST(F123_only_the_new_level_allows_more_keys),
        RIG_TEST(F123_a_budget_binds_when_its_scope_has_65536),
        RIG_TEST(F123_the_changes_of_an_hour_grow_with_the_keys),
        RIG_TEST(F123_a_full_org_finds_expired_runs_in_several_commands),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
