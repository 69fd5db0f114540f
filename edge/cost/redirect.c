/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/redirect.h"

#include <string.h>

static bool is_for_same_calls(const struct edge_redirect *a, const struct edge_redirect *b)
{
    return strcmp(a->model, b->model) == 0 && strcmp(a->provider, b->provider) == 0 &&
           strcmp(a->sent, b->sent) == 0;
}

void edge_redirect_note(struct edge_redirects *t, const struct edge_redirect *seen, uint64_t now_ms)
{
    pthread_mutex_lock(&t->lock);
    struct edge_redirect *place = t->e;
    bool is_confirmed = false;
    for (struct edge_redirect *e = t->e; e < t->e + EDGE_REDIRECTS; e++) {
        if (now_ms < e->until_ms && is_for_same_calls(e, seen) &&
            strcmp(e->told, seen->told) == 0) {
            place = e;
            is_confirmed = e->caller != seen->caller;
            break;
        }
        if (e->until_ms < place->until_ms)
            place = e;
    }
    *place = *seen;
    if (is_confirmed)
        place->caller = EDGE_REDIRECT_FOR_ALL;
    place->until_ms = now_ms + EDGE_REDIRECT_MS;
    t->until_ms = place->until_ms;
    pthread_mutex_unlock(&t->lock);
}

bool edge_redirect_find(struct edge_redirects *t, struct edge_redirect *wanted, uint64_t now_ms)
{
    const struct edge_redirect *found = NULL;
    pthread_mutex_lock(&t->lock);
    for (const struct edge_redirect *e = t->e; e < t->e + EDGE_REDIRECTS; e++) {
        const bool binds = e->caller == wanted->caller || e->caller == EDGE_REDIRECT_FOR_ALL;
        if (now_ms >= e->until_ms || !binds || !is_for_same_calls(e, wanted))
            continue;
        if (found == NULL || e->price > found->price)
            found = e;
    }
    if (found != NULL)
        memcpy(wanted->told, found->told, sizeof wanted->told);
    pthread_mutex_unlock(&t->lock);
    return found != NULL;
}

bool edge_redirect_lasts(struct edge_redirects *t, unsigned i, uint64_t now_ms,
                         struct edge_redirect *out)
{
    if (now_ms >= t->until_ms)
        return false;
    pthread_mutex_lock(&t->lock);
    *out = t->e[i];
    pthread_mutex_unlock(&t->lock);
    return now_ms < out->until_ms;
}
