/* SPDX-License-Identifier: Apache-2.0
 * The edge does not know who has an account. So every address gets the same work and the same answer.
 */
#include "edge/people/password.h"

/* It may be empty. false: the call has failed. */
static bool read_password(struct admin_call *c, struct people_password *out)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(c->body, "password");
    const struct proto_str typed = {yyjson_mut_get_str(v), (uint32_t)yyjson_mut_get_len(v)};
    if (typed.p != NULL && people_password_normalize(typed, out))
        return true;
    admin_call_fail_field(c, "password", ": expected a text of at most 1,024 bytes");
    return false;
}

static bool is_wanted(void *arg)
{
    const struct admin_call *c = arg;
    return !http_request_is_gone(c->req);
}

static void fail_busy(struct admin_call *c)
{
    people_events.n[PEOPLE_EVENT_busy]++;
    people_call_retry_in(c, 2000);
    admin_call_fail(c, 503, "unavailable",
                    "too many passwords are being checked: try again in a moment");
}

/* Wipes the password. false: `done` will not come. */
static bool prove(struct admin_call *c, struct people_password *password,
                  const struct proto_hash *person, void (*done)(void *, const struct proto_hash *))
{
    const struct people_proof_order order = {password, admin_call_vault(c), person, is_wanted, done,
                                             c};
    const int rc = people_prover_add(&c->port->people->prover, &order);
    explicit_bzero(password, sizeof *password);
    c->party.role = PROTO_ROLE_service; /* so it takes no place from the sender's other calls */
    return rc == 0;
}

/* ---- signing in ---- */

/* A try is counted when it begins. So one sender can never fill the prover's queue. */
static void do_not_count(struct admin_call *c)
{
    people_throttle_return(&c->port->people->failures, c->command.head.ip, c->began_ms);
}

static void on_used(struct admin_call *c, const struct ledger_answer *a)
{
    const struct proto_result *r = a->result;
    people_events
        .n[r->code == PROTO_OK ? PEOPLE_EVENT_password_taken : PEOPLE_EVENT_password_refused]++;
    if (r->code != PROTO_SIGN_IN_FAILED && r->code != PROTO_SIGN_IN_BLOCKED)
        do_not_count(c);
    if (r->shape == PROTO_SHAPE_limited)
        people_call_retry_in(c, (uint64_t)(r->body.limited.wait_us + 999) / 1000);
    people_call_signed_in(c, a);
}

static void on_proof_to_use(void *arg, const struct proto_hash *proof)
{
    struct admin_call *c = arg;
    struct proto_password_use *v = &c->command.body.password_use;
    if (proof == NULL || !is_wanted(c)) { /* a session that nobody gets would end an older one */
        fail_busy(c);
        return;
    }
    v->proof = *proof;
    admin_session_make(c, &v->secret);
    admin_call_submit(c, on_used);
}

void people_password_use(struct admin_call *c)
{
    struct proto_password_use *v = &c->command.body.password_use;
    struct people_password password;
    char address[PROTO_ADDRESS_MAX + 1];
    if (!people_call_begin(c) || !people_call_address(c, address) ||
        !people_call_counts(c, &c->port->people->failures, c->command.head.ip,
                            "wrong passwords came from your network") ||
        !read_password(c, &password))
        return;
    c->command.head.kind = PROTO_CMD_password_use;
    vault_proof(admin_call_vault(c), &v->vault);
    vault_address_id(admin_call_vault(c), proto_str_of(address), &v->person);
    if (!prove(c, &password, &v->person, on_proof_to_use)) {
        do_not_count(c);
        fail_busy(c);
    }
}

/* ---- a new password ---- */

static void on_proof_to_set(void *arg, const struct proto_hash *proof)
{
    struct admin_call *c = arg;
    if (proof == NULL) {
        fail_busy(c);
        return;
    }
    c->command.body.password_set.proof = *proof;
    admin_call_submit(c, admin_call_decided);
}

static void set_for(struct admin_call *c, struct proto_str sealed, struct people_password *password)
{
    char address[VAULT_TEXT_MAX + 1];
    struct proto_hash person;
    if (!vault_open(admin_call_vault(c), sealed, address)) {
        admin_call_refused(c, &(struct proto_result){.code = PROTO_VAULT_DIFFERS});
        return;
    }
    vault_address_id(admin_call_vault(c), proto_str_of(address), &person);
    if (people_call_counts(c, &c->port->people->failures,
                           (struct proto_str){(const char *)person.b, sizeof person.b},
                           "new passwords were set for you") &&
        !prove(c, password, &person, on_proof_to_set))
        fail_busy(c);
}

/* A sender that is no user has no salt. Its command goes without a proof, and is refused. */
static void on_sender(struct admin_call *c, const struct ledger_answer *a)
{
    struct people_password password;
    union admin_row row;
    if (!admin_answer_row(a, PROTO_QUERY_whoami, &row)) {
        admin_call_fail(c, 502, "protocol", "the ledger's answer cannot be read");
        return;
    }
    if (!read_password(c, &password))
        return;
    c->command.head.kind = PROTO_CMD_password_set;
    c->command.head.org = row.whoami.org;
    vault_proof(admin_call_vault(c), &c->command.body.password_set.vault);
    if (password.n == 0 || row.whoami.member == 0)
        admin_call_submit(c, admin_call_decided);
    else if (password.n < PEOPLE_PASSWORD_MIN)
        admin_call_fail_field(c, "password", " is too short: it needs at least 15 characters");
    else
        set_for(c, row.whoami.address, &password);
    explicit_bzero(&password, sizeof password);
}

void people_password_set(struct admin_call *c)
{
    c->query.head.kind = PROTO_QUERY_whoami;
    if (admin_credential_read(c) && people_call_is_served(c))
        admin_call_ask(c, on_sender);
}
