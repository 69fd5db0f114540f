/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/entry_codec.h"

#include "ledger/store/checksum.h"
#include "proto/base/bytes.h"

#include <errno.h>

void entry_put(uint8_t *out, const struct log_entry *e)
{
    base_put_le(out, e->term, 8);
    out[8] = e->kind;
    base_put_le(out + 9, entry_checksum(e), 4);
    if (e->len > 0)
        memcpy(out + ENTRY_HEAD, e->data, e->len);
}

int entry_get(const void *p, size_t n, struct log_entry *e)
{
    const uint8_t *b = p;
    if (n < ENTRY_HEAD || n - ENTRY_HEAD > ENTRY_LEN_MAX)
        return -EUCLEAN;
    e->term = base_get_le(b, 8);
    e->kind = b[8];
    e->len = (uint32_t)(n - ENTRY_HEAD);
    e->data = e->len > 0 ? b + ENTRY_HEAD : NULL;
    bool sound = e->term > 0 && e->kind >= ENTRY_COMMAND && e->kind <= ENTRY_CHANGE &&
                 base_get_le(b + 9, 4) == entry_checksum(e);
    return sound ? 0 : -EUCLEAN;
}

size_t entry_sequence_put(uint8_t *out, const struct log_entry *e)
{
    base_put_le(out, ENTRY_HEAD + e->len, 4);
    entry_put(out + 4, e);
    return ENTRY_SEQUENCE_HEAD + e->len;
}

int entry_sequence_get(const uint8_t **p, const uint8_t *end, struct log_entry *e)
{
    if (end - *p < 4)
        return -EUCLEAN;
    size_t n = base_get_le(*p, 4);
    *p += 4;
    if (n > (size_t)(end - *p))
        return -EUCLEAN;
    int rv = entry_get(*p, n, e);
    *p += n;
    return rv;
}

int entry_sequence_get_first(const uint8_t **p, const uint8_t *end, struct log_entry *e)
{
    const uint8_t *b = *p;
    if (end - b < ENTRY_FIRST_HEAD)
        return -EUCLEAN;
    e->term = base_get_le(b, 8);
    e->kind = b[8];
    e->len = (uint32_t)base_get_le(b + 9, 4);
    e->data = e->len > 0 ? b + ENTRY_FIRST_HEAD : NULL;
    if (e->kind < ENTRY_COMMAND || e->kind > ENTRY_CHANGE || e->len > ENTRY_LEN_MAX ||
        e->len > (size_t)(end - b) - ENTRY_FIRST_HEAD)
        return -EUCLEAN;
    *p += ENTRY_FIRST_HEAD + e->len;
    return 0;
}
