/* SPDX-License-Identifier: Apache-2.0
 * F87: holdfast-replay reads backups, and begins at them. argv[1]: the program; argv[2]: a folder to
 * work in. REPLAY_SEEDS=N splits N histories.
 */
#include "ledger/copy/manifest.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/files.h"
#include "proto/text/printed.h"
#include "tests/replay/rig.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include <yyjson.h>

enum { ORGS = 4, ROUNDS = 120, SEEDS = 8, REPORTS_MAX = 32 };

/* A node's directory and its backups, below `work`. */
struct history {
    char node[500];
    char backup[FIXTURE_BACKUPS][520];
    struct fixture made;
};

static const struct fixture_options usual = {.rounds = ROUNDS,
                                             .per_entry = 4,
                                             .seed = 1,
                                             .sweeps = true,
                                             .segment_bytes = 65536,
                                             .backup_after = {30, 90, ROUNDS}};

static yyjson_doc *reports[REPORTS_MAX];
static unsigned reports_n;

static struct history make(const char *name, struct fixture_options o)
{
    struct history h;
    struct store_why why;
    assert_true(access(work, F_OK) == 0 || files_make_dir(work, &why) == 0);
    (void)snprintf(h.node, sizeof h.node, "%s/%s", work, name);
    for (unsigned i = 0; i < FIXTURE_BACKUPS; i++)
        (void)snprintf(h.backup[i], sizeof h.backup[i], "%s/%s.%u", work, name, i);
    fixture_make(h.node, &o, &h.made);
    return h;
}

static int clean(void **state)
{
    while (reports_n > 0)
        yyjson_doc_free(reports[--reports_n]);
    return drop_copy(state);
}

/* ---- reports ---- */

static void expect(int code, int wanted, const char *text)
{
    if (code != wanted)
        fail_msg("exit %d, not %d:\n%s", code, wanted, output);
    expect_output(text);
}

/* Returns the report of a run that must have succeeded. It is valid until clean(). */
static yyjson_val *report_of(int code)
{
    expect(code, 0, "\"drift_nanos\":0}");
    assert_true(reports_n < REPORTS_MAX);
    reports[reports_n] = yyjson_read(output, strlen(output), 0);
    return yyjson_doc_get_root(reports[reports_n++]);
}
#define AUDIT(...) report_of(REPLAY(__VA_ARGS__, "--json"))

static yyjson_val *field(yyjson_val *v, const char *pointer)
{
    yyjson_val *found = yyjson_ptr_get(v, pointer);
    if (!found)
        fail_msg("the report has no %s", pointer);
    return found;
}

static const char *text(yyjson_val *v, const char *pointer)
{
    return yyjson_get_str(field(v, pointer));
}

static int64_t number(yyjson_val *v, const char *pointer)
{
    return yyjson_get_sint(field(v, pointer));
}

static yyjson_val *org_of(yyjson_val *report, size_t i)
{
    return yyjson_arr_get(field(report, "/orgs"), i);
}

static void expect_same(yyjson_val *a, yyjson_val *b, const char *pointer)
{
    if (!yyjson_equals(field(a, pointer), field(b, pointer)))
        fail_msg("%s differs; the last report is:\n%s", pointer, output);
}

static void expect_same_in_orgs(yyjson_val *a, yyjson_val *b, const char *pointer)
{
    for (size_t i = 0; i < ORGS; i++)
        expect_same(org_of(a, i), org_of(b, i), pointer);
}

static struct backup_manifest manifest_of(const char *backup)
{
    struct backup_manifest m;
    struct store_why why;
    assert_int_equal(backup_manifest_read(backup, &m, &why), 0);
    return m;
}

/* Returns INDEX:CHAIN, which is valid until the next call. */
static const char *head_of(const char *backup)
{
    static char head[100];
    char hash[PROTO_HASH_TEXT];
    const struct backup_manifest m = manifest_of(backup);
    (void)snprintf(head, sizeof head, "%" PRIu64 ":%s", m.index, proto_hash_print(&m.chain, hash));
    return head;
}

/* ---- parts and the whole ---- */

static void expect_total(yyjson_val *whole, yyjson_val **parts, const char *pointer)
{
    int64_t sum = 0;
    for (unsigned i = 0; i <= FIXTURE_BACKUPS; i++)
        sum += number(parts[i], pointer);
    if (sum != number(whole, pointer))
        fail_msg("%s: the parts give %" PRId64 ", the whole %" PRId64, pointer, sum,
                 number(whole, pointer));
}

static void expect_totals(yyjson_val *whole, yyjson_val **parts)
{
    static const char *const of_log[] = {"/entries", "/commands", "/refused", "/holds_expired",
                                         "/rates/calls"};
    static const char *const of_org[] = {"transactions", "spend_nanos", "fee_nanos",
                                         "given_back_nanos"};
    for (size_t i = 0; i < sizeof of_log / sizeof *of_log; i++)
        expect_total(whole, parts, of_log[i]);
    for (unsigned org = 0; org < ORGS; org++) {
        for (size_t i = 0; i < sizeof of_org / sizeof *of_org; i++) {
            char pointer[64];
            (void)snprintf(pointer, sizeof pointer, "/orgs/%u/%s", org, of_org[i]);
            expect_total(whole, parts, pointer);
        }
    }
}

/* Two nodes have the same log, and only one deletes dead records. Each part takes its start and its
 * end from either of them. */
static void split_history(unsigned seed)
{
    struct fixture_options o = {.seed = seed, .scale = 1 + seed % 3, .segment_bytes = 131072};
    unsigned short dice[3] = {0, (unsigned short)seed, 1};
    unsigned round = 1;
    for (unsigned i = 0; i < FIXTURE_BACKUPS; i++) {
        round += (unsigned)nrand48(dice) % 40;
        o.backup_after[i] = round;
    }
    o.rounds = round + (unsigned)nrand48(dice) % 20;
    o.tail = (unsigned)nrand48(dice) % 8;
    o.per_entry = 2 + (unsigned)nrand48(dice) % 30;
    struct history nodes[2] = {make("keeps", o)};
    o.sweeps = true;
    nodes[1] = make("sweeps", o);

    yyjson_val *parts[FIXTURE_BACKUPS + 1] = {AUDIT(nodes[0].backup[0], "--rates")};
    for (unsigned i = 1; i <= FIXTURE_BACKUPS; i++) {
        const struct history *from = &nodes[nrand48(dice) % 2], *to = &nodes[nrand48(dice) % 2];
        const char *data = i < FIXTURE_BACKUPS ? to->backup[i] : to->node;
        parts[i] = AUDIT(data, "--from-backup", from->backup[i - 1], "--expect-digest",
                         text(parts[i - 1], "/digest"), "--rates", "--memory", "1");
        assert_string_equal(text(parts[i], "/start/basis"), "digest");
    }
    yyjson_val *end = parts[FIXTURE_BACKUPS];
    for (unsigned i = 0; i < 2; i++) {
        yyjson_val *whole = AUDIT(nodes[i].node, "--rates", "--memory", i == 0 ? "1" : "1024",
                                  "--expect-digest", text(parts[1], "/digest"));
        expect_same(whole, end, "/digest");
        expect_same(whole, end, "/applied");
        expect_same(whole, end, "/last");
        expect_same_in_orgs(whole, end, "/name");
        expect_same_in_orgs(whole, end, "/sum_nanos");
        expect_same_in_orgs(whole, end, "/accounts_nanos");
        expect_totals(whole, parts);
    }
}

static void F87_parts_give_the_sums_chain_and_digest_of_the_whole(void **state)
{
    const char *given = getenv("REPLAY_SEEDS");
    const unsigned long seeds = given ? strtoul(given, NULL, 10) : SEEDS;
    for (unsigned seed = 1; seed <= seeds; seed++) {
        print_message("seed %u\n", seed);
        if (seed > 1)
            (void)clean(state);
        split_history(seed);
    }
}

/* ---- what must be found ---- */

static void forge_manifest(const char *backup)
{
    char path[PATH_MAX];
    struct store_why why;
    struct backup_manifest m = manifest_of(backup);
    (void)files_path(backup, "state/data.mdb", path);
    assert_int_equal(state_copy_sum(path, &m.state_bytes, &m.state_sum, &why), 0);
    assert_int_equal(unlink(files_path(backup, "MANIFEST", path)), 0);
    assert_int_equal(backup_manifest_write(backup, &m, &why), 0);
}

static void F87_a_changed_record_of_the_start_is_found(void **state)
{
    (void)state;
    const struct history h = make("node", usual);
    const char *start = h.backup[0], *digest = text(AUDIT(start), "/digest");
    const struct damage_table t = table(start, "state", "records");
    for (size_t i = 1; i < damage_count(&t); i += 7) {
        damage_value(&t, i, 0, 1);
        expect(REPLAY(h.node, "--from-backup", start), 1, "not the one in the manifest");
        forge_manifest(start);
        expect(REPLAY(h.node, "--from-backup", start, "--expect-digest", digest, "--json"), 1,
               "--expect-digest says");
        expect_output("\"reason\":\"bad_start\"");
        damage_value(&t, i, 0, 1);
        forge_manifest(start);
    }
    expect(REPLAY(h.node, "--from-backup", start, "--expect-digest", digest), 0,
           "result   proven against digest");
    expect(REPLAY(h.node, "--from-backup", start), 0, "not verified by a digest");

    damage_value(&t, 1, 0, 1); /* A changed balance is also found without a digest. */
    forge_manifest(start);
    expect(REPLAY(start, "--from-backup", start), 1, "its books do not add up");
    expect(replay0(start), 1, "the state has another value");
}

static void F87_another_cluster_and_another_history_are_found(void **state)
{
    (void)state;
    struct fixture_options o = usual;
    const struct history h = make("node", o);
    o.deposit_more = 1;
    const struct history rewritten = make("rewritten", o);
    o.cluster = 1;
    const struct history other = make("other", o);
    expect(REPLAY(h.backup[1], "--from-backup", other.backup[0]), 1, "backup of another cluster");
    for (unsigned i = 0; i < 3; i++)
        expect(REPLAY(rewritten.node, "--from-backup", h.backup[i]), 1, "chain at entry");
    expect(REPLAY(rewritten.node, "--expect-digest", text(AUDIT(h.backup[0]), "/digest")), 1,
           "--expect-digest says");
    expect(REPLAY(h.backup[0], "--expect-digest", text(AUDIT(h.node), "/digest")), 1,
           "of the expected digest");
    expect(REPLAY(h.backup[0], "--from-backup", h.backup[1]), 2, "an earlier backup");
    expect(REPLAY(h.backup[0], "--from-backup", h.node), 2, "MANIFEST");
}

static void F87_a_missing_entry_is_found(void **state)
{
    (void)state;
    char path[PATH_MAX];
    struct fixture_options o = usual;
    const struct history h = make("node", o);
    assert_int_equal(unlink(files_path(h.backup[2], SEGMENT ".hflog", path)), 0);
    expect(REPLAY(h.backup[2], "--from-backup", h.backup[1]), 1, "files are missing");

    o.segment_bytes = 0;
    const struct history one = make("one-segment", o);
    const struct damage_table t = table(one.node, SEGMENT, "entries");
    damage_delete(&t, 60);
    expect(REPLAY(one.node, "--from-backup", one.backup[0]), 1, "is missing");
}

/* ---- what a start makes possible ---- */

static void F87_a_log_without_its_first_entries_is_audited_from_a_backup(void **state)
{
    (void)state;
    char path[PATH_MAX];
    struct log_store *log;
    struct store_why why;
    const struct history h = make("node", usual);
    yyjson_val *whole = AUDIT(h.node);
    (void)files_path(h.node, "log", path);
    assert_int_equal(log_store_open(&log, path, LOG_STORE_WRITE, NULL, &why), 0);
    assert_int_equal(log_store_trim(log, manifest_of(h.backup[1]).index, &why), 0);
    log_store_close(log);
    expect(REPLAY(h.node, "--json"), 2, "audit from now on");
    expect_output("\"reason\":\"missing_history\"");
    expect(REPLAY(h.node, "--from-backup", h.backup[0]), 2, "are missing between");
    expect_same(whole, AUDIT(h.node, "--from-backup", h.backup[1]), "/digest");
    expect_output("\"basis\":\"assumed\"");
    expect_same(whole, AUDIT(h.node, "--from-backup", h.backup[0], "--archive", h.backup[1]),
                "/digest");
}

static void F87_entries_before_the_start_are_not_read(void **state)
{
    (void)state;
    char path[PATH_MAX];
    const struct history h = make("node", usual);
    damage_file(files_path(h.backup[2], SEGMENT ".hflog", path), 500, 1);
    expect(replay0(h.backup[2]), 1, "damaged");
    expect(REPLAY(h.backup[2], "--from-backup", h.backup[1]), 0, "assumed  the starting backup");
}

static void F87_a_checkpoint_behind_the_start_is_still_compared(void **state)
{
    (void)state;
    struct fixture_options o = {.rounds = ROUNDS, .per_entry = 4, .tail = 20};
    const struct history behind = make("behind", o);
    o.backup_after[0] = ROUNDS - 10;
    const struct history h = make("node", o);
    expect_same(AUDIT(h.backup[0]), AUDIT(behind.node, "--from-backup", h.backup[0]), "/digest");
    const struct damage_table t = table(behind.node, "state", "records");
    damage_value(&t, damage_count(&t) / 2, 0, 1);
    expect(REPLAY(behind.node, "--from-backup", h.backup[0]), 1, "the state has another value");
}

static void F87_options_are_right_from_a_start_or_refused(void **state)
{
    (void)state;
    char receipt[128], hash[PROTO_HASH_TEXT];
    const struct history h = make("node", usual);
    const char *first = h.backup[0], *second = h.backup[1], *last = h.backup[2];
    const struct proto_printed since = proto_timestamp(h.made.middle_us);
    const struct proto_printed at = proto_timestamp(manifest_of(second).time_us);
    yyjson_val *whole = AUDIT(last, "--since", since.text, "--at", at.text);
    yyjson_val *part = AUDIT(last, "--from-backup", first, "--since", since.text, "--at", at.text);
    assert_true(number(part, "/orgs/0/spend_nanos") > 0);
    expect_same_in_orgs(whole, part, "/spend_nanos");
    expect_same_in_orgs(whole, part, "/accounts_nanos");
    part = AUDIT(last, "--from-backup", second, "--at", at.text);
    expect_same_in_orgs(whole, part, "/accounts_nanos");
    expect(REPLAY(last, "--from-backup", second, "--since", at.text), 2, "--since is too early");
    expect(REPLAY(last, "--from-backup", second, "--at", since.text), 2, "--at is too early");

    expect(REPLAY(last, "--from-backup", second, "--expect-head", head_of(first)), 2,
           "names entry");
    expect(REPLAY(last, "--from-backup", second, "--expect-head", head_of(second)), 0, "proven");
    expect(REPLAY(last, "--from-backup", second, "--expect-head", head_of(last)), 0, "proven");
    expect(REPLAY(last, "--from-backup", second, "--expect-digest", text(AUDIT(first), "/digest")),
           2, "names entry");
    (void)snprintf(receipt, sizeof receipt, "%" PRIu64 ":%" PRIu32 ":%s", h.made.settled_index,
                   h.made.settled_ordinal, proto_hash_print(&h.made.settled_chain, hash));
    expect(REPLAY(last, "--from-backup", second, "--verify-receipt", receipt), 0,
           "found in this log");
    expect(REPLAY(last, "--from-backup", last, "--verify-receipt", receipt), 2, "names entry");
    expect(REPLAY(last, "--from-backup", second, "--usage", work), 2, "needs the whole log");
    expect(REPLAY(last, "--from-backup", second, "--rates"), 0, " of 100000\n");

    expect(REPLAY(last, "--from-backup", second, "--transactions", "--json"), 0, "{\"transaction");
    char *transfers = strndup(output, (size_t)(strstr(output, "{\"result\"") - output));
    expect(REPLAY(last, "--transactions", "--json"), 0, transfers);
    free(transfers);
}

/* ---- current sums, and temporary files ---- */

static void F87_the_sums_include_all_committed_entries(void **state)
{
    (void)state;
    struct fixture_options o = {.rounds = ROUNDS, .per_entry = 4, .tail = 10};
    const struct history h = make("node", o);
    o.alone = true;
    const struct history alone = make("alone", o);
    const uint64_t confirmed = (h.made.last - 1) / 3 * 3; /* Every third entry is named. */
    o.backup_after[0] = ROUNDS - (unsigned)(h.made.last - confirmed);
    o.backup_after[1] = ROUNDS;
    const struct history twin = make("twin", o);

    yyjson_val *report = AUDIT(h.node), *wanted = AUDIT(twin.backup[0]);
    expect_same_in_orgs(report, wanted, "/accounts_nanos");
    expect_same_in_orgs(report, wanted, "/spend_nanos");
    assert_int_equal(number(report, "/committed/index"), confirmed);
    char tail[64];
    (void)snprintf(tail, sizeof tail, "tail     entries %" PRIu64 " to", confirmed + 1);
    expect(replay0(h.node), 0, tail);

    expect_same(AUDIT(alone.node), AUDIT(twin.backup[1]), "/orgs");
    expect(replay0(alone.node), 0, "sums     include entries");
    assert_null(strstr(output, "\ntail"));
}

/* The records of these 30,000 calls take 7 MB. About 1,600 are live at any time. */
static void F87_temporary_files_grow_only_with_the_live_state(void **state)
{
    (void)state;
    const struct fixture_options o = {.rounds = 300, .per_entry = 100, .scale = 100, .per_day = 2};
    const struct history h = make("node", o);
    struct rlimit before;
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){3 << 20, before.rlim_max}), 0);
    const int code = REPLAY(h.node, "--memory", "1");
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    expect(code, 0, "internally consistent");
}

int main(int argc, char **argv)
{
#define TEST(name) cmocka_unit_test_teardown(name, clean)
    const struct CMUnitTest tests[] = {
        TEST(F87_parts_give_the_sums_chain_and_digest_of_the_whole),
        TEST(F87_a_changed_record_of_the_start_is_found),
        TEST(F87_another_cluster_and_another_history_are_found),
        TEST(F87_a_missing_entry_is_found),
        TEST(F87_a_log_without_its_first_entries_is_audited_from_a_backup),
        TEST(F87_entries_before_the_start_are_not_read),
        TEST(F87_a_checkpoint_behind_the_start_is_still_compared),
        TEST(F87_options_are_right_from_a_start_or_refused),
        TEST(F87_the_sums_include_all_committed_entries),
        TEST(F87_temporary_files_grow_only_with_the_live_state),
    };
    if (!rig_open(argc, argv))
        return 2;
    return rig_close(cmocka_run_group_tests(tests, NULL, NULL));
}
