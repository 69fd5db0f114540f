/* SPDX-License-Identifier: Apache-2.0
 * Keeps the service tokens: the secrets with which the gateway's background services (service.h)
 * authenticate to the ledger. Each token has its own section in the configuration, where the
 * setting token_file names the token's file. The reload thread reads the files again every second
 * and on SIGHUP, so that no event loop waits for a file. Any thread may use a token.
 */
#ifndef HOLDFAST_EDGE_SERVICE_TOKEN_H
#define HOLDFAST_EDGE_SERVICE_TOKEN_H

#include "proto/base/conf.h"
#include "proto/wire/hash.h"

enum { EDGE_TOKEN_FILE_MAX = 4096 }; /* A token file with more bytes is refused. */

enum edge_token_id { EDGE_COURIER, EDGE_PEOPLE, EDGE_BILLING, EDGE_BATCHES, EDGE_TOKENS };

struct edge_token {
    const char *section;
    /* This is the path of the token's file, or NULL if the configuration lacks `section`. */
    char *file;
    /* This is the token's SHA-256. Read it only through edge_token_cred. */
    struct proto_hash cred;
    _Atomic unsigned version; /* The version increases whenever the token is replaced. */
    bool file_is_bad;         /* The last read of the file has failed, and that was logged. */
};

/* Reads the token of each section that the configuration has. Returns 0, or a negative errno with
 * the cause in `error`. Call edge_tokens_close in either case. */
__attribute__((warn_unused_result)) int edge_tokens_read(struct edge_token all[EDGE_TOKENS],
                                                         struct base_conf *conf, char *error);
/* Reads the token files again, and updates the tokens in `all`. The paths come from `newest`, the
 * tokens of the latest configuration. If a file is missing or bad, the old token stays in use and a
 * warning is logged. */
void edge_tokens_renew(struct edge_token all[EDGE_TOKENS], const struct edge_token *newest);
void edge_tokens_close(struct edge_token all[EDGE_TOKENS]);

/* Returns the SHA-256 of the current token. Commands and queries carry this hash as their
 * credential, so never log it. */
struct proto_hash edge_token_cred(const struct edge_token *t);

#endif
