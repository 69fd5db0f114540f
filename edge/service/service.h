/* SPDX-License-Identifier: Apache-2.0
 * A service is background work that an edge (a gateway process) does on its own behalf, such as
 * taking payments or polling batch jobs. A service authenticates to the ledger with a service token
 * (token.h).
 *
 * This file declares the driver, which runs the services. The driver asks the ledger which work is
 * due, and hands that work to the service. The ledger's answer also shows whether the token is
 * valid, so the operator learns of a wrong token before anybody needs the service.
 *
 * A service goes through these stages:
 *
 *   open --> tick ... tick --> drain --> (idle, or timed out) --> close --> free
 *
 * To add a service, define a struct edge_service and add it to the table in edge/worker.c.
 * A process runs one instance of each service. All callbacks except `open` run on the thread of the
 * service's worker.
 */
#ifndef HOLDFAST_EDGE_SERVICE_SERVICE_H
#define HOLDFAST_EDGE_SERVICE_SERVICE_H

#include "edge/service/counter.h"
#include "edge/service/token.h"
#include "proto/client/client.h"

enum {
    EDGE_SERVICE_ASK_MS = 1000,     /* This is the default interval between polls of the ledger. */
    EDGE_SERVICE_LEDGER_MS = 10000, /* A command or a query times out after this time. */
};

struct edge_config;

/* A "trouble" is a condition in which the ledger refuses all requests of a service, for example
 * because the service token is wrong. `code` is the ledger's result code in that condition. `cause`
 * and `remedy` are texts for the log. */
struct edge_trouble {
    unsigned code;
    char cause[128], remedy[128];
};

struct edge_service {
    /* ---- The service's definition sets these fields. ---- */
    /* This selects the service's token. Each token is configured in its own section, such as
     * [people]. The service runs only if the configuration has that section. */
    enum edge_token_id token_id;
    bool on_web;       /* The service runs on the worker that has the admin port. */
    uint8_t due_query; /* This query lists the work that is due. */
    /* At most this many jobs run at once. Further work waits in the ledger. */
    unsigned jobs_max;
    /* The driver itself recognises a refused token. A service may list further troubles here. */
    struct edge_trouble troubles[2];
    const char *trouble_event; /* This event is logged when a trouble begins. */
    /* These are the name and help text of a gauge metric that is 1 while a trouble lasts. */
    const char *gauge, *gauge_help;
    const struct edge_counter *counters[8];     /* A NULL ends this list. */
    void (*put_gauges)(struct metrics_text *t); /* It may be NULL. Any thread may call it. */
    bool always_in_metrics; /* The metrics are printed even if the service does not run. */
    /* This is the size of `own`, the service's private state. The driver allocates and zeroes
     * it. */
    size_t size;

    /* Initialises `own` before the worker starts. Returns 0 or a negative errno. */
    int (*open)(void *own, struct edge_service *s);
    /* Starts a job for one row of the answer to due_query. */
    void (*take)(void *own, struct proto_str row);
    /* A service without a due_query defines `check` instead of `take`. The callback fills in a
     * command that tests the service token. The driver repeats that command until the ledger
     * accepts it, and starts again whenever the token changes. */
    void (*check)(void *own, struct proto_command *c);
    /* The remaining callbacks may be NULL. */
    /* on_ready is called when the ledger begins to accept the service's requests. */
    void (*on_ready)(void *own);
    void (*on_reload)(void *own, const struct edge_config *fresh);
    void (*on_tick)(void *own);
    void (*on_drain)(void *own);
    bool (*is_idle)(const void *own); /* The edge's shutdown waits until this returns true. */
    /* Closes the service at shutdown. Callbacks from the ledger client may still arrive
     * afterwards. */
    void (*close)(void *own);

    /* ---- The worker sets these fields before edge_service_open. ---- */
    const struct edge_context *ctx;
    /* This is the admin port. It is open only if the service has set on_web. */
    struct edge_admin *port;
    uv_loop_t *loop;
    struct ledger_client *ledger;
    const struct edge_token *token;
    struct edge_service *next; /* The services of one worker form a list. */

    /* ---- The running service may change these fields. ---- */
    unsigned jobs;   /* The service counts its running jobs here. */
    uint64_t ask_ms; /* The driver polls the ledger at this interval. */
    /* Set this flag if more work may be due. The driver then polls the ledger at the next tick. */
    bool hurry;
    bool ready; /* on_ready was called. Clear this flag to have it called again. */

    /* ---- Only the driver changes these fields. ---- */
    void *own;
    struct edge_trouble trouble; /* trouble.code is PROTO_OK while the service has no trouble. */
    _Atomic bool has_trouble;    /* Other threads read this flag instead of `trouble`. */
    bool asking, draining, closed;
    unsigned token_version;
    uint64_t ask_at_ms;
};

/* Allocates and opens the service. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_service_open(struct edge_service *s);
/* Prints the service's counters and its gauge. Any thread may call this. */
void edge_service_put(struct metrics_text *t, const struct edge_service *s);

/* Sends a command to the ledger with the service's token. A command without an id gets a new one.
 * `done` may be NULL. Returns false if nothing was sent; then `done` is not called. */
bool edge_service_submit(struct edge_service *s, struct proto_command *c, ledger_done *done,
                         void *arg);
/* Sends a query to the ledger with the service's token. Returns false if nothing was sent; then
 * `done` is not called. */
bool edge_service_ask(struct edge_service *s, struct proto_query *q, ledger_done *done, void *arg);
/* Tells the driver that the ledger has refused a command with the result `code`. If the code
 * indicates a trouble (struct edge_trouble), the function records the trouble and returns true. */
bool edge_service_refused(struct edge_service *s, unsigned code);

/* The worker calls the following functions with the list of its services, which may be NULL. */
void edge_services_tick(struct edge_service *list);
/* Stops taking due work. Running jobs continue. */
void edge_services_drain(struct edge_service *list);
bool edge_services_are_idle(const struct edge_service *list);
/* Closes the services. Call it before the ledger clients are freed. */
void edge_services_close(struct edge_service *list);
/* Frees the services' state and wipes their secrets. Call it after the loop has ended. */
void edge_services_free(struct edge_service *list);

#endif
