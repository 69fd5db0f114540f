/* SPDX-License-Identifier: Apache-2.0
 * Guardrails, and the prompts that are added to calls. Both belong to an org, a team or a key.
 */
#include "proto/admin/nouns.h"

#include "proto/rules/budget.h"

#define WHOSE(message)                                                                             \
    ADMIN(message, "scope", scope, NAMED, "what it applies to", .name_of = proto_scope_name,       \
          .words = "org|team|key", .must = true),                                                  \
        ADMIN(message, "subject", subject, SUBJECT, "the team or the key")
#define WHOSE_COLUMNS                                                                              \
    ADMIN(binding_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),                  \
        ADMIN_COLUMN(binding_row, subject, NUMBER), ADMIN_COLUMN(binding_row, name, TEXT)
#define WHICH(message) ADMIN(message, "name", name, TEXT, "the guardrail's name", .must = true)
#define ACTION(detector, choice, text)                                                             \
    ADMIN(guardrail_put, #detector, detector, NAMED, text, .name_of = proto_action_name,           \
          .words = choice "|inherit")
#define ACTION_COLUMN(detector)                                                                    \
    ADMIN(guardrail_row, #detector, detector, NAMED, NULL, .name_of = proto_action_name),

static const struct admin_field put[] = {
    WHICH(guardrail_put),
    ACTION(pii, "off|flag|redact|block", "action for personal data, such as email addresses"),
    ADMIN(guardrail_put, "pii_kinds", pii_kinds, SET,
          "any of email, phone, card, ssn, iban, ip, url (default:\tall except url)",
          .name_of = proto_pii_name, .words = "email|phone|card|ssn|iban|ip|url"),
    ADMIN(guardrail_put, "bare_phones", bare_phones, SWITCH,
          "also detect numbers that merely look like phone numbers"),
    ADMIN(guardrail_put, "spare_examples", spare_examples, SWITCH,
          "ignore loopback, private and documentation addresses, and example domains"),
    ACTION(secrets, "off|flag|redact|block", "action for API keys, tokens and private keys"),
    ACTION(injection, "off|flag|block",
           "action for text that tries to override the model's instructions"),
    ACTION(words, "off|flag|redact|block", "action for matches of the word list"),
    ADMIN(guardrail_put, "word_list", word_list, LINES,
          "words or phrases, separated by commas, semicolons, tabs or newlines",
          .max = PROTO_WORDS_MAX, .word_list = true),
    ADMIN(guardrail_put, "inherit_words", inherit_words, SWITCH,
          "add the word list to those of wider guardrails; no replaces them (default:\tyes)"),
    ACTION(patterns, "off|flag|redact|block",
           "action for matches of the patterns in the edge configuration"),
    ACTION(moderation, "off|flag|redact|block",
           "action for moderator findings; only Presidio can redact"),
    ADMIN(guardrail_put, "moderate_answers", moderate_answers, SWITCH,
          "also send responses to the moderator"),
    ADMIN(guardrail_put, "moderator", moderator, TEXT,
          "the name of the moderator in the edge configuration; empty selects the first one"),
    ACTION(attachments, "off|flag|block",
           "action for images, audio and files, which cannot be scanned"),
    ADMIN(guardrail_put, "where", where, SET,
          "any of user, tool_result, output, system, tools (default:\tthe first three)",
          .name_of = proto_place_name, .words = "user|tool_result|output|system|tools"),
    ADMIN(guardrail_put, "whole_request", whole_request, NAMED,
          "the rules that check every part of a request, including system prompts and tools "
          "(default:\tsecrets_and_pii, or none if you choose the places)",
          .name_of = proto_whole_request_name, .words = "secrets_and_pii|secrets|none"),
    ADMIN(guardrail_put, "restore", restore, NAMED,
          "where to restore redacted values in responses; text excludes tool calls (default:\tall)",
          .name_of = proto_restore_name, .words = "all|text|none"),
    ADMIN(guardrail_put, "always", always, SWITCH,
          "also apply where the guardrail of a team or key overrides a check"),
    ADMIN_ALWAYS_UPDATES,
    {0}};

static const struct admin_field row[] = {
    ADMIN_COLUMN(guardrail_row, name, TEXT),
    PROTO_DETECTORS(ACTION_COLUMN) /* a column for each */
    ADMIN_COLUMN(guardrail_row, always, SWITCH),
    ADMIN_COLUMN(guardrail_row, bound, NUMBER),
    ADMIN(guardrail_row, "where", where, SET, NULL, .name_of = proto_place_name, .detail = true),
    ADMIN(guardrail_row, "pii_kinds", pii_kinds, SET, NULL, .name_of = proto_pii_name,
          .detail = true),
    ADMIN_DETAIL(guardrail_row, bare_phones, SWITCH),
    ADMIN(guardrail_row, "restore", restore, NAMED, NULL, .name_of = proto_restore_name,
          .detail = true),
    ADMIN_DETAIL(guardrail_row, moderator, TEXT),
    ADMIN(guardrail_row, "word_list", word_list, LINES, NULL, .detail = true, .word_list = true),
    ADMIN_DETAIL(guardrail_row, spare_examples, SWITCH),
    ADMIN_DETAIL(guardrail_row, moderate_answers, SWITCH),
    ADMIN(guardrail_row, "whole_request", whole_request, NAMED, NULL,
          .name_of = proto_whole_request_name, .detail = true),
    ADMIN_DETAIL(guardrail_row, inherit_words, SWITCH),
    {0}};

static const struct admin_field show[] = {WHICH(query_head), {0}};
static const struct admin_field delete[] = {
    WHICH(guardrail_delete), ADMIN_REASON(guardrail_delete), {0}};
static const struct admin_field bind[] = {
    WHICH(guardrail_bind), WHOSE(guardrail_bind), ADMIN_REASON(guardrail_bind), {0}};
static const struct admin_field unbind[] = {
    WHOSE(guardrail_bind), ADMIN_REASON(guardrail_bind), {0}};
static const struct admin_field bound[] = {
    WHOSE_COLUMNS,
    ADMIN_COLUMN(binding_row, guardrail, TEXT),
    ADMIN(binding_row, "hides", hides, SET, NULL, .name_of = proto_detector_name, .sparse = true),
    {0}};

static const struct admin_operation guardrail[] = {
    {"put", "Creates or updates a guardrail, which defines what to detect and what action to take.",
     ADMIN_CHANGE(guardrail_put), .fields = put,
     .notes = "Omitted settings are unchanged. A new guardrail inherits the checks that you omit "
              "from the team's or organisation's guardrail. The action flag counts a finding, "
              "redact replaces it, and block refuses the call. A guardrail has no effect until you "
              "apply it with 'guardrail bind'.",
     .example = "--name strict --pii redact --secrets block"},
    {"list", "Lists the guardrails.", .query = PROTO_QUERY_guardrails, .row = row,
     .rows = "guardrails"},
    {"show", "Shows all settings of a guardrail.", .query = PROTO_QUERY_guardrails, .fields = show,
     .row = row, .example = "--name strict"},
    {"delete", "Deletes a guardrail that has no bindings.", .command = PROTO_CMD_guardrail_delete,
     .fields = delete, .example = "--name strict"},
    {"bind", "Applies a guardrail to the calls of the organisation, a team or a key.",
     .command = PROTO_CMD_guardrail_bind, .fields = bind,
     .notes = "The binding takes effect immediately on all edges. For each check that it "
              "sets, a key's guardrail overrides the team's, which overrides the organisation's. "
              "Guardrails marked 'always' cannot be overridden.",
     .example = "--name strict --scope org"},
    {"unbind", "Removes the guardrail from the organisation, a team or a key.",
     .command = PROTO_CMD_guardrail_bind, .fields = unbind,
     .example = "--scope team --subject research"},
    {"bindings", "Lists where each guardrail is applied, and which wider checks it hides.",
     .query = PROTO_QUERY_bindings, .row = bound, .rows = "bindings"},
    {0}};
const struct admin_noun admin_guardrail = {"guardrail", "Manages checks on prompts and responses.",
                                           guardrail};

static const struct admin_field prompt_put[] = {WHOSE(prompt_put),
                                                ADMIN(prompt_put, "text", text, LINES,
                                                      "the text of the system prompt", .must = true,
                                                      .max = PROTO_PROMPT_MAX),
                                                ADMIN_REASON(prompt_put),
                                                ADMIN_ALWAYS_UPDATES,
                                                {0}};
static const struct admin_field prompt_delete[] = {
    WHOSE(prompt_put), ADMIN_REASON(prompt_put), {0}};
static const struct admin_field prompt_row[] = {
    WHOSE_COLUMNS, ADMIN_COLUMN(binding_row, text, LINES), {0}};

static const struct admin_operation prompt[] = {
    {"put", "Adds a system prompt to every call of the organisation, a team or a key.",
     .command = PROTO_CMD_prompt_put, .fields = prompt_put,
     .notes = "The organisation, team and key prompts are added in that order, and charged as "
              "input. Do not include secrets, because the model may repeat them.",
     .example = "--scope org --text 'Never give legal advice.'"},
    {"list", "Lists the system prompts.", .query = PROTO_QUERY_prompts, .row = prompt_row,
     .rows = "prompts"},
    {"delete", "Deletes a system prompt.", .command = PROTO_CMD_prompt_put, .fields = prompt_delete,
     .example = "--scope org"},
    {0}};
const struct admin_noun admin_prompt = {"prompt", "Manages system prompts that edges add to calls.",
                                        prompt};
