/* SPDX-License-Identifier: Apache-2.0
 * No party gets all of the port, or all of the ledger's time. It has few calls under way, and fewer
 * queries at the ledger. The port has at most EDGE_ADMIN_CONNECTIONS calls, so they are counted by a
 * walk through their list.
 */
#include "edge/admin/call.h"

enum {
    READS_MAX = 4,    /* of a party at the ledger; further ones wait */
    REPORTS_MAX = 1,  /* the same; the usage store makes one report at a time */
    NETWORK_BYTES = 8 /* one sender has all IPv6 addresses that begin with these */
};

static bool is_of(const struct admin_call *c, const struct admin_party *party)
{
    return memcmp(&c->party, party, sizeof *party) == 0;
}

/* Counts the other calls of c's party that have reached the stage `at_least`. */
static unsigned others(const struct admin_call *c, enum admin_turn at_least)
{
    unsigned n = 0;
    for (struct admin_call *o = TAILQ_FIRST(&c->port->calls); o; o = TAILQ_NEXT(o, link))
        n += o != c && o->turn >= at_least && is_of(o, &c->party);
    return n;
}

/* The other calls of c's party that are of the same member. */
static unsigned others_of_member(const struct admin_call *c)
{
    unsigned n = 0;
    for (struct admin_call *o = TAILQ_FIRST(&c->port->calls); o; o = TAILQ_NEXT(o, link))
        n += o != c && o->cause.member == c->cause.member && is_of(o, &c->party);
    return n;
}

bool admin_share_of_sender(struct admin_call *c)
{
    const size_t n = c->command.head.ip.n;
    memcpy(c->party.id, c->ip, n < NETWORK_BYTES ? n : NETWORK_BYTES);
    if (c->op && c->op->command == PROTO_CMD_org_pause) /* an office has one address */
        c->party.work = ADMIN_PAUSES;
    return others(c, ADMIN_NO_QUERY) < ADMIN_CALLS_MAX;
}

bool admin_share_of_org(struct admin_call *c, const struct proto_identity *who)
{
    memcpy(c->party.id, who->org.b, sizeof c->party.id);
    c->party.role = who->role;
    if (c->op->query)
        c->party.work =
            proto_query_about_usage(c->op->query) || c->op->author ? ADMIN_REPORTS : ADMIN_READS;
    return others(c, ADMIN_NO_QUERY) < ADMIN_CALLS_MAX &&
           (who->member == 0 || others_of_member(c) < ADMIN_MEMBER_CALLS_MAX);
}

bool admin_share_waits(struct admin_call *c)
{
    static const unsigned most[] = {[ADMIN_OTHER_WORK] = ADMIN_CALLS_MAX,
                                    [ADMIN_READS] = READS_MAX,
                                    [ADMIN_REPORTS] = REPORTS_MAX,
                                    [ADMIN_PAUSES] = ADMIN_CALLS_MAX};
    if (others(c, ADMIN_WAITS) < most[c->party.work])
        return false;
    c->turn = ADMIN_WAITS;
    TAILQ_REMOVE(&c->port->calls, c, link);
    TAILQ_INSERT_TAIL(&c->port->calls, c, link);
    return true;
}

struct admin_call *admin_share_next(struct edge_admin *port, const struct admin_party *party)
{
    struct admin_call *c = TAILQ_FIRST(&port->calls);
    while (c != NULL && !(c->turn == ADMIN_WAITS && is_of(c, party)))
        c = TAILQ_NEXT(c, link);
    return c;
}
