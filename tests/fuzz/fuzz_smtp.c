/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes an SMTP dialogue, as libcurl's debug callback reports it. A line that begins with '>' is
 * our command, and any other line is the server's reply.
 *
 * - A mail counts as delivered only if the server has asked for its content (reply 354).
 * - The delivery note for the ledger is clean UTF-8, and omits the recipient's address.
 */
#include "edge/courier/verdict.h"
#include "tests/fuzz/provider.h"
#include "tests/fuzz/wrap.h"

#include <curl/curl.h>
#include <stdarg.h>

#define RECIPIENT "ada@example.com"

static struct proto_str dialogue;
static curl_debug_callback on_trace;
static struct fetch_mail *mail;

/* NOLINTBEGIN: The linker chooses these names, and the callers choose their parameters. */
WRAP(CURLcode, curl_easy_setopt, CURL *easy, int option, ...)
{
    va_list values;
    va_start(values, option);
    if (option == CURLOPT_DEBUGFUNCTION)
        on_trace = va_arg(values, curl_debug_callback);
    else if (option == CURLOPT_DEBUGDATA)
        mail = va_arg(values, struct fetch_mail *);
    va_end(values);
    return CURLE_OK;
}

WRAP(CURLcode, curl_easy_perform, CURL *easy)
{
    for (struct proto_str text = dialogue; text.n > 0;) {
        curl_infotype type = CURLINFO_HEADER_IN;
        if (text.p[0] == '>') {
            type = CURLINFO_HEADER_OUT;
            (void)take_until(&text, '>');
        }
        const struct proto_str line = take_until(&text, '\n');
        char *exact = (char *)fuzz_copy(line.p, line.n);
        on_trace(easy, type, exact, line.n, mail);
        free(exact);
    }
    return CURLE_RECV_ERROR;
}

/* Runs the function directly, because starting a thread for each input is slow. */
WRAP(int, uv_thread_create, uv_thread_t *thread, uv_thread_cb run, void *arg)
{
    run(arg);
    return 0;
}

WRAP(int, uv_thread_join, uv_thread_t *thread)
{
    return 0;
}
/* NOLINTEND */

static void on_end(void *arg, const struct fetch_mail_end *end)
{
    const struct verdict verdict = verdict_of_mail(end, RECIPIENT);
    (void)arg;
    FUZZ_HOLDS(verdict.outcome != PROTO_OUTCOME_DONE || contains(dialogue, "354"));
    FUZZ_HOLDS(verdict.outcome != PROTO_OUTCOME_DEAD || end->code / 100 == 5);
    FUZZ_HOLDS(proto_utf8_clean(proto_str_of(verdict.note)));
    FUZZ_HOLDS(strcasestr(verdict.note, "<" RECIPIENT) == NULL);
    fetch_mail_free(mail);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static const struct fetch_mail_request request = {.server = "smtp://127.0.0.1:9",
                                                      .from = "holdfast@example.com",
                                                      .to = RECIPIENT,
                                                      .text = "text",
                                                      .html = "text"};
    dialogue = rest_of(data, n, 0);
    FUZZ_HOLDS(fetch_mail_start(uv_default_loop(), &request, on_end, NULL, &mail) == 0);
    FUZZ_HOLDS(uv_run(uv_default_loop(), UV_RUN_DEFAULT) == 0);
    return 0;
}
