/* SPDX-License-Identifier: Apache-2.0
 * ctl.conf, which `holdfastctl init` writes. Every tool reads it here, so all accept the same keys.
 *
 *   [ledger]                      see cluster_conf.h
 *   [operator]
 *   token_file = operator.token
 *   vault = vault.key             seals the addresses of alerts
 *   [web]
 *   url = https://HOST:PORT       of the dashboard
 *
 * The files of [operator] are not opened here: a tool that does not need them runs without them.
 */
#ifndef HOLDFAST_PROTO_CLIENT_CTL_CONF_H
#define HOLDFAST_PROTO_CLIENT_CTL_CONF_H

#include "proto/client/cluster_conf.h"

#include <limits.h>

struct ctl_conf {
    char path[PATH_MAX]; /* of the file that was read */
    struct ledger_conf ledger;
    char *token_file, *vault_file; /* NULL: the file names none */
    char web_url[256];             /* "": the file names none */
};

/* What happens to a key that ctl.conf does not have. */
enum ctl_conf_others { CTL_CONF_REFUSE_OTHERS, CTL_CONF_IGNORE_OTHERS };

/* path: the file or its folder; NULL: $HOLDFAST_CTL_CONF, else ./ctl.conf. Returns 0 or a negative
 * code. Close *out in either case. */
__attribute__((warn_unused_result)) int ctl_conf_load(struct ctl_conf *out, const char *path,
                                                      enum ctl_conf_others others,
                                                      char error[BASE_CONF_ERROR]);
void ctl_conf_close(struct ctl_conf *c);

#endif
