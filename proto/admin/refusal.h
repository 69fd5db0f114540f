/* SPDX-License-Identifier: Apache-2.0
 * Explains in words why the ledger refused a command or a query.
 *
 * Some error codes have several causes. The ledger cannot add details to a result, because results
 * are part of its hash chain. So admin_cause_query() names a query whose rows tell
 * the causes apart. The caller sends that query, and passes each row to admin_cause_row(). Without
 * the rows, the message lists all possible causes.
 */
#ifndef HOLDFAST_PROTO_ADMIN_REFUSAL_H
#define HOLDFAST_PROTO_ADMIN_REFUSAL_H

#include "proto/admin/admin.h"
#include "proto/bounds.h"

/* These facts help to explain a refusal. A zeroed struct means that none are known. */
struct admin_cause {
    /* The fields from `role` to `org` describe the sender of the refused request. They come from
     * the query `whoami`. */
    uint8_t role, gives;
    uint32_t rights, member;
    bool invitation; /* The caller's credential is an invitation link. */
    bool blocked;    /* The member who owns the credential is blocked. */
    struct proto_uuid org;
    /* `stop` says why the credential has stopped working (enum proto_key_stop). It comes from the
     * field `next` of the refused query's answer. */
    uint64_t stop;
    /* This is the dashboard's URL, or NULL if it is unknown. */
    const char *web_url;
    /* The remaining fields describe the org's budgets. Deleted budgets are left out. */
    uint32_t budgets;    /* This count leaves out the budgets of revoked keys. */
    uint32_t of_revoked; /* This many budgets belong to revoked keys. */
    uint32_t of_subject; /* This many budgets have the same subject as the command. */
    uint32_t n_models;
    /* The budgets downgrade calls to these cheaper models. */
    char models[CORE_DOWNGRADES_MAX][PROTO_NAME_MAX + 1];
};

/* Returns the PROTO_QUERY_* that tells the causes of `code` apart, or 0 if none is needed.
 * `command` is NULL if a query was refused. */
uint8_t admin_cause_query(const struct proto_command *command, unsigned code);
void admin_cause_row(struct admin_cause *cause, const struct proto_command *command, unsigned query,
                     const union admin_row *row);

/* Writes to `why` the message for a refused command. `dashes` is put before each field name in the
 * message: pass "--" for a command line, and "" otherwise. */
void admin_refusal(const struct proto_command *command, const struct proto_result *result,
                   const struct admin_cause *cause, const char *dashes, char why[ADMIN_WHY_MAX]);
/* Works like admin_refusal(), but for a refused query. */
void admin_query_refusal(const struct proto_query *query, unsigned code,
                         const struct admin_cause *cause, const char *dashes,
                         char why[ADMIN_WHY_MAX]);

#endif
