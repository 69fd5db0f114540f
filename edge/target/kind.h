/* SPDX-License-Identifier: Apache-2.0
 * Providers differ in the details of their APIs. A "kind", such as openai or azure, describes those
 * details for one vendor. A [provider] section may name its kind; otherwise the kind is inferred
 * from the host in the provider's URL. For an unknown host, the edge learns from error responses
 * which request fields the provider refuses (edge/dialect/amend.h).
 *
 * Other code tests the fields of a kind, and never compares the kind's name. These functions do no
 * I/O.
 */
#ifndef HOLDFAST_EDGE_TARGET_KIND_H
#define HOLDFAST_EDGE_TARGET_KIND_H

#include "proto/base/url.h"
#include "proto/text/text.h"

/* Says which field of a chat request carries the limit on output tokens. */
enum edge_bound_member {
    /* The field that the client sent is kept. If the edge has to add a limit, it uses
     * max_tokens. */
    EDGE_BOUND_AS_SENT,
    EDGE_BOUND_MAX_TOKENS,
    EDGE_BOUND_MAX_COMPLETION_TOKENS,
};

/* Says how the URL path of a request to the provider is built. PLAIN uses the API's standard path.
 * DEPLOYMENTS uses Azure's /deployments/MODEL/..., and VERTEX uses
 * /publishers/PUBLISHER/models/MODEL:ACTION. BEDROCK uses /model/MODEL/invoke for the models that
 * need it. */
enum edge_layout {
    EDGE_LAYOUT_PLAIN,
    EDGE_LAYOUT_DEPLOYMENTS,
    EDGE_LAYOUT_VERTEX,
    EDGE_LAYOUT_BEDROCK
};

/* Says which content part of a chat request carries a file, such as a PDF. */
enum edge_file_part { EDGE_FILE_AS_FILE, EDGE_FILE_AS_IMAGE_URL, EDGE_FILE_AS_DOCUMENT_URL };

/* The APIs for which a provider can have a free counter of input tokens. */
enum { EDGE_COUNTS_MESSAGES = 1, EDGE_COUNTS_RESPONSES = 2, EDGE_COUNTS_GEMINI = 4 };

struct edge_provider_kind {
    const char *name;
    /* A URL has this kind if its HOST[:PORT] matches one of these space-separated patterns. */
    const char *hosts;
    /* This is the default for the [provider] setting of the same name. NULL means that the default
     * for all providers applies. The provider's APIs are in its preset (proto/provider/preset.h). */
    const char *credential;
    /* OpenTelemetry's conventions call the provider by this name. If it is NULL, `name` is used. */
    const char *trace_name;
    /* By this request header, the provider sends a conversation to the server that has its prompt
     * cached. NULL: it has no such header. */
    const char *cache_header;
    const char *const
        *billed_errors;      /* It bills an error with one of these texts. NULL ends them. */
    int64_t error_fee_nanos; /* In the Responses API, such an error costs at least this. */
    enum edge_bound_member bound_member;
    /* The provider supports this layout of paths. The [provider] section decides whether the edge
     * uses it. */
    enum edge_layout layout;
    unsigned counters; /* The provider has these EDGE_COUNTS_ counters. */
    /* The kind is not a specific vendor, so traces show the name of the [provider] section. */
    bool generic;
    bool own_batches;    /* The provider's batch API is neither OpenAI's nor Anthropic's. */
    bool reasons_beyond; /* The limit on output tokens does not count the model's reasoning. */
    /* The reported completion includes all reasoning, even if the count of reasoning is higher. */
    bool completion_is_all;
    /* The provider accepts the request field `metadata` only if the request also lets it store the
     * response. */
    bool refuses_metadata;
    /* The first count of input tokens in a stream is an estimate; a later count may be lower. */
    bool guesses_input;
    /* If this is set, the edge may call the provider in Gemini's native API. This is only a
     * default: the setting `dialects`, which lists the provider's APIs, overrides it. */
    bool may_speak_gemini;
    /* For calls in Gemini's native API, the edge removes a trailing /openai from base_url, and
     * sends the API key in the header x-goog-api-key. */
    bool gemini_apart;
    bool chooses_hosts; /* The provider obeys `provider.max_price`: edge/dialect/hosts.h. */
    bool reports_cost;  /* Its usage has what the call has cost: edge/money/reported.h. */
    bool hosts_claude;  /* The provider serves Anthropic's API at a path with /anthropic/. */
    bool serves_claude; /* Its Messages API is Anthropic's own, which caches only at marks. */
    /* The provider's chat API follows OpenAI's definition exactly. It accepts system messages at
     * any position, and the fields for caching and service tiers. It does not accept
     * reasoning_content. */
    bool exact_chat;
    bool cache_marks; /* The provider's chat API accepts Anthropic's cache_control. */
    bool file_urls;   /* The provider's chat API accepts a file by its URL. */
    /* If a request has tools, each assistant message must have the field reasoning_content. */
    bool wants_reasoning;
    /* The provider's Gemini models refuse a conversation in which a tool call has no thought
     * signature (Gemini's opaque record of the reasoning behind the call). */
    bool wants_signatures;
    /* A chat that ends with a tool call may have the finish reason `stop`. */
    bool stops_after_calls;
    bool reports_unasked; /* A chat's stream reports its usage even without stream_options. */
    /* In the Messages and Responses APIs, it sends a stream's headers before it generates. */
    bool early_head;
    bool counts_bound;      /* It counts the output bound against a quota, used or not. */
    bool bills_timeouts;    /* The provider bills a call that it answers with status 408. */
    bool stops_at_close;    /* It stops a non-streaming call when the connection closes. */
    bool regions_cost_more; /* Claude costs more at the provider's regional endpoints. */
    unsigned least_seconds; /* The provider bills at least this many seconds per transcription. */
    enum edge_file_part file_part;
};

/* Returns the kind with this name, or NULL if there is none. */
const struct edge_provider_kind *edge_kind_named(const char *name);
/* Returns the kind of the URL's host, or "other" for an unknown host. */
const struct edge_provider_kind *edge_kind_of_url(const struct base_url *url);
/* Returns whether a host or a model matches one of the space-separated shell patterns. */
bool edge_kind_matches(const char *patterns, const char *name);
/* Writes the names of all kinds, as "openai, azure, ...". */
void edge_kind_put_names(struct proto_text *t);

/* Returns whether a provider's error message reports a problem with the gateway's account at that
 * provider, such as no credit or an invalid API key. The function searches `error` for known
 * phrases. An error may quote the request, so a phrase that also occurs in `request` is ignored. */
bool edge_kind_blames_account(const char *error, struct proto_str request);

#endif
