/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/obstacle.h"

#include "edge/target/breaker.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The first row whose text is in the error counts. */
static const struct {
    enum edge_obstacle obstacle;
    const char *text;
} signs[] = {
    {EDGE_OBSTACLE_CAPACITY, "rate_limit_e"}, /* OpenAI's "exceeded", and Anthropic's "error" */
    {EDGE_OBSTACLE_CAPACITY, "tokens per minute"},
    {EDGE_OBSTACLE_CAPACITY, "capacity_exceeded"},
    {EDGE_OBSTACLE_CAPACITY, "too_many_requests"},
    {EDGE_OBSTACLE_RETIRED, "decommissioned"},
    {EDGE_OBSTACLE_RETIRED, "model_deprecated"},
    {EDGE_OBSTACLE_RETIRED, "ModelDeprecated"},
    {EDGE_OBSTACLE_RETIRED, "model has been deprecated"},
    {EDGE_OBSTACLE_RETIRED, "model is deprecated"},
    {EDGE_OBSTACLE_RETIRED, "model is no longer"},
    {EDGE_OBSTACLE_RETIRED, "has been retired"},
    {EDGE_OBSTACLE_RETIRED, "end of its life"},
    {EDGE_OBSTACLE_RETIRED, "model_not_available"},
    {EDGE_OBSTACLE_RETIRED, "invalid_model"},
    {EDGE_OBSTACLE_RETIRED, "not a valid model ID"},
    {EDGE_OBSTACLE_WINDOW, "context_length_exceeded"},
    {EDGE_OBSTACLE_WINDOW, "context length"},
    {EDGE_OBSTACLE_WINDOW, "context window"},
    {EDGE_OBSTACLE_WINDOW, "context size"},
    {EDGE_OBSTACLE_WINDOW, "context limit"},
    {EDGE_OBSTACLE_WINDOW, "prompt is too long"},
    {EDGE_OBSTACLE_WINDOW, "input is too long"},
    {EDGE_OBSTACLE_WINDOW, "input token count"},
    {EDGE_OBSTACLE_WINDOW, "maximum prompt length"},
    {EDGE_OBSTACLE_WINDOW, "maximum model length"},
    {EDGE_OBSTACLE_WINDOW, "reduce the length of the messages"},
};

enum edge_obstacle edge_obstacle_of(int status, const char *words)
{
    if (status == 429 || status == 498) /* Groq's 498 says that its flex tier is full. */
        return EDGE_OBSTACLE_CAPACITY;
    if (status == 410)
        return EDGE_OBSTACLE_RETIRED;
    for (size_t i = 0; status < 500 && i < sizeof signs / sizeof *signs; i++)
        if (strcasestr(words, signs[i].text) != NULL)
            return signs[i].obstacle;
    return EDGE_OBSTACLE_NONE;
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
    return ms > 0 ? (uint64_t)MIN(ms, EDGE_BREAKER_PAUSE_MAX_MS) : 0;
}
