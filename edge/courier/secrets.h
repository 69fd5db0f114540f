/* SPDX-License-Identifier: Apache-2.0
 * The courier's secrets, and their files. The courier reads the files again before it uses them, so
 * a new vault or password needs neither a signal nor a restart.
 */
#ifndef HOLDFAST_EDGE_COURIER_SECRETS_H
#define HOLDFAST_EDGE_COURIER_SECRETS_H

#include "proto/base/typed.h"
#include "proto/vault.h"

enum { COURIER_SECRET_FILE_MAX = 4096 };

struct courier_secrets {
    struct vault vault;
    char smtp_password[COURIER_SECRET_FILE_MAX + 1];
    char heads[VAULT_SECRET_TEXT]; /* signs the posts of heads */
};

/* NULL: that secret has no file. */
struct courier_secret_files {
    char *vault, *smtp_password, *heads;
};

/* Each reads one file. false: *s is as before, and `why` has the file's name and the cause. */
typedef bool courier_secret_reader(struct courier_secrets *s, const char *path,
                                   char why[VAULT_ERROR]);
courier_secret_reader courier_read_vault, courier_read_heads;
/* The password is the first line that is not blank, whole. */
courier_secret_reader courier_read_password;

/* Reads all files. One that is bad is logged, and its secret stays as it was. */
void courier_secrets_renew(struct courier_secrets *s, const struct courier_secret_files *files);

#endif
