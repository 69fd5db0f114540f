/* SPDX-License-Identifier: Apache-2.0
 * Answers to queries. A query reads one org, or what belongs to none. The machine checks itself who
 * asks and what they may read (F36). The rows come from the query's reader (page.h). Nothing here
 * changes a record.
 */
#include "ledger/core/account.h"
#include "ledger/core/login.h"
#include "ledger/core/page.h"
#include "ledger/core/refusals.h"
#include "ledger/core/sight_rows.h"
#include "proto/message/providers_audit.h"

#include <errno.h>

/* The host has the rows of usage. The machine only says who may read them. */
const struct core_reader core_read_usage = {0}, core_read_calls = {0}, core_read_facts = {0},
                         core_read_live = {0}, core_read_gaps = {0}, core_read_provisional = {0};
/* The same holds for the edges' reports, and for the list of what needs attention. */
const struct core_reader core_read_edges = {0}, core_read_attention = {.any_org = true};

static const struct core_reader *const readers[PROTO_QUERY_LAST + 1] = {
#define X(number, name, ...) [number] = &core_read_##name,
    PROTO_QUERIES(X)
#undef X
};

/* usage_key: the only key whose usage the query asks for. */
static enum proto_code may_read(struct page *p, const struct core_reader *reader,
                                uint32_t usage_key)
{
    const struct proto_query_head *q = p->q;
    enum proto_code code = PROTO_OK;
    if (proto_query_public(q->kind))
        return PROTO_OK;
    if (q->kind == PROTO_QUERY_attention && proto_hash_none(&q->cred) && proto_uuid_none(&q->org))
        return PROTO_OK;
    p->who = core_authority_of(p->m, &q->cred);
    if (p->who.role == PROTO_ROLE_none)
        return PROTO_UNAUTHENTICATED;
    if (proto_asks_for_provider_changes(q) &&
        (p->who.rights & (PROTO_RIGHT_providers | PROTO_RIGHT_people)))
        return PROTO_OK;
    p->sight = core_sight_of(p->m, &p->who);
    if (!core_authority_may_read(&p->who, q->kind) || !core_sight_may_ask(p->sight, q->kind))
        return PROTO_FORBIDDEN;
    if (q->kind == PROTO_QUERY_whoami)
        return PROTO_OK; /* whoami_row checks whether the key may still be used */
    if (p->who.role == PROTO_ROLE_key && !core_authority_key(p->m, &p->who, &code))
        return code;
    if (q->kind == PROTO_QUERY_repeat)
        return PROTO_OK; /* The row belongs to no org, and only the request's sender can decrypt it. */
    if (!proto_uuid_none(&p->who.org) && !proto_uuid_eq(&q->org, &p->who.org))
        return PROTO_FORBIDDEN;
    if (proto_uuid_none(&q->org))
        return reader->any_org ? PROTO_OK : PROTO_ORG_UNKNOWN;
    p->org = core_org_get(p->m, &q->org);
    if (!p->org)
        return PROTO_ORG_UNKNOWN;
    if (p->who.role == PROTO_ROLE_key && p->org->paused == CORE_ORG_DELETED)
        return PROTO_KEY_REVOKED;
    if (p->who.role == PROTO_ROLE_key && proto_query_about_usage(q->kind) &&
        usage_key != p->who.key)
        return PROTO_FORBIDDEN;
    const bool must_open = p->who.role == PROTO_ROLE_operator && p->who.login;
    return must_open && !core_login_has_opened(p->who.login, p->org) ? PROTO_ORG_NOT_OPEN
                                                                     : PROTO_OK;
}

/* A client finds an org's name in the list of all orgs. */
static bool asks_about_others(const struct page *p)
{
    return core_is_other_org(&p->who, &p->q->org) ||
           (p->q->kind == PROTO_QUERY_orgs && proto_uuid_none(&p->q->org));
}

static void refuse_unknown(struct page *p)
{
    p->code = PROTO_MALFORMED;
}

/* Replicated time stands still while no entry comes. Sessions and budget windows end all the same. */
static void answer(struct page *p, struct proto_query *q, int64_t now_us)
{
    static const struct core_reader unknown = {.rows = refuse_unknown};
    const struct core_reader *reader = readers[p->q->kind] ? readers[p->q->kind] : &unknown;
    struct core_machine *m = p->m;
    const int64_t clock_us = m->at.clock_us;
    if (now_us > core_now_us(m) && !reader->log_time)
        m->at.clock_us = core_on_clock(m, now_us);
    p->after = p->q->after < UINT32_MAX ? (uint32_t)p->q->after : UINT32_MAX;
    const bool is_of_self = q->head.kind == PROTO_QUERY_child || q->head.kind == PROTO_QUERY_keys;
    if (is_of_self && proto_uuid_none(&q->head.org)) {
        const struct core_authority who = core_authority_of(m, &q->head.cred);
        if (who.role == PROTO_ROLE_key || q->head.kind == PROTO_QUERY_child)
            q->head.org = who.org;
    }
    p->code = may_read(p, reader, q->usage.key);
    if (p->code == PROTO_FORBIDDEN)
        core_refusals_note(m, &p->who, asks_about_others(p));
    if (p->code == PROTO_OK && reader->rows)
        reader->rows(p);
    if (core_code_may_be_stop(p->code))
        p->next = core_authority_stop(m, &p->q->cred, p->code);
    m->at.clock_us = clock_us;
}

bool core_machine_may_read(struct core_machine *m, const struct proto_hash *cred, unsigned kind)
{
    const struct core_authority who = core_authority_of(m, cred);
    return core_authority_may_read(&who, kind);
}

int core_machine_query(struct core_machine *m, const void *query, size_t n, int64_t now_us,
                       struct proto_writer *w)
{
    struct proto_query q = {0};
    if (m->failed)
        return m->failed;
    struct page p = {.m = m, .q = &q.head, .code = PROTO_OK};
    p.rows = proto_writer_over(m->rows, PROTO_ANSWER_MAX - 64); /* 64: the answer's own frame */
    if (!proto_query_get(query, n, &q, NULL) || q.head.kind < 1 || q.head.kind > PROTO_QUERY_LAST)
        p.code = PROTO_MALFORMED;
    else if (!m->group.initialised && q.head.kind != PROTO_QUERY_totals)
        p.code = PROTO_NOT_INITIALISED;
    else
        answer(&p, &q, now_us);
    if (m->failed == 0 &&
        !proto_answer_put(w, (uint16_t)p.code, p.next, p.n, p.rows.base, p.rows.n))
        core_fail(m, -EOVERFLOW, "an answer does not fit its bound");
    if (m->failed == 0)
        core_cache_trim(&m->cache);
    return m->failed;
}
