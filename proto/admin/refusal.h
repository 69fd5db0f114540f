/* SPDX-License-Identifier: Apache-2.0
 * Builds the error message for a command or a query that the ledger has refused.
 *
 * Some error codes have several possible causes. The ledger cannot add the cause to a command's
 * result, because that would change the hash of the ledger's history. So the caller finds the cause
 * with an extra query:
 *   1. Call admin_cause_query() to learn which query to send.
 *   2. Send that query, and pass each row of its answer to admin_cause_row().
 *   3. Call admin_refusal() or admin_query_refusal() to get the message.
 * If the caller skips the extra query, the message lists all possible causes.
 */
#ifndef HOLDFAST_PROTO_ADMIN_REFUSAL_H
#define HOLDFAST_PROTO_ADMIN_REFUSAL_H

#include "proto/admin/admin.h"
#include "proto/message/bounds.h"

/* These facts help to explain a refusal. A zeroed struct means that none are known. */
struct admin_cause {
    /* The fields from `role` to `org` describe the sender of the refused request. They come from
     * the query `whoami`. */
    /* `role` is the sender's role. `gives` is the highest role that the sender may assign to a
     * user, or 0 for none. */
    uint8_t role, gives;
    /* `rights` has the sender's permissions (enum proto_right). `member` is the sender's id as a
     * member of the org, or 0 if the credential belongs to no member. */
    uint32_t rights, member;
    uint32_t team;   /* The sender's team, or 0. */
    bool invitation; /* The sender's credential is an invitation link. */
    bool blocked;    /* The member who owns the credential is blocked. */
    struct proto_uuid org;
    /* `stop` says why the credential has stopped working (enum proto_key_stop). When the ledger
     * refuses a query, it sends this reason in the answer's field `next`. */
    uint64_t stop;
    /* This is the dashboard's URL, or NULL if it is unknown. */
    const char *web_url;
    /* The remaining fields describe the org's budgets. Deleted budgets are left out. */
    uint32_t budgets; /* `budgets` counts the budgets, except those of revoked API keys. */
    /* If the refused command sets a budget, `of_subject` counts the other budgets for the same
     * target, such as the same team. */
    uint32_t of_subject;
    uint32_t n_models;
    /* A budget can redirect (downgrade) calls to a cheaper model. `models` lists the cheaper models
     * that the org's budgets name. */
    char models[CORE_DOWNGRADES_MAX][PROTO_NAME_MAX + 1];
};

/* Returns the query (PROTO_QUERY_*) that reveals the cause of the error `code`, or 0 if no query is
 * needed. `command` is the refused command, or NULL if the refused request was a query. */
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
