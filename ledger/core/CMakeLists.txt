# SPDX-License-Identifier: Apache-2.0
# The ledger's state machine: pure, see core.h. A lint holds what it may link to.
add_library(holdfast_core STATIC
    access.c account.c alert.c allowance.c apikey.c audit.c authority.c budget_check.c budget_raise.c budget_write.c
    binding.c cache.c cache_table.c guardrail.c long_text.c page_rules.c
    budget_count.c calendar.c call.c catalogue.c channel.c charge.c cluster.c counter.c courier.c dedup.c deposit.c execute.c expire.c expiry_queue.c extend.c
    head.c hold.c hold_end.c hold_filter.c hold_list.c idempotency.c limit.c limit_index.c low_balance.c machine.c name.c org.c outbox.c
    duty.c lease.c outbox_lease.c overrun.c
    page.c page_alerts.c prefetch.c query.c rate.c record.c record_print.c release.c reserve.c retention.c rules.c service.c settle.c slab.c state.c steps.c
    customer.c login.c migration.c session.c team.c token.c threshold.c upgrade.c
    month.c month_row.c note.c note_rows.c
    budget_rows.c org_rows.c rebate.c refusals.c whoami.c
    attempt.c budget_member.c invitation.c invite.c invitee.c job.c member.c member_rows.c notice.c org_people.c sign_in.c site.c sso.c standing.c user.c
    batch.c batch_keep.c batch_life.c batch_quota.c batch_rows.c batch_settle.c
    billing.c billing_rows.c debt.c fee.c payment.c payment_report.c plan.c topup.c
    scim.c scim_address.c scim_entry.c scim_rows.c providers.c
    aside.c child.c child_cut.c child_end.c child_hold.c child_rows.c
    budget_mail.c budget_state.c operator_org.c outage.c refusing.c
    budget_others.c by_hand.c key_maker.c run_keys.c
    user_account.c)
target_link_libraries(holdfast_core PUBLIC holdfast_proto)
