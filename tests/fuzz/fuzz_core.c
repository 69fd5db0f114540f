/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the ledger's state machine, which starts with the records in `furniture`. The first line
 * of the input is the feature level; an invalid level selects the newest. Each further line is
 *   a command or a query, as in message_json.h,
 *   an array of commands, which make one log entry,
 *   a number of seconds by which the clock advances, or
 *   a '!', after which the rest of the input is a raw log entry.
 *
 * - After each entry, the accounts sum to 0, there is no drift, and no balance is negative.
 * - Every result and row can be decoded.
 * - A second state machine, which gets no queries and no dry runs, has the same hash chain.
 * - A damaged entry stops the state machine with an error, never with a crash.
 *
 * FUZZ_TRACE=1 prints each result's code.
 */
#include "ledger/node/admission.h"
#include "ledger/node/node_state.h"
#include "proto/admin/admin.h"
#include "proto/text/each.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/machine.h"

enum { LINES_MAX = 64, COMMANDS_MAX = 16, PAUSE_MAX_S = 400 * 86400 };
#define START_US INT64_C(1767225600000000) /* 2026-01-01 */

static const struct {
    uint32_t level;
    const char *command;
} furniture[] = {
    {1,
     "{'do':'key_create','cred':'operator','org':1,'team':1,'public':'0000key1','secret':'key'}"},
    {1, "{'do':'deposit','cred':'operator','org':1,'amount':20000000000}"},
    {1, "{'do':'grant','cred':'operator','org':1,'amount':1000}"},
    {1, "{'do':'budget_put','cred':'operator','org':1,'scope':1,'window':3,'mode':1,'status':402,"
        "'limit':100000000000}"},
    {1, "{'do':'price_import','cred':'operator','version':1,'source':'fuzz','first':1,'count':2,"
        "'last':true,'rows':[['big',9000,900,[[0,0,0,2000000000000],[0,1,0,8000000000000]]],"
        "['small',9000,900,[[0,0,0,100000000000],[0,1,0,400000000000]]]]}"},
    {1, "{'do':'service_make','cred':'operator','name':'courier','rights':1,'secret':'courier'}"},
    {PROTO_LEVEL_PROVIDERS,
     "{'do':'service_make','cred':'operator','name':'edge','rights':30,'secret':'edge'}"},
    {PROTO_LEVEL_PEOPLE, "{'do':'invite_make','cred':'operator','org':1,'vault':'v','person':'ann',"
                         "'address':'ann','role':6,'seed':'1','secret':'link1'}"},
    {PROTO_LEVEL_PEOPLE, "{'do':'invite_accept','cred':'link1','secret':'owner'}"},
    {PROTO_LEVEL_PEOPLE, "{'do':'invite_make','cred':'operator','org':1,'vault':'v','person':'bob',"
                         "'address':'bob','role':7,'team':1,'seed':'2','secret':'link2'}"},
    {PROTO_LEVEL_PEOPLE, "{'do':'invite_accept','cred':'link2','secret':'member'}"},
    {PROTO_LEVEL_PEOPLE,
     "{'do':'key_create','cred':'member','public':'0000key2','secret':'personal','personal':true}"},
};

static struct machine machine, twin;
static bool traces;

static struct machine_checkpoint *checkpoint_of(unsigned long level)
{
    static struct machine_checkpoint checkpoints[PROTO_LEVEL_LATEST + 1];
    if (level < PROTO_LEVEL_FIRST || level > PROTO_LEVEL_LATEST)
        level = PROTO_LEVEL_LATEST;
    if (checkpoints[level].at.index == 0) {
        traces = getenv("FUZZ_TRACE") != NULL;
        machine_found(&machine, (uint32_t)level, START_US);
        for (size_t i = 0; i < sizeof furniture / sizeof *furniture; i++)
            if (furniture[i].level <= level)
                machine_must(&machine, furniture[i].command);
        machine_save(&machine, &checkpoints[level]);
    }
    return &checkpoints[level];
}

/* ---- properties ---- */

static void trace(unsigned code)
{
    if (traces)
        (void)fprintf(stderr, "    %s\n", proto_code_name(code));
}

static void check_results(const struct core_outcome *out)
{
    for (const struct core_item *item = out->items; item < out->items + out->n; item++) {
        struct proto_result result;
        FUZZ_HOLDS(proto_result_get(out->results + item->offset, item->length, &result, NULL));
        trace(result.code);
    }
}

static void check_accounts(void)
{
    struct proto_uuid wrong;
    FUZZ_HOLDS(core_machine_balanced(machine.core, &wrong));
    FUZZ_HOLDS(core_machine_drift(machine.core) == 0);
    for (unsigned i = 1; i < MESSAGE_UUIDS; i++) {
        struct core_balances b;
        const struct proto_uuid *org = &machine.ids.numbered[i];
        if (org->b[0] == 0 || core_machine_balances(machine.core, org, &b) != 0)
            continue;
        FUZZ_HOLDS(b.account[CORE_AVAILABLE] >= 0 && b.account[CORE_PROMO] >= 0);
        FUZZ_HOLDS(b.account[CORE_HELD] >= 0 && b.account[CORE_USAGE] >= 0);
    }
}

static void check_answer(const struct proto_query *q)
{
    const unsigned kind = q->head.kind;
    struct proto_answer answer = machine_ask(&machine, q);
    trace(answer.code);
    FUZZ_HOLDS(answer.n == 0 || proto_query_public(kind) || !proto_hash_none(&q->head.cred));
    for (uint32_t i = 0; i < answer.n; i++) {
        struct proto_str bytes;
        union admin_row row;
        FUZZ_HOLDS(proto_answer_row(&answer, &bytes) && admin_row_get(kind, bytes, &row));
    }
}

static void draw_challenge(void *ctx UNUSED, void *p, size_t n)
{
    memcpy(p, &machine.ids.numbered[2], n);
}

/* Runs the leader's admission check, which reads commands before they are authenticated. The target
 * applies the command even if this check refuses it. */
static void check_admission(struct proto_str sealed)
{
    static const struct node_config config = {
        .cluster = {.nodes = {{.id = 1}, {.id = 2}, {.id = 3}}, .n_nodes = 3}};
    static struct node leader;
    static struct request request;
    const struct request_command c = {
        .request = &request, .p = (const uint8_t *)sealed.p, .n = sealed.n};
    const char *reason;
    leader.config = &config;
    leader.machine = machine.core;
    leader.io.random = draw_challenge;
    leader.token_reset = (struct token_reset){0};
    leader.view = (struct view){
        .now = {.mono_ms = 1, .wall_us = START_US},
        .self = 1,
        .membership = VIEW_VOTER,
        .peer = {{.id = 2, .voter = true, .heard_ms = 1, .level = PROTO_LEVEL_LATEST - 1},
                 {.id = 3, .voter = true}},
        .n = 2};
    (void)node_admit(&leader, &c, &reason);
    FUZZ_HOLDS(proto_utf8_clean(proto_str_of(reason)));
}

/* ---- steps; each returns false after a final error ---- */

static bool apply(struct proto_str entry)
{
    struct core_position at, twin_at;
    struct core_outcome out;
    uint8_t *exact = fuzz_copy(entry.p, entry.n);
    core_machine_position(machine.core, &at);
    const int rv = core_machine_apply(twin.core, at.index + 1, 1, exact, entry.n, &out);
    FUZZ_HOLDS(core_machine_apply(machine.core, at.index + 1, 1, exact, entry.n, &out) == rv);
    free(exact);
    if (rv != 0) {
        FUZZ_HOLDS(rv == -EPROTO || rv == -EUCLEAN);
        FUZZ_HOLDS(core_machine_error(machine.core)[0] != '\0');
        return false;
    }
    core_machine_position(machine.core, &at);
    core_machine_position(twin.core, &twin_at);
    FUZZ_HOLDS(memcmp(&at.chain, &twin_at.chain, sizeof at.chain) == 0);
    check_results(&out);
    check_accounts();
    return true;
}

static bool apply_one(const struct proto_command *c)
{
    uint8_t refusal[PROTO_RESULT_MAX];
    struct proto_writer w = proto_writer_over(refusal, sizeof refusal);
    const struct proto_str sealed = machine_seal(c);
    const int64_t now_us = machine.ids.now_us;
    check_admission(sealed);
    FUZZ_HOLDS(core_machine_trial(machine.core, sealed.p, sealed.n, now_us, true, &w) == 0);
    return apply(machine_entry(&machine, &sealed, 1));
}

static bool apply_many(yyjson_val *commands)
{
    struct proto_str sealed[COMMANDS_MAX] = {{0}};
    struct proto_command c;
    uint32_t n = 0;
    JSON_EACH_ITEM (command, commands) {
        if (n == COMMANDS_MAX || !message_read_command(&machine.ids, command, &c))
            continue;
        const struct proto_str one = machine_seal(&c);
        sealed[n++] = (struct proto_str){(char *)fuzz_copy(one.p, one.n), one.n};
    }
    const struct proto_str entry = machine_entry(&machine, sealed, n);
    for (uint32_t i = 0; i < n; i++)
        free((char *)sealed[i].p);
    return apply(entry);
}

static bool step(yyjson_val *line)
{
    struct proto_command c;
    struct proto_query q;
    if (yyjson_is_int(line)) {
        machine.ids.now_us += (int64_t)(yyjson_get_uint(line) % PAUSE_MAX_S) * 1000000;
        return apply(machine_entry(&machine, NULL, 0));
    }
    if (yyjson_is_arr(line))
        return apply_many(line);
    if (message_read_command(&machine.ids, line, &c))
        return apply_one(&c);
    if (message_read_query(&machine.ids, line, &q))
        check_answer(&q);
    return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char *text = fuzz_string(data, n), *rest = text;
    struct machine_checkpoint *checkpoint = checkpoint_of(strtoul(strsep(&rest, "\n"), NULL, 10));
    machine_restore(&machine, checkpoint);
    machine_restore(&twin, checkpoint);
    bool runs = true;
    for (unsigned i = 0; i < LINES_MAX && runs && rest != NULL; i++) {
        if (rest[0] == '!') {
            (void)apply((struct proto_str){rest + 1, (uint32_t)(text + n - rest - 1)});
            break;
        }
        const char *line = strsep(&rest, "\n");
        if (traces)
            (void)fprintf(stderr, "%s\n", line);
        yyjson_doc *doc = yyjson_read(line, strlen(line), 0);
        runs = step(yyjson_doc_get_root(doc));
        yyjson_doc_free(doc);
    }
    core_machine_free(machine.core);
    core_machine_free(twin.core);
    free(text);
    return 0;
}
