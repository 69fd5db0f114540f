/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/cause.h"

#include "edge/target/breaker.h"
#include "proto/text/each.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <yyjson.h>

/* The first row whose text is in the error counts. */
static const struct {
    enum edge_cause cause;
    const char *text;
} signs[] = {
    {EDGE_CAUSE_CAPACITY, "rate_limit_e"}, /* OpenAI's "exceeded", and Anthropic's "error" */
    {EDGE_CAUSE_CAPACITY, "tokens per minute"},
    {EDGE_CAUSE_CAPACITY, "capacity_exceeded"},
    {EDGE_CAUSE_CAPACITY, "too_many_requests"},
    {EDGE_CAUSE_RETIRED, "decommissioned"},
    {EDGE_CAUSE_RETIRED, "model_deprecated"},
    {EDGE_CAUSE_RETIRED, "ModelDeprecated"},
    {EDGE_CAUSE_RETIRED, "model has been deprecated"},
    {EDGE_CAUSE_RETIRED, "model is deprecated"},
    {EDGE_CAUSE_RETIRED, "model is no longer"},
    {EDGE_CAUSE_RETIRED, "has been retired"},
    {EDGE_CAUSE_RETIRED, "end of its life"},
    {EDGE_CAUSE_RETIRED, "model_not_available"},
    {EDGE_CAUSE_RETIRED, "invalid_model"},
    {EDGE_CAUSE_RETIRED, "not a valid model ID"},
    {EDGE_CAUSE_RETIRED, "Model Not Exist"},
    {EDGE_CAUSE_WINDOW, "context_length_exceeded"},
    {EDGE_CAUSE_WINDOW, "context length"},
    {EDGE_CAUSE_WINDOW, "context window"},
    {EDGE_CAUSE_WINDOW, "context size"},
    {EDGE_CAUSE_WINDOW, "context limit"},
    {EDGE_CAUSE_WINDOW, "prompt is too long"},
    {EDGE_CAUSE_WINDOW, "input is too long"},
    {EDGE_CAUSE_WINDOW, "input token count"},
    {EDGE_CAUSE_WINDOW, "maximum prompt length"},
    {EDGE_CAUSE_WINDOW, "maximum model length"},
    {EDGE_CAUSE_WINDOW, "reduce the length of the messages"},
    {EDGE_CAUSE_WINDOW, "range of input length"},      /* DashScope */
    {EDGE_CAUSE_WINDOW, "exceeded model token limit"}, /* Kimi */
    {EDGE_CAUSE_WINDOW, "prompt exceeds max length"},  /* z.ai, as are the next two */
    {EDGE_CAUSE_WINDOW, "prompt too long"},
    {EDGE_CAUSE_WINDOW, "context_window_exceeded"},
    {EDGE_CAUSE_WINDOW, "maximum allowed input length"},
    {EDGE_CAUSE_WINDOW, "prompt token count"},
    {EDGE_CAUSE_WINDOW, "token limit exceeded"},
};

enum edge_cause edge_cause_of(int status, const char *words)
{
    if (status == 429 || status == 498) /* Groq's 498 says that its flex tier is full. */
        return EDGE_CAUSE_CAPACITY;
    if (status == 410)
        return EDGE_CAUSE_RETIRED;
    for (size_t i = 0; status < 500 && i < sizeof signs / sizeof *signs; i++)
        if (strcasestr(words, signs[i].text) != NULL)
            return signs[i].cause;
    return EDGE_CAUSE_NONE;
}

bool edge_api_is_retired(int status, const char *error)
{
    /* The first two are Perplexity's codes. */
    static const char *const phrases[] = {
        "chat_completions_not_available", "api_migration_required", "api has been retired",
        "api has been discontinued",      "api is no longer",       "endpoint has been retired",
        "endpoint has been discontinued", "endpoint is no longer"};
    if (status != 401 && status != 403)
        return false;
    for (size_t i = 0; i < sizeof phrases / sizeof *phrases; i++)
        if (strcasestr(error, phrases[i]) != NULL)
            return true;
    return false;
}

static uint64_t bounded_wait_ms(double ms)
{
    return ms > 0 ? (uint64_t)MIN(ms, EDGE_BREAKER_PAUSE_MAX_MS) : 0;
}

uint64_t edge_retry_after_ms(const char *retry_after, const char *retry_after_ms, int64_t now_s)
{
    double ms = 0;
    if (retry_after_ms != NULL)
        ms = strtod(retry_after_ms, NULL);
    if (ms <= 0 && retry_after != NULL) {
        char *end;
        ms = 1000 * strtod(retry_after, &end);
        if (end == retry_after) /* It may be a date: RFC 9110, section 10.2.3. */
            ms = 1000 * (double)(curl_getdate(retry_after, NULL) - now_s);
    }
    return bounded_wait_ms(ms);
}

uint64_t edge_retry_delay_ms(const char *error, size_t n)
{
    enum { ERROR_MAX = 65536 }; /* Google's errors are far shorter. */
    double ms = 0;
    yyjson_doc *doc = n <= ERROR_MAX ? yyjson_read(error, n, 0) : NULL;
    yyjson_val *root = yyjson_doc_get_root(doc);
    if (yyjson_is_arr(root)) /* At its OpenAI path, Google sends the error in a list. */
        root = yyjson_arr_get_first(root);
    JSON_EACH_ITEM (detail, yyjson_ptr_get(root, "/error/details")) {
        const char *delay = yyjson_get_str(yyjson_obj_get(detail, "retryDelay"));
        if (delay != NULL)
            ms = 1000 * strtod(delay, NULL);
    }
    yyjson_doc_free(doc);
    return bounded_wait_ms(ms);
}
