/* SPDX-License-Identifier: Apache-2.0
 * The rows of guardrails, bindings and prompts, and the rules of a key. They contain long texts, so
 * they are made in the machine's working memory.
 */
#include "ledger/core/binding.h"
#include "ledger/core/guardrail.h"
#include "ledger/core/long_text.h"
#include "ledger/core/name.h"
#include "ledger/core/picks.h"
#include "ledger/core/rules.h"
#include "proto/message/guardrail_chain.h"

_Static_assert(PROTO_GUARD_LEVELS *(PROTO_WORDS_MAX + PROTO_PROMPT_MAX + CORE_ROW_MAX) <
                   PROTO_ANSWER_MAX,
               "the rules of a key fit one answer");

#define RETURN_LONG_ROW(p, message, row)                                                           \
    {                                                                                              \
        struct proto_writer w = proto_writer_over((p)->m->long_row, PROTO_ANSWER_MAX);             \
        proto_##message##_put(&w, row);                                                            \
        return core_page_add(p, &w);                                                               \
    }

static const struct core_guardrail *guardrail(struct page *p, uint32_t number)
{
    return core_get_numbered(p->m, CORE_TABLE_guardrail, &p->q->org, number);
}

static const struct core_binding *binding(struct page *p, uint32_t number)
{
    return core_get_numbered(p->m, CORE_TABLE_binding, &p->q->org, number);
}

static struct proto_guardrail_row row_of(struct page *p, uint32_t number,
                                         const struct core_guardrail *g, struct proto_writer *texts)
{
    const struct core_text_owner owner = {&p->q->org, CORE_TABLE_guardrail, number};
    uint8_t whole_request = 0;
    if (core_machine_level(p->m) >= PROTO_LEVEL_GUARD_PLACES)
        whole_request = core_guardrail_completed(g).whole_request;
    return (struct proto_guardrail_row){.bound = g->bound,
                                        .whole_request = whole_request,
                                        .word_list =
                                            core_long_text_get(p->m, owner, &g->words, texts),
                                        CORE_GUARDRAIL_FIELDS};
}

static struct proto_str prompt_of(struct page *p, const struct core_binding *b,
                                  struct proto_writer *texts)
{
    const struct core_text_owner owner = {&p->q->org, CORE_TABLE_binding, b->number};
    return core_long_text_get(p->m, owner, &b->prompt, texts);
}

static bool guardrail_row(struct page *p, uint32_t number)
{
    struct proto_writer texts = proto_writer_over(p->m->texts, PROTO_ANSWER_MAX);
    const struct core_guardrail *g = guardrail(p, number);
    if (!g || (p->q->name.n > 0 && !proto_str_eq(p->q->name, core_str(g->name, g->name_n))))
        return true;
    const struct proto_guardrail_row v = row_of(p, number, g, &texts);
    RETURN_LONG_ROW(p, guardrail_row, &v)
}

static bool binding_row(struct page *p, uint32_t number)
{
    struct proto_writer texts = proto_writer_over(p->m->texts, PROTO_ANSWER_MAX);
    const struct core_binding *b = binding(p, number);
    const bool prompts = p->q->kind == PROTO_QUERY_prompts;
    if (!b || (prompts ? b->prompt.n : b->guardrail) == 0)
        return true;
    const struct core_guardrail *g = guardrail(p, b->guardrail);
    const struct proto_str none = core_str("", 0);
    struct proto_binding_row v = {.scope = b->scope,
                                  .subject = b->subject,
                                  .name =
                                      core_name_of(p->m, &p->q->org, b->scope, b->subject, none),
                                  .guardrail = g ? core_str(g->name, g->name_n) : none,
                                  .text = prompts ? prompt_of(p, b, &texts) : none};
    if (!prompts && core_machine_level(p->m) >= PROTO_LEVEL_INHERITS)
        v.hides = core_guardrail_hides(p->m, &p->q->org, b);
    RETURN_LONG_ROW(p, binding_row, &v)
}

static void add_guardrails(struct page *p, const uint32_t *bindings, struct proto_rules_row *v,
                           struct proto_writer *texts)
{
    struct proto_guardrail_row rows[PROTO_GUARD_LEVELS];
    const struct proto_guardrail_row *chain[PROTO_GUARD_LEVELS] = {0};
    for (unsigned i = 0; i < PROTO_GUARD_LEVELS; i++) {
        const struct core_binding *b = binding(p, bindings[i]);
        const struct core_guardrail *g = b ? guardrail(p, b->guardrail) : NULL;
        if (!g)
            continue;
        rows[i] = row_of(p, b->guardrail, g, texts);
        chain[i] = &rows[i];
    }
    v->guardrails.n = proto_guardrails_in_force(chain, v->guardrails.e);
}

static bool rules_row(struct page *p)
{
    struct proto_writer texts = proto_writer_over(p->m->texts, PROTO_ANSWER_MAX);
    const struct core_rules *s = core_rules_get(p->m, &p->q->org);
    uint32_t bindings[PROTO_GUARD_LEVELS];
    struct proto_rules_row v = {.version = p->org->rules_version,
                                .ceiling = p->org->ceiling,
                                .binding =
                                    core_bindings_of(p->m, &p->q->org, p->who.key, bindings)};
    for (uint32_t i = 0; s && i < CORE_DOWNGRADES_MAX; i++)
        if (s->uses[i] != 0)
            v.downgrades.e[v.downgrades.n++].model = core_str(s->model[i], s->model_n[i]);
    for (unsigned i = 0; i < PROTO_GUARD_LEVELS; i++) {
        const struct core_binding *b = binding(p, bindings[i]);
        if (!b || b->prompt.n == 0)
            continue;
        if (texts.n > 0)
            proto_put_raw(&texts, "\n\n", 2);
        (void)prompt_of(p, b, &texts);
    }
    v.prompt = core_str((const char *)texts.base, texts.n);
    add_guardrails(p, bindings, &v, &texts);
    RETURN_LONG_ROW(p, rules_row, &v)
}

static void read_guardrails(struct page *p)
{
    core_page_list(p, CORE_GUARDRAILS_MAX, guardrail_row);
    if (p->n == 0 && p->q->name.n > 0)
        p->code = PROTO_GUARDRAIL_UNKNOWN;
}

const struct core_reader core_read_guardrails = {.rows = read_guardrails};

static void read_bindings(struct page *p)
{
    const struct core_rules *rules = core_rules_get(p->m, &p->q->org);
    if (rules == NULL)
        return;
    if (p->q->scope == 0) {
        core_page_list(p, rules->bindings, binding_row);
        return;
    }
    struct core_picks picks = {0};
    core_pick(&picks, core_binding_of(p->m, &p->q->org, PROTO_SCOPE_org, 0));
    core_pick(&picks, core_binding_of(p->m, &p->q->org, PROTO_SCOPE_team, core_hinted_team(p)));
    core_pick(&picks, core_binding_of(p->m, &p->q->org, p->q->scope, p->q->subject));
    core_page_list_picks(p, &picks, rules->bindings, binding_row);
}

const struct core_reader core_read_bindings = {.rows = read_bindings};
const struct core_reader core_read_prompts = {.rows = read_bindings};

static void read_rules(struct page *p)
{
    (void)rules_row(p);
}

const struct core_reader core_read_rules = {.rows = read_rules};
