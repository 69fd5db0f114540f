/* SPDX-License-Identifier: Apache-2.0
 * Connections on libnng against our listener, on one loop: what arrives, how each failure is named,
 * and that nothing is left behind. The stage leaks cuts more connections, with HOLDFAST_CUTS.
 */
#include "proto/base/check.h"
#include "proto/net/conn_maker.h"
#include "proto/net/dialer.h"
#include "proto/net/listener.h"
#include "proto/net/nng_conn.h"
#include "proto/net/revoked.h"
#include "tests/sim/wrap.h"
#include "tests/unit/free_port.h"
#include "tests/unit/store_tmp.h"
#include "tools/certs/layout.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <netinet/tcp.h>
#include <nng/nng.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
// cmocka needs these before it
#include <cmocka.h>

enum {
    DEADLINE_MS = 20000, /* of one wait */
    FRAME_MAX = 1024 * 1024,
    QUEUE_MAX = 4 * FRAME_MAX,
    CLIENTS = 8,
    CUTS_DEFAULT = 300,
    LIBRARY_THREADS = 6,
    DESCRIPTOR_MAX = 1024,
};

#define NODE_NAME "node-1.ledger.holdfast"
#define ENDED "closed by the other side, timed out, or dropped after an invalid reply"

struct client {
    struct net_dialer *dialer;
    struct net_conn *conn; /* NULL: not open */
    unsigned opened, closed;
    unsigned sent, replies; /* on this connection */
    char cause[128];
};

struct world {
    uv_loop_t uv;
    uv_timer_t tick; /* ends each turn of the loop after a millisecond */
    struct net_loop *loop;
    struct net_revoked *revoked;
    struct net_tls *server_tls, *client_tls;
    char address[32];
    uint16_t port;
    struct net_conn *server[4 * CLIENTS]; /* the open connections; NULL: a free place */
    unsigned requests;
    struct client client[CLIENTS];
};

#define UNTIL(w, condition)                                                                        \
    for (const uint64_t limit_ms = uv_now(&(w)->uv) + DEADLINE_MS; !(condition);) {                \
        if (uv_now(&(w)->uv) > limit_ms)                                                           \
            fail_msg("%s: not before the deadline", #condition);                                   \
        (void)uv_run(&(w)->uv, UV_RUN_ONCE);                                                       \
    }

/* ---- libnng's messages ---- */

/* tests/lsan.supp hides every lost message, so this file counts those that we must free: each reply,
 * and each request whose send has failed. */
static atomic_long unfreed_messages;

/* Each callback asks for its result once. A send that has succeeded has no message left. */
WRAP(int, nng_aio_result, nng_aio *aio)
{
    if (nng_aio_get_msg(aio) != NULL)
        unfreed_messages++;
    return __real_nng_aio_result(aio);
}

WRAP(void, nng_msg_free, nng_msg *m)
{
    unfreed_messages--;
    __real_nng_msg_free(m);
}

/* ---- the server, which returns each request ---- */

static void replace_conn(struct world *w, const struct net_conn *old, struct net_conn *fresh)
{
    for (size_t i = 0; i < sizeof w->server / sizeof w->server[0]; i++) {
        if (w->server[i] == old) {
            w->server[i] = fresh;
            return;
        }
    }
    fail();
}

static void on_accepted(void *ctx, struct net_conn *c)
{
    replace_conn(ctx, NULL, c);
}

static void on_request(void *ctx, struct net_conn *c, struct net_frame *f)
{
    struct world *w = ctx;
    w->requests++;
    assert_int_equal(net_conn_send(c, f), 0);
}

static void on_left(void *ctx, struct net_conn *c, const char *cause)
{
    (void)cause;
    replace_conn(ctx, c, NULL);
}

static void open_port(struct world *w)
{
    char error[256];
    const struct net_listener_config config = {
        .address = w->address,
        .conns_max = sizeof w->server / sizeof w->server[0],
        .conn = {.tls = w->server_tls,
                 .pattern = NET_REP,
                 .frame_max = FRAME_MAX,
                 .queue_max = (size_t)4 * QUEUE_MAX,
                 .calls = {w, on_accepted, on_request, on_left}}};
    if (net_listener_open(w->loop, &config, error) != 0)
        fail_msg("%s", error);
}

/* ---- the clients ---- */

static void on_open(void *ctx, struct net_conn *conn)
{
    struct client *c = ctx;
    c->opened++;
    c->conn = conn;
    c->sent = 0;
    c->replies = 0;
}

/* A request's tag is its number on the connection, and its bytes are that number's low byte. So a
 * reply to a request of an earlier connection would fail here. */
static void on_reply(void *ctx, struct net_conn *conn, struct net_frame *f)
{
    struct client *c = ctx;
    assert_ptr_equal(conn, c->conn);
    assert_int_equal(f->tag, NET_TAG_ASKS | ++c->replies);
    assert_int_equal(f->bytes[0], (uint8_t)f->tag);
    assert_memory_equal(f->bytes, f->bytes + 1, f->len - 1);
    net_frame_free(f);
}

static void on_closed(void *ctx, struct net_conn *conn, const char *cause)
{
    struct client *c = ctx;
    c->closed++;
    if (c->conn == conn)
        c->conn = NULL;
    (void)snprintf(c->cause, sizeof c->cause, "%s", cause);
}

static void dial(struct world *w, struct client *c, const char *name)
{
    char error[256];
    const struct net_dialer_config config = {.address = w->address,
                                             .server_name = name,
                                             .kind = &net_nng,
                                             .conn = {.tls = w->client_tls,
                                                      .pattern = NET_REQ,
                                                      .frame_max = FRAME_MAX,
                                                      .queue_max = QUEUE_MAX,
                                                      .calls = {c, on_open, on_reply, on_closed}}};
    if (net_dialer_new(&c->dialer, w->loop, &config, error) != 0)
        fail_msg("%s", error);
}

static struct client *connected_client(struct world *w)
{
    struct client *c = &w->client[0];
    open_port(w);
    dial(w, c, NODE_NAME);
    UNTIL(w, c->conn != NULL)
    return c;
}

static int ask(struct client *c, size_t bytes)
{
    struct net_frame *f = net_frame_new(bytes);
    assert_non_null(f);
    f->tag = NET_TAG_ASKS | (c->sent + 1);
    memset(f->bytes, (uint8_t)f->tag, bytes);
    const int rv = net_conn_send(c->conn, f);
    if (rv == 0)
        c->sent++;
    else
        net_frame_free(f);
    return rv;
}

static bool has_cause(const struct client *c, const char *text)
{
    return strstr(net_dialer_cause(c->dialer), text) != NULL;
}

/* ---- the world ---- */

static struct net_tls *tls_of(const char *cert, struct net_revoked *revoked)
{
    struct net_tls *tls = NULL;
    char error[256];
    char ca[PATH_MAX];
    (void)snprintf(ca, sizeof ca, "%s", store_tmp_path("pki/client-ca.crt"));
    const struct net_tls_files files = {
        .ca_file = ca, .cert_file = store_tmp_path(cert), .revoked = revoked};
    if (net_tls_load(&tls, &files, error) != 0)
        fail_msg("%s", error);
    return tls;
}

/* cert NULL: the list becomes empty. */
static void write_revoked(const char *cert)
{
    uint8_t id[NET_KEY_ID_BYTES];
    char error[256];
    FILE *f = fopen(store_tmp_path("revoked"), "w");
    assert_non_null(f);
    if (cert) {
        assert_int_equal(net_revoked_key_id(id, store_tmp_path(cert), error), 0);
        for (size_t i = 0; i < sizeof id; i++)
            assert_int_equal(fprintf(f, "%02x", id[i]), 2);
    }
    assert_int_equal(fclose(f), 0);
}

static void on_tick(uv_timer_t *timer)
{
    (void)timer;
}

static int world_new(void **state)
{
    char error[256];
    struct world *w = calloc(1, sizeof *w);
    assert_non_null(w);
    assert_int_equal(uv_loop_init(&w->uv), 0);
    assert_int_equal(uv_timer_init(&w->uv, &w->tick), 0);
    assert_int_equal(uv_timer_start(&w->tick, on_tick, 1, 1), 0);
    assert_int_equal(net_loop_new(&w->loop, &w->uv), 0);
    write_revoked(NULL);
    assert_int_equal(net_revoked_open(&w->revoked, store_tmp_path("revoked"), error), 0);
    w->server_tls = tls_of("pki/node-1-client.pem", w->revoked);
    w->client_tls = tls_of("pki/edge-1.pem", w->revoked);
    w->port = (uint16_t)free_port();
    (void)snprintf(w->address, sizeof w->address, "127.0.0.1:%u", w->port);
    *state = w;
    return 0;
}

/* Counts the sockets of this process, without the standard streams. */
static unsigned sockets(void)
{
    unsigned n = 0;
    for (int fd = STDERR_FILENO + 1; fd < DESCRIPTOR_MAX; fd++) {
        char path[32];
        char target[8];
        (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
        if (readlink(path, target, sizeof target) > 0 && memcmp(target, "socket:", 7) == 0)
            n++;
    }
    return n;
}

static unsigned inherited_sockets;

static size_t threads(void)
{
    glob_t found;
    assert_int_equal(glob("/proc/self/task/*", 0, NULL, &found), 0);
    const size_t n = found.gl_pathc;
    globfree(&found);
    return n;
}

static size_t own_threads; /* A sanitizer has one, too. */

/* Every test must leave no socket, no message, and no thread but libnng's. */
static int world_free(void **state)
{
    struct world *w = *state;
    net_loop_close(w->loop, NULL, NULL);
    UNTIL(w, sockets() == inherited_sockets && threads() == own_threads + LIBRARY_THREADS)
    UNTIL(w, unfreed_messages == 0)
    uv_close((uv_handle_t *)&w->tick, NULL);
    (void)uv_run(&w->uv, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&w->uv), 0);
    net_tls_free(w->server_tls);
    net_tls_free(w->client_tls);
    net_revoked_close(w->revoked);
    free(w);
    return 0;
}

/* ---- frames ---- */

static void F120_requests_of_all_sizes_are_answered_in_order(void **state)
{
    struct world *w = *state;
    struct client *c = connected_client(w);
    for (size_t bytes = 1; bytes <= FRAME_MAX; bytes *= 2) {
        assert_int_equal(ask(c, bytes), 0);
        assert_int_equal(ask(c, 100), 0);
    }
    UNTIL(w, c->replies == c->sent)
    assert_int_equal(c->closed, 0);
}

static void F120_the_queue_to_a_node_that_does_not_read_is_bounded(void **state)
{
    enum { REQUESTS_MAX = 64 }; /* more than the queue and the kernel's buffers take */
    struct world *w = *state;
    struct client *c = connected_client(w);
    int rv = 0;
    while (rv == 0 && c->sent < REQUESTS_MAX) /* The server's loop does not run. */
        rv = ask(c, FRAME_MAX);
    assert_int_equal(rv, -ENOBUFS);
    UNTIL(w, c->replies == c->sent)
    assert_int_equal(ask(c, FRAME_MAX), 0);
    UNTIL(w, c->replies == c->sent)
}

/* ---- failures, and their causes ---- */

static void F120_a_refused_connection_is_named_and_dialled_again(void **state)
{
    struct world *w = *state;
    struct client *c = &w->client[0];
    dial(w, c, NODE_NAME);
    UNTIL(w, net_dialer_cause(c->dialer)[0])
    assert_string_equal(net_dialer_cause(c->dialer), "connection refused");
    open_port(w);
    UNTIL(w, c->conn != NULL)
}

static void F120_a_node_with_another_name_is_refused(void **state)
{
    struct world *w = *state;
    struct client *c = &w->client[0];
    open_port(w);
    dial(w, c, "node-2.ledger.holdfast");
    UNTIL(w, has_cause(c, "the server's certificate is for another name"))
    assert_int_equal(c->opened, 0);
}

/* The kernel accepts connections for it, and nobody reads them. */
static int listen_silently(const struct world *w)
{
    const int on = 1;
    struct sockaddr_in address;
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    CHECK(fd >= 0);
    assert_int_equal(uv_ip4_addr("127.0.0.1", w->port, &address), 0);
    assert_int_equal(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on), 0);
    assert_int_equal(bind(fd, (const struct sockaddr *)&address, sizeof address), 0);
    assert_int_equal(listen(fd, CLIENTS), 0);
    return fd;
}

static void F120_a_silent_handshake_is_given_up(void **state)
{
    struct world *w = *state;
    struct client *c = &w->client[0];
    const int listener = listen_silently(w);
    dial(w, c, NODE_NAME);
    UNTIL(w, net_dialer_cause(c->dialer)[0])
    assert_string_equal(net_dialer_cause(c->dialer), "the handshake took too long");
    assert_int_equal(close(listener), 0);
    open_port(w);
    UNTIL(w, c->conn != NULL)
}

static void F120_a_revoked_node_loses_its_idle_connection(void **state)
{
    struct world *w = *state;
    struct client *c = connected_client(w);
    write_revoked("pki/node-1-client.pem");
    net_revoked_refresh(w->revoked, true);
    UNTIL(w, c->closed == 1)
    assert_string_equal(c->cause, "the other side's certificate was revoked");
    UNTIL(w, has_cause(c, "TLS: the other side's certificate is revoked"))
    assert_int_equal(c->opened, 1);
}

static void F120_a_revoked_client_is_told_to_check_its_certificate(void **state)
{
    struct world *w = *state;
    struct client *c = connected_client(w);
    write_revoked("pki/edge-1.pem");
    net_revoked_refresh(w->revoked, true);
    UNTIL(w, has_cause(c, "it may not accept our certificate"))
    assert_int_equal(c->opened, 1);
}

/* libnng reads the end of the connection while it still has replies to pass on. */
static void F120_an_end_right_behind_replies_is_noticed(void **state)
{
    enum { ROUNDS = 20, REQUESTS = 50 };
    struct world *w = *state;
    struct client *c = connected_client(w);
    for (unsigned round = 1; round <= ROUNDS; round++) {
        UNTIL(w, c->conn != NULL)
        for (unsigned i = 0; i < REQUESTS; i++)
            assert_int_equal(ask(c, 1), 0);
        UNTIL(w, w->requests == round * REQUESTS)
        (void)uv_run(&w->uv, UV_RUN_NOWAIT); /* The last replies leave. */
        net_conn_close(w->server[0], "cut");
        UNTIL(w, c->closed == round)
        assert_string_equal(c->cause, ENDED);
    }
}

static void F120_an_oversized_reply_ends_the_connection(void **state)
{
    struct world *w = *state;
    struct client *c = connected_client(w);
    struct net_frame *f = net_frame_new(FRAME_MAX + 1);
    assert_non_null(f);
    f->tag = NET_TAG_ASKS | 1;
    memset(f->bytes, 0, f->len);
    UNTIL(w, w->server[0] != NULL)
    assert_int_equal(net_conn_send(w->server[0], f), 0);
    UNTIL(w, c->closed == 1)
    assert_string_equal(c->cause, ENDED);
}

/* ---- cuts ---- */

static unsigned draw(unsigned below)
{
    static unsigned seed = 1;
    return (unsigned)rand_r(&seed) % below;
}

/* Either side cuts at a drawn moment: the client also while it connects or shakes hands. */
static void cut_one(struct world *w)
{
    struct client *c = &w->client[draw(CLIENTS)];
    struct net_conn *accepted = w->server[draw(CLIENTS)];
    if (accepted && draw(2) == 0)
        net_conn_close(accepted, "cut");
    else
        net_dialer_redial(c->dialer);
}

static unsigned closed_in_all(const struct world *w)
{
    unsigned n = 0;
    for (const struct client *c = w->client; c < w->client + CLIENTS; c++)
        n += c->closed;
    return n;
}

/* Keeps requests of one and of several TLS records under way, and sometimes cuts. Returns whether an
 * open connection has ended since `closed` was counted. */
static bool stir(struct world *w, unsigned closed)
{
    for (struct client *c = w->client; c < w->client + CLIENTS; c++)
        if (c->conn && c->sent - c->replies < 3)
            assert_int_not_equal(ask(c, draw(4) == 0 ? 40000 : 200), -ENOBUFS);
    if (draw(8) == 0)
        cut_one(w);
    return closed_in_all(w) > closed;
}

/* world_free finds what has leaked. */
static void F120_cut_connections_leave_no_socket_or_thread(void **state)
{
    struct world *w = *state;
    const char *given = getenv("HOLDFAST_CUTS");
    const unsigned long cuts = given ? strtoul(given, NULL, 10) : CUTS_DEFAULT;
    open_port(w);
    for (struct client *c = w->client; c < w->client + CLIENTS; c++)
        dial(w, c, NODE_NAME);
    for (unsigned closed = 0; closed < cuts; closed = closed_in_all(w))
        UNTIL(w, stir(w, closed))
    for (struct client *c = w->client; c < w->client + CLIENTS; c++) {
        const unsigned opened = c->opened;
        net_dialer_redial(c->dialer);
        UNTIL(w, c->opened > opened)
        assert_int_equal(ask(c, 1), 0);
        UNTIL(w, c->replies == 1)
    }
}

/* ---- the process ---- */

static int socket_to(uint16_t port)
{
    for (int fd = 0; fd < DESCRIPTOR_MAX; fd++) {
        struct sockaddr_in peer = {0};
        socklen_t size = sizeof peer;
        if (getpeername(fd, (struct sockaddr *)&peer, &size) == 0 && peer.sin_port == htons(port))
            return fd;
    }
    return -1;
}

static int option_of(int fd, int level, int name)
{
    int value = 0;
    socklen_t size = sizeof value;
    assert_int_equal(getsockopt(fd, level, name, &value, &size), 0);
    return value;
}

static void F120_the_socket_has_the_limits_that_find_a_vanished_node(void **state)
{
    struct world *w = *state;
    (void)connected_client(w);
    const int fd = socket_to(w->port);
    assert_int_equal(option_of(fd, IPPROTO_TCP, TCP_USER_TIMEOUT), NET_ACK_LIMIT_MS);
    assert_int_equal(option_of(fd, IPPROTO_TCP, TCP_KEEPIDLE), NET_KEEPALIVE_S);
    assert_true(option_of(fd, SOL_SOCKET, SO_KEEPALIVE));
    assert_true(option_of(fd, IPPROTO_TCP, TCP_NODELAY));
    assert_true(fcntl(fd, F_GETFD) & FD_CLOEXEC);
}

/* libnng has started while this thread accepted SIGTERM. If one of its threads took the signal, the
 * process would end. */
static void F120_no_thread_of_libnng_takes_a_signal(void **state)
{
    sigset_t term;
    int number = 0;
    (void)connected_client(*state);
    assert_int_equal(sigemptyset(&term), 0);
    assert_int_equal(sigaddset(&term, SIGTERM), 0);
    assert_int_equal(pthread_sigmask(SIG_BLOCK, &term, NULL), 0);
    assert_int_equal(kill(getpid(), SIGTERM), 0);
    assert_int_equal(sigwait(&term, &number), 0);
    assert_int_equal(pthread_sigmask(SIG_UNBLOCK, &term, NULL), 0);
}

static int setup(void **state)
{
    struct certs_files files;
    struct certs_error error;
    if (store_tmp_setup(state) != 0)
        return -1;
    const struct certs_options options = {.dir = store_tmp_path("pki"), .days = 30};
    inherited_sockets = sockets();
    /* The thread sanitizer starts its thread with our first one. */
    struct net_thread *first = net_thread_start("first");
    own_threads = threads() - 1;
    net_thread_stop(first);
    return certs_layout_init(&options, 1, 1, &files, &error);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, world_new, world_free)

int main(void)
{
    (void)signal(SIGPIPE, SIG_IGN);
    const struct CMUnitTest tests[] = {
        TEST(F120_requests_of_all_sizes_are_answered_in_order),
        TEST(F120_the_queue_to_a_node_that_does_not_read_is_bounded),
        TEST(F120_a_refused_connection_is_named_and_dialled_again),
        TEST(F120_a_node_with_another_name_is_refused),
        TEST(F120_a_silent_handshake_is_given_up),
        TEST(F120_a_revoked_node_loses_its_idle_connection),
        TEST(F120_a_revoked_client_is_told_to_check_its_certificate),
        TEST(F120_an_end_right_behind_replies_is_noticed),
        TEST(F120_an_oversized_reply_ends_the_connection),
        TEST(F120_cut_connections_leave_no_socket_or_thread),
        TEST(F120_the_socket_has_the_limits_that_find_a_vanished_node),
        TEST(F120_no_thread_of_libnng_takes_a_signal),
    };
    return cmocka_run_group_tests(tests, setup, store_tmp_teardown);
}
