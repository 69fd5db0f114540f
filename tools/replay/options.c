/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/options.h"

#include "ledger/migrate/old_machine.h"
#include "ledger/usage/fact.h"
#include "proto/message/month.h"
#include "proto/text/str.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- INDEX:HASH and INDEX:ORDINAL:CHAIN ---- */

static bool read_number(const char **s, uint64_t max, uint64_t *out)
{
    char *end;
    if (**s < '0' || **s > '9')
        return false;
    errno = 0;
    *out = strtoull(*s, &end, 10);
    *s = end;
    return errno == 0 && *out <= max;
}

static bool read_hash(const char *s, struct proto_hash *out)
{
    return *s == ':' && proto_hex_parse(proto_str_of(s + 1), out->b, sizeof out->b);
}

static bool read_head(const char *s, struct replay_options *o)
{
    return read_number(&s, UINT64_MAX, &o->head_index) && o->head_index > 0 &&
           read_hash(s, &o->head);
}

static bool read_digest(const char *s, struct replay_options *o)
{
    return read_number(&s, UINT64_MAX, &o->digest_index) && o->digest_index > 0 &&
           read_hash(s, &o->digest);
}

static bool read_receipt(const char *s, struct replay_options *o)
{
    uint64_t ordinal;
    if (!read_number(&s, UINT64_MAX, &o->receipt_index) || o->receipt_index == 0 || *s++ != ':' ||
        !read_number(&s, UINT32_MAX, &ordinal))
        return false;
    o->receipt_ordinal = (uint32_t)ordinal;
    return read_hash(s, &o->receipt_chain);
}

/* ---- proofs ---- */

static bool read_call(const char *s, struct replay_options *o)
{
    struct replay_receipt *r = &o->prove;
    uint64_t number, ordinal;
    if (proto_uuid_parse(proto_str_of(s), &r->hold))
        return !proto_uuid_none(&r->hold);
    r->hold = (struct proto_uuid){{0}};
    if (!read_number(&s, INT64_MAX, &number))
        return false;
    if (*s == '\0') {
        r->fact = number;
        r->index = number >> USAGE_ID_BITS;
        return r->index > 0;
    }
    if (number == 0 || *s++ != ':' || !read_number(&s, UINT32_MAX, &ordinal))
        return false;
    r->index = number;
    r->ordinal = (uint32_t)ordinal;
    r->has_chain = *s != '\0';
    return !r->has_chain || read_hash(s, &r->chain);
}

static bool read_saved_head(const char *s, struct replay_options *o)
{
    return proto_hex_parse(proto_str_of(s), o->saved_head.b, sizeof o->saved_head.b);
}

/* ---- --spend ---- */

static bool read_by(const char *s, struct replay_options *o)
{
    static const unsigned subjects[] = {PROTO_BY_team, PROTO_BY_key, PROTO_BY_customer};
    struct proto_str rest = proto_str_of(s);
    const struct proto_str first = proto_str_take(&rest, ',');
    o->by_model = proto_str_is(rest, "model") || strcmp(s, "model") == 0;
    for (size_t i = 0; i < sizeof subjects / sizeof *subjects; i++)
        if (proto_str_is(first, proto_dimension_name(subjects[i])))
            o->by = subjects[i];
    if (o->by == 0)
        return strcmp(s, "model") == 0;
    return o->by_model || s[first.n] == '\0';
}

static bool read_month(const char *s, struct replay_options *o)
{
    uint64_t year, month;
    if (strcmp(s, "this") == 0) {
        o->month = REPLAY_THIS_MONTH;
        return true;
    }
    if (strcmp(s, "last") == 0) {
        o->month = REPLAY_LAST_MONTH;
        return true;
    }
    if (!read_number(&s, PROTO_MONTH_LAST / 100, &year) || year < PROTO_MONTH_FIRST / 100 ||
        *s++ != '-' || !read_number(&s, 12, &month) || month == 0 || *s != '\0')
        return false;
    o->month = REPLAY_NAMED_MONTH;
    o->named_month = (int32_t)((year - PROTO_MONTH_FIRST / 100) * 12 + month - 1);
    return true;
}

static bool read_org(const char *s, struct proto_uuid *org)
{
    char plain[PROTO_PLAIN_MAX];
    return proto_uuid_parse(proto_str_of(proto_plain(proto_str_of(s), plain)), org);
}

bool replay_options_choose(const struct replay_options *o, const struct proto_uuid *org,
                           const char *name)
{
    if (o->org_name)
        return strcmp(o->org_name, name) == 0;
    return !o->has_org || proto_uuid_eq(&o->org, org);
}

static int check_spend(const struct args *a)
{
    static const char *const other_outputs[] = {"transactions", "log"};
    struct proto_uuid org;
    if (args_given(a, "csv") && a->json)
        return args_refuse(a, "--csv and --json exclude each other");
    for (size_t i = 0; i < sizeof other_outputs / sizeof *other_outputs; i++)
        if (args_given(a, "csv") && args_given(a, other_outputs[i]))
            return args_refuse(a, "--csv and --%s exclude each other", other_outputs[i]);
    /* A name can change, so only the end of the log shows which org has it. */
    if (args_given(a, "org") && !read_org(args_text(a, "org"), &org) &&
        (args_given(a, "prove") || args_given(a, "transactions")))
        return args_refuse(a, "--org: with --prove or --transactions, expected a UUID");
    return ARGS_RUN;
}

/* ---- options that go together ---- */

/* Whether a list such as " a b " has the word. */
static bool is_among(const char *list, const char *name)
{
    char word[40];
    (void)snprintf(word, sizeof word, " %s ", name);
    return strstr(list, word) != NULL;
}

int replay_options_check(const struct args *a)
{
    const bool checks = args_given(a, "check-proof"), proves = args_given(a, "prove");
    const char *fitting =
        checks ? " check-proof head json "
               : " prove data archive from-backup head out org copy mark-damage memory progress "
                 "json ";
    for (const struct args_option *o = replay_options_table; o->name; o++) {
        if (!args_given(a, o->name))
            continue;
        if ((checks || proves) && !is_among(fitting, o->name))
            return args_refuse(a, "--%s and --%s exclude each other",
                               checks ? "check-proof" : "prove", o->name);
        if (!checks && !proves && is_among(" head out ", o->name))
            return args_refuse(a, "--%s needs --prove", o->name);
    }
    if (args_given(a, "since") && args_given(a, "at") &&
        args_number(a, "since") > args_number(a, "at"))
        return args_refuse(a, "--since is later than --at");
    if (args_given(a, "copy") && args_given(a, "mark-damage"))
        return args_refuse(a, "--copy and --mark-damage exclude each other");
    if (args_given(a, "usage") && args_given(a, "from-backup"))
        return args_refuse(a, "--usage needs the whole log: leave out --from-backup");
    if (checks && !args_given(a, "head"))
        return args_refuse(a, "--head HASH is missing: the hash of a head that you have saved");
    if (proves && !args_given(a, "org")) /* a changed receipt can be another org's */
        return args_refuse(a, "--prove needs --org UUID: the organisation that asks for the proof");
    if (proves && a->json && !args_given(a, "out"))
        return args_refuse(a, "--prove with --json needs --out FILE");
    if (!checks && !args_given(a, "data"))
        return args_refuse(a, "--data DIR is missing");
    return check_spend(a);
}

/* ---- the table ---- */

/* How an option's text is read, and what it should be. */
static const struct form {
    bool (*read)(const char *s, struct replay_options *o);
    const char *expected;
} head_form = {read_head, "an index from 1 on, ':' and 64 hex digits"},
  digest_form = {read_digest, "an index from 1 on, ':' and 64 hex digits"},
  receipt_form = {read_receipt, "an index from 1 on, ':', an ordinal, ':' and 64 hex digits"},
  call_form = {read_call, "INDEX:ORDINAL:CHAIN, INDEX:ORDINAL, a hold's UUID, or the id of a call"},
  by_form = {read_by, "team, key, customer or model, or one of the first three and ',model'"},
  month_form = {read_month, "a year and a month, as 2026-11, or this or last"},
  hash_form = {read_saved_head, "the hash of a head: 64 hex digits"};

static bool form_type(const struct args_option *option, const char *text, int64_t *number,
                      char expected[ARGS_EXPECTED_MAX])
{
    const struct form *form = option->of;
    (void)number;
    (void)snprintf(expected, ARGS_EXPECTED_MAX, "%s", form->expected);
    return form->read(text, &(struct replay_options){0});
}

const struct args_option replay_options_table[] = {
    {"data", "DIR", .help = "a node's data directory, live or copied, or a backup"},
    {"archive", "DIR", .help = "an archive of the older log segments, or a backup, from any node",
     .repeat = REPLAY_ARCHIVES_MAX},
    {"from-backup", "DIR",
     .help = "start from this earlier backup, and replay only the later entries"},
    {"expect-digest", "INDEX:HASH",
     .help = "verify the --from-backup backup against this digest from an earlier audit",
     .type = form_type, .of = &digest_form},
    {"old-programs", "DIR", .help = OLD_PROGRAMS_HELP},
    {"copy",
     .help = "treat the directory as a copy that nothing writes to, and do not use lock files"},
    {"mark-damage",
     .help = "mark a damaged log or state, so that the node reports it and repairs it at its next "
             "start"},
    {"allow-empty", .help = "accept a new node without commands or checkpoint"},
    {"json", .help = "print one JSON object instead of the table"},
    {"org", "NAME|UUID",
     .help = "only this organisation; with --prove: the organisation that requests the proof"},
    {"at", "TIME", .help = "show the balances at this time, such as 2026-11-22T10:00:00Z",
     ARGS_DATE},
    {"spend", .help = "show spend, fee and given_back in the table, as in a statement"},
    {"by", "WHAT",
     .help = "itemise --spend by team, key or customer; add ',model' for the lines of an invoice",
     .type = form_type, .of = &by_form, .plain = true},
    {"month", "MONTH",
     .help = "limit --spend to this billing month: this, last, or a month such as 2026-11",
     .type = form_type, .of = &month_form, .plain = true},
    {"csv", .help = "print only the lines of --spend, as CSV"},
    {"since", "TIME", .help = "count spend, fee and given_back only from this time onwards",
     ARGS_DATE},
    {"transactions", .help = "print every transfer, one per line"},
    {"rates", .help = "recount the calls in each minute, and check them against the rate limits"},
    {"usage", "DIR",
     .help = "build a usage store in this directory; a node keeps its own in DATA/usage"},
    {"log", .help = "print every entry, command and result as JSON lines"},
    {"expect-head", "INDEX:HASH",
     .help = "the expected chain hash at INDEX, from an independent record; without it, a "
             "completely rewritten log cannot be detected",
     .type = form_type, .of = &head_form},
    {"verify-receipt", "INDEX:ORDINAL:CHAIN",
     .help = "check that the receipt of a call is in this log", .type = form_type,
     .of = &receipt_form},
    {"prove", "RECEIPT",
     .help = "write the proof of one charge, identified by its receipt, hold or call ID",
     .type = form_type, .of = &call_form, .plain = true},
    {"out", "FILE", .help = "with --prove: the output file (default: standard output)"},
    {"check-proof", "FILE",
     .help = "verify a proof against --head, without the log or network access"},
    {"head", "HASH", .help = "the saved head to verify the proof against", .type = form_type,
     .of = &hash_form, .plain = true},
    {"memory", "MIB", .help = "the memory limit for records; the rest spill to a file in $TMPDIR",
     ARGS_NUMBER(1, 1048576), .preset = "1024"},
    {"progress", .help = "show progress on stderr (always enabled on a terminal)"},
    {0}};

void replay_options_read(struct replay_options *o, const struct args *a)
{
    *o = (struct replay_options){.dir = args_text(a, "data"),
                                 .old_programs = args_text(a, "old-programs"),
                                 .usage = args_text(a, "usage"),
                                 .memory_mib = (uint64_t)args_number(a, "memory"),
                                 .json = a->json,
                                 .transactions = args_given(a, "transactions"),
                                 .rates = args_given(a, "rates"),
                                 .log = args_given(a, "log"),
                                 .progress = args_given(a, "progress"),
                                 .allow_empty = args_given(a, "allow-empty"),
                                 .copy = args_given(a, "copy"),
                                 .marks_damage = args_given(a, "mark-damage"),
                                 .spend = args_given(a, "spend"),
                                 .has_since = args_given(a, "since"),
                                 .since_us = args_number(a, "since"),
                                 .has_at = args_given(a, "at"),
                                 .at_us = args_number(a, "at")};
    unsigned at = 0;
    for (const char *dir; (dir = args_next(a, "archive", &at)) != NULL;)
        o->archives[o->n_archives++] = dir;
    const char *org = args_text(a, "org"), *head = args_text(a, "expect-head"),
               *receipt = args_text(a, "verify-receipt");
    o->has_org = org && read_org(org, &o->org);
    if (!o->has_org)
        o->org_name = org;
    const char *by = args_text(a, "by"), *month = args_text(a, "month");
    const bool has_by = by && read_by(by, o);
    const bool has_month = month && read_month(month, o);
    o->csv = args_given(a, "csv");
    o->itemises = has_by || has_month || o->csv;
    o->has_head = head && read_head(head, o);
    o->has_receipt = receipt && read_receipt(receipt, o);
    const char *digest = args_text(a, "expect-digest");
    o->has_digest = digest && read_digest(digest, o);
    const char *call = args_text(a, "prove"), *saved = args_text(a, "head");
    o->has_prove = call && read_call(call, o);
    o->has_saved_head = saved && read_saved_head(saved, o);
    o->from_backup = args_text(a, "from-backup");
    o->out = args_text(a, "out");
    o->check_proof = args_text(a, "check-proof");
}
