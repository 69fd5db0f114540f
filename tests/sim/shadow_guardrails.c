/* SPDX-License-Identifier: Apache-2.0
 * The shadow of guardrails, bindings and prompts. Guardrails are called "a", "b" and "c" here. A text
 * is known by its length.
 */
#include "shadow.h"

static struct shadow_binding *binding_of(struct shadow_org *o, unsigned scope, uint32_t subject)
{
    if (scope == PROTO_SCOPE_team)
        return subject <= o->teams ? &o->team_binding[subject] : NULL;
    if (scope == PROTO_SCOPE_key)
        return subject <= o->keys ? &o->key[subject].binding : NULL;
    return &o->binding;
}

void shadow_rules_move(const struct shadow *s, struct shadow_org *o, uint32_t from, uint32_t to)
{
    if (shadow_level(s) < 21 || o->team_binding[from].number || o->team_binding[to].number)
        o->rules_version++;
}

static bool is_bound(const struct shadow_org *o, char name)
{
    bool bound = o->binding.guardrail == name;
    for (uint32_t i = 1; i <= o->teams; i++)
        bound |= o->team_binding[i].guardrail == name;
    for (uint32_t i = 1; i <= o->keys; i++)
        bound |= o->key[i].binding.guardrail == name;
    return bound;
}

#define GIVES(member) (v->given >> offsetof(struct proto_guardrail_put_nth, member) & 1)

static uint32_t whole_request(const struct shadow_guardrail *g, uint32_t level)
{
    if (level < 21 || g->whole_request != 0)
        return g->whole_request;
    if (g->own_places)
        return PROTO_WHOLE_none;
    const bool skips_pii = g->pii == PROTO_ACTION_flag || g->pii == PROTO_ACTION_block;
    return skips_pii ? PROTO_WHOLE_secrets : PROTO_WHOLE_secrets_and_pii;
}

static unsigned put(struct shadow_org *o, const struct proto_guardrail_put *v, uint32_t level)
{
    struct shadow_guardrail *g = &o->guardrail[*v->name.p - 'a'];
    const uint32_t omitted = level >= 21 ? PROTO_ACTION_inherit : PROTO_ACTION_off;
    if (!g->there)
        *g = (struct shadow_guardrail){.there = true,
                                       .pii = omitted,
                                       .moderation = omitted,
                                       .on_words = omitted,
                                       .adds_words = level >= 21};
    g->whole_request = whole_request(g, level);
    if (level >= 21 && GIVES(where))
        g->whole_request = PROTO_WHOLE_none;
    if (GIVES(whole_request) && v->whole_request != 0)
        g->whole_request = v->whole_request;
    g->own_places = GIVES(where) ? v->where != PROTO_USUAL_PLACES : g->own_places;
    g->pii = GIVES(pii) ? v->pii : g->pii;
    g->always = GIVES(always) ? v->always : g->always;
    g->spare_examples = GIVES(spare_examples) ? v->spare_examples : g->spare_examples;
    g->moderate_answers = GIVES(moderate_answers) ? v->moderate_answers : g->moderate_answers;
    g->moderation = GIVES(moderation) ? v->moderation : g->moderation;
    g->on_words = GIVES(words) ? v->words : g->on_words;
    if (GIVES(inherit_words))
        g->adds_words = v->inherit_words;
    else if (GIVES(words) && v->words == PROTO_ACTION_inherit)
        g->adds_words = true;
    g->words = GIVES(word_list) ? v->word_list.n : g->words;
    o->rules_version += is_bound(o, *v->name.p);
    return PROTO_OK;
}

static unsigned forget(struct shadow_org *o, char name)
{
    if (!o->guardrail[name - 'a'].there)
        return PROTO_GUARDRAIL_UNKNOWN;
    if (is_bound(o, name))
        return PROTO_GUARDRAIL_BOUND;
    o->guardrail[name - 'a'].there = false;
    return PROTO_OK;
}

/* prompt_put has its text where guardrail_bind has the name. */
static unsigned change(struct shadow_org *o, const struct proto_guardrail_bind *v, bool prompt)
{
    struct shadow_binding *b = binding_of(o, v->scope, v->subject);
    if (!prompt && v->name.n > 0 && !o->guardrail[*v->name.p - 'a'].there)
        return PROTO_GUARDRAIL_UNKNOWN;
    if (v->name.n == 0 && (!b || (prompt ? b->prompt == 0 : b->guardrail == 0)))
        return PROTO_NOT_FOUND;
    if (!b)
        return v->scope == PROTO_SCOPE_team ? PROTO_TEAM_UNKNOWN : PROTO_KEY_UNKNOWN;
    if (prompt)
        b->prompt = v->name.n;
    else
        b->guardrail = v->name.n > 0 ? *v->name.p : 0;
    b->number = !b->prompt && !b->guardrail ? 0 : b->number ? b->number : ++o->bindings;
    o->rules_version++;
    return PROTO_OK;
}

unsigned shadow_guardrails(struct shadow_org *o, const struct proto_command *c, uint32_t level)
{
    if (c->head.kind == PROTO_CMD_guardrail_put)
        return put(o, &c->body.guardrail_put, level);
    if (c->head.kind == PROTO_CMD_guardrail_delete)
        return forget(o, *c->body.guardrail_delete.name.p);
    return change(o, &c->body.guardrail_bind, c->head.kind == PROTO_CMD_prompt_put);
}

uint32_t shadow_binding(const struct shadow_org *o, uint32_t key)
{
    const uint32_t own = o->key[key].binding.number,
                   teams = o->team_binding[o->key[key].team].number;
    return own ? own : teams ? teams : o->binding.number;
}

static unsigned action_of(const struct shadow_guardrail *g, enum proto_detector detector)
{
    if (detector == PROTO_DETECTOR_words)
        return g->on_words;
    return detector == PROTO_DETECTOR_pii ? g->pii : g->moderation;
}

/* The action that edges get from the guardrail at this place of the chain, which begins with the
 * key's. */
static unsigned action_in_force(const struct shadow_guardrail *const *chain, unsigned place,
                                enum proto_detector detector)
{
    const unsigned own = action_of(chain[place], detector);
    if (own == PROTO_ACTION_inherit)
        return PROTO_ACTION_off;
    for (unsigned i = 0; i < place && !chain[place]->always; i++) {
        const unsigned narrower = chain[i] ? action_of(chain[i], detector) : PROTO_ACTION_inherit;
        if (narrower == PROTO_ACTION_inherit)
            continue;
        if (detector != PROTO_DETECTOR_words || narrower == PROTO_ACTION_off ||
            !chain[i]->adds_words) {
            shadow_seen.check_overridden += own != PROTO_ACTION_off;
            return PROTO_ACTION_off;
        }
        shadow_seen.word_lists_added += own != PROTO_ACTION_off;
    }
    return own;
}

bool shadow_has_rules(const struct shadow_org *o, uint32_t key, const struct proto_rules_row *row,
                      uint32_t level)
{
    const struct shadow_binding all[] = {o->key[key].binding, o->team_binding[o->key[key].team],
                                         o->binding};
    const struct shadow_guardrail *chain[3];
    uint32_t n = 0, prompt = 0;
    for (unsigned place = 0; place < 3; place++) {
        const struct shadow_binding *b = &all[place];
        prompt += b->prompt + (prompt && b->prompt ? 2 : 0);
        const struct shadow_guardrail *g = b->guardrail ? &o->guardrail[b->guardrail - 'a'] : NULL;
        chain[place] = g;
        if (!g)
            continue;
        const unsigned pii = action_in_force(chain, place, PROTO_DETECTOR_pii);
        const unsigned words = action_in_force(chain, place, PROTO_DETECTOR_words);
        const unsigned moderation = action_in_force(chain, place, PROTO_DETECTOR_moderation);
        const bool is_inherited = n > 0 && !g->always;
        if (is_inherited && pii == PROTO_ACTION_off && words == pii && moderation == pii)
            continue;
        shadow_seen.check_inherited += is_inherited;
        const uint32_t list = is_inherited && words == PROTO_ACTION_off ? 0 : g->words;
        const struct proto_guardrail_row *told = &row->guardrails.e[n++];
        if (n > row->guardrails.n || *told->name.p != b->guardrail || told->pii != pii ||
            told->words != words || told->moderation != moderation ||
            told->secrets != PROTO_ACTION_off || told->word_list.n != list ||
            told->spare_examples != g->spare_examples ||
            told->whole_request != whole_request(g, level) ||
            told->moderate_answers != g->moderate_answers)
            return false;
    }
    return n == row->guardrails.n && prompt == row->prompt.n && row->version == o->rules_version &&
           row->binding == shadow_binding(o, key) && row->ceiling == o->strict;
}

bool shadow_inherits_is_new(const struct proto_command *c)
{
    const struct proto_guardrail_put *v = &c->body.guardrail_put;
    if (c->head.kind == PROTO_CMD_limit_put)
        return c->body.limit_put.inherits != 0;
    return c->head.kind == PROTO_CMD_guardrail_put &&
           (v->inherit_words || v->pii == PROTO_ACTION_inherit || v->words == PROTO_ACTION_inherit);
}
