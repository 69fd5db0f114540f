/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/machine.h"

#include "ledger/core/refusals.h"
#include "proto/secret/key.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/large_blocks.h"

enum { CACHE_RECORDS = 64 };

struct proto_str machine_seal(const struct proto_command *c)
{
    static uint8_t bytes[PROTO_COMMAND_MAX];
    const char *why;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    if (!proto_command_put(&w, c) || !proto_command_seal(bytes, w.n, &why))
        w.n = 0;
    return (struct proto_str){(const char *)bytes, (uint32_t)w.n};
}

struct proto_str machine_entry(const struct machine *m, const struct proto_str *sealed, uint32_t n)
{
    static uint8_t bytes[PROTO_BATCH_BYTES];
    const struct proto_batch_header header = {
        .format = PROTO_LOG_FORMAT, .machine = PROTO_MACHINE_VERSION, .stamp_us = m->ids.now_us};
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_batch_begin(&w, &header, n);
    for (uint32_t i = 0; i < n; i++)
        proto_batch_add(&w, sealed[i].p, sealed[i].n);
    return (struct proto_str){(const char *)bytes, (uint32_t)w.n};
}

struct proto_result machine_submit(struct machine *m, const struct proto_command *c)
{
    struct core_position at;
    struct core_outcome out;
    struct proto_result result;
    const struct proto_str sealed = machine_seal(c);
    FUZZ_HOLDS(sealed.n > 0);
    const struct proto_str entry = machine_entry(m, &sealed, 1);
    core_machine_position(m->core, &at);
    FUZZ_HOLDS(core_machine_apply(m->core, at.index + 1, 1, entry.p, entry.n, &out) == 0);
    FUZZ_HOLDS(proto_result_get(out.results, out.items[0].length, &result, NULL));
    return result;
}

struct proto_answer machine_ask(struct machine *m, const struct proto_query *q)
{
    static uint8_t query[PROTO_QUERY_EDGES_MAX], rows[PROTO_ANSWER_MAX];
    const char *why;
    struct proto_answer answer;
    struct proto_writer w = proto_writer_over(query, sizeof query);
    struct proto_writer out = proto_writer_over(rows, sizeof rows);
    if (!proto_query_put(&w, q) || !proto_query_seal(query, w.n, &why))
        w.n = 0;
    uint8_t *exact = fuzz_copy(query, w.n);
    FUZZ_HOLDS(core_machine_query(m->core, exact, w.n, m->ids.now_us, &out) == 0);
    free(exact);
    FUZZ_HOLDS(proto_answer_get(rows, out.n, &answer, &why));
    return answer;
}

void machine_must(struct machine *m, const char *json)
{
    struct proto_command c;
    char *text = fuzz_string(json, strlen(json));
    for (char *p = strchr(text, '\''); p != NULL; p = strchr(p, '\''))
        *p = '"';
    yyjson_doc *doc = yyjson_read(text, strlen(text), 0);
    FUZZ_HOLDS(message_read_command(&m->ids, yyjson_doc_get_root(doc), &c));
    const unsigned code = machine_submit(m, &c).code;
    if (code != PROTO_OK)
        (void)fprintf(stderr, "%s: %s\n", text, proto_code_name(code));
    FUZZ_HOLDS(code == PROTO_OK);
    yyjson_doc_free(doc);
    free(text);
}

void machine_found(struct machine *m, uint32_t level, int64_t now_us)
{
    struct proto_hash token;
    large_blocks_learn = true;
    *m = (struct machine){.ids.now_us = now_us};
    m->ids.numbered[2] = message_new_id(&m->ids);
    const struct core_config config = {.cluster = m->ids.numbered[2]};
    FUZZ_HOLDS(core_machine_new(&m->core, &config, NULL) == 0);
    struct proto_command c = {.head = {.kind = PROTO_CMD_genesis, .id = message_new_id(&m->ids)},
                              .body.genesis = {.cluster = config.cluster,
                                               .machine = PROTO_MACHINE_VERSION,
                                               .seed = {{7}}}};
    proto_key_hash(proto_str_of("operator"), &token);
    proto_sha256_of(token.b, sizeof token.b, &c.body.genesis.operator_hash);
    FUZZ_HOLDS(machine_submit(m, &c).code == PROTO_OK);
    c = (struct proto_command){
        .head = {.kind = PROTO_CMD_feature_level, .id = message_new_id(&m->ids), .cred = token},
        .body.feature_level.level = level};
    (void)machine_submit(m, &c);
    FUZZ_HOLDS(core_machine_level(m->core) == level);
    machine_must(m, "{'do':'org_create','cred':'operator','org':1,'name':'acme','fee_ppm':20000,"
                    "'allow_unpriced':true,'allow_provider_cost':true,'given':true}");
    machine_must(m, "{'do':'team_create','cred':'operator','org':1,'name':'sales'}");
}

void machine_save(struct machine *m, struct machine_checkpoint *out)
{
    /* The first refusal allocates a large block, which is to be reused, too. */
    core_refusals_note(m->core, &(struct core_authority){.org = m->ids.numbered[1]}, false);
    FUZZ_HOLDS(core_machine_changes(m->core, map_set, &out->records) == 0);
    core_machine_position(m->core, &out->at);
    out->ids = m->ids;
    core_machine_free(m->core);
    m->core = NULL;
    large_blocks_learn = false;
}

/* A checkpoint must have no open hold, and nothing else under a core_open_prefix. */
void machine_restore(struct machine *m, struct machine_checkpoint *from)
{
    const struct core_config config = {.backing = {&from->records, map_get},
                                       .cache_records = CACHE_RECORDS,
                                       .cluster = from->ids.numbered[2]};
    m->ids = from->ids;
    FUZZ_HOLDS(core_machine_new(&m->core, &config, &from->at) == 0);
}
