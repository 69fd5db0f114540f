/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl outbox: alerts that have not arrived yet. What was delivered is in it no more.
 */
#include "tools/ctl/courier.h"

#include "proto/admin/delivery.h"
#include "proto/alert.h"

#include <errno.h>

static int list_row(struct ctl *c, struct proto_str row, void *ctx)
{
    struct proto_item_row i;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    if (!proto_item_row_get(&r, &i))
        return -EBADMSG;
    yyjson_mut_val *to = out_row(c, ctx);
    out_uint(c, to, "item", i.item);
    out_text(c, to, "alert", proto_alert_name(i.kind));
    out_uint(c, to, "channel", i.channel);
    out_text(c, to, "kind", proto_channel_name(i.channel_kind));
    out_str(c, to, "to", i.channel_label.n > 0 ? i.channel_label : i.hint);
    out_text(c, to, "state", i.dead ? "dead" : i.attempts > 0 ? "failed" : "waiting");
    out_uint(c, to, "attempts", i.attempts);
    out_time(c, to, "next_attempt", i.dead ? 0 : i.due_us);
    if (i.attempts == 0 && !i.dead)
        out_text(c, to, "why", "no edge with a [courier] section has taken it yet");
    else
        out_str(c, to, "why", i.note);
    return 0;
}

static int list(void *ctx, const struct args *a)
{
    static const char *const columns[] = {"item",     "alert",        "to",  "state",
                                          "attempts", "next_attempt", "why", NULL};
    struct ctl *c = ctx;
    const int rv = ctl_org_list(c, a, PROTO_QUERY_items, list_row, "items", columns);
    if (rv != CTL_OK || yyjson_mut_arr_size(yyjson_mut_obj_get(c->out, "items")) == 0)
        return rv;
    const struct proto_courier_row courier = ctl_courier_ask(c);
    if (ctl_courier_fault(&courier))
        out_text(c, c->out, "notice", admin_delivery_text(courier.state, courier.operator));
    return CTL_OK;
}

static int retry(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct proto_command cmd = {.head.kind = PROTO_CMD_outbox_retry};
    struct proto_outbox_retry *r = &cmd.body.outbox_retry;
    struct ctl_reply reply;
    r->item = (uint32_t)args_number(a, "item");
    int rv = ctl_org(c, a, &cmd.head.org);
    if (rv == CTL_OK)
        rv = ctl_channel(c, &cmd.head.org, a, &r->channel);
    if (rv == CTL_OK)
        rv = ctl_command(c, &cmd, &reply);
    if (rv != CTL_OK)
        return rv;
    out_uuid(c, c->out, "org", &cmd.head.org);
    out_uint(c, c->out, "items", reply.result.body.created.number);
    out_receipt(c, &reply);
    return CTL_OK;
}

static int resume(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct proto_command cmd = {.head.kind = PROTO_CMD_outbox_resume};
    struct ctl_reply reply;
    (void)a;
    int rv = ctl_open(c, true);
    if (rv != CTL_OK)
        return rv;
    cmd.body.outbox_resume.cluster = c->conf.ledger.cluster.uuid;
    rv = ctl_command(c, &cmd, &reply);
    if (rv == CTL_OK)
        out_receipt(c, &reply);
    return rv;
}

/* ---- the tables ---- */

static const struct args_option list_options[] = {{CTL_ORG}, {0}};
static const struct args_command outbox_list = {
    .name = "list",
    .summary = "Lists alerts that are not delivered yet, and why.",
    .run = list,
    .options = list_options,
    .notes =
        "A failed delivery is tried again, at last every hour for a day. Then it is dead. So is "
        "a message that its receiver has refused for good. 'outbox retry' sends it again.",
    .example = "holdfastctl outbox list --org acme"};

static const struct args_option retry_options[] = {
    {CTL_ORG},
    {CTL_CHANNEL},
    {"item", "NUMBER", .help = "one alert, as 'outbox list' numbers it",
     ARGS_NUMBER(1, UINT32_MAX)},
    {0}};
static const struct args_command outbox_retry = {
    .name = "retry",
    .summary = "Sends alerts again that were given up.",
    .run = retry,
    .options = retry_options,
    .notes = "Without --item: all dead ones, of one channel or of all. With --item also one that "
             "waits for its next attempt.",
    .example = "holdfastctl outbox retry --org acme --channel finance"};

static const struct args_command outbox_resume = {
    .name = "resume",
    .summary = "Lets a restored cluster deliver alerts.",
    .run = resume,
    .notes = "A restored cluster sends nothing at first: the old one may still run, or has sent "
             "these alerts before. Run this once the old one has ended.",
    .example = "holdfastctl outbox resume"};

static const struct args_command *const commands[] = {&outbox_list, &outbox_retry, &outbox_resume,
                                                      NULL};
const struct args_command cmd_outbox = {.name = "outbox",
                                        .summary = "Shows alerts that have not arrived.",
                                        .commands = commands,
                                        .example = "holdfastctl outbox list --org acme"};
