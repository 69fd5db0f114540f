/* SPDX-License-Identifier: Apache-2.0
 * Sends calls through a whole worker of the edge, one after the other, so that instructions.sh can
 * count what they cost: small calls, an agent's turns, and such turns under a guardrail. Each kind is
 * warmed up, and then sent CALLS times inside edge_bench_measured. All texts follow from one seed.
 */
#include "proto/base/buf.h"
#include "proto/base/check.h"
#include "tests/bench/steady.h"
#include "tests/unit/edge_rig.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    WARM_UP = 2,
    CALLS = 8,
    MESSAGES = 100,
    MESSAGE_BYTES = 2000,
};

static void add(struct base_buf *b, const char *text)
{
    CHECK(base_buf_add(b, text, strlen(text)) == 0);
}

/* ---- bodies ---- */
static void small_call(struct base_buf *body, unsigned turn)
{
    (void)turn;
    add(body, "{\"model\":\"tiny\",\"max_tokens\":16,"
              "\"messages\":[{\"role\":\"user\",\"content\":\"Say hello.\"}]}");
}

/* Something like source code, as a string of JSON. */
static void add_source(struct base_buf *body, uint64_t seed)
{
    static const char *const pieces[] = {"static int ",
                                         "return ",
                                         "const struct order *order",
                                         " = ",
                                         "if (",
                                         ") {\\n    ",
                                         ";\\n    ",
                                         "\\n}\\n\\n",
                                         "count",
                                         "list->next",
                                         " + 1",
                                         "4096",
                                         ", ",
                                         "find_item(",
                                         ")",
                                         "\\\"not found\\\"",
                                         "/* The caller frees the result. */\\n",
                                         "size_t length",
                                         "buffer[i]",
                                         " != NULL"};
    for (const size_t end = body->end + MESSAGE_BYTES; body->end < end;) {
        seed = seed * UINT64_C(6364136223846793005) + 1;
        add(body, pieces[(seed >> 33) % (sizeof pieces / sizeof *pieces)]);
    }
}

/* Only the last message is new. */
static void agent_turn(struct base_buf *body, unsigned turn)
{
    add(body, "{\"model\":\"tiny\",\"max_tokens\":1024,\"stream\":true,\"messages\":[");
    for (unsigned i = 0; i < MESSAGES + turn; i++) {
        add(body, i == 0 ? "{\"role\":" : ",{\"role\":");
        add(body, i % 2 ? "\"user\",\"content\":\"" : "\"assistant\",\"content\":\"");
        add_source(body, i);
        add(body, "\"}");
    }
    add(body, "]}");
}

/* ---- calls ---- */
typedef void body_maker(struct base_buf *body, unsigned turn);

static void call(struct rig *rig, body_maker *make, unsigned turn)
{
    struct base_buf body = {0};
    make(&body, turn);
    CHECK(base_buf_add(&body, "", 1) == 0);
    struct reply r = rig_chat(rig, body.base);
    if (r.status != 200 || r.broken) {
        (void)fprintf(stderr, "edge-bench: status %d: %s\n", r.status, r.body);
        exit(1);
    }
    steady_wait_idle();
    rig_wait_settled();
    reply_free(&r);
    base_buf_close(&body);
}

/* Callgrind finds it by its name. */
void edge_bench_measured(struct rig *rig, body_maker *make);
__attribute__((noinline)) void edge_bench_measured(struct rig *rig, body_maker *make)
{
    for (unsigned turn = WARM_UP; turn < WARM_UP + CALLS; turn++)
        call(rig, make, turn);
}

static void run(struct rig *rig, body_maker *make)
{
    for (unsigned turn = 0; turn < WARM_UP; turn++)
        call(rig, make, turn);
    edge_bench_measured(rig, make);
}

static void bind_guardrail(void)
{
#define GIVEN(member) (1u << offsetof(struct proto_guardrail_put_nth, member))
    const struct proto_str name = proto_str_of("all");
    struct proto_command c = {.head.kind = PROTO_CMD_guardrail_put};
    c.body.guardrail_put = (struct proto_guardrail_put){.name = name,
                                                        .pii = PROTO_ACTION_redact,
                                                        .secrets = PROTO_ACTION_redact,
                                                        .injection = PROTO_ACTION_flag,
                                                        .given = GIVEN(name) | GIVEN(pii) |
                                                                 GIVEN(secrets) | GIVEN(injection)};
    test_ledger_do(&c);
    c = (struct proto_command){.head.kind = PROTO_CMD_guardrail_bind};
    c.body.guardrail_bind = (struct proto_guardrail_bind){.scope = PROTO_SCOPE_org, .name = name};
    test_ledger_do(&c);
}

int main(void)
{
    struct rig rig;
    steady_begin();
    rig_open(&rig, NULL);
    steady_wait_idle();
    run(&rig, small_call);
    run(&rig, agent_turn);
    bind_guardrail();
    run(&rig, agent_turn);
    steady_end();
    rig_close(&rig);
    return 0;
}
