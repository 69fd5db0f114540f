/* SPDX-License-Identifier: Apache-2.0
 * This part of the shadow (the ledger's reference model, see shadow.h) covers payments, auto-topup,
 * plans and Merkle heads, which belong to feature level (protocol version) 6. The shadow keeps no
 * index: Stripe's ids, the open automatic payment and the default plan are found by linear search.
 *
 * *Auto-topup* charges an org's saved card when the balance is low. A *plan* is a pricing tier,
 * which sets an org's fee and rate limits. A *head* is a periodic hash over the ledger's decisions
 * (proto/message/head.h). The *ledger's clock* is the time that log entries carry. Unlike the wall
 * clock, it never goes back.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_BILLING_H
#define HOLDFAST_TESTS_SIM_SHADOW_BILLING_H

#include "tests/sim/shadow_people.h"

enum {
    SHADOW_PAYMENTS = 1000, /* The shadow has room for this many payments in all orgs together. */
    SHADOW_PLANS = 60,
    SHADOW_CREDITED = 8,
    SHADOW_LEAVES = 20000,
    SHADOW_DEBT_CHANGES = 4000,
};

struct shadow_name {
    char s[PROTO_NAME_MAX + 1];
};

struct shadow_terms {
    uint32_t fee_ppm, max_rpm, max_tpm, max_parallel;
};

struct shadow_plan {
    struct shadow_name name;
    struct shadow_terms terms;
    int64_t prepayment, sign_up_credit;
    uint32_t days;
    bool made_default, retired;
};

struct shadow_payment {
    unsigned org, state, declines;
    uint32_t number, turn, member, plan;
    int64_t amount, taken_back, written_off, created_us, ended_us;
    /* due_us is the time of the next attempt to process the payment. A declined card is not charged
     * again before rest_us. Both times are on the ledger's clock, or are 0 if unset. */
    int64_t due_us, rest_us;
    bool automatic, save_card, capped;
    bool trying, woken;
    bool given_up, failing;
    /* If the payment has bought or extended a plan, this is the org's plan_serial of that time. */
    uint32_t plan_serial;
    /* These fields are zero below feature level 9. `debt` is the part of taken_back that calls
     * still hold. A refund or dispute has shortened the plan by plan_cut_us. An automatic payment
     * is stuck from stuck_us on, and `stuck` says that the ledger has noticed it. An `uncounted`
     * payment has opened no session. The daily check has made a `checked` payment due. */
    int64_t debt, plan_cut_us, stuck_us;
    bool stuck, uncounted, checked;
    bool only_refunds; /* That check has found nothing but refunds. */
    /* `unchecked` is true if the payment may have changed since shadow_billing_differs last
     * compared it with the real state machine's record. */
    bool unchecked;
    struct shadow_name session, intent, charge, note, receipt;
};

/* Holds the billing state of one org. */
struct shadow_billing {
    unsigned topup; /* The state of auto-topup is an enum proto_topup_state, or 0 for off. */
    uint32_t topup_by, failed_payment, payments;
    int64_t threshold, amount, cap;
    /* topped_up is the sum of the automatic payments in the month that ends at month_until_us.
     * topup_ended_us is when the last attempted automatic payment ended. Both times are on the
     * ledger's clock. */
    int64_t topped_up, month_until_us, topup_ended_us;
    int64_t started, started_day;
    int64_t refunds, chargebacks; /* These were entered by hand, and are not matched yet. */
    int64_t stated_refunds;       /* The sum of the refunds in all statements. */
    struct shadow_name customer;
    uint32_t plan;
    int64_t plan_until_us;
    struct shadow_terms own_terms;
    uint32_t plan_serial; /* This number grows whenever the org takes a plan. */
    bool card, plan_bought, unchecked;
    /* The remaining fields are zero below feature level 9. `lost` describes the plan that has run
     * out of days, unless the org has taken another plan since. */
    struct {
        uint32_t serial;
        int64_t end_us;
        bool bought;
    } lost;
    /* `goal` is the usable money that holds or refused calls ask for, or 0. After a top-up for a goal,
     * the guard delays the next one until the org's spend reaches guard.spent. `asked` says that a
     * refused call has set the goal. */
    int64_t goal;
    bool asked;
    struct {
        int64_t spent, held;
        uint64_t index;
        bool asked;
    } guard;
    /* These fields belong to shadow_debt.c. The oldest short payment is the first in the array. */
    int64_t written_off;
    uint64_t short_index;
    unsigned shorts;
    struct shadow_payment *short_payment[SHADOW_PAYMENTS];
    /* The monthly statements are compared with this history of the org's debt. */
    unsigned debt_changes;
    int64_t debt_noted;
    struct {
        int64_t time_us, by;
    } debt_change[SHADOW_DEBT_CHANGES];
};

/* Holds the payments and plans of the whole cluster. Plans are numbered from 1. */
struct shadow_till {
    uint32_t payments, plans, crediteds;
    int64_t webhook_us; /* This is the time of the latest webhook event, or 0. */
    struct shadow_payment payment[SHADOW_PAYMENTS];
    struct shadow_plan plan[SHADOW_PLANS];
    /* These are the hashes of the e-mail addresses that have already received a sign-up credit. */
    struct proto_hash credited[SHADOW_CREDITED];
};

struct shadow_heads {
    /* `last` is the latest head. last.number is 0 if no head has been written yet. */
    struct proto_head_row last;
    uint32_t posted, leaves;
    uint64_t first;
    int64_t due_us; /* The next head is due at this time on the ledger's clock, or never if 0. */
    struct proto_hash leaf[SHADOW_LEAVES];
};

/* This list names the situations that the random commands must produce, for test coverage.
 * shadow_seen counts how often each situation occurs, over all random seeds that the process
 * runs. */
#define SHADOW_CASES(X)                                                                            \
    X(notice_of_a_stop)                                                                            \
    X(replaced_default_counts)                                                                     \
    X(other_model_counted)                                                                         \
    X(other_model_refused)                                                                         \
    X(expiry_told)                                                                                 \
    X(recovery_told)                                                                               \
    X(trouble_ended)                                                                               \
    X(sole_org_told)                                                                               \
    X(nobody_told)                                                                                 \
    X(lead_raise_ends_with_team)                                                                   \
    X(lead_raise_loses_cover)                                                                      \
    X(admin_told_of_refusal)                                                                       \
    X(member_told_of_raise)                                                                        \
    X(lead_told_of_team)                                                                           \
    X(lead_told_of_member)                                                                         \
    X(member_warned)                                                                               \
    X(member_told_of_refusal)                                                                      \
    X(key_owner_told)                                                                              \
    X(maker_told)                                                                                  \
    X(signed_out)                                                                                  \
    X(run_ended)                                                                                   \
    X(scim_ends_duplicate)                                                                         \
    X(scim_frees_address)                                                                          \
    X(taken_beside_entry_by_hand)                                                                  \
    X(scim_ends_keys)                                                                              \
    X(scim_restores)                                                                               \
    X(scim_token_follows_maker)                                                                    \
    X(scim_cannot_restore)                                                                         \
    X(scim_admits)                                                                                 \
    X(scim_moves_address)                                                                          \
    X(paid_by_hand)                                                                                \
    X(paid_automatically)                                                                          \
    X(paid_after_deposit)                                                                          \
    X(paid_although_given_up)                                                                      \
    X(paid_after_its_end)                                                                          \
    X(paid_after_the_cap)                                                                          \
    X(paid_in_deleted_org)                                                                         \
    X(paid_another_amount)                                                                         \
    X(payment_repays_line)                                                                         \
    X(report_of_older_try)                                                                         \
    X(try_taken_over)                                                                              \
    X(wake_during_try)                                                                             \
    X(decline_repeated)                                                                            \
    X(fourth_decline)                                                                              \
    X(pause_ended_by_payment)                                                                      \
    X(failure_ended_by_payment)                                                                    \
    X(cap_reached)                                                                                 \
    X(given_up_during_try)                                                                         \
    X(taken_back_halts)                                                                            \
    X(taken_back_written_off)                                                                      \
    X(taken_back_owed_again)                                                                       \
    X(taken_back_after_refund)                                                                     \
    X(taken_back_ends_plan)                                                                        \
    X(write_off_undone)                                                                            \
    X(returned_repays_line)                                                                        \
    X(time_set_with_payment_due)                                                                   \
    X(restart_with_payment_due)                                                                    \
    X(owner_mailed)                                                                                \
    X(plan_bought)                                                                                 \
    X(plan_prolonged)                                                                              \
    X(plan_over)                                                                                   \
    X(plan_over_at_reserve)                                                                        \
    X(own_terms_again)                                                                             \
    X(fee_changed_twice_in_call)                                                                   \
    X(fee_changed_in_entry_of_reserve)                                                             \
    X(lease_lapsed)                                                                                \
    X(lease_renewed_after_lapse)                                                                   \
    X(sign_up_credited)                                                                            \
    X(second_sign_up)                                                                              \
    X(rebate_repays_line)                                                                          \
    X(correction_after_rebate)                                                                     \
    X(forecast_told)                                                                               \
    X(head_written)                                                                                \
    X(ending_in_head)                                                                              \
    X(debt_made)                                                                                   \
    X(debt_beside_held_promo)                                                                      \
    X(debt_paid_by_hold)                                                                           \
    X(debt_paid_by_deposit)                                                                        \
    X(debt_paid_before_line)                                                                       \
    X(debt_written_off)                                                                            \
    X(debt_of_two_payments)                                                                        \
    X(debt_of_a_chargeback)                                                                        \
    X(returned_pays_debt)                                                                          \
    X(other_write_off_undone)                                                                      \
    X(write_off_of_older_level)                                                                    \
    X(correction_undoes_write_off)                                                                 \
    X(correction_beside_debt)                                                                      \
    X(adjust_undoes_write_off)                                                                     \
    X(later_call_keeps_correction)                                                                 \
    X(taken_by_hand_before)                                                                        \
    X(plan_still_covered)                                                                          \
    X(plan_shortened)                                                                              \
    X(plan_days_returned)                                                                          \
    X(lost_plan_returned)                                                                          \
    X(lost_plan_stays_over)                                                                        \
    X(goal_of_holds)                                                                               \
    X(goal_of_refusal)                                                                             \
    X(goal_of_extend)                                                                              \
    X(goal_of_cheaper_model)                                                                       \
    X(goal_outlasts_holds)                                                                         \
    X(goal_reached)                                                                                \
    X(call_too_large_for_topup)                                                                    \
    X(guard_stops_holds)                                                                           \
    X(guard_stops_refusal)                                                                         \
    X(guard_passed_by_spend)                                                                       \
    X(guard_passed_by_holds)                                                                       \
    X(guarded_hold_unconfirmed)                                                                    \
    X(topup_pays_debt)                                                                             \
    X(capped_payment_dropped)                                                                      \
    X(topup_stuck)                                                                                 \
    X(stuck_ended_by_decline)                                                                      \
    X(stuck_of_older_level)                                                                        \
    X(start_uncounted)                                                                             \
    X(start_counted_again)                                                                         \
    X(aside_returns_with_root)                                                                     \
    X(aside_returns_at_expiry)                                                                     \
    X(aside_returns_a_day_late)                                                                    \
    X(aside_returns_after_overlap)                                                                 \
    X(cut_repeated)                                                                                \
    X(cut_too_deep)                                                                                \
    X(cuts_of_a_day)                                                                               \
    X(cut_during_overlap)                                                                          \
    X(overlap_shared)                                                                              \
    X(overlap_shared_by_child)                                                                     \
    X(check_inherited)                                                                             \
    X(check_overridden)                                                                            \
    X(word_lists_added)                                                                            \
    X(limit_inherited)                                                                             \
    X(goal_of_cut)                                                                                 \
    X(old_window_keeps)                                                                            \
    X(old_window_keeps_nothing)                                                                    \
    X(kept_for_hold_of_other_window)                                                               \
    X(promise_checked_when_tight)                                                                  \
    X(child_charged_after_end)                                                                     \
    X(child_overruns)                                                                              \
    X(child_corrected)                                                                             \
    X(inside_call_ends_in_debt)                                                                    \
    X(wanted_in_part)                                                                              \
    X(wanted_beside_open_holds)                                                                    \
    X(own_limit_kept)                                                                              \
    X(optional_in_part)                                                                            \
    X(optional_freed)                                                                              \
    X(optional_kept)                                                                               \
    X(freed_part_retaken)                                                                          \
    X(assumed_charge_raised)                                                                       \
    X(call_rerouted)                                                                               \
    X(month_with_debt)                                                                             \
    X(month_with_transfers)                                                                        \
    X(dated_name_counted)                                                                          \
    X(write_off_counted)                                                                           \
    X(write_off_capped)                                                                            \
    X(room_freed)                                                                                  \
    X(write_off_freed)                                                                             \
    X(room_of_child_freed)                                                                         \
    X(room_of_closed_window_stays)                                                                 \
    X(aside_returns_at_stop)                                                                       \
    X(team_default_counts)                                                                         \
    X(default_gave_way_to_team)                                                                    \
    X(default_gave_way_to_name)                                                                    \
    X(team_default_carried)                                                                        \
    X(key_spending_carried)                                                                        \
    X(key_default_refuses)                                                                         \
    X(cap_added_to_default)                                                                        \
    X(recount_lowers)                                                                              \
    X(edit_ends_raise)                                                                             \
    X(edit_absorbs_raise)                                                                          \
    X(part_pooled)                                                                                 \
    X(part_leaves_pool)                                                                            \
    X(hold_shrinks)                                                                                \
    X(shrink_ignored)
#define X(name) uint64_t name;
extern struct shadow_cases {
    SHADOW_CASES(X)
} shadow_seen;
#undef X

struct shadow_org;
struct shadow_hold;
struct shadow_alert;

/* ---- shadow_money.c ---- */
bool shadow_reference_used(const struct shadow *s, unsigned org, struct proto_str reference);
void shadow_reference_use(struct shadow *s, unsigned org, struct proto_str reference);
void shadow_deposit(struct shadow_org *o, int64_t amount);
/* Takes a deposited amount back from the org. p is its payment, or NULL for the command
 * `chargeback`. */
void shadow_take_back(struct shadow *s, struct shadow_org *o, struct shadow_payment *p,
                      int64_t amount);
/* Executes deposit, grant, refund, chargeback, adjust or rebate. */
void shadow_money(struct shadow *s, unsigned org, const struct proto_command *c,
                  struct proto_result *r);
unsigned shadow_rebate_values(const struct proto_rebate *v);

/* ---- shadow_debt.c ---- */
/* Books the part of a refund or dispute that the org cannot pay now. p may be NULL. */
void shadow_debt_make(struct shadow *s, struct shadow_org *o, struct shadow_payment *p,
                      int64_t missing);
/* Pays the debt with money that has just arrived in `available` from the account `from`. */
void shadow_debt_pay(struct shadow_org *o, int from, int64_t arrived);
/* Writes off the debt that the remaining holds cannot pay. */
void shadow_debt_hold_ended(struct shadow_org *o, const struct shadow_hold *h);
/* Adds the org's present debt to its history. */
void shadow_debt_note(const struct shadow *s, struct shadow_org *o);
/* Returns the debt without the changes at or after this time of day. */
int64_t shadow_debt_before(const struct shadow_org *o, int64_t time_us);
/* Undoes write-offs with the money of a won dispute or failed refund. Returns the part it used. */
int64_t shadow_debt_returned(struct shadow_org *o, struct shadow_payment *p, int64_t amount);
/* Turns write-offs back into debt, before a lower charge for h returns `cash` to `available`. */
void shadow_debt_correct(struct shadow_org *o, const struct shadow_hold *h, int64_t cash);

/* ---- shadow_payments.c ---- */
struct shadow_payment *shadow_payment_new(struct shadow *s, unsigned org, int64_t amount,
                                          uint32_t member);
/* Returns the org's payment with this number, or NULL if there is none. */
struct shadow_payment *shadow_payment_get(struct shadow *s, unsigned org, uint32_t number);
void shadow_payment_end(struct shadow *s, struct shadow_payment *p, unsigned state);
void shadow_payment_hurry(const struct shadow *s, struct shadow_payment *p);
unsigned shadow_billing_values(const struct proto_command *c);
/* Executes a command about payments, auto-topup or plans. */
void shadow_billing(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r);

/* ---- shadow_topup.c ---- */
/* Returns the org's unfinished automatic payment, or NULL if there is none. */
struct shadow_payment *shadow_topup_open(struct shadow *s, unsigned org);
/* Sets the state of the org's auto-topup. The state 0 turns it off. */
void shadow_topup_turn(struct shadow *s, unsigned org, unsigned state);
void shadow_topup_look(struct shadow *s, unsigned org);
/* Call the first function before a payment is credited, and the second one afterwards. */
void shadow_topup_guard(struct shadow *s, const struct shadow_payment *p);
void shadow_topup_paid(struct shadow *s, const struct shadow_payment *p);
void shadow_topup_unconfirmed(struct shadow_org *o, const struct shadow_hold *h);
/* Call this after money has come in. */
void shadow_topup_funded(struct shadow_org *o);
/* Notes that only the lack of credit stops a call that needs this amount. */
void shadow_topup_lacks(struct shadow *s, unsigned org, int64_t needed);
/* Raises the goal for the calls that shadow_topup_lacks has noted, because their command is
 * refused. Returns whether it did. */
bool shadow_topup_refused(struct shadow *s, unsigned org);
/* Decides anew on a payment that has waited for the next month. Returns false if it is dropped. */
bool shadow_topup_still_wanted(struct shadow *s, struct shadow_payment *p);
bool shadow_topup_is_stuck(const struct shadow *s, const struct shadow_payment *p);
unsigned shadow_topup_set(struct shadow *s, unsigned org, uint32_t member,
                          const struct proto_topup_set *v);

/* ---- shadow_plans.c ---- */
void shadow_fee_set(struct shadow *s, unsigned org, uint32_t fee_ppm);
struct shadow_terms shadow_terms_of(const struct shadow_org *o);
/* Returns the id of the plan with this name, or 0 if that plan does not exist or is retired. */
uint32_t shadow_plan_named(const struct shadow *s, struct proto_str name);
/* Returns the id of the default plan, or 0 if that plan does not exist or is retired. */
uint32_t shadow_plan_default(const struct shadow *s);
bool shadow_plan_is_over(const struct shadow *s, unsigned org);
/* Ends the org's current plan, and moves the org to the default plan. */
void shadow_plan_end(struct shadow *s, unsigned org);
/* Ends a plan that has no days left, and remembers it in case that days return. */
void shadow_plan_run_out(struct shadow *s, unsigned org);
void shadow_plan_pay(struct shadow *s, struct shadow_payment *p);
/* Shortens or restores the plan of p, whose taken_back has just changed from `before`. */
void shadow_plan_follow(struct shadow *s, struct shadow_payment *p, int64_t before);
void shadow_sign_up_credit(struct shadow *s, unsigned org, const struct proto_hash *person);
void shadow_plans(struct shadow *s, unsigned org, const struct shadow_sender *by,
                  const struct proto_command *c, struct proto_result *r);

/* ---- shadow_forecast.c ---- */
/* Returns the start of the org's current budget period of the kind `window`, such as daily or
 * monthly. If the org changes its time zone or billing day, the running period keeps its start. */
int64_t shadow_named_start(const struct shadow *s, unsigned org, unsigned window);
/* Returns the start of the current period of the budget b. The running period keeps its start if
 * the org changes its time zone or billing day, or if the budget gets another kind of period. */
int64_t shadow_budget_start(const struct shadow *s, unsigned org, const struct shadow_budget *b);
/* Returns whether the budget is forecast to exceed its limit, and if so adds the forecast to the
 * alert *a. The caller must first fill in *a with the same fields as for an ordinary alert on the
 * budget's spending. */
bool shadow_at_risk(const struct shadow *s, const struct shadow_budget *b, struct shadow_alert *a);

/* ---- shadow_heads.c ---- */
void shadow_head_ending(struct shadow *s, const struct shadow_hold *h);
/* Updates the shadow's heads after a log entry, and compares them with the real state machine's
 * heads. The update copies only the log's running hash from the real state machine. Returns a
 * description of a difference, or NULL. */
const char *shadow_heads_differ(struct shadow *s, struct core_machine *m);

/* ---- shadow_billing_check.c ---- */
/* Runs a query on the real state machine. The answer is valid until the next call. */
struct proto_answer shadow_ask(struct core_machine *m, struct proto_query_head head);
/* Compares the real state machine's answers about billing with the shadow's. Returns a description
 * of a difference, or NULL. */
const char *shadow_billing_differs(struct shadow *s, struct core_machine *m);

#endif
