/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the header lines of a response, as libcurl passes them to our callback.
 *
 * - Each stored header can be found by its lower-case name, and its value is trimmed.
 * - No header causes an unbounded retry delay or a negative cost.
 */
#include "edge/fetch/fetch_state.h"
#include "edge/target/breaker.h"
#include "edge/target/cause.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"

#include <ctype.h>
#include <stdarg.h>

static curl_write_callback on_line;
static long status;

/* NOLINTBEGIN: The linker chooses these names, and the callers choose their parameters. */
WRAP(CURLcode, curl_easy_setopt, CURL *easy, int option, ...)
{
    va_list values;
    va_start(values, option);
    if (option == CURLOPT_HEADERFUNCTION)
        on_line = va_arg(values, curl_write_callback);
    va_end(values);
    return CURLE_OK;
}

WRAP(CURLcode, curl_easy_getinfo, CURL *easy, int info, ...)
{
    va_list values;
    FUZZ_HOLDS(info == CURLINFO_RESPONSE_CODE);
    va_start(values, info);
    *va_arg(values, long *) = status;
    va_end(values);
    return CURLE_OK;
}

WRAP(int, fetch_connect_prepare, struct fetch_call *call)
{
    return 0;
}
/* NOLINTEND */

/* Returns false if the callback aborts the transfer. */
static bool pass_line(struct fetch_call *call, const char *p, size_t n)
{
    if (n > strlen("HTTP/2 ") && memcmp(p, "HTTP/", strlen("HTTP/")) == 0)
        status = memmem(p, n, " 1", 2) != NULL ? 100 : 200;
    char *line = (char *)fuzz_copy(p, n);
    const size_t taken = on_line(line, 1, n, call);
    FUZZ_HOLDS(taken == 0 || taken == n);
    free(line);
    return taken == n;
}

static void check_header(const struct fetch_call *call, struct proto_str name,
                         struct proto_str value)
{
    FUZZ_HOLDS(name.n > 0 && fetch_field(call, name.p) != NULL);
    for (uint32_t i = 0; i < name.n; i++)
        FUZZ_HOLDS(!isupper((unsigned char)name.p[i]));
    FUZZ_HOLDS(value.n == 0 || (value.p[0] != ' ' && (unsigned char)value.p[value.n - 1] > ' '));

    struct edge_meter meter = {0};
    edge_usage_take_cost(&meter.usage, value.p);
    check_meter(&meter);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static uv_loop_t loop; /* Only the clock of this loop is used. */
    static struct fetcher fetcher = {.loop = &loop};
    const struct edge_provider provider = provider_of("other");
    const struct fetch_request request = {.server = &provider.server, .method = "GET", .path = "/"};
    struct fetch_call call = {.fetcher = &fetcher, .server = &provider.server};
    TAILQ_INIT(&fetcher.dirty);
    base_buf_init(&call.head, FETCH_HEAD_MAX);
    FUZZ_HOLDS(fetch_call_prepare(&call, &request) == 0);
    status = 0;
    for (struct proto_str text = rest_of(data, n, 0); text.n > 0;) {
        const char *line = take_until(&text, '\n').p;
        if (!pass_line(&call, line, (size_t)(text.p - line)))
            break;
    }
    for (struct proto_str kept = edge_buf_str(&call.head); kept.n > 0;) {
        const struct proto_str name = take_until(&kept, '\0');
        check_header(&call, name, take_until(&kept, '\0'));
    }
    const uint64_t wait_ms = edge_retry_after_ms(fetch_field(&call, "retry-after"),
                                                 fetch_field(&call, "retry-after-ms"), 1800000000);
    FUZZ_HOLDS(wait_ms <= EDGE_BREAKER_PAUSE_MAX_MS);
    fetch_call_clean(&call);
    curl_slist_free_all(call.fields);
    base_buf_close(&call.head);
    return 0;
}
