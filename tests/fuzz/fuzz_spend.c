/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes usage queries (message_json.h) against a store with the calls of two orgs. The extra
 * fields "asker" and "leads" restrict the query to what a member may see. "utc_offset" sets the
 * org's time zone.
 *
 * - Every row can be decoded.
 * - Pagination ends.
 * - No row contains a name from the other org.
 */
#include "ledger/usage/page.h"
#include "proto/admin/admin.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/message_json.h"

enum { CALLS = 24, KEYS = 3, PAGES_MAX = 100 };
#define NOW_US INT64_C(1767225600000000) /* 2026-01-01 */
#define THEIR_NAME "of the other org"

static struct usage_store *store;
static struct message_ids
    ids; /* UUID 1 is our org, 2 the other one, and the next ones are calls. */

static void note(struct usage_notes *notes, struct core_call *call, enum proto_event event,
                 const struct proto_command *command)
{
    call->index++;
    call->event = event;
    call->command = command;
    usage_note(notes, call);
    call->command = NULL;
}

/* Records call number i. The calls span 80 days, and recent calls are closer together. */
static void note_call(struct usage_notes *notes, struct core_call *call, unsigned i)
{
    static const char *const names[] = {"a", "b", "", THEIR_NAME};
    static const struct proto_cause cause = {.kind = PROTO_CAUSE_budget, .scope = PROTO_SCOPE_org};
    const struct proto_str name = proto_str_of(names[i % 4]);
    const int64_t left = CALLS - i;
    struct proto_command reserve = {.head.kind = PROTO_CMD_reserve,
                                    .body.reserve = {.customer = name, .user = name, .like = name}};
    const struct proto_command settle = {
        .head.kind = PROTO_CMD_settle,
        .body.settle = {.status = i % 7 == 0 ? 500 : 200, .took_ms = i, .provider = name}};
    ids.now_us = NOW_US - left * left * left * 500000000;
    ids.numbered[3 + i] = reserve.head.id = message_new_id(&ids);
    *call = (struct core_call){.index = call->index,
                               .reserve_index = call->index + 1,
                               .time_us = ids.now_us,
                               .org = &ids.numbered[i % 4 == 3 ? 2 : 1],
                               .hold = &ids.numbered[3 + i],
                               .team = i % 2,
                               .key = 1 + i % KEYS,
                               .model = name};
    if (i % 5 == 0) {
        call->cause = &cause;
        note(notes, call, PROTO_EVENT_REFUSED, &reserve);
        return;
    }
    note(notes, call, PROTO_EVENT_OPENED, &reserve);
    call->cost = i;
    note(notes, call, PROTO_EVENT_SETTLED, &settle);
}

static void fill_store(void)
{
    struct usage_notes notes = {0};
    struct core_call call = {.event = PROTO_EVENT_OPENED};
    ids.numbered[1] = message_new_id(&ids);
    ids.numbered[2] = message_new_id(&ids);
    for (unsigned i = 0; i < CALLS; i++)
        note_call(&notes, &call, i);
    store = usage_store_new_temporary(INT64_MAX);
    FUZZ_HOLDS(store != NULL);
    usage_store_begin(store, NOW_US);
    usage_store_take(store, &(struct usage_span){.last = {call.index, NOW_US}},
                     (struct proto_str){notes.facts.base, (uint32_t)notes.facts.end});
    FUZZ_HOLDS(usage_store_commit(store));
    base_buf_close(&notes.facts);
}

static void check_rows(const struct usage_page *page, unsigned kind)
{
    struct proto_reader rows = proto_reader_over(page->rows.base, page->rows.end);
    for (uint32_t i = 0; i < page->n; i++) {
        struct proto_str bytes;
        union admin_row row;
        FUZZ_HOLDS(proto_get_bin(&rows, &bytes, USAGE_ROW_MAX) && admin_row_get(kind, bytes, &row));
        FUZZ_HOLDS(memmem(bytes.p, bytes.n, THEIR_NAME, strlen(THEIR_NAME)) == NULL);
    }
}

static void read_pages(struct proto_query *q, yyjson_val *object)
{
    static uint32_t member_of_key[KEYS] = {0, 1, 2};
    const struct usage_members members = {
        .of_key = member_of_key,
        .keys = KEYS,
        .sight = {.user = (uint32_t)yyjson_get_uint(yyjson_obj_get(object, "asker")),
                  .team = 1,
                  .leads = yyjson_is_true(yyjson_obj_get(object, "leads"))}};
    struct usage_reports reports = {0};
    struct usage_zone zone;
    usage_zone_set(&zone, proto_str_of(""),
                   yyjson_get_sint(yyjson_obj_get(object, "utc_offset")) % 13);
    q->head.org = ids.numbered[1];
    unsigned pages = 0;
    do {
        struct usage_page page = {.members = members};
        usage_page_read(&page, store, &reports, q, &zone);
        if (page.n > 0)
            check_rows(&page, q->head.kind);
        base_buf_close(&page.rows);
        q->head.after = page.next;
        FUZZ_HOLDS(++pages < PAGES_MAX);
    } while (q->head.after != 0);
    usage_reports_close(&reports);
}

/* Returns whether a node would pass the query to its store. */
static bool reaches_store(struct proto_query *q)
{
    static uint8_t bytes[PROTO_QUERY_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    return proto_query_about_usage(q->head.kind) && q->head.kind != PROTO_QUERY_live &&
           proto_query_put(&w, q) && proto_query_get(bytes, w.n, q, NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct proto_query q;
    if (store == NULL)
        fill_store();
    struct message_ids known = ids;
    yyjson_doc *doc = yyjson_read((const char *)data, n, 0);
    if (message_read_query(&known, yyjson_doc_get_root(doc), &q) && reaches_store(&q))
        read_pages(&q, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return 0;
}
