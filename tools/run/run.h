/* SPDX-License-Identifier: Apache-2.0
 * The parts of holdfast-run, which runs a command with a key that has its own budget:
 *
 *   find and check the API -> make the key -> the command -> revoke the key -> print the cost
 *
 * The key is a child of $HOLDFAST_API_KEY (child_key.c), or an ordinary key that holdfastctl makes
 * for an admin (admin_key.c). Unless its comment says otherwise, a function that fails has printed
 * the cause on stderr. There is one thread.
 */
#ifndef HOLDFAST_TOOLS_RUN_RUN_H
#define HOLDFAST_TOOLS_RUN_RUN_H

#include "proto/args/args.h"
#include "proto/secret/child_key.h"
#include "tools/request/request.h"

#include <limits.h>
#include <yyjson.h>

/* This variable has the run's name, and tells an inner run that it is one. */
#define RUN_MARK "HOLDFAST_RUN"
#define RUN_STORED_KEY "~/.holdfast/key"
#define RUN_DEFAULT_URL "http://127.0.0.1:7406"

enum { RUN_URL_MAX = 2048, RUN_NAME_MAX = 24, RUN_WHY_MAX = 1024 };

struct run {
    const struct args *args;
    char name[RUN_NAME_MAX];  /* "run-7f3a91c2e05b" */
    char *const *command;     /* Its words. NULL ends the list. */
    char url[RUN_URL_MAX];    /* The API's address, without /v1. */
    bool url_given;           /* It comes from --url or $HOLDFAST_URL. */
    char ca_bundle[PATH_MAX]; /* A temporary file; "": the system's CAs are enough. */
    bool has_own_ca;          /* That file includes the installation's CA. */
    bool edge_answers;        /* An edge has answered at `url`. */
    bool as_child;
    const char *parent_key;       /* $HOLDFAST_API_KEY, the stored key, or "". */
    const char *parent_source;    /* What messages call that key. */
    char *stored_key, *stored_ca; /* The texts of the files in ~/.holdfast, or NULL. */
    char key[PROTO_KEY_TEXT_LEN + 1];
    uint64_t child; /* The id of that key, if it is a child. */
};

/* Returns the string at a JSON pointer, or "". `doc` may be NULL. */
static inline const char *run_json_text(yyjson_doc *doc, const char *pointer)
{
    const char *text = yyjson_get_str(yyjson_doc_ptr_get(doc, pointer));
    return text != NULL ? text : "";
}

/* Returns the number at a JSON pointer, or 0. `doc` may be NULL. */
static inline uint64_t run_json_number(yyjson_doc *doc, const char *pointer)
{
    return yyjson_get_uint(yyjson_doc_ptr_get(doc, pointer));
}

/* ---- command.c; these print nothing ---- */

/* Returns NULL if the variable is unset or empty. */
const char *run_variable(const char *name);
/* Returns the name of the command's program, without its folder. */
const char *run_command_name(const struct run *r);
/* Returns the value of a long option of the command, or NULL. */
const char *run_command_option(const struct run *r, const char *option);
/* Returns the text of a regular file, which the caller frees, or NULL. */
char *run_settings_read(const char *path);

/* ---- claude_code.c and codex.c. `prepare` is a part of run_set_environment. ---- */

int run_claude_code_prepare(const struct run *r);
int run_codex_prepare(void);
/* Fails if the command is Codex, and is certain to bypass the budget. A doubt is a warning. */
bool run_codex_check(const struct run *r);

/* ---- environment.c ---- */

/* The variables in which HTTP clients look for CAs. NULL ends the list. */
extern const char *const run_ca_variables[];
/* Gives this process the environment for the command. `run` is the struct run. Returns 0 or an
 * errno, and prints nothing. */
int run_set_environment(const void *run);

/* ---- api.c: HTTP requests to the edge ---- */

struct run_request {
    const char *method, *path;
    const char *key, *body, *idempotency_key; /* Each may be NULL. */
};

struct run_response {
    enum request_outcome outcome;
    long status;
    yyjson_doc *body;      /* The caller frees it. NULL: it is not JSON. */
    char why[RUN_WHY_MAX]; /* What went wrong, unless the status is 200. */
};

/* Sends the request once, and prints nothing. */
struct run_response run_send(const struct run *r, const struct run_request *request);

/* ---- holdfastctl.c ---- */

enum run_access {
    RUN_ACCESS_NONE,
    RUN_ACCESS_DENIED, /* This user cannot read the installation's files. */
    RUN_ACCESS_LOCAL,  /* by ctl.conf */
    RUN_ACCESS_REMOTE, /* by $HOLDFAST_ADMIN_URL, with a token or a session */
};

/* Tells how holdfastctl would reach the ledger. */
enum run_access run_ctl_access(const struct run *r);
/* Runs holdfastctl with `words`, and with those of our own `options` that have a value. NULL ends
 * both lists. Returns its exit status. The caller frees *answer, which may be an error or NULL. */
int run_ctl(const struct run *r, const char *const *words, const char *const *options,
            yyjson_doc **answer);

/* ---- ca_bundle.c ---- */

/* Writes r->ca_bundle with the system's CAs, those of run_ca_variables, and the PEM text `own`. */
bool run_ca_bundle_write(struct run *r, const char *own);
void run_ca_bundle_remove(struct run *r);

/* ---- address.c ---- */

/* Sets r->url. Returns false, and prints nothing, if the text is no URL of an API. */
bool run_address_set(struct run *r, const char *text);
/* Finds the address if r->url is empty, and the CA if one is needed. Checks that an edge answers. */
bool run_address_check(struct run *r);

/* ---- stored_key.c ---- */

/* Makes the key of `holdfast.sh login` the parent, and sets r->url, unless another one is given.
 * Call it once at most. It prints nothing if no key is stored. */
bool run_stored_key_take(struct run *r);

/* ---- cost.c ---- */

struct run_cost {
    int64_t budget_nanos, spent_nanos, held_nanos, written_off_nanos;
    bool expired; /* The key ended by itself, before it was revoked. */
    bool has_counts;
    uint64_t calls, refused, cut_short;
};

typedef bool run_cost_reader(const struct run *r, struct run_cost *cost);
/* Reads the cost until no call is open, for 10 seconds at most. */
bool run_cost_await(const struct run *r, run_cost_reader *read_cost, struct run_cost *cost);
void run_cost_print(const struct run *r, const struct run_cost *cost, bool command_ran);

/* ---- the two kinds of keys. `make` sets r->key. `end` revokes it, and reads its cost. ---- */

/* Tells whether $HOLDFAST_API_KEY is of another organisation than --org. A doubt is a warning. */
bool run_parent_is_of_other_org(const struct run *r);
bool run_child_key_make(struct run *r);
bool run_child_key_end(const struct run *r, struct run_cost *cost);

enum run_made { RUN_MADE, RUN_NO_RIGHTS, RUN_NOT_SIGNED_IN, RUN_FAILED };
enum run_made run_admin_key_make(struct run *r);
bool run_admin_key_end(const struct run *r, struct run_cost *cost);

#endif
