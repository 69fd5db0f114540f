/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/service/token.h"

#include "edge/service/section.h"
#include "proto/base/log.h"
#include "proto/base/typed.h"
#include "proto/secret/key.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

static const struct {
    const char *section, *bad_file_event;
} kinds[EDGE_TOKENS] = {
    [EDGE_COURIER] = {"courier", "courier_keeps_secret"},
    [EDGE_PEOPLE] = {"people", "sign_in_keeps_token"},
    [EDGE_BILLING] = {"billing", "payments_keep_token"},
    [EDGE_BATCHES] = {"batches", "batch_poller_keeps_token"},
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* It guards `cred` of every token. */

struct proto_hash edge_token_cred(const struct edge_token *t)
{
    pthread_mutex_lock(&lock);
    const struct proto_hash cred = t->cred;
    pthread_mutex_unlock(&lock);
    return cred;
}

static bool read_file(struct edge_token *t, const char *file, char why[BASE_CONF_ERROR])
{
    char cause[BASE_TYPED_WHY] = "it is empty";
    char *text = base_typed_key_file(file, EDGE_TOKEN_FILE_MAX, cause);
    const bool good = text != NULL && text[0] != '\0';
    if (good) {
        pthread_mutex_lock(&lock);
        const struct proto_hash before = t->cred;
        proto_key_hash(proto_str_of(text), &t->cred);
        t->version += memcmp(&before, &t->cred, sizeof before) != 0;
        pthread_mutex_unlock(&lock);
    }
    base_typed_free(text);
    (void)snprintf(why, BASE_CONF_ERROR, "%.150s: %s", file, cause);
    return good;
}

int edge_tokens_read(struct edge_token all[EDGE_TOKENS], struct base_conf *conf, char *error)
{
    char why[BASE_CONF_ERROR];
    int rc = 0;
    for (unsigned i = 0; rc == 0 && i < EDGE_TOKENS; i++) {
        const char *section = all[i].section = kinds[i].section;
        const bool needed = edge_section_exists(conf, section);
        rc = base_conf_path_of(conf, section, "token_file", needed, &all[i].file, error);
        if (rc == 0 && needed && !read_file(&all[i], all[i].file, why))
            rc = base_conf_fail(conf, section, "token_file", error, "%s", why);
    }
    return rc;
}

void edge_tokens_renew(struct edge_token all[EDGE_TOKENS], const struct edge_token *newest)
{
    char why[BASE_CONF_ERROR];
    for (unsigned i = 0; i < EDGE_TOKENS; i++) {
        const bool was_bad = all[i].file_is_bad;
        all[i].file_is_bad = newest[i].file != NULL && !read_file(&all[i], newest[i].file, why);
        if (all[i].file_is_bad && !was_bad)
            base_log(BASE_LOG_WARN, kinds[i].bad_file_event, BASE_S("cause", why), NULL);
    }
}

void edge_tokens_close(struct edge_token all[EDGE_TOKENS])
{
    for (unsigned i = 0; i < EDGE_TOKENS; i++)
        free(all[i].file);
    explicit_bzero(all, EDGE_TOKENS * sizeof *all);
}
