/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/key_block.h"

#include "proto/secret/sign_in_key.h"

enum { BLOCK_MARKS = CORE_MARK_LEAD_BLOCK | CORE_MARK_ADMIN_TOO };

bool core_key_is_of_sign_in(const struct core_apikey *key)
{
    if (key->limited.marks & CORE_MARK_SIGN_IN)
        return true;
    return key->user != 0 && proto_is_sign_in_key(core_str(key->label, key->label_n),
                                                  core_str(key->public, key->public_n));
}

/* From PROTO_LEVEL_LEAD_BLOCKS on, blocking a sign-in's key sets CORE_MARK_SIGN_IN. So a block
 * without that mark is older. */
static bool has_old_block(const struct core_machine *m, const struct core_apikey *key)
{
    if (m->group.level < PROTO_LEVEL_OLD_BLOCKS || !key->limited.blocked)
        return false;
    return !(key->limited.marks & CORE_MARK_SIGN_IN) || (key->limited.marks & CORE_MARK_OLD_BLOCK);
}

void core_key_keep_origin(const struct core_machine *m, struct core_apikey *key)
{
    if (m->group.level < PROTO_LEVEL_LEAD_BLOCKS || !core_key_is_of_sign_in(key))
        return;
    if (has_old_block(m, key))
        key->limited.marks |= CORE_MARK_OLD_BLOCK;
    key->limited.marks |= CORE_MARK_SIGN_IN;
}

/* ---- whose block it is ---- */

static bool is_by_admin(const struct core_command *x)
{
    return (x->who.rights & PROTO_RIGHT_manage) != 0;
}

uint8_t core_key_blocker(const struct core_apikey *key)
{
    if (!key->limited.blocked)
        return 0;
    if ((key->limited.marks & BLOCK_MARKS) == CORE_MARK_LEAD_BLOCK)
        return PROTO_BLOCKER_lead;
    return PROTO_BLOCKER_admin;
}

enum proto_code core_key_block_lead_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_key_set *c = &x->c->body.key_set;
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, c->key);
    if (!proto_key_set_only_blocks(c) || !key || key->team != x->who.leads)
        return PROTO_FORBIDDEN;
    if (!c->blocked && core_key_blocker(key) == PROTO_BLOCKER_admin)
        return PROTO_FORBIDDEN;
    return PROTO_OK;
}

void core_key_block_set(const struct core_command *x, struct core_apikey *key, bool blocked)
{
    struct core_limited *state = &key->limited;
    if (!blocked)
        state->marks &= (uint8_t)~(BLOCK_MARKS | CORE_MARK_OLD_BLOCK);
    else if (!is_by_admin(x) && !state->blocked)
        state->marks |= CORE_MARK_LEAD_BLOCK;
    else if (is_by_admin(x) && (state->marks & CORE_MARK_LEAD_BLOCK))
        state->marks |= CORE_MARK_ADMIN_TOO;
    state->blocked = blocked;
}

/* ---- what it means for the member ---- */

bool core_key_block_binds(const struct core_machine *m, const struct core_apikey *key)
{
    if (m->group.level < PROTO_LEVEL_LEAD_BLOCKS || !key->limited.blocked || key->user == 0)
        return false;
    if (key->limited.marks & CORE_MARK_LEAD_BLOCK)
        return true;
    return core_key_is_of_sign_in(key) && !has_old_block(m, key);
}

/* Returns whether a block binds u, on a key that has all these marks. */
static bool has_binding_block(struct core_machine *m, const struct proto_uuid *org,
                              const struct core_user *u, unsigned marks)
{
    for (unsigned i = 0; i < u->keys_n; i++) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, u->keys[i]);
        if (key && core_key_block_binds(m, key) && (key->limited.marks & marks) == marks)
            return true;
    }
    return false;
}

bool core_key_block_binds_member(struct core_machine *m, const struct proto_uuid *org,
                                 const struct core_user *u)
{
    return has_binding_block(m, org, u, 0);
}

bool core_key_block_bars(struct core_machine *m, const struct core_command *x,
                         const struct core_user *u)
{
    const struct proto_key_create *c = &x->c->body.key_create;
    if (proto_is_sign_in_key(c->label, c->public))
        return core_key_block_binds_member(m, &x->org_id, u);
    return !is_by_admin(x) && has_binding_block(m, &x->org_id, u, CORE_MARK_LEAD_BLOCK);
}
