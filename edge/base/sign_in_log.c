/* SPDX-License-Identifier: Apache-2.0
 * Written lines are counted in a table of fixed size, at places that a secret hash gives. Senders that
 * share a place reach their bound earlier.
 */
#include "edge/base/sign_in_log.h"

#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text/text.h"

#include <pthread.h>
#include <sodium.h>
#include <stdatomic.h>

enum { MINUTE_MS = 60000, TELL_MS = 1000, PLACES = 65536, SENDER_BYTES = 8, KINDS_MAX = 256 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct kind {
    const char *way, *cause;
    int64_t total, left_out;
    unsigned lines; /* of this minute */
} kinds[KINDS_MAX];
static unsigned n_kinds;
static uint8_t lines[PLACES], key[crypto_shorthash_KEYBYTES];
static uint64_t minute_ends_ms, tell_ms;
static atomic_bool untold;

/* The edge has fewer pairs of way and cause than the table has room for. */
static struct kind *kind_of(const char *way, const char *cause)
{
    for (unsigned i = 0; i < n_kinds; i++)
        if (strcmp(kinds[i].way, way) == 0 && strcmp(kinds[i].cause, cause) == 0)
            return &kinds[i];
    if (n_kinds < KINDS_MAX)
        kinds[n_kinds++] = (struct kind){.way = way, .cause = cause};
    return &kinds[n_kinds - 1];
}

static uint8_t *lines_of(const struct kind *k, const struct edge_sign_in *a, bool by_account)
{
    uint8_t what[2 + SENDER_BYTES + sizeof a->account + sizeof a->credential] = {
        (uint8_t)(k - kinds), by_account};
    uint64_t hash;
    memcpy(what + 2, a->ip, a->ip_n < SENDER_BYTES ? a->ip_n : SENDER_BYTES);
    if (by_account) {
        memcpy(what + 2 + SENDER_BYTES, a->account, sizeof a->account);
        memcpy(what + sizeof what - sizeof a->credential, a->credential, sizeof a->credential);
    }
    crypto_shorthash((uint8_t *)&hash, what, sizeof what, key);
    return &lines[hash % PLACES];
}

/* Counts the refusal. false: its line is left out. */
static bool take_line(const struct edge_sign_in *a, const char *cause)
{
    if (base_mono_ms() >= minute_ends_ms) {
        minute_ends_ms = base_mono_ms() + MINUTE_MS;
        randombytes_buf(key, sizeof key);
        memset(lines, 0, sizeof lines);
        for (unsigned i = 0; i < n_kinds; i++)
            kinds[i].lines = 0;
    }
    struct kind *k = kind_of(a->way, cause);
    uint8_t *of_sender = lines_of(k, a, false), *of_account = lines_of(k, a, true);
    k->total++;
    if (k->lines >= EDGE_CAUSE_LINES_MAX || *of_sender >= EDGE_SENDER_LINES_MAX ||
        *of_account >= EDGE_ACCOUNT_LINES_MAX) {
        k->left_out++;
        untold = true;
        return false;
    }
    k->lines++;
    ++*of_sender;
    ++*of_account;
    return true;
}

static const char *or_null(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

void edge_sign_in_refused(const struct edge_sign_in *a, const char *cause)
{
    char ip[64];
    struct proto_text t = proto_text_over(ip, sizeof ip);
    pthread_mutex_lock(&lock);
    const bool written = take_line(a, cause);
    pthread_mutex_unlock(&lock);
    if (!written)
        return;
    proto_text_ip(&t, (struct proto_str){(const char *)a->ip, a->ip_n});
    base_log(BASE_LOG_WARN, "sign_in_refused", BASE_S("way", a->way), BASE_S("cause", cause),
             BASE_S("ip", ip), BASE_S("account", or_null(a->account)),
             BASE_S("credential", or_null(a->credential)), BASE_S("sso", a->sso),
             BASE_S("why", a->why), BASE_S("subject", a->subject), NULL);
}

void edge_sign_in_log_tick(bool ending)
{
    if (!untold)
        return;
    pthread_mutex_lock(&lock);
    if (ending || base_mono_ms() >= tell_ms) {
        tell_ms = base_mono_ms() + TELL_MS;
        untold = false;
        for (struct kind *k = kinds; k < kinds + n_kinds; k++) {
            if (k->left_out > 0)
                base_log(BASE_LOG_WARN, "sign_in_refusals_left_out", BASE_S("way", k->way),
                         BASE_S("cause", k->cause), BASE_I("count", k->left_out), NULL);
            k->left_out = 0;
        }
    }
    pthread_mutex_unlock(&lock);
}

void edge_sign_in_log_put(struct metrics_text *t)
{
    static const char name[] = "holdfast_edge_sign_in_refused_total";
    metrics_family(t, name, METRICS_COUNTER, "Refused sign-ins and credentials of the admin API.");
    pthread_mutex_lock(&lock);
    for (const struct kind *k = kinds; k < kinds + n_kinds; k++)
        metrics_sample(t, name,
                       (struct metrics_label[]){{"way", k->way}, {"cause", k->cause}, {NULL, NULL}},
                       k->total);
    pthread_mutex_unlock(&lock);
}
