/* SPDX-License-Identifier: Apache-2.0
 * What the steps of `holdfastctl setup` share. cmd_setup.c has their order.
 *
 * A setup can be killed at any point. Its files appear together (place.h), and one of them is the
 * record: a JSON object with the answers that the ledger is yet to get. Each later step looks
 * whether its work is there, and does what is missing. After the last step the record is renamed.
 * From then on, no step changes files or ledger.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_SETUP_H
#define HOLDFAST_TOOLS_CTL_SETUP_SETUP_H

#include "tools/ctl/init.h"
#include "tools/ctl/setup/keeper.h"
#include "tools/ctl/setup/providers.h"
#include "tools/ctl/setup/reach.h"

#define SETUP_KEY_FILE "setup.key" /* has the first key until it was shown */
enum { SETUP_HOSTS_MAX = 16 };

struct setup {
    struct ctl *c;
    const struct args *a;
    struct place place;
    enum place_holds found; /* when this run began */
    int lock;
    bool systemd; /* it runs the programs */
    struct keeper keeper;
    /* of a new installation */
    struct providers providers;
    struct init_plan plan;
    char listen[REACH_HOST_MAX];
    char host[SETUP_HOSTS_MAX][REACH_HOST_MAX]; /* how clients call it; the first is printed */
    unsigned n_hosts;
    bool forwarded; /* clients come through the loopback of a container's host */
    /* Members: org (its UUID), name, budget, owner, timer; of a local server: models, input, output; of a
     * machine that joins: node; flags, as they were given; has_data, once the node has had them. */
    yyjson_mut_val *record;
    char key[PROTO_KEY_TEXT_LEN + 1]; /* "": this run shows none */
};

typedef int setup_step(struct setup *s);

/* "": the object has no such text. */
static inline const char *setup_text(yyjson_mut_val *object, const char *key)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_obj_get(object, key));
    return text ? text : "";
}

/* Returns whether this machine joins the cluster of another. */
static inline bool setup_joins(const struct setup *s)
{
    return setup_text(s->record, "node")[0] != '\0';
}

static inline bool setup_web_has_tls(const struct setup *s)
{
    return !reach_is_loopback(s->listen) && !s->forwarded;
}

/* ---- answers.c ---- */
/* Reads flags and environment, asks, and checks. It writes nothing. */
setup_step setup_read_answers;

/* ---- files.c ---- */
setup_step setup_write_files, setup_place_files, setup_make_data;

/* ---- record.c ---- */
setup_step setup_mark_done;
/* Reads the record in that folder into c->doc; an empty object if there is none. */
int setup_read_record(struct ctl *c, const char *dir, yyjson_mut_val **record);
int setup_write_record(struct ctl *c, const char *dir, yyjson_mut_val *record);

/* ---- join.c: a machine that joins the cluster of another ---- */
setup_step setup_read_join, setup_add_node;
/* Fails if --join is given where another node is set up. */
setup_step setup_check_join;
/* Makes the data directory of a node that joins. */
setup_step setup_make_joining_data;
/* Puts the files of --join into the draft. */
int setup_copy_join(struct setup *s, const char *draft);

/* ---- contents.c: what the ledger gets ---- */
/* Runs another command of holdfastctl with the ctl.conf in `dir`; `words` ends with NULL. *out: its answer,
 * unless out is NULL. */
int setup_call_at(struct setup *s, const char *dir, yyjson_mut_val **out, const char *const *words);
#define SETUP_CALL(s, out, ...)                                                                    \
    setup_call_at(s, (s)->place.dir, out, (const char *const[]){__VA_ARGS__, NULL})
setup_step setup_load_prices, setup_make_services, setup_make_org, setup_make_budget,
    setup_make_key, setup_invite_owner;

/* ---- stands.c: what the configuration says ---- */
struct setup_stands {
    struct disk_path url;     /* of the API, as clients call it; "": there is no edge */
    struct disk_path own_url; /* as this machine reaches it */
    bool own_ca;              /* clients must trust certs/web-ca.crt */
    bool any_address;         /* the edge listens on all, and url names loopback */
    bool forwarded;           /* a container's host must publish its ports on loopback only */
    bool has[PROVIDERS];
    yyjson_mut_val *providers; /* name and base_url of each */
};
int setup_read_stands(struct setup *s, struct setup_stands *out);

/* ---- unapplied.c ---- */
/* The flags of this run, for the record. */
yyjson_mut_val *setup_flags(struct setup *s);
/* Lists in c->out what was given and not applied, each with the way to change it. */
void setup_list_unapplied(struct setup *s);

/* ---- report.c ---- */
setup_step setup_report;

#endif
