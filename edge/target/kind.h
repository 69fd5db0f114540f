/* SPDX-License-Identifier: Apache-2.0
 * The table of what is known about each kind of provider. A [provider] section names its kind, or
 * the host of its URL shows it. For an unknown host, the edge learns from the provider's errors
 * (edge/dialect/amend.h). Other code asks the columns of a kind, and never compares its name.
 * These functions do no I/O.
 */
#ifndef HOLDFAST_EDGE_TARGET_KIND_H
#define HOLDFAST_EDGE_TARGET_KIND_H

#include "proto/text.h"

/* The field of a chat request that carries the limit on output tokens. */
enum edge_bound_member {
    EDGE_BOUND_AS_SENT, /* The client's field stays. If the edge adds a limit, it is max_tokens. */
    EDGE_BOUND_MAX_TOKENS,
    EDGE_BOUND_MAX_COMPLETION_TOKENS,
};

/* How the path of a request to the provider is built. path.h shows the forms. */
enum edge_layout { EDGE_LAYOUT_PLAIN, EDGE_LAYOUT_DEPLOYMENTS, EDGE_LAYOUT_VERTEX };

struct edge_provider_kind {
    const char *name;
    /* A URL has this kind if its HOST[:PORT] matches one of these space-separated patterns. */
    const char *hosts;
    /* These are the defaults for the configuration keys of the same names. NULL means that the
     * default for all providers applies. */
    const char *credential, *dialects, *betas;
    /* OpenTelemetry's conventions call the provider by this name. If it is NULL, `name` is used. */
    const char *trace_name;
    enum edge_bound_member bound_member;
    /* The provider offers these paths. Its configuration decides whether the edge uses them. */
    enum edge_layout layout;
    bool generic;     /* The kind stands for no vendor, so traces show the name of the section. */
    bool own_batches; /* The provider's batch API is neither OpenAI's nor Anthropic's. */
    bool reasons_beyond;   /* The limit on output tokens does not count the model's reasoning. */
    bool refuses_metadata; /* The provider takes `metadata` only for answers that it can store. */
    bool guesses_input;    /* A stream's first usage report is a guess; a later one may be lower. */
    bool may_speak_gemini; /* If `dialects` is not set, the provider also gets Gemini API calls. */
    /* The provider serves the Gemini API at base_url without a trailing /openai, and wants the key
     * for that API in the header x-goog-api-key. */
    bool gemini_apart;
    bool hosts_claude; /* The provider serves Anthropic's API at a path with /anthropic/. */
    /* Chats follow OpenAI's definition exactly. They take system messages at any place, and the
     * fields for caches and service tiers, but no reasoning_content. */
    bool exact_chat;
    bool cache_marks;       /* The provider's chats take Anthropic's cache_control. */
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

/* Returns whether a provider's error blames the gateway's account, as for lack of credit or an
 * invalid key. Errors may quote the request, so words that also occur in `request` are ignored. */
bool edge_kind_blames_account(const char *error, struct proto_str request);

#endif
