/* SPDX-License-Identifier: Apache-2.0
 * Checks a provider's key by asking for its list of models, which costs nothing.
 */
#include "edge/providers/job.h"

#include "edge/probe/quote.h"
#include "edge/target/request.h"
#include "proto/base/clock.h"
#include "proto/printed.h"
#include "proto/provider/preset.h"

#include <errno.h>
#include <stdio.h>

enum { ANSWER_MAX = 64 * 1024 }; /* The status decides, so a longer list is not read to its end. */

static void finish(struct provider_job *j, int status, const char *words)
{
    static const struct {
        const char *name, *phrase;
    } results[] = {[KEY_UNKNOWN] = {"unknown", "could not check the key"},
                   [KEY_OK] = {"ok", "accepts the key"},
                   [KEY_REFUSED] = {"refused", "refuses the key"}};
    struct proto_text t = proto_text_over(j->check.message, sizeof j->check.message);
    proto_text_printf(&t, "%s %s", j->check.provider->name, results[j->check.result].phrase);
    if (j->check.result != KEY_OK && status != 0)
        proto_text_printf(&t, " (status %d)", status);
    if (words[0] != '\0')
        proto_text_printf(&t, ": %s", words);
    yyjson_mut_obj_remove_key(j->call->out, "check");
    yyjson_mut_val *check = yyjson_mut_obj_add_obj(j->call->doc, j->call->out, "check");
    provider_job_put(j, check, "result", results[j->check.result].name);
    yyjson_mut_obj_add_int(j->call->doc, check, "status", status);
    provider_job_put(j, check, "message", j->check.message);
    j->then(j);
}

/* A valid key may lack only the right to list models: OpenAI then names the missing scopes, and AWS
 * the action. Gemini refuses a wrong key with status 400. */
static bool is_refusal(int status, const char *body)
{
    if (strcasestr(body, "missing scopes") != NULL ||
        strstr(body, "not authorized to perform") != NULL)
        return false;
    return status == 401 || status == 403 || (status == 400 && strcasestr(body, "api key") != NULL);
}

static void on_answer(void *arg, struct fetch_call *call)
{
    struct provider_job *j = arg;
    char words[PROBE_QUOTE_BYTES] = "";
    const int status = call->status;
    const bool has_body = call->end == FETCH_COMPLETE && base_buf_add(&call->in, "", 1) == 0;
    const char *body = has_body ? base_buf_at(&call->in) : "";
    if (status == 200 && !probe_is_html(body))
        j->check.result = KEY_OK;
    else if (status == 200)
        (void)snprintf(words, sizeof words, "base_url leads to a web page, not to an API");
    else
        (void)probe_quote(j->check.provider, has_body ? body : call->why, words);
    if (is_refusal(status, body))
        j->check.result = KEY_REFUSED;
    fetch_free(call);
    j->check.fetch = NULL;
    finish(j, status, words);
}

void provider_key_check(struct provider_job *j, const struct edge_provider *p, provider_step *then)
{
    const struct provider_preset *preset = provider_preset_named(p->kind->name);
    struct fetch_request request = edge_listed_request(p);
    if (preset != NULL && preset->check_path != NULL)
        request.path = preset->check_path;
    j->then = then;
    j->check.provider = p;
    j->check.result = KEY_UNKNOWN;
    const uint64_t now_ms = base_mono_ms();
    if (j->check.until_ms == 0)
        j->check.until_ms = now_ms + PROVIDER_CHECK_MS;
    if (now_ms >= j->check.until_ms) {
        finish(j, 0, "other keys took all the time; see 'holdfastctl provider test'");
        return;
    }
    j->check.server = p->server;
    j->check.server.request_timeout_ms = (int64_t)(j->check.until_ms - now_ms);
    request.server = &j->check.server;
    const int rc = edge_provider_fetch(p, j->ctx->fetcher, &request, on_answer, j, &j->check.fetch);
    if (rc == 0)
        fetch_collect(j->check.fetch, ANSWER_MAX);
    else if (rc == -ENOKEY)
        finish(j, 0, "the edge has no access token for it yet");
    else
        finish(j, 0, strerror(-rc));
}
