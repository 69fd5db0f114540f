/* SPDX-License-Identifier: Apache-2.0
 * Sends requests to a whole edge (edge/rig.h). A line "====" separates the requests:
 *
 *     POST /v1/chat/completions          "web " before the method selects the admin port.
 *     authorization: Bearer $KEY         `variables` lists the names that are replaced.
 *
 *     {"model":"tiny", ...}
 *
 * In place of a request, "switch" sends the later requests to another edge. Any bytes after that
 * word damage the notes through which the two edges share what they know (rig_notes_damage).
 *
 * - No connection ends without a response.
 * - No response has status 500, invalid JSON, or the provider's key.
 * - The ledger can decode every command.
 * - Every call ends, and leaks neither a connection nor a body.
 *
 * FUZZ_TRACE=1 prints the responses.
 */
#include "edge/dialect/json.h"
#include "proto/text/str.h"
#include "tests/fuzz/edge/rig.h"
#include "tests/fuzz/loopback.h"

enum { REQUESTS_MAX = 12, VALUE_MAX = 1024, LONG_BYTES = 70000, EXPANDED_MAX = 600000 };

/* An input cannot guess these values, so they are taken from earlier responses. */
static struct {
    char id[VALUE_MAX], item[VALUE_MAX], key[VALUE_MAX], token[VALUE_MAX], cookie[VALUE_MAX];
} learnt;
static char long_text[LONG_BYTES + 1];
/* Multi-byte characters reveal a message that is truncated inside a character. */
static char wide_text[] = "€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€";

static const struct variable {
    const char *name;
    char *value;
    /* The text that precedes the value in a response. NULL: the value is not from a response. */
    const char *after;
} variables[] = {
    {"$KEY", rig.key, NULL},
    {"$ADMIN", rig.admin_token, NULL},
    {"$EDIT", rig.edit_token, NULL},
    {"$LINK", rig.operator_link, NULL},
    {"$LONG", long_text, NULL},
    {"$WIDE", wide_text, NULL},
    {"$ID", learnt.id, "\"id\":\""},
    {"$ITEM", learnt.item, "[{\"id\":\""},
    {"$NEW_KEY", learnt.key, "key\":\""},
    {"$TOKEN", learnt.token, "\"token\":\""},
    {"$COOKIE", learnt.cookie, "Set-Cookie: "},
    {0},
};

/* Returns the text before the delimiter, and leaves the text after it in *rest. */
static struct proto_str take_until(struct proto_str *rest, const char *delimiter)
{
    const char *end = memmem(rest->p, rest->n, delimiter, strlen(delimiter));
    struct proto_str taken = *rest;
    uint32_t used = rest->n;
    if (end != NULL) {
        taken.n = (uint32_t)(end - rest->p);
        used = taken.n + (uint32_t)strlen(delimiter);
    }
    *rest = (struct proto_str){rest->p + used, rest->n - used};
    return taken;
}

static bool has(struct proto_str text, const char *part)
{
    return memmem(text.p, text.n, part, strlen(part)) != NULL;
}

/* ---- requests ---- */

static void add_expanded(struct base_buf *out, struct proto_str text)
{
    while (text.n > 0 && base_buf_len(out) < EXPANDED_MAX) {
        const struct variable *v = variables;
        while (v->name != NULL && !proto_str_starts_with(text, v->name))
            v++;
        if (v->name != NULL) {
            (void)take_until(&text, v->name);
            FUZZ_HOLDS(edge_buf_put(out, v->value));
            continue;
        }
        const char *next = memchr(text.p + 1, '$', text.n - 1);
        const uint32_t n = next != NULL ? (uint32_t)(next - text.p) : text.n;
        FUZZ_HOLDS(base_buf_add(out, text.p, n) == 0);
        text = (struct proto_str){text.p + n, text.n - n};
    }
}

static void write_request(struct proto_str text, struct base_buf *out)
{
    char length[64];
    struct base_buf body = {0};
    struct proto_str head = take_until(&text, "\n\n");
    add_expanded(&body, text);
    add_expanded(out, take_until(&head, "\n"));
    FUZZ_HOLDS(edge_buf_put(out, " HTTP/1.1\r\nconnection: close\r\n"));
    if (!proto_str_starts_with(head, "host:"))
        FUZZ_HOLDS(edge_buf_put(out, "host: 127.0.0.1:1\r\n"));
    if (!has(head, "content-type:"))
        FUZZ_HOLDS(edge_buf_put(out, "content-type: application/json\r\n"));
    while (head.n > 0) {
        add_expanded(out, take_until(&head, "\n"));
        FUZZ_HOLDS(edge_buf_put(out, "\r\n"));
    }
    (void)snprintf(length, sizeof length, "content-length: %zu\r\n\r\n", base_buf_len(&body));
    FUZZ_HOLDS(edge_buf_put(out, length));
    FUZZ_HOLDS(base_buf_add(out, edge_buf_str(&body).p, base_buf_len(&body)) == 0);
    base_buf_close(&body);
}

/* Returns whether the edge has ended the connection. The client does not wait for timers. */
static bool converse(int fd, struct base_buf *request, struct base_buf *response)
{
    static char bytes[65536];
    for (;;) {
        const struct proto_str rest = edge_buf_str(request);
        const ssize_t sent = send(fd, rest.p, rest.n, MSG_NOSIGNAL | MSG_DONTWAIT);
        if (sent > 0)
            base_buf_take(request, (size_t)sent);
        rig_run();
        const ssize_t got = recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
        if (got > 0)
            FUZZ_HOLDS(base_buf_add(response, bytes, (size_t)got) == 0);
        else if (got == 0 || sent <= 0)
            return got == 0 || errno != EAGAIN;
    }
}

/* ---- responses ---- */

static void check_response(struct proto_str response)
{
    FUZZ_HOLDS(response.n > 0 && !proto_str_starts_with(response, "HTTP/1.1 500"));
    const struct proto_str head = take_until(&response, "\r\n\r\n");
    const bool is_json = has(head, "\ncontent-type: application/json\r") ||
                         has(head, "\nContent-Type: application/json\r");
    if (response.n == 0 || !is_json || has(head, ": chunked"))
        return;
    yyjson_doc *doc = yyjson_read(response.p, response.n, YYJSON_READ_NUMBER_AS_RAW);
    FUZZ_HOLDS(doc != NULL);
    yyjson_doc_free(doc);
}

static void learn(struct proto_str response)
{
    for (const struct variable *v = variables; v->name != NULL; v++) {
        struct proto_str rest = response;
        if (v->after == NULL || !has(rest, v->after))
            continue;
        (void)take_until(&rest, v->after);
        rest = take_until(&rest, "\"");
        rest = take_until(&rest, ";");
        if (rest.n < VALUE_MAX) {
            memcpy(v->value, rest.p, rest.n);
            v->value[rest.n] = '\0';
        }
    }
}

static void ask(struct proto_str text, bool knows_provider_key)
{
    struct base_buf request = {0}, received = {0};
    const struct http_server *server = rig.api;
    if (proto_str_starts_with(text, "web ")) {
        server = rig.web;
        (void)take_until(&text, " ");
    }
    write_request(text, &request);
    const int fd = loopback_dial(http_server_port(server));
    const bool is_complete = converse(fd, &request, &received);
    const struct proto_str response = edge_buf_str(&received);
    if (getenv("FUZZ_TRACE") != NULL)
        (void)fwrite(response.p, 1, response.n, stderr);
    FUZZ_HOLDS(knows_provider_key || !has(response, RIG_PROVIDER_KEY));
    if (is_complete)
        check_response(response);
    learn(response);
    loopback_leave(fd, rig.ctx->loop, server);
    base_buf_close(&request);
    base_buf_close(&received);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct proto_str rest = {(const char *)data, (uint32_t)n};
    /* libFuzzer learns the provider's key from our comparisons, and may put it into a request. A
     * response that echoes such a request is no leak. */
    const bool knows_provider_key = has(rest, RIG_PROVIDER_KEY);
    if (long_text[0] == '\0')
        memset(long_text, ' ', LONG_BYTES);
    memset(&learnt, 0, sizeof learnt);
    rig_begin();
    for (unsigned i = 0; i < REQUESTS_MAX && rest.n > 0; i++) {
        struct proto_str text = take_until(&rest, "\n====\n");
        if (proto_str_starts_with(text, "switch")) {
            (void)take_until(&text, "switch");
            rig_switch_edge();
            rig_notes_damage(text);
        } else {
            ask(text, knows_provider_key);
        }
    }
    rig_end();
    return 0;
}
