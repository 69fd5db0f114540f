/* SPDX-License-Identifier: Apache-2.0
 * Guardrails, and the prompts that are added to calls. Both belong to an org, a team or a key.
 */
#include "proto/admin/nouns.h"

#include "proto/budget.h"

#define WHOSE(message)                                                                             \
    ADMIN(message, "scope", scope, NAMED, "whose calls it is for", .name_of = proto_scope_name,    \
          .words = "org|team|key", .must = true),                                                  \
        ADMIN(message, "subject", subject, SUBJECT, "the team or the key")
#define WHOSE_COLUMNS                                                                              \
    ADMIN(binding_row, "scope", scope, NAMED, NULL, .name_of = proto_scope_name),                  \
        ADMIN_COLUMN(binding_row, subject, NUMBER), ADMIN_COLUMN(binding_row, name, TEXT)
#define WHICH(message) ADMIN(message, "name", name, TEXT, "the guardrail's name", .must = true)
#define ACTION(detector, choice, text)                                                             \
    ADMIN(guardrail_put, #detector, detector, NAMED, text, .name_of = proto_action_name,           \
          .words = choice)
#define ACTION_COLUMN(detector)                                                                    \
    ADMIN(guardrail_row, #detector, detector, NAMED, NULL, .name_of = proto_action_name),

static const struct admin_field put[] = {
    WHICH(guardrail_put),
    ACTION(pii, "off|flag|redact|block", "personal data, such as e-mail addresses"),
    ADMIN(guardrail_put, "pii_kinds", pii_kinds, SET,
          "some of email, phone, card, ssn, iban, ip, url; at first all but url",
          .name_of = proto_pii_name, .words = "email|phone|card|ssn|iban|ip|url"),
    ADMIN(guardrail_put, "bare_phones", bare_phones, SWITCH,
          "also find numbers that only have the shape of a phone number"),
    ADMIN(guardrail_put, "spare_examples", spare_examples, SWITCH,
          "spare loopback, private and documentation addresses, and example domains"),
    ACTION(secrets, "off|flag|redact|block", "API keys, tokens and private keys"),
    ACTION(injection, "off|flag|block", "texts that try to override the model's instructions"),
    ACTION(words, "off|flag|redact|block", "the words of the word list"),
    ADMIN(guardrail_put, "word_list", word_list, LINES,
          "words or phrases, with commas, semicolons, tabs or line ends between them",
          .max = PROTO_WORDS_MAX, .word_list = true),
    ACTION(patterns, "off|flag|redact|block", "the patterns in the configuration of the edges"),
    ACTION(moderation, "off|flag|redact|block", "what a moderator finds; only Presidio can redact"),
    ADMIN(guardrail_put, "moderate_answers", moderate_answers, SWITCH,
          "the moderator checks answers, too"),
    ADMIN(guardrail_put, "moderator", moderator, TEXT,
          "its name in the configuration of the edges; empty: the first one there"),
    ACTION(attachments, "off|flag|block", "images, audio and files, which cannot be read"),
    ADMIN(guardrail_put, "where", where, SET,
          "some of user, tool_result, output, system, tools; at first the first three",
          .name_of = proto_place_name, .words = "user|tool_result|output|system|tools"),
    ADMIN(guardrail_put, "restore", restore, NAMED,
          "where answers get redacted values back; text leaves out tool calls; at first all",
          .name_of = proto_restore_name, .words = "all|text|none"),
    ADMIN(guardrail_put, "always", always, SWITCH,
          "it also counts for teams and keys that have a guardrail of their own"),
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
    {0}};

static const struct admin_field show[] = {WHICH(query_head), {0}};
static const struct admin_field delete[] = {
    WHICH(guardrail_delete), ADMIN_REASON(guardrail_delete), {0}};
static const struct admin_field bind[] = {
    WHICH(guardrail_bind), WHOSE(guardrail_bind), ADMIN_REASON(guardrail_bind), {0}};
static const struct admin_field unbind[] = {
    WHOSE(guardrail_bind), ADMIN_REASON(guardrail_bind), {0}};
static const struct admin_field bound[] = {
    WHOSE_COLUMNS, ADMIN_COLUMN(binding_row, guardrail, TEXT), {0}};

static const struct admin_operation guardrail[] = {
    {"put", "Makes or changes a guardrail: what to look for, and what to do about it.",
     ADMIN_CHANGE(guardrail_put), .fields = put,
     .notes =
         "What is not given stays as it is; in a new guardrail it is off. flag counts a finding, "
         "redact replaces it, block refuses the call. A guardrail checks nothing until "
         "'guardrail bind' says for whom.",
     .example = "--name strict --pii redact --secrets block"},
    {"list", "Lists the guardrails.", .query = PROTO_QUERY_guardrails, .row = row,
     .rows = "guardrails"},
    {"show", "Shows all settings of a guardrail.", .query = PROTO_QUERY_guardrails, .fields = show,
     .row = row, .example = "--name strict"},
    {"delete", "Deletes a guardrail that is bound to nobody.",
     .command = PROTO_CMD_guardrail_delete, .fields = delete, .example = "--name strict"},
    {"bind", "Lets a guardrail check the calls of the organisation, a team or a key.",
     .command = PROTO_CMD_guardrail_bind, .fields = bind,
     .notes =
         "It counts at once, on all edges. A key's guardrail replaces its team's, and that the "
         "organisation's, unless those are marked 'always'.",
     .example = "--name strict --scope org"},
    {"unbind", "Takes the guardrail off the organisation, a team or a key.",
     .command = PROTO_CMD_guardrail_bind, .fields = unbind,
     .example = "--scope team --subject research"},
    {"bindings", "Lists who has which guardrail.", .query = PROTO_QUERY_bindings, .row = bound,
     .rows = "bindings"},
    {0}};
const struct admin_noun admin_guardrail = {"guardrail",
                                           "Manages the checks on prompts and answers.", guardrail};

static const struct admin_field prompt_put[] = {WHOSE(prompt_put),
                                                ADMIN(prompt_put, "text", text, LINES,
                                                      "what the model is told", .must = true,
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
     .notes = "A call gets the prompts of its organisation, team and key, in this order. They are "
              "charged as input. The model may repeat them, so put no secrets there.",
     .example = "--scope org --text 'Never give legal advice.'"},
    {"list", "Lists the system prompts.", .query = PROTO_QUERY_prompts, .row = prompt_row,
     .rows = "prompts"},
    {"delete", "Deletes a system prompt.", .command = PROTO_CMD_prompt_put, .fields = prompt_delete,
     .example = "--scope org"},
    {0}};
const struct admin_noun admin_prompt = {"prompt", "Manages system prompts that edges add to calls.",
                                        prompt};
