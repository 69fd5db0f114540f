/* SPDX-License-Identifier: Apache-2.0
 * usage: holdfast-solo DIR [OPTIONS OF AN EDGE]
 * A ledger for tests: the real state machine behind the real client port, without Raft and without
 * a disk. DIR was made by `holdfastctl init --nodes 1`. Commands are applied on the net thread, and
 * written with their results to DIR/commands.jsonl before they are answered.
 *
 * It prints "ready" and ends when its standard input ends. With further options it waits for SIGUSR1
 * instead, runs an edge in the same process, and ends with that edge.
 */
#include "ledger/core/core.h"
#include "ledger/node/reply.h"
#include "ledger/server/client_port.h"
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/client/cluster_conf.h"

#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct solo {
    pthread_mutex_t lock;
    struct core_machine *machine;
    struct cluster_conf cluster;
    uint64_t index;
    FILE *log;
    uint8_t entry[PROTO_REQUEST_MAX], answer[PROTO_ANSWER_MAX];
};

static struct proto_writer entry_begin(struct solo *s, uint32_t n)
{
    struct proto_writer w = proto_writer_over(s->entry, sizeof s->entry);
    const struct proto_batch_header h = {
        .format = PROTO_LOG_FORMAT, .machine = PROTO_MACHINE_VERSION, .stamp_us = base_wall_us()};
    proto_batch_begin(&w, &h, n);
    return w;
}

static void entry_apply(struct solo *s, const struct proto_writer *w, struct core_outcome *out)
{
    CHECK(!w->full);
    CHECK(core_machine_apply(s->machine, ++s->index, 1, w->base, w->n, out) == 0);
}

static void genesis(struct solo *s)
{
    uint8_t bytes[512];
    const char *error;
    struct core_outcome out;
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_command c = {.head.kind = PROTO_CMD_genesis};
    c.body.genesis = (struct proto_genesis){.cluster = s->cluster.uuid,
                                            .group = s->cluster.group,
                                            .machine = PROTO_MACHINE_VERSION,
                                            .seed = s->cluster.seed,
                                            .operator_hash = s->cluster.operator_hash};
    ledger_new_id(&c.head.id);
    CHECK(proto_command_put(&w, &c) && proto_command_seal(bytes, w.n, &error));
    struct proto_writer entry = entry_begin(s, 1);
    proto_batch_add(&entry, bytes, w.n);
    entry_apply(s, &entry, &out);
    CHECK(core_machine_initialised(s->machine));

    c = (struct proto_command){
        .head = {.kind = PROTO_CMD_feature_level, .cred = s->cluster.operator_hash},
        .body.feature_level.level = PROTO_LEVEL_LATEST};
    ledger_new_id(&c.head.id);
    w = proto_writer_over(bytes, sizeof bytes);
    CHECK(proto_command_put(&w, &c));
    entry = entry_begin(s, 1);
    proto_batch_add(&entry, bytes, w.n);
    entry_apply(s, &entry, &out);
}

/* One line, as holdfast-replay --log has it. */
static void log_command(struct solo *s, const void *bytes, size_t n, const struct core_outcome *out,
                        unsigned i)
{
    static char line[8 * PROTO_COMMAND_MAX];
    struct proto_text t = proto_text_over(line, sizeof line);
    struct proto_command command;
    struct proto_result result;
    const char *error;
    CHECK(proto_command_get(bytes, n, &command, &error));
    CHECK(proto_result_get(out->results + out->items[i].offset, out->items[i].length, &result,
                           &error));
    proto_text_put(&t, "{\"command\":");
    proto_command_print(&t, &command);
    proto_text_put(&t, ",\"result\":");
    proto_result_print(&t, &result);
    proto_text_put(&t, "}\n");
    CHECK(fwrite(line, 1, t.n, s->log) == t.n && fflush(s->log) == 0);
}

static void commands(struct solo *s, struct request *r, const struct proto_reply_head *head)
{
    struct core_outcome out;
    struct core_position at;
    struct proto_writer entry = entry_begin(s, r->n);
    for (unsigned i = 0; i < r->n; i++) {
        proto_batch_add(&entry, r->commands[i].p, r->commands[i].n);
        r->commands[i].state = REQUEST_PROPOSED;
    }
    entry_apply(s, &entry, &out);
    core_machine_position(s->machine, &at);
    for (unsigned i = 0; i < r->n; i++) {
        log_command(s, r->commands[i].p, r->commands[i].n, &out, i);
        CHECK(request_command_answer(&r->commands[i], at.index, i, &at.chain,
                                     out.results + out.items[i].offset, out.items[i].length) == 0);
    }
    client_port_answer(r, reply_frame_commands(s->machine, r, head));
}

static void status(struct solo *s, struct request *r, const struct proto_reply_head *head)
{
    struct core_position at;
    core_machine_position(s->machine, &at);
    const struct proto_node_status out = {
        .id = s->cluster.nodes[0].id,
        .role = proto_str_of("leader"),
        .build = proto_str_of("solo"),
        .term = 1,
        .leader = s->cluster.nodes[0].id,
        .last_index = at.index,
        .commit_index = at.index,
        .applied_index = at.index,
        .chain = at.chain,
        .clock_us = at.clock_us,
        .drift = core_machine_drift(s->machine),
        .open_holds = core_machine_open_holds(s->machine),
        .facts = {.n = 1,
                  .e = {{.name = proto_str_of("member"),
                         .number = s->cluster.nodes[0].id,
                         .text = proto_str_of("voter")}}},
    };
    client_port_answer(r, reply_frame_status(r, head, &out));
}

static bool on_request(void *ctx, struct request *r)
{
    struct solo *s = ctx;
    pthread_mutex_lock(&s->lock);
    const struct proto_reply_head head = {.status = PROTO_REPLY_done,
                                          .leader = s->cluster.nodes[0].id,
                                          .applied = s->index,
                                          .level = core_machine_level(s->machine)};
    if (r->kind == PROTO_REQUEST_COMMANDS) {
        commands(s, r, &head);
    } else if (r->kind == PROTO_REQUEST_QUERY) {
        struct proto_writer w = proto_writer_over(s->answer, sizeof s->answer);
        CHECK(core_machine_query(s->machine, r->query.p, r->query.n, 0, &w) == 0 && !w.full);
        client_port_answer(r, reply_frame_query(r, &head, s->answer, w.n));
    } else {
        status(s, r, &head);
    }
    pthread_mutex_unlock(&s->lock);
    return true;
}

static void path_of(char out[512], const char *dir, const char *name)
{
    snprintf(out, 512, "%s/%s", dir, name);
}

/* The linker gives these names to the edge's main and to ours. */
int __real_main(int argc, char **argv);
int __wrap_main(int argc, char **argv);

/* The net thread must not take the signals that the edge waits for. */
static void block_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    sigaddset(&set, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
}

static int run_edge(int argc, char **argv)
{
    sigset_t go;
    int number;
    sigemptyset(&go);
    sigaddset(&go, SIGUSR1);
    CHECK(sigwait(&go, &number) == 0);
    return __real_main(argc, argv);
}

static int wait_for_end_of_input(void)
{
    for (char c; read(STDIN_FILENO, &c, 1) > 0;)
        continue;
    return 0;
}

int __wrap_main(int argc, char **argv)
{
    static struct solo s = {.lock = PTHREAD_MUTEX_INITIALIZER};
    char conf[512], ca[512], cert[512], log[512], why[BASE_CONF_ERROR];
    struct client_port *port;
    const bool with_edge = argc > 2;
    if (argc < 2)
        return 2;
    if (with_edge)
        block_signals();
    struct net_thread *thread = net_thread_start("net");
    CHECK(thread != NULL);
    path_of(log, argv[1], "commands.jsonl");
    s.log = fopen(log, "w");
    CHECK(s.log != NULL);
    path_of(conf, argv[1], "cluster.conf");
    path_of(ca, argv[1], "certs/client-ca.crt");
    path_of(cert, argv[1], "certs/node-1-client.pem");
    if (cluster_conf_load(&s.cluster, conf, why)) {
        fprintf(stderr, "%s\n", why);
        return 2;
    }
    CHECK(core_machine_new(&s.machine, &(struct core_config){0}, NULL) == 0);
    genesis(&s);
    const struct client_port_config config = {.cluster = s.cluster.uuid,
                                              .group = s.cluster.group,
                                              .address = s.cluster.nodes[0].client,
                                              .tls = {.ca_file = ca, .cert_file = cert},
                                              .in_flight = 8,
                                              .ctx = &s,
                                              .on_request = on_request};
    if (client_port_open(&port, thread, &config, why)) {
        fprintf(stderr, "%s\n", why);
        return 2;
    }
    puts("ready");
    fflush(stdout);
    int exit_status = with_edge ? run_edge(argc - 1, argv + 1) : wait_for_end_of_input();
    net_thread_stop(thread);
    client_port_free(port);
    core_machine_free(s.machine);
    CHECK(fclose(s.log) == 0);
    return exit_status;
}
