/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/mock/account.h"

#include "proto/base/clock.h"
#include "proto/http/request.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { SEARCH_NANOS = 10000000 }; /* $0.01 */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct mock_account account = {.lag_s = (int64_t)6 * MOCK_HOUR_S};
static struct price {
    char model[MOCK_NAME_MAX];
    int64_t in_nanos, out_nanos;
} prices[MODELS_MAX];
static unsigned n_prices;

struct mock_account *mock_account_lock(void)
{
    pthread_mutex_lock(&lock);
    return &account;
}

void mock_account_unlock(void)
{
    pthread_mutex_unlock(&lock);
}

const char *mock_secret_of(const struct http_request *req)
{
    const char *value = http_request_header(req, "authorization");
    if (value && strchr(value, ' '))
        return strchr(value, ' ') + 1;
    value = http_request_header(req, "x-api-key");
    return value ? value : "";
}

uint32_t mock_account_key(const struct mock_worker *worker, const struct http_request *req)
{
    if (!worker->options->admin_key)
        return 0;
    const char *secret = mock_secret_of(req);
    struct mock_account *a = mock_account_lock();
    uint32_t i = 0;
    while (i < a->n_keys && strncmp(a->keys[i], secret, MOCK_NAME_MAX - 1) != 0)
        i++;
    if (i == a->n_keys && i < MOCK_KEYS_MAX)
        (void)snprintf(a->keys[a->n_keys++], MOCK_NAME_MAX, "%s", secret);
    mock_account_unlock();
    return i < MOCK_KEYS_MAX ? i + 1 : 0;
}

static struct price *price_of(const char *model)
{
    for (unsigned i = 0; i < n_prices; i++)
        if (strcmp(prices[i].model, model) == 0)
            return &prices[i];
    return NULL;
}

bool mock_account_set_price(const char *model, int64_t in_nanos, int64_t out_nanos)
{
    struct price *price = price_of(model);
    if (!price && n_prices == MODELS_MAX)
        return false;
    if (!price)
        price = &prices[n_prices++];
    *price = (struct price){.in_nanos = in_nanos, .out_nanos = out_nanos};
    (void)snprintf(price->model, sizeof price->model, "%s", model);
    return true;
}

static struct mock_entry entry_of(const struct mock_ask *ask, uint64_t output)
{
    struct mock_entry e = {.time_s = base_wall_us() / 1000000,
                           .key = ask->key,
                           .of_anthropic = ask->endpoint == MOCK_MESSAGES,
                           .is_embedding = ask->endpoint == MOCK_EMBEDDINGS,
                           .is_batch = ask->batch != NULL,
                           .calls = 1,
                           .tokens = {(int64_t)ask->prompt_tokens - ask->cached_tokens -
                                          ask->written_tokens - ask->written_1h_tokens,
                                      ask->cached_tokens, ask->written_tokens,
                                      ask->written_1h_tokens, (int64_t)output}};
    (void)sscanf(ask->model, "\"%127[^\"\\]", e.model);
    return e;
}

static void keep(const struct mock_entry *e)
{
    if (base_buf_add(&account.entries, e, sizeof *e) != 0)
        base_log(BASE_LOG_ERROR, "bill_not_written", BASE_S("call", e->model), NULL);
}

/* What is read from a cache costs a tenth; what is written there, five quarters; for an hour,
 * twice as much. The tokens of a batch cost half. */
uint64_t mock_account_charge(const struct mock_options *o, const struct mock_ask *ask,
                             uint64_t output)
{
    static const int64_t percent[MOCK_UNITS] = {100, 10, 125, 200, 100};
    struct mock_entry e = entry_of(ask, output);
    const int64_t whole = e.is_batch ? 200 : 100, searches = (int64_t)ask->searches * SEARCH_NANOS;
    struct price price = {.in_nanos = o->price_in_nanos, .out_nanos = o->price_out_nanos};
    __int128 hundredths = 0;
    (void)mock_account_lock();
    if (price_of(e.model))
        price = *price_of(e.model);
    for (unsigned unit = 0; unit < MOCK_UNITS; unit++) {
        const __int128 cost = (__int128)e.tokens[unit] * percent[unit] *
                              (unit == MOCK_OUTPUT ? price.out_nanos : price.in_nanos);
        e.nanos[unit] = (int64_t)(cost / whole);
        hundredths += cost;
    }
    if (o->admin_key)
        keep(&e);
    if (o->admin_key && searches > 0)
        keep(&(struct mock_entry){e.time_s, e.key, e.of_anthropic, .is_item = true,
                                  .model = "web_search", .nanos = {searches}});
    mock_account_unlock();
    return (uint64_t)(hundredths / whole + searches);
}
