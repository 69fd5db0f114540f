/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/recovery.h"

#include "edge/settle/settlement.h"
#include "proto/base/log.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    AT_ONCE = 256, /* commands that wait for the ledger */
    TICK_MS = 50,  /* how late the end is noticed */
};

struct edge_recovery {
    uv_loop_t loop;
    uv_thread_t thread;
    uv_timer_t tick;
    atomic_bool stopped;
    struct ledger_client *ledger;
    struct edge_settlements *settlements;
    struct edge_leftover *file; /* the one that is worked off; its successors wait */
    uint32_t next;              /* record of it */
    unsigned under_way;         /* settlements */
    unsigned count[EDGE_LEFTOVER_KINDS];
    bool closing;
    unsigned left; /* files */
};

static void work(struct edge_recovery *r);

/* Not from a callback of the ledger client, which is freed here. */
static void close_all(struct edge_recovery *r)
{
    struct edge_leftover *file;
    r->closing = true;
    edge_settlements_stop(r->settlements);
    ledger_client_free(r->ledger);
    edge_settlements_close(r->settlements);
    uv_close((uv_handle_t *)&r->tick, NULL);
    while ((file = r->file) != NULL) {
        r->file = file->next;
        edge_leftover_free(file);
        r->left++;
    }
}

static void on_tick(uv_timer_t *tick)
{
    struct edge_recovery *r = tick->data;
    if (r->file == NULL || atomic_load(&r->stopped))
        close_all(r);
}

static void on_decided(void *arg, const struct edge_settled *settled)
{
    struct edge_recovery *r = arg;
    (void)settled;
    r->under_way--;
    if (!r->closing)
        work(r);
}

static void end_file(struct edge_recovery *r)
{
    struct edge_leftover *file = r->file;
    const unsigned *n = r->count;
    base_log(BASE_LOG_INFO, "journal_worked_off", BASE_S("file", file->path),
             BASE_S("boot", file->same_boot ? "this" : "earlier"),
             BASE_I("released", n[EDGE_LEFTOVER_RELEASE]),
             BASE_I("settled", n[EDGE_LEFTOVER_SETTLE]),
             BASE_I("unconfirmed", n[EDGE_LEFTOVER_UNCONFIRMED]),
             BASE_I("torn", n[EDGE_LEFTOVER_TORN]), NULL);
    edge_leftover_delete(file);
    r->file = file->next;
    r->next = 0;
    memset(r->count, 0, sizeof r->count);
    edge_leftover_free(file);
}

/* False: no memory. */
static bool end_hold(struct edge_recovery *r)
{
    struct edge_settlement_request request = {.note = NULL};
    enum edge_leftover_kind kind =
        edge_leftover_read(r->file, r->next, &request.command, &request.cred);
    if (kind == EDGE_LEFTOVER_RELEASE || kind == EDGE_LEFTOVER_SETTLE) {
        if (edge_settlement_start(r->settlements, &request, on_decided, r) == NULL)
            return false;
        r->under_way++;
    }
    r->count[kind]++;
    r->next++;
    return true;
}

static void work(struct edge_recovery *r)
{
    while (r->file != NULL) {
        while (r->next < r->file->n_records && r->under_way < AT_ONCE)
            if (!end_hold(r)) {
                edge_recovery_stop(r);
                return;
            }
        if (r->under_way > 0)
            return; /* on_decided goes on */
        end_file(r);
    }
}

static void run(void *arg)
{
    struct edge_recovery *r = arg;
    work(r);
    uv_run(&r->loop, UV_RUN_DEFAULT); /* until close_all has closed every handle */
    uv_loop_close(&r->loop);
}

static int open_loop(struct edge_recovery *r, const struct edge_config *config, char *error)
{
    struct ledger_client_config link = config->link;
    link.loop = &r->loop;
    int rc = uv_loop_init(&r->loop);
    if (rc == 0)
        rc = uv_timer_init(&r->loop, &r->tick);
    if (rc == 0)
        rc = uv_timer_start(&r->tick, on_tick, TICK_MS, TICK_MS);
    if (rc == 0)
        rc = ledger_client_new(&r->ledger, &link, error);
    if (rc == 0)
        rc = edge_settlements_new(&r->settlements, &r->loop, r->ledger);
    if (rc == 0)
        rc = uv_thread_create(&r->thread, run, r);
    return rc;
}

int edge_recovery_start(struct edge_recovery **out, const struct edge_config *config,
                        struct edge_leftover *list, char error[BASE_CONF_ERROR])
{
    struct edge_recovery *r = calloc(1, sizeof *r);
    snprintf(error, BASE_CONF_ERROR, "no memory, or no thread");
    if (r == NULL)
        return -ENOMEM;
    r->file = list;
    r->tick.data = r;
    int rc =
        open_loop(r, config, error); /* after a failure its memory stays: there is hardly any */
    if (rc == 0)
        *out = r;
    return rc;
}

void edge_recovery_stop(struct edge_recovery *r)
{
    atomic_store(&r->stopped, true);
}

unsigned edge_recovery_join(struct edge_recovery *r)
{
    uv_thread_join(&r->thread);
    unsigned left = r->left;
    free(r);
    return left;
}
