/* SPDX-License-Identifier: Apache-2.0
 * The leader's table of turn notes (F106).
 */
#include "ledger/attention/turn_table.h"
#include "proto/message/codes.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { ABSENT = -1, QUIET_ORG = 1, BUSY_ORG = 2, FLOOD = 200 };

static struct turn_table table;
static struct turn_now now;

/* All these names are in one set. */
static struct proto_uuid name_of(unsigned number)
{
    return (struct proto_uuid){.b[15] = (uint8_t)number};
}

static struct proto_answer ask(const struct proto_turn_request *request)
{
    static char in[PROTO_TURN_MESSAGE_MAX], out[PROTO_TURN_MESSAGE_MAX];
    struct proto_writer w = proto_writer_over(in, sizeof in);
    struct proto_writer reply = proto_writer_over(out, sizeof out);
    struct proto_answer answer;
    proto_turn_request_put(&w, request);
    now.mono_ms++;
    now.applied_index++;
    turn_table_answer(&table, (struct proto_str){in, (uint32_t)w.n}, &now, &reply);
    assert_true(proto_answer_get(out, reply.n, &answer, NULL));
    return answer;
}

static void put(unsigned number, uint32_t owner, char content)
{
    const char sealed[PROTO_TURN_SEALED] = {content};
    const struct proto_turn_request request = {
        .puts = {1, {{name_of(number), {sealed, sizeof sealed}, true, 0}}}, .owner = owner};
    assert_int_equal(ask(&request).code, PROTO_OK);
}

/* Returns the note's earlier claims, or ABSENT. */
static int claim(unsigned number)
{
    const struct proto_turn_request request = {.names = {1, {{name_of(number)}}},
                                               .end = PROTO_TURN_LEFT};
    struct proto_answer answer = ask(&request);
    struct proto_str bytes;
    struct proto_turn_row row;
    if (answer.n == 0)
        return ABSENT;
    assert_true(proto_answer_row(&answer, &bytes));
    struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
    assert_true(proto_turn_row_get(&r, &row));
    return row.claims;
}

static void turn_table_keeps_claims_until_a_new_note_or_term(void **state)
{
    (void)state;
    put(1, QUIET_ORG, 'a');
    assert_int_equal(claim(1), 0);
    put(1, QUIET_ORG, 'a');
    assert_int_equal(claim(1), 1);
    put(1, QUIET_ORG, 'b');
    assert_int_equal(claim(1), 0);
    now.term++;
    assert_int_equal(claim(1), ABSENT);
}

static void turn_table_lets_a_flood_replace_only_its_own_unclaimed_notes(void **state)
{
    (void)state;
    now.term++;
    put(1, QUIET_ORG, 'a');
    put(2, BUSY_ORG, 'a');
    put(3, BUSY_ORG, 'a');
    assert_int_equal(claim(3), 0);
    for (unsigned number = 4; number < FLOOD; number++)
        put(number, BUSY_ORG, 'a');
    assert_int_equal(claim(1), 0);
    assert_int_equal(claim(2), ABSENT);
    assert_int_equal(claim(3), 1);
    put(FLOOD, QUIET_ORG, 'a');
    assert_int_equal(claim(FLOOD), 0);
}

static void turn_table_rejects_a_short_note(void **state)
{
    (void)state;
    const struct proto_turn_request request = {.puts = {1, {{.sealed = {"short", 5}}}}};
    assert_int_equal(ask(&request).code, PROTO_MALFORMED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(turn_table_keeps_claims_until_a_new_note_or_term),
        cmocka_unit_test(turn_table_lets_a_flood_replace_only_its_own_unclaimed_notes),
        cmocka_unit_test(turn_table_rejects_a_short_note),
    };
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    turn_table_close(&table);
    return failed;
}
