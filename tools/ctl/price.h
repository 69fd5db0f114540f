/* SPDX-License-Identifier: Apache-2.0
 * What the commands under `holdfastctl price` share. Functions that return int give an enum
 * ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_PRICE_H
#define HOLDFAST_TOOLS_CTL_PRICE_H

#include "proto/admin/price.h"
#include "proto/bounds.h"
#include "tools/ctl/ctl.h"
#include "tools/prices/edit.h"

enum {
    PRICE_NOTE_MAX = 4096, /* bytes of a warning or a notice */
    PRICE_LABEL_MAX = 64,
    PRICE_URL_SHOWN = 256,
    PRICE_DOWNLOAD_MS = 120000,
    PRICE_HAND_ROWS_MAX = 200, /* an edit of more rows is a catalogue */
    PRICE_USE_DAYS = 30,
    PRICE_OLD_DAYS = 60,      /* older built-in prices get a hint */
    PRICE_PATIENCE_MS = 3000, /* for answers that a command can do without */
};

/* How the sources of versions begin. They are stored, so they must not change. */
#define PRICE_BUILT_IN "built-in prices of " /* and the date */
#define PRICE_UPDATE "update from "          /* and the address */
#define PRICE_ROLLBACK "rollback to "        /* and the version */

#define PRICE_DRY_RUN "dry-run", .help = "show what would change, and change nothing"
#define PRICE_YES "yes", .help = "do not ask on a terminal before models lose their price"

/* Takes back the error of a step that the command can do without. */
static inline void price_forgive(struct ctl *c)
{
    c->code[0] = c->error[0] = '\0';
    c->detail.n = 0;
}

/* ---- price_ledger.c: versions in the ledger ---- */
int price_active(struct ctl *c, uint32_t *version);
/* Reads the rows into *out, which is empty. The caller closes it in any case. */
int price_read_active(struct ctl *c, uint32_t *version, struct prices *out);
int price_read_version(struct ctl *c, uint32_t version, struct prices *out);
/* Sends all rows. unique: the source gets a tag, so that the ledger tells this sender from any
 * other. Without it the rows are read back. price_conflict(): somebody else was in between. */
int price_send(struct ctl *c, const struct prices *p, uint32_t version, const char *source,
               bool unique, struct ctl_reply *reply);
bool price_conflict(const struct ctl *c);
struct proto_str price_without_tag(struct proto_str source);
/* Fails with the error of a function of edit.h, if there is one. */
int price_edited(struct ctl *c, int error);

/* ---- price_use.c: which models are in use ---- */
struct price_use {
    void *names; /* a tree of tsearch() */
    bool whole;  /* false: some orgs could not be read */
};
/* Models that any org has called in the last PRICE_USE_DAYS, or that its budgets downgrade to. */
void price_use_read(struct ctl *c, struct price_use *use);
bool price_in_use(const struct price_use *use, const char *model);
void price_use_close(struct price_use *use);

/* ---- price_change.c: the steps of every change ---- */
enum price_kind {
    PRICE_EDIT,    /* changes some rows of the active version */
    PRICE_REPLACE, /* the rows of a file */
    PRICE_RESTORE, /* the rows of an earlier version */
};

struct price_change {
    enum price_kind kind;
    /* Makes `next`. For PRICE_EDIT that begins as a copy of `old`, else empty. It is called again
     * if somebody else changes prices at the same time. */
    int (*make)(struct ctl *c, struct price_change *change);
    /* Adds warnings and notices. May be NULL. */
    void (*advise)(struct ctl *c, const struct price_change *change);
    void *ctx;
    bool works_alone; /* --dry-run needs no ledger */
    bool confirms;    /* it shows the changes first, and needs a yes or --yes */
    char source[PROTO_NAME_MAX + 16];
    /* Set by price_change(). */
    bool dry_run, yes;
    uint32_t active;
    struct prices old, next;
    struct price_use use;
};
/* a: has the option --dry-run, and --yes if it can ask. */
int price_change(struct ctl *c, const struct args *a, struct price_change *change);

/* ---- price_built_in.c ---- */
/* Opens the built-in table, and names the version that it makes. */
int price_built_in_open(struct ctl *c, struct prices *table, struct price_change *change);
/* Puts the date of built-in prices into c->out, if the active version has them. rows: that version,
 * as the admin API has it. */
void price_built_in_tell(struct ctl *c, yyjson_mut_val *rows);
/* Prints a notice if the date of built-in prices is long ago. */
void price_built_in_age(struct ctl *c, const char *date);

/* ---- price_history.c ---- */
struct price_version {
    uint32_t number, rows;
    int64_t time_us;
    bool whole; /* of an import without --merge */
    char source[PROTO_REASON_MAX + 1];
};
struct price_history {
    struct price_version *versions; /* the latest first */
    uint32_t n;
};
/* Needs the operator's token. *h is empty. The caller closes it in any case. */
int price_history_read(struct ctl *c, struct price_history *h);
void price_history_close(struct price_history *h);
/* The date of the built-in prices, if no catalogue has come after them; else NULL. */
const char *price_history_built_in(const struct price_history *h);
/* Names an edit by its --source. The verb stands before a text that would read as the source of
 * another command: else the next update would not keep these prices. */
void price_name_by_hand(struct price_change *change, const char *verb, const char *source);
/* Adds to *out the active rows that are as `price set` or a small `--merge` has made them. */
int price_by_hand(struct ctl *c, const struct prices *active, struct prices *out);

/* ---- price_download.c ---- */
/* authority: a file of certificates; NULL: the system's. shown: gets the address without its
 * secrets. *out is empty, and has a row on success. The caller closes it in any case. */
int price_download(struct ctl *c, const char *address, const char *authority, struct prices *out,
                   char shown[PRICE_URL_SHOWN]);

/* ---- price_diff.c: what a change does, for people and for scripts ---- */
struct price_counts {
    uint32_t added, changed, dropped, dropped_in_use;
};
struct price_counts price_count(const struct price_change *change);
/* Adds the differences to c->out. Without --json it prints the list. */
void price_tell(struct ctl *c, const struct price_change *change);
/* "input, priority, above 200000" */
const char *price_label(const struct proto_point *at, char label[PRICE_LABEL_MAX]);
/* Dollars for a million, or for one piece. */
const char *price_dollars(unsigned unit, int64_t price, char text[ADMIN_PRICE_TEXT_MAX]);

/* ---- price_notes.c ---- */
/* Both print a line on stderr. With --json the text is also in `warnings` or in `notices`. */
void price_warn(struct ctl *c, const char *format, ...) __attribute__((format(printf, 2, 3)));
void price_notice(struct ctl *c, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Adds the nth name, from 0, to a list that shows at most `most`. */
void price_add_name(struct proto_text *list, const char *name, uint32_t nth, uint32_t most);
/* The date in UTC. */
void price_today(char date[PRICES_AT_MAX]);
/* "requests", for a unit that is priced by the piece; NULL: it is priced by the million. */
const char *price_pieces(unsigned unit);
/* Names rows that calls may find in the place of a row that is added or changed. */
void price_warn_of_names(struct ctl *c, const struct price_change *change, const char *model);

extern const struct args_command cmd_price_update, cmd_price_set, cmd_price_rollback,
    cmd_price_versions;

#endif
