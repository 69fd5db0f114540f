/* SPDX-License-Identifier: Apache-2.0
 * Any bytes through folding, decoding and every detector. The first line is also a word to look for.
 * Folded text is UTF-8. Findings are sorted and lie inside the text. A scanner remembers nothing.
 * No text before an address can hide it.
 */
#include "edge/scan/fold.h"
#include "edge/scan/scan.h"
#include "tests/fuzz/fuzz.h"

#include <errno.h>
#include <utf8proc.h>

static struct edge_scanner *scanner;
static const struct edge_scan_list *lists[2];
static const struct edge_scan_query query = {UINT32_MAX, true, lists, 2, false};
static const struct edge_scan_query lenient = {.kinds = UINT32_MAX, .spare_examples = true};

static bool is_utf8(struct scan_text text)
{
    int32_t code;
    for (ptrdiff_t at = 0, size; at < text.size; at += size)
        if ((size = utf8proc_iterate(text.bytes + at, text.size - at, &code)) < 1)
            return false;
    return true;
}

static void fold(struct scan_text text)
{
    static struct scan_fold_cache cache;
    struct scan_view view = {0};
    FUZZ_HOLDS(is_utf8(scan_fold(&cache, text, &view) ? scan_view_text(&view) : text));
    FUZZ_HOLDS(view.size <= 2 * text.size);
    scan_view_close(&view);
}

/* Returns a digest of the findings. */
static uint64_t scan(const struct edge_scan_query *q, struct scan_text text)
{
    struct edge_scan_findings found = {0};
    const int rc = edge_scan(scanner, q, (const char *)text.bytes, text.size, &found);
    const bool valid = is_utf8(text);
    uint64_t digest = 0;
    FUZZ_HOLDS(rc == 0 || rc == -E2BIG);
    for (size_t i = 0; i < found.count; i++) {
        const struct edge_scan_finding *f = &found.items[i];
        FUZZ_HOLDS(f->name && f->start < f->end && f->end <= text.size);
        FUZZ_HOLDS(i == 0 || f[-1].start <= f->start);
        FUZZ_HOLDS(!valid || is_utf8((struct scan_text){text.bytes + f->start, f->end - f->start}));
        digest = ((digest * 31 + f->kind) * 31 + f->start) * 31 + f->end;
    }
    return digest;
}

static void hide(const uint8_t *data, size_t n)
{
    static const char address[] = " , ｂob%40example.org";
    const size_t size = n + sizeof address - 1;
    struct edge_scan_findings found = {0};
    char *text = malloc(size);
    FUZZ_HOLDS(text);
    memcpy(mempcpy(text, data, n), address, size - n);
    bool caught = edge_scan(scanner, &query, text, size, &found) == -E2BIG;
    for (size_t i = 0; i < found.count; i++)
        caught |= found.items[i].kind == EDGE_SCAN_EMAIL && found.items[i].start == n + 3 &&
                  found.items[i].end == size;
    FUZZ_HOLDS(caught);
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char error[EDGE_SCAN_ERROR_MAX], word[EDGE_SCAN_WORD_MAX + 1] = "";
    const struct scan_text text = {data, (uint32_t)n};
    if (!scanner) {
        scanner = edge_scanner_new();
        lists[0] = edge_scan_patterns_new(&(struct edge_scan_pattern){"x", ".X-\\d+."}, 1, error);
    }
    for (size_t i = 0; i < n && i < EDGE_SCAN_WORD_MAX && data[i] != '\n'; i++)
        word[i] = (char)data[i];
    struct edge_scan_list *words = edge_scan_words_new((const char *[]){word}, 1, error);
    lists[1] = words;
    FUZZ_HOLDS(scanner && lists[0] && words);
    fold(text);
    const uint64_t digest = scan(&query, text);
    hide(data, n);
    (void)scan(&lenient, text);
    FUZZ_HOLDS(scan(&query, text) == digest);
    edge_scan_list_free(words);
    return 0;
}
