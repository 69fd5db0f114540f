/* SPDX-License-Identifier: Apache-2.0
 * The words of guardrails (F25). The log holds the numbers: never reuse one.
 */
#ifndef HOLDFAST_PROTO_RULES_GUARDRAIL_H
#define HOLDFAST_PROTO_RULES_GUARDRAIL_H

#include "proto/base/types.h"

enum {
    PROTO_WORDS_MAX = 48 * 1024,  /* bytes of a guardrail's word list */
    PROTO_PROMPT_MAX = 16 * 1024, /* bytes of the prompt of an org, team or key */
    PROTO_GUARD_LEVELS = 3,       /* org, team, key */
};

/* What a guardrail can look for. Each has an action, in a field of this name. */
#define PROTO_DETECTORS(X)                                                                         \
    X(pii) X(secrets) X(injection) X(words) X(patterns) X(moderation) X(attachments)

/* X(number, name), the mildest first. `inherit` is no action: the next wider guardrail decides. The
 * rules that an edge gets never have it (guardrail_chain.h). */
#define PROTO_ACTIONS(X) X(1, off) X(2, flag) X(3, redact) X(4, block) X(5, inherit)
/* Where placeholders in an answer become their values again. text: not in arguments of tools. */
#define PROTO_RESTORES(X) X(1, all) X(2, text) X(3, none)
/* The rules that check every part of a request, whatever `where` says. The narrowest comes first. */
#define PROTO_WHOLE_REQUESTS(X) X(1, none) X(2, secrets) X(3, secrets_and_pii)
/* Members of sets. A set has the bit 1 << number for each. */
#define PROTO_PLACES(X) X(1, user) X(2, tool_result) X(3, output) X(4, system) X(5, tools)
#define PROTO_PIIS(X) X(1, email) X(2, phone) X(3, card) X(4, ssn) X(5, iban) X(6, ip) X(7, url)

#define X(name) PROTO_DETECTOR_##name,
enum proto_detector { PROTO_DETECTORS(X) PROTO_DETECTOR_COUNT };
#undef X
#define X(number, name) PROTO_ACTION_##name = number,
enum proto_action { PROTO_ACTIONS(X) };
#undef X
#define X(number, name) PROTO_RESTORE_##name = number,
enum proto_restore { PROTO_RESTORES(X) };
#undef X
#define X(number, name) PROTO_WHOLE_##name = number,
enum proto_whole_request { PROTO_WHOLE_REQUESTS(X) };
#undef X
#define X(number, name) PROTO_PLACE_##name = number,
enum proto_place { PROTO_PLACES(X) PROTO_PLACE_LAST = 5 };
#undef X
#define X(number, name) PROTO_PII_##name = number,
enum proto_pii { PROTO_PIIS(X) PROTO_PII_LAST = 7 };
#undef X

/* The `where` of a guardrail that names no places. */
#define PROTO_USUAL_PLACES                                                                         \
    (1u << PROTO_PLACE_user | 1u << PROTO_PLACE_tool_result | 1u << PROTO_PLACE_output)

/* Static text; "?" for an unknown number. */
const char *proto_detector_name(unsigned detector);
const char *proto_action_name(unsigned action);
const char *proto_restore_name(unsigned restore);
const char *proto_place_name(unsigned place);
const char *proto_pii_name(unsigned pii);
const char *proto_whole_request_name(unsigned rules);

/* Returns the `whole_request` of a guardrail that has stored none. If it already flags or blocks
 * personal data, that rule keeps its places: an address in a system prompt would stop every call. */
enum proto_whole_request proto_whole_request_implied(uint32_t where, unsigned pii_action);

/* UTF-8 whose only control characters are tabs and line ends. */
bool proto_lines_clean(struct proto_str s);
/* Takes the next word or phrase from a word list. Commas and line ends part them; blanks around
 * them do not count. Empty: there are no more. */
struct proto_str proto_words_next(struct proto_str *list);

#endif
