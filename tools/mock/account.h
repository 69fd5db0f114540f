/* SPDX-License-Identifier: Apache-2.0
 * The mock's account: what each key has been billed. With --admin-key it is kept in memory, and
 * reports.c serves it as OpenAI and Anthropic do. Calls of /v1/messages are on Anthropic's bill, and
 * all others on OpenAI's. Work is billed when it ends. A test changes the account with:
 *
 *   POST /mock/account/price?model=M&in=N&out=N   later calls of M cost so many nano-dollars a token
 *   POST /mock/account/item?name=X&nanos=N        bills an item without tokens. It takes key=NUMBER
 *                                                 (default: no key), days_ago=N and anthropic=1
 *   POST /mock/account/lag?hours=N                the reports lack the last N hours (at first 6)
 */
#ifndef HOLDFAST_TOOLS_MOCK_ACCOUNT_H
#define HOLDFAST_TOOLS_MOCK_ACCOUNT_H

#include "tools/mock/mock.h"

enum { MOCK_NAME_MAX = 128, MOCK_KEYS_MAX = 256, MOCK_HOUR_S = 3600, MOCK_DAY_S = 86400 };

enum mock_unit { MOCK_INPUT, MOCK_CACHED, MOCK_WRITTEN, MOCK_WRITTEN_1H, MOCK_OUTPUT, MOCK_UNITS };

/* A call, or an item. An item has its name as `model`, and its cost as that of MOCK_INPUT. */
struct mock_entry {
    int64_t time_s;
    uint32_t key; /* Keys are numbered from 1, in the order of their first use; 0: none. */
    bool of_anthropic, is_item, is_embedding, is_batch;
    char model[MOCK_NAME_MAX];
    int64_t calls, tokens[MOCK_UNITS], nanos[MOCK_UNITS];
};

/* Any worker may use it while it has the lock. */
struct mock_account {
    struct base_buf entries;
    char keys[MOCK_KEYS_MAX][MOCK_NAME_MAX]; /* the secrets */
    uint32_t n_keys;
    int64_t lag_s;
};

/* ---- account.c ---- */
/* Returns the number of the request's key. It is 0 without --admin-key. */
uint32_t mock_account_key(const struct mock_worker *worker, const struct http_request *req);
/* Bills a call, and returns its cost. */
uint64_t mock_account_charge(const struct mock_options *o, const struct mock_ask *ask,
                             uint64_t output);
struct mock_account *mock_account_lock(void);
void mock_account_unlock(void);
/* Call it with the lock. Returns false if there is no room. */
bool mock_account_set_price(const char *model, int64_t in_nanos, int64_t out_nanos);
/* Returns the key of a request, in either provider's header, or "". */
const char *mock_secret_of(const struct http_request *req);

/* ---- reports.c ---- */
bool mock_is_account_path(const char *path);
void mock_account_serve(const struct mock_worker *worker, struct http_request *req);

#endif
