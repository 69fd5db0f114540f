/* SPDX-License-Identifier: Apache-2.0
 * A run's key as an ordinary key with a budget. holdfastctl does the work, with an admin's rights.
 * The key and its budget both have the run's name as their label.
 *
 * When an org reaches its limit on budgets or keys, the ledger revokes the expired keys of runs. It
 * knows them by an `absolute` budget, and a label of "run-" and 12 hexadecimal digits.
 */
#include "tools/run/run.h"

#include "proto/message/codes.h"
#include "proto/text/each.h"

#include <err.h>
#include <stdio.h>

/* Returns the answer of holdfastctl in the run's org, or NULL if it has failed. */
static yyjson_doc *ask(const struct run *r, const char *const *words)
{
    static const char *const options[] = {"--org", NULL};
    yyjson_doc *answer;
    if (run_ctl(r, words, options, &answer) == 0)
        return answer;
    yyjson_doc_free(answer);
    return NULL;
}

static bool change(const struct run *r, const char *const *words)
{
    yyjson_doc *answer = ask(r, words);
    const bool done = answer != NULL;
    yyjson_doc_free(answer);
    return done;
}

static bool revoke_key(const struct run *r)
{
    const char *const words[] = {"key", "revoke", "--key", r->name, NULL};
    return change(r, words);
}

/* An org can have only so many budgets. */
static void delete_budget(const struct run *r)
{
    const char *const words[] = {"budget", "delete", "--budget", r->name, NULL};
    (void)change(r, words);
}

static enum run_made create_key(struct run *r)
{
    static const char *const options[] = {"--org",    "--budget", "--expires",
                                          "--models", "--member", NULL};
    const char *const words[] = {"key", "create", "--label", r->name, "--window", "absolute", NULL};
    yyjson_doc *answer;
    enum run_made made = RUN_FAILED;
    const int status = run_ctl(r, words, options, &answer);
    (void)snprintf(r->key, sizeof r->key, "%s", run_json_text(answer, "/api_key"));
    const char *code = run_json_text(answer, "/error/code");
    if (status == 0 && r->key[0] != '\0')
        made = RUN_MADE;
    else if (strcmp(code, proto_code_name(PROTO_FORBIDDEN)) == 0)
        made = RUN_NO_RIGHTS;
    else if (strcmp(code, proto_code_name(PROTO_UNAUTHENTICATED)) == 0)
        made = RUN_NOT_SIGNED_IN;
    yyjson_doc_free(answer);
    return made;
}

static bool is_unknown_at_api(const struct run *r)
{
    const struct run_request request = {.method = "GET", .path = "/v1/key", .key = r->key};
    const struct run_response response = run_send(r, &request);
    const bool unknown =
        strcmp(run_json_text(response.body, "/error/code"), "invalid_api_key") == 0;
    yyjson_doc_free(response.body);
    return unknown;
}

enum run_made run_admin_key_make(struct run *r)
{
    const enum run_made made = create_key(r);
    if (made != RUN_MADE || !is_unknown_at_api(r))
        return made;
    warnx("%s does not know the new key, so it is not the installation that holdfastctl manages",
          r->url);
    if (revoke_key(r))
        delete_budget(r);
    return RUN_FAILED;
}

static bool read_budget(const struct run *r, struct run_cost *cost)
{
    const char *const words[] = {"budget", "show", "--budget", r->name, NULL};
    yyjson_doc *budget = ask(r, words);
    if (budget == NULL)
        return false;
    cost->budget_nanos = (int64_t)run_json_number(budget, "/limit_nanos");
    cost->spent_nanos = (int64_t)run_json_number(budget, "/spent_nanos");
    cost->held_nanos = (int64_t)run_json_number(budget, "/held_nanos");
    cost->written_off_nanos = (int64_t)run_json_number(budget, "/written_off_nanos");
    yyjson_doc_free(budget);
    return true;
}

/* A stream that the gateway has ended is charged, and has the status of a refusal. */
static uint64_t count_cut_streams(const struct run *r)
{
    const char *const words[] = {"calls", "--key", r->name, "--event", "settled", "--failed", NULL};
    yyjson_doc *failed = ask(r, words);
    uint64_t n = 0;
    JSON_EACH_ITEM (call, yyjson_doc_ptr_get(failed, "/calls")) {
        const int status = yyjson_get_int(yyjson_obj_get(call, "status"));
        if (status == 402 || status == 429)
            n++;
    }
    yyjson_doc_free(failed);
    return n;
}

static void read_counts(const struct run *r, struct run_cost *cost)
{
    const char *const words[] = {"usage", "--key", r->name, NULL};
    yyjson_doc *usage = ask(r, words);
    cost->has_counts = usage != NULL; /* A node may keep no usage reports. */
    cost->calls = run_json_number(usage, "/usage/0/calls");
    cost->refused = run_json_number(usage, "/usage/0/refused");
    yyjson_doc_free(usage);
    if (cost->calls > 0)
        cost->cut_short = count_cut_streams(r);
}

bool run_admin_key_end(const struct run *r, struct run_cost *cost)
{
    if (!revoke_key(r)) {
        warnx("the key %s may work until it expires, and its cost is unknown", r->name);
        return false;
    }
    if (!run_cost_await(r, read_budget, cost))
        return false;
    read_counts(r, cost);
    if (cost->held_nanos == 0)
        delete_budget(r);
    return true;
}
