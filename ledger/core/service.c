/* SPDX-License-Identifier: Apache-2.0
 * Services: edges that do more than serve calls, such as delivering alerts. Each has a token. Its
 * credential's record names no org, and the service's number instead of a key's.
 */
#include "ledger/core/handler.h"
#include "ledger/core/page.h"

static void print_service(struct proto_text *t, uint32_t number, const struct core_service *s)
{
    proto_text_put(t, "service=");
    proto_text_uint(t, number);
    proto_text_put(t, " name=");
    proto_text_json(t, core_str(s->name, s->name_n));
    proto_text_put(t, " rights=");
    proto_text_uint(t, s->rights);
}

static enum proto_code make_check(const struct proto_command *c)
{
    const struct proto_service_make *v = &c->body.service_make;
    return core_valid_if(v->name.n > 0 && v->rights != 0 &&
                         v->rights <= (PROTO_SERVICE_MAIL | PROTO_SERVICE_PEOPLE |
                                       PROTO_SERVICE_BILLING | PROTO_SERVICE_BATCHES |
                                       PROTO_SERVICE_PROVIDERS) &&
                         !proto_hash_none(&v->secret));
}

static void make_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_service_make *v = &x->c->body.service_make;
    struct core_group *g = &m->group;
    if (core_secret_taken(m, &v->secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    if (g->live_services >= CORE_SERVICES_MAX || g->services == UINT32_MAX) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    g->live_services++;
    struct core_key k;
    core_key_number(&k, CORE_TABLE_service, ++g->services);
    struct core_service *s = core_put(m, &k, sizeof *s);
    s->cred = v->secret;
    s->created_us = core_now_us(m);
    s->rights = v->rights;
    s->name_n = (uint8_t)v->name.n;
    memcpy(s->name, v->name.p, v->name.n);
    core_key_bytes(&k, CORE_TABLE_cred, v->secret.b, sizeof v->secret.b);
    struct core_cred *cred = core_put(m, &k, sizeof *cred);
    cred->key = g->services;
    print_service(&x->after, g->services, s);
    core_answer_created(x, g->services);
}

const struct core_handler core_handle_service_make = {
    .check = make_check, .run = make_run, .org = CORE_ORG_NONE};

static void revoke_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_service_revoke *v = &x->c->body.service_revoke;
    struct core_key k;
    core_key_number(&k, CORE_TABLE_service, v->service);
    struct core_service *s = core_get(m, &k);
    x->reason = v->reason;
    if (!s || s->revoked) {
        core_answer(x, PROTO_NOT_FOUND);
        return;
    }
    print_service(&x->before, v->service, s);
    core_key_bytes(&k, CORE_TABLE_cred, s->cred.b, sizeof s->cred.b);
    void *cred = core_get(m, &k);
    if (cred)
        core_drop(m, cred);
    s->revoked = 1;
    core_touch(m, s);
    m->group.live_services--;
    proto_text_put(&x->after, "revoked");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_service_revoke = {.run = revoke_run, .org = CORE_ORG_NONE};

/* ---- queries ---- */
static bool service_row(struct page *p, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_service, number);
    const struct core_service *s = core_get(p->m, &k);
    if (!s)
        return true;
    struct proto_service_row v = {.service = number,
                                  .name = core_str(s->name, s->name_n),
                                  .rights = s->rights,
                                  .revoked = s->revoked,
                                  .created_us = s->created_us};
    RETURN_ROW(p, service_row, &v)
}

static void read_services(struct page *p)
{
    core_page_list(p, p->m->group.services, service_row);
}

const struct core_reader core_read_services = {.rows = read_services, .any_org = true};
