/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/model_order.h"

#include "proto/base/str.h"
#include "proto/models/family.h"

#include <stdlib.h>

struct ranked {
    const char *name;
    struct proto_family family;
};

static bool is_claude(const char *name)
{
    return base_starts_with(name, "claude-");
}

static int compare(const void *first, const void *second)
{
    const struct ranked *a = first, *b = second;
    const int order = proto_family_compare(&b->family, &a->family);
    return order != 0 ? order : strcmp(a->name, b->name);
}

/* Claude Code takes the entries after Opus 4.6 for its own built-in ones. */
static void put_marker_last(const char **names, size_t n)
{
    for (size_t i = n; i-- > 0;) {
        const char *name = names[i];
        if (!base_starts_with(name, "claude-opus-4-6"))
            continue;
        n--;
        for (size_t k = i; k < n; k++)
            names[k] = names[k + 1];
        names[n] = name;
    }
}

bool edge_models_put_newest_first(const char **names, size_t n)
{
    struct ranked *ranked = malloc(MAX(n, 1) * sizeof *ranked), *next = ranked;
    if (ranked == NULL)
        return false;
    for (size_t i = 0; i < n; i++) {
        if (!is_claude(names[i]))
            continue;
        next->name = names[i];
        proto_family_of(names[i], &next->family);
        if (next->family.date == 0) /* A name without a date stands for the latest release. */
            next->family.date = UINT32_MAX;
        next++;
    }
    qsort(ranked, (size_t)(next - ranked), sizeof *ranked, compare);
    next = ranked;
    for (size_t i = 0; i < n; i++)
        if (is_claude(names[i]))
            names[i] = (next++)->name;
    free(ranked);
    put_marker_last(names, n);
    return true;
}
