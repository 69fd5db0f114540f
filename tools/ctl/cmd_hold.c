/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl hold release: ends all holds of a revoked key, which no single command does.
 */
#include "tools/ctl/ctl.h"

/* Gives back what the key's next holds hold. The ledger lists one page of them. */
static int release_page(struct ctl *c, const struct args *a, const struct proto_uuid *org,
                        uint32_t key, uint32_t *ended, int64_t *released)
{
    struct proto_command cmd = {.head = {.kind = PROTO_CMD_hold_end, .org = *org}};
    struct ctl_reply reply;
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_holds, org);
    at.query.head.after = key;
    cmd.body.hold_end.reason = ctl_str(a, "reason");
    for (; ctl_next(&at); ++*ended) {
        cmd.body.hold_end.hold = at.row.holds.hold;
        int rv = ctl_command(c, &cmd, &reply);
        if (rv == CTL_REFUSED && reply.result.code == PROTO_HOLD_CLOSED)
            c->error[0] = '\0'; /* its edge was faster */
        else if (rv != CTL_OK)
            at.status = rv;
        else
            *released += reply.result.body.settled.released;
    }
    return ctl_done(&at);
}

/* A key in use makes holds all the time, and its unconfirmed calls may cost money. */
static int must_be_revoked(struct ctl *c, const struct proto_uuid *org, uint32_t key)
{
    const struct proto_query_head q = {.kind = PROTO_QUERY_keys, .org = *org, .after = key - 1};
    union admin_row row;
    int rv = ctl_first_row(c, q, &row);
    if (rv == CTL_OK && !(row.keys.key == key && row.keys.revoked))
        rv = ctl_fail(c, CTL_REFUSED, "key_in_use",
                      "key %u is not revoked: 'key revoke' it first, or decide about single holds "
                      "with 'hold end'",
                      (unsigned)key);
    return rv;
}

static int release(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct proto_uuid org;
    uint32_t key = 0, ended = 0;
    int64_t released = 0;
    int rv = ctl_org(c, a, &org);
    if (rv == CTL_OK)
        rv = ctl_named(c, &org, ADMIN_KEY, args_text(a, "key"), &key);
    if (rv == CTL_OK)
        rv = must_be_revoked(c, &org, key);
    for (uint32_t before = UINT32_MAX; rv == CTL_OK && ended != before;) {
        before = ended;
        rv = release_page(c, a, &org, key, &ended, &released);
    }
    if (rv != CTL_OK)
        return rv;
    out_uint(c, c->out, "holds", ended);
    out_money(c, c->out, "released", released);
    return CTL_OK;
}

static const struct args_option release_options[] = {
    {CTL_ORG},
    {"key", "KEY", .help = "the number or public part of the key", .required = true},
    {CTL_REASON},
    {0}};
const struct args_command cmd_hold_release = {
    .name = "release",
    .summary = "Releases all holds of a revoked key.",
    .run = release,
    .options = release_options,
    .notes =
        "Use this for a key that was stolen or known to a compromised edge. Revoke the key first, "
        "because the open holds of an active key are not released. Nothing is charged, regardless "
        "of what the provider bills, so a stream in progress finishes for free. To avoid that, "
        "wait until the hold deadlines have passed, by which time the edge has charged the stream. "
        "Running batches are skipped, because an edge cancels and settles them.",
    .example = "holdfastctl hold release --org acme --key '#3' --reason stolen"};
