/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/ssh_edge.h"

#include "proto/base/file.h"
#include "proto/base/str.h"
#include "proto/net/revoked.h"
#include "tools/ctl/host/units.h"
#include "tools/ctl/setup/setup.h"

#include <stdlib.h>

#define CERTS CTL_CONF_SYSTEM_DIR "/certs"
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

static unsigned choose_number(const struct ssh_edge *e)
{
    if (e->machine.edge)
        return e->machine.edge;
    char *text = base_file_read(disk_path(NUMBERS, e->host).text, DISK_FILE_MAX, NULL);
    if (!text)
        return place_next_edge(e->local.place);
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
    e->number = choose_number(e);
    if (moved_to && e->machine.edge)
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

/* Each machine counts its edges by itself, so two edges can have one name. A renewed file has the
 * private key, and must go only to the edge that has this key already. */
static int compare_keys(struct ssh_edge *e)
{
    static const char hash_key[] =
        "key=$(sed -n '/BEGIN.*PRIVATE KEY/,/END/p' " CERTS "/\"$1\".pem); "
        "[ -n \"$key\" ]; echo \"$key\" | sha256sum";
    char own[CHILD_TAIL_MAX];
    const struct disk_path name = name_of(e);
    const char *const argv[] = {"sh", "-ec", hash_key, "sh", name.text, NULL};
    const int rv = ssh_run(&e->machine.ssh, "read its certificate",
                           &(struct ssh_script){hash_key, {name.text}, .as_root = true});
    if (rv != CTL_OK)
        return rv;
    e->has_our_key = child_run(argv, (struct child_user){0}, own) == 0 &&
                     base_starts_with(e->machine.ssh.output, own);
    if (e->has_our_key || e->machine.holds == PLACE_UNFINISHED)
        return CTL_OK;
    return ctl_fail(e->local.c, CTL_USAGE, "files",
                    "%s has %s, but this machine lacks that edge's key. To renew it, run this on "
                    "the machine that made it. If that machine is lost, remove the edge, and add "
                    "it again",
                    e->host, name.text);
}

/* The operator may have given the edge another certificate for its clients. That one stays. */
static int add_web_certificate(struct ssh_edge *e)
{
    static const char print[] = "cat " CERTS "/\"$1\" || true";
    uint8_t own[NET_KEY_ID_BYTES], other[NET_KEY_ID_BYTES];
    char why[256];
    struct ctl *c = e->local.c;
    const struct disk_path name = disk_format("edge-%u-web.crt", e->number);
    int rv = ssh_run(&e->machine.ssh, "read its certificate",
                     &(struct ssh_script){print, {name.text}, .as_root = true});
    if (rv != CTL_OK || !e->machine.ssh.output[0])
        return rv;
    rv = disk_write(c, SSH_LOCAL_OUT, name.text, e->machine.ssh.output, 0600);
    if (rv != CTL_OK)
        return rv;
    if (net_revoked_key_id(own, disk_path(CERTS, name.text).text, why) == 0 &&
        net_revoked_key_id(other, disk_path(SSH_LOCAL_OUT, name.text).text, why) == 0 &&
        memcmp(own, other, sizeof own) == 0)
        return disk_copy(c, CERTS, SSH_LOCAL_OUT, name.text);
    ssh_say(c, e->host, "%s has another key than this machine's copy, and is not renewed",
            name.text);
    return disk_remove(c, SSH_LOCAL_OUT, name.text);
}

/* An interrupted command may have renewed the files, so they are also sent if nothing is due. */
static int pack_certificates(struct ssh_edge *e)
{
    struct ctl *c = e->local.c;
    struct setup s = {.c = c, .a = e->local.a, .place = *e->local.place};
    yyjson_mut_val *result = NULL;
    const struct disk_path name = name_of(e);
    int rv = SETUP_CALL(&s, &result, "certs", "renew", "--name", name.text);
    if (rv == CTL_OK && yyjson_mut_arr_size(yyjson_mut_obj_get(result, "without_ca_key")) > 0)
        rv = ctl_fail(c, CTL_USAGE, "files", CERTS " lacks the key of a CA of %s", name.text);
    if (rv == CTL_OK)
        rv = ssh_local_begin_folders(&e->local);
    if (rv == CTL_OK)
        rv = add_web_certificate(e);
    if (rv == CTL_OK)
        rv = disk_copy(c, CERTS, SSH_LOCAL_OUT, disk_format("%s.pem", name.text).text);
    if (rv == CTL_OK)
        rv = ssh_local_pack(&e->local, ".", &e->machine.archive);
    if (rv == CTL_OK)
        rv = ssh_local_remove_folders(&e->local);
    return rv;
}

static int renew(struct ssh_edge *e)
{
    /* A file is replaced atomically, and keeps its owner and mode. */
    static const char install[] =
        "cd " CERTS "; for new in \"$1\"/*; do name=${new##*/}; "
        "[ -e $name ] && [ \"$(cat $name)\" != \"$(cat \"$new\")\" ] || continue; "
        "cp -p $name $name.next; cat \"$new\" >$name.next; sync $name.next; mv $name.next $name; "
        "changed=yes; done; systemctl try-reload-or-restart " UNITS_EDGE "; echo $changed";
    struct ctl *c = e->local.c;
    int rv = compare_keys(e);
    if (rv == CTL_OK)
        rv = pack_certificates(e);
    if (rv == CTL_OK)
        rv = ssh_run(&e->machine.ssh, "install the certificates",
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
    return compare_keys(e);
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
