/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/page.h"

#include "ledger/core/name.h"
#include "ledger/core/sight_rows.h"

#include <errno.h>

bool core_page_skip(struct page *p)
{
    return ++p->hidden < CORE_PAGE_HIDDEN_MAX;
}

bool core_page_wants_more(const struct page *p)
{
    return p->q->rows == 0 || p->n < p->q->rows;
}

bool core_page_add(struct page *p, const struct proto_writer *row)
{
    if (row->full) {
        core_fail(p->m, -EOVERFLOW, "a row of an answer does not fit its bound");
        return false;
    }
    uint8_t bytes[CORE_ROW_MAX];
    struct proto_writer spare = proto_writer_over(bytes, sizeof bytes);
    struct proto_str seen = core_str((const char *)row->base, row->n);
    if (core_sight_is_narrow(p->sight))
        seen = core_sight_filter(p->m, p->q, p->sight, seen, &spare);
    if (seen.n == 0)
        return core_page_skip(p);
    if (p->n == PROTO_ANSWER_ROWS || p->rows.n + seen.n + 5 > p->rows.cap)
        return false;
    proto_put_bin(&p->rows, seen.p, seen.n);
    p->n++;
    return true;
}

void core_page_list(struct page *p, uint32_t last, core_page_row *row)
{
    for (uint32_t i = p->after; i < last && p->m->failed == 0; i++) {
        if (!core_page_wants_more(p) || !row(p, i + 1)) {
            p->next = i;
            return;
        }
    }
}

void core_page_list_back(struct page *p, uint32_t last, core_page_row *row)
{
    if (p->q->after != 0 && p->q->after <= last)
        last = (uint32_t)p->q->after - 1;
    for (uint32_t i = last; i > 0 && p->m->failed == 0; i--) {
        if (!core_page_wants_more(p) || !row(p, i)) {
            p->next = i + 1;
            return;
        }
    }
}

struct proto_str core_page_name(struct page *p, unsigned scope, uint32_t subject)
{
    return core_name_of(p->m, &p->q->org, scope, subject, core_str("", 0));
}
