/* SPDX-License-Identifier: Apache-2.0
 * ctl.conf, which `holdfastctl init` and `setup` write. Every tool reads it here, so all accept the same keys.
 *
 *   [ledger]                      see cluster_conf.h
 *   [operator]
 *   token_file = operator.token
 *   vault = vault.key             seals the addresses of alerts
 *   org = NAME|UUID               of commands that name none
 *   [web]
 *   url = https://HOST:PORT       of the dashboard
 *
 * The files of [operator] are not opened here: a tool that does not need them runs without them.
 */
#ifndef HOLDFAST_PROTO_CLIENT_CTL_CONF_H
#define HOLDFAST_PROTO_CLIENT_CTL_CONF_H

#include "proto/client/cluster_conf.h"

#include <limits.h>

#define CTL_CONF_SYSTEM_DIR "/etc/holdfast"

struct ctl_conf {
    char path[PATH_MAX]; /* of the file that was read */
    bool missing;        /* there is no such file */
    struct ledger_conf ledger;
    char *token_file, *vault_file; /* NULL: the file names none */
    char web_url[256];             /* "": the file names none */
    char org[PROTO_NAME_MAX + 1];  /* "": the file names none */
};

/* What happens to a key that ctl.conf does not have. */
enum ctl_conf_others { CTL_CONF_REFUSE_OTHERS, CTL_CONF_IGNORE_OTHERS };

/* path: the file or its folder; NULL: $HOLDFAST_CTL_CONF, else ./ctl.conf, else that of a setup:
 * the user's own, then the system's. Root takes the system's first. Returns 0 or a negative
 * code. Close *out in either case. */
__attribute__((warn_unused_result)) int ctl_conf_load(struct ctl_conf *out, const char *path,
                                                      enum ctl_conf_others others,
                                                      char error[BASE_CONF_ERROR]);
void ctl_conf_close(struct ctl_conf *c);
/* The folder of a setup without root: $XDG_STATE_HOME/holdfast, or ~/.local/state/holdfast.
 * false: there is no home. */
bool ctl_conf_user_dir(char out[PATH_MAX]);

#endif
