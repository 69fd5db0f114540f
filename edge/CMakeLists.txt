# SPDX-License-Identifier: Apache-2.0
add_subdirectory(scan)

# One request's life and the calls to providers: everything of the edge but its main.
add_library(holdfast_edge STATIC
    admin/call.c admin/download.c admin/input.c admin/operation.c admin/port.c admin/session.c
    admin/heads.c admin/report.c admin/document.c admin/advice.c admin/share.c admin/import.c admin/invitation.c
    base/config.c base/guard_config.c base/metrics.c base/metrics_print.c base/sender.c
    base/web_config.c base/people_config.c
    cost/billed.c cost/cover.c cost/density.c cost/habits.c cost/output.c cost/profile.c
    courier/address.c courier/config.c courier/courier.c courier/letter.c courier/mail.c
    courier/gather.c courier/herald.c courier/notice.c courier/parcel.c courier/secrets.c courier/verdict.c
    courier/invitation.c courier/reading.c courier/smtp.c courier/slack.c courier/teams.c courier/webhook.c
    dialect/amend.c dialect/anthropic.c dialect/anthropic_error.c dialect/audio.c dialect/body.c
    dialect/bound.c dialect/call.c dialect/chat.c dialect/compat.c dialect/completions.c
    dialect/data.c dialect/dialect.c dialect/edit.c dialect/embeddings.c dialect/error.c
    dialect/error_fields.c dialect/ids.c dialect/image.c dialect/images.c dialect/json.c
    dialect/media.c dialect/messages.c dialect/meter.c dialect/moderations.c dialect/openai.c
    dialect/openai_error.c dialect/prefix.c dialect/refusal.c dialect/responses.c dialect/speech.c
    dialect/sse.c dialect/units.c dialect/unsigned.c dialect/usage.c dialect/vertex.c
    exchange/answer.c exchange/candidates.c exchange/charge.c exchange/checker.c exchange/estimate.c
    exchange/exchange.c exchange/forward.c exchange/grow.c exchange/guard.c exchange/head.c
    exchange/held.c exchange/kept.c exchange/learn.c exchange/limits.c exchange/linger.c exchange/moderate.c
    exchange/note.c exchange/overrun.c exchange/pace.c exchange/permit.c exchange/plan.c exchange/topup.c
    exchange/price.c exchange/provisional.c exchange/question.c exchange/relay.c exchange/report.c exchange/reserve.c
    exchange/retry.c exchange/review.c exchange/room.c exchange/settle.c exchange/stored.c
    exchange/advice.c exchange/aside.c exchange/notice.c exchange/translate.c exchange/withhold.c
    exchange/others_charge.c exchange/others_hold.c
    guard/document.c guard/guard.c guard/marks.c guard/moderator.c guard/passages.c
    guard/placeholders.c guard/policy.c guard/presidio.c guard/prompt.c guard/recall.c
    guard/encoded.c guard/memo.c guard/stream.c guard/texts.c
    journal/file.c journal/journal.c journal/leftover.c
    mirror/keys.c mirror/like.c mirror/listed.c mirror/price_table.c mirror/prices.c mirror/refusals.c
    mirror/rules.c mirror/spelling.c
    oidc/oidc.c oidc/sso_config.c oidc/sso_rules.c
    people/counts.c people/letters.c people/link.c people/password.c people/people.c people/prover.c
    people/service.c people/sign_up.c people/throttle.c people/ticket.c
    people/sso.c people/sso_flow.c people/sso_use.c people/sso_visit.c
    serve/door.c serve/health.c serve/identity.c serve/model_facts.c serve/models.c serve/paths.c
    serve/reply.c
    settle/settlement.c settle/tally.c
    stage/attribution.c stage/conversation.c stage/idempotency.c stage/key.c stage/model.c
    stage/stage.c
    target/breaker.c target/connection.c target/extras.c target/kind.c target/provider.c
    target/targets.c
    translate/answer.c translate/draft.c translate/request.c translate/turns.c translate/writer.c
    exchange/generation.c certificates.c recovery.c reload.c worker.c)
add_subdirectory(base)
add_subdirectory(batch)
add_subdirectory(billing)
add_subdirectory(dialect)
add_subdirectory(cloud)
add_subdirectory(fetch)
add_subdirectory(litellm)
add_subdirectory(probe)
add_subdirectory(scim)
add_subdirectory(serve)
add_subdirectory(target)
add_subdirectory(trace)
add_subdirectory(translate)
target_link_libraries(holdfast_edge PUBLIC holdfast_admin holdfast_http holdfast_client holdfast_metrics holdfast_proto holdfast_vault hf::curl
                                           holdfast_scan hf::sodium hf::utf8proc hf::yyjson hf::uv)

add_subdirectory(web)
target_link_libraries(holdfast_edge PUBLIC holdfast_web)

add_executable(holdfast-edge cmd_scan.c main.c)
target_compile_definitions(holdfast-edge PRIVATE HOLDFAST_VERSION="${PROJECT_VERSION}")
target_link_libraries(holdfast-edge PRIVATE holdfast_args holdfast_edge)
