/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl expose` opens the API and the dashboard of an installation to other machines.
 * cmd_expose.c makes and checks the whole plan before it changes a file. The flags describe the
 * result, and not a change, so the command can be repeated.
 */
#ifndef HOLDFAST_TOOLS_CTL_EXPOSE_EXPOSE_H
#define HOLDFAST_TOOLS_CTL_EXPOSE_EXPOSE_H

#include "tools/ctl/host/own_edge.h"
#include "tools/ctl/setup/setup.h"

#define EXPOSE_NGINX_FILE "nginx.conf"
#define EXPOSE_DRAFT ".edge-draft.conf"

enum expose_mode { EXPOSE_OFF, EXPOSE_TLS, EXPOSE_PROXY };

struct expose {
    struct ctl *c;
    const struct args *a;
    struct place place;
    yyjson_mut_val *record; /* The record of the setup. */
    struct own_edge before;
    /* The remaining fields are the plan. */
    enum expose_mode mode;
    bool in_container;
    bool has_web; /* An added edge has no dashboard. */
    const char *listen;
    uint16_t api_port, web_port;
    struct disk_path url, api_url;
    const char *trusted_proxies; /* NULL if the flags name none. */
    char more_hosts[INIT_LIST_TEXT];
    const char *host[SETUP_HOSTS_MAX + 2]; /* The names that the certificate needs. */
    size_t n_hosts;
    char *cert_pem, *key_pem;   /* The operator's certificate, or NULL. */
    struct disk_path cert, key; /* For edge.conf. Both are "" without TLS. */
};

/* plan.c: fills the plan from the flags. */
int expose_plan(struct expose *e);
/* certificate.c: checks and reads --cert and --key, which may need root's rights. */
int expose_read_certificate(struct expose *e);
/* Copies the operator's certificate, or issues one. Sets `cert` and `key`. */
int expose_write_certificate(struct expose *e);
/* nginx.c: writes EXPOSE_NGINX_FILE. */
int expose_write_nginx(const struct expose *e);

/* ---- cmd_expose.c, for all commands that change edge.conf ---- */
/* Finds and locks the installation, and reads the record of its setup. It takes the rights of the
 * files' owner, so call rights_restore() afterwards. */
int expose_open_place(struct ctl *c, const char *dir, struct place *place, yyjson_mut_val **record);
/* Returns whether edge.conf names variables, which only the edge's service may have. */
bool expose_uses_variables(const struct place *place);
/* Returns whether other machines have nodes, too. */
bool expose_has_grown(const struct place *place, yyjson_mut_val *record);
/* Fails unless the edge accepts the file EXPOSE_DRAFT. */
int expose_check_draft(struct ctl *c, const struct place *place);
/* Applies changed files to the edge of a setup, and waits for it. *done is false if none runs. */
int expose_restart_edge(struct ctl *c, const struct place *place, bool *done);

extern const struct args_command cmd_expose;

#endif
