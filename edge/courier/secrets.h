/* SPDX-License-Identifier: Apache-2.0
 * The courier is the thread that delivers alerts and emails. These functions read its secrets from
 * files: the SMTP password, a secret for signing webhooks, and the vault key, which decrypts the
 * recipients' addresses that the ledger stores. The courier reads the files again before it uses
 * the secrets, so a changed secret takes effect without a signal or a restart.
 */
#ifndef HOLDFAST_EDGE_COURIER_SECRETS_H
#define HOLDFAST_EDGE_COURIER_SECRETS_H

#include "proto/base/typed.h"
#include "proto/secret/vault.h"

enum { COURIER_SECRET_FILE_MAX = 4096 };

struct courier_secrets {
    struct vault vault;
    char smtp_password[COURIER_SECRET_FILE_MAX + 1];
    /* The courier regularly posts a hash of the ledger's history, called a head, to the webhook
     * that the setting `heads_url` names. This secret signs those requests. */
    char heads[VAULT_SECRET_TEXT];
};

/* Each path is NULL if no file is configured for that secret. */
struct courier_secret_files {
    char *vault, *smtp_password, *heads;
};

/* A function of this type loads one secret from `path` into *s. On failure it returns false, leaves
 * *s unchanged, and writes the path and the cause to `why`. */
typedef bool courier_secret_reader(struct courier_secrets *s, const char *path,
                                   char why[VAULT_ERROR]);
courier_secret_reader courier_read_vault, courier_read_heads;
/* Loads the SMTP password. The password is the file's first non-blank line, including any spaces at
 * its ends. */
courier_secret_reader courier_read_password;

/* Reads all configured files again. If a file is bad, a warning is logged and the old secret
 * stays in use. */
void courier_secrets_renew(struct courier_secrets *s, const struct courier_secret_files *files);

#endif
