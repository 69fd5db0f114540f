/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/guardrail.h"

#include "ledger/core/binding.h"
#include "ledger/core/long_text.h"
#include "ledger/core/rules.h"
#include "proto/message/guardrail_chain.h"

#define X(number, name) | 1u << (number)
enum { ALL_PLACES = 0 PROTO_PLACES(X), ALL_PII = 0 PROTO_PIIS(X) };
#undef X
enum { WORDS = 1u << PROTO_DETECTOR_words };

#define X(name) PROTO_ACTION_off,
static const struct core_guardrail preset = {
    .action = {PROTO_DETECTORS(X)},
    .pii_kinds = ALL_PII & ~(1u << PROTO_PII_url),
    .where = PROTO_USUAL_PLACES,
    .restore = PROTO_RESTORE_all};
#undef X

uint32_t core_guardrail_find(struct core_machine *m, const struct proto_uuid *org,
                             struct proto_str name)
{
    for (uint32_t i = 1; i <= CORE_GUARDRAILS_MAX; i++) {
        const struct core_guardrail *g = core_get_numbered(m, CORE_TABLE_guardrail, org, i);
        if (g ? proto_str_eq(core_str(g->name, g->name_n), name) : name.n == 0)
            return i;
    }
    return 0;
}

struct core_guardrail core_guardrail_completed(const struct core_guardrail *g)
{
    struct core_guardrail completed = *g;
    if (g->whole_request == 0) {
        completed.whole_request =
            (uint8_t)proto_whole_request_implied(g->where, g->action[PROTO_DETECTOR_pii]);
        completed.is_undecided = completed.whole_request == PROTO_WHOLE_secrets;
    }
    return completed;
}

static void print_set(struct proto_text *t, const char *before, uint32_t set,
                      const char *(*name_of)(unsigned))
{
    for (; set != 0; set &= set - 1, before = ",") {
        proto_text_put(t, before);
        proto_text_put(t, name_of((unsigned)__builtin_ctz(set)));
    }
}

/* Leaves out what is preset: the audit trail has little room. */
static void print(struct proto_text *t, const struct core_guardrail *g)
{
    /* Beside a detector that is inherited, `off` is a choice. */
    const bool inherits = memchr(g->action, PROTO_ACTION_inherit, sizeof g->action) != NULL;
    const unsigned usual = inherits ? PROTO_ACTION_inherit : PROTO_ACTION_off;
    proto_text_json(t, core_str(g->name, g->name_n));
    proto_text_put(t, g->always ? " always" : "");
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++) {
        if (g->action[i] == usual)
            continue;
        proto_text_put(t, " ");
        proto_text_put(t, proto_detector_name(i));
        proto_text_put(t, "=");
        proto_text_put(t, proto_action_name(g->action[i]));
    }
    if (g->words.n > 0) {
        proto_text_put(t, " word_list=");
        core_long_text_print(t, &g->words);
    }
    if (!g->inherit_words && (g->chosen & WORDS) != 0 && g->words.n > 0)
        proto_text_put(t, " inherit_words=no");
    if (g->where != preset.where)
        print_set(t, " where=", g->where, proto_place_name);
    if (g->whole_request != 0 &&
        g->whole_request != proto_whole_request_implied(g->where, PROTO_ACTION_off))
        print_set(t, " whole_request=", 1u << g->whole_request, proto_whole_request_name);
    if (g->pii_kinds != preset.pii_kinds)
        print_set(t, " pii_kinds=", g->pii_kinds, proto_pii_name);
    if (g->restore != preset.restore)
        print_set(t, " restore=", 1u << g->restore, proto_restore_name);
    proto_text_put(t, g->bare_phones ? " bare_phones" : "");
    proto_text_put(t, g->spare_examples ? " spare_examples" : "");
    proto_text_put(t, g->moderate_answers ? " moderate_answers" : "");
    proto_text_put(t, g->moderator_n > 0 ? " moderator=" : "");
    proto_text_raw(t, g->moderator, g->moderator_n);
}

static void put_words(struct core_machine *m, struct core_command *x, uint32_t number,
                      struct core_guardrail *g, struct proto_str words)
{
    const struct core_text_owner owner = {&x->org_id, CORE_TABLE_guardrail, number};
    core_long_text_put(m, owner, &g->words, words);
}

/* ---- put ---- */
PROTO_DEFINE_MERGE(guardrail_put)

#define NTH(field) offsetof(struct proto_guardrail_put_nth, field)

static struct core_guardrail merged(const struct core_guardrail *g,
                                    const struct proto_guardrail_put *v)
{
    struct proto_guardrail_put now = {CORE_GUARDRAIL_FIELDS};
    proto_guardrail_put_merge(&now, v);
#define X(name) now.name,
    struct core_guardrail next = {.words = g->words,
                                  .bound = g->bound,
                                  .action = {PROTO_DETECTORS(X)},
                                  .pii_kinds = now.pii_kinds,
                                  .bare_phones = now.bare_phones,
                                  .where = now.where,
                                  .restore = now.restore,
                                  .always = now.always,
                                  .spare_examples = now.spare_examples,
                                  .moderate_answers = now.moderate_answers,
                                  .inherit_words = now.inherit_words,
                                  .chosen = g->chosen,
                                  .name_n = (uint8_t)v->name.n,
                                  .moderator_n = (uint8_t)now.moderator.n};
#undef X
    memcpy(next.name, v->name.p, v->name.n);
    memcpy(next.moderator, now.moderator.p, now.moderator.n);
    return next;
}

/* A client that writes back every setting, as `apply` does, has chosen only what it changes. */
static bool gives_all(const struct proto_guardrail_put *v)
{
    const uint32_t all = (1u << NTH(given)) - 1;
    return v->given == 0 || (v->given & all) == all;
}

static bool chooses_places(const struct proto_guardrail_put *v)
{
    return proto_is_given(v->given, NTH(where)) && !(gives_all(v) && v->where == preset.where);
}

static struct core_guardrail new_guardrail(const struct core_machine *m)
{
    struct core_guardrail g = preset;
    if (core_machine_level(m) >= PROTO_LEVEL_INHERITS) {
        memset(g.action, PROTO_ACTION_inherit, sizeof g.action);
        g.inherit_words = true;
    }
    return g;
}

/* `g` has the settings of the command already. */
static void put_inheritance(struct core_guardrail *g, const struct core_guardrail *old,
                            const struct proto_guardrail_put *v)
{
    const uint32_t named = gives_all(v) ? 0 : v->given;
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++) {
        const bool is_named = (named >> (NTH(pii) + i) & 1) != 0;
        if (g->action[i] == PROTO_ACTION_off && (is_named || old->action[i] != PROTO_ACTION_off))
            g->chosen |= (uint8_t)(1u << i);
    }
    if (!g->inherit_words && (old->inherit_words || (named >> NTH(inherit_words) & 1) != 0))
        g->chosen |= WORDS;
    /* An older guardrail that begins to inherit `words` keeps doing so when it gets its own. */
    if (v->words == PROTO_ACTION_inherit && (named >> NTH(words) & 1) != 0 &&
        (named >> NTH(inherit_words) & 1) == 0)
        g->inherit_words = true;
}

/* `g` has the other settings of the command already. `old` is completed. */
static void put_whole_request(struct core_guardrail *g, const struct core_guardrail *old,
                              const struct proto_guardrail_put *v)
{
    if ((v->given >> NTH(whole_request) & 1) != 0 && v->whole_request != 0) {
        g->whole_request = v->whole_request;
    } else if (chooses_places(v)) {
        g->whole_request = PROTO_WHOLE_none;
    } else if (g->where != old->where) {
        g->whole_request = PROTO_WHOLE_secrets_and_pii; /* It is back at the usual places. */
    } else {
        g->whole_request = old->whole_request;
        g->is_undecided = old->is_undecided;
    }
}

static bool words_are_valid(struct proto_str list)
{
    bool valid = proto_lines_clean(list);
    while (valid && list.n > 0)
        valid = proto_words_next(&list).n <= PROTO_NAME_MAX;
    return valid;
}

static bool is_subset(uint32_t set, uint32_t all)
{
    return set != 0 && (set & ~all) == 0;
}

static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_guardrail_put *v = &c->body.guardrail_put;
    const struct core_guardrail g = merged(&preset, v);
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++)
        if (g.action[i] < PROTO_ACTION_off || g.action[i] > PROTO_ACTION_inherit)
            return PROTO_MALFORMED;
    if (v->injection == PROTO_ACTION_redact || v->attachments == PROTO_ACTION_redact)
        return PROTO_MALFORMED; /* they find no bytes that could be replaced */
    if (v->whole_request > PROTO_WHOLE_secrets_and_pii)
        return PROTO_MALFORMED;
    return core_valid_if(v->name.n > 0 && words_are_valid(v->word_list) &&
                         is_subset(g.where, ALL_PLACES) && is_subset(g.pii_kinds, ALL_PII) &&
                         g.restore >= PROTO_RESTORE_all && g.restore <= PROTO_RESTORE_none);
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_guardrail_put *v = &x->c->body.guardrail_put;
    uint32_t number = core_guardrail_find(m, &x->org_id, v->name);
    if (number == 0 && (number = core_guardrail_find(m, &x->org_id, core_str("", 0))) == 0) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_guardrail, &x->org_id, number);
    const struct core_guardrail *stored = core_get(m, &k);
    struct core_guardrail old = stored ? *stored : new_guardrail(m);
    struct core_guardrail g = merged(&old, v);
    if (core_machine_level(m) >= PROTO_LEVEL_GUARD_PLACES) {
        old = core_guardrail_completed(&old);
        put_whole_request(&g, &old, v);
    }
    if (core_machine_level(m) >= PROTO_LEVEL_INHERITS)
        put_inheritance(&g, &old, v);
    if (stored)
        print(&x->before, &old);
    if (proto_is_given(v->given, NTH(word_list)))
        put_words(m, x, number, &g, v->word_list);
    memcpy(core_put(m, &k, sizeof g), &g, sizeof g);
    if (g.bound > 0)
        core_rules_raise(m, x);
    print(&x->after, &g);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_guardrail_put = {.check = put_check, .run = put_run};

/* ---- delete ---- */
static void delete_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_guardrail_delete *v = &x->c->body.guardrail_delete;
    const uint32_t number = core_guardrail_find(m, &x->org_id, v->name);
    struct core_guardrail *g = core_get_numbered(m, CORE_TABLE_guardrail, &x->org_id, number);
    x->reason = v->reason;
    if (!g || g->bound > 0) {
        core_answer(x, g ? PROTO_GUARDRAIL_BOUND : PROTO_GUARDRAIL_UNKNOWN);
        return;
    }
    print(&x->before, g);
    put_words(m, x, number, g, core_str("", 0));
    core_drop(m, g);
    proto_text_put(&x->after, "deleted");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_guardrail_delete = {.run = delete_run};
