/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/served.h"

#include "proto/base/str.h"
#include "proto/models/family.h"
#include "proto/provider/own_server.h"

#include <stdlib.h>
#include <string.h>

static bool add_text(struct edge_served *s, struct proto_str name)
{
    return base_buf_add(&s->texts, name.p, name.n) == 0 && base_buf_add(&s->texts, "", 1) == 0;
}

static bool add_forms(struct edge_served *s, const char *listed)
{
    if (base_starts_with(listed, "models/"))
        listed += strlen("models/");
    const struct proto_str whole = proto_str_of(listed);
    struct proto_str plain = proto_model_undated(whole);
    const char *tag = strrchr(listed, ':');
    if (tag != NULL && strcmp(tag, PROVIDER_OLLAMA_TAG) == 0)
        plain = (struct proto_str){listed, (uint32_t)(tag - listed)};
    return add_text(s, whole) && (plain.n == whole.n || add_text(s, plain));
}

static bool add_pointer(struct edge_served *s, const char *name)
{
    return base_buf_add(&s->sorted, (const void *)&name, sizeof name) == 0;
}

static bool add_each(struct edge_served *s, struct base_buf *names,
                     bool (*add)(struct edge_served *s, const char *name))
{
    for (size_t at = 0; at < base_buf_len(names);) {
        const char *name = base_buf_at(names) + at;
        if (!add(s, name))
            return false;
        at += strlen(name) + 1;
    }
    return true;
}

static size_t count_of(const struct edge_served *s)
{
    return base_buf_len(&s->sorted) / sizeof(const char *);
}

static int compare(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

void edge_served_fill(struct edge_served *s, struct base_buf *list)
{
    base_buf_clear(&s->texts);
    base_buf_clear(&s->sorted);
    if (!add_each(s, list, add_forms) || !add_each(s, &s->texts, add_pointer))
        base_buf_clear(&s->sorted);
    if (count_of(s) > 0)
        qsort(base_buf_at(&s->sorted), count_of(s), sizeof(const char *), compare);
}

void edge_served_close(struct edge_served *s)
{
    base_buf_close(&s->texts);
    base_buf_close(&s->sorted);
}

const char *edge_served_at(struct edge_served *s, size_t i)
{
    const char *name = NULL;
    if (i < count_of(s))
        memcpy((void *)&name, base_buf_at(&s->sorted) + i * sizeof name, sizeof name);
    return name;
}

bool edge_served_has(struct edge_served *s, const char *model)
{
    return count_of(s) > 0 && bsearch((const void *)&model, base_buf_at(&s->sorted), count_of(s),
                                      sizeof model, compare) != NULL;
}
