/* SPDX-License-Identifier: Apache-2.0
 * Word lists. A hash table holds every phrase and every beginning of one, by the hash of its tokens.
 * A worker can build it on its loop, which it could not do with a Vectorscan database.
 */
#include "edge/scan/fold.h"
#include "edge/scan/list.h"
#include "edge/scan/token.h"
#include "proto/base/random.h"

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

/* Reads the next ASCII sign of a gap between two tokens. In a phrase it is a token, too. */
static bool next_sign(struct scan_text text, struct scan_token *gap, struct scan_token *sign)
{
    while (gap->start < gap->end && text.bytes[gap->start] <= ' ')
        gap->start++;
    *sign = (struct scan_token){gap->start, gap->start + 1};
    return gap->start++ < gap->end;
}

struct phrase {
    struct scan_text text;
    struct scan_word *last;
    size_t count; /* of its tokens */
};

static void add_token(struct edge_scan_list *list, struct phrase *phrase, struct scan_token token)
{
    phrase->count++;
    if (!list->slots)
        return;
    const uint64_t hash =
        extend(phrase->last ? phrase->last->hash : 0, scan_token_hash(phrase->text, token));
    const size_t bit = head_bit(list, phrase->text, token);
    if (phrase->last)
        phrase->last->continues = true;
    else
        list->heads[bit / 8] |= (uint8_t)(1 << bit % 8);
    phrase->last = slot_of(list, hash);
    phrase->last->hash = hash;
}

static void add_signs(struct edge_scan_list *list, struct phrase *phrase, struct scan_token gap)
{
    for (struct scan_token sign; next_sign(phrase->text, &gap, &sign);) {
        list->sign_first |= phrase->count == 0;
        add_token(list, phrase, sign);
    }
}

/* Returns the number of the phrase's tokens. Inserts the phrase if the list has its table. */
static size_t add_phrase(struct edge_scan_list *list, struct scan_text text, uint32_t item)
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    struct phrase phrase = {.text = text};
    uint32_t done = 0;
    for (uint32_t at = 0, count; (count = scan_tokens(text, &at, tokens)) > 0;) {
        for (uint32_t i = 0; i < count; done = tokens[i++].end) {
            add_signs(list, &phrase, (struct scan_token){done, tokens[i].start});
            add_token(list, &phrase, tokens[i]);
        }
    }
    add_signs(list, &phrase, (struct scan_token){done, text.size});
    if (phrase.last && !phrase.last->ends) {
        phrase.last->ends = true;
        phrase.last->item = item;
    }
    return phrase.count;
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
    base_random(&list->multiplier, sizeof list->multiplier);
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

size_t edge_scan_words_memory(const struct edge_scan_list *list)
{
    return sizeof *list + ((sizeof *list->slots + 1) << list->slot_bits);
}

/* The phrases that have begun and may continue with the next token. */
struct open_phrases {
    struct open_phrase {
        uint64_t hash;
        uint32_t start;
    } items[OPEN_MAX + 1];
    uint32_t count;
};

/* Of the phrases that end at one token, only the longest is reported. It covers the others. */
static void advance(struct scan_report *report, uint32_t list, struct open_phrases *open,
                    struct scan_token token, uint64_t hash)
{
    uint32_t kept = 0;
    bool reported = false;
    open->items[open->count++] = (struct open_phrase){0, token.start};
    for (uint32_t i = 0; i < open->count; i++) {
        const uint32_t start = open->items[i].start;
        const struct scan_word *word =
            slot_of(report->query->lists[list], extend(open->items[i].hash, hash));
        if (word->ends && !reported)
            scan_report_add(report, (struct edge_scan_finding){.kind = EDGE_SCAN_WORD,
                                                               .start = start,
                                                               .end = token.end,
                                                               .list = list,
                                                               .item = word->item});
        reported |= word->ends;
        if (word->continues && kept < OPEN_MAX && scan_report_work(report, LOOKUP_WORK))
            open->items[kept++] = (struct open_phrase){word->hash, start};
    }
    open->count = kept;
}

static inline bool may_begin(const struct edge_scan_list *list, struct scan_text text,
                             struct scan_token token)
{
    const size_t bit = head_bit(list, text, token);
    return list->heads[bit / 8] >> bit % 8 & 1;
}

static void read_signs(struct scan_report *report, uint32_t list, struct open_phrases *open,
                       struct scan_text text, struct scan_token gap)
{
    for (struct scan_token sign; !report->error && next_sign(text, &gap, &sign);)
        if (open->count > 0 || may_begin(report->query->lists[list], text, sign))
            advance(report, list, open, sign, scan_token_hash(text, sign));
}

void scan_words(struct scan_report *report, struct scan_text text, uint32_t list)
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    struct open_phrases open;
    const struct edge_scan_list *words = report->query->lists[list];
    uint32_t done = 0;
    if (!words->slots)
        return;
    open.count = 0;
    for (uint32_t at = 0, count; !report->error && (count = scan_tokens(text, &at, tokens)) > 0;) {
        for (uint32_t i = 0; i < count; done = tokens[i++].end) {
            if (open.count > 0 || words->sign_first)
                read_signs(report, list, &open, text, (struct scan_token){done, tokens[i].start});
            if (open.count > 0 || may_begin(words, text, tokens[i]))
                advance(report, list, &open, tokens[i], scan_token_hash(text, tokens[i]));
        }
    }
    read_signs(report, list, &open, text, (struct scan_token){done, text.size});
}
