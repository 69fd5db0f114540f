/* SPDX-License-Identifier: Apache-2.0
 * The prover hashes passwords with Argon2id. A password's hash is called a proof, and the
 * computation of one hash is called a job. A job needs 64 MiB and over 0.1 s. So each job runs on
 * its own low-priority thread, not in libuv's thread pool.
 *
 * All functions and callbacks are on the loop's thread. The callback `done` runs exactly once for
 * each added job, and never before people_prover_add has returned.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_PROVER_H
#define HOLDFAST_EDGE_PEOPLE_PROVER_H

#include "proto/secret/vault.h"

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

/* Normalises a password to Unicode NFKC, so that "é" is the same on every keyboard. Returns
 * false if the input is not UTF-8 or the result is too long. */
bool people_password_normalize(struct proto_str typed, struct people_password *out);

struct people_proof_order {
    const struct people_password *password; /* The prover copies the password. */
    /* The salt is derived from the secret key in `vault` and from `person`, which identifies the
     * user. */
    const struct vault *vault;
    const struct proto_hash *person;
    /* The prover calls is_wanted before it starts a queued job. If is_wanted returns false, the job
     * is skipped. */
    bool (*is_wanted)(void *arg);
    /* `proof` is NULL if the job was skipped, memory ran out, or the prover was closed. */
    void (*done)(void *arg, const struct proto_hash *proof);
    void *arg;
};

struct people_prover {
    uv_loop_t *loop;
    TAILQ_HEAD(, people_job) waiting, running;
    unsigned n_waiting, n_running;
};

void people_prover_init(struct people_prover *p, uv_loop_t *loop);
/* Adds a job. Returns 0, -EBUSY if the queue is full, or another negative errno. */
__attribute__((warn_unused_result)) int people_prover_add(struct people_prover *p,
                                                          const struct people_proof_order *order);
/* Cancels all jobs without waiting for their threads. *p must stay valid until the loop has
 * ended. */
void people_prover_close(struct people_prover *p);

#endif
