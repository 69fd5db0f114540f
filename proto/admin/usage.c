/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/call_id.h"
#include "proto/admin/nouns.h"
#include "proto/admin/statement/compare.h"
#include "proto/admin/time/period.h"

#define ASK ADMIN_ASK
#define ONLY(name) ASK(#name, name, TEXT, "only calls for this " #name, .min = 1),
#define FILTERS                                                                                    \
    ASK("since", since_us, PAST,                                                                   \
        "the start of the period: today, 7d (ago), a date (UTC) or a time"),                       \
        ASK("until", until_us, PAST, "the end of the period (exclusive)"),                         \
        ADMIN_ASIDE("month", TEXT,                                                                 \
                    "instead of since and until: a calendar month in the organisation's time "     \
                    "zone, such as 2026-11, or the billing month 'this' or 'last'"),               \
        ASK("team", team, TEAM, "only calls from this team"),                                      \
        ASK("key", key, KEY, "only calls with this key"),                                          \
        ASK("member", member, MEMBER, "only calls with this member's personal keys"),              \
        PROTO_USAGE_NAMES(ONLY)                                                                    \
            ASK("partial", partial, FLAG,                                                          \
                "return a result even if the node is missing usage for part of the period")
#define DIMENSIONS                                                                                 \
    .words = "team|key|customer|user|agent|session|env|model|provider|member",                     \
    .name_of = proto_dimension_name

/* ---- sums ---- */
static const struct admin_field usage_fields[] = {
    ASK("by", by, NAMED, "group by this field, or by two fields such as key,model", DIMENSIONS,
        .second = "and"),
    ASK("and", also_by, NAMED, "a second field to group by", DIMENSIONS),
    ASK("step", step, NAMED, "also group by this time interval", .words = "minute|hour|day|month",
        .name_of = proto_step_name),
    ASK("top", top, NUMBER, "show only this many top spenders, and combine the rest as 'other'",
        .min = 1, .max = 10000),
    FILTERS,
    {0}};

#define BY(name) ADMIN(usage_row, #name, name, TEXT, NULL, .column = PROTO_BY(name)),
static const struct admin_field usage_row[] = {
    ADMIN(usage_row, "time", time_us, TIME, NULL, .column = PROTO_BY(time)),
    ADMIN(usage_row, "team", team_name, TEXT, NULL, .column = PROTO_BY(team)),
    ADMIN(usage_row, "team_number", team, NUMBER, NULL, .column = PROTO_BY(team), .detail = true),
    ADMIN(usage_row, "key", key_label, TEXT, NULL, .column = PROTO_BY(key)),
    ADMIN(usage_row, "key_number", key, NUMBER, NULL, .column = PROTO_BY(key), .detail = true),
    ADMIN(usage_row, "key_public", key_public, TEXT, NULL, .column = PROTO_BY(key), .detail = true),
    ADMIN(usage_row, "key_email", address, SEALED, NULL, .column = PROTO_BY(key), .detail = true),
    ADMIN(usage_row, "email", address, SEALED, NULL, .column = PROTO_BY(member)),
    ADMIN(usage_row, "member", member, NUMBER, NULL, .column = PROTO_BY(member), .detail = true),
    PROTO_USAGE_NAMES(BY) /* customer to provider */
    ADMIN(usage_row, "other", other, SWITCH, NULL, .column = PROTO_BY(other)),
    ADMIN_COLUMN(usage_row, spent, MONEY),
    ADMIN_DETAIL(usage_row, cost, MONEY),
    ADMIN_DETAIL(usage_row, fee, MONEY),
    ADMIN_DETAIL(usage_row, written_off, MONEY),
    ADMIN_COLUMN(usage_row, calls, SIGNED),
    ADMIN_COLUMN(usage_row, errors, NUMBER),
    ADMIN_COLUMN(usage_row, refused, NUMBER),
    ADMIN_COLUMN(usage_row, input_tokens, NUMBER),
    ADMIN_DETAIL(usage_row, cached_tokens, NUMBER),
    ADMIN_COLUMN(usage_row, output_tokens, NUMBER),
    ADMIN_DETAIL(usage_row, mean_ms, NUMBER),
    ADMIN_COLUMN(usage_row, p50_ms, NUMBER),
    ADMIN_COLUMN(usage_row, p95_ms, NUMBER),
    ADMIN_DETAIL(usage_row, p99_ms, NUMBER),
    ADMIN_DETAIL(usage_row, first_byte_ms, NUMBER),
    {0}};

static const struct admin_field compare_fields[] = {
    ADMIN_ASIDE("period", TEXT,
                "7d (the default), 24h, today, yesterday, week, last-week, month, last-month"),
    ASK("by", by, NAMED, "break down the change by this field (default: teams, keys and models)",
        .words = "team|key|customer|user|agent|session|env|model|provider",
        .name_of = proto_dimension_name),
    ASK("top", top, NUMBER,
        "show this many of the largest changes, plus up to as many entries that appeared or "
        "disappeared",
        .min = 1, .max = 10000, .preset = "5"),
    FILTERS,
    ADMIN_ASIDE("with_member", FLAG,
                "add the owner to the name of each personal key, as on a terminal"),
    ADMIN_SMALL_AMOUNTS,
    {0}};

static const struct admin_operation usage[] = {
    {.summary = "Reports spending, calls, tokens and latency by team, member, key, model and more.",
     .query = PROTO_QUERY_usage,
     .fields = usage_fields,
     .complete = admin_period_complete,
     .row = usage_row,
     .rows = "usage",
     .notes = "A call is counted at the time it finishes. --since and --until are rounded outwards "
              "to whole minutes, hours or days, and the result shows the period used. See "
              "docs/guides/reports.md.",
     .example = "--by customer --since 7d --csv"},
    {.verb = "compare",
     .summary = "Compares a period with the previous one, and breaks down the change.",
     .query = PROTO_QUERY_usage,
     .fields = compare_fields,
     .complete = admin_compare_complete,
     .row = admin_compare_members,
     .author = &admin_compare,
     .notes = "An incomplete period is compared with the same part of the previous period.",
     .example = "--period 7d"},
    {0}};
const struct admin_noun admin_usage = {"usage", NULL, usage};

/* ---- single calls ---- */
#define CALL_FILTERS                                                                               \
    FILTERS,                                                                                       \
        ASK("event", event, NAMED, "only events of this type",                                     \
            .words = "settled|released|refused|assumed|corrected|adjusted",                        \
            .name_of = proto_event_name),                                                          \
        ASK("failed", failed, FLAG, "only errors and refusals"),                                   \
        ADMIN_ASIDE("with_member", FLAG, "add the member and email columns to CSV output"),        \
        ADMIN(query_head, "after", after, NUMBER, "continue after the row with this ID")
static const struct admin_field fact_fields[] = {CALL_FILTERS, {0}};
static const struct admin_field call_fields[] = {
    ADMIN_ASIDE("call", TEXT, "only the call with this request ID, hold, receipt or ledger_index"),
    ASK("order", order, NAMED, "only the 256 costliest or cheapest calls, in that order",
        .words = "costliest|cheapest", .name_of = proto_call_order_name),
    CALL_FILTERS,
    {0}};

static bool calls_complete(struct admin_reader *r, void *query)
{
    struct proto_usage_query *q = &((struct proto_query *)query)->usage;
    yyjson_mut_val *id = admin_member(r, "call");
    if (id && !admin_call_id_parse(admin_text(id), q))
        return admin_refuse(r, "call",
                            ": expected a call's request ID, x-holdfast-hold, x-holdfast-receipt "
                            "or ledger_index, in at most %d bytes",
                            ADMIN_CALL_ID_MAX);
    q->partial |= id != NULL; /* a gap at another time must not hide the call */
    return admin_period_complete(r, query);
}

static const struct admin_field call_row[] = {
    ADMIN_DETAIL(call_row, id, NUMBER),
    ADMIN(call_row, "time", time_us, TIME, NULL),
    ADMIN_DETAIL(call_row, org, UUID),
    ADMIN_DETAIL(call_row, hold, UUID),
    ADMIN(call_row, "event", event, NAMED, NULL, .name_of = proto_event_name),
    ADMIN_COLUMN(call_row, status, NUMBER),
    ADMIN_COLUMN(call_row, reason, TEXT),
    ADMIN(call_row, "team", team_name, TEXT, NULL, .detail = true),
    ADMIN(call_row, "team_number", team, NUMBER, NULL, .detail = true),
    ADMIN(call_row, "key", key_label, TEXT, NULL),
    ADMIN(call_row, "key_number", key, NUMBER, NULL, .detail = true),
    ADMIN_COLUMN(call_row, customer, TEXT),
    ADMIN_DETAIL(call_row, user, TEXT),
    ADMIN_DETAIL(call_row, agent, TEXT),
    ADMIN_DETAIL(call_row, session, TEXT),
    ADMIN_DETAIL(call_row, env, TEXT),
    ADMIN_COLUMN(call_row, model, TEXT),
    ADMIN_DETAIL(call_row, provider, TEXT),
    ADMIN_COLUMN(call_row, spent, MONEY),
    ADMIN_DETAIL(call_row, cost, MONEY),
    ADMIN_DETAIL(call_row, fee, MONEY),
    ADMIN_DETAIL(call_row, written_off, MONEY),
    ADMIN_DETAIL(call_row, calls, SIGNED),
    ADMIN_DETAIL(call_row, errors, NUMBER),
    ADMIN_DETAIL(call_row, refused, NUMBER),
    ADMIN_COLUMN(call_row, input_tokens, NUMBER),
    ADMIN_DETAIL(call_row, cached_tokens, NUMBER),
    ADMIN_COLUMN(call_row, output_tokens, NUMBER),
    ADMIN_COLUMN(call_row, took_ms, NUMBER),
    ADMIN_DETAIL(call_row, first_byte_ms, NUMBER),
    ADMIN_DETAIL(call_row, estimated, SWITCH),
    ADMIN_DETAIL(call_row, late, SWITCH),
    ADMIN_DETAIL(call_row, member, NUMBER),
    ADMIN(call_row, "email", address, SEALED, NULL, .detail = true),
    ADMIN_DETAIL(call_row, key_public, TEXT),
    {0}};

static const struct admin_operation calls[] = {
    {.summary = "Lists individual calls, newest first.",
     .query = PROTO_QUERY_calls,
     .fields = call_fields,
     .complete = calls_complete,
     .row = call_row,
     .rows = "calls",
     .notes = "Use --call to see each unit of a call times its price, or which budget, limit or "
              "rule refused it.",
     .example = "--failed --limit 20"},
    {0}};
const struct admin_noun admin_calls = {"calls", NULL, calls};

static const struct admin_operation facts[] = {
    {.summary = "Exports the usage records of individual calls, oldest first, for loading into a "
                "database.",
     .query = PROTO_QUERY_facts,
     .fields = fact_fields,
     .complete = admin_period_complete,
     .row = call_row,
     .rows = "facts",
     .notes = "The ID and figures of a row never change, and IDs always increase. To fetch only "
              "new rows, pass the highest ID that you have as --after.",
     .example = "--after 0 --ndjson"},
    {0}};
const struct admin_noun admin_facts = {"facts", NULL, facts};

/* ---- the last minute, and what is missing ---- */
static const struct admin_field live_row[] = {ADMIN_COLUMN(live_row, opened, NUMBER),
                                              ADMIN_COLUMN(live_row, settled, NUMBER),
                                              ADMIN_COLUMN(live_row, released, NUMBER),
                                              ADMIN_COLUMN(live_row, refused_402, NUMBER),
                                              ADMIN_COLUMN(live_row, refused_429, NUMBER),
                                              ADMIN_COLUMN(live_row, refused_other, NUMBER),
                                              ADMIN_COLUMN(live_row, blocked, NUMBER),
                                              ADMIN_COLUMN(live_row, negative_attempts, NUMBER),
                                              ADMIN_COLUMN(live_row, spent, MONEY),
                                              ADMIN_COLUMN(live_row, drift, MONEY),
                                              {0}};
static const struct admin_operation live[] = {
    {.summary = "Counts the holds and refusals in the last 60 seconds.",
     .query = PROTO_QUERY_live,
     .row = live_row},
    {0}};
const struct admin_noun admin_live = {"live", NULL, live};

static const struct admin_field gap_row[] = {ADMIN(gap_row, "since", since_us, TIME, NULL),
                                             ADMIN(gap_row, "until", until_us, TIME, NULL),
                                             {0}};
static const struct admin_operation gaps[] = {
    {.summary = "Lists the periods for which the leader node is missing usage records.",
     .query = PROTO_QUERY_gaps,
     .row = gap_row,
     .rows = "gaps",
     .notes = "Gaps do not affect balances or budgets. 'holdfast-replay --usage' rebuilds usage "
              "records from the log."},
    {0}};
const struct admin_noun admin_gaps = {"gaps", NULL, gaps};
