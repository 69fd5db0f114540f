/* SPDX-License-Identifier: Apache-2.0
 * Bugs that a review of the machine found.
 */
#include "core_rig.h"

/* Version 2^32 - 1 does not count as the one before version 0. */
static void F30_no_price_version_before_the_first(void **state)
{
    struct rig *g = *state;
    struct proto_command c;
    pay(g, PROTO_CMD_deposit, USD(1), "");
    c = reserve_command(g, 100, 5);
    c.body.reserve.price_version = UINT32_MAX;
    assert_int_equal(apply(g, &c), PROTO_STALE_CONFIG);
}

/* A change of the org's billing day changes the window that its holds count in. */
static void F13_an_extend_names_the_end_of_the_changed_window(void **state)
{
    struct rig *g = *state;
    struct proto_command c;
    pay(g, PROTO_CMD_deposit, USD(100), "");
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(1), PROTO_MODE_hard_block);
    struct proto_uuid hold = reserve(g, 100, USD(1), PROTO_OK);
    c = command(g, PROTO_CMD_org_set);
    c.body.org_set = (struct proto_org_set){.name = S("acme"), .billing_day = 20};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.reset_us, START_US + 19 * DAY);
}

/* A rule that changes its window where all places are taken adds none. */
static void F12_a_full_subject_can_still_change_its_rules(void **state)
{
    struct rig *g = *state;
    struct proto_command c;
    for (uint32_t i = 1; i <= 8; i++)
        assert_int_equal(
            budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(i), PROTO_MODE_hard_block),
            i);
    c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_hourly, USD(1),
                       PROTO_MODE_hard_block);
    assert_int_equal(apply(g, &c), PROTO_QUOTA_EXCEEDED);
    c.head.id = uuid_at(g, g->clock_us);
    c.body.budget_put.budget = 3;
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* Texts are cut between two characters for the audit trail, so that its rows can be read. */
static void F37_an_audit_text_is_cut_between_characters(void **state)
{
    struct rig *g = *state;
    uint8_t query[128];
    static uint8_t answer[PROTO_ANSWER_MAX];
    for (unsigned shift = 0; shift < 8; shift++) {
        char name[PROTO_NAME_MAX + 1] = {0};
        for (unsigned i = 0; i < 113 + shift; i++)
            strcat(name, "\"");
        while (strlen(name) + 3 <= PROTO_NAME_MAX)
            strcat(name, "\xe2\x82\xac");
        struct proto_command c = budget_command(g, PROTO_SCOPE_customer, 0, name,
                                                PROTO_WINDOW_daily, USD(1), PROTO_MODE_hard_block);
        assert_int_equal(apply(g, &c), PROTO_OK);
        c = command(g, PROTO_CMD_org_set);
        c.body.org_set = (struct proto_org_set){.name = S(name), .billing_day = 20};
        assert_int_equal(apply(g, &c), PROTO_OK);
    }
    struct proto_query q = {
        .head = {.kind = PROTO_QUERY_audit, .org = g->org, .cred = secret(OPERATOR)}};
    struct proto_writer qw = proto_writer_over(query, sizeof query);
    struct proto_writer aw = proto_writer_over(answer, sizeof answer);
    struct proto_answer a;
    struct proto_str row;
    assert_true(proto_query_put(&qw, &q));
    assert_true(proto_query_seal(query, qw.n, NULL));
    assert_int_equal(core_machine_query(g->m, query, qw.n, 0, &aw), 0);
    assert_true(proto_answer_get(answer, aw.n, &a, NULL));
    assert_int_equal(a.code, PROTO_OK);
    while (a.n > 0 && proto_answer_row(&a, &row)) {
        struct proto_reader r = proto_reader_over(row.p, row.n);
        struct proto_audit_row v;
        if (!proto_audit_row_get(&r, &v))
            fail_msg("an audit row cannot be read: %s", r.error);
    }
}

/* A request cannot replace the env of its key, to escape a budget. */
static void F12_a_keys_env_cannot_be_escaped(void **state)
{
    struct rig *g = *state;
    struct proto_command c = key_command(g, 1, "0000dev", 101);
    pay(g, PROTO_CMD_deposit, USD(100), "");
    c.body.key_create.env = S("dev");
    assert_int_equal(apply(g, &c), PROTO_OK);
    budget(g, PROTO_SCOPE_env, 0, "dev", PROTO_WINDOW_daily, USD(1), PROTO_MODE_hard_block);
    c = reserve_command(g, 101, USD(2));
    c.body.reserve.env = S("prod");
    assert_int_equal(apply(g, &c), PROTO_REQUEST_EXCEEDS_BUDGET);
    c = reserve_command(g, 100, USD(2)); /* for a key without an env the request names it */
    c.body.reserve.env = S("prod");
    assert_int_equal(apply(g, &c), PROTO_OK);
}

static unsigned import_from(struct rig *g, const char *source, uint32_t first, const char *model)
{
    uint8_t rows[PROTO_PRICE_MAX];
    struct proto_price p = {.model = S(model)};
    struct proto_writer w = proto_writer_over(rows, sizeof rows);
    p.points.n = 1;
    p.points.e[0] = (struct proto_point){.unit = PROTO_UNIT_input, .price = 1};
    proto_price_put(&w, &p);
    struct proto_command c = command(g, PROTO_CMD_price_import);
    c.head.org = (struct proto_uuid){{0}};
    c.body.price_import = (struct proto_price_import){.version = 1,
                                                      .source = S(source),
                                                      .first = first,
                                                      .count = 1,
                                                      .rows = {(const char *)rows, (uint32_t)w.n}};
    return apply(g, &c);
}

/* Two imports at the same time never mix their rows. */
static void F30_two_imports_do_not_mix(void **state)
{
    struct rig *g = *state;
    assert_int_equal(import_from(g, "yours", 1, "a"), PROTO_OK);
    assert_int_equal(import_from(g, "mine", 1, "b"), PROTO_OK);
    assert_int_equal(import_from(g, "yours", 2, "c"), PROTO_VERSION_CONFLICT);
    assert_int_equal(import_from(g, "mine", 2, "d"), PROTO_OK);
}

/* Releases of unknown holds. cred: as it is logged. */
static void flood(struct rig *g, uint32_t n, struct proto_hash cred)
{
    enum { BATCH = 1000, EACH = 256 };
    static uint8_t bytes[BATCH][EACH];
    static struct proto_str commands[BATCH];
    struct core_outcome out;
    for (uint32_t done = 0; done < n; done += BATCH) {
        for (uint32_t i = 0; i < BATCH; i++) {
            struct proto_command c = command(g, PROTO_CMD_release);
            struct proto_writer w = proto_writer_over(bytes[i], EACH);
            c.head.cred = cred;
            c.body.release.hold = uuid_at(g, g->clock_us);
            assert_true(proto_command_put(&w, &c));
            commands[i] = (struct proto_str){(const char *)bytes[i], (uint32_t)w.n};
        }
        rig_entry(g, commands, BATCH, &out);
    }
}

static unsigned reserve_released(struct rig *g)
{
    struct proto_command c = reserve_command(g, 100, 0);
    assert_int_equal(release(g, c.head.id), PROTO_HOLD_UNKNOWN);
    return apply(g, &c);
}

static void F36_unknown_holds_cannot_fill_the_store(void **state)
{
    struct rig *g = *state;
    assert_int_equal(reserve_released(g), PROTO_HOLD_CLOSED);
    size_t before = core_machine_records(g->m);
    flood(g, 1000, (struct proto_hash){{0}}); /* without the org's key they leave nothing */
    assert_int_equal(core_machine_records(g->m), before);
    struct proto_hash key = secret(100), sealed;
    proto_sha256_of(key.b, sizeof key.b, &sealed);
    flood(g, 15000, sealed);
    assert_true(core_machine_records(g->m) - before <= 10000);
    assert_int_equal(reserve_released(g), PROTO_OK);
    g->clock_us += 11 * MINUTE;
    assert_int_equal(reserve_released(g), PROTO_HOLD_CLOSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F30_no_price_version_before_the_first),
        RIG_TEST(F13_an_extend_names_the_end_of_the_changed_window),
        RIG_TEST(F12_a_full_subject_can_still_change_its_rules),
        RIG_TEST(F37_an_audit_text_is_cut_between_characters),
        RIG_TEST(F12_a_keys_env_cannot_be_escaped),
        RIG_TEST(F30_two_imports_do_not_mix),
        RIG_TEST(F36_unknown_holds_cannot_fill_the_store),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
