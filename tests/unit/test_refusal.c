/* SPDX-License-Identifier: Apache-2.0
 * The texts of refusals that are too dear to get from a cluster. The others are in
 * tests/e2e/typed-values.test.mjs.
 */
#include "ledger/core/core.h"
#include "ledger/core/login.h"
#include "ledger/usage/page.h"
#include "proto/admin/refusal.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define MINUTE_US INT64_C(60000000)
#define DAY_US (1440 * MINUTE_US)

static char why[ADMIN_WHY_MAX];

static void refuse(const struct proto_command *c, uint16_t code, const struct admin_cause *cause)
{
    admin_refusal(c, &(struct proto_result){.code = code}, cause, "--", why);
}

/* The commas that group digits do not count. */
static void assert_names(int64_t number, const char *what)
{
    char wanted[80], plain[ADMIN_WHY_MAX] = "";
    for (size_t i = 0, n = 0; why[i]; i++)
        if (why[i] != ',')
            plain[n++] = why[i];
    (void)snprintf(wanted, sizeof wanted, " %lld %s", (long long)number, what);
    if (!strstr(plain, wanted))
        fail_msg("'%s' lacks '%s'", why, wanted);
}

static void F47_each_limit_of_a_command_is_named(void **state)
{
#define QUOTA(command) PROTO_CMD_##command, PROTO_QUOTA_EXCEEDED
    static const struct {
        uint8_t kind, code;
        int64_t number;
        const char *what;
    } cases[] = {
        {QUOTA(team_create), CORE_TEAMS_MAX, "teams"},
        {QUOTA(key_create), CORE_KEYS_MAX, "keys"},
        {QUOTA(budget_put), CORE_BUDGETS_MAX, "budgets"},
        {QUOTA(budget_raise), PROTO_NEW_NAMES, "a day"},
        {QUOTA(limit_put), CORE_LIMITS_MAX, "limits"},
        {QUOTA(customer_block), CORE_BLOCKED_MAX, "customers"},
        {QUOTA(guardrail_bind), CORE_BINDINGS_MAX, "teams and keys"},
        {QUOTA(prompt_put), CORE_BINDINGS_MAX, "teams and keys"},
        {QUOTA(channel_test), CORE_ALERTS_MAX, "alerts"},
        {QUOTA(channel_test), CORE_ITEMS_MAX, "messages"},
        {QUOTA(token_create), CORE_TOKENS_MAX, "admin tokens"},
        {QUOTA(session_start), CORE_SESSIONS_MAX, "times"},
        {QUOTA(service_make), CORE_SERVICES_MAX, "services"},
        {QUOTA(price_import), CORE_PRICE_ROWS_MAX, "rows"},
        {PROTO_CMD_key_set, PROTO_LIMIT_REQUESTS, CORE_CHANGES_MAX, "changes"},
        {PROTO_CMD_cluster_add, PROTO_MALFORMED, CORE_ADDRESS_MAX, "bytes"},
        /* proto/ cannot include these numbers, so its texts repeat them. */
        {PROTO_CMD_deposit, PROTO_COMMAND_TOO_OLD, CORE_ADMIN_HORIZON_US / DAY_US, "days"},
        {PROTO_CMD_deposit, PROTO_MALFORMED, CORE_ID_AHEAD_MAX_US / MINUTE_US, "minutes"},
        {PROTO_CMD_adjust, PROTO_NOT_FOUND, CORE_LATE_WINDOW_US / DAY_US, "days"},
        {PROTO_CMD_token_create, PROTO_FORBIDDEN, CORE_FRESH_US / MINUTE_US, "minutes"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct proto_command c = {.head.kind = cases[i].kind};
        refuse(&c, cases[i].code, &(struct admin_cause){0});
        assert_names(cases[i].number, cases[i].what);
    }
}

static void F47_each_limit_of_a_report_is_named(void **state)
{
    const struct proto_query q = {.head.kind = PROTO_QUERY_usage};
    const struct admin_cause cause = {0};
    (void)state;
    admin_query_refusal(&q, PROTO_USAGE_TOO_WIDE, &cause, "", why);
    assert_names(USAGE_REPORT_MS, "ms");
    assert_names(USAGE_REPORT_BYTES >> 20, "MiB");
    admin_query_refusal(&q, PROTO_NOT_FOUND, &cause, "", why);
    assert_names(USAGE_REPORTS_KEPT, "reports");
}

static void F47_a_key_with_a_budget_is_told_which_of_two_limits_is_reached(void **state)
{
    const struct proto_command c = {.head.kind = PROTO_CMD_key_create, .body.key_create.window = 1};
    const union admin_row live = {.budgets.budget = 1}, deleted = {.budgets.deleted = true};
    const unsigned query = admin_cause_query(&c, PROTO_QUOTA_EXCEEDED);
    struct admin_cause cause = {0};
    (void)state;
    for (unsigned i = 0; i < CORE_BUDGETS_MAX; i++)
        admin_cause_row(&cause, &c, query, i > 0 ? &live : &deleted);
    refuse(&c, PROTO_QUOTA_EXCEEDED, &cause);
    assert_names(CORE_KEYS_MAX, "keys");
    admin_cause_row(&cause, &c, query, &live);
    refuse(&c, PROTO_QUOTA_EXCEEDED, &cause);
    assert_string_equal(why, "an organisation can have at most 250,000 budgets: delete one first");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F47_each_limit_of_a_command_is_named),
        cmocka_unit_test(F47_each_limit_of_a_report_is_named),
        cmocka_unit_test(F47_a_key_with_a_budget_is_told_which_of_two_limits_is_reached),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
