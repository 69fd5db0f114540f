/* SPDX-License-Identifier: Apache-2.0
 * Describes each kind of provider in a table. A [provider] section may name its kind; otherwise the
 * kind is inferred from the host in its URL. For an unknown host, the edge learns from the
 * provider's errors (edge/dialect/amend.h). Other code tests the fields of a kind, and never
 * compares its name. These functions do no I/O.
 */
#ifndef HOLDFAST_EDGE_TARGET_KIND_H
#define HOLDFAST_EDGE_TARGET_KIND_H

#include "proto/text.h"

/* Says which field of a chat request carries the limit on output tokens. */
enum edge_bound_member {
    /* The field that the client sent is kept. If the edge has to add a limit, it uses
     * max_tokens. */
    EDGE_BOUND_AS_SENT,
    EDGE_BOUND_MAX_TOKENS,
    EDGE_BOUND_MAX_COMPLETION_TOKENS,
};

/* Says how the path of a request to the provider is built. path.h shows the forms. */
enum edge_layout { EDGE_LAYOUT_PLAIN, EDGE_LAYOUT_DEPLOYMENTS, EDGE_LAYOUT_VERTEX };

struct edge_provider_kind {
    const char *name;
    /* A URL has this kind if its HOST[:PORT] matches one of these space-separated patterns. */
    const char *hosts;
    /* These are the defaults for the [provider] settings of the same names. NULL means that the
     * default for all providers applies. */
    const char *credential, *dialects, *betas;
    /* OpenTelemetry's conventions call the provider by this name. If it is NULL, `name` is used. */
    const char *trace_name;
    enum edge_bound_member bound_member;
    /* The provider supports this layout of paths. The [provider] section decides whether the edge
     * uses it. */
    enum edge_layout layout;
    /* The kind is not a specific vendor, so traces show the name of the [provider] section. */
    bool generic;
    bool own_batches;      /* The provider's batch API is neither OpenAI's nor Anthropic's. */
    bool reasons_beyond;   /* The limit on output tokens does not count the model's reasoning. */
    bool refuses_metadata; /* The provider takes `metadata` only for answers that it can store. */
    bool guesses_input;    /* A stream's first usage report is a guess; a later one may be lower. */
    bool may_speak_gemini; /* If `dialects` is not set, the provider also gets Gemini API calls. */
    /* The provider serves the Gemini API at base_url without a trailing /openai, and expects the
     * API key for that API in the header x-goog-api-key. */
    bool gemini_apart;
    bool hosts_claude; /* The provider serves Anthropic's API at a path with /anthropic/. */
    /* The provider's chat API follows OpenAI's definition exactly. It accepts system messages at
     * any position, and the fields for caching and service tiers. It does not accept
     * reasoning_content. */
    bool exact_chat;
    bool cache_marks;       /* The provider's chat API accepts Anthropic's cache_control. */
    bool wants_reasoning;   /* With tools, each assistant message needs a reasoning_content. */
    bool wants_signatures;  /* Gemini models refuse a tool call without a thought signature. */
    unsigned least_seconds; /* The provider bills at least this many seconds per transcription. */
};

/* Returns the kind with this name, or NULL if there is none. */
const struct edge_provider_kind *edge_kind_named(const char *name);
/* Returns the kind of the URL's host, or "other" for an unknown host. The URL needs a scheme. */
const struct edge_provider_kind *edge_kind_of_url(const char *url);
/* Writes the names of all kinds, as "openai, azure, ...". */
void edge_kind_put_names(struct proto_text *t);

/* Returns whether a provider's error blames the gateway's account, for example for lack of credit
 * or an invalid API key. Errors may quote the request, so words that also occur in `request` are
 * ignored. */
bool edge_kind_blames_account(const char *error, struct proto_str request);

#endif
