/* SPDX-License-Identifier: Apache-2.0
 * A batch without an id: its edge has died, or has got no answer. The provider may have created it or
 * not. It is never created again. The provider's list of batches decides.
 *
 * OpenAI's batch has the hold in its metadata. Anthropic's has nothing of ours. There a *candidate* is a
 * batch of the right time and number of lines, whose id the ledger does not know. When all candidates have
 * ended, the custom_ids of their results are compared with the row's marks:
 *
 *   none fits                                  it was never created, and costs nothing
 *   one fits, and no other record may own it   it is charged; the id is marked as guessed
 *   else                                       nobody can know: it is lost
 *
 * That a batch is missing counts only if the search began patience_ms after its request had to end.
 */
#include "edge/batch/poller/job.h"

#include "proto/message/row.h"

#include <stdio.h>

#define SKEW_US                                                                                    \
    INT64_C(300000000)     /* between the clocks of the ledger and the provider: 5 minutes */
enum { PAGES_MAX = 2000 }; /* of 100 batches; with more the poll fails */

static int64_t sure_us(const struct poller_job *j)
{
    return j->row.create_by_us + j->poller->config.patience_ms * 1000;
}

/* ---- decisions ---- */

static void on_found(struct poller_job *j, const struct ledger_answer *a)
{
    (void)a;
    poller_job_log(j, false, "batch_found", j->remote.id);
    poller_job_end(j, POLLER_found);
}

static void on_lost(struct poller_job *j, const struct ledger_answer *a)
{
    (void)a;
    poller_job_log(
        j, true, "batch_lost",
        "the provider has a batch that may be this one or not; decide with 'holdfastctl hold end'");
    poller_job_end(j, POLLER_lost);
}

/* id "": it is lost. */
static void report(struct poller_job *j, const char *id)
{
    struct proto_command c = {
        .head.kind = PROTO_CMD_batch_find,
        .body.batch_find = {j->row.hold, proto_str_of(id), !j->api->has_metadata}};
    poller_job_send(j, &c, *id != '\0' ? on_found : on_lost);
}

/* ---- Anthropic's candidates ---- */

/* NULL: there is no further one. */
static struct poller_remote *candidate(struct poller_job *j)
{
    return j->at < base_buf_len(&j->candidates) ? (void *)(base_buf_at(&j->candidates) + j->at)
                                                : NULL;
}

static void on_twins(struct poller_job *j, const struct ledger_answer *a)
{
    struct proto_batch_row row;
    struct proto_reader r = proto_next_row(a->answer);
    if (!proto_batch_row_get(&r, &row) || row.state != PROTO_BATCH_creating)
        poller_job_end(j, POLLER_taken);
    else
        report(j, row.twins == 0 ? j->remote.id : "");
}

static void compare_next(struct poller_job *j);

static void on_results(struct poller_job *j)
{
    const struct poller_results *r = &j->results;
    if (r->broken > 0 || r->lines != j->row.lines) {
        poller_job_fail(j, "provider %s sends incomplete results", j->provider->name);
        return;
    }
    if (r->marks == j->row.marks) {
        j->matches++;
        j->remote = *candidate(j);
    }
    j->at += sizeof(struct poller_remote);
    compare_next(j);
}

static void compare_next(struct poller_job *j)
{
    struct proto_query own = {
        .head = {.kind = PROTO_QUERY_batches, .org = j->row.org, .of = j->row.batch}};
    const struct poller_remote *c;
    while ((c = candidate(j)) != NULL && c->id[0] == '\0')
        j->at += sizeof *c;
    const bool undecidable = j->matches > 1 || (c != NULL && j->row.marks == 0);
    if (undecidable)
        report(j, "");
    else if (c != NULL)
        poller_job_download(j, c, on_results);
    else if (j->matches == 1)
        poller_job_ask(j, &own, on_twins);
    else
        poller_job_settle(j);
}

static void ask_next(struct poller_job *j);

/* One that the ledger knows belongs to another record, and loses its id here. */
static void on_owner(struct poller_job *j, const struct ledger_answer *a)
{
    struct poller_remote *c = candidate(j);
    if (a->answer->code == PROTO_OK) {
        c->id[0] = '\0';
    } else if (!c->ended) {
        poller_job_end(j, POLLER_waiting);
        return;
    }
    j->at += sizeof *c;
    ask_next(j);
}

static void ask_next(struct poller_job *j)
{
    const struct poller_remote *c = candidate(j);
    if (c != NULL) {
        struct proto_query q = {
            .head = {.kind = PROTO_QUERY_batches_due, .name = proto_str_of(c->id)}};
        poller_job_ask(j, &q, on_owner);
        return;
    }
    j->at = 0;
    compare_next(j);
}

static bool is_candidate(const struct poller_job *j, const struct poller_remote *r)
{
    return !j->api->has_metadata && (r->lines < 0 || r->lines == j->row.lines) &&
           r->created_us <= sure_us(j) + SKEW_US;
}

/* ---- the list, the latest first ---- */

static void on_page(struct poller_job *j, yyjson_val *root);

static void fetch_page(struct poller_job *j, const char *after)
{
    char rest[2 * PROTO_NAME_MAX] = "?limit=100";
    if (*after != '\0')
        (void)snprintf(rest, sizeof rest, "?limit=100&%s=%s", j->api->after, after);
    if (++j->pages > PAGES_MAX)
        poller_job_fail(j, "provider %s lists too many later batches", j->provider->name);
    else
        poller_job_fetch(j, false, rest, on_page);
}

static void on_page(struct poller_job *j, yyjson_val *root)
{
    yyjson_val *item, *data = yyjson_obj_get(root, "data"),
                      *more = yyjson_obj_get(root, "has_more");
    yyjson_arr_iter each = yyjson_arr_iter_with(data);
    bool sound = yyjson_is_arr(data) && yyjson_is_bool(more), older = false;
    while (sound && !older && (item = yyjson_arr_iter_next(&each)) != NULL) {
        sound = j->api->read(&j->remote, item);
        if (sound && proto_uuid_eq(&j->remote.hold, &j->row.hold)) {
            report(j, j->remote.id);
            return;
        }
        older = j->remote.created_us < j->row.created_us - SKEW_US;
        if (sound && !older && is_candidate(j, &j->remote))
            sound = base_buf_add(&j->candidates, &j->remote, sizeof j->remote) == 0;
    }
    if (!sound || (yyjson_is_true(more) && yyjson_arr_size(data) == 0))
        poller_job_fail(j, "the list of batches of provider %s cannot be read", j->provider->name);
    else if (!older && yyjson_is_true(more))
        fetch_page(j, j->remote.id);
    else if (j->begun_us < sure_us(j))
        poller_job_end(j, POLLER_waiting);
    else
        ask_next(j);
}

void poller_search(struct poller_job *j)
{
    if (!j->api->has_metadata && j->begun_us < sure_us(j))
        poller_job_end(j, POLLER_waiting);
    else
        fetch_page(j, "");
}
