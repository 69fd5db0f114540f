/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/audit.h"

#include "ledger/core/people/invitation.h"
#include "ledger/core/page.h"
#include "ledger/core/people/user.h"
#include "proto/message/providers_audit.h"

/* A text that did not fit may end inside a character, which would make its row unreadable. */
static size_t whole_characters(const struct proto_text *t)
{
    size_t n = t->n;
    while (t->full && n > 0 && !proto_utf8_clean(core_str(t->base, n)))
        n--;
    return n;
}

void core_audit_number(struct proto_text *t, const char *label, uint64_t number)
{
    proto_text_put(t, label);
    proto_text_uint(t, number);
}

void core_audit_money(struct proto_text *t, const char *label, int64_t amount)
{
    proto_text_put(t, label);
    proto_text_money(t, amount);
}

struct core_actor core_actor_of(struct core_machine *m, const struct core_command *x)
{
    const struct proto_str ip = x->c->head.ip;
    struct core_actor by = {.user = core_authority_person(m, &x->who),
                            .role = (uint8_t)x->who.role,
                            .ip_n = (uint8_t)ip.n};
    if (ip.n > 0)
        memcpy(by.ip, ip.p, ip.n);
    return by;
}

/* Returns the number of the sender's admin token, or of its service if that is an edit token. */
static uint32_t token_of(struct core_machine *m, const struct core_command *x)
{
    struct core_key k;
    if (x->who.login)
        return x->who.login->token;
    if (x->org || !(x->who.rights & PROTO_RIGHT_providers))
        return 0;
    core_key_bytes(&k, CORE_TABLE_cred, x->c->head.cred.b, sizeof x->c->head.cred.b);
    const struct core_cred *cred = core_get(m, &k);
    return cred ? cred->key : 0;
}

void core_audit_write(struct core_machine *m, struct core_command *x)
{
    const struct core_actor by = core_actor_of(m, x);
    core_audit_write_for(m, x, &by);
}

void core_audit_write_for(struct core_machine *m, struct core_command *x,
                          const struct core_actor *by)
{
    static const struct proto_uuid group;
    const struct proto_command_head *head = &x->c->head;
    uint32_t number = x->org ? ++x->org->audits : ++m->group.audits;
    if (x->org)
        core_touch(m, x->org);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_audit, x->org ? &x->org_id : &group, number);
    size_t before = whole_characters(&x->before), after = whole_characters(&x->after);
    size_t reason = x->reason.n;
    struct core_audit *a = core_put(m, &k, sizeof *a + before + after + reason);
    a->index = m->at.index;
    a->time_us = core_now_us(m);
    a->before_n = (uint16_t)before;
    a->after_n = (uint16_t)after;
    a->reason_n = (uint16_t)reason;
    a->kind = head->kind;
    a->role = by->role;
    a->token = token_of(m, x);
    base_put_be(a->user, by->user, sizeof a->user);
    a->ip_n = by->ip_n;
    memcpy(a->actor, head->cred.b, sizeof a->actor);
    memcpy(a->ip, by->ip, sizeof a->ip);
    memcpy(a->text, x->before_text, before);
    memcpy(a->text + before, x->after_text, after);
    if (reason > 0)
        memcpy(a->text + before + after, x->reason.p, reason);
}

/* ---- queries ---- */
/* The number behind `prefix`, if the text begins with that; else 0. */
static uint32_t number_after(struct proto_str text, const char *prefix)
{
    const size_t n = strlen(prefix);
    uint32_t number = 0;
    if (text.n < n || memcmp(text.p, prefix, n) != 0)
        return 0;
    for (size_t i = n; i < text.n && text.p[i] >= '0' && text.p[i] <= '9'; i++)
        number = number * 10 + (uint32_t)(text.p[i] - '0');
    return number;
}

static struct proto_str address_in(struct page *p, struct proto_str text)
{
    const struct proto_uuid *org = &p->q->org;
    const struct core_invite *invite = core_invite_get(p->m, org, number_after(text, "invite="));
    return invite ? core_address_of(p->m, org, &invite->person)
                  : core_user_address(p->m, org, number_after(text, "member="));
}

static struct proto_str token_name(struct page *p, const struct core_audit *a)
{
    if (a->role == PROTO_ROLE_service) {
        struct core_key k;
        core_key_number(&k, CORE_TABLE_service, a->token);
        const struct core_service *s = core_get(p->m, &k);
        return s ? core_str(s->name, s->name_n) : core_str("", 0);
    }
    const struct core_token *t = core_get_numbered(p->m, CORE_TABLE_token, &p->q->org, a->token);
    return t ? core_str(t->label, t->label_n) : core_str("", 0);
}

/* The author of a change of providers takes the place of the edit token's name. */
static void name_author(struct page *p, struct proto_audit_row *v)
{
    struct proto_author author;
    if (v->kind != PROTO_CMD_providers_put || !proto_author_take(&v->reason, &author))
        return;
    v->who = core_str("", 0);
    v->member = author.member;
    v->address = core_user_address(p->m, &author.org, author.member);
}

static bool audit_row(struct page *p, uint32_t number)
{
    const struct core_audit *a = core_get_numbered(p->m, CORE_TABLE_audit, &p->q->org, number);
    if (!a)
        return true;
    struct proto_audit_row v = {.number = number,
                                .who = token_name(p, a),
                                .index = a->index,
                                .time_us = a->time_us,
                                .kind = a->kind,
                                .role = a->role,
                                .actor = core_str((const char *)a->actor, sizeof a->actor),
                                .ip = core_str((const char *)a->ip, a->ip_n),
                                .before = core_str(a->text, a->before_n),
                                .after = core_str(a->text + a->before_n, a->after_n),
                                .reason =
                                    core_str(a->text + a->before_n + a->after_n, a->reason_n)};
    v.member = (uint32_t)base_get_be(a->user, sizeof a->user);
    v.address = core_user_address(p->m, &p->q->org, v.member);
    v.about = address_in(p, v.after);
    if (v.about.n == 0)
        v.about = address_in(p, v.before);
    name_author(p, &v);
    RETURN_ROW(p, audit_row, &v)
}

/* A statement lists the month's payments from the trail. The right `books` reads only those. */
static bool is_selected(const struct page *p, unsigned kind)
{
    if (proto_asks_for_provider_changes(p->q))
        return kind == PROTO_CMD_providers_put;
    return kind == PROTO_CMD_deposit || kind == PROTO_CMD_payment_report;
}

static bool selected_row(struct page *p, uint32_t number)
{
    const bool begins_page = number + 1 == p->after || number == p->after + 1;
    if (number % PROTO_AUDIT_SCAN == 0 && !begins_page)
        return false; /* The next page begins here. */
    const struct core_audit *a = core_get_numbered(p->m, CORE_TABLE_audit, &p->q->org, number);
    return !a || !is_selected(p, a->kind) || audit_row(p, number);
}

static void read_audit(struct page *p)
{
    const uint32_t last = p->org ? p->org->audits : p->m->group.audits;
    core_page_row *row = audit_row;
    if (proto_asks_for_provider_changes(p->q) || !(p->who.rights & PROTO_RIGHT_audit))
        row = selected_row;
    if (p->q->of)
        core_page_list_back(p, last, row);
    else
        core_page_list(p, last, row);
}

const struct core_reader core_read_audit = {.rows = read_audit, .any_org = true};
