/* SPDX-License-Identifier: Apache-2.0
 * A page of the key's batches, the latest first. The provider's own list has those of all
 * organisations. So the ledger names the batches. It keeps the objects of those that have ended, and
 * the provider is asked for each other one in turn.
 */
#include "edge/batch/job.h"

#include "edge/batch/poller/kept.h"
#include "edge/dialect/path.h"
#include "proto/http/request.h"

#include <stdlib.h>
#include <sys/param.h>

enum { PAGE_USUAL = 20, PAGE_MAX = 100 };

struct entry {
    struct batch_id id;
    struct base_buf object; /* empty: the provider is asked */
    bool ended;
};

struct page {
    unsigned limit;
    uint32_t before; /* the page ends just before this batch; 0: it begins at the cursor */
    bool has_more;
    unsigned n, fetched;
    struct entry entries[PAGE_MAX];
    yyjson_mut_doc *doc;
    yyjson_mut_val *data;
};

static void ask_ledger(struct batch_job *j, uint64_t after);

/* ---- the provider's objects ---- */

static bool add_id(struct page *p, yyjson_mut_val *list, const char *name, yyjson_mut_val *batch)
{
    return batch == NULL
               ? yyjson_mut_obj_add_null(p->doc, list, name)
               : yyjson_mut_obj_add_str(p->doc, list, name,
                                        yyjson_mut_get_str(yyjson_mut_obj_get(batch, "id")));
}

static void reply(struct batch_job *j, struct page *p, bool ok)
{
    yyjson_mut_doc *doc = p->doc;
    yyjson_mut_val *list = yyjson_mut_obj(doc);
    const char *object = j->api->list_object;
    ok = ok && (object == NULL || yyjson_mut_obj_add_str(doc, list, "object", object)) &&
         yyjson_mut_obj_add_val(doc, list, "data", p->data) &&
         add_id(p, list, "first_id", yyjson_mut_arr_get_first(p->data)) &&
         add_id(p, list, "last_id", yyjson_mut_arr_get_last(p->data)) &&
         yyjson_mut_obj_add_bool(doc, list, "has_more", p->has_more);
    p->doc = NULL;
    batch_show_value(j, doc, ok ? list : NULL);
}

static void fetch_next(struct batch_job *j);

static void on_fetched(struct batch_job *j)
{
    struct page *p = j->own;
    const bool deleted = batch_call_misses(j);
    if (deleted && p->entries[p->fetched - 1].ended)
        batch_forget(j, NULL);
    batch_keep(j);
    if (!deleted && !batch_call_succeeded(j))
        batch_call_refuse(j);
    else if (deleted || yyjson_mut_arr_append(p->data, batch_shown(j, &j->answer, p->doc)))
        fetch_next(j);
    else
        reply(j, p, false);
}

static void fetch_next(struct batch_job *j)
{
    struct page *p = j->own;
    bool ok = true;
    while (ok && p->fetched < p->n && base_buf_len(&p->entries[p->fetched].object) > 0) {
        struct entry *e = &p->entries[p->fetched++];
        j->id = e->id;
        ok = yyjson_mut_arr_append(p->data, batch_shown(j, &e->object, p->doc));
        base_buf_close(&e->object);
    }
    if (!ok) {
        reply(j, p, false);
    } else if (p->fetched < p->n) {
        j->id = p->entries[p->fetched++].id;
        j->on_gone = batch_job_fail;
        batch_call(j, "GET", "", on_fetched);
    } else if (yyjson_mut_arr_size(p->data) == 0 && p->has_more) { /* SDKs stop at an empty page */
        const uint32_t after = p->before == 0 ? p->entries[p->n - 1].id.batch : 0;
        p->before = p->before == 0 ? 0 : p->entries[0].id.batch;
        p->n = p->fetched = 0;
        p->has_more = false;
        ask_ledger(j, after);
    } else {
        reply(j, p, true);
    }
}

/* ---- the ledger's rows ---- */

/* False: the page is complete. */
static bool add_row(struct batch_job *j, struct page *p, const struct proto_batch_row *row)
{
    struct entry e = {.ended = proto_batch_ended(row->state)};
    if (row->batch <= p->before)
        return false;
    if (row->gone || !batch_job_id_of(j, row, &e.id) || e.id.kind != j->api->kind)
        return true;
    if (p->n == p->limit) {
        p->has_more = true;
        if (p->before == 0)
            return false;
        base_buf_close(&p->entries[0].object);
        memmove(p->entries, p->entries + 1, --p->n * sizeof e);
    }
    (void)poller_kept_open(e.id.provider, e.id.own, row->object, &e.object);
    p->entries[p->n++] = e;
    return true;
}

static void count_requests(struct batch_job *j, const struct page *p)
{
    struct proto_batch_use use = {0};
    for (unsigned i = 0; i < p->n; i++)
        if (base_buf_len(&p->entries[i].object) == 0)
            use.requests++;
    batch_use(j, use, fetch_next);
}

static void on_rows(void *arg, const struct ledger_answer *a)
{
    struct batch_job *j = arg;
    struct proto_batch_row row;
    bool wants = true;
    if (!batch_job_has_rows(j, a))
        return;
    for (uint32_t i = 0; wants && i < a->answer->n && batch_job_next_row(a, &row); i++)
        wants = add_row(j, j->own, &row);
    if (wants && a->answer->next != 0)
        ask_ledger(j, a->answer->next);
    else
        count_requests(j, j->own);
}

static void ask_ledger(struct batch_job *j, uint64_t after)
{
    batch_job_ask(j, &(struct proto_query){.head = {.kind = PROTO_QUERY_batches, .after = after}},
                  on_rows);
}

/* ---- the request ---- */

/* False: j->error is set. */
static bool read_cursor(struct batch_job *j, const char *name, uint32_t *batch)
{
    j->named = edge_query_value(http_request_query(j->request.http), name);
    if (j->named.n == 0)
        return true;
    if (!batch_job_find_id(j, j->api->kind))
        return false;
    *batch = j->id.batch;
    return true;
}

static bool read_limit(struct batch_job *j, struct page *p)
{
    const struct proto_str text = edge_query_value(http_request_query(j->request.http), "limit");
    char *end = NULL;
    const long limit = text.n > 0 ? strtol(text.p, &end, 10) : PAGE_USUAL;
    p->limit = (unsigned)MIN(limit, PAGE_MAX);
    return (limit > 0 && (text.n == 0 || end == text.p + text.n)) ||
           edge_error_of_request(&j->error, "limit", "invalid_value",
                                 "'limit' must be a whole number above 0.");
}

static void close_page(struct batch_job *j)
{
    struct page *p = j->own;
    for (unsigned i = 0; i < p->n; i++)
        base_buf_close(&p->entries[i].object);
    yyjson_mut_doc_free(p->doc);
}

void batch_list(struct batch_job *j)
{
    uint32_t after = 0;
    struct page *p = batch_job_own(j, sizeof *p, close_page);
    if (p == NULL)
        return;
    p->doc = yyjson_mut_doc_new(NULL);
    p->data = yyjson_mut_arr(p->doc);
    if (read_limit(j, p) && read_cursor(j, j->api->after, &after) &&
        (j->api->before == NULL || read_cursor(j, j->api->before, &p->before)))
        ask_ledger(j, after);
    else
        batch_job_fail(j);
}
