/* SPDX-License-Identifier: Apache-2.0
 * Turns passwords into their proofs, by Argon2id. That takes 64 MiB and a good tenth of a second. So
 * it runs on threads of its own, with a low priority: libuv's pool is left to those that need it.
 *
 * All functions and callbacks are on the loop's thread. A job that was added gets exactly one `done`,
 * never before people_prover_add has returned.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PROVER_H
#define HOLDFAST_EDGE_PEOPLE_PROVER_H

#include "proto/vault.h"

#include <sys/queue.h>
#include <uv.h>

enum {
    PEOPLE_PASSWORD_MIN = 15,
    PEOPLE_PASSWORD_MAX = 1024,
    PEOPLE_PROVER_THREADS = 2,
    PEOPLE_PROVER_WAITING = 32,
};

struct people_password {
    uint32_t n;
    char text[PEOPLE_PASSWORD_MAX];
};

/* Gives the form NFKC, so that "é" is the same on every keyboard. false: it is too long then. */
bool people_password_normalize(struct proto_str typed, struct people_password *out);

struct people_proof_order {
    const struct people_password *password; /* it is copied */
    const struct vault *vault;              /* gives the salt of `person` */
    const struct proto_hash *person;
    bool (*is_wanted)(void *arg); /* asked when a job that has waited has its turn */
    /* proof: NULL: it was not wanted, there was no memory, or the prover was closed. */
    void (*done)(void *arg, const struct proto_hash *proof);
    void *arg;
};

struct people_prover {
    uv_loop_t *loop;
    TAILQ_HEAD(, people_job) waiting, running;
    unsigned n_waiting, n_running;
};

void people_prover_init(struct people_prover *p, uv_loop_t *loop);
/* 0, -EBUSY (too many wait), or another negative errno. */
__attribute__((warn_unused_result)) int people_prover_add(struct people_prover *p,
                                                          const struct people_proof_order *order);
/* Ends all jobs. It does not wait: the loop runs, and *p must stay, until the threads have ended. */
void people_prover_close(struct people_prover *p);

#endif
