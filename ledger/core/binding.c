/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/binding.h"

#include "ledger/core/budget/budget_write.h"
#include "ledger/core/guardrail.h"
#include "ledger/core/long_text.h"
#include "ledger/core/rules.h"

static void index_key(struct core_key *k, const struct proto_uuid *org, uint8_t scope,
                      uint32_t subject)
{
    uint8_t tail[5] = {scope};
    base_put_be(tail + 1, subject, 4);
    core_key_org_bytes(k, CORE_TABLE_binding_index, org, tail, sizeof tail);
}

static uint32_t *index_of(struct core_machine *m, const struct proto_uuid *org, uint8_t scope,
                          uint32_t subject)
{
    struct core_key k;
    index_key(&k, org, scope, subject);
    return core_get(m, &k);
}

uint32_t core_binding_of(struct core_machine *m, const struct proto_uuid *org, uint8_t scope,
                         uint32_t subject)
{
    const uint32_t *number = index_of(m, org, scope, subject);
    return number ? *number : 0;
}

uint32_t core_bindings_of(struct core_machine *m, const struct proto_uuid *org, uint32_t key,
                          uint32_t numbers[PROTO_GUARD_LEVELS])
{
    static const uint8_t scopes[] = {PROTO_SCOPE_org, PROTO_SCOPE_team, PROTO_SCOPE_key};
    const struct core_apikey *k = core_get_numbered(m, CORE_TABLE_key, org, key);
    const uint32_t subjects[] = {0, k ? k->team : 0, key};
    uint32_t last = 0;
    for (unsigned i = 0; i < PROTO_GUARD_LEVELS; i++) {
        numbers[i] = core_binding_of(m, org, scopes[i], subjects[i]);
        if (numbers[i] != 0)
            last = numbers[i];
    }
    return last;
}

static struct core_binding *find(struct core_machine *m, struct core_command *x, uint8_t scope,
                                 uint32_t subject)
{
    const uint32_t *number = index_of(m, &x->org_id, scope, subject);
    return number ? core_get_numbered(m, CORE_TABLE_binding, &x->org_id, *number) : NULL;
}

/* NULL: refused. */
static struct core_binding *create(struct core_machine *m, struct core_command *x, uint8_t scope,
                                   uint32_t subject)
{
    const struct core_rules *old = core_rules_get(m, &x->org_id);
    enum proto_code code = core_budget_scope_check(m, &x->org_id, scope, subject);
    if (code == PROTO_OK && old &&
        (old->live_bindings >= CORE_BINDINGS_MAX || old->bindings == UINT32_MAX))
        code = PROTO_QUOTA_EXCEEDED;
    if (code != PROTO_OK) {
        core_answer(x, code);
        return NULL;
    }
    struct core_rules *rules = core_rules_touch(m, x);
    struct core_key k;
    rules->live_bindings++;
    index_key(&k, &x->org_id, scope, subject);
    *(uint32_t *)core_put(m, &k, sizeof(uint32_t)) = ++rules->bindings;
    core_key_org_number(&k, CORE_TABLE_binding, &x->org_id, rules->bindings);
    struct core_binding *b = core_put(m, &k, sizeof *b);
    *b = (struct core_binding){.number = rules->bindings, .scope = scope, .subject = subject};
    return b;
}

static void drop(struct core_machine *m, struct core_command *x, struct core_binding *b)
{
    uint32_t *number = index_of(m, &x->org_id, b->scope, b->subject);
    if (number)
        core_drop(m, number);
    core_drop(m, b);
    core_rules_touch(m, x)->live_bindings--;
}

static struct core_guardrail *guardrail_of(struct core_machine *m, struct core_command *x,
                                           const struct core_binding *b)
{
    return core_get_numbered(m, CORE_TABLE_guardrail, &x->org_id, b->guardrail);
}

static void set_guardrail(struct core_machine *m, struct core_command *x, struct core_binding *b,
                          uint32_t number)
{
    struct core_guardrail *g = guardrail_of(m, x, b);
    if (g) {
        g->bound--;
        core_touch(m, g);
    }
    b->guardrail = number;
    if ((g = guardrail_of(m, x, b)) != NULL) {
        g->bound++;
        core_touch(m, g);
    }
}

static void set_prompt(struct core_machine *m, struct core_command *x, struct core_binding *b,
                       struct proto_str text)
{
    const struct core_text_owner owner = {&x->org_id, CORE_TABLE_binding, b->number};
    core_long_text_put(m, owner, &b->prompt, text);
}

/* No call can use it any more, so the version of the rules stays. */
void core_binding_delete(struct core_machine *m, struct core_command *x, uint8_t scope,
                         uint32_t subject)
{
    struct core_binding *b = find(m, x, scope, subject);
    if (!b)
        return;
    set_guardrail(m, x, b, 0);
    set_prompt(m, x, b, core_str("", 0));
    drop(m, x, b);
}

/* ---- the commands ---- */
static void print(struct core_machine *m, struct core_command *x, struct proto_text *t,
                  const struct core_binding *b)
{
    const struct core_guardrail *g = guardrail_of(m, x, b);
    proto_text_put(t, proto_scope_name(b->scope));
    if (b->subject) {
        proto_text_put(t, "=");
        proto_text_uint(t, b->subject);
    }
    proto_text_put(t, g ? " guardrail=" : " guardrail=none");
    if (g)
        proto_text_json(t, core_str(g->name, g->name_n));
    proto_text_put(t, b->prompt.n > 0 ? " prompt=" : " prompt=none");
    if (b->prompt.n > 0)
        core_long_text_print(t, &b->prompt);
}

static void changed(struct core_machine *m, struct core_command *x, struct core_binding *b)
{
    print(m, x, &x->after, b);
    core_touch(m, b);
    if (b->guardrail == 0 && b->prompt.n == 0)
        drop(m, x, b);
    core_rules_raise(m, x);
    core_answer(x, PROTO_OK);
}

static bool is_valid(uint8_t scope, uint32_t subject, struct proto_str selector)
{
    return proto_scope(scope)->has_guardrails && selector.n == 0 &&
           proto_scope_takes(scope, subject, selector);
}

static enum proto_code bind_check(const struct proto_command *c)
{
    const struct proto_guardrail_bind *v = &c->body.guardrail_bind;
    return core_valid_if(is_valid(v->scope, v->subject, v->selector));
}

static void bind_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_guardrail_bind *v = &x->c->body.guardrail_bind;
    const uint32_t number = v->name.n > 0 ? core_guardrail_find(m, &x->org_id, v->name) : 0;
    struct core_binding *b = find(m, x, v->scope, v->subject);
    x->reason = v->reason;
    if (v->name.n > 0 && number == 0) {
        core_answer(x, PROTO_GUARDRAIL_UNKNOWN);
    } else if (number == 0 && (!b || b->guardrail == 0)) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (b || (b = create(m, x, v->scope, v->subject)) != NULL) {
        print(m, x, &x->before, b);
        set_guardrail(m, x, b, number);
        changed(m, x, b);
    }
}

const struct core_handler core_handle_guardrail_bind = {.check = bind_check, .run = bind_run};

static enum proto_code prompt_check(const struct proto_command *c)
{
    const struct proto_prompt_put *v = &c->body.prompt_put;
    return core_valid_if(is_valid(v->scope, v->subject, v->selector) && proto_lines_clean(v->text));
}

static void prompt_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_prompt_put *v = &x->c->body.prompt_put;
    struct core_binding *b = find(m, x, v->scope, v->subject);
    x->reason = v->reason;
    if (v->text.n == 0 && (!b || b->prompt.n == 0)) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (b || (b = create(m, x, v->scope, v->subject)) != NULL) {
        print(m, x, &x->before, b);
        set_prompt(m, x, b, v->text);
        changed(m, x, b);
    }
}

const struct core_handler core_handle_prompt_put = {.check = prompt_check, .run = prompt_run};
