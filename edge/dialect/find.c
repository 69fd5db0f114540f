/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/find.h"

#include "edge/dialect/block.h"
#include "proto/base/check.h"
#include "proto/base/hash.h"

#include <ctype.h>
#include <strings.h>

struct ends {
    edge_bytes first, last;
    size_t apart;
};

static inline edge_lanes has_ends(const char *p, const void *arg)
{
    const struct ends *e = arg;
    return (edge_lanes)((edge_bytes_at(p) == e->first) & (edge_bytes_at(p + e->apart) == e->last));
}

static bool is_at(const char *p, const char *word)
{
    while (*word != '\0' && *p++ == *word)
        word++;
    return *word == '\0';
}

static inline edge_lanes is_not_base64(const char *p, const void *arg)
{
    const edge_bytes v = edge_bytes_at(p);
    (void)arg;
    return ~(edge_lanes)(((v | 0x20) - 'a' <= 'z' - 'a') | (v - '/' <= '9' - '/') | (v == '+') |
                         (v == '='));
}

bool edge_text_is_base64(const char *text, size_t n)
{
    for (size_t i = 0; i < n; i += EDGE_BLOCK) {
        i = edge_block_skip(text, n, i, is_not_base64, NULL);
        const uint64_t bits = edge_block_bits(text + i, n - i, is_not_base64, NULL);
        if (bits != 0) /* the zero behind the text counts, too */
            return i + edge_block_first(bits) == n;
    }
    return true;
}

bool edge_text_has(const char *text, size_t n, const char *word)
{
    const size_t length = strlen(word);
    CHECK(length > 0 && length <= EDGE_BLOCK_AHEAD);
    const struct ends ends = {(edge_bytes){0} + (unsigned char)word[0],
                              (edge_bytes){0} + (unsigned char)word[length - 1], length - 1};
    const char *first = n > 0 ? memchr(text, word[0], n) : NULL;
    for (size_t i = first != NULL ? (size_t)(first - text) : n; i + length <= n; i += EDGE_BLOCK) {
        i = edge_block_skip(text, n, i, has_ends, &ends);
        uint64_t bits = edge_block_bits(text + i, n - i, has_ends, &ends);
        for (; bits != 0; bits &= bits - 1)
            if (is_at(text + i + edge_block_first(bits), word))
                return true;
    }
    return false;
}

bool edge_text_mentions(const char *text, const char *const *words)
{
    while (*words != NULL && strcasestr(text, *words) == NULL)
        words++;
    return *words != NULL;
}

bool edge_is_in_name(char c)
{
    return isalnum((unsigned char)c) || c == '-' || c == '_';
}

bool edge_text_names(const char *text, const char *name, size_t n)
{
    for (const char *at = text; *at != '\0'; at++)
        if ((at == text || !edge_is_in_name(at[-1])) && strncasecmp(at, name, n) == 0 &&
            !edge_is_in_name(at[n]))
            return true;
    return false;
}

uint64_t edge_text_hash(struct proto_str s)
{
    return base_hash(0, s.p, s.n);
}
