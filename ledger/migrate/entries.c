/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/migrate/entries.h"

#include <errno.h>
#include <stdlib.h>

/* Frozen: nodes that different versions have migrated must have equal entries. */
enum { FORMAT = 1, ITEMS = 1000, BYTES = 200 * 1024, ITEM_MAX = 8 * 1024 };

struct packer {
    const struct core_position *old;
    migrate_entry_visit *visit;
    void *ctx;
    uint64_t index; /* of the last entry */
    uint32_t n;
    struct proto_writer items;
    uint8_t item_bytes[BYTES + ITEM_MAX], payload[BYTES + 2 * ITEM_MAX];
};

static int flush(struct packer *p)
{
    const struct proto_batch_header header = {.format = FORMAT,
                                              .machine = CORE_MIGRATION_MACHINE,
                                              .stamp_us = p->old->clock_us,
                                              .check_index = p->old->index,
                                              .check_chain = p->old->chain};
    struct proto_writer w = proto_writer_over(p->payload, sizeof p->payload);
    proto_batch_begin(&w, &header, p->n);
    proto_put_raw(&w, p->item_bytes, p->items.n);
    p->n = 0;
    p->items = proto_writer_over(p->item_bytes, sizeof p->item_bytes);
    const struct log_entry e = {.index = ++p->index,
                                .term = p->old->term,
                                .data = p->payload,
                                .len = (uint32_t)w.n,
                                .kind = ENTRY_COMMAND};
    return p->visit(p->ctx, &e);
}

static int add(void *ctx, struct proto_str item)
{
    struct packer *p = ctx;
    int rv = p->n == ITEMS || p->items.n >= BYTES ? flush(p) : 0;
    proto_batch_add(&p->items, item.p, item.n);
    p->n++;
    return rv;
}

int migrate_entries(const struct convert_input *in, const struct core_migration_head *head,
                    const struct core_position *old, migrate_entry_visit *visit, void *ctx,
                    struct store_why *why)
{
    struct core_migration_head again;
    struct packer *p = malloc(sizeof *p);
    if (!p)
        return store_why_set(why, -ENOMEM, "out of memory");
    *p = (struct packer){.old = old, .visit = visit, .ctx = ctx, .index = old->index, .n = 1};
    p->items = proto_writer_over(p->item_bytes, sizeof p->item_bytes);
    proto_batch_add(&p->items, head, sizeof *head);
    int rv = flush(p);
    if (rv == 0)
        rv = convert(in, add, p, &again, why);
    if (rv == 0)
        rv = flush(p);
    free(p);
    return rv;
}
