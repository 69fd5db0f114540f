/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/reading.h"

/* false: the list ends here. */
static bool read_page(struct reading *r, struct proto_answer *page)
{
    struct proto_str bytes;
    struct proto_item_row row;
    for (uint32_t i = 0; i < page->n && proto_answer_row(page, &bytes); i++) {
        struct proto_reader in = proto_reader_over(bytes.p, bytes.n);
        if (!proto_item_row_get(&in, &row))
            break;
        if (!r->on_row(r->arg, &row))
            return false;
    }
    r->query.after = page->next;
    return page->next != 0;
}

static void on_page(void *arg, const struct ledger_answer *a)
{
    struct reading *r = arg;
    if (*r->closing)
        return;
    if (a->outcome != LEDGER_ANSWERED || a->answer->code != PROTO_OK || !read_page(r, a->answer) ||
        !reading_begin(r))
        r->on_end(r->arg);
}

bool reading_begin(struct reading *r)
{
    const struct proto_query q = {.head = r->query};
    return ledger_client_query(r->ledger, &q, false, COURIER_LEDGER_MS, on_page, r) == 0;
}
