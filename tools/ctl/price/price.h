/* SPDX-License-Identifier: Apache-2.0
 * This header declares the shared parts of the `holdfastctl price` commands. The *catalogue* is the
 * table of prices, with one *row* for each model. Each change creates a new, numbered *version* of
 * the catalogue in the ledger. New calls are priced by the *active* version. The *built-in prices*
 * are a catalogue that is compiled into holdfastctl.
 *
 * Functions that return int return an enum ctl_exit.
 */
#ifndef HOLDFAST_TOOLS_CTL_PRICE_PRICE_H
#define HOLDFAST_TOOLS_CTL_PRICE_PRICE_H

#include "proto/admin/price.h"
#include "proto/message/bounds.h"
#include "proto/message/price_turn.h"
#include "proto/prices/change.h"
#include "proto/prices/edit.h"
#include "tools/ctl/ctl.h"

enum {
    PRICE_NOTE_MAX = 4096, /* A warning or a notice has at most this many bytes. */
    PRICE_LABEL_MAX = 64,
    PRICE_URL_SHOWN = 256,
    PRICE_DOWNLOAD_MS = 120000,
    PRICE_USE_DAYS = 30,
    PRICE_PATIENCE_MS = 3000, /* Optional queries to the ledger give up after this time. */
};

#define PRICE_DRY_RUN "dry-run", .help = "show the changes without applying them"
#define PRICE_YES                                                                                  \
    "yes", .help = "do not ask for confirmation on a terminal before models lose their price"
#define PRICE_NO_OPENROUTER "OpenRouter's own prices were not read"

/* Clears the error in `c`, after an optional step has failed. */
static inline void price_forgive(struct ctl *c)
{
    c->code[0] = c->error[0] = '\0';
    c->detail.n = 0;
}

/* ---- price_ledger.c: versions in the ledger ---- */
int price_active(struct ctl *c, uint32_t *version);
/* Reads the active version's rows into *out, which must be empty, and sets *version. The caller
 * must close *out, even after a failure. */
int price_read_active(struct ctl *c, uint32_t *version, struct prices *out);
/* Reads the rows of `version` into *out, which must be empty. The caller must close *out, even
 * after a failure. */
int price_read_version(struct ctl *c, uint32_t version, struct prices *out);
/* Sends the catalogue `p` to the ledger as a new version. A large catalogue is sent in several
 * parts, and the ledger joins the parts that have the same `source` text. So two concurrent uploads
 * with the same `source` could get mixed. If `unique` is true, the function prevents mixing by
 * appending a random tag to `source`. If `unique` is false, it detects mixing by reading the rows
 * back. After a failure, price_conflict() tells whether a concurrent change was the cause. */
int price_send(struct ctl *c, const struct prices *p, uint32_t version, const char *source,
               bool unique, struct ctl_reply *reply);
bool price_conflict(const struct ctl *c);
/* Converts the result of a function in proto/prices/edit.h to CTL_OK, or to an error in `c`. */
int price_edited(struct ctl *c, int error);

/* ---- price_use.c: which models are in use ---- */
struct price_use {
    void *names; /* This tsearch() tree holds the models' names, whose texts are in c->doc. */
    void *stems; /* This one holds their stems. */
    bool whole;  /* This is false if the usage of some orgs could not be read. */
};
/* Collects the models that any org has called in the last PRICE_USE_DAYS days, and the models to
 * which a budget redirects calls once its soft limit is reached (downgrade targets). */
void price_use_read(struct ctl *c, struct price_use *use);
bool price_in_use(const struct price_use *use, const char *model);
/* Returns the name without prefixes, routing suffix and option. A call and the row that prices it
 * may have different names, but usually have the same stem. */
struct proto_str price_stem(struct proto_str model);
bool price_stem_in_use(const struct price_use *use, struct proto_str model);
void price_use_close(struct price_use *use);

/* ---- price_change.c: the steps of every change ---- */
enum price_kind {
    PRICE_EDIT,    /* The change edits some rows of the active version. */
    PRICE_REPLACE, /* The change replaces all rows with those of a file. */
    PRICE_RESTORE, /* The change restores the rows of an earlier version. */
};

struct price_change {
    enum price_kind kind;
    /* This callback builds the new catalogue in `next`. For PRICE_EDIT, `next` starts as a copy of
     * `old`; otherwise it starts empty. The callback runs again after a conflict with a concurrent
     * change. */
    int (*make)(struct ctl *c, struct price_change *change);
    /* This optional callback prints warnings and notices about the change. */
    void (*advise)(struct ctl *c, const struct price_change *change);
    void *ctx;
    bool works_alone; /* If true, --dry-run also works when the ledger is unreachable. */
    /* If true, the changes are shown first, and the user must confirm them or give --yes. */
    bool confirms;
    char source[PROTO_NAME_MAX + 16];
    /* If true, --yes makes a version even if no row changes, to record `source`. */
    bool has_new_source;
    /* price_change() sets the remaining fields. */
    bool dry_run, yes, is_silent;
    uint32_t active;
    struct prices old, next;
    struct price_use use;
};
/* Builds the next version, sends it to the ledger and prints the differences. The command must
 * define the option --dry-run, and also --yes if it may ask for confirmation. */
int price_change(struct ctl *c, const struct args *a, struct price_change *change);
/* Makes an edit as a step of another command. It asks nothing and prints no differences. */
int price_change_silently(struct ctl *c, struct price_change *change);

/* ---- price_update.c ---- */
/* Loads the prices of a new provider of the kind openrouter, with the checks of `price update`.
 * `config` is the place of ctl.conf. `note` gets a sentence for the operator. Returns false if that
 * sentence is a warning. `c` gets no error and no output. */
bool price_update_openrouter(const struct ctl *c, const char *config, const char *base_url,
                             char note[PRICE_NOTE_MAX]);

/* ---- price_providers.c ---- */
/* The two lists of /admin/v1/provider/list, in c->doc. */
struct price_providers {
    yyjson_mut_val *providers, *routes;
    char why[CTL_ERROR_MAX]; /* why no edge has answered */
};
/* If no edge answers, `routes` is NULL, and the providers have only names: those that the edges have
 * reported to the ledger, or else those of all presets. */
void price_providers_read(struct ctl *c, struct price_providers *out);
/* Returns NULL if no provider has that name. */
yyjson_mut_val *price_provider_named(const struct price_providers *p, struct proto_str name);

/* ---- price_openrouter.c ---- */
/* If OpenRouter is a provider, this downloads its list into *list, and puts those rows into
 * `catalogue`. A failed download only warns, and leaves *list empty. The caller must close *list. */
int price_openrouter_add(struct ctl *c, const struct price_providers *providers,
                         const char *authority, struct prices *catalogue, struct prices *list);

/* ---- price_remote.c ---- */
/* Sends `set` or `rollback` to the admin API at c->url, and prints the changes. */
int price_remote(struct ctl *c, const struct args *a, yyjson_mut_val *body);
/* Warns if a provider's reported cost, its row PROVIDER/MODEL or a route's price_model overrides
 * the model's row. Without an edge, it says nothing. */
void price_warn_if_beaten(struct ctl *c, const char *model);

/* ---- price_built_in.c ---- */
/* Loads the built-in prices into `table`, and writes their name and date to change->source. */
int price_built_in_open(struct ctl *c, struct prices *table, struct price_change *change);
/* If the active version is based on built-in prices, this adds the date of those prices to the
 * command's output. The caller passes the active version's rows in `rows`, in the JSON form of the
 * admin API. */
void price_built_in_tell(struct ctl *c, yyjson_mut_val *rows);
/* Prints a notice if built-in prices of this date are older than PRICE_OLD_DAYS. */
void price_built_in_age(struct ctl *c, const char *date);

/* ---- price_history.c ---- */
struct price_version {
    uint32_t number, rows;
    int64_t time_us;
    /* If true, the version replaced the whole catalogue: it came from `price import` without
     * --merge. */
    bool whole;
    char source[PROTO_REASON_MAX + 1];
};
struct price_history {
    struct price_version *versions; /* The newest version comes first. */
    uint32_t n;
};
/* Reads the list of versions into *h, which must be empty. It needs the operator's token. The
 * caller must close *h, even after a failure. */
int price_history_read(struct ctl *c, struct price_history *h);
void price_history_close(struct price_history *h);
/* Returns the version that a rollback has restored, or 0 if `v` is no rollback. */
uint32_t price_version_restored(const struct price_version *v);
bool price_version_is_by_hand(const struct price_version *v);
/* Returns the date of the built-in prices that the active version is based on. Returns NULL if the
 * active version is based on another catalogue. */
const char *price_history_built_in(const struct price_history *h);
/* Returns whether the active version is based on an update that has read OpenRouter's list. */
bool price_history_has_openrouter(const struct price_history *h);
/* Returns the summary of the higher prices that `status` shows as waiting, or an empty text. */
struct proto_str price_history_waiting(const struct price_history *h);
/* Copies `source`, the user's description of a manual price edit, to change->source. If the
 * description looks like a source that holdfastctl generates (PRICE_BUILT_IN, PRICE_UPDATE or
 * PRICE_ROLLBACK), the function puts the word `verb` in front. Without that word, `price update`
 * would not recognise the edit as manual, and would overwrite its prices. */
void price_name_by_hand(struct price_change *change, const char *verb, const char *source);
/* Adds to *out the active rows whose prices were set by hand, with `price set` or with a `price
 * import --merge` that changed at most PRICE_HAND_ROWS_MAX rows. */
int price_by_hand(struct ctl *c, const struct price_history *h, const struct prices *active,
                  struct prices *out);

/* ---- price_automatic.c ---- */
/* Unless *turn is PRICE_TURN_NONE, this machine must update the prices now. Call it after ctl_open
 * without a token. */
int price_automatic_begin(struct ctl *c, enum price_turn *turn);
/* Tells the leader how an update has ended. */
void price_automatic_end(const struct ctl *c, bool has_failed);
/* Sets *other to the version that has brought the active prices from another list than the built-in
 * one or that of automatic updates. It is NULL if there is none. */
int price_other_list(struct ctl *c, const struct price_history *h,
                     const struct price_version **other);

/* ---- price_download.c ---- */
/* Downloads the catalogue at `address` into *out, which must be empty. `authority` is a CA file, or
 * NULL for the system's CAs. `shown` receives the URL without credentials and query. On success
 * *out has at least one row. The caller must close *out, even after a failure. */
int price_download(struct ctl *c, const char *address, const char *authority, struct prices *out,
                   char shown[PRICE_URL_SHOWN]);
/* Writes `shown` without a download. It fails if price_download would refuse the address. */
int price_address_check(struct ctl *c, const char *address, char shown[PRICE_URL_SHOWN]);
/* The same as price_download for OpenRouter's list, below a provider's base URL. The list is
 * public, so no key is sent.
 * `authority` may be that of the operator's own catalogue, so the system's CAs count too. */
int price_download_openrouter(struct ctl *c, const char *base_url, const char *authority,
                              struct prices *out, char shown[PRICE_URL_SHOWN]);

/* ---- price_diff.c: what a change does, for people and for scripts ---- */
struct price_counts {
    uint32_t added, changed, dropped, dropped_in_use;
};
struct price_counts price_count(const struct price_change *change);
/* Returns whether input or output costs more by `row`, after a short or a long prompt. */
bool price_is_higher(const struct proto_price *row, const struct proto_price *old);
/* Adds the differences between the old and the new catalogue to c->out. Without --json, it prints
 * the list of changed models. */
void price_tell(struct ctl *c, const struct price_change *change);
/* Returns a label that says what one price of a model applies to. For example, "input, priority,
 * above 200000" means input tokens, in the priority service tier, in calls with more than 200000
 * input tokens. */
const char *price_label(const struct proto_point *at, char label[PRICE_LABEL_MAX]);
/* Formats a price in dollars. For units such as requests, the text is the price of one item. For
 * units such as tokens, it is the price of a million. */
const char *price_dollars(unsigned unit, int64_t price, char text[ADMIN_PRICE_TEXT_MAX]);

/* ---- price_notes.c ---- */
/* Prints a warning on stderr. With --json the text also appears in the field `warnings`. */
void price_warn(struct ctl *c, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prints a notice on stderr. With --json the text also appears in the field `notices`. */
void price_notice(struct ctl *c, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Appends a name to a comma-separated list. `nth` is its position, from 0. After `most` names, the
 * list ends with "...". */
void price_add_name(struct proto_text *list, const char *name, uint32_t nth, uint32_t most);
/* Writes today's date in UTC, as YYYY-MM-DD. */
void price_today(char date[PRICES_AT_MAX]);
/* Warns if a new price for `model` may have no effect, because calls could use another row of the
 * catalogue. That row is named PROVIDER/MODEL, or its name differs from `model` only in case. */
void price_warn_of_names(struct ctl *c, const struct price_change *change, const char *model);

extern const struct args_command cmd_price_update, cmd_price_set, cmd_price_rollback,
    cmd_price_versions;

#endif
