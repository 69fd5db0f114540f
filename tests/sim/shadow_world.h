/* SPDX-License-Identifier: Apache-2.0
 * One seed's world: two machines, their shadow, and the commands of the next entry.
 */
#ifndef HOLDFAST_TESTS_SIM_SHADOW_WORLD_H
#define HOLDFAST_TESTS_SIM_SHADOW_WORLD_H

#include "people_draw.h"
#include "shadow.h"
#include "shadow_rig.h"

#define SECOND INT64_C(1000000)

enum { BATCH = 8, OLD = 300, BYTES_MAX = 4096 };
enum { TOKEN = 5000 }; /* This secret and the next two are the tokens of holds. */

struct sent {
    uint8_t bytes[BYTES_MAX];
    uint32_t n;
};

struct world {
    struct rig rig;
    struct shadow shadow;
    struct sent old[OLD]; /* sealed commands, to be sent again */
    unsigned olds;
    struct sent now[BATCH];
    uint32_t n;
    uint64_t seed, term, ids;
    int64_t clock_us;
    int64_t scale;     /* of amounts */
    uint32_t operator; /* the number of its secret */
    uint32_t secrets, child_secrets, references;
    struct people_dice people;
    uint32_t live_secret[SHADOW_ORGS][SHADOW_KEYS];
    int64_t hours, entries;
    uint64_t commands, oks;
    bool aside_is_safe[SHADOW_ORGS]; /* see shadow_children_check.c */
    bool mutants; /* failures are expected */
    unsigned executing; /* the kind of the command that a machine runs, for mutants */
};

extern struct world w;

/* ---- shadow_make.c: what is sent ---- */
uint64_t rnd(uint64_t below);
bool one_in(uint64_t n);
void make_one(void);
void make_key(unsigned org);
/* The commands that follow the loss of a machine. */
void make_reset_and_note(void);
/* A command of one of several attempts that compete for few Idempotency-Keys. */
void make_attempt(void);
void make_level(void); /* raises it by one */
void make_begin(void); /* genesis, orgs, teams: one entry */
/* Reads the numbers and secrets of keys, and the operator's secret, from the shadow. */
void learn_secrets(void);
void pass_time(void);
/* A command by the operator, and its way into the next entry. */
struct proto_command make_command(unsigned kind, unsigned org);
void make_send(const struct proto_command *c);
const struct shadow_hold *any_hold(void);
struct proto_hash token_of(const struct shadow_hold *h); /* now and then a forged one */

/* ---- shadow_make_batches.c ---- */
/* These seeds reach level 7 at once, and many of their commands are about batches and notes. */
bool of_batches(void);
void make_batches(unsigned org);
int64_t
batch_boundary(void); /* a time on the clock at which a batch is due or forgotten; 0: none */

/* ---- shadow_make_later.c: what later levels have brought ---- */
/* Whether a field of this level is sent. Below that level it is refused, so it is rare. */
bool later_field(uint32_t level);
struct proto_str with_blanks(struct proto_str name); /* now and then */
struct proto_str with_date(struct proto_str model);  /* the same */
/* More fallback models than a hold has counters. */
struct proto_str many_models(void);
void add_shrink(const struct shadow_hold *h, struct proto_extend *v);
void add_zone(struct proto_org_set *v);
void add_credit_line(struct proto_org_set *v);
bool of_optional_parts(void);
void add_share(struct proto_reserve *v);
void add_ceiling(struct proto_org_set *v);
/* names: the budget has the selector `*`. */
void add_counted(struct proto_budget_put *v, bool names);
/* Nearly half of the commands of these seeds are about billing. They reach level 9 at once, except
 * that every second one stays at level 8 for the first half of its run. */
bool of_billing(void);
void make_billing(void);
int64_t billing_boundary(void); /* a time on the clock at which something of it is due; 0: none */

/* ---- shadow_make_credit.c ---- */
/* Returns whether this org gets no rate limits, and only budgets that it cannot use up. */
bool only_credit_binds(unsigned org);
/* Returns the start of the next month, if the first org has a debt or waits for it. Else 0. */
int64_t new_month_at_stake(void);
/* Returns `amount`, or for an org with auto-topup often an amount near the end of its credit. */
int64_t near_credit(unsigned org, int64_t amount);
void make_credit(unsigned org);
/* Returns one of the org's latest holds in this state, or NULL. */
const struct shadow_hold *hold_in(unsigned org, enum shadow_state state, uint64_t last_index);

/* ---- shadow_make_children.c ---- */
/* From level 11 on, half of the commands of these seeds are about child keys. */
bool of_children(void);
void make_children(void);
void send_by_child(struct proto_command *c, unsigned org); /* if the org has one */
void add_providers(struct proto_reserve *v);
void limit_provider(struct proto_budget_put *v);
int64_t children_boundary(void); /* a time on the clock at which something of one ends; 0: none */

/* ---- shadow_children_check.c: these end the program if they find a fault ---- */
void children_note(const struct proto_command *c, const struct proto_result *r);
void children_check(void); /* after each entry */
void children_compare_record(const uint8_t *key, const void *value, size_t vlen);
void children_check_gone(void); /* when all children and holds have ended long ago */

/* ---- shadow_make_logins.c ---- */
/* These seeds reach level 5 at once, and half of their commands are about people. */
bool of_people(void);
void make_people(void);
int64_t people_boundary(void); /* a time on the clock at which something of theirs ends */
void make_login(unsigned org);
struct proto_hash any_login(void); /* the secret of one of the latest */

/* ---- shadow_make_providers.c ---- */
/* These seeds change the shared providers, and import some prices with an edit token. */
bool of_providers(void);
void make_providers(void);
/* Gives the command an edit token, if there is one, or now and then another service's token. */
void send_as_editor(struct proto_command *c);

/* ---- shadow_make_outbox.c ---- */
void make_outbox(unsigned org);

/* ---- shadow_make_guardrails.c ---- */
void make_guardrail(unsigned org);

/* ---- shadow_reach.c ---- */
void reach_note(const struct proto_command *c, const struct proto_result *r);
bool reach_report(void); /* false: something was never reached */

/* ---- mutants_people.c ---- */
struct campaign;
unsigned mutants_survive(const struct campaign *c, unsigned seeds); /* how many do */

/* ---- mutants_billing.c, mutants_batches.c, mutants_children.c, mutants_optional.c ---- */
unsigned child_mutants_survive(const struct campaign *c, unsigned seeds);
unsigned optional_mutants_survive(const struct campaign *c, unsigned seeds);
unsigned batch_mutants_survive(const struct campaign *c, unsigned seeds);
unsigned billing_mutants_survive(const struct campaign *c, unsigned seeds);

#endif
