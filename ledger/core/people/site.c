/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/people/site.h"

struct core_site *core_site_record(struct core_machine *m)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_site, "", 0);
    return core_get(m, &k);
}

struct core_site *core_site_change(struct core_machine *m)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_site, "", 0);
    struct core_site *site = core_get(m, &k);
    if (!site)
        return core_put(m, &k, sizeof *site);
    core_touch(m, site);
    return site;
}

struct core_site *core_site_get(struct core_machine *m)
{
    struct core_site *site = core_site_record(m);
    return site && !proto_hash_none(&site->vault) ? site : NULL;
}

bool core_site_accepts(struct core_machine *m, struct core_command *x,
                       const struct proto_hash *vault)
{
    const struct core_site *site = core_site_get(m);
    if (site ? memcmp(&site->vault, vault, sizeof *vault) == 0
             : x->who.role == PROTO_ROLE_operator || x->who.role == PROTO_ROLE_service)
        return true;
    core_answer(x, site ? PROTO_VAULT_DIFFERS : PROTO_VAULT_UNSET);
    return false;
}

void core_site_note(struct core_machine *m, const struct proto_hash *vault)
{
    if (!core_site_get(m))
        core_site_change(m)->vault = *vault;
}

uint32_t core_site_sign_ups(struct core_machine *m)
{
    const struct core_site *site = core_site_get(m);
    return site && site->sign_ups_day == core_clock_day(m) ? site->sign_ups : 0;
}

void core_site_count_sign_up(struct core_machine *m)
{
    struct core_site *site = core_site_get(m);
    if (!site)
        return;
    site->sign_ups = core_site_sign_ups(m) + 1;
    site->sign_ups_day = core_clock_day(m);
    core_touch(m, site);
}

void core_site_raise(struct core_machine *m)
{
    struct core_site *site = core_site_get(m);
    if (!site)
        return;
    site->raised_us = m->at.clock_us;
    core_touch(m, site);
}

int64_t core_site_raised_us(struct core_machine *m)
{
    const struct core_site *site = core_site_get(m);
    return site ? site->raised_us : 0;
}

/* ---- commands ---- */
static enum proto_code vault_is_given(const struct proto_command *c)
{
    return core_valid_if(!proto_hash_none(c->head.kind == PROTO_CMD_vault_check
                                              ? &c->body.vault_check.vault
                                              : &c->body.vault_replace.vault));
}

static void check_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hash *vault = &x->c->body.vault_check.vault;
    if (!core_site_accepts(m, x, vault) || core_trial_ends(x))
        return;
    core_site_note(m, vault);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_vault_check = {
    .check = vault_is_given, .run = check_run, .org = CORE_ORG_NONE};

static void replace_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_vault_replace *v = &x->c->body.vault_replace;
    struct core_site *site = core_site_get(m);
    x->reason = v->reason;
    if (site) {
        site->vault = v->vault;
        core_touch(m, site);
    }
    core_site_note(m, &v->vault);
    proto_text_put(&x->after, "a new vault");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_vault_replace = {
    .check = vault_is_given, .run = replace_run, .org = CORE_ORG_NONE};
