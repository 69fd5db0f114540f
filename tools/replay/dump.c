/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/dump.h"

#include "proto/rules/money.h"
#include "proto/base/terminal.h"
#include "proto/text/printed.h"

#include <inttypes.h>
#include <stdio.h>

/* Large enough for one command: its bytes, escaped, and the names of its fields. */
static char line[8 * PROTO_COMMAND_MAX];

static const char *kind_name(uint8_t kind)
{
    switch (kind) {
    case ENTRY_COMMAND:
        return "batch";
    case ENTRY_BARRIER:
        return "barrier";
    case ENTRY_CHANGE:
        return "configuration";
    default:
        return "?";
    }
}

static void put_confirmed(struct proto_text *t, bool confirmed)
{
    proto_text_put(t, confirmed ? ",\"confirmed\":true}\n" : ",\"confirmed\":false}\n");
}

void dump_entry(const struct log_entry *e, const struct core_position *after, uint32_t n,
                uint32_t expired, bool confirmed)
{
    struct proto_text t = proto_text_over(line, sizeof line);
    char chain[PROTO_HASH_TEXT];
    proto_text_printf(&t,
                      "{\"entry\":%" PRIu64 ",\"term\":%" PRIu64 ",\"kind\":\"%s\",\"time\":\"%s\","
                      "\"bytes\":%u,\"commands\":%u,\"expired\":%u,\"chain\":\"%s\"",
                      e->index, e->term, kind_name(e->kind), proto_timestamp(after->clock_us).text,
                      e->len, n, expired, proto_hash_print(&after->chain, chain));
    put_confirmed(&t, confirmed);
    (void)fwrite(line, 1, t.n, stdout);
}

static void put_pair(struct proto_text *t, const struct proto_command *command,
                     const struct proto_result *result)
{
    proto_text_put(t, "\"command\":");
    if (command)
        proto_command_print(t, command);
    else
        proto_text_put(t, "null");
    proto_text_put(t, ",\"result\":");
    proto_result_print(t, result);
}

void dump_result(uint64_t index, uint32_t ordinal, int64_t time_us,
                 const struct proto_command *command, const struct proto_result *result,
                 bool confirmed)
{
    struct proto_text t = proto_text_over(line, sizeof line);
    proto_text_printf(&t, "{\"index\":%" PRIu64 ",\"ordinal\":%u,\"time\":\"%s\",", index, ordinal,
                      proto_timestamp(time_us).text);
    put_pair(&t, command, result);
    put_confirmed(&t, confirmed);
    (void)fwrite(line, 1, t.n, stdout);
}

void dump_receipt(const struct proto_command *command, const struct proto_result *result,
                  struct proto_text *t)
{
    proto_text_put(t, "{");
    put_pair(t, command, result);
    proto_text_put(t, "}");
    if (t->full)
        *t = proto_text_over(t->base, t->cap);
}

/* On a terminal, each transaction takes two lines, so that it fits 80 columns. */
static bool takes_two_lines;

static void print_two_lines(const struct core_transfer *t, bool confirmed)
{
    (void)printf("%-10" PRIu64 " %.19sZ %-10s %-9s %-9s %16s\n  %s %s%s\n", t->index,
                 proto_timestamp(t->time_us).text, core_transfer_kind_name(t->kind),
                 core_account_name(t->from), core_account_name(t->to),
                 proto_dollars(t->amount).text, proto_uuid_string(&t->org).text,
                 proto_uuid_string(&t->ref).text, confirmed ? "" : " tail");
}

void dump_transfer_head(bool with_org)
{
    takes_two_lines = base_is_for_person(STDOUT_FILENO);
    if (takes_two_lines) {
        (void)printf("%-10s %-20s %-10s %-9s %-9s %16s\n  %-36s ref\n", "index", "time", "kind",
                     "from", "to", "amount", "org");
        return;
    }
    (void)printf("%-10s %-27s %s%-10s %-9s %-9s %16s  ref\n", "index", "time",
                 with_org ? "org                                  " : "", "kind", "from", "to",
                 "amount");
}

static void print_json(const struct core_transfer *t, bool confirmed)
{
    (void)printf("{\"transaction\":\"%" PRIu64 ":%" PRIu32 "\",\"time\":\"%s\",\"org\":\"%s\","
                 "\"kind\":\"%s\",\"from\":\"%s\",\"to\":\"%s\",\"amount_nanos\":%" PRId64
                 ",\"ref\":\"%s\",\"confirmed\":%s}\n",
                 t->index, t->ordinal, proto_timestamp(t->time_us).text,
                 proto_uuid_string(&t->org).text, core_transfer_kind_name(t->kind),
                 core_account_name(t->from), core_account_name(t->to), t->amount,
                 proto_uuid_string(&t->ref).text, confirmed ? "true" : "false");
}

void dump_transfer(const struct core_transfer *t, bool json, bool with_org, bool confirmed)
{
    if (json) {
        print_json(t, confirmed);
        return;
    }
    if (takes_two_lines) {
        print_two_lines(t, confirmed);
        return;
    }
    (void)printf("%-10" PRIu64 " %s %s%s%-10s %-9s %-9s %16s  %s%s\n", t->index,
                 proto_timestamp(t->time_us).text, with_org ? proto_uuid_string(&t->org).text : "",
                 with_org ? " " : "", core_transfer_kind_name(t->kind), core_account_name(t->from),
                 core_account_name(t->to), proto_dollars(t->amount).text,
                 proto_uuid_string(&t->ref).text, confirmed ? "" : "  tail");
}
