/* SPDX-License-Identifier: Apache-2.0
 * What an org may take of the providers' accounts without paying: stored bytes (batch_store) and
 * requests (batch_use). Also its settings for them (batch_set, and the query batch_quota).
 *
 * No command runs when an upload expires. So its bytes are added to the hour and to the day in which
 * it ends, and only the hours and days that lie ahead are summed.
 */
#include "ledger/core/batch/batch.h"
#include "ledger/core/page.h"
#include "proto/base/bytes.h"

#define MINUTE_US INT64_C(60000000)
#define HOUR_US (60 * MINUTE_US)
#define DAY_US (24 * HOUR_US)

/* ---- counts ---- */
static void count_key(struct core_key *k, const struct proto_uuid *org, char kind, uint64_t number)
{
    uint8_t tail[1 + sizeof number] = {(uint8_t)kind};
    base_put_be(tail + 1, number, sizeof number);
    core_key_org_bytes(k, CORE_TABLE_batch_count, org, tail, sizeof tail);
}

/* Zeros: there is none, or its time has passed. */
static struct core_batch_count count_of(struct core_machine *m, const struct proto_uuid *org,
                                        char kind, uint64_t number)
{
    struct core_key k;
    count_key(&k, org, kind, number);
    const struct core_batch_count *count = core_get(m, &k);
    return count && count->keep_until_us >= m->at.clock_us ? *count : (struct core_batch_count){0};
}

static void add_count(struct core_machine *m, const struct proto_uuid *org, char kind,
                      uint64_t number, int64_t until_us, int64_t bytes)
{
    struct core_key k;
    const struct core_batch_count sum = {until_us, count_of(m, org, kind, number).bytes + bytes};
    count_key(&k, org, kind, number);
    *(struct core_batch_count *)core_put(m, &k, sizeof sum) = sum;
}

/* ---- settings ---- */
static struct core_batch_quota settings_of(struct core_machine *m, const struct proto_uuid *org)
{
    const struct core_batch_quota *q = core_get_numbered(m, CORE_TABLE_batch_quota, org, 0);
    return q ? *q : (struct core_batch_quota){0};
}

struct core_batch_quota core_batch_quota(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_batch_quota q = settings_of(m, org);
    q.max_stored = q.max_stored != 0 ? q.max_stored : PROTO_BATCH_STORED;
    q.max_requests = q.max_requests != 0 ? q.max_requests : PROTO_BATCH_REQUESTS;
    return q;
}

static void print_settings(struct proto_text *t, struct core_batch_quota q)
{
    proto_text_put(t, "max_stored_bytes=");
    proto_text_int(t, q.max_stored);
    proto_text_put(t, " max_requests=");
    proto_text_uint(t, q.max_requests);
    proto_text_put(t, q.shared_list ? " shared_list" : "");
}

PROTO_DEFINE_MERGE(batch_set)

static enum proto_code set_check(const struct proto_command *c)
{
    const struct proto_batch_set *v = &c->body.batch_set;
    return core_valid_if(v->max_stored >= 0 && v->max_requests <= PROTO_BATCH_REQUESTS_MAX);
}

static enum proto_code set_may(struct core_machine *m, const struct core_command *x)
{
    const uint32_t of_admins = 1u << offsetof(struct proto_batch_set_nth, shared_list);
    (void)m;
    return x->who.role == PROTO_ROLE_operator || x->c->body.batch_set.given == of_admins
               ? PROTO_OK
               : PROTO_FORBIDDEN;
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    const struct core_batch_quota old = settings_of(m, &x->org_id);
    struct proto_batch_set s = {old.shared_list, old.max_stored, old.max_requests, 0};
    struct core_key k;
    print_settings(&x->before, core_batch_quota(m, &x->org_id));
    proto_batch_set_merge(&s, &x->c->body.batch_set);
    core_key_org_number(&k, CORE_TABLE_batch_quota, &x->org_id, 0);
    *(struct core_batch_quota *)core_put(m, &k, sizeof old) = (struct core_batch_quota){
        .max_stored = s.max_stored, .max_requests = s.max_requests, .shared_list = s.shared_list};
    print_settings(&x->after, core_batch_quota(m, &x->org_id));
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_batch_set = {
    .check = set_check, .may = set_may, .run = set_run};

/* ---- stored bytes ---- */
static int64_t stored_now(struct core_machine *m, const struct proto_uuid *org)
{
    const int64_t now_us = m->at.clock_us, tomorrow = now_us / DAY_US + 1;
    int64_t sum = 0;
    for (int64_t hour = now_us / HOUR_US; hour < 24 * tomorrow; hour++)
        sum += count_of(m, org, 'h', (uint64_t)hour).bytes;
    for (int64_t day = tomorrow; day <= (now_us + PROTO_BATCH_STORE_US) / DAY_US; day++)
        sum += count_of(m, org, 'd', (uint64_t)day).bytes;
    return sum;
}

/* Negative bytes take the upload off again. */
static void add_upload(struct core_machine *m, const struct proto_uuid *org, uint64_t name,
                       int64_t ends_us, int64_t bytes)
{
    const int64_t hour = ends_us / HOUR_US, day = ends_us / DAY_US;
    add_count(m, org, 'u', name, (hour + 1) * HOUR_US - 1, bytes);
    add_count(m, org, 'h', (uint64_t)hour, (hour + 1) * HOUR_US - 1, bytes);
    add_count(m, org, 'd', (uint64_t)day, (day + 1) * DAY_US - 1, bytes);
}

void core_batch_give_back(struct core_machine *m, const struct proto_uuid *org, uint64_t name)
{
    const struct core_batch_count upload = count_of(m, org, 'u', name);
    if (upload.bytes > 0)
        add_upload(m, org, name, upload.keep_until_us, -upload.bytes);
}

static enum proto_code store_check(const struct proto_command *c)
{
    const struct proto_batch_store *v = &c->body.batch_store;
    return core_valid_if(v->bytes == 0 ||
                         (v->bytes > 0 && v->ttl_us > 0 && v->ttl_us <= PROTO_BATCH_STORE_US));
}

static void store_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_store *v = &x->c->body.batch_store;
    const int64_t bytes = v->bytes > PROTO_BATCH_STORE_MIN ? v->bytes : PROTO_BATCH_STORE_MIN;
    const int64_t most = core_batch_quota(m, &x->org_id).max_stored;
    const int64_t stored = stored_now(m, &x->org_id);
    core_answer(x, PROTO_OK);
    if (v->bytes == 0) {
        if (!core_trial_ends(x))
            core_batch_give_back(m, &x->org_id, v->name);
    } else if (count_of(m, &x->org_id, 'u', v->name).bytes > 0) {
        x->r->flags = PROTO_FLAG_DUPLICATE;
    } else if (bytes > most - stored) {
        *x->r = (struct proto_result){.code = PROTO_QUOTA_EXCEEDED, .shape = PROTO_SHAPE_short_of};
        x->r->body.short_of = (struct proto_short_of){
            .org = x->org_id, .needed = bytes, .available = most, .held = stored};
    } else if (!core_trial_ends(x)) {
        add_upload(m, &x->org_id, v->name, m->at.clock_us + v->ttl_us, bytes);
    }
}

const struct core_handler core_handle_batch_store = {.check = store_check, .run = store_run};

static bool quota_row(struct page *p)
{
    const struct core_batch_quota q = core_batch_quota(p->m, &p->q->org);
    const struct proto_batch_quota_row v = {
        .shared_list = q.shared_list || core_machine_level(p->m) < PROTO_LEVEL_OWN_BATCHES,
        .max_stored = q.max_stored,
        .max_requests = q.max_requests,
        .stored = stored_now(p->m, &p->q->org)};
    RETURN_ROW(p, batch_quota_row, &v)
}

static void read_quota(struct page *p)
{
    (void)quota_row(p);
}

const struct core_reader core_read_batch_quota = {.rows = read_quota};

/* ---- requests ---- */
/* Each request takes its share of a minute to pay off, and at most a minute's worth may be open. */
struct ration {
    char kind;
    uint32_t whose, limit;
    int64_t until_us; /* when all is paid off, with the command's requests */
};

/* False: x is refused. */
static bool has_room(struct core_machine *m, struct core_command *x, struct ration *r)
{
    const uint32_t n = x->c->body.batch_use.requests;
    const int64_t now_us = m->at.clock_us, each_us = MINUTE_US / r->limit;
    const int64_t paid_us = count_of(m, &x->org_id, r->kind, r->whose).keep_until_us;
    const int64_t from_us = paid_us > now_us ? paid_us : now_us;
    const int64_t wait_us = from_us + each_us * (n < r->limit ? n : r->limit) - MINUTE_US - now_us;
    r->until_us = from_us + each_us * n;
    if (wait_us <= 0)
        return true;
    *x->r = (struct proto_result){.code = PROTO_LIMIT_REQUESTS, .shape = PROTO_SHAPE_limited};
    x->r->body.limited =
        (struct proto_limited){.org = x->org_id,
                               .scope = r->kind == 'o' ? PROTO_SCOPE_org : PROTO_SCOPE_key,
                               .limit = r->limit,
                               .wait_us = wait_us};
    return false;
}

static enum proto_code use_check(const struct proto_command *c)
{
    return core_valid_if(c->body.batch_use.requests > 0);
}

static void use_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_batch_use *v = &x->c->body.batch_use;
    const struct core_batching y = core_batch_get(m, &x->org_id, v->batch);
    const bool deleted = x->org->paused == CORE_ORG_DELETED;
    enum proto_code code = deleted ? PROTO_KEY_REVOKED : PROTO_OK;
    const struct core_apikey *key = deleted ? NULL : core_authority_key(m, &x->who, &code);
    if (key && y.b && core_batch_tie(m, &y, &x->who) == CORE_BATCH_CLOSED)
        code = PROTO_NOT_FOUND;
    else if (key && y.b && v->deletes && !proto_batch_ended(y.b->state))
        code = PROTO_BATCH_TAKEN;
    core_answer(x, code);
    if (!key || code != PROTO_OK)
        return;
    const uint32_t limit = core_batch_quota(m, &x->org_id).max_requests;
    struct ration own = {key->user ? 'm' : 'k', key->user ? key->user : x->who.key, limit, 0};
    struct ration all = {'o', 0, limit * PROTO_BATCH_ORG_TIMES, 0};
    if (!has_room(m, x, &own) || !has_room(m, x, &all) || core_trial_ends(x))
        return;
    add_count(m, &x->org_id, own.kind, own.whose, own.until_us, 0);
    add_count(m, &x->org_id, all.kind, all.whose, all.until_us, 0);
}

const struct core_handler core_handle_batch_use = {
    .check = use_check, .may = core_may_if_key, .run = use_run};
