/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/ssh_edge.h"

#include "proto/base/file.h"
#include "proto/base/str.h"
#include "proto/net/revoked.h"
#include "tools/certs/names.h"
#include "tools/certs/renew.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/machine_certs.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

#define CERTS CTL_CONF_SYSTEM_DIR "/certs"
#define PEM_LINES "/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/" /* An address range for sed. */
/* This folder has a file for each host that is yet to get its folder, with the edge's number. */
#define NUMBERS SSH_LOCAL_STATE "/edges"

static struct disk_path name_of(const struct ssh_edge *e)
{
    return disk_format("edge-%u", e->number);
}

static const char *client_address(const struct cluster_node *node)
{
    if (node->announced_client[0])
        return node->announced_client;
    return node->client;
}

/* Another node that is down does not keep an edge out. */
static int check_ports(struct ssh_edge *e, enum ssh_port wanted)
{
    const struct cluster_conf *cluster = &e->local.cluster;
    int rv = ssh_machine_check_port(e->local.c, &e->machine, e->own_address.text, wanted);
    for (unsigned i = 0; rv == CTL_OK && i < cluster->n_nodes; i++) {
        const char *address = client_address(&cluster->nodes[i]);
        if (cluster->nodes[i].id != e->own_node && reach_is_open(address))
            rv = ssh_machine_check_port(e->local.c, &e->machine, address, SSH_PORT_OPEN);
    }
    return rv;
}

static unsigned earlier_number(const struct ssh_edge *e)
{
    if (e->machine.edge)
        return e->machine.edge;
    char *text = base_file_read(disk_path(NUMBERS, e->host).text, DISK_FILE_MAX, NULL);
    if (!text)
        return 0;
    const unsigned number = (unsigned)strtoul(text, NULL, 10);
    free(text);
    return number;
}

int ssh_edge_check(struct ssh_edge *e, const char *moved_to)
{
    const struct cluster_node *own = cluster_conf_node(&e->local.cluster, e->own_node);
    if (!own)
        return ctl_fail(e->local.c, CTL_USAGE, "config",
                        "node %u has left the cluster: run this on another machine", e->own_node);
    /* Until its restart, a moved node still announces its old address. */
    e->own_address = disk_format("%s", moved_to ? moved_to : own->client);
    const int rv = ssh_machine_open(&e->machine, &e->local, e->host, 0);
    if (rv != CTL_OK)
        return rv;
    e->number = earlier_number(e);
    if (moved_to && e->machine.edge && !e->machine.missed_restore)
        return ctl_fail(e->local.c, CTL_USAGE, "usage",
                        "%s has %s already, which would lose its node: leave out --node-host",
                        e->host, name_of(e).text);
    return check_ports(e, SSH_PORT_NOT_BLOCKED);
}

int ssh_edge_pack(struct ssh_edge *e)
{
    int rv = disk_folders(e->local.c, NUMBERS);
    if (rv == CTL_OK)
        rv = disk_write(e->local.c, NUMBERS, e->host, disk_format("%u\n", e->number).text, 0600);
    if (rv == CTL_OK)
        rv = ssh_local_pack(&e->local, name_of(e).text, &e->machine.archive);
    if (rv == CTL_OK)
        rv = ssh_local_remove_folders(&e->local);
    return rv;
}

/* ---- renewing ---- */

/* Copies the certificate in one of the edge's files to SSH_LOCAL_OUT. A renewal needs no private
 * key, so the key stays on the edge. The copy of a missing file is empty. */
static int fetch_certificate(struct ssh_edge *e, const char *file)
{
    static const char print[] = "sed -n '" PEM_LINES "p' " CERTS "/\"$1\" || true";
    int rv = ssh_run(&e->machine.ssh, "read its certificate",
                     &(struct ssh_script){print, {file}, .as_root = true});
    if (rv == CTL_OK)
        rv = disk_folders(e->local.c, SSH_LOCAL_OUT);
    if (rv == CTL_OK)
        rv = disk_write(e->local.c, SSH_LOCAL_OUT, file, e->machine.ssh.output, 0600);
    return rv;
}

/* The edge chooses what it sends, and must not get the certificate of a node or a person renewed. */
static bool is_issued_to_edge(const struct ssh_edge *e, const char *path, const char *role)
{
    return certs_has_name(path, disk_format("edge-%u.%s.holdfast", e->number, role).text) &&
           certs_is_issued_by(CERTS, path);
}

static int fetch_ledger_certificate(struct ssh_edge *e)
{
    char why[256];
    struct proto_hash key;
    const struct disk_path file = disk_format("edge-%u.pem", e->number);
    const struct disk_path path = disk_path(SSH_LOCAL_OUT, file.text);
    const int rv = fetch_certificate(e, file.text);
    if (rv != CTL_OK)
        return rv;
    if (!is_issued_to_edge(e, path.text, "edge") || net_revoked_key_id(key.b, path.text, why) != 0)
        return ctl_fail(e->local.c, CTL_USAGE, "files",
                        "%s: %s is missing, or this cluster's CA did not issue it to that edge. "
                        "Remove the edge, and add it again",
                        e->host, file.text);
    (void)proto_hash_print(&key, e->key_id);
    return CTL_OK;
}

/* A revoked edge may be compromised, so it must not get a new certificate for the public name. */
static int check_not_revoked(struct ssh_edge *e)
{
    struct certs_error why;
    struct certs_keys keys;
    if (certs_keys_find(CERTS, e->key_id, &keys, &why) != 0)
        return ctl_fail(e->local.c, CTL_USAGE, "files", "%s", why.text);
    if (!machine_certs_is_revoked(CERTS, &keys))
        return CTL_OK;
    return ctl_fail(e->local.c, CTL_USAGE, "files",
                    "%s: %s is revoked, so nothing was renewed. Remove the edge, and add it again",
                    e->host, name_of(e).text);
}

/* Renews a fetched certificate, and also this machine's own copy if it has one. */
static int renew_file(struct ssh_edge *e, const char *file, size_t n_hosts)
{
    struct certs_error why;
    const int rc = certs_renew_with_hosts(CERTS, disk_path(SSH_LOCAL_OUT, file).text,
                                          e->public_hosts, n_hosts, &why);
    if (rc < 0)
        return ctl_fail(e->local.c, CTL_USAGE, "files", "%s", why.text);
    if (rc == CERTS_NO_CA)
        return ctl_fail(e->local.c, CTL_USAGE, "files", CERTS " does not contain the CA key for %s",
                        file);
    if (disk_has(CERTS, file) && certs_renew_with_hosts(CERTS, disk_path(CERTS, file).text,
                                                        e->public_hosts, n_hosts, &why) < 0)
        ssh_say(e->local.c, SSH_LOCAL_NAME, "%s", why.text);
    if (rc == CERTS_NOT_DUE)
        return disk_remove(e->local.c, SSH_LOCAL_OUT, file);
    return CTL_OK;
}

/* The edge may have no TLS, or a certificate that the operator has installed. */
static int renew_web_certificate(struct ssh_edge *e)
{
    const struct disk_path file = disk_format("edge-%u-web.crt", e->number);
    const int rv = fetch_certificate(e, file.text);
    if (rv != CTL_OK)
        return rv;
    if (is_issued_to_edge(e, disk_path(SSH_LOCAL_OUT, file.text).text, "web"))
        return renew_file(e, file.text, e->n_public);
    if (strstr(e->machine.ssh.output, "CERTIFICATE") != NULL)
        ssh_say(e->local.c, e->host, "%s was not issued by add-edge, and is not renewed",
                file.text);
    return disk_remove(e->local.c, SSH_LOCAL_OUT, file.text);
}

static int pack_changes(struct ssh_edge *e)
{
    int rv = fetch_ledger_certificate(e);
    if (rv == CTL_OK)
        rv = check_not_revoked(e);
    if (rv == CTL_OK)
        rv = renew_file(e, disk_format("edge-%u.pem", e->number).text, 0);
    if (rv == CTL_OK)
        rv = renew_web_certificate(e);
    if (rv == CTL_OK && e->machine.missed_restore)
        rv = disk_copy(e->local.c, e->local.place->dir, SSH_LOCAL_OUT, "cluster.conf");
    if (rv == CTL_OK)
        rv = ssh_local_pack(&e->local, ".", &e->machine.archive);
    return rv;
}

static int renew(struct ssh_edge *e)
{
    /* A file is replaced atomically, and keeps its owner, its mode and its private key. */
    static const char install[] =
        "cd " CTL_CONF_SYSTEM_DIR "; action=try-reload-or-restart; "
        "for new in \"$1\"/*; do [ -e \"$new\" ] || continue; file=${new##*/}; "
        "if [ $file = cluster.conf ]; then drop=d; " UNITS_CAN_HAND_OVER " || action=try-restart; "
        "else file=certs/$file; drop='" PEM_LINES "d'; renewed=yes; fi; "
        "cp -p $file $file.next; { cat \"$new\"; sed \"$drop\" $file; } >$file.next; "
        "sync $file.next; mv $file.next $file; done; "
        "systemctl $action " UNITS_EDGE "; echo $renewed";
    struct ctl *c = e->local.c;
    int rv = pack_changes(e);
    if (rv != CTL_OK)
        return rv;
    if (e->machine.missed_restore)
        ssh_say(c, e->host, "giving %s the restored cluster.conf", name_of(e).text);
    rv = ssh_run(&e->machine.ssh, "update the edge",
                 &(struct ssh_script){install, .as_root = true, .archive = e->machine.archive});
    if (rv != CTL_OK)
        return rv;
    const bool renewed = base_starts_with(e->machine.ssh.output, "yes");
    ssh_say(c, e->host, "%s keeps its settings, and its certificates %s", name_of(e).text,
            renewed ? "are renewed" : "need no renewal yet");
    out_bool(c, c->out, "renewed", renewed);
    return CTL_OK;
}

/* ---- joining ---- */

static int join(struct ssh_edge *e)
{
    ssh_say(e->local.c, e->host, "joining as %s", name_of(e).text);
    const int rv = ssh_machine_join(&e->machine, false);
    if (rv != CTL_OK || e->machine.holds == PLACE_NOTHING)
        return rv;
    return fetch_ledger_certificate(e);
}

/* On that machine, `status` presents the edge's certificate. */
static int await_edge(struct ssh_edge *e)
{
    static const char script[] = SSH_MACHINE_PATH
        "fail() { echo \"$1\" >&2; exit 1; }; "
        "systemctl -q is-active " UNITS_EDGE " || fail '" UNITS_EDGE " does not run'; "
        "holdfastctl status --config " CTL_CONF_SYSTEM_DIR " --wait \"$1\" || "
        "fail 'the ledger does not answer the edge: see holdfastctl status on a node'";
    const struct disk_path seconds = disk_format("%d", SSH_WELL_S);
    return ssh_run(&e->machine.ssh, "serve calls",
                   &(struct ssh_script){script, {seconds.text}, .as_root = true});
}

int ssh_edge_finish(struct ssh_edge *e)
{
    struct ctl *c = e->local.c;
    int rv = ssh_local_restart(&e->local, e->own_address.text);
    if (rv == CTL_OK)
        rv = check_ports(e, SSH_PORT_OPEN);
    if (rv != CTL_OK)
        return rv;
    ssh_say(c, e->host, "reaches the port of each running node");
    rv = e->machine.holds == PLACE_INSTALLED ? renew(e) : join(e);
    const int removed = disk_remove(c, SSH_LOCAL_STATE, "out");
    if (rv == CTL_OK)
        rv = removed;
    if (rv == CTL_OK)
        rv = disk_remove(c, NUMBERS, e->host);
    if (rv == CTL_OK)
        rv = await_edge(e);
    if (rv == CTL_OK)
        ssh_say(c, e->host, "%s is in the cluster, and accepts all its keys", name_of(e).text);
    return rv;
}

void ssh_edge_close(struct ssh_edge *e)
{
    ssh_machine_close(&e->machine);
    ssh_local_close(&e->local);
}
