/* SPDX-License-Identifier: Apache-2.0
 * With --strict KIND, the mock imitates that kind of provider: it rejects the same requests, and
 * ignores the same fields. kinds.c describes each provider in tables, and strict.c checks requests
 * against them. Every kind is served on the mock's usual paths under /v1. A *bound* is a request's
 * limit on output tokens, such as max_tokens.
 *
 * A test's overrides (the mock_* fields of `metadata`) never cause a rejection. A `metadata` object
 * with only such fields counts as absent, but an empty object counts as present.
 */
#ifndef HOLDFAST_TOOLS_MOCK_STRICT_H
#define HOLDFAST_TOOLS_MOCK_STRICT_H

#include "tools/mock/mock.h"

/* These are the reasons to reject a request, in the order in which they are checked. */
enum mock_offence {
    MOCK_NO_VERSION,         /* The header anthropic-version is missing. */
    MOCK_UNKNOWN_BETA,       /* The header anthropic-beta has a value that is not in `betas`. */
    MOCK_UNKNOWN_MEMBER,     /* The request has a field that is not in mock_rules.members. */
    MOCK_METADATA,           /* The request has the field `metadata`. */
    MOCK_METADATA_UNSTORED,  /* The request has `metadata`, but `store` is not true. */
    MOCK_METADATA_UNKNOWN,   /* `metadata` has a field other than user_id. */
    MOCK_OPTIONS_UNSTREAMED, /* A non-streaming request has stream_options. */
    MOCK_FOREIGN_TOOL_ID, /* A tool call's id has characters other than letters, digits, _ and -. */
    MOCK_NO_BOUND,
    MOCK_BOTH_BOUNDS,
    MOCK_OLD_BOUND,   /* The request uses max_tokens with a reasoning model of OpenAI. */
    MOCK_SMALL_BOUND, /* The output limit is below 16 tokens. */
    MOCK_LARGE_BOUND, /* The output limit is above the option --longest. */
    MOCK_LONG_PROMPT, /* The prompt has more tokens than the option --window. */
    MOCK_FULL_WINDOW, /* The prompt and the output limit together exceed --window. */
    MOCK_OFFENCES
};

/* Describes an error response. In `body`, $m stands for the offending field, $b for the output
 * limit, $p for the prompt's tokens, $s for the sum $b + $p, $l for --longest, $w for --window and
 * $$ for a dollar sign. */
struct mock_refusal {
    int status; /* The HTTP status is 0 if the provider accepts such a request. */
    const char *body;
};

/* Holds the rules of one API at one provider. Each list is a string of words separated by
 * spaces. */
struct mock_rules {
    const char *members;
    const char *beta_members; /* These fields are accepted only with the header anthropic-beta. */
    const char *betas;
    struct mock_refusal refusals[MOCK_OFFENCES];
};

struct mock_kind {
    const char *name;
    /* An API whose rules are NULL is answered with status 404. */
    const struct mock_rules *chat, *responses, *messages;
    /* The API key may also come in this header, besides Authorization and (for the messages API)
     * x-api-key. */
    const char *key_field;
    struct mock_refusal bad_key, no_credit;
    bool only_max_tokens; /* The provider ignores max_completion_tokens. */
    bool usage_unasked;   /* Chat streams report their usage even if the client does not ask. */
    /* In a chat, reasoning tokens count neither towards the output limit nor as completion
     * tokens. */
    bool reasoning_beside;
};

/* ---- kinds.c ---- */
/* Returns the kind of provider with this name, or NULL if there is none. */
const struct mock_kind *mock_kind_find(const char *name);

/* ---- strict.c ---- */
void mock_strict_refuse(struct http_request *req, const struct mock_refusal *refusal);
/* Checks a request against the provider's rules. `ask` is the parsed form of `req`. If a rule is
 * broken, it sends the error response and returns false. */
bool mock_strict_admits(const struct mock_options *options, struct http_request *req,
                        const struct mock_ask *ask);

#endif
