/* SPDX-License-Identifier: Apache-2.0
 * A job that runs has a thread, which owns its password, salt and proof until it sends `over`.
 */
#include "edge/people/prover.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <utf8proc.h>

/* Stored proofs depend on the first two, on the salt and on the normal form. Never change them. */
enum { MEMORY_BYTES = 64 << 20, PASSES = 3, NICE = 10 };

struct people_job {
    TAILQ_ENTRY(people_job) link;
    struct people_prover *prover;
    struct people_proof_order order; /* done is NULL after it was called */
    uv_async_t over;
    uv_thread_t thread;
    struct people_password password;
    struct proto_hash salt, proof;
    bool has_thread, proved;
};

bool people_password_normalize(struct proto_str typed, struct people_password *out)
{
    enum { POINTS = 2 * PEOPLE_PASSWORD_MAX }; /* n bytes have at most 1.5 n when decomposed */
    /* NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are bits */
    const utf8proc_option_t nfkc = UTF8PROC_STABLE | UTF8PROC_COMPOSE | UTF8PROC_COMPAT;
    utf8proc_int32_t points[POINTS + 1];
    utf8proc_ssize_t n =
        utf8proc_decompose((const uint8_t *)typed.p, typed.n, points, POINTS, nfkc);
    n = n >= 0 && n <= POINTS ? utf8proc_reencode(points, n, nfkc) : -1;
    const bool fits = n >= 0 && n <= PEOPLE_PASSWORD_MAX;
    if (fits) {
        out->n = (uint32_t)n;
        memcpy(out->text, points, out->n);
    }
    sodium_memzero(points, sizeof points);
    return fits;
}

static void compute(void *arg)
{
    struct people_job *j = arg;
    (void)pthread_setname_np(pthread_self(), "password");
    /* On Linux, each thread has its own priority. */
    (void)setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + NICE);
    j->proved = crypto_pwhash(j->proof.b, sizeof j->proof.b, j->password.text, j->password.n,
                              j->salt.b, PASSES, MEMORY_BYTES, crypto_pwhash_ALG_ARGON2ID13) == 0;
    sodium_memzero(&j->password, sizeof j->password);
    uv_async_send(&j->over);
}

/* ---- on the loop's thread ---- */

static void tell(struct people_job *j, const struct proto_hash *proof)
{
    if (j->order.done != NULL)
        j->order.done(j->order.arg, proof);
    j->order.done = NULL;
}

static void wipe_and_free(struct people_job *j)
{
    sodium_memzero(j, sizeof *j);
    free(j);
}

static void on_closed(uv_handle_t *over)
{
    wipe_and_free(over->data);
}

static void on_over(uv_async_t *over);

/* A job that gets no thread ends like one whose thread has found no memory. */
static int start(struct people_prover *p, struct people_job *j)
{
    const int rc = uv_async_init(p->loop, &j->over, on_over);
    if (rc < 0)
        return rc;
    j->over.data = j;
    TAILQ_INSERT_TAIL(&p->running, j, link);
    p->n_running++;
    j->has_thread = uv_thread_create(&j->thread, compute, j) == 0;
    if (!j->has_thread)
        uv_async_send(&j->over);
    return 0;
}

static void serve_waiting(struct people_prover *p, bool closing)
{
    struct people_job *j;
    while ((closing || p->n_running < PEOPLE_PROVER_THREADS) &&
           (j = TAILQ_FIRST(&p->waiting)) != NULL) {
        TAILQ_REMOVE(&p->waiting, j, link);
        p->n_waiting--;
        if (closing || !j->order.is_wanted(j->order.arg) || start(p, j) < 0) {
            tell(j, NULL);
            wipe_and_free(j);
        }
    }
}

static void on_over(uv_async_t *over)
{
    struct people_job *j = over->data;
    struct people_prover *p = j->prover;
    if (j->has_thread)
        uv_thread_join(&j->thread);
    TAILQ_REMOVE(&p->running, j, link);
    p->n_running--;
    serve_waiting(p, false);
    tell(j, j->proved ? &j->proof : NULL);
    uv_close((uv_handle_t *)over, on_closed);
}

void people_prover_init(struct people_prover *p, uv_loop_t *loop)
{
    *p = (struct people_prover){.loop = loop};
    TAILQ_INIT(&p->waiting);
    TAILQ_INIT(&p->running);
}

/* The salt is secret, too. So nobody can try passwords against a copy of the ledger alone. */
static void make_salt(const struct people_proof_order *order, struct proto_hash *salt)
{
    struct vault salts;
    _Static_assert(sizeof salt->b >= crypto_pwhash_SALTBYTES, "salt");
    vault_for(order->vault, "password salt", &salts);
    vault_address_id(&salts, (struct proto_str){(const char *)order->person->b, sizeof salt->b},
                     salt);
    vault_wipe(&salts);
}

int people_prover_add(struct people_prover *p, const struct people_proof_order *order)
{
    if (p->n_waiting == PEOPLE_PROVER_WAITING)
        return -EBUSY;
    struct people_job *j = calloc(1, sizeof *j);
    if (j == NULL)
        return -ENOMEM;
    j->prover = p;
    j->order = *order;
    j->password = *order->password;
    make_salt(order, &j->salt);
    if (p->n_running == PEOPLE_PROVER_THREADS) {
        TAILQ_INSERT_TAIL(&p->waiting, j, link);
        p->n_waiting++;
        return 0;
    }
    const int rc = start(p, j);
    if (rc < 0)
        wipe_and_free(j);
    return rc;
}

void people_prover_close(struct people_prover *p)
{
    serve_waiting(p, true);
    for (struct people_job *j = TAILQ_FIRST(&p->running); j != NULL; j = TAILQ_NEXT(j, link))
        tell(j, NULL);
}
