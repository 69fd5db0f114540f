/* SPDX-License-Identifier: Apache-2.0
 * The maker is stored in the index record of the key's public part, which each rotation replaces.
 *
 * Keys form *blocks* by their numbers. The index of labels has a *mark* for each block in which a
 * user has ever made a key, so that a leaver's keys are found without reading the other blocks.
 */
#include "ledger/core/people/key_maker.h"

#include "ledger/core/alert.h"
#include "ledger/core/label_index.h"
#include "ledger/core/people/user.h"

enum { BLOCK_KEYS = 256 };

/* `key` is any key of the block. */
static struct core_folded mark_of(uint32_t user, uint32_t key)
{
    struct core_folded mark;
    struct proto_text t = proto_text_over(mark.text, sizeof mark.text);
    proto_text_uint(&t, user);
    proto_text_put(&t, "/");
    proto_text_uint(&t, (key - 1) / BLOCK_KEYS);
    mark.n = (uint32_t)t.n;
    return mark;
}

static bool has_mark(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                     uint32_t key)
{
    const struct core_folded mark = mark_of(user, key);
    return core_label_find(m, org, CORE_TABLE_user, &mark) != NULL;
}

static void add_mark(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                     uint32_t key)
{
    if (user == 0 || core_machine_level(m) < PROTO_LEVEL_MANY_KEYS || has_mark(m, org, user, key))
        return;
    const struct core_folded mark = mark_of(user, key);
    core_label_add(m, org, CORE_TABLE_user, core_str(mark.text, mark.n), key);
}

static struct core_public *public_get(struct core_machine *m, struct proto_str public)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_public, public.p, public.n);
    return core_get(m, &k);
}

void core_key_maker_note(struct core_machine *m, const struct proto_uuid *org,
                         struct proto_str public, uint32_t user)
{
    struct core_public *p = public_get(m, public);
    struct core_user *u = core_user_get(m, org, user);
    if (!p || !u || core_machine_level(m) < PROTO_LEVEL_MAKERS)
        return;
    p->maker = user;
    core_touch(m, p);
    u->made_keys = 1;
    core_touch(m, u);
    add_mark(m, org, user, p->key);
}

uint32_t core_key_maker(struct core_machine *m, const struct core_apikey *key)
{
    const struct core_public *p = public_get(m, core_str(key->public, key->public_n));
    return p ? p->maker : 0;
}

/* ---- older keys ---- */
void core_key_makers_index(struct core_machine *m, const struct proto_uuid *org, uint32_t after)
{
    const uint32_t covered = core_labels_covered(m, org, CORE_TABLE_key);
    if (covered == after || core_people_get(m, org)->users == 0)
        return;
    for (uint32_t i = after; i < covered; i++) {
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, org, i + 1);
        if (key && !key->revoked)
            add_mark(m, org, core_key_maker(m, key), i + 1);
    }
}

/* Takes "NAME=VALUE " from the start of *text. Returns false if it begins otherwise. */
static bool take_field(struct proto_str *text, const char *name, struct proto_str *value)
{
    const uint32_t start = (uint32_t)strlen(name);
    uint32_t end = start;
    while (end < text->n && text->p[end] != ' ')
        end++;
    if (end >= text->n || memcmp(text->p, name, start) != 0)
        return false;
    *value = core_str(text->p + start, end - start);
    *text = core_str(text->p + end + 1, text->n - end - 1);
    return true;
}

/* The text about a personal key begins with "member=", so it is skipped. */
static void recover(struct core_machine *m, const struct proto_uuid *org,
                    const struct core_audit *a)
{
    struct proto_str text = core_str(a->text + a->before_n, a->after_n), number, public;
    if (take_field(&text, "key=", &number) && take_field(&text, "public=", &public))
        core_key_maker_note(m, org, public, (uint32_t)base_get_be(a->user, sizeof a->user));
}

void core_key_makers_recover(struct core_machine *m, const struct core_command *x)
{
    if (core_people_get(m, &x->org_id)->users == 0)
        return;
    for (uint32_t i = 0; i < x->org->audits && i < CORE_MAKER_AUDITS; i++) {
        const struct core_audit *a =
            core_get_numbered(m, CORE_TABLE_audit, &x->org_id, x->org->audits - i);
        if (a && (a->kind == PROTO_CMD_key_create || a->kind == PROTO_CMD_key_rotate))
            recover(m, &x->org_id, a);
    }
}

/* ---- the alert ---- */
/* The list leaves room for the longest number and for its longest end. */
enum { LIST_BYTES = PROTO_NAME_MAX - sizeof ", #4294967295  and 100000 more" };

/* A label that does not fit is left out. Returns false if the list is full. */
static bool list_key(struct proto_text *t, uint32_t number, const struct core_apikey *key)
{
    const bool label_fits = t->n + key->label_n <= LIST_BYTES;
    if (t->n > LIST_BYTES)
        return false;
    if (t->n > 0)
        proto_text_put(t, ", ");
    proto_text_put(t, "#");
    proto_text_uint(t, number);
    if (key->label_n > 0 && label_fits) {
        proto_text_put(t, " ");
        proto_text_raw(t, key->label, key->label_n);
    }
    return true;
}

void core_key_maker_leaves(struct core_machine *m, const struct core_command *x, uint32_t user)
{
    struct core_alert a = {
        .kind = PROTO_ALERT_maker_left, .scope = PROTO_SCOPE_member, .subject = user};
    struct proto_text list = proto_text_over(a.label, sizeof a.label);
    const uint32_t covered = core_labels_covered(m, &x->org_id, CORE_TABLE_key);
    uint32_t more = 0;
    bool is_marked = false;
    for (uint32_t i = 0; i < x->org->keys && m->failed == 0; i++) {
        if (i < covered && i % BLOCK_KEYS == 0)
            is_marked = has_mark(m, &x->org_id, user, i + 1);
        if (i < covered && !is_marked)
            continue;
        const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &x->org_id, i + 1);
        if (!key || key->revoked || core_apikey_expired(key, core_now_us(m)))
            continue;
        if (core_key_maker(m, key) == user && !list_key(&list, i + 1, key))
            more++;
    }
    if (more > 0) {
        proto_text_put(&list, " and ");
        proto_text_uint(&list, more);
        proto_text_put(&list, " more");
    }
    a.label_n = (uint8_t)list.n;
    if (list.n > 0)
        core_alert_owners(m, &x->org_id, x->org, &a);
}
