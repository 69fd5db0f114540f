/* SPDX-License-Identifier: Apache-2.0
 * Writes text into bounded memory: hex, numbers, money, JSON strings. `full` is set if something
 * did not fit. The text is always NUL-terminated; cap is at least 1.
 */
#ifndef HOLDFAST_PROTO_TEXT_TEXT_H
#define HOLDFAST_PROTO_TEXT_TEXT_H

#include "proto/base/types.h"

enum { PROTO_UUID_TEXT = 37, PROTO_HASH_TEXT = 65 }; /* with the NUL */

struct proto_text {
    char *base;
    size_t n, cap;
    bool full;
};

static inline struct proto_text proto_text_over(char *base, size_t cap)
{
    base[0] = '\0';
    return (struct proto_text){.base = base, .cap = cap};
}
void proto_text_raw(struct proto_text *t, const char *p, size_t n);
void proto_text_put(struct proto_text *t, const char *s);
void proto_text_int(struct proto_text *t, int64_t v);
void proto_text_uint(struct proto_text *t, uint64_t v);
void proto_text_hex(struct proto_text *t, const uint8_t *p, size_t n);
void proto_text_uuid(struct proto_text *t, const struct proto_uuid *u);
void proto_text_money(struct proto_text *t, int64_t nanos);
void proto_text_json(struct proto_text *t, struct proto_str s); /* quoted and escaped */
void proto_text_time(struct proto_text *t, int64_t us);         /* RFC 3339, UTC, microseconds */
void proto_text_date(struct proto_text *t, int64_t us);         /* as 2027-01-31, UTC */
void proto_text_ip(struct proto_text *t, struct proto_str ip);  /* 4 or 16 bytes; "-" otherwise */

/* Without the blanks at its ends: the space, and those of Unicode that copied text brings along, as
 * the no-break space. The ledger's rules use this, so the set is fixed. */
struct proto_str proto_name_trim(struct proto_str name);

/* Reads "018f3c2e-7a10-7cc2-9a51-0a1b2c3d4e5f", or the same without dashes. */
bool proto_uuid_parse(struct proto_str s, struct proto_uuid *u);
void proto_uuid_print(const struct proto_uuid *u, char out[PROTO_UUID_TEXT]);
/* 64 hex digits. Returns `out`. */
const char *proto_hash_print(const struct proto_hash *h, char out[PROTO_HASH_TEXT]);
bool proto_hex_parse(struct proto_str s, uint8_t *out, size_t n); /* exactly 2n digits */
/* Appends a part of a URL without its percent-encoding. plus: what '+' stands for. False: it is
 * malformed, is not clean UTF-8, or does not fit. */
bool proto_text_unescape(struct proto_text *t, struct proto_str s, char plus);

#endif
