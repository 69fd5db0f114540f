/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/hold/direct.h"

#include "proto/net/keyring.h"

#include <stdio.h>
#include <string.h>

struct question {
    bool is_done;
    enum ledger_outcome outcome;
    struct proto_result *result;
    char *why;
};

void direct_disconnect(struct direct *d)
{
    ledger_client_free(d->client);
    d->client = NULL;
}

void direct_close(struct direct *d)
{
    direct_disconnect(d);
    net_keyring_free(d->keyring);
}

/* A job is still charged if the files have gone since its start. */
static bool read_keys(struct direct *d, char why[DIRECT_WHY])
{
    const struct ledger_conf *conf = d->conf;
    struct net_keyring *fresh;
    if (net_keyring_new(&fresh, conf->cert_file, conf->cert_file, conf->ca_file, why, DIRECT_WHY) ==
        0) {
        net_keyring_free(d->keyring);
        d->keyring = fresh;
    }
    return d->keyring != NULL;
}

static bool open_client(struct direct *d, char why[DIRECT_WHY])
{
    struct ledger_client_config config = {0};
    if (!read_keys(d, why))
        return false;
    ledger_conf_apply(d->conf, &config);
    config.keyring = d->keyring;
    return ledger_client_new(&d->client, &config, why) == 0;
}

static void on_done(void *arg, const struct ledger_answer *a)
{
    struct question *q = arg;
    q->is_done = true;
    q->outcome = a->outcome;
    if (a->outcome == LEDGER_ANSWERED)
        *q->result = *a->result;
    (void)snprintf(q->why, DIRECT_WHY, "%s", a->detail);
}

enum ledger_outcome direct_ask(struct direct *d, struct proto_command *command, unsigned timeout_ms,
                               struct proto_result *result, char why[DIRECT_WHY])
{
    struct question q = {.result = result, .why = why};
    if (proto_uuid_none(&command->head.id))
        ledger_new_id(&command->head.id);
    if (!d->client && !open_client(d, why))
        return LEDGER_UNAVAILABLE;
    const int rv = ledger_client_submit(d->client, command, timeout_ms, false, on_done, &q);
    if (rv != 0) {
        (void)snprintf(why, DIRECT_WHY, "the command cannot be sent: %s", strerror(-rv));
        return LEDGER_UNAVAILABLE;
    }
    while (!q.is_done)
        (void)ledger_client_wait(d->client, &q.is_done, timeout_ms);
    return q.outcome;
}
