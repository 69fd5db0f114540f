/* SPDX-License-Identifier: Apache-2.0
 * Each search reads the whole catalogue. Only calls of models without a price come here.
 */
#include "edge/mirror/like.h"

#include "proto/base/str.h"
#include "proto/models/family.h"

#include <stdio.h>

/* A misspelt name has at most so many wrong letters, and at most one in three. */
enum { TYPOS_MAX = 2 };
/* A shorter word would occur in a host's name by chance. */
enum { HOST_WORD_MIN = 3 };

/* Prices for searches or for the cache alone do not limit what a model is used for. */
static bool is_free(const struct edge_price *row)
{
    for (const struct proto_point *p = row->points; p < row->points + row->n_points; p++)
        if (p->price > 0 && p->unit != PROTO_UNIT_web_search && p->unit != PROTO_UNIT_cache_read &&
            p->unit != PROTO_UNIT_cache_write && p->unit != PROTO_UNIT_cache_write_1h)
            return false;
    return true;
}

struct member {
    const struct edge_price *row;
    struct proto_family family;
    bool at_provider; /* the row is PROVIDER/MODEL */
};

/* Among rows of one age, that of the provider counts, and then the more expensive one. */
static bool is_better(const struct member *a, const struct member *b)
{
    const int newer = proto_family_compare(&a->family, &b->family);
    if (newer != 0)
        return newer > 0;
    if (a->at_provider != b->at_provider)
        return a->at_provider;
    return edge_price_blended(a->row) > edge_price_blended(b->row);
}

struct edge_like edge_like_of(const struct edge_prices *prices, const char *provider,
                              const char *name)
{
    const size_t prefix = strlen(provider), word = strspn(name, "abcdefghijklmnopqrstuvwxyz");
    struct proto_family own;
    struct member best = {0}, m;
    proto_family_of(name, &own);
    for (uint32_t i = 0; (m.row = edge_prices_at(prices, i)) != NULL; i++) {
        const char *other = m.row->model;
        m.at_provider = strncmp(other, provider, prefix) == 0 && other[prefix] == '/' &&
                        strncmp(other + prefix + 1, name, word) == 0;
        if (!m.at_provider && strncmp(other, name, word) != 0)
            continue;
        proto_family_of(m.at_provider ? other + prefix + 1 : other, &m.family);
        if (m.at_provider && strcmp(m.family.name, own.name) != 0) {
            m.at_provider = false; /* the client's own name may begin with the provider's */
            proto_family_of(other, &m.family);
        }
        if (strcmp(m.family.name, own.name) == 0 && (best.row == NULL || is_better(&m, &best)))
            best = m;
    }
    const bool newer = best.row != NULL && proto_family_compare(&own, &best.family) > 0;
    return (struct edge_like){name, best.row, newer && !is_free(best.row)};
}

struct edge_like edge_like_find(const struct edge_prices *prices, const struct edge_route *route,
                                const char *model)
{
    const char *provider = route->provider->name;
    if (route->price_model[0] != '\0')
        return edge_like_of(prices, provider, route->price_model);
    if (route->upstream_model[0] != '\0') {
        const struct edge_like like = edge_like_of(prices, provider, route->upstream_model);
        if (like.row != NULL)
            return like;
    }
    return edge_like_of(prices, provider, model);
}

static bool have_same_digits(const char *a, const char *b)
{
    static const char digits[] = "0123456789";
    for (;; a++, b++) {
        a += strcspn(a, digits);
        b += strcspn(b, digits);
        if (*a != *b || *a == '\0')
            return *a == *b;
    }
}

const char *edge_like_spelling(const struct edge_prices *prices, const char *name)
{
    const size_t n = strlen(name);
    size_t least = MIN(n / 3, (size_t)TYPOS_MAX) + 1;
    const char *best = NULL;
    const struct edge_price *row;
    for (uint32_t i = 0; (row = edge_prices_at(prices, i)) != NULL; i++) {
        const size_t other = strlen(row->model);
        if (MAX(n, other) - MIN(n, other) >= least || !have_same_digits(name, row->model))
            continue;
        const size_t distance = base_distance(name, row->model);
        if (distance > 0 && distance < least) {
            least = distance;
            best = row->model;
        }
    }
    return best;
}

/* Only the first word of HOST is compared, because catalogues add endings as in `lambda_ai`. The
 * URL's path is left out, because many hosts have /openai there. */
static bool resembles(const char *row, const struct edge_provider *provider)
{
    char word[PROTO_NAME_MAX + 1];
    (void)snprintf(word, sizeof word, "%.*s", (int)strcspn(row, "/_-"), row);
    if (strlen(word) < HOST_WORD_MIN)
        return false;
    return strcasestr(provider->name, word) != NULL || strstr(provider->url.host, word) != NULL;
}

struct edge_hosted edge_like_hosted(const struct edge_prices *prices,
                                    const struct edge_provider *provider, const char *model)
{
    char ending[PROTO_NAME_MAX + 2];
    struct edge_hosted found = {0};
    const struct edge_price *row;
    (void)snprintf(ending, sizeof ending, "/%s", model);
    for (uint32_t i = 0; (row = edge_prices_at(prices, i)) != NULL; i++) {
        if (!base_ends_with(row->model, ending))
            continue;
        if (!found.has_own && resembles(row->model, provider)) {
            for (unsigned k = EDGE_HOSTED_ROWS - 1; k > 0; k--)
                found.rows[k] = found.rows[k - 1];
            found.rows[0] = row->model;
            found.has_own = true;
        } else if (found.n < EDGE_HOSTED_ROWS) {
            found.rows[found.n] = row->model;
        }
        found.n++;
    }
    return found;
}
