/* SPDX-License-Identifier: Apache-2.0
 * scan-speed: prints the processor time that the detectors need for 4 KB. It reads many different
 * pages, so that the processor cannot learn the branches of one.
 */
#include "edge/scan/scan.h"
#include "proto/base/check.h"
#include "tests/scan/samples.h"

#include "tests/scan/hostile.h"

#include <stdio.h>
#include <time.h>

enum { PAGE = 4096, TEXT_MAX = 1 << 20, ROUNDS = 20, WORDS = 10000 };
#define ALL UINT32_MAX
#define SECRET EDGE_SCAN_BIT(EDGE_SCAN_SECRET)
#define INJECTION EDGE_SCAN_BIT(EDGE_SCAN_INJECTION)

static struct edge_scanner *scanner;
static char text[TEXT_MAX];
static size_t size;

static double clock_us(clockid_t clock)
{
    struct timespec t;
    clock_gettime(clock, &t);
    return (double)t.tv_sec * 1e6 + (double)t.tv_nsec / 1e3;
}

static double now_us(void)
{
    return clock_us(CLOCK_THREAD_CPUTIME_ID);
}

static void append(const char *more)
{
    const size_t length = strnlen(more, TEXT_MAX - size);
    memcpy(text + size, more, length);
    size += length;
}

static void append_row(yyjson_val *row)
{
    append(samples_text(row, "text"));
    append("\n");
}

static void append_output(const char *command)
{
    char *output = samples_run(command);
    CHECK(output);
    append(output);
    free(output);
}

/* The mean over the pages of each page's best round, so that a busy machine matters less. */
static double page_us(struct edge_scan_query query)
{
    struct edge_scan_findings findings;
    const size_t pages = size / PAGE;
    double best[TEXT_MAX / PAGE], sum = 0;
    for (int round = 0; round < ROUNDS; round++) {
        for (size_t i = 0; i < pages; i++) {
            const double start = clock_us(CLOCK_MONOTONIC);
            CHECK(edge_scan(scanner, &query, text + i * PAGE, PAGE, &findings) == 0);
            const double took = clock_us(CLOCK_MONOTONIC) - start;
            best[i] = round == 0 || took < best[i] ? took : best[i];
        }
    }
    for (size_t i = 0; i < pages; i++)
        sum += best[i];
    return sum / (double)pages;
}

static void print_row(const char *name, const struct edge_scan_list *words)
{
    static const uint32_t columns[] = {0, ALL & ~SECRET & ~INJECTION, SECRET, INJECTION, ALL};
    printf("%-12s", name);
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++)
        printf("%12.1f", page_us((struct edge_scan_query){.kinds = columns[i]}));
    printf("%12.1f\n", page_us((struct edge_scan_query){.lists = &words, .list_count = 1}));
    size = 0;
}

static struct edge_scan_list *compile_words(void)
{
    static char words[WORDS][9];
    static const char *pointers[WORDS];
    char error[EDGE_SCAN_ERROR_MAX];
    uint64_t seed = 1;
    for (size_t i = 0; i < WORDS; i++) {
        for (size_t k = 0; k < sizeof *words - 1; k++)
            words[i][k] = (char)('a' + samples_random(&seed, 26));
        pointers[i] = words[i];
    }
    const double start = now_us();
    struct edge_scan_list *list = edge_scan_words_new(pointers, WORDS, error);
    CHECK(list);
    printf("compiling %d words: %.1f ms\n", WORDS, (now_us() - start) / 1e3);
    return list;
}

static void print_whole(const char *name)
{
    struct edge_scan_findings findings;
    const double start = now_us();
    const int rc =
        edge_scan(scanner, &(struct edge_scan_query){.kinds = ALL}, text, size, &findings);
    printf("%.*s: %.1f ms%s\n", (int)strcspn(name, "\n"), name, (now_us() - start) / 1e3,
           rc < 0 ? ", refused" : "");
    size = 0;
}

int main(void)
{
    scanner = edge_scanner_new();
    CHECK(scanner);
    print_whole("the first scan of a process");
    struct edge_scan_list *words = compile_words();
    printf("\nµs for 4 KB %12s%12s%12s%12s%12s%12s\n", "no detector", "personal", "secret",
           "injection", "all three", "words");
    if (samples_rows("injection_benign", append_row))
        print_row("prompts", words);
    append_output("cat docs/*/*.md");
    print_row("documents", words);
    append_output("cat ledger/*/*.c");
    print_row("code", words);
    append_output("head -c 500000 /dev/urandom | base64");
    print_row("base64", words);
    puts("\n1 MiB that repeats a hostile piece");
    for (const char *const *piece = hostile_pieces; *piece; piece++) {
        while (size < TEXT_MAX)
            append(*piece);
        print_whole(*piece);
    }
    edge_scan_list_free(words);
    edge_scanner_free(scanner);
    return 0;
}
