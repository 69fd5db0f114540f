/* SPDX-License-Identifier: Apache-2.0
 * A machine for the tests of child keys. The root has $10 a day, and the org $1,000 and no fee.
 * Tests name a key by the number of its secret. That of child n is CHILD + n.
 */
#ifndef HOLDFAST_TESTS_UNIT_CHILD_RIG_H
#define HOLDFAST_TESTS_UNIT_CHILD_RIG_H

#include "ledger/core/record.h"
#include "tests/unit/core_rig.h"

enum { OLD_KEY = 100, ROOT = 101, CHILD = 10000 }; /* OLD_KEY is from an earlier feature level. */
enum { ROOT_NUMBER = 2, ROOT_BUDGET = 1 };
#define CENTS(n) ((n) * (USD(1) / 100))
#define ACCEPTED(code) assert_int_equal(code, PROTO_OK)
#define KEY_FIELD(name) (1u << offsetof(struct proto_key_set_nth, name))

static uint32_t children_made;

UNUSED static struct proto_command cut_command(struct rig *g, uint32_t parent, int64_t limit)
{
    struct proto_command c = command(g, PROTO_CMD_child_create);
    c.head.cred = secret(parent);
    c.body.child_create = (struct proto_child_create){
        .secret = secret(CHILD + children_made + 1), .ttl_us = 2 * DAY, .budget = limit};
    return c;
}

/* These three return the new child, or 0 if it is refused. */
UNUSED static uint32_t apply_cut(struct rig *g, const struct proto_command *c)
{
    if (apply(g, c) != PROTO_OK)
        return 0;
    assert_int_equal(g->r.body.cut.child, ++children_made);
    return CHILD + children_made;
}

UNUSED static uint32_t cut(struct rig *g, uint32_t parent, int64_t limit)
{
    const struct proto_command c = cut_command(g, parent, limit);
    return apply_cut(g, &c);
}

UNUSED static uint32_t set_aside(struct rig *g, uint32_t parent, int64_t limit)
{
    struct proto_command c = cut_command(g, parent, limit);
    c.body.child_create.set_aside = true;
    return apply_cut(g, &c);
}

UNUSED static unsigned revoke_child(struct rig *g, uint32_t sender, uint32_t child)
{
    struct proto_command c = command(g, PROTO_CMD_child_revoke);
    c.head.cred = secret(sender);
    c.body.child_revoke.child = child - CHILD;
    return apply(g, &c);
}

UNUSED static void set_key(struct rig *g, struct proto_key_set settings)
{
    struct proto_command c = command(g, PROTO_CMD_key_set);
    c.body.key_set = settings;
    ACCEPTED(apply(g, &c));
}

UNUSED static void spend(struct rig *g, uint32_t key, int64_t amount)
{
    ACCEPTED(settle(g, reserve(g, key, amount, PROTO_OK), amount));
}

/* The key can hold this amount, and no more. g->r is the refusal afterwards. */
UNUSED static void assert_room(struct rig *g, uint32_t key, int64_t amount)
{
    struct proto_command c = reserve_command(g, key, amount);
    c.body.reserve.candidates.e[0].model = S(""); /* A direct hold needs no version of the rules. */
    ACCEPTED(apply(g, &c));
    ACCEPTED(release(g, c.head.id));
    c.head.id = uuid_at(g, g->clock_us);
    c.body.reserve.candidates.e[0].amount++;
    assert_int_equal(proto_code_http(apply(g, &c)), 402);
}

/* The answer is valid until the next one. */
UNUSED static struct proto_answer ask(struct rig *g, uint32_t sender, struct proto_query_head head)
{
    static uint8_t answer[PROTO_ANSWER_MAX];
    uint8_t bytes[PROTO_QUERY_MAX];
    struct proto_writer in = proto_writer_over(bytes, sizeof bytes);
    struct proto_writer out = proto_writer_over(answer, sizeof answer);
    struct proto_answer a;
    head.org = g->org;
    head.cred = secret(sender);
    assert_true(proto_query_put(&in, &(struct proto_query){.head = head}));
    assert_true(proto_query_seal(bytes, in.n, NULL));
    assert_int_equal(core_machine_query(g->m, bytes, in.n, g->clock_us, &out), 0);
    assert_true(proto_answer_get(answer, out.n, &a, NULL));
    return a;
}

UNUSED static struct proto_reader first_row(struct proto_answer a)
{
    struct proto_str bytes;
    assert_true(proto_answer_row(&a, &bytes));
    return proto_reader_over(bytes.p, bytes.n);
}

UNUSED static struct proto_child_row row_of(struct rig *g, uint32_t child)
{
    const struct proto_query_head q = {.kind = PROTO_QUERY_child, .after = child - CHILD};
    struct proto_reader r = first_row(ask(g, OPERATOR, q));
    struct proto_child_row row;
    assert_true(proto_child_row_get(&r, &row));
    return row;
}

UNUSED static int child_setup(void **state)
{
    if (rig_setup(state))
        return -1;
    struct rig *g = *state;
    children_made = 0;
    raise_level(g, PROTO_LEVEL_CHILDREN);
    money(g);
    key_create(g, 1, "0000root", ROOT);
    budget(g, PROTO_SCOPE_key, ROOT_NUMBER, "", PROTO_WINDOW_daily, USD(10), HARD);
    return 0;
}

#define CHILD_TEST(f) cmocka_unit_test_setup_teardown(f, child_setup, rig_teardown)

#endif
