/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the nodes' replies to the ledger client of an edge or a tool. The first line of the input
 * selects what the client sends: "commands", "query", or else status requests to three nodes. Each
 * further line answers the oldest pending request, either as a JSON array of values
 * (message_put_wire) or as raw bytes. An empty line is a timeout.
 *
 * - Each request completes exactly once.
 * - The client never forgets a configured node.
 * - The lines that the client collects from the nodes' status can be decoded.
 */
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/client/client_state.h"
#include "proto/status/survey.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/message_json.h"
#include "tests/fuzz/wrap.h"

enum { NODES = 3, REPLIES_MAX = 16, STEP_MS = 10000, TIMEOUT_MS = 3600000 };

static struct ledger_arrival sent[LEDGER_SLOTS_MAX];
static unsigned n_sent, n_open;

/* ---- the connections ---- */

WRAP(int, ledger_channel_new, struct ledger_channel **out,
     const struct ledger_client_config *config, uv_loop_t *loop, void (*work)(void *ctx), void *ctx,
     char error[256])
{
    n_sent = 0;
    return 0;
}

WRAP(int, ledger_channel_point, struct ledger_channel *c, unsigned node,
     const struct ledger_node *to, char error[256])
{
    FUZZ_HOLDS(node >= NODES && node < LEDGER_NODES_MAX);
    return 0;
}

WRAP(bool, ledger_channel_connected, const struct ledger_channel *c, unsigned node)
{
    return node < NODES;
}

WRAP(const char *, ledger_channel_cause, const struct ledger_channel *c, unsigned node)
{
    return "";
}

WRAP(const char *, ledger_channel_address, const struct ledger_channel *c, unsigned node)
{
    return "127.0.0.1:9";
}

WRAP(void, ledger_channel_send, struct ledger_channel *c, unsigned slot, unsigned node,
     struct net_frame *f, unsigned timeout_ms)
{
    sent[n_sent++] = (struct ledger_arrival){.slot = slot, .node = node, .cause = "no reply"};
    net_frame_free(f);
}

WRAP(void, ledger_channel_redial, struct ledger_channel *c, unsigned node)
{
}

WRAP(void, ledger_channel_wake, struct ledger_channel *c)
{
}

WRAP(void, ledger_channel_close, struct ledger_channel *c)
{
}

/* ---- requests and replies ---- */

static void on_done(void *arg, const struct ledger_answer *a)
{
    FUZZ_HOLDS(n_open > 0 && a->detail != NULL);
    FUZZ_HOLDS((a->outcome == LEDGER_ANSWERED) == (a->result != NULL || a->answer != NULL));
    n_open--;
}

static struct net_frame *frame_of(const char *line)
{
    static uint8_t bytes[PROTO_ANSWER_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    yyjson_doc *doc = yyjson_read(line, strlen(line), 0);
    if (doc == NULL)
        return net_frame_of(line, strlen(line));
    message_put_wire(&w, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return net_frame_of(bytes, w.n);
}

static void reply(struct ledger_client *client, char *lines)
{
    uint64_t now_ms = base_mono_ms();
    for (unsigned i = 0; i < REPLIES_MAX && lines != NULL; i++) {
        now_ms += STEP_MS;
        (void)ledger_dispatch(client, now_ms);
        if (n_sent == 0)
            return;
        const char *line = strsep(&lines, "\n");
        struct ledger_arrival arrival = sent[0];
        memmove(sent, sent + 1, --n_sent * sizeof *sent);
        arrival.timed_out = line[0] == '\0';
        if (arrival.timed_out)
            arrival.fate = LEDGER_FATE_LOST;
        else
            arrival.reply = frame_of(line);
        ledger_arrived(client, &arrival, now_ms);
    }
}

static void check_survey(const struct survey_node *nodes)
{
    struct attention_list list = {0};
    survey_lines(&list, nodes, NODES);
    for (unsigned i = 0; i < list.n; i++) {
        uint8_t bytes[2 * sizeof(struct attention_line)];
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        struct proto_attention_row row = attention_row(&list, i);
        proto_attention_row_put(&w, &row);
        struct proto_reader r = proto_reader_over(bytes, w.n);
        FUZZ_HOLDS(proto_attention_row_get(&r, &row));
    }
    attention_close(&list);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static uv_loop_t loop; /* This loop never runs. */
    static const struct ledger_client_config config = {.nodes = {{.id = 1}, {.id = 2}, {.id = 3}},
                                                       .n_nodes = NODES,
                                                       .in_flight = 1,
                                                       .loop = &loop};
    static const struct proto_command command = {.head.kind = PROTO_CMD_org_pause};
    static const struct proto_query query = {.head.kind = PROTO_QUERY_totals};
    struct survey_node *nodes = calloc(NODES, sizeof *nodes);
    FUZZ_HOLDS(nodes != NULL);
    for (unsigned i = 0; i < NODES; i++)
        nodes[i].id = i + 1;
    struct survey survey = {0};
    struct ledger_client *client;
    char error[256], *text = fuzz_string(data, n), *lines = text;
    base_log_open("fuzz", BASE_LOG_ERROR);
    FUZZ_HOLDS(ledger_client_new(&client, &config, error) == 0);
    client->random = 1; /* A run must be repeatable. */
    client->next_node = 0;
    const char *request = strsep(&lines, "\n");
    if (strcmp(request, "commands") == 0) {
        for (n_open = 0; n_open < 2; n_open++)
            FUZZ_HOLDS(ledger_client_submit(client, &command, TIMEOUT_MS, false, on_done, NULL) ==
                       0);
    } else if (strcmp(request, "query") == 0) {
        n_open = 1;
        FUZZ_HOLDS(ledger_client_query(client, &query, false, TIMEOUT_MS, on_done, NULL) == 0);
    } else {
        survey_begin(&survey, client, nodes, NODES, TIMEOUT_MS);
    }
    reply(client, lines);
    ledger_client_free(client);
    FUZZ_HOLDS(n_open == 0 && survey.left == 0);
    if (survey.done)
        check_survey(nodes);
    free(nodes);
    free(text);
    return 0;
}
