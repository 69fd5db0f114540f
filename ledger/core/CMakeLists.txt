# SPDX-License-Identifier: Apache-2.0
# The ledger's state machine: pure, see core.h. A lint holds what it may link to.
add_library(holdfast_core STATIC
    access.c account.c alert.c alert_share.c allowance.c apikey.c audit.c audit_merge.c
    audit_prices.c audit_rows.c authority.c binding.c cache.c cache_table.c calendar.c call.c
    bound_keys.c caller.c
    catalogue.c catalogue_rows.c channel.c charge.c cluster.c courier.c customer.c dedup.c deposit.c
    duty.c execute.c expire.c expiry_queue.c extend.c guardrail.c guardrail_hides.c head.c hold.c
    hold_end.c hold_filter.c hold_list.c idempotency.c invariants.c job.c key_block.c key_owner.c
    larger_hold.c lead_alert.c lease.c limit.c login.c long_text.c low_balance.c machine.c
    migration.c month.c
    month_row.c name.c note.c note_rows.c operator_org.c operator_reset.c optional.c org.c
    org_rows.c outage.c outbox.c outbox_lease.c overrun.c page.c page_alerts.c page_rules.c
    prefetch.c providers.c query.c rate.c rebate.c record.c record_print.c refusal_mail.c refusals.c
    release.c repeat.c reserve.c restores.c retention.c rules.c run_keys.c service.c session.c setting.c
    settle.c sight.c sight_refusal.c sight_rows.c slab.c state.c steps.c target_limit.c team.c
    key_picks.c label_index.c picks.c token.c upgrade.c write_off.c
    bill.c batch/batch.c batch/batch_keep.c batch/batch_life.c batch/batch_quota.c batch/batch_rows.c
    batch/batch_settle.c
    billing/billing.c billing/billing_rows.c billing/by_hand.c billing/debt.c billing/fee.c
    billing/payment.c billing/payment_report.c billing/plan.c billing/topup.c
    budget/budget_added.c budget/budget_binding.c budget/budget_carry.c budget/budget_check.c
    budget/budget_count.c budget/budget_match.c
    budget/budget_default.c budget/budget_mail.c budget/budget_spender.c budget/budget_model.c
    budget/budget_others.c budget/budget_picks.c
    budget/budget_raise.c budget/budget_rows.c budget/budget_state.c
    budget/budget_write.c budget/counted.c budget/counter.c budget/lead_raise.c budget/limit_index.c
    budget/refusing.c budget/run_budget.c budget/threshold.c
    child/aside.c child/child.c child/child_create.c child/child_end.c child/child_hold.c
    child/child_rows.c
    people/attempt.c people/invitation.c people/invite.c people/invitee.c people/key_maker.c
    people/member.c people/member_rows.c people/notice.c people/org_people.c people/scim.c
    people/scim_address.c people/scim_entry.c people/scim_rows.c people/sign_in.c people/site.c
    people/sso.c people/standing.c people/user.c people/user_account.c people/whoami.c)
target_link_libraries(holdfast_core PUBLIC holdfast_proto)
