/* SPDX-License-Identifier: Apache-2.0
 * Finds the price of the load's model in the active catalogue, or imports one if there is none.
 */
#include "proto/message/row.h"
#include "tools/bench/crew.h"
#include "tools/bench/population.h"

struct search {
    const char *model;
    uint32_t version, rows; /* of the active catalogue */
    uint32_t next;
    bool done, found, failed;
    uint16_t code;
};

static bool answered(struct search *s, const struct ledger_answer *a)
{
    s->done = true;
    if (a->outcome == LEDGER_ANSWERED)
        return true;
    (void)crew_fail("the ledger does not answer", a->detail && *a->detail ? a->detail : "deadline");
    s->failed = true;
    return false;
}

static void on_totals(void *arg, const struct ledger_answer *a)
{
    struct search *s = arg;
    struct proto_totals_row totals;
    if (!answered(s, a))
        return;
    struct proto_reader r = proto_next_row(a->answer);
    s->failed = a->answer->code != PROTO_OK || !proto_totals_row_get(&r, &totals);
    if (s->failed) {
        (void)crew_fail("totals", "the ledger's answer cannot be read");
        return;
    }
    s->version = totals.price_version;
    s->rows = totals.price_rows;
}

static void on_prices(void *arg, const struct ledger_answer *a)
{
    static struct proto_price price; /* large; one thread */
    struct search *s = arg;
    if (!answered(s, a))
        return;
    s->next = (uint32_t)a->answer->next;
    for (uint32_t i = 0; i < a->answer->n; i++) {
        struct proto_reader r = proto_next_row(a->answer);
        if (proto_price_get(&r, &price) && proto_str_eq(price.model, proto_str_of(s->model)))
            s->found = true;
    }
}

static void on_import(void *arg, const struct ledger_answer *a)
{
    struct search *s = arg;
    if (answered(s, a))
        s->code = a->result->code;
}

static int ask(struct ledger_client *c, struct search *s, unsigned kind, ledger_done *done)
{
    struct proto_query q = {.head = {.kind = (uint8_t)kind, .after = s->next}};
    s->done = false;
    if (ledger_client_query(c, &q, false, POPULATION_DEADLINE_MS, done, s) != 0)
        return -1;
    return ledger_client_wait(c, &s->done, POPULATION_DEADLINE_MS + 1000) && !s->failed ? 0 : -1;
}

static int import(struct ledger_client *c, struct search *s, const struct proto_hash *cred)
{
    static struct proto_price price;
    uint8_t row[PROTO_PRICE_MAX];
    price = (struct proto_price){.model = proto_str_of(s->model),
                                 .max_input = 128000,
                                 .max_output = 16384,
                                 .points = {.n = 2}};
    price.points.e[0] = (struct proto_point){.unit = PROTO_UNIT_input,
                                             .price = INT64_C(1000000000000)}; /* $1 a million */
    price.points.e[1] =
        (struct proto_point){.unit = PROTO_UNIT_output, .price = INT64_C(4000000000000)};
    struct proto_writer w = proto_writer_over(row, sizeof row);
    proto_price_put(&w, &price);
    struct proto_command cmd = {.head = {.kind = PROTO_CMD_price_import, .cred = *cred}};
    ledger_new_id(&cmd.head.id);
    cmd.body.price_import = (struct proto_price_import){.version = 1,
                                                        .source = proto_str_of("holdfast-bench"),
                                                        .first = 1,
                                                        .count = 1,
                                                        .last = true,
                                                        .rows = {(const char *)row, (uint32_t)w.n}};
    s->done = false;
    if (ledger_client_submit(c, &cmd, POPULATION_DEADLINE_MS, false, on_import, s) != 0 ||
        !ledger_client_wait(c, &s->done, POPULATION_DEADLINE_MS + 1000) || s->failed)
        return -1;
    if (s->code != PROTO_OK) {
        (void)crew_fail("price import", proto_code_text(s->code));
        return -1;
    }
    s->version = 1;
    return 0;
}

int population_price(struct ledger_client *c, const char *model,
                     const struct proto_hash *operator_cred, uint32_t *version)
{
    static struct search s; /* static: a request that was given up still points to it */
    s = (struct search){.model = model};
    if (ask(c, &s, PROTO_QUERY_totals, on_totals) != 0)
        return -1;
    if (s.version == 0) {
        if (import(c, &s, operator_cred) != 0)
            return -1;
        *version = s.version;
        return 0;
    }
    do {
        if (ask(c, &s, PROTO_QUERY_prices, on_prices) != 0)
            return -1;
    } while (s.next != 0 && !s.found);
    if (!s.found) {
        (void)crew_fail(model, "the active catalogue has no such model: choose one with --model");
        return -1;
    }
    *version = s.version;
    return 0;
}
