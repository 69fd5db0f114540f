/* SPDX-License-Identifier: Apache-2.0
 * Word lists. A hash table holds every phrase and every beginning of one, by the hash of its tokens.
 * A worker can build it on its loop, which it could not do with a Vectorscan database.
 */
#include "edge/scan/fold.h"
#include "edge/scan/list.h"
#include "edge/scan/token.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    OPEN_MAX = 2 * EDGE_SCAN_WORD_MAX, /* tokens of a phrase: folding at most doubles its size */
    LOOKUP_WORK = 16,
};

struct scan_word {
    uint64_t hash; /* 0: the slot is free */
    uint32_t item; /* of the first phrase that ends here */
    bool ends, continues;
};

static uint64_t extend(uint64_t hash, uint64_t token)
{
    return scan_hash_add(hash, token) | 1;
}

static struct scan_word *slot_of(const struct edge_scan_list *list, uint64_t hash)
{
    size_t at = (hash * list->multiplier) >> (64 - list->slot_bits);
    while (list->slots[at].hash != 0 && list->slots[at].hash != hash)
        at = (at + 1) & (((size_t)1 << list->slot_bits) - 1);
    return &list->slots[at];
}

static inline size_t head_bit(const struct edge_scan_list *list, struct scan_text text,
                              struct scan_token token)
{
    return scan_hash_add(0, scan_token_head(text, token.start, token.end - token.start)) >>
           (61 - list->slot_bits);
}

/* Returns the number of the phrase's tokens. Inserts the phrase if the list has its table. */
static size_t add_phrase(struct edge_scan_list *list, struct scan_text text, uint32_t item)
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    struct scan_word *last = NULL;
    size_t total = 0;
    for (uint32_t at = 0, count; (count = scan_tokens(text, &at, true, tokens)) > 0;
         total += count) {
        for (uint32_t i = 0; list->slots && i < count; i++) {
            const uint64_t hash = extend(last ? last->hash : 0, scan_token_hash(text, tokens[i]));
            const size_t bit = head_bit(list, text, tokens[i]);
            if (last)
                last->continues = true;
            else
                list->heads[bit / 8] |= (uint8_t)(1 << bit % 8);
            last = slot_of(list, hash);
            last->hash = hash;
        }
    }
    if (last && !last->ends) {
        last->ends = true;
        last->item = item;
    }
    return total;
}

static bool add_phrases(struct edge_scan_list *list, const char *const *words, size_t count,
                        size_t *tokens)
{
    struct scan_fold_cache cache = {0};
    struct scan_view view = {0};
    for (uint32_t i = 0; i < count && !view.failed; i++) {
        const struct scan_text word = {(const uint8_t *)words[i], (uint32_t)strlen(words[i])};
        *tokens +=
            add_phrase(list, scan_fold(&cache, word, &view) ? scan_view_text(&view) : word, i);
    }
    const bool failed = view.failed;
    scan_view_close(&view);
    return !failed;
}

static bool build(struct edge_scan_list *list, const char *const *words, size_t count)
{
    size_t tokens = 0;
    if (!add_phrases(list, words, count, &tokens))
        return false;
    list->slot_bits = 8;
    while ((size_t)1 << list->slot_bits < 4 * tokens)
        list->slot_bits++;
    /* A tenant cannot choose words that crowd one part of the table. */
    arc4random_buf(&list->multiplier, sizeof list->multiplier);
    list->multiplier |= 1;
    list->slots = calloc((size_t)1 << list->slot_bits, sizeof *list->slots);
    list->heads = calloc((size_t)1 << list->slot_bits, 1);
    return list->slots && list->heads && add_phrases(list, words, count, &tokens);
}

struct edge_scan_list *edge_scan_words_new(const char *const *words, size_t count,
                                           char error[EDGE_SCAN_ERROR_MAX])
{
    if (count > SCAN_WORDS_MAX) {
        snprintf(error, EDGE_SCAN_ERROR_MAX, "there are more than %d words", SCAN_WORDS_MAX);
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        if (strlen(words[i]) > EDGE_SCAN_WORD_MAX) {
            snprintf(error, EDGE_SCAN_ERROR_MAX, "word %zu is longer than %d bytes", i + 1,
                     EDGE_SCAN_WORD_MAX);
            return NULL;
        }
    }
    struct edge_scan_list *list = calloc(1, sizeof *list);
    if (list && build(list, words, count))
        return list;
    edge_scan_list_free(list);
    snprintf(error, EDGE_SCAN_ERROR_MAX, "out of memory");
    return NULL;
}

/* The phrases that have begun and may continue with the next token. */
struct open_phrases {
    struct open_phrase {
        uint64_t hash;
        uint32_t start;
    } items[OPEN_MAX + 1];
    uint32_t count;
};

static void advance(struct scan_report *report, uint32_t list, struct open_phrases *open,
                    struct scan_token token, uint64_t hash)
{
    uint32_t kept = 0;
    open->items[open->count++] = (struct open_phrase){0, token.start};
    for (uint32_t i = 0; i < open->count; i++) {
        const uint32_t start = open->items[i].start;
        const struct scan_word *word =
            slot_of(report->query->lists[list], extend(open->items[i].hash, hash));
        if (word->ends)
            scan_report_add(report, (struct edge_scan_finding){.kind = EDGE_SCAN_WORD,
                                                               .start = start,
                                                               .end = token.end,
                                                               .list = list,
                                                               .item = word->item});
        if (word->continues && kept < OPEN_MAX && scan_report_work(report, LOOKUP_WORK))
            open->items[kept++] = (struct open_phrase){word->hash, start};
    }
    open->count = kept;
}

void scan_words(struct scan_report *report, struct scan_text text, uint32_t list)
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    struct open_phrases open;
    const struct edge_scan_list *words = report->query->lists[list];
    open.count = 0;
    for (uint32_t at = 0; words->slots && !report->error && at < text.size;) {
        const uint32_t count = scan_tokens(text, &at, true, tokens);
        for (uint32_t i = 0; i < count; i++) {
            const size_t bit = head_bit(words, text, tokens[i]);
            if (open.count > 0 || words->heads[bit / 8] >> bit % 8 & 1)
                advance(report, list, &open, tokens[i], scan_token_hash(text, tokens[i]));
        }
    }
}
