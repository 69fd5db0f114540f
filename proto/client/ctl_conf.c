/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/client/ctl_conf.h"

#include "proto/base/terminal.h"
#include "proto/client/recall.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define SYSTEM_FILE CTL_CONF_SYSTEM_DIR "/ctl.conf"

bool ctl_conf_user_dir(char out[PATH_MAX])
{
    const char *state = getenv("XDG_STATE_HOME"), *home = getenv("HOME");
    if (state && state[0] == '/')
        return snprintf(out, PATH_MAX, "%s/holdfast", state) < PATH_MAX;
    return home && home[0] == '/' &&
           snprintf(out, PATH_MAX, "%s/.local/state/holdfast", home) < PATH_MAX;
}

/* own: memory for the result. A system's folder that cannot be entered counts as having the file. */
static const char *default_file(char own[PATH_MAX + 16])
{
    if (access("ctl.conf", F_OK) == 0)
        return "ctl.conf";
    const bool of_system = access(SYSTEM_FILE, F_OK) == 0 || errno == EACCES;
    if (!(of_system && geteuid() == 0) && ctl_conf_user_dir(own)) {
        memcpy(own + strlen(own), "/ctl.conf", sizeof "/ctl.conf");
        if (access(own, F_OK) == 0)
            return own;
    }
    return of_system ? SYSTEM_FILE : "ctl.conf";
}

static void find_file(const char *path, char out[PATH_MAX])
{
    struct stat st;
    char own[PATH_MAX + 16];
    if (!path)
        path = getenv("HOLDFAST_CTL_CONF");
    if (!path || !path[0])
        path = default_file(own);
    const bool folder = stat(path, &st) == 0 && S_ISDIR(st.st_mode);
    (void)snprintf(out, PATH_MAX, "%.*s%s", PATH_MAX - 16, path, folder ? "/ctl.conf" : "");
}

static int read_keys(struct ctl_conf *out, struct base_conf *file, char error[BASE_CONF_ERROR])
{
    int rv = base_conf_text(file, "web", "url", out->web_url, sizeof out->web_url, error);
    if (rv == 0)
        rv = base_conf_text(file, "web", "issuer", out->issuer, sizeof out->issuer, error);
    if (rv == 0)
        rv = base_conf_text(file, "operator", "org", out->org, sizeof out->org, error);
    if (rv == 0)
        rv = ledger_conf_read(&out->ledger, file, error);
    if (rv == 0)
        rv = base_conf_path_of(file, "operator", "token_file", false, &out->token_file, error);
    if (rv == 0)
        rv = base_conf_path_of(file, "operator", "vault", false, &out->vault_file, error);
    return rv;
}

int ctl_conf_load(struct ctl_conf *out, const char *path, enum ctl_conf_others others,
                  char error[BASE_CONF_ERROR])
{
    struct base_conf *file;
    *out = (struct ctl_conf){0};
    find_file(path, out->path);
    int rv = base_conf_load(&file, out->path, error);
    out->missing = rv == -ENOENT;
    if (out->missing && path == NULL) {
        (void)snprintf(error, BASE_CONF_ERROR,
                       BASE_NOT_SET_UP "\n%.*s does not exist. For another installation, give "
                                       "--config, or use holdfastctl with --url.",
                       BASE_CONF_ERROR / 2, out->path);
    } else if (rv == -EACCES) {
        const size_t n = strlen(error);
        (void)snprintf(error + n, BASE_CONF_ERROR - n, ". Use sudo");
    }
    if (rv != 0)
        return rv;
    rv = read_keys(out, file, error);
    if (rv == 0 && others == CTL_CONF_REFUSE_OTHERS)
        rv = base_conf_done(file, error);
    base_conf_free(file);
    struct ledger_conf *ledger = &out->ledger;
    if (rv == 0)
        ledger->recall = recall_for_tool(ledger->gossip, &ledger->cluster, ledger->cluster_file);
    return rv;
}

void ctl_conf_close(struct ctl_conf *c)
{
    recall_save(c->ledger.recall);
    recall_free(c->ledger.recall);
    c->ledger.recall = NULL;
    ledger_conf_close(&c->ledger);
    free(c->token_file);
    free(c->vault_file);
    c->token_file = c->vault_file = NULL;
}
