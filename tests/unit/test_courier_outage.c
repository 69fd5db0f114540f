/* SPDX-License-Identifier: Apache-2.0
 * After an outage: the courier with the real state machine behind it, and alerts that the machine
 * wrote an hour ago.
 */
#include "edge/courier/courier.h"
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "test_ledger.h"

#include <curl/curl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>
// cmocka needs these before it
#include <cmocka.h>

enum { WAIT_MS = 20000, MESSAGES_MAX = 64, HOUR_S = 3600 };

/* ---- a receiver of webhooks: one connection after the other ---- */

static struct {
    int fd;
    unsigned port;
    pthread_t thread;
    pthread_mutex_t lock;
    unsigned messages, alerts[MESSAGES_MAX]; /* of each message */
    unsigned refuse;                         /* so many are answered with 503 */
} R = {.lock = PTHREAD_MUTEX_INITIALIZER};

static unsigned count(const char *text, const char *what)
{
    unsigned n = 0;
    for (; (text = strstr(text, what)) != NULL; text++)
        n++;
    return n;
}

/* Reads one request, whole. */
static char *read_request(int fd)
{
    size_t n = 0, room = 1 << 20;
    char *text = malloc(room + 1), *body = NULL;
    CHECK(text != NULL);
    for (;;) {
        const ssize_t got = read(fd, text + n, room - n);
        if (got <= 0)
            return text;
        n += (size_t)got;
        text[n] = '\0';
        body = strstr(text, "\r\n\r\n");
        const char *length = strcasestr(text, "content-length: ");
        if (body != NULL && length != NULL && strlen(body + 4) >= strtoul(length + 16, NULL, 10))
            return text;
    }
}

static void *receive(void *arg)
{
    int fd;
    (void)arg;
    while ((fd = accept(R.fd, NULL, NULL)) >= 0) {
        char *text = read_request(fd), answer[100];
        pthread_mutex_lock(&R.lock);
        const bool refused = R.refuse > 0;
        if (refused)
            R.refuse--;
        else if (R.messages < MESSAGES_MAX)
            R.alerts[R.messages++] = count(text, "\"kind\":\"test\"");
        pthread_mutex_unlock(&R.lock);
        const int n = snprintf(answer, sizeof answer,
                               "HTTP/1.1 %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n",
                               refused ? "503 Busy" : "200 OK");
        CHECK(write(fd, answer, (size_t)n) == n);
        close(fd);
        free(text);
    }
    return NULL;
}

static void open_receiver(void)
{
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t n = sizeof a;
    R.fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    CHECK(R.fd >= 0 && bind(R.fd, (void *)&a, sizeof a) == 0 && listen(R.fd, 16) == 0 &&
          getsockname(R.fd, (void *)&a, &n) == 0);
    R.port = ntohs(a.sin_port);
    CHECK(pthread_create(&R.thread, NULL, receive, NULL) == 0);
}

static void close_receiver(void)
{
    (void)shutdown(R.fd, SHUT_RDWR);
    pthread_join(R.thread, NULL);
    close(R.fd);
}

static unsigned messages(void)
{
    pthread_mutex_lock(&R.lock);
    const unsigned n = R.messages;
    pthread_mutex_unlock(&R.lock);
    return n;
}

static void wait_messages(unsigned n)
{
    for (uint64_t end = base_mono_ms() + WAIT_MS; messages() < n;) {
        if (base_mono_ms() > end)
            fail_msg("%u messages, not %u", messages(), n);
        (void)poll(NULL, 0, 5);
    }
}

/* ---- the ledger's side ---- */

static uint32_t add_channel(const struct vault *vault)
{
    char url[200];
    uint8_t sealed[VAULT_SEALED_MAX];
    const struct proto_uuid id = {{7}};
    struct proto_command c = {.head.kind = PROTO_CMD_channel_put};
    snprintf(url, sizeof url, "http://127.0.0.1:%u/\nwhsec_c2VjcmV0", R.port);
    const size_t n = vault_seal(vault, &id, proto_str_of(url), sealed);
    c.body.channel_put = (struct proto_channel_put){.kind = PROTO_CHANNEL_webhook,
                                                    .label = proto_str_of("hook"),
                                                    .hint = proto_str_of("127.0.0.1"),
                                                    .sealed = {(const char *)sealed, (uint32_t)n}};
    return test_ledger_do(&c).body.created.number;
}

static void add_alerts(uint32_t channel, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        struct proto_command c = {.head.kind = PROTO_CMD_channel_test};
        c.body.channel_test.channel = channel;
        test_ledger_do(&c);
    }
}

static void make_service(const struct proto_hash *cred)
{
    struct proto_command c = {.head.kind = PROTO_CMD_service_make};
    c.body.service_make =
        (struct proto_service_make){proto_str_of("courier"), PROTO_SERVICE_MAIL, *cred};
    test_ledger_do(&c);
}

static void F20_after_an_outage_a_channel_gets_one_message(void **state)
{
    struct courier_config config = {
        .enabled = true, .secrets = {.vault = {{4}}}, .timeout_ms = 2000};
    struct edge_token token = {.cred = {{3}}};
    struct ledger_client_config link = {0};
    struct courier *courier;
    char error[BASE_CONF_ERROR];
    (void)state;
    assert_true(address_list_read(&config.allowed, "127.0.0.1"));
    open_receiver();
    test_ledger_open_ago(HOUR_S);
    link.cluster = test_ledger_cluster();
    make_service(&token.cred);
    const uint32_t first = add_channel(&config.secrets.vault),
                   second = add_channel(&config.secrets.vault);
    add_alerts(first, 40);
    add_alerts(second, 3);
    test_ledger_set_ago(0);
    assert_int_equal(courier_start(&courier, &config, &token, &link, error), 0);
    wait_messages(2);
    add_alerts(first, 1);
    wait_messages(3);
    courier_stop(courier);
    courier_join(courier);
    assert_int_equal(messages(), 3);
    assert_int_equal(R.alerts[0] + R.alerts[1], 43);
    assert_true(R.alerts[0] == 40 || R.alerts[0] == 3);
    assert_int_equal(R.alerts[2], 1);
    test_ledger_close();
    close_receiver();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F20_after_an_outage_a_channel_gets_one_message),
    };
    CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
