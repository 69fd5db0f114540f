/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/link.h"

#include "edge/courier/smtp.h"
#include "edge/fetch/mail_slot.h"
#include "edge/people/letters.h"
#include "edge/people/ticket.h"
#include "proto/admin/person.h"
#include "proto/base/log.h"

#include <errno.h>
#include <stdlib.h>

enum { FIRST_PAUSE_MS = 1000 };
enum mail_state { ASKING, WAITING, SENDING };

struct people_mail {
    TAILQ_ENTRY(people_mail) link;
    struct people *people;
    enum mail_state state;
    enum proto_letter kind;
    unsigned attempts;
    uint64_t due_ms;
    struct smtp_mail *smtp;
    struct people_ticket to;     /* its org counts only for signing up */
    struct edge_sign_in attempt; /* the request is answered before the ledger refuses it */
    bool domain_closed;          /* it asks to sign up in a domain that may not */
    char id[PROTO_UUID_TEXT];
    char secret[PEOPLE_TICKET_TEXT];
};

static unsigned count(const struct people *p, enum mail_state state)
{
    unsigned n = 0;
    for (struct people_mail *m = TAILQ_FIRST(&p->mails); m != NULL; m = TAILQ_NEXT(m, link))
        n += m->state == state;
    return n;
}

static void end(struct people_mail *m)
{
    TAILQ_REMOVE(&m->people->mails, m, link);
    m->people->n_mails--;
    smtp_free(m->smtp);
    explicit_bzero(m, sizeof *m);
    free(m);
}

static void lose(struct people_mail *m, const char *cause)
{
    people_events.n[PEOPLE_EVENT_mail_lost]++;
    base_log_seldom(BASE_LOG_WARN, "sign_in_mail_lost", cause, NULL);
    end(m);
}

/* ---- sending ---- */

static void on_turn(uv_timer_t *timer);

static void on_sent(void *arg, const struct verdict *how)
{
    struct people_mail *m = arg;
    struct people *p = m->people;
    if (how->outcome == PROTO_OUTCOME_DONE) {
        people_events.n[PEOPLE_EVENT_mail_sent]++;
        end(m);
    } else if (how->outcome == PROTO_OUTCOME_DEAD || m->attempts == PEOPLE_MAIL_ATTEMPTS) {
        lose(m, how->note);
    } else {
        base_log_seldom(BASE_LOG_WARN, "sign_in_mail_delayed", how->note, NULL);
        m->state = WAITING;
        m->due_ms = uv_now(p->service->loop) + ((uint64_t)FIRST_PAUSE_MS << (m->attempts - 1));
        smtp_free(m->smtp);
        m->smtp = NULL;
    }
    uv_timer_start(&p->mail_turn, on_turn, 0, 0);
}

static int send_letter(struct people_mail *m)
{
    struct people *p = m->people;
    const struct edge_config *config = p->port->reloaded;
    const struct courier_secret_files file = {.smtp_password = config->courier.files.smtp_password};
    struct letter *l = malloc(sizeof *l);
    if (l == NULL)
        return -ENOMEM;
    courier_secrets_renew(&p->secrets, &file);
    people_letter_write(l, m->kind, config->web.url, m->to.address, m->secret);
    const struct smtp_order order = {.loop = p->service->loop,
                                     .config = &config->courier,
                                     .password = p->secrets.smtp_password,
                                     .to = m->to.address,
                                     .id = m->id,
                                     .letter = l,
                                     .done = on_sent,
                                     .arg = m};
    m->state = SENDING;
    m->attempts++;
    const int rc = smtp_send(&order, &m->smtp);
    explicit_bzero(l->link, sizeof l->link);
    free(l);
    return rc;
}

/* Starts the mails that are due, the oldest first. It comes again for the next one that will be. */
static void on_turn(uv_timer_t *timer)
{
    struct people *p = timer->data;
    const uint64_t now_ms = uv_now(p->service->loop);
    uint64_t next_ms = UINT64_MAX;
    unsigned sending = count(p, SENDING);
    for (struct people_mail *m = TAILQ_FIRST(&p->mails), *next; m != NULL; m = next) {
        next = TAILQ_NEXT(m, link);
        if (m->state != WAITING || sending == MAIL_SLOTS)
            continue;
        if (m->due_ms > now_ms) {
            next_ms = m->due_ms < next_ms ? m->due_ms : next_ms;
            continue;
        }
        const int rc = send_letter(m);
        if (rc < 0)
            lose(m, uv_strerror(rc));
        else
            sending++;
    }
    if (next_ms != UINT64_MAX)
        uv_timer_start(timer, on_turn, next_ms - now_ms, 0);
}

/* ---- asking ---- */

static void on_asked(void *arg, const struct ledger_answer *a)
{
    struct people_mail *m = arg;
    struct people *p = m->people;
    if (a->outcome != LEDGER_ANSWERED || p->service->closed) {
        lose(m, "the ledger has not answered");
        return;
    }
    const unsigned code = a->result->code, kind = a->result->body.created.number;
    if (code == PROTO_NOT_FOUND || code == PROTO_LIMIT_REQUESTS) {
        edge_sign_in_refused(&m->attempt, code == PROTO_NOT_FOUND && m->domain_closed
                                              ? "sign_up_closed"
                                              : proto_code_name(code));
        end(m);
    } else if (code != PROTO_OK || kind < PROTO_LETTER_LINK || kind > PROTO_LETTER_USE_SSO) {
        people_service_note(p, code);
        lose(m, proto_code_name(code));
    } else {
        m->state = WAITING;
        m->kind = kind;
        if (kind == PROTO_LETTER_USE_SSO)
            edge_sign_in_refused(&m->attempt, proto_code_name(PROTO_SSO_REQUIRED));
        if (kind == PROTO_LETTER_SIGN_UP)
            people_ticket_seal(&m->to, &p->port->config->web.vault, m->secret);
        uv_timer_start(&p->mail_turn, on_turn, 0, 0);
    }
}

static bool ask_ledger(struct admin_call *c, const char *address, bool sign_up)
{
    struct people *p = c->port->people;
    struct proto_link_ask *v = &c->command.body.link_ask;
    struct people_mail *m = p->n_mails < PEOPLE_MAILS_MAX ? calloc(1, sizeof *m) : NULL;
    if (m == NULL)
        return false;
    m->people = p;
    TAILQ_INSERT_TAIL(&p->mails, m, link);
    p->n_mails++;
    ledger_new_id(&m->to.org);
    memcpy(m->to.address, address, strlen(address) + 1);
    proto_uuid_print(&c->command.head.id, m->id);
    admin_make_web_secret(m->secret, &v->secret);

    c->command.head.kind = PROTO_CMD_link_ask;
    vault_proof(admin_call_vault(c), &v->vault);
    vault_address_id(admin_call_vault(c), proto_str_of(address), &v->person);
    v->sign_up = sign_up && edge_people_may_sign_up(&c->port->reloaded->people, address);
    m->domain_closed = sign_up && !v->sign_up;
    m->attempt = c->attempt;
    if (edge_service_submit(p->service, &c->command, on_asked, m))
        return true;
    end(m);
    return false;
}

static void serve(struct admin_call *c, bool sign_up)
{
    char address[PROTO_ADDRESS_MAX + 1];
    if (c->port->reloaded->courier.smtp == NULL) {
        admin_call_fail(
            c, 404, "mail_off",
            "this server does not send email: use your password, or ask the operator for a link");
        return;
    }
    if (!people_call_address(c, address) ||
        !people_call_counts(c, &c->port->people->asks, c->command.head.ip,
                            "emails were requested from your network"))
        return;
    if (ask_ledger(c, address, sign_up)) {
        admin_call_reply(c, 200);
    } else {
        people_events.n[PEOPLE_EVENT_busy]++;
        admin_call_fail(c, 503, "unavailable",
                        "too many emails are queued: try again in a few minutes");
    }
}

void people_link_ask(struct admin_call *c)
{
    if (people_call_begin(c))
        serve(c, false);
}

void people_link_ask_sign_up(struct admin_call *c)
{
    if (people_call_begin(c) && people_call_may_sign_up(c, NULL))
        serve(c, true);
}

/* ---- life ---- */

void people_links_init(struct people *p)
{
    TAILQ_INIT(&p->mails);
    people_throttle_init(&p->asks, PEOPLE_ASKS_MAX);
    uv_timer_init(p->service->loop, &p->mail_turn);
    p->mail_turn.data = p;
}

bool people_links_are_idle(const void *people)
{
    const struct people *p = people;
    const struct people_mail *m = TAILQ_FIRST(&p->mails);
    while (m != NULL && m->state == WAITING && m->attempts > 0)
        m = TAILQ_NEXT(m, link);
    return m == NULL;
}

void people_links_close(struct people *p)
{
    uv_close((uv_handle_t *)&p->mail_turn, NULL);
    for (struct people_mail *m = TAILQ_FIRST(&p->mails), *next; m != NULL; m = next) {
        next = TAILQ_NEXT(m, link);
        if (m->state != ASKING)
            lose(m, "the edge ends");
    }
}
