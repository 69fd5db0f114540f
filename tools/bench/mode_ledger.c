/* SPDX-License-Identifier: Apache-2.0
 * `holdfast-bench ledger` and `prepare`.
 */
#include "tools/bench/mode.h"

#include "proto/base/clock.h"
#include "proto/base/typed.h"
#include "proto/client/ctl_conf.h"
#include "proto/secret/key.h"
#include "tools/bench/cycle.h"

#include <errno.h>
#include <stdlib.h>

enum { TOKEN_MAX = 256 };

/* SHA-256 of the operator's token. path NULL: it is in the environment. */
static int read_token(const char *path, struct proto_hash *cred)
{
    const char *given = getenv("HOLDFAST_ADMIN_TOKEN");
    char why[BASE_TYPED_WHY];
    char *text = path ? base_typed_key_file(path, TOKEN_MAX, why) : base_typed_key(given, why);
    if (!text)
        return crew_fail(path ? path : "operator token", why);
    bool found = *text != '\0';
    proto_key_hash(proto_str_of(text), cred);
    base_typed_free(text);
    return found
               ? 0
               : crew_fail("operator token", "missing: give --token-file, HOLDFAST_ADMIN_TOKEN or "
                                             "[operator] token_file in ctl.conf");
}

struct ledger_run {
    struct ctl_conf conf;
    struct population population;
    struct cycle_load load;
};

static int prepare(struct ledger_run *run, const struct bench_options *o)
{
    struct proto_hash cred = {{0}};
    char error[256];
    struct ledger_client *c;
    const char *token = o->token_file;
    if (!token && !getenv("HOLDFAST_ADMIN_TOKEN"))
        token = run->conf.token_file;
    if (!o->reuse && read_token(token, &cred) != 0)
        return BENCH_FAILED;
    struct ledger_client_config link = run->load.link;
    link.in_flight = o->in_flight;
    if (ledger_client_new(&c, &link, error) != 0)
        return crew_fail("ledger client", error);
    int rv = population_price(c, o->model, &cred, &run->load.price_version);
    uint64_t from = base_mono_ns();
    if (rv == 0 && !o->reuse)
        rv = population_make(&run->population, c, &cred);
    if (rv == 0 && !o->reuse)
        (void)fprintf(stderr, "population %s: orgs %u, keys of each %u, made in %.1f s\n",
                      run->population.name, o->orgs, o->keys_per_org,
                      (double)(base_mono_ns() - from) / 1e9);
    ledger_client_free(c);
    return rv == 0 ? 0 : BENCH_FAILED;
}

/* ---- the load ---- */

static void run(const void *load, unsigned thread, void *figures)
{
    cycle_run(load, thread, figures);
}

static void count(struct figures *sum, const void *figures)
{
    const struct cycle_figures *c = figures;
    char name[48];
    for (unsigned i = 0; i < PROTO_CODE_COUNT; i++) {
        (void)snprintf(name, sizeof name, "reserve %s", proto_code_name(i));
        figures_count(sum, name, c->reserve[i]);
        (void)snprintf(name, sizeof name, "settle %s", proto_code_name(i));
        figures_count(sum, name, c->settle[i]);
    }
    figures_count(sum, "outcome unknown", c->unknown);
    figures_count(sum, "unavailable", c->unavailable);
    figures_count(sum, "request refused", c->refused);
    figures_count(sum, "answered as duplicate", c->duplicates);
    figures_count(sum, "unfinished", c->unfinished);
}

static int measure(struct ledger_run *r, const struct bench_options *o)
{
    static const char *const names[] = {"reserve", "settle", "cycle"};
    const struct crew_job job = {
        .what = "ledger",
        .unit = "cycles",
        .latencies = names,
        .n_latencies = CYCLE_LATENCIES,
        .figures_size = sizeof(struct cycle_figures),
        .load = &r->load,
        .start_ns = &r->load.start_ns,
        .run = run,
        .count = count,
    };
    return crew_measure(&job, o);
}

static int with_conf(struct ledger_run *run, const struct bench_options *o)
{
    ledger_conf_apply(&run->conf.ledger, &run->load.link);
    population_init(&run->population, o);
    run->load.o = o;
    run->load.population = &run->population;
    int rv = prepare(run, o);
    if (rv || o->mode == BENCH_PREPARE)
        return rv;
    if (o->record) {
        run->load.record = fopen(o->record, "we");
        if (!run->load.record)
            return crew_fail(o->record, strerror(errno));
        if (ftell(run->load.record) < 0) /* The reader of a pipe follows the load as it runs. */
            setlinebuf(run->load.record);
        (void)fputs("id,kind,code,index,amount_nanos,hold,ordinal,duplicate\n", run->load.record);
    }
    rv = measure(run, o);
    if (run->load.record && fclose(run->load.record) != 0)
        rv = crew_fail(o->record, strerror(errno));
    return rv;
}

int bench_ledger(const struct bench_options *o)
{
    static struct ledger_run run; /* large */
    char error[BASE_CONF_ERROR];
    if (o->keys_per_org > POPULATION_KEYS_PER_ORG)
        return crew_fail("--keys-per-org",
                         "an org holds at most 10000 budgets: 9998 keys with one each");
    /* An edge's file will do, too: it has the section [ledger]. */
    int rv = ctl_conf_load(&run.conf, o->config, CTL_CONF_IGNORE_OTHERS, error);
    if (rv)
        rv = crew_fail("configuration", error);
    else
        rv = with_conf(&run, o);
    ctl_conf_close(&run.conf);
    return rv;
}
