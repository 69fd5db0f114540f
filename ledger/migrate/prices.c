/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/migrate/prices.h"

#include "ledger/migrate/old_record.h"

#include <errno.h>

struct catalogue {
    struct state_reader *old;
    uint32_t version;
    FILE *out;
};

/* The price points of a model. p NULL: it has no row. */
static struct proto_str points_of(const struct catalogue *c, struct proto_str model)
{
    const size_t head = sizeof(struct core_price);
    struct core_key k;
    const void *value;
    uint32_t row;
    size_t n;
    core_key_price_model(&k, c->version, model);
    if (state_reader_get(c->old, k.b, k.n, &value, &n) != 0 || n != sizeof row)
        return core_str(NULL, 0);
    memcpy(&row, value, sizeof row);
    core_key_price(&k, c->version, row);
    if (state_reader_get(c->old, k.b, k.n, &value, &n) != 0 || n < head)
        return core_str(NULL, 0);
    return core_str((const char *)value + head, n - head);
}

static int compare(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    const struct catalogue *c = ctx;
    const struct proto_str name = core_str((const char *)key + 5, klen - 5);
    const char *slash = memchr(name.p, '/', name.n);
    (void)value, (void)vlen;
    if (!slash)
        return 0;
    const struct proto_str before =
        points_of(c, core_str(slash + 1, (size_t)(name.p + name.n - slash - 1)));
    if (before.p && !proto_str_eq(before, points_of(c, name)))
        (void)fprintf(c->out, "%.*s\n", (int)name.n, name.p);
    return 0;
}

int migrate_prices(struct state_reader *old, FILE *out)
{
    struct old_group group;
    struct core_key k;
    const void *value;
    size_t n;
    core_key_group(&k);
    if (state_reader_get(old, k.b, k.n, &value, &n) != 0 || n != sizeof group)
        return -EUCLEAN;
    memcpy(&group, value, n);
    struct catalogue c = {old, group.price_version, out};
    core_key_number(&k, CORE_TABLE_price_model, c.version);
    return state_reader_scan(old, k.b, k.n, NULL, 0, compare, &c);
}
