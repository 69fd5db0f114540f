/* SPDX-License-Identifier: Apache-2.0
 * What an edge learns of a route, and what it makes of a running answer (F53, F61). Times are
 * given, so nothing waits.
 */
#include "edge/cost/output.h"
#include "edge/dialect/usage.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

static const struct edge_whose anybody;

static void learn(struct edge_profile *p, unsigned times, struct edge_profile_answer answer)
{
    while (times-- > 0)
        edge_profile_learn(p, &answer);
}

static void F61_text_counts_a_token_a_byte_until_the_route_is_known(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_profile_answer answer = {.tokens = 1016, .text_bytes = 4000, .ms = 2000};
    learn(&p, PROFILE_REPORTS_FEW - 1, answer);
    assert_int_equal(edge_profile_tokens_at_most(&p, 4000, 4000), 4000);
    learn(&p, 1, answer);
    assert_int_equal(edge_profile_tokens_at_most(&p, 4000, 4000),
                     2000 + PROFILE_MARKS); /* double */
    learn(&p, PROFILE_REPORTS - PROFILE_REPORTS_FEW, answer);
    assert_int_equal(edge_profile_tokens_at_most(&p, 4000, 4000),
                     1248 + PROFILE_MARKS); /* 1.25 x 250 / 1000, and 312 is its whole part */
    answer.tokens = 2016;
    learn(&p, 1, answer);
    assert_int_equal(edge_profile_tokens_at_most(&p, 4000, 4000), 2500 + PROFILE_MARKS);
}

static void F61_a_short_answer_does_not_spoil_the_ratio(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    learn(&p, PROFILE_REPORTS,
          (struct edge_profile_answer){.tokens = 1000, .text_bytes = 4000, .ms = 10000});
    learn(&p, 1, (struct edge_profile_answer){.tokens = 3, .text_bytes = 2, .ms = 100});
    assert_in_range(edge_profile_tokens_at_most(&p, 4000, 4000), 1000, 1300);
}

static void F61_thinking_does_not_spoil_the_ratio(void **state)
{
    (void)state;
    struct edge_profile shown = {0}, hidden = {0};
    learn(&shown, PROFILE_REPORTS,
          (struct edge_profile_answer){
              .tokens = 1100, .hidden = 1000, .text_bytes = 4400, .words = 800, .ms = 9000});
    learn(&hidden, PROFILE_REPORTS,
          (struct edge_profile_answer){
              .tokens = 2100, .hidden = 1100, .text_bytes = 4000, .ms = 9000});
    assert_in_range(edge_profile_tokens_at_most(&shown, 4400, 4400), 1100, 1400);
    assert_in_range(edge_profile_tokens_at_most(&hidden, 4000, 4000), 1000, 1300);
}

/* Each answer has 500 tokens of thinking, and 500 more in 2,000 bytes. */
static void F95_a_summary_does_not_pass_for_all_the_thinking(void **state)
{
    (void)state;
    struct edge_profile summary = {0}, dense = {0}, unmarked = {0};
    struct edge_profile_answer answer = {.tokens = 1000, .hidden = 500, .ms = 9000};
    answer.thought_bytes = 400;
    answer.text_bytes = 2400;
    learn(&summary, PROFILE_REPORTS, answer);
    assert_in_range(edge_profile_tokens_at_most(&summary, 2000, 2000), 500, 650);
    answer.thought_bytes = 1000;
    answer.text_bytes = 3000;
    learn(&dense, PROFILE_REPORTS, answer);
    assert_in_range(edge_profile_tokens_at_most(&dense, 3000, 3000), 1000, 1300);
    answer.thought_bytes = 0;
    answer.words = 600;
    learn(&unmarked, PROFILE_REPORTS, answer);
    assert_in_range(edge_profile_tokens_at_most(&unmarked, 3000, 3000), 1000, 1300);
}

/* The model writes 60 tokens a second. All its tokens would fit in half of the text's bytes. */
static void short_reported_reasoning_inflates_neither_ratio_nor_pace(void **state)
{
    (void)state;
    struct edge_profile without = {0}, with = {0};
    struct edge_profile_answer answer = {
        .tokens = 300, .text_bytes = 1400, .words = 240, .ms = 5000, .text_ms = 5000};
    learn(&without, PROFILE_REPORTS, answer);
    answer.hidden = 300;
    answer.tokens = 600;
    answer.ms = 10000;
    learn(&with, PROFILE_REPORTS, answer);
    assert_int_equal(edge_profile_pace(&with, anybody), 60);
    assert_int_equal(edge_profile_tokens_at_most(&with, 4000, 4000),
                     edge_profile_tokens_at_most(&without, 4000, 4000));
}

static void meter_repeated(struct edge_meter *meter, const char *text, unsigned times)
{
    while (times-- > 0)
        edge_meter_text(meter, text, strlen(text));
}

/* Code has few words, so such thinking can pass for hidden reasoning. The counts are o200k_base's. */
static void an_estimate_covers_unmarked_thinking_that_contains_code(void **state)
{
    (void)state;
    enum { CODE_TOKENS = 28, SENTENCE_TOKENS = 13, SENTENCES = 100 };
    static const char code[] = "for(int i=0;i<n;i++){\n    if(rows[i].total>limit)\n"
                               "        return mergeRows(rows,i,limit);\n}\n";
    static const char sentence[] = " The loop stops at the first row that is over the limit.";
    for (unsigned loops = 10; loops <= 80; loops *= 2) {
        struct edge_profile p = {0};
        struct edge_meter meter = {0};
        struct edge_output o;
        meter_repeated(&meter, code, loops);
        meter_repeated(&meter, sentence, SENTENCES);
        const int64_t thinking = (int64_t)loops * CODE_TOKENS;
        const struct edge_profile_answer answer = {
            .tokens = thinking + (int64_t)SENTENCES * SENTENCE_TOKENS, .hidden = thinking,
            .text_bytes = meter.text_bytes, .words = meter.words, .ms = 30000};
        learn(&p, PROFILE_REPORTS, answer);
        edge_output_begin(&o, &p, anybody, 1000);
        edge_output_meter(&o, &meter, 1000);
        assert_in_range(edge_output_tokens(&o, 1000), answer.tokens, 2 * answer.tokens);
    }
}

static void F53_the_usual_length_covers_95_of_100(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    assert_int_equal(edge_profile_usual(&p), PROFILE_USUAL_ASSUMED);
    learn(&p, 95, (struct edge_profile_answer){.tokens = 100, .text_bytes = 400, .ms = 1000});
    learn(&p, 5, (struct edge_profile_answer){.tokens = 9000, .text_bytes = 36000, .ms = 90000});
    assert_in_range(edge_profile_usual(&p), 100, 125);
    learn(&p, 2, (struct edge_profile_answer){.tokens = 9000, .text_bytes = 36000, .ms = 90000});
    assert_in_range(edge_profile_usual(&p), 9000, 11250);
}

static void F61_unseen_output_counts_by_its_time(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS,
          (struct edge_profile_answer){
              .tokens = 1000, .hidden = 700, .text_bytes = 1200, .ms = 10000});
    edge_output_begin(&o, &p, anybody, 1000);
    assert_int_equal(edge_output_tokens(&o, 11000), 1000);
    assert_int_equal(edge_output_at_most(&o, 11000), 1200);
    assert_true(edge_output_is_hidden(&o, 11000));
    edge_output_text(&o, 4000, 4000, 11000);
    assert_in_range(edge_output_tokens(&o, 12000), 2000, 2300);
    assert_false(edge_output_is_hidden(&o, 12000));
}

/* The route has a fast model and a slow one. */
static void F61_unseen_output_is_as_fast_as_the_text_that_follows(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    struct edge_profile_answer answer = {
        .tokens = 4000, .hidden = 3000, .text_bytes = 4000, .ms = 20000, .text_ms = 5000};
    answer.silent_ms = 15000;
    learn(&p, PROFILE_REPORTS, answer);
    assert_int_equal(edge_profile_pace(&p, anybody), 200);
    edge_output_begin(&o, &p, anybody, 1000);
    assert_int_equal(edge_output_tokens(&o, 31000), 6000);
    for (int64_t s = 0; s <= 10; s++) /* 10 tokens a second */
        edge_output_text(&o, 40 * (s + 1), 40 * (s + 1), 31000 + 1000 * (uint64_t)s);
    assert_in_range(edge_output_tokens(&o, 41000), 300 + 100, 2 * (300 + 100) + 400);
}

/* A relay has kept back 30 seconds of thinking. Two seconds of text follow it. */
static void F95_text_that_came_at_once_shows_no_pace(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    edge_output_begin(&o, &p, anybody, 1000);
    edge_output_text(&o, 6000, 6000, 31000);
    edge_output_text(&o, 12000, 12000, 31010);
    edge_output_text(&o, 12800, 12800, 33000);
    const struct edge_profile_answer answer = {.tokens = 3200,
                                               .text_bytes = o.text_bytes,
                                               .burst_bytes = o.burst_bytes,
                                               .ms = 32000,
                                               .text_ms = 2000};
    learn(&p, PROFILE_REPORTS, answer);
    assert_int_equal(edge_profile_pace(&p, anybody), 100);
}

static const struct edge_profile_answer usual = {
    .tokens = 1000, .text_bytes = 4000, .ms = 10000, .text_ms = 10000};

/* Nobody knows that the model does not think, until it has answered. */
static void F61_time_without_text_counts_on_a_route_that_never_hid_any(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS, usual);
    edge_output_begin(&o, &p, anybody, 1000);
    assert_int_equal(edge_output_tokens(&o, 31000), 3000);
    for (int64_t s = 0; s <= 10; s++) /* it writes as ever */
        edge_output_text(&o, 400 * (s + 1), 400 * (s + 1), 31000 + 1000 * (uint64_t)s);
    assert_in_range(edge_output_tokens(&o, 41000), 4000, 4600);
}

/* English has four bytes a token, and its text takes ten seconds. */
static void write_prose(struct edge_output *o, int64_t pace, uint64_t from_ms)
{
    const int64_t before = o->text_bytes;
    for (int64_t s = 0; s <= 10; s++) {
        const int64_t bytes = before + 4 * pace * (s + 1);
        edge_output_text(o, bytes, bytes, from_ms + 1000 * (uint64_t)s);
    }
}

static void a_new_route_corrects_its_thinking_by_the_text_that_follows(void **state)
{
    (void)state;
    static const struct {
        int64_t text_pace, thinking_pace;
    } rows[] = {{60, 76}, {5, 62}, {300, PROFILE_PACE_ASSUMED}};
    const struct edge_profile p = {.hides = true};
    struct edge_output o;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        edge_output_begin(&o, &p, anybody, 1000);
        assert_int_equal(edge_output_tokens(&o, 31000), 30 * PROFILE_PACE_ASSUMED);
        write_prose(&o, rows[i].text_pace, 31000);
        assert_int_equal(edge_output_beside_text(&o, 41000) / 30, rows[i].thinking_pace);
    }
}

static void a_few_words_around_a_pause_show_no_pace(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS, usual);
    edge_output_begin(&o, &p, anybody, 1000);
    edge_output_text(&o, 40, 40, 1000);
    edge_output_text(&o, 80, 80, 31000);
    assert_in_range(edge_output_tokens(&o, 31000), 3000, 3100);
}

static void only_holds_and_cuts_assume_that_a_cheap_model_is_fast(void **state)
{
    (void)state;
    const struct edge_whose expensive = {.token_nanos = 40000}, cheap = {.token_nanos = 10000},
                            cheapest = {.token_nanos = 100};
    struct edge_profile p = {0};
    struct edge_output o;
    assert_int_equal(edge_profile_top_pace(&p, expensive), PROFILE_PACE_ASSUMED);
    assert_int_equal(edge_profile_top_pace(&p, cheapest), PROFILE_PACE_CHEAP);
    edge_output_begin(&o, &p, cheap, 1000);
    assert_int_equal(edge_output_tokens(&o, 11000), 10 * 300);
    assert_int_equal(edge_output_when_cut(&o, 11000), 12 * 300);
    assert_int_equal(edge_output_at_most(&o, 11000), 12 * PROFILE_PACE_ASSUMED);
    learn(&p, PROFILE_REPORTS_FEW, usual);
    assert_int_equal(edge_profile_top_pace(&p, cheapest), PROFILE_PACE_ASSUMED);
    learn(&p, PROFILE_REPORTS, usual);
    assert_int_equal(edge_profile_top_pace(&p, cheapest), 100);
}

/* 17 tokens that came at once say nothing of a long text. */
static void F61_short_answers_teach_no_ratio_and_no_pace(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    learn(&p, 2 * PROFILE_REPORTS,
          (struct edge_profile_answer){.tokens = 17, .text_bytes = 68, .ms = 1000});
    assert_int_equal(edge_profile_tokens_at_most(&p, 4000, 4000), 4000);
    assert_int_equal(edge_profile_pace(&p, anybody), PROFILE_PACE_ASSUMED);
    assert_in_range(edge_profile_usual(&p), 17, 20);
}

static void F61_only_letters_share_a_token(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    learn(&p, PROFILE_REPORTS, usual);
    assert_int_equal(edge_profile_tokens(&p, 4000, 0), 4000);
    assert_in_range(edge_profile_tokens(&p, 4000, 3800), 1200, 1450);
}

/* Of random letters, 71 % form an unusual pair, and they take up to 0.6 tokens each. */
static void F61_unusual_letters_are_not_charged_like_the_prose_of_their_route(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS, usual);
    edge_output_begin(&o, &p, anybody, 1000);
    edge_output_text(&o, 10000, 10000, 1000);
    const int64_t of_prose = edge_output_tokens(&o, 1000);
    o.odd_bytes = 1000;
    assert_int_equal(edge_output_tokens(&o, 1000), of_prose);
    o.odd_bytes = 7100;
    assert_in_range(edge_output_tokens(&o, 1000), 6000, 7000);
}

/* The provider goes on while nothing is read from it. */
static void F61_what_a_slow_client_does_not_read_counts_by_its_time(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS, usual);
    edge_output_begin(&o, &p, anybody, 1000);
    edge_output_text(&o, 4, 4, 1000);
    for (uint64_t s = 2; s <= 60; s++) { /* a word a second */
        o.behind = true;
        assert_true(edge_output_tokens(&o, 1000 * s) >= 100 * ((int64_t)s - 1));
        edge_output_text(&o, 4 * (int64_t)s, 4 * (int64_t)s, 1000 * s);
    }
    assert_in_range(edge_output_at_most(&o, 60000), 5900, 6500);
}

static void F61_no_single_answer_or_org_sets_the_pace(void **state)
{
    (void)state;
    const struct edge_whose one = {.org = 1}, two = {.org = 2}, three = {.org = 3};
    struct edge_profile p = {0};
    struct edge_profile_answer fast = {.whose = one, .tokens = 12000, .ms = 2000};
    learn(&p, 1, fast);
    assert_int_equal(edge_profile_pace(&p, one), PROFILE_PACE_ASSUMED);
    learn(&p, 1, fast);
    assert_int_equal(edge_profile_pace(&p, one), 6000);
    assert_int_equal(edge_profile_pace(&p, two), PROFILE_PACE_ASSUMED);
    fast.whose = two;
    fast.tokens = 4000;
    learn(&p, 1, fast);
    assert_int_equal(edge_profile_pace(&p, three), 2000);
}

static void F61_answers_that_come_at_once_neither_raise_nor_lower_the_pace(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    const struct edge_profile_answer instant = {.tokens = 6000, .text_bytes = 24000, .ms = 30};
    learn(&p, PROFILE_REPORTS, instant);
    assert_int_equal(edge_profile_pace(&p, anybody), PROFILE_PACE_ASSUMED);
    learn(&p, 1, usual);
    assert_int_equal(edge_profile_pace(&p, anybody), PROFILE_PACE_ASSUMED);
    learn(&p, PROFILE_REPORTS, usual);
    assert_int_equal(edge_profile_pace(&p, anybody), 100);
    learn(&p, 3 * PROFILE_SPAN, instant);
    assert_int_equal(edge_profile_pace(&p, anybody), PROFILE_PACE_ASSUMED);
}

static void F61_the_priority_tier_has_its_own_pace(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_profile_answer fast = usual;
    fast.whose.speed = EDGE_SPEED_PRIORITY;
    fast.tokens = 2000;
    learn(&p, PROFILE_REPORTS, usual);
    assert_int_equal(edge_profile_pace(&p, fast.whose), PROFILE_PACE_ASSUMED);
    learn(&p, 2, fast);
    assert_int_equal(edge_profile_pace(&p, fast.whose), 200);
    assert_int_equal(edge_profile_pace(&p, anybody), 100);
}

static void profile_gives_a_reported_speed_only_to_the_callers_that_got_it(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_profile_answer fast = usual;
    const struct edge_whose priority = {.speed = EDGE_SPEED_PRIORITY};
    fast.whose.caller = 1;
    fast.speed = EDGE_SPEED_OTHER;
    fast.tokens = 7500;
    learn(&p, PROFILE_REPORTS, fast);
    assert_int_equal(edge_profile_pace(&p, fast.whose), 750);
    assert_int_equal(edge_profile_pace(&p, anybody), PROFILE_PACE_ASSUMED);
    assert_int_equal(edge_profile_pace(&p, priority), PROFILE_PACE_ASSUMED);
    /* If very many callers get that speed, the provider gives it to all. */
    for (; fast.whose.caller <= PROFILE_UPGRADES; fast.whose.caller++)
        learn(&p, 1, fast);
    assert_int_equal(edge_profile_pace(&p, anybody), 750);
}

static void F53_odd_answers_do_not_count_for_ever(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_profile_answer odd = usual;
    odd.tokens = 4000;
    learn(&p, 2, odd);
    learn(&p, PROFILE_SPAN, usual);
    assert_int_equal(edge_profile_pace(&p, anybody), 400);
    learn(&p, 2 * PROFILE_SPAN, usual);
    assert_int_equal(edge_profile_pace(&p, anybody), 100);
    assert_in_range(edge_profile_tokens(&p, 4000, 4000), 1000, 1300);
}

static void F61_a_whole_answer_without_a_report_can_have_unseen_output(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    struct edge_profile_answer answer = {.tokens = 1000, .text_bytes = 4000, .ms = 10000};
    learn(&p, PROFILE_REPORTS, answer);
    edge_output_begin(&o, &p, anybody, 1000);
    edge_output_text(&o, 4000, 4000, 6000);
    assert_int_equal(edge_output_beside_text(&o, 6000), 0);
    answer.hidden = 900;
    answer.text_bytes = 400;
    learn(&p, 1, answer);
    assert_int_equal(edge_output_beside_text(&o, 6000), 500);
}

static void F61_every_answer_asked_for_may_think_unseen(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS, usual);
    edge_output_begin(&o, &p, anybody, 1000);
    o.others = 7;
    assert_int_equal(edge_output_tokens(&o, 4000), 8 * 300);
    assert_int_equal(edge_output_at_most(&o, 4000), 8 * 500);
}

/* The route has learnt its ratio from words of 20 letters. */
static void F61_a_word_has_at_least_a_token(void **state)
{
    (void)state;
    struct edge_profile p = {0};
    struct edge_output o;
    learn(&p, PROFILE_REPORTS,
          (struct edge_profile_answer){.tokens = 1000, .text_bytes = 20000, .ms = 10000});
    edge_output_begin(&o, &p, anybody, 2000);
    for (int64_t s = 1; s <= 10; s++) { /* " a a a", 100 words a second */
        o.words = 100 * s;
        edge_output_text(&o, 200 * s, 200 * s, 1000 + 1000 * (uint64_t)s);
    }
    assert_int_equal(edge_output_tokens(&o, 11000), 1000);
    assert_in_range(edge_output_at_most(&o, 11000), 1200, 1210);
}

static void F53_a_broken_bound_counts_little_for_others_and_not_for_ever(void **state)
{
    (void)state;
    enum { CAUSER = 1, OTHER = 3 };
    struct edge_habits h = {0};
    edge_habits_overran(&h, CAUSER, 100, 5);
    assert_int_equal(edge_habits_allowance(&h, CAUSER, 6), EDGE_ALLOWANCE_TOKENS);
    assert_int_equal(edge_habits_allowance(&h, OTHER, 6), 200);
    edge_habits_overran(&h, CAUSER, EDGE_TOKENS_MAX, 7);
    assert_int_equal(edge_habits_allowance(&h, OTHER, 8), EDGE_ALLOWANCE_TOKENS);
    assert_int_equal(edge_habits_allowance(&h, CAUSER, 7 + EDGE_HABITS_MS), 0);
    edge_habits_overran(&h, OTHER, 10, 7 + EDGE_HABITS_MS);
    assert_int_equal(edge_habits_allowance(&h, CAUSER, 8 + EDGE_HABITS_MS), 20);
}

/* One org's calls to a cheap model say nothing about the answers of a dear one. */
int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F61_text_counts_a_token_a_byte_until_the_route_is_known),
        cmocka_unit_test(F61_a_short_answer_does_not_spoil_the_ratio),
        cmocka_unit_test(F61_thinking_does_not_spoil_the_ratio),
        cmocka_unit_test(F95_a_summary_does_not_pass_for_all_the_thinking),
        cmocka_unit_test(short_reported_reasoning_inflates_neither_ratio_nor_pace),
        cmocka_unit_test(an_estimate_covers_unmarked_thinking_that_contains_code),
        cmocka_unit_test(F53_the_usual_length_covers_95_of_100),
        cmocka_unit_test(F61_unseen_output_counts_by_its_time),
        cmocka_unit_test(F61_unseen_output_is_as_fast_as_the_text_that_follows),
        cmocka_unit_test(F95_text_that_came_at_once_shows_no_pace),
        cmocka_unit_test(F61_time_without_text_counts_on_a_route_that_never_hid_any),
        cmocka_unit_test(a_new_route_corrects_its_thinking_by_the_text_that_follows),
        cmocka_unit_test(a_few_words_around_a_pause_show_no_pace),
        cmocka_unit_test(only_holds_and_cuts_assume_that_a_cheap_model_is_fast),
        cmocka_unit_test(F61_short_answers_teach_no_ratio_and_no_pace),
        cmocka_unit_test(F61_only_letters_share_a_token),
        cmocka_unit_test(F61_unusual_letters_are_not_charged_like_the_prose_of_their_route),
        cmocka_unit_test(F61_what_a_slow_client_does_not_read_counts_by_its_time),
        cmocka_unit_test(F61_no_single_answer_or_org_sets_the_pace),
        cmocka_unit_test(F61_answers_that_come_at_once_neither_raise_nor_lower_the_pace),
        cmocka_unit_test(F61_the_priority_tier_has_its_own_pace),
        cmocka_unit_test(profile_gives_a_reported_speed_only_to_the_callers_that_got_it),
        cmocka_unit_test(F53_odd_answers_do_not_count_for_ever),
        cmocka_unit_test(F61_a_whole_answer_without_a_report_can_have_unseen_output),
        cmocka_unit_test(F61_every_answer_asked_for_may_think_unseen),
        cmocka_unit_test(F61_a_word_has_at_least_a_token),
        cmocka_unit_test(F53_a_broken_bound_counts_little_for_others_and_not_for_ever),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
