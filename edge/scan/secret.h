/* SPDX-License-Identifier: Apache-2.0
 * The detector of secrets. Vectorscan finds the fixed parts of all formats in one pass. PCRE2 then
 * matches the rest of one format, at that place only.
 */
#ifndef HOLDFAST_EDGE_SCAN_SECRET_H
#define HOLDFAST_EDGE_SCAN_SECRET_H

#include "edge/scan/report.h"

enum scan_format_sort {
    SCAN_PREFIX,   /* the secret begins with the mark */
    SCAN_INFIX,    /* the mark lies inside the secret */
    SCAN_BLOCK,    /* as PREFIX, but anything may stand before it, and it need not look random */
    SCAN_RANDOM,   /* the mark, in any case, announces group 1, which must look random */
    SCAN_PASSWORD, /* the same, but group 1 may be a password that a person chose */
    SCAN_LOGIN,    /* the same, but group 1 may be anything except a placeholder */
};

struct scan_format {
    enum scan_format_sort sort;
    const char *name;  /* NULL: the vendor is unknown */
    const char *marks; /* fixed texts, separated by '|' */
    const char *rest;  /* a regular expression for what follows the mark */
};

enum { SCAN_FORMATS_MAX = 320 };
extern const struct scan_format scan_formats[];
extern const size_t scan_format_count;

/* The working memory of one thread. The first one in a process compiles the marks. NULL: no memory. */
struct scan_secrets;
struct scan_secrets *scan_secrets_new(void);
void scan_secrets_free(struct scan_secrets *secrets);

void scan_secrets(struct scan_report *report, struct scan_secrets *secrets, struct scan_text text);

#endif
