/* SPDX-License-Identifier: Apache-2.0
 * The operator's regular expressions. Vectorscan alone matches them, so no expression and no text can
 * cause backtracking. It reports every end of a match; matches that overlap become one finding.
 */
#include "edge/scan/list.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum { MATCH_WORK = 8 };

static bool compile(struct edge_scan_list *list, const struct edge_scan_pattern *patterns,
                    unsigned count, char error[EDGE_SCAN_ERROR_MAX])
{
    const char *expressions[SCAN_PATTERNS_MAX];
    unsigned flags[SCAN_PATTERNS_MAX], ids[SCAN_PATTERNS_MAX];
    hs_compile_error_t *why = NULL;
    if (!(list->names = calloc(count, sizeof *list->names)))
        return false;
    for (unsigned i = 0; i < count; i++) {
        if (!(list->names[list->name_count++] = strdup(patterns[i].name)))
            return false;
        expressions[i] = patterns[i].expression;
        flags[i] = HS_FLAG_SOM_LEFTMOST;
        ids[i] = i;
    }
    if (hs_compile_multi(expressions, flags, ids, count, HS_MODE_BLOCK, NULL, &list->database,
                         &why) == HS_SUCCESS)
        return true;
    if (why)
        snprintf(error, EDGE_SCAN_ERROR_MAX, "pattern %s: %s",
                 why->expression >= 0 ? patterns[why->expression].name : "list", why->message);
    hs_free_compile_error(why);
    return false;
}

struct edge_scan_list *edge_scan_patterns_new(const struct edge_scan_pattern *patterns,
                                              size_t count, char error[EDGE_SCAN_ERROR_MAX])
{
    static atomic_uint_fast64_t serials;
    if (count > SCAN_PATTERNS_MAX) {
        snprintf(error, EDGE_SCAN_ERROR_MAX, "there are more than %d patterns", SCAN_PATTERNS_MAX);
        return NULL;
    }
    char why[EDGE_SCAN_ERROR_MAX] = "out of memory";
    struct edge_scan_list *list = calloc(1, sizeof *list);
    if (!list || (count > 0 && !compile(list, patterns, (unsigned)count, why))) {
        memcpy(error, why, sizeof why);
        edge_scan_list_free(list);
        return NULL;
    }
    list->serial = ++serials;
    return list;
}

void edge_scan_list_free(struct edge_scan_list *list)
{
    if (!list)
        return;
    for (size_t i = 0; i < list->name_count; i++)
        free(list->names[i]);
    free(list->names);
    hs_free_database(list->database);
    free(list->slots);
    free(list->heads);
    free(list);
}

struct search {
    struct scan_report *report;
    uint32_t list;
    struct range {
        uint32_t start, end;
    } open[SCAN_PATTERNS_MAX]; /* each pattern's last match, which may still grow */
};

static void report_open(struct search *s, unsigned id)
{
    scan_report_add(s->report,
                    (struct edge_scan_finding){.kind = EDGE_SCAN_PATTERN,
                                               .start = s->open[id].start,
                                               .end = s->open[id].end,
                                               .name = s->report->query->lists[s->list]->names[id],
                                               .list = s->list,
                                               .item = id});
}

static int on_match(unsigned id, unsigned long long start, unsigned long long end, unsigned flags,
                    void *context)
{
    struct search *s = context;
    struct range *open = &s->open[id];
    (void)flags;
    if (start >= open->end)
        report_open(s, id);
    if (start >= open->end || start < open->start)
        open->start = (uint32_t)start;
    if (end > open->end)
        open->end = (uint32_t)end;
    return !scan_report_work(s->report, MATCH_WORK);
}

/* hs_alloc_scratch() checks the whole database, which is too slow to do for each text. */
static bool fit(struct scan_scratch *scratch, const struct edge_scan_list *list)
{
    uint64_t *fitted = &scratch->fitted[list->serial % SCAN_FITTED_MAX];
    if (*fitted != list->serial &&
        hs_alloc_scratch(list->database, &scratch->memory) != HS_SUCCESS) {
        memset(scratch->fitted, 0, sizeof scratch->fitted);
        return false;
    }
    *fitted = list->serial;
    return true;
}

void scan_patterns(struct scan_report *report, struct scan_scratch *scratch, struct scan_text text,
                   uint32_t list)
{
    const struct edge_scan_list *patterns = report->query->lists[list];
    if (!patterns->database || text.size == 0)
        return;
    struct search search = {.report = report, .list = list};
    if ((!fit(scratch, patterns) || hs_scan(patterns->database, (const char *)text.bytes, text.size,
                                            0, scratch->memory, on_match, &search) != HS_SUCCESS) &&
        !report->error)
        report->error = -ENOMEM;
    for (unsigned id = 0; id < patterns->name_count; id++)
        report_open(&search, id);
}
