# SPDX-License-Identifier: Apache-2.0
# Simulators: shipped code in simulated time. More seeds: bin/pump-sim --seeds 20000 --first-seed 1
# A sanitizer makes them up to fifteen times slower, and looks at the same code in every seed.
if(HOLDFAST_SANITIZE)
    set(sim_seeds 100)
    set(shadow_seeds 8)
else()
    set(sim_seeds 1000)
    set(shadow_seeds 80 --reach 1)
endif()
set(run_seeds ${CMAKE_CURRENT_SOURCE_DIR}/seeds.sh)
add_executable(pump-sim campaign.c command.c consensus.c engine.c events.c links.c pump_check.c
                        pump_disk.c pump_faults.c pump_main.c pump_node.c pump_sim.c writes.c)
target_link_libraries(pump-sim PRIVATE holdfast_raft)
add_test(NAME sim.pump COMMAND ${run_seeds} $<TARGET_FILE:pump-sim> ${sim_seeds})
set_tests_properties(sim.pump PROPERTIES TIMEOUT 300)
# With each of the pump's guards switched off, it must notice within the stated number of seeds.
add_test(NAME sim.mutants_of_pump COMMAND pump-sim --all-mutations)
set_tests_properties(sim.mutants_of_pump PROPERTIES TIMEOUT 300)

# The ledger's machine against an independent shadow of its rules. More: bin/core-shadow --seeds 20000
set(shadow billing_draw.c books.c people_draw.c people_draw_access.c shadow_access.c people_draw_keys.c secrets.c
           shadow_billing_check.c shadow_debt.c shadow_forecast.c shadow_refusing.c shadow_heads.c shadow_money.c shadow_payments.c
           shadow_plans.c shadow_repeats.c shadow_restores.c shadow_topup.c shadow_batches.c shadow_batches_check.c shadow_batches_quota.c shadow_notes.c
           shadow.c shadow_alerts.c shadow_outages.c shadow_budgets.c shadow_guardrails.c
           shadow_aside.c shadow_child_calls.c shadow_children.c
           shadow_hold.c shadow_invites.c shadow_keys.c shadow_leases.c shadow_logins.c shadow_member_budgets.c
           shadow_names.c shadow_others.c shadow_outbox.c shadow_people_check.c shadow_providers.c shadow_rates.c shadow_reserve.c
           shadow_rules.c shadow_scim.c shadow_sender.c shadow_shares.c shadow_sign_in.c shadow_standing.c shadow_users.c shadow_write_offs.c
           shadow_optional.c shadow_sight.c shadow_zone.c shadow_binding.c shadow_leads.c shadow_refusal_mail.c people_draw_leads.c)
add_library(sim_shadow OBJECT ${shadow})
target_link_libraries(sim_shadow PUBLIC holdfast_core)
add_executable(core-shadow campaign.c core_shadow.c mutants_batches.c mutants_billing.c mutants_people.c
                           shadow_make.c shadow_make_credit.c shadow_make_guardrails.c shadow_make_later.c
                           shadow_make_batches.c shadow_make_logins.c shadow_make_outbox.c
                           mutants_children.c shadow_children_check.c shadow_make_children.c
                           mutants_optional.c shadow_make_providers.c shadow_reach.c shadow_rig.c)
target_link_libraries(core-shadow PRIVATE sim_shadow)
foreach(name core_execute core_people_get core_login_valid core_invite_refusal core_authority_may_give
             core_user_sign_out core_site_accepts core_attempt_wait_us core_org_is_deleted
             core_apikey_revoke core_key_standing core_token_standing core_user_detach
             core_scim_bars_sign_in core_scim_token_end core_scim_remove core_member_end_access
             core_standing_switch core_site_raise core_notice_search core_budget_match core_budget_is_replaced
             core_scim_revoke_stopped core_lists_refuse core_access_may_bind core_limit_of_member
             core_budget_carry proto_model_matches core_budget_left
             core_reference_used core_payment_find core_payment_hurry core_payment_schedule
             core_payment_end core_payment_note_id core_due_restore core_topup_decide core_topup_paid
             core_topup_set_state core_deposit_take_back core_deposit_restore core_alert_owners
             core_outbox_add_for_owner core_fee_earlier core_plan_lapse core_plan_pay core_plan_begin
             core_person_credit core_transfer core_month_open core_month_count core_head_add_ending
             proto_forecast_of core_payment_get core_payment_due_us
             core_topup_refused core_topup_crediting core_topup_expect core_debt_incur
             core_debt_write_off core_debt_revive core_plan_give_again
             core_child_check core_aside_mark core_budget_check core_budget_correct core_budget_room
             core_overrun_take core_children_end_all core_child_dead core_write_off_counted
             core_children_review
             core_larger_hold core_optional_free core_optional_lower core_optional_retake core_budget_charge_more
             core_batch_tie core_batch_give_back core_batch_quota core_batch_object
             core_batch_of_id core_batch_restore core_batch_due_us core_batch_end proto_price_cost_at)
    target_link_options(core-shadow PRIVATE -Wl,--wrap=${name})
endforeach()
add_test(NAME sim.core_shadow COMMAND ${run_seeds} $<TARGET_FILE:core-shadow> ${shadow_seeds})
add_test(NAME sim.mutants_of_people COMMAND core-shadow --seeds 40 --mutants 1)
add_test(NAME sim.mutants_of_billing COMMAND core-shadow --seeds 40 --mutants 2)
add_test(NAME sim.mutants_of_batches COMMAND core-shadow --seeds 40 --mutants 3)
add_test(NAME sim.mutants_of_children COMMAND core-shadow --seeds 40 --mutants 4)
add_test(NAME sim.mutants_of_optional COMMAND core-shadow --seeds 40 --mutants 5)
set_tests_properties(sim.core_shadow sim.mutants_of_people sim.mutants_of_billing sim.mutants_of_batches
                     sim.mutants_of_children sim.mutants_of_optional PROPERTIES TIMEOUT 300)

# 90 days of an org's money, against the promises to its user. More: bin/billing-sim --seeds 20000
add_executable(billing-sim billing_sim.c billing_sim_check.c billing_sim_ledger.c campaign.c command.c
                           events.c secrets.c)
target_link_libraries(billing-sim PRIVATE holdfast_core)
math(EXPR billing_seeds "${sim_seeds} / 10")
add_test(NAME sim.billing COMMAND ${run_seeds} $<TARGET_FILE:billing-sim> ${billing_seeds})
add_test(NAME sim.billing_fails_at_level_8 COMMAND billing-sim --all-mutations)
set_tests_properties(sim.billing sim.billing_fails_at_level_8 PROPERTIES TIMEOUT 300)

# The edge's machine for money, against a provider's own bill. More: bin/money-sim --seeds 100000
add_executable(money-sim campaign.c command.c events.c money_answer.c money_cache.c money_check.c
                         money_edge.c money_ledger.c money_limit.c money_mishaps.c money_mutants.c
                         money_provider.c money_reach.c money_rounds.c money_sim.c money_strict.c
                         money_wait.c secrets.c)
target_link_libraries(money-sim PRIVATE holdfast_edge holdfast_core)
foreach(name edge_prices_find edge_prices_row base_random edge_remedy_granted edge_billed_margin
             edge_cached_tokens edge_remedy_patience_ms edge_grow edge_answer_expect edge_json_size
             edge_output_meter edge_output_tokens edge_charge edge_broken_unseen_tools edge_reads_on
             edge_rounds_watch edge_rounds_first edge_money_step
             edge_error_end edge_cached_claim edge_prefix_steering edge_hold
             edge_remedy edge_limit_prepare edge_limit_assumed edge_broken_cached)
    target_link_options(money-sim PRIVATE -Wl,--wrap=${name})
endforeach()
math(EXPR money_seeds "${sim_seeds} * 3")
add_test(NAME sim.money COMMAND ${run_seeds} $<TARGET_FILE:money-sim> ${money_seeds})
add_test(NAME sim.money_strict COMMAND money-sim --strict --seeds ${sim_seeds})
add_test(NAME sim.money_reach COMMAND money-sim --reach)
add_test(NAME sim.mutants_of_money COMMAND money-sim --all-mutations)
set_tests_properties(sim.money sim.money_strict sim.money_reach sim.mutants_of_money
                     PROPERTIES TIMEOUT 300)
# These seeds reach cases that are too rare for a short run.
add_test(NAME sim.money_holds_more_after_ignored_bound COMMAND money-sim --seed 7028024)
add_test(NAME sim.money_discounts_by_last_complete_report COMMAND money-sim --seed 7049974)
add_test(NAME sim.money_charges_report_after_lost_extend COMMAND money-sim --seed 7076924)
add_test(NAME sim.money_holds_bytes_after_failed_count COMMAND money-sim --strict --seed 7000804)
add_test(NAME sim.money_charges_overload_after_search COMMAND money-sim --strict --seed 7003277)
add_test(NAME sim.money_lets_late_retry_wait COMMAND money-sim --strict --seed 7030404)
add_test(NAME sim.money_discounts_cancel_after_two_breaks COMMAND money-sim --seed 8003738)
add_test(NAME sim.money_excuses_text_before_late_head COMMAND money-sim --seed 8036044)
add_test(NAME sim.money_keeps_raise_that_nearly_fits COMMAND money-sim --strict --seed 8070490)
add_test(NAME sim.money_holds_short_input_by_bytes COMMAND money-sim --seed 9221963)
add_test(NAME sim.money_counts_a_grown_request COMMAND money-sim --seed 13037872)
add_test(NAME sim.money_holds_longest_answer_after_ignored_bound COMMAND money-sim --seed 13179292)
add_test(NAME sim.money_counts_before_cutting_fast_stream COMMAND money-sim --seed 9241704)
add_test(NAME sim.money_holds_bytes_after_abandoned_count COMMAND money-sim --strict --seed 9421168)

# The whole node. More: bin/holdfast-sim --hours 1; a failing seed prints the command that replays it.
add_executable(holdfast-sim callers.c campaign.c command.c consensus.c disk.c engine.c events.c
                            lies.c links.c members.c mutants.c promises.c replica.c
                            rollback.c seeding.c sim_main.c sim_run.c slow_disks.c truth.c writes.c)
target_link_libraries(holdfast-sim PRIVATE sim_shadow holdfast_node holdfast_copy)
# Mutants stand between shipped objects (mutants.c).
foreach(name core_dedup_find core_closed_get core_transfer core_budget_end core_overrun_take
             core_budget_check core_budget_use core_budget_above_soft core_rate_throttle core_rate_find core_rate_check
             core_rate_hold core_rate_extend core_rules_change core_name_has_place proto_is_given
             core_alert_write core_outbox_add core_threshold_look
             clock_guard_judge proto_window_utc core_expiry_queue_first core_expire
             core_machine_apply reads_add intake_drop_all intake_round_begun divergence_judge
             divergence_sound members_next node_admit proto_level_known proto_level_of seed_digest raft_commit_index
             node_first_level core_upgrade_org core_budget_free_key proto_reshape_result
             guard_answer_is_due slow_disk_heir slow_disk_may_stand slow_disk_wants_probe
             malloc calloc realloc engine_heap_use)
    target_link_options(holdfast-sim PRIVATE -Wl,--wrap=${name})
endforeach()
add_test(NAME sim.node COMMAND ${run_seeds} $<TARGET_FILE:holdfast-sim> ${sim_seeds})
set_tests_properties(sim.node PROPERTIES TIMEOUT 600)
# In these seeds only an ill node can win, while a healthy one begins election after election.
foreach(seed 25960 27480 28634)
    add_test(NAME sim.ill_node_is_elected_${seed} COMMAND holdfast-sim --seed ${seed})
endforeach()
add_test(NAME sim.late_divergence
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/late_divergence.sh $<TARGET_FILE:holdfast-sim>)
# Every mutant must be caught within the number of seeds that --list-mutations states.
add_test(NAME sim.mutants_of_node COMMAND holdfast-sim --all-mutations)
set_tests_properties(sim.mutants_of_node PROPERTIES TIMEOUT 600)
