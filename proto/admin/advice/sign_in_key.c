/* SPDX-License-Identifier: Apache-2.0
 * Warns of a rule on the key of a terminal's sign-in. The member's next sign-in makes a new key
 * without that rule, so the notice has the command for a rule that lasts.
 */
#include "proto/admin/advice/state.h"

#include "proto/base/shell.h"
#include "proto/sign_in_key.h"
#include "proto/text/printed.h"
#include "proto/vault.h"

enum { COMMAND_TEXT = 4096 };

static uint32_t if_key(unsigned scope, uint32_t subject)
{
    return scope == PROTO_SCOPE_key ? subject : 0;
}

/* Returns the key on which the command has put a rule, or 0. */
static uint32_t ruled_key(const struct admin_advice *a)
{
    const struct proto_guardrail_bind *bind = &a->command.body.guardrail_bind;
    const struct proto_prompt_put *prompt = &a->command.body.prompt_put;
    switch (a->op->command) {
    case PROTO_CMD_budget_put:
        return if_key(a->budget.scope, a->budget.subject);
    case PROTO_CMD_limit_put:
        return if_key(a->command.body.limit_put.scope, a->command.body.limit_put.subject);
    case PROTO_CMD_key_set:
        return a->command.body.key_set.models.n > 0 ? a->number : 0;
    case PROTO_CMD_guardrail_bind:
        return bind->name.n > 0 ? if_key(bind->scope, bind->subject) : 0;
    case PROTO_CMD_prompt_put:
        return prompt->text.n > 0 ? if_key(prompt->scope, prompt->subject) : 0;
    default:
        return 0;
    }
}

/* ---- the command that lasts ---- */

static void put_word(struct proto_text *t, const char *before, struct proto_str word)
{
    char text[VAULT_TEXT_MAX + 1];
    (void)snprintf(text, sizeof text, "%.*s", ADVICE_STR(word));
    proto_text_printf(t, "%s%s", before, base_shell_word(text).text);
}

static void put_number(struct proto_text *t, const char *option, uint32_t number)
{
    if (number != 0)
        proto_text_printf(t, " --%s %u", option, (unsigned)number);
}

static void put_models(struct proto_text *t, const struct proto_allowed *models, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        put_word(t, i == 0 ? " --models " : ",", models[i].model);
}

static void put_budget(struct proto_text *t, const struct proto_budget_row *b)
{
    proto_text_printf(t, " --window %s", proto_window_name(b->window));
    if (b->limit != PROTO_NO_LIMIT)
        proto_text_printf(t, " --limit %s", proto_dollars(b->limit).text);
    if (b->soft_limit > 0)
        proto_text_printf(t, " --soft-limit %s", proto_dollars(b->soft_limit).text);
    if (b->mode != PROTO_MODE_hard_block)
        proto_text_printf(t, " --mode %s", proto_mode_name(b->mode));
    if (b->downgrade_to.n > 0)
        put_word(t, " --downgrade-to ", b->downgrade_to);
    put_number(t, "rpm", b->rpm);
    put_models(t, b->models.e, b->models.n);
}

static void put_limit(struct proto_text *t, const struct proto_limit_put *limit)
{
    put_number(t, "rpm", limit->rpm);
    put_number(t, "tpm", limit->tpm);
    put_number(t, "parallel", limit->parallel);
    if (limit->strict)
        proto_text_put(t, " --strict yes");
    if (limit->skip_cache_reads)
        proto_text_put(t, " --skip-cache-reads yes");
    put_models(t, limit->models.e, limit->models.n);
}

static void put_member_rule(struct proto_text *t, const struct admin_advice *a,
                            const struct proto_key_row *key)
{
    const struct vault *vault = a->task->reader.vault;
    char address[VAULT_TEXT_MAX + 1];
    if (vault == NULL || !vault_open(vault, key->address, address))
        (void)snprintf(address, sizeof address, "%u", (unsigned)key->member);
    const struct proto_str member = proto_str_of(address);
    proto_text_put(t, "for all of the member's keys: holdfastctl ");
    if (a->op->command == PROTO_CMD_budget_put) {
        put_word(t, "budget put --update --scope member --subject ", member);
        put_budget(t, &a->budget);
    } else if (a->op->command == PROTO_CMD_limit_put) {
        put_word(t, "limit put --scope member --subject ", member);
        put_limit(t, &a->command.body.limit_put);
    } else {
        put_word(t, "member set --member ", member);
        put_models(t, a->command.body.key_set.models.e, a->command.body.key_set.models.n);
    }
}

/* A member has no guardrail or prompt, so the nearest rule that lasts is the team's or the org's. */
static void put_wider_rule(struct proto_text *t, const struct admin_advice *a,
                           const struct proto_key_row *key)
{
    proto_text_printf(t, "a member has no such rule; for the whole %s: holdfastctl ",
                      key->team != 0 ? "team" : "organisation");
    if (a->op->command == PROTO_CMD_guardrail_bind)
        put_word(t, "guardrail bind --name ", a->command.body.guardrail_bind.name);
    else
        proto_text_put(t, "prompt put --text TEXT");
    if (key->team != 0)
        proto_text_printf(t, " --scope team --subject " ADMIN_NUMBER_WORD, (unsigned)key->team);
    else
        proto_text_put(t, " --scope org");
}

static bool warn(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_key_row *key = &row->keys;
    char line[COMMAND_TEXT];
    struct proto_text t = proto_text_over(line, sizeof line);
    if (key->key != ruled_key(a) || key->member == 0 ||
        !proto_is_sign_in_key(key->label, key->public))
        return false;
    if (a->op->command == PROTO_CMD_guardrail_bind || a->op->command == PROTO_CMD_prompt_put)
        put_wider_rule(&t, a, key);
    else
        put_member_rule(&t, a, key);
    advice_say(a, a->out,
               "this rule binds only the key of one sign-in: the member's next sign-in makes a key "
               "without it");
    if (!t.full)
        advice_say(a, a->out, "%s", line);
    return false;
}

bool advice_sign_in_key(struct admin_advice *a)
{
    const uint32_t key = ruled_key(a);
    if (key == 0 || a->stage++ > 0)
        return true;
    const struct proto_query from_key = {.head = {.kind = PROTO_QUERY_keys, .after = key - 1}};
    return advice_ask(a, &from_key, warn);
}
