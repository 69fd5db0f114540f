/* SPDX-License-Identifier: Apache-2.0
 * A direct client that goes on: holds $0.001 and settles half of it, until its input ends. Then it
 * says how often, and how long it has waited at most for an answer.
 *
 *   HOLDFAST_API_KEY=sk-hf-... direct-spender CTL_CONF
 */
#include "tools/hold/direct.h"

#include "proto/base/clock.h"
#include "proto/secret/key.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { HELD = 1000000, TIMEOUT_MS = 60000 };

static uint64_t worst_ms;

static bool ask(struct direct *d, struct proto_command *c, struct proto_result *r)
{
    char why[DIRECT_WHY] = "";
    const uint64_t from = base_mono_ms();
    const enum ledger_outcome outcome = direct_ask(d, c, TIMEOUT_MS, r, why);
    const uint64_t took = base_mono_ms() - from;
    worst_ms = took > worst_ms ? took : worst_ms;
    if (outcome == LEDGER_ANSWERED && r->code == PROTO_OK)
        return true;
    (void)printf("kind %u: %s\n", (unsigned)c->head.kind,
                 outcome == LEDGER_ANSWERED ? proto_code_name(r->code) : why);
    return false;
}

static bool spend(struct direct *d, const struct proto_hash *key)
{
    struct proto_result r;
    struct proto_hash token;
    struct proto_command c = {.head = {.kind = PROTO_CMD_reserve, .cred = *key}};
    base_random(token.b, sizeof token.b);
    c.body.reserve = (struct proto_reserve){.token = token,
                                            .ttl_us = 600 * INT64_C(1000000),
                                            .candidates = {.n = 1, .e = {{.amount = HELD}}}};
    if (!ask(d, &c, &r))
        return false;
    struct proto_command s = {
        .head = {.kind = PROTO_CMD_settle, .org = r.body.reserved.org},
        .body.settle = {
            .hold = c.head.id, .token = token, .source = PROTO_COST_PROVIDER, .cost = HELD / 2}};
    return ask(d, &s, &r);
}

static bool goes_on(void)
{
    struct pollfd in = {.fd = STDIN_FILENO, .events = POLLIN};
    char byte;
    return poll(&in, 1, 0) == 0 || read(STDIN_FILENO, &byte, 1) > 0;
}

int main(int argc, char **argv)
{
    struct base_conf *conf;
    struct ledger_conf ledger;
    struct proto_hash key;
    char why[BASE_CONF_ERROR];
    unsigned long cycles = 0;
    const char *text = getenv("HOLDFAST_API_KEY");
    if (argc != 2 || !text || base_conf_load(&conf, argv[1], why) != 0 ||
        ledger_conf_read(&ledger, conf, why) != 0)
        return 2;
    proto_key_hash(proto_str_of(text), &key);
    struct direct d = {.conf = &ledger};
    bool good = true;
    while (good && goes_on()) {
        good = spend(&d, &key);
        cycles += good;
        if (cycles == 1) {
            (void)puts("spending");
            (void)fflush(stdout);
        }
    }
    (void)printf("cycles %lu, longest wait %llu ms\n", cycles, (unsigned long long)worst_ms);
    direct_close(&d);
    return good ? 0 : 1;
}
