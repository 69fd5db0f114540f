/* SPDX-License-Identifier: Apache-2.0
 * Where the prices of a catalogue's version came from. A row does not say that. But the ledger keeps
 * the rows of every version, and its audit trail has the source of each one.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_PRICE_SOURCE_H
#define HOLDFAST_PROTO_MESSAGE_PRICE_SOURCE_H

#include "proto/text/str.h"
#include "proto/text/text.h"

enum {
    /* With this `of`, the query `prices` gives only the names of the active rows whose prices were
     * set by hand. A name can come twice, and a page can be empty although another one follows. */
    PROTO_PRICES_BY_HAND = 1,
    /* The rows of `price import --merge` count as set by hand only if at most so many changed. */
    PRICE_HAND_ROWS_MAX = 200,
    PRICE_TAG_DIGITS = 8,
    PRICE_TAG_BYTES = PRICE_TAG_DIGITS + 2, /* " #1a2b3c4d" */
};

/* Each version has a source: a text that says where its prices came from. The next two macros are
 * prefixes of such texts. Existing ledgers contain these prefixes, so they must not change. */
/* The date of the built-in prices follows this prefix. */
#define PRICE_BUILT_IN "built-in prices of "
#define PRICE_UPDATE "update from " /* The catalogue's URL follows this prefix. */
/* An update's source ends with one of these texts if it has read OpenRouter's list: together with a
 * catalogue, or alone. The list alone leaves the age of the other prices as it is. */
#define PRICE_AND_OPENROUTER " and OpenRouter"
#define PRICE_FOR_OPENROUTER " for OpenRouter"
/* If an update has left rows with higher prices for --accept, its URL is followed by this text, a
 * summary such as "azure/gpt-4o and 2 more", and "]". */
#define PRICE_WAITING " [waiting: "
/* The source of a rollback is this text and the restored version's number. Existing ledgers contain
 * the text, so it must not change. */
#define PRICE_ROLLBACK "rollback to "
#define PRICE_SET "set " /* The model's name follows, unless the operator has named a source. */

/* The source of an edit ends with a random tag. That of a whole catalogue has no tag. */
static inline struct proto_str prices_without_tag(struct proto_str source)
{
    uint8_t tag[PRICE_TAG_DIGITS / 2];
    if (source.n <= PRICE_TAG_BYTES || memcmp(source.p + source.n - PRICE_TAG_BYTES, " #", 2) != 0)
        return source;
    const struct proto_str digits = {source.p + source.n - PRICE_TAG_DIGITS, PRICE_TAG_DIGITS};
    if (proto_hex_parse(digits, tag, sizeof tag))
        source.n -= PRICE_TAG_BYTES;
    return source;
}

/* Returns the number that follows `prefix`. Returns 0 if the text has any other form. */
static inline uint32_t prices_version_after(struct proto_str text, const char *prefix)
{
    uint64_t number = 0;
    if (!proto_str_starts_with(text, prefix))
        return 0;
    for (size_t i = strlen(prefix); i < text.n; i++) {
        if (text.p[i] < '0' || text.p[i] > '9')
            return 0;
        number = number * 10 + (uint64_t)(text.p[i] - '0');
        if (number > UINT32_MAX)
            return 0;
    }
    return (uint32_t)number;
}

/* The audit record of a price_import begins with "active=VERSION", before and after. */
static inline uint32_t prices_active_in(struct proto_str state)
{
    return prices_version_after(proto_str_take(&state, ' '), "active=");
}

/* --source is free text, and "update from the sales team" is no `price update`. */
static inline bool prices_source_is_update(struct proto_str source)
{
    return proto_str_starts_with(source, PRICE_UPDATE "https://") ||
           proto_str_starts_with(source, PRICE_UPDATE "http://");
}

/* Returns the summary that follows PRICE_WAITING in an update's source, or an empty text. */
static inline struct proto_str prices_waiting_in(const char *source)
{
    const char *start = strstr(source, PRICE_WAITING);
    const char *end = start != NULL ? strrchr(start, ']') : NULL;
    if (end == NULL)
        return proto_str_of("");
    start += strlen(PRICE_WAITING);
    return (struct proto_str){start, (uint32_t)(end - start)};
}

/* `source` is that of an edit, without its tag. */
static inline bool prices_source_is_by_hand(struct proto_str source)
{
    return !proto_str_starts_with(source, PRICE_BUILT_IN) && !prices_source_is_update(source) &&
           prices_version_after(source, PRICE_ROLLBACK) == 0;
}

#endif
