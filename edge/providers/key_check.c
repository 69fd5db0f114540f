/* SPDX-License-Identifier: Apache-2.0
 * Checks a provider's key by requests that cost nothing. Its preset says which ones prove the key.
 */
#include "edge/providers/job.h"

#include "edge/probe/quote.h"
#include "edge/target/cause.h"
#include "edge/target/request.h"
#include "proto/base/clock.h"
#include "proto/base/web_page.h"
#include "proto/provider/preset.h"
#include "proto/status/health.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <stdio.h>

enum { ANSWER_MAX = 64 * 1024 }; /* The status decides, so a longer list is not read to its end. */

static const struct provider_preset *preset_of(const struct provider_job *j)
{
    static const struct provider_preset usual = {.key_check = PROVIDER_CHECK_BY_GET};
    const struct provider_preset *preset = provider_preset_named(j->check.provider->kind->name);
    return preset != NULL ? preset : &usual;
}

/* Programs know a provider that answers by the result "ok", so an unchecked key has it, too. */
static void finish(struct provider_job *j, int status, const char *words)
{
    static const struct {
        const char *name, *phrase;
    } results[] = {[KEY_UNKNOWN] = {"unknown", "could not check the key"},
                   [KEY_UNCHECKED] = {"ok", "could not check the key"},
                   [KEY_OK] = {"ok", "accepts the key"},
                   [KEY_REFUSED] = {"refused", "refuses the key"}};
    struct proto_text t = proto_text_over(j->check.message, sizeof j->check.message);
    proto_text_printf(&t, "%s %s", j->check.provider->name, results[j->check.result].phrase);
    if (j->check.result != KEY_OK && status != 0)
        proto_text_printf(&t, " (status %d)", status);
    if (words[0] != '\0')
        proto_text_printf(&t, ": %s", words);
    if (j->check.result == KEY_REFUSED && preset_of(j)->key_advice != NULL)
        proto_text_printf(&t, "%s %s", t.base[t.n - 1] == '.' ? "" : ".", preset_of(j)->key_advice);
    yyjson_mut_obj_remove_key(j->call->out, "check");
    yyjson_mut_val *check = yyjson_mut_obj_add_obj(j->call->doc, j->call->out, "check");
    provider_job_put(j, check, "result", results[j->check.result].name);
    if (j->check.result == KEY_UNCHECKED)
        yyjson_mut_obj_add_true(j->call->doc, check, "unchecked");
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

static void on_answer(void *arg, struct fetch_call *call);

static void ask(struct provider_job *j, struct fetch_request *request)
{
    const struct edge_provider *p = j->check.provider;
    const uint64_t now_ms = base_mono_ms();
    j->check.result = KEY_UNKNOWN;
    if (now_ms >= j->check.until_ms) {
        finish(j, 0, "other keys took all the time; see 'holdfastctl provider test'");
        return;
    }
    j->check.server = p->server;
    j->check.server.request_timeout_ms = (int64_t)(j->check.until_ms - now_ms);
    request->server = &j->check.server;
    const int rc = edge_provider_fetch(p, j->ctx->fetcher, request, on_answer, j, &j->check.fetch);
    if (rc == 0)
        fetch_collect(j->check.fetch, ANSWER_MAX);
    else if (rc == -ENOKEY)
        finish(j, 0, "the edge has no access token for it yet");
    else
        finish(j, 0, strerror(-rc));
}

/* A call without a model and messages cannot run. */
static void send_empty_call(struct provider_job *j)
{
    static const char body[] = "{}";
    struct fetch_request request = {.path = "/chat/completions",
                                    .body = body,
                                    .body_len = strlen(body),
                                    .fields = {"Content-Type: application/json"}};
    if (!edge_provider_speaks(j->check.provider, "/chat"))
        request.path = "/responses";
    j->check.is_call = true;
    ask(j, &request);
}

static enum provider_check method_of(const struct provider_job *j)
{
    const struct edge_provider *p = j->check.provider;
    const bool takes_call = edge_provider_speaks(p, "/chat") ||
                            (p->plain_host != NULL && edge_provider_speaks(p, "/responses"));
    if (p->server.credential == NULL || !takes_call)
        return PROVIDER_CHECK_BY_GET;
    return preset_of(j)->key_check;
}

static void leave_unchecked(struct provider_job *j, int status, const char *why)
{
    j->check.result = KEY_UNCHECKED;
    finish(j, status, why);
}

struct answer {
    int status;
    bool refuses, lacks_list;
    char words[PROBE_QUOTE_BYTES];
};

static void judge_page(struct provider_job *j, const struct answer *a)
{
    static const char cause[] = BASE_WEB_PAGE_CAUSE ", or base_url is wrong";
    char words[sizeof cause + sizeof ": " + PROBE_QUOTE_BYTES];
    (void)snprintf(words, sizeof words, "%s: %s", cause, a->words);
    finish(j, a->status, words);
}

static void judge_get(struct provider_job *j, const struct answer *a)
{
    if (a->status != 200) {
        j->check.result = a->refuses ? KEY_REFUSED : KEY_UNKNOWN;
        finish(j, a->status, a->words);
    } else if (a->lacks_list) {
        leave_unchecked(j, 200, "it has no list of models, so the key is unchecked");
    } else if (method_of(j) == PROVIDER_CHECK_NEVER) {
        leave_unchecked(j, 200, "its list of models is public, so the key is unchecked");
    } else if (method_of(j) == PROVIDER_CHECK_BY_CALL) {
        send_empty_call(j);
    } else {
        j->check.result = KEY_OK;
        finish(j, 200, "");
    }
}

/* Some servers answer 401 for a model that they lack, so a refusal is no proof either. */
static void judge_call(struct provider_job *j, const struct answer *a)
{
    if (a->refuses) {
        leave_unchecked(j, a->status,
                        "it lists its models, but refuses an empty call, so the key is unchecked");
        return;
    }
    j->check.result = KEY_OK;
    finish(j, 200, "");
}

static void on_answer(void *arg, struct fetch_call *call)
{
    struct provider_job *j = arg;
    const bool has_text = base_buf_add(&call->in, "", 1) == 0;
    /* The start is enough for a web page, which is often too long because of its images. */
    const bool is_page = has_text && probe_is_html(base_buf_at(&call->in));
    const bool has_body = has_text && (call->end == FETCH_COMPLETE || is_page);
    const char *body = has_body ? base_buf_at(&call->in) : "";
    struct answer a = {.status = call->status,
                       .refuses = is_refusal(call->status, body),
                       .lacks_list = strstr(body, "UnknownOperationException") != NULL};
    const bool is_retired = edge_api_is_retired(call->status, body);
    (void)probe_quote(j->check.provider, has_body ? body : call->why, a.words);
    if (!j->check.is_call && a.status == 200)
        j->check.listed_by = provider_server_of_list(body);
    fetch_free(call);
    j->check.fetch = NULL;
    if (is_retired)
        leave_unchecked(j, a.status, "it has retired this API. " PROTO_HEALTH_RETIRED_ADVICE);
    else if (is_page && a.status != 401 && (a.refuses || !j->check.is_call))
        judge_page(j, &a);
    else if (j->check.is_call)
        judge_call(j, &a);
    else
        judge_get(j, &a);
}

void provider_key_check(struct provider_job *j, const struct edge_provider *p, provider_step *then)
{
    struct fetch_request request = edge_listed_request(p);
    j->then = then;
    j->check.provider = p;
    j->check.is_call = false;
    if (preset_of(j)->check_path != NULL)
        request.path = preset_of(j)->check_path;
    if (j->check.until_ms == 0)
        j->check.until_ms = base_mono_ms() + PROVIDER_CHECK_MS;
    ask(j, &request);
}
