/* SPDX-License-Identifier: Apache-2.0
 * First the prices are loaded, because they decide which calls are made. Then the cost is announced.
 * Then the targets are probed side by side, and each is printed when it has ended.
 */
#include "edge/probe/probe.h"

#include "edge/probe/findings.h"
#include "edge/probe/print.h"
#include "edge/probe/services.h"
#include "edge/probe/stripe.h"
#include "edge/target/renewer.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { AT_ONCE = 32 }; /* targets; the others wait */

struct probe {
    uv_loop_t loop;
    struct ledger_client *ledger;
    struct edge_renewer *renewer;
    struct probe_context ctx;
    unsigned questions; /* to the ledger, without an answer so far */
    char ledger_fault[LEDGER_DETAIL_MAX];
    struct probe_trial *trials;
    unsigned n_trials, started, ended;
    unsigned verdicts[PROBE_VERDICTS]; /* how many targets have this as their worst */
};

/* ---- prices ---- */

static void on_prices(void *arg, bool ok)
{
    struct probe *p = arg;
    (void)ok;
    p->questions--;
}

static void on_totals(void *arg, const struct ledger_answer *a)
{
    struct probe *p = arg;
    (void)snprintf(p->ledger_fault, sizeof p->ledger_fault, "%s", a->detail);
    p->questions--;
}

/* The mirror tells only the log why it has failed. So the ledger is asked beside it. */
static void load_prices(struct probe *p)
{
    const struct proto_query totals = {.head = {.kind = PROTO_QUERY_totals}};
    struct edge_prices_waiter waiter = {.call = on_prices, .arg = p};
    p->questions = 1;
    edge_prices_wait(p->ctx.prices, &waiter);
    if (ledger_client_query(p->ledger, &totals, false, EDGE_PRICES_QUERY_MS, on_totals, p) == 0)
        p->questions++;
    while (p->questions > 0)
        uv_run(&p->loop, UV_RUN_ONCE);
    if (!edge_prices_loaded(p->ctx.prices))
        (void)snprintf(p->ctx.no_prices, sizeof p->ctx.no_prices, "%s",
                       p->ledger_fault[0] != '\0' ? p->ledger_fault : "the prices did not arrive");
}

/* ---- targets ---- */

/* Counts the targets. With p->trials it also prepares them. */
static unsigned choose_targets(struct probe *p, const char *model)
{
    const struct edge_targets *targets = p->ctx.targets;
    unsigned n = 0;
    if (model == NULL) {
        for (; p->trials != NULL && n < targets->n_routes; n++)
            probe_trial_init(&p->trials[n], &p->ctx, &targets->routes[n], NULL);
        return targets->n_routes;
    }
    const struct edge_alias *alias = edge_targets_alias(targets, model);
    for (unsigned i = 0; i < (alias != NULL ? alias->n_models : 1); i++) {
        const char *name = alias != NULL ? alias->models[i] : model;
        for (const struct edge_route *r = edge_targets_route(targets, name); r != NULL;
             r = r->next, n++)
            if (p->trials != NULL)
                probe_trial_init(&p->trials[n], &p->ctx, r, name);
    }
    return n;
}

static const char *plural(unsigned n)
{
    return n == 1 ? "" : "s";
}

static void announce(const struct probe *p)
{
    unsigned calls = 0;
    for (unsigned i = 0; i < p->n_trials; i++)
        calls += probe_trial_paid_calls(&p->trials[i]);
    probe_print("",
                "This probe costs money outside the ledger: no budget limits it, and no report "
                "shows it. It makes at most %u paid call%s to %u target%s, each with a short "
                "prompt and a bound of %d tokens.",
                calls, plural(calls), p->n_trials, plural(p->n_trials), PROBE_BOUND);
}

static void on_trial_end(void *arg, struct probe_trial *t)
{
    struct probe *p = arg;
    (void)putchar('\n');
    p->verdicts[probe_findings_print(t)]++;
    probe_trial_close(t);
    p->ended++;
}

static void run_trials(struct probe *p)
{
    while (p->ended < p->n_trials) {
        if (p->started < p->n_trials && p->started - p->ended < AT_ONCE)
            probe_trial_start(&p->trials[p->started++], on_trial_end, p);
        else
            uv_run(&p->loop, UV_RUN_ONCE);
    }
    (void)putchar('\n');
    probe_print("", "%u target%s: %u ok, %u not fully proven, %u failed.", p->n_trials,
                plural(p->n_trials), p->verdicts[PROBE_OK], p->verdicts[PROBE_UNPROVEN],
                p->verdicts[PROBE_FAILED]);
}

/* Returns how many have failed. */
static unsigned try_services(struct probe *p)
{
    const struct probe_services s = {p->ctx.config, &p->loop, p->ledger, p->ctx.fetcher,
                                     p->ctx.timeout_ms};
    const unsigned of_courier = probe_courier(&s);
    return of_courier + probe_sso(&s);
}

/* ---- life ---- */

static int open_services(struct probe *p, char error[BASE_CONF_ERROR])
{
    struct ledger_client_config link = p->ctx.config->link;
    link.loop = &p->loop;
    int rc = ledger_client_new(&p->ledger, &link, error);
    if (rc < 0)
        return -EINVAL;
    rc = fetch_new(&p->ctx.fetcher, &p->loop, AT_ONCE);
    if (rc == 0)
        rc = edge_prices_new(&p->ctx.prices, &p->loop, p->ledger);
    if (rc == 0)
        rc = edge_renewer_add(&p->renewer, p->ctx.targets);
    p->trials = calloc(p->n_trials + 1, sizeof *p->trials);
    if (rc == 0 && p->trials == NULL)
        rc = -ENOMEM;
    if (rc < 0)
        (void)snprintf(error, BASE_CONF_ERROR, "cannot start the probe: %s", strerror(-rc));
    return rc;
}

static void close_services(struct probe *p)
{
    if (p->ledger != NULL)
        ledger_client_free(p->ledger);
    if (p->ctx.fetcher != NULL)
        fetch_close(p->ctx.fetcher, NULL, NULL);
    if (p->ctx.prices != NULL)
        edge_prices_close(p->ctx.prices);
    uv_run(&p->loop, UV_RUN_DEFAULT);
    uv_loop_close(&p->loop);
    free(p->trials);
}

int edge_probe_run(const struct edge_config *config, const struct edge_targets *targets,
                   const struct edge_probe_options *options, char error[BASE_CONF_ERROR])
{
    struct probe p = {
        .ctx = {.config = config, .targets = targets, .timeout_ms = options->timeout_ms}};
    unsigned failed_services = 0;
    p.n_trials = choose_targets(&p, options->model);
    const bool with_services = !options->model && (config->courier.enabled || config->sso.n > 0);
    if (p.n_trials == 0 && !with_services) {
        (void)snprintf(error, BASE_CONF_ERROR, "no [route] serves %s",
                       options->model != NULL ? options->model : "any model");
        return -ENOENT;
    }
    int rc = uv_loop_init(&p.loop);
    if (rc < 0) {
        (void)snprintf(error, BASE_CONF_ERROR, "cannot start the probe: %s", uv_strerror(rc));
        return rc;
    }
    rc = open_services(&p, error);
    if (rc == 0) {
        load_prices(&p);
        (void)choose_targets(&p, options->model);
        announce(&p);
        if (with_services)
            failed_services = try_services(&p);
        (void)edge_renewer_await(targets, (uint64_t)options->timeout_ms);
        run_trials(&p);
    }
    if (rc == 0 && config->billing.enabled && options->model == NULL) {
        (void)putchar('\n');
        p.verdicts[PROBE_FAILED] += !probe_stripe(&config->billing, &p.loop, options->timeout_ms);
    }
    if (options->strict || p.n_trials == 0)
        p.verdicts[PROBE_FAILED] += failed_services;
    close_services(&p);
    if (!edge_renewer_close(p.renewer))
        _exit(EXIT_FAILURE);
    return rc < 0 ? rc : (int)p.verdicts[PROBE_FAILED];
}
