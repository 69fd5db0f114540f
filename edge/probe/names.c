/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/probe/names.h"

#include "edge/mirror/spelling.h"

#include <stdio.h>

struct question {
    bool open, answered;
};

static void on_prices(void *arg, bool ok)
{
    *(struct question *)arg = (struct question){.answered = ok};
}

static void on_totals(void *arg, const struct ledger_answer *a)
{
    on_prices(arg, a->outcome == LEDGER_ANSWERED);
}

static bool await(uv_loop_t *loop, const struct question *q)
{
    while (q->open)
        uv_run(loop, UV_RUN_ONCE);
    return q->answered;
}

/* NULL: the names were compared; else why not. The caller closes *prices. */
static const char *compare(const struct edge_targets *targets, uv_loop_t *loop,
                           struct ledger_client *ledger, struct edge_prices **prices)
{
    const struct proto_query totals = {.head = {.kind = PROTO_QUERY_totals}};
    struct question q = {.open = true};
    struct edge_prices_waiter waiter = {.call = on_prices, .arg = &q};
    if (ledger_client_query(ledger, &totals, false, PROBE_NAMES_WAIT_MS, on_totals, &q) < 0 ||
        !await(loop, &q))
        return "the ledger does not answer";
    if (edge_prices_new(prices, loop, ledger) < 0)
        return "out of memory";
    q.open = true;
    edge_prices_wait(*prices, &waiter);
    if (!await(loop, &q))
        return "the prices did not arrive";
    if (edge_prices_version(*prices) == 0)
        return "the ledger has no prices";
    edge_spelling_warn(*prices, targets);
    return NULL;
}

void probe_names_warn(const struct edge_config *config, const struct edge_targets *targets)
{
    char error[BASE_CONF_ERROR];
    uv_loop_t loop;
    struct ledger_client_config link = config->link;
    struct ledger_client *ledger = NULL;
    struct edge_prices *prices = NULL;
    if (!edge_spelling_matters(targets))
        return;
    const char *fault = uv_loop_init(&loop) < 0 ? "no event loop" : NULL;
    if (fault == NULL) {
        link.loop = &loop;
        fault = ledger_client_new(&ledger, &link, error) < 0
                    ? error
                    : compare(targets, &loop, ledger, &prices);
        if (ledger != NULL)
            ledger_client_free(ledger);
        if (prices != NULL)
            edge_prices_close(prices);
        uv_run(&loop, UV_RUN_DEFAULT);
        uv_loop_close(&loop);
    }
    if (fault != NULL)
        edge_spelling_warn(NULL, targets);
    if (fault != NULL)
        (void)fprintf(stderr,
                      "holdfast-edge: note: the names of models were not checked against the price "
                      "catalogue: %s\n",
                      fault);
}
