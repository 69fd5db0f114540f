/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/kind.h"

#include "proto/text/printed.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

static const char *const azure_billed[] = {"\"content_filter\"",
                                           "\"contentFilter\"",
                                           "\"content_policy_violation\"",
                                           "\"moderation_blocked\"",
                                           "maximum context length",
                                           "\"context_length_exceeded\"",
                                           NULL};
static const char *const xai_billed[] = {"violates usage guidelines", NULL};

/* Of two rows with one name, `kind` chooses the first. The last row takes every other host. */
static const struct edge_provider_kind kinds[] = {
    {"openai", "api.openai.com *.api.openai.com", .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS,
     .refuses_metadata = true, .exact_chat = true, .counters = EDGE_COUNTS_RESPONSES,
     .early_head = true},
    {"azure", "*.openai.azure.com", .credential = "api-key",
     .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS, .refuses_metadata = true,
     .hosts_claude = true, .exact_chat = true, .layout = EDGE_LAYOUT_DEPLOYMENTS,
     .billed_errors = azure_billed, .bills_timeouts = true, .trace_name = "azure.ai.openai",
     .counters = EDGE_COUNTS_MESSAGES, .serves_claude = true, .counts_bound = true},
    {"azure", "*.services.ai.azure.com *.cognitiveservices.azure.com", .refuses_metadata = true,
     .hosts_claude = true, .exact_chat = true, .layout = EDGE_LAYOUT_DEPLOYMENTS,
     .billed_errors = azure_billed, .bills_timeouts = true, .trace_name = "azure.ai.openai",
     .counters = EDGE_COUNTS_MESSAGES, .serves_claude = true, .counts_bound = true},
    {"anthropic", "api.anthropic.com", .credential = "x-api-key", .counters = EDGE_COUNTS_MESSAGES,
     .early_head = true, .serves_claude = true},
    {"bedrock", "bedrock-runtime*.amazonaws.com bedrock-mantle.*.api.aws",
     .layout = EDGE_LAYOUT_BEDROCK, .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS,
     .hosts_claude = true, .own_batches = true, .regions_cost_more = true,
     .trace_name = "aws.bedrock", .counters = EDGE_COUNTS_MESSAGES, .serves_claude = true,
     .counts_bound = true},
    {"vertex",
     "aiplatform.googleapis.com *-aiplatform.googleapis.com aiplatform.*.rep.googleapis.com",
     .bound_member = EDGE_BOUND_AS_SENT, .layout = EDGE_LAYOUT_VERTEX, .own_batches = true,
     .wants_signatures = true, .regions_cost_more = true, .trace_name = "gcp.vertex_ai",
     .stops_after_calls = true, .counters = EDGE_COUNTS_MESSAGES | EDGE_COUNTS_GEMINI,
     .file_part = EDGE_FILE_AS_IMAGE_URL, .serves_claude = true},
    {"gemini", "generativelanguage.googleapis.com", .may_speak_gemini = true,
     .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS, .refuses_metadata = true,
     .gemini_apart = true, .wants_signatures = true, .stops_after_calls = true,
     .trace_name = "gcp.gemini", .counters = EDGE_COUNTS_GEMINI,
     .file_part = EDGE_FILE_AS_IMAGE_URL},
    {"deepseek", "api.deepseek.com", .bound_member = EDGE_BOUND_MAX_TOKENS,
     .wants_reasoning = true},
    {"mistral", "api.mistral.ai codestral.mistral.ai", .bound_member = EDGE_BOUND_MAX_TOKENS,
     .cache_header = "x-affinity", .trace_name = "mistral_ai", .file_urls = true,
     .reports_unasked = true, .file_part = EDGE_FILE_AS_DOCUMENT_URL},
    {"xai", "api.x.ai *.api.x.ai", .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS,
     .reasons_beyond = true, .billed_errors = xai_billed, .error_fee_nanos = 50000000,
     .cache_header = "x-grok-conv-id", .trace_name = "x_ai", .reports_cost = true},
    {"dashscope", "dashscope*.aliyuncs.com", .bound_member = EDGE_BOUND_MAX_TOKENS,
     .reasons_beyond = true, .cache_marks = true},
    {"groq", "api.groq.com", .bound_member = EDGE_BOUND_MAX_COMPLETION_TOKENS,
     .refuses_metadata = true, .least_seconds = 10},
    {"openrouter", "openrouter.ai", .bound_member = EDGE_BOUND_AS_SENT, .cache_marks = true,
     .file_urls = true, .cache_header = "x-session-id", .chooses_hosts = true, .reports_cost = true,
     .completion_is_all = true},
    {"ollama", "ollama.com *:11434", .bound_member = EDGE_BOUND_MAX_TOKENS, .guesses_input = true,
     .stops_at_close = true},
    {"vllm", "", .bound_member = EDGE_BOUND_AS_SENT, .stops_at_close = true},
    {"llamacpp", "", .bound_member = EDGE_BOUND_MAX_TOKENS, .stops_at_close = true},
    {"other", "*", .bound_member = EDGE_BOUND_AS_SENT, .may_speak_gemini = true, .generic = true,
     .cache_header = "x-session-affinity"},
};
enum { KINDS = sizeof kinds / sizeof *kinds, HOST_BYTES = 264 };

const struct edge_provider_kind *edge_kind_named(const char *name)
{
    for (size_t i = 0; i < KINDS; i++)
        if (strcmp(kinds[i].name, name) == 0)
            return &kinds[i];
    return NULL;
}

bool edge_kind_matches(const char *patterns, const char *name)
{
    char pattern[HOST_BYTES];
    int n;
    for (const char *list = patterns; sscanf(list, "%255s%n", pattern, &n) == 1; list += n)
        if (fnmatch(pattern, name, FNM_CASEFOLD) == 0)
            return true;
    return false;
}

const struct edge_provider_kind *edge_kind_of_url(const struct base_url *url)
{
    char address[BASE_URL_ADDRESS_BYTES];
    base_url_address(url, address);
    const struct edge_provider_kind *kind = kinds;
    while (!edge_kind_matches(kind->hosts, url->host) && !edge_kind_matches(kind->hosts, address))
        kind++;
    return kind;
}

void edge_kind_put_names(struct proto_text *t)
{
    for (size_t i = 0; i < KINDS; i++)
        if (edge_kind_named(kinds[i].name) == &kinds[i])
            proto_text_printf(t, "%s%s", i > 0 ? ", " : "", kinds[i].name);
}

/* Relays pass these errors on, so each counts for every kind. */
static const char *const account_words[] = {
    /* no credit */
    "credit balance is too low", "insufficient balance", "insufficient_balance",
    "insufficient credit", "insufficient_credit", "insufficient funds", "insufficient_quota",
    "insufficient_user_quota", "exceeded your current quota", "out of credit", "available credits",
    "arrearage", "enable billing",
    /* a limit on spend */
    "billing hard limit", "billing_hard_limit", "billing_not_active", "billing_error",
    "api usage limits", "spending limit", "budget has been exceeded", "exceededbudget",
    "blocked_api_access",
    /* a dead key */
    "api key not valid", "api key is invalid", "api key expired", "api key has expired",
    "api_key_invalid", "invalid api key", "invalid_api_key", "invalid x-api-key",
    "incorrect api key", "pass a valid api key", "authentication_error",
    /* a closed account */
    "organization has been disabled", "organization has been restricted", "organization_restricted",
    "account_deactivated", "account is not active", "account is suspended",
    "account has been suspended", "resource has been temporarily blocked", "model_terms_required",
    "access to bedrock models is not allowed",
    /* the gateway's address */
    "user location is not supported"};

/* No client needs to escape a letter or a blank. One that does could hide the words. */
static bool quotes(struct proto_str request, const char *words, size_t n)
{
    static const char *const escapes[] = {"\\u004",  "\\u006",  "\\u007",
                                          "\\u0020", "\\u005f", "\\u005F"};
    for (size_t i = 0; request.n > 0 && i < sizeof escapes / sizeof *escapes; i++)
        if (memmem(request.p, request.n, escapes[i], strlen(escapes[i])) != NULL)
            return true;
    return request.n > 0 && memmem(request.p, request.n, words, n) != NULL;
}

bool edge_kind_blames_account(const char *error, struct proto_str request)
{
    for (size_t i = 0; i < sizeof account_words / sizeof *account_words; i++) {
        const char *at = strcasestr(error, account_words[i]);
        if (at != NULL && !quotes(request, at, strlen(account_words[i])))
            return true;
    }
    return false;
}
