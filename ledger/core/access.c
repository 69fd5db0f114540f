/* SPDX-License-Identifier: Apache-2.0
 * Keeps the lists of models of orgs, teams and members, and checks calls against them.
 */
#include "ledger/core/access.h"

#include "ledger/core/models.h"
#include "ledger/core/people/user.h"

_Static_assert((PROTO_LIST_operator - 1) * (PROTO_LIST_MAX + 2) +
                       PROTO_MAX_allowed * (PROTO_NAME_MAX + 1) + 2 <
                   PROTO_LISTS_MAX,
               "all lists of a key fit");

static void key_of(struct core_key *k, const struct proto_uuid *org, enum proto_list_owner owner,
                   uint32_t number)
{
    uint8_t tail[1 + sizeof number] = {(uint8_t)owner};
    base_put_be(tail + 1, number, sizeof number);
    core_key_org_bytes(k, CORE_TABLE_model_list, org, tail, sizeof tail);
}

struct proto_str core_list_get(struct core_machine *m, const struct proto_uuid *org,
                               enum proto_list_owner owner, uint32_t number)
{
    struct core_key k;
    key_of(&k, org, owner, number);
    const struct core_model_list *list = core_get(m, &k);
    return list ? core_str(list->text, list->n) : core_str("", 0);
}

void core_list_drop(struct core_machine *m, const struct proto_uuid *org,
                    enum proto_list_owner owner, uint32_t number)
{
    struct core_key k;
    key_of(&k, org, owner, number);
    void *list = core_get(m, &k);
    if (list)
        core_drop(m, list);
}

/* Compares patterns as text, too. An empty list has every entry. */
static bool has_entry(struct proto_str list, struct proto_str wanted)
{
    bool found = list.n == 0;
    for (struct proto_str entry; !found && proto_list_next(&list, &entry);)
        found = proto_str_eq(entry, wanted);
    return found;
}

/* The audit trail cuts a long text off, so the entries that the other list lacks come first. */
static void print_list(struct proto_text *t, struct proto_str list, struct proto_str other)
{
    const char *before = " models=";
    struct proto_str entry;
    if (list.n == 0)
        proto_text_put(t, " models=*");
    for (int shared = 0; shared < 2; shared++)
        for (struct proto_str rest = list; !t->full && proto_list_next(&rest, &entry);) {
            if (has_entry(other, entry) != shared)
                continue;
            proto_text_put(t, before);
            proto_text_json(t, entry);
            before = ",";
        }
}

void core_list_set(struct core_machine *m, struct core_command *x, enum proto_list_owner owner,
                   uint32_t number, struct proto_str list)
{
    const struct proto_str old = core_list_get(m, &x->org_id, owner, number);
    struct core_key k;
    if (proto_str_eq(old, list))
        return;
    if (x->before.n > 0)
        print_list(&x->before, old, list);
    print_list(&x->after, list, old);
    if (list.n == 0) {
        core_list_drop(m, &x->org_id, owner, number);
        return;
    }
    key_of(&k, &x->org_id, owner, number);
    struct core_model_list *record = core_put(m, &k, sizeof *record + list.n);
    record->n = list.n;
    memcpy(record->text, list.p, list.n);
    x->org->limited.has_had |= (uint8_t)(1U << owner);
    core_touch(m, x->org);
}

/* ---- the lists of one key ---- */
static struct proto_str list_for(struct core_machine *m, const struct proto_uuid *org_id,
                                 const struct core_org *org, unsigned owner, uint32_t team,
                                 uint32_t member)
{
    const uint32_t number = owner == PROTO_LIST_member ? member
                            : owner == PROTO_LIST_team ? team
                                                       : 0;
    if (!(org->limited.has_had >> owner & 1) || (number == 0 && owner < PROTO_LIST_org))
        return core_str("", 0);
    return core_list_get(m, org_id, owner, number);
}

unsigned core_lists_refuse(struct core_machine *m, const struct core_command *x,
                           const struct core_apikey *key, const struct proto_candidate *model)
{
    for (unsigned owner = PROTO_LIST_member; owner <= PROTO_LIST_operator; owner++)
        if (!proto_list_allows(list_for(m, &x->org_id, x->org, owner, key->team, key->user),
                               model->model, model->price))
            return owner;
    return 0;
}

static void put_byte(struct proto_text *t, unsigned byte)
{
    proto_text_raw(t, &(char){(char)byte}, 1);
}

/* A name with a comma cannot be an entry. It is left out, so edges refuse it. */
static void put_own(struct proto_text *t, uint32_t n, const struct proto_allowed *models)
{
    if (n == 0)
        return;
    put_byte(t, PROTO_LIST_key);
    for (uint32_t i = 0; i < n; i++) {
        const struct proto_str name = models[i].model;
        proto_text_put(t, i > 0 ? "," : "");
        if (memchr(name.p, ',', name.n))
            proto_text_put(t, PROTO_NO_MODEL);
        else
            proto_text_raw(t, name.p, name.n);
    }
    put_byte(t, '\n');
}

void core_lists_tell(struct core_machine *m, const struct core_org *org,
                     const struct core_path *path, struct proto_identity *v)
{
    struct proto_text t = proto_text_over((char *)m->texts, PROTO_LISTS_MAX);
    struct proto_str entry;
    put_own(&t, v->models.n, v->models.e);
    const size_t own_bytes = t.n;
    for (uint32_t i = 0; i < path->n; i++) {
        struct proto_allowed models[PROTO_MAX_allowed];
        put_own(&t, core_models_unpack(path->e[i]->tail, path->e[i]->models_bytes, models), models);
    }
    for (unsigned owner = PROTO_LIST_member; owner <= PROTO_LIST_operator; owner++) {
        const struct proto_str list = list_for(m, &v->org, org, owner, v->team, v->member);
        if (list.n == 0)
            continue;
        put_byte(&t, owner);
        proto_text_raw(&t, list.p, list.n);
        put_byte(&t, '\n');
    }
    if (t.n == own_bytes)
        return;
    if (t.full) { /* Only children's lists can be too long. A part of them would allow too much. */
        t = proto_text_over(t.base, PROTO_LISTS_MAX);
        put_own(&t, 1, &(struct proto_allowed){proto_str_of(PROTO_NO_MODEL)});
    }
    v->lists = core_str(t.base, t.n);
    struct proto_lists_walk walk = {.lists = v->lists, .rest = v->lists};
    v->models.n = 0;
    while (v->models.n < PROTO_MAX_allowed && proto_lists_common(&walk, &entry))
        v->models.e[v->models.n++].model = entry;
    if (v->models.n == 0)
        v->models.e[v->models.n++].model = proto_str_of(PROTO_NO_MODEL);
}

/* ---- members ---- */
enum proto_code core_access_may_bind(struct core_machine *m, const struct core_command *x,
                                     uint32_t member)
{
    const struct core_user *u = core_user_live(m, &x->org_id, member);
    const bool own = member == x->who.user && x->who.role != PROTO_ROLE_owner;
    return !u || (!own && core_authority_manages(&x->who, u->role)) ? PROTO_OK : PROTO_FORBIDDEN;
}
