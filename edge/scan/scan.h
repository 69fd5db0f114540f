/* SPDX-License-Identifier: Apache-2.0
 * The detectors of the guardrails: a text goes in, findings come out. See docs/detectors.md.
 * The library knows no API, policy, ledger or socket. A text is any bytes, usually UTF-8. It is
 * folded (invisible characters, look-alikes) and decoded (escapes, base64, hex) before the detectors
 * read it. Time and memory are linear in its size.
 */
#ifndef HOLDFAST_EDGE_SCAN_SCAN_H
#define HOLDFAST_EDGE_SCAN_SCAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* X(constant, name). Of two findings with the same range, the earlier kind comes first. */
#define EDGE_SCAN_KINDS(X)                                                                         \
    X(SECRET, "secret")                                                                            \
    X(EMAIL, "email")                                                                              \
    X(IBAN, "iban")                                                                                \
    X(CARD, "card")                                                                                \
    X(SSN, "ssn")                                                                                  \
    X(IP, "ip")                                                                                    \
    X(URL, "url")                                                                                  \
    X(PHONE, "phone")                                                                              \
    X(INJECTION, "injection")                                                                      \
    X(WORD, "word")                                                                                \
    X(PATTERN, "pattern")

enum edge_scan_kind {
#define X(constant, name) EDGE_SCAN_##constant,
    EDGE_SCAN_KINDS(X)
#undef X
        EDGE_SCAN_KIND_COUNT
};
#define EDGE_SCAN_BIT(kind) (1u << (kind))

const char *edge_scan_kind_name(enum edge_scan_kind kind);

enum {
    EDGE_SCAN_TEXT_MAX = 1 << 28,     /* bytes of one text */
    EDGE_SCAN_FINDINGS_MAX = 1 << 16, /* findings in one text */
    EDGE_SCAN_WORD_MAX = 255,         /* bytes of one word or phrase */
    EDGE_SCAN_ERROR_MAX = 256,        /* bytes of the message of a list that cannot be compiled */
};

/* A compiled list of words or of patterns. It never changes, so threads may share it. The
 * constructors copy what they need. They return NULL and write `error` if they fail. */
struct edge_scan_list;

/* Words or phrases of a tenant. They match whole words, in any case, with any white space between.
 * No word is refused but one that is too long. This is quick enough for a worker's loop. */
struct edge_scan_list *edge_scan_words_new(const char *const *words, size_t count,
                                           char error[EDGE_SCAN_ERROR_MAX]);

/* Regular expressions of the operator. This can take long: call it at start. */
struct edge_scan_pattern {
    const char *name, *expression;
};
struct edge_scan_list *edge_scan_patterns_new(const struct edge_scan_pattern *patterns,
                                              size_t count, char error[EDGE_SCAN_ERROR_MAX]);
void edge_scan_list_free(struct edge_scan_list *list); /* accepts NULL */

/* What to look for. */
struct edge_scan_query {
    uint32_t kinds; /* EDGE_SCAN_BITs; those of WORD and PATTERN are ignored */
    bool strict;    /* also report numbers that only have the shape of a phone number */
    const struct edge_scan_list *const *lists;
    size_t list_count;
};

struct edge_scan_finding {
    enum edge_scan_kind kind;
    uint32_t start, end; /* bytes [start, end) of the text as given; no UTF-8 character is split */
    const char *name;    /* the secret's format, the pattern's name, else the kind's name */
    uint32_t list, item; /* WORD and PATTERN: the index in `lists`, and the index in that list */
    bool encoded;        /* it lies in base64 or hex; the range is the whole encoded run */
    bool strict;         /* only a strict query finds it */
};

/* Sorted by start, then the longer first. Findings of different kinds or lists may overlap. */
struct edge_scan_findings {
    const struct edge_scan_finding *items; /* valid until the scanner's next use */
    size_t count;
};

/* The working memory of one thread. It is cheap to make. NULL: no memory. */
struct edge_scanner;
struct edge_scanner *edge_scanner_new(void);
void edge_scanner_free(struct edge_scanner *scanner); /* accepts NULL */

/* Returns 0, or a negative code. Then the text was NOT cleared, and the caller must refuse it:
 *   -E2BIG   it is too long, has too many findings, or needs more work than its size allows
 *   -ENOMEM  no memory */
__attribute__((warn_unused_result)) int edge_scan(struct edge_scanner *scanner,
                                                  const struct edge_scan_query *query,
                                                  const char *text, size_t size,
                                                  struct edge_scan_findings *findings);

#endif
