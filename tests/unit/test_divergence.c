/* SPDX-License-Identifier: Apache-2.0
 * What a node concludes about its state from the chains of the others.
 */
#include "ledger/node/divergence.h"
#include "ledger/raft/notice.h"

#include <stdio.h>
#include <string.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static const struct proto_hash one = {.b = {1}}, two = {.b = {2}}, three = {.b = {3}};

/* Node 1, which has a vote, and n others from node 2 on. */
static struct view voters(unsigned n)
{
    struct view v = {.now = {.mono_ms = 200}, .self = 1, .membership = VIEW_VOTER, .n = n};
    for (unsigned i = 0; i < n; i++)
        v.peer[i] = (struct pump_peer){.id = 2 + i, .voter = true, .heard_ms = 100};
    return v;
}

static void heard(struct divergence *d, uint64_t peer, uint64_t index,
                  const struct proto_hash *theirs, const struct proto_hash *ours)
{
    const struct notice said = {.applied = index, .index = index, .chain = *theirs};
    divergence_heard(d, peer, &said, ours);
}

static enum divergence_verdict judged(struct divergence *d, unsigned n)
{
    const struct view v = voters(n);
    return divergence_judge(d, &v);
}

/* The node that differs, by divergence_print; 0: none. */
static unsigned other(const struct divergence *d)
{
    char text[256];
    unsigned id = 0;
    struct proto_text t = proto_text_over(text, sizeof text);
    divergence_print(d, &t);
    const char *node = strstr(text, ", node ");
    if (node)
        assert_int_equal(sscanf(node, ", node %u has ", &id), 1);
    return id;
}

static void F50_two_of_three_decide(void **state)
{
    (void)state;
    struct divergence a = {0};
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 10, &two, NULL); /* our chain at 10 is no longer known: no comparison */
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 10, &two, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED); /* the third one decides */
    assert_int_equal(other(&a), 2);
    heard(&a, 3, 12, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 40, &one, &one); /* it was repaired, and agrees */
    assert_int_equal(other(&a), 0);

    struct divergence b = {0};
    heard(&b, 2, 10, &two, &one);
    heard(&b, 3, 11, &three, &one);
    assert_int_equal(judged(&b, 2), DIVERGENCE_DISPUTED); /* node 2 is compared once more */
    heard(&b, 2, 10, &two, &one);
    assert_int_equal(judged(&b, 2), DIVERGENCE_MINORITY);
    heard(&b, 2, 20, &one, &one);
    assert_int_equal(judged(&b, 2), DIVERGENCE_MINORITY); /* for good */
}

static void F50_without_a_majority_all_stop(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 2, 10, &two, &one);
    assert_int_equal(judged(&a, 1), DIVERGENCE_MINORITY); /* one against one */
    struct divergence b = {0};
    heard(&b, 2, 10, &two, &one);
    assert_int_equal(judged(&b, 4), DIVERGENCE_DISPUTED);
    heard(&b, 3, 10, &two, &one);
    assert_int_equal(judged(&b, 4), DIVERGENCE_DISPUTED); /* two of five may be with us */
    heard(&b, 4, 10, &three, &one);
    assert_int_equal(judged(&b, 4), DIVERGENCE_DISPUTED);
    heard(&b, 2, 10, &two, &one);
    heard(&b, 3, 10, &two, &one);
    assert_int_equal(judged(&b, 4), DIVERGENCE_MINORITY);
}

static void F50_an_entry_that_contradicts_asks_everybody_anew(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 2, 10, &one, &one);
    heard(&a, 3, 10, &one, &one);
    divergence_doubt(&a, 11, &one, &two);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 2, 10, &one, &one); /* from before the entry that contradicted us */
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 12, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    assert_false(a.doubt);
}

/* The third node agreed before the other two differed. That does not show who is right. */
static void F50_an_agreement_of_before_decides_nothing(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 3, 9, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 10, &two, &one);
    heard(&a, 2, 30, &two, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 9, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 10, &one, &one); /* the others differed at this index already */
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
}

/* A node that restarts from an older checkpoint is back at an index where all agreed. Its state is
 * still wrong. */
static void F50_a_restart_does_not_end_a_dispute(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 2, 20, &two, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 2, 14, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 21, &one, &one);
    heard(&a, 3, 15, &one, &one); /* its agreement at 21 still counts */
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 20, &one, &one); /* its state was rebuilt */
    assert_int_equal(other(&a), 0);
}

/* Two nodes that differed at different times are no majority against us: the first one may have
 * been repaired since, and not be far enough yet to show it. holdfast-sim, seed 2065421 of its
 * version. */
static void F50_who_was_mended_is_asked_once_more(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 2, 47, &two, &one);
    heard(&a, 3, 48, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 10, &one, &one); /* its state was rebuilt from the log */
    heard(&a, 3, 87, &three, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 2, 90, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 91, &three, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 92, &three, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_MINORITY);
}

/* The same, but the repaired node has not been heard since. holdfast-sim, seed 3015731 of its
 * version. */
static void F50_who_was_mended_unheard_is_asked_once_more(void **state)
{
    (void)state;
    struct divergence a = {0};
    heard(&a, 3, 22, &three, &one);
    heard(&a, 2, 25, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    heard(&a, 2, 70, &two, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 2, 71, &two, &one); /* still the same difference */
    assert_int_equal(judged(&a, 2), DIVERGENCE_DISPUTED);
    heard(&a, 3, 71, &one, &one);
    assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
}

static void F50_chains_are_told_where_the_other_one_stands(void **state)
{
    (void)state;
    struct divergence a = {0};
    assert_int_equal(divergence_index_for(&a, 2, 50), 50);
    heard(&a, 2, 30, &one, NULL);
    assert_int_equal(divergence_index_for(&a, 2, 50), 30);
    assert_int_equal(divergence_index_for(&a, 2, 20), 20);
}

/* Nodes that joined and left must not fill the table. A new node needs a place in it to get its
 * vote.
 */
static void F50_nodes_that_have_left_are_forgotten(void **state)
{
    (void)state;
    struct divergence a = {0};
    for (uint64_t id = 10; id < 10 + 2 * PUMP_SERVERS_MAX; id++) {
        heard(&a, id, 1, &two, &one); /* it differs, and has no vote */
        assert_int_equal(judged(&a, 2), DIVERGENCE_SOUND);
    }
    heard(&a, 3, 30, &one, &one);
    assert_true(divergence_agrees(&a, 3, 30));
    assert_false(divergence_agrees(&a, 3, 31));
}

static void F50_a_notice_may_grow(void **state)
{
    (void)state;
    uint8_t bytes[NOTICE_TAKE_MAX];
    const struct notice in = {.level = 3,
                              .flags = NOTICE_DISK_SHORT,
                              .applied = 8,
                              .index = 7,
                              .chain = one,
                              .client = proto_str_of("c:1")};
    struct notice out;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    notice_put(&w, &in);
    assert_false(w.full);
    struct proto_reader r = proto_reader_over(bytes, w.n);
    assert_true(notice_get(&r, &out));
    assert_memory_equal(&in, &out, offsetof(struct notice, client));
    assert_true(proto_str_eq(in.client, out.client));

    uint8_t newer[64];
    struct proto_writer n = proto_writer_over(newer, sizeof newer);
    proto_put_array(&n, 13); /* with two fields that this version does not know */
    proto_put_uint(&n, 4);
    proto_put_uint(&n, 0);
    proto_put_uint(&n, 0);
    proto_put_uint(&n, 0);
    proto_put_bin(&n, "", 0);
    proto_put_str(&n, proto_str_of("c:2"));
    for (unsigned i = 0; i < 5; i++)
        proto_put_uint(&n, 5);
    proto_put_uint(&n, 99);
    proto_put_bin(&n, "xyz", 3);
    w = proto_writer_over(bytes, sizeof bytes);
    proto_put_bin(&w, newer, n.n);
    r = proto_reader_over(bytes, w.n);
    assert_true(notice_get(&r, &out));
    assert_int_equal(out.level, 4);
    assert_true(proto_get_end(&r));

    newer[0] = 0x98; /* an array with too few fields */
    w = proto_writer_over(bytes, sizeof bytes);
    proto_put_bin(&w, newer, n.n);
    r = proto_reader_over(bytes, w.n);
    assert_false(notice_get(&r, &out));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F50_two_of_three_decide),
        cmocka_unit_test(F50_without_a_majority_all_stop),
        cmocka_unit_test(F50_an_entry_that_contradicts_asks_everybody_anew),
        cmocka_unit_test(F50_an_agreement_of_before_decides_nothing),
        cmocka_unit_test(F50_a_restart_does_not_end_a_dispute),
        cmocka_unit_test(F50_who_was_mended_is_asked_once_more),
        cmocka_unit_test(F50_who_was_mended_unheard_is_asked_once_more),
        cmocka_unit_test(F50_chains_are_told_where_the_other_one_stands),
        cmocka_unit_test(F50_nodes_that_have_left_are_forgotten),
        cmocka_unit_test(F50_a_notice_may_grow),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
