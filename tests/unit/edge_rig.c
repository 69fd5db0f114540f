/* SPDX-License-Identifier: Apache-2.0 */
#include "edge_rig.h"

#include "edge/base/metrics.h"
#include "edge/cost/billed.h"
#include "edge/exchange/generation.h"
#include "edge/mirror/refusals.h"
#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/http/server_tls.h"

#include <arpa/inet.h>
#include <curl/curl.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static void breathe(void)
{
    const struct timespec t = {.tv_nsec = 2000000};
    nanosleep(&t, NULL); /* between two looks at a condition */
}

/* A port where nobody listens. */
static unsigned free_port(void)
{
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t n = sizeof a;
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    CHECK(fd >= 0 && bind(fd, (struct sockaddr *)&a, n) == 0);
    CHECK(getsockname(fd, (struct sockaddr *)&a, &n) == 0);
    close(fd);
    return ntohs(a.sin_port);
}

static void write_file(const struct rig *rig, const char *name, const char *text)
{
    char path[128];
    snprintf(path, sizeof path, "%s/%s", rig->folder, name);
    FILE *f = fopen(path, "w");
    CHECK(f != NULL && fputs(text, f) >= 0 && fclose(f) == 0);
}

static void start_mock(struct rig *rig, const char *scripts)
{
    char port_file[128];
    snprintf(port_file, sizeof port_file, "%s/port", rig->folder);
    rig->mock = fork();
    CHECK(rig->mock >= 0);
    if (rig->mock == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL); /* After a crash, the mock would keep ctest waiting. */
        if (freopen("/dev/null", "w", stdout) == NULL)
            _exit(126);
        execl(HOLDFAST_MOCK, HOLDFAST_MOCK, "--port-file", port_file, "--keep-last", "--script-dir",
              scripts, (char *)NULL);
        _exit(127);
    }
    for (uint64_t until = base_mono_ms() + RIG_WAIT_MS; base_mono_ms() < until; breathe()) {
        FILE *f = fopen(port_file, "r");
        int got = f != NULL ? fscanf(f, "%u", &rig->mock_port) : 0;
        if (f != NULL)
            fclose(f);
        if (got == 1 && rig->mock_port != 0)
            return;
    }
    CHECK(!"the mock did not start");
}

static void write_config(struct rig *rig, const char *extra)
{
    char text[4096];
    write_file(rig, "cluster.conf",
               "[cluster]\nuuid = 0198c0de-0000-7000-8000-000000000001\n"
               "seed = 1111111111111111111111111111111111111111111111111111111111111111\n"
               "operator_hash = "
               "2222222222222222222222222222222222222222222222222222222222222222\n"
               "[node 1]\npeer = 127.0.0.1:1\nclient = 127.0.0.1:2\n");
    snprintf(text, sizeof text,
             "[edge]\nlisten = 127.0.0.1:0\n%s\n"
             "[ledger]\ncluster = cluster.conf\nca = ca.crt\ncert = edge.pem\n"
             "[provider mock]\nbase_url = http://127.0.0.1:%u/v1\nidle_timeout_ms = 1500\n"
             "first_byte_timeout_ms = 3000\nbills_all = false\n"
             "[provider dead]\nbase_url = http://127.0.0.1:%u/v1\n"
             "[provider greedy]\nbase_url = http://127.0.0.1:%u/v1\nbills_all = true\n"
             "[route tiny]\nprovider = mock\n"
             "[route greedy]\nprovider = greedy\nprice_model = tiny\n"
             "[route dead]\nprovider = dead\nprice_model = tiny\n",
             extra != NULL ? extra : "", rig->mock_port, rig->dead_port, rig->mock_port);
    write_file(rig, "edge.conf", text);
}

static void wait_ready(struct rig *rig)
{
    for (uint64_t until = base_mono_ms() + RIG_WAIT_MS; base_mono_ms() < until; breathe()) {
        struct reply r = rig_ask(rig, "/readyz", NULL, NULL, NULL, 0);
        int status = r.status;
        reply_free(&r);
        if (status == 200)
            return;
    }
    CHECK(!"the edge did not become ready");
}

static void open_with(struct rig *rig, const char *extra_config, const char *scripts)
{
    static const struct test_price prices[] = {{"tiny", 1000000000, 2000000000, 100000000}};
    char path[128], error[BASE_CONF_ERROR] = "";
    struct edge_generation *generation = NULL;
    memset(rig, 0, sizeof *rig);
    snprintf(rig->folder, sizeof rig->folder, "/tmp/holdfast-edge-XXXXXX");
    CHECK(mkdtemp(rig->folder) != NULL);
    signal(SIGPIPE, SIG_IGN);
    test_ledger_open();
    test_ledger_prices(prices, 1);
    test_ledger_deposit(10 * INT64_C(1000000000));
    rig->key_number = test_ledger_key("ci", NULL, 0, rig->key);
    rig->dead_port = free_port();
    start_mock(rig, scripts);
    write_config(rig, extra_config);
    snprintf(path, sizeof path, "%s/edge.conf", rig->folder);
    if (edge_config_load(&rig->config, path, error) < 0 ||
        (generation = edge_generation_new(rig->config, NULL, 1)) == NULL ||
        (rig->metrics = edge_metrics_new(0)) == NULL ||
        (rig->refusals = edge_refusals_new()) == NULL ||
        (rig->billed = edge_billed_new(1)) == NULL ||
        edge_worker_new(&rig->worker, rig->config, generation, NULL, rig->metrics, rig->refusals,
                        rig->billed, 0, error) < 0) {
        fprintf(stderr, "%s\n", error);
        abort();
    }
    edge_generation_release(generation);
    rig->edge_port = edge_worker_port(rig->worker);
    CHECK(edge_worker_start(rig->worker) == 0);
    wait_ready(rig);
}

void rig_open(struct rig *rig, const char *extra_config)
{
    open_with(rig, extra_config, "tests/samples/streams");
}

void rig_open_playing(struct rig *rig, const char *scripts)
{
    open_with(rig, NULL, scripts);
}

unsigned rig_drain(struct rig *rig)
{
    edge_worker_drain(rig->worker);
    unsigned abandoned = edge_worker_join(rig->worker);
    edge_worker_free(rig->worker);
    rig->worker = NULL;
    return abandoned;
}

void rig_close(struct rig *rig)
{
    char command[128];
    if (rig->worker != NULL)
        rig_drain(rig);
    edge_metrics_free(rig->metrics);
    edge_refusals_free(rig->refusals);
    edge_billed_free(rig->billed);
    edge_config_free(rig->config);
    kill(rig->mock, SIGKILL);
    waitpid(rig->mock, NULL, 0);
    const char *const names[] = {"edge.conf", "cluster.conf", "port"};
    for (size_t i = 0; i < 3; i++) {
        snprintf(command, sizeof command, "%s/%s", rig->folder, names[i]);
        unlink(command);
    }
    rmdir(rig->folder);
    test_ledger_close();
}

/* ---- the client ---- */

struct taking {
    struct reply *reply;
    size_t head_len, leave_after;
};

/* A capacity for n bytes. It doubles, so that a long answer is not copied at every piece. */
static size_t room_for(size_t n)
{
    size_t room = 256;
    while (room < n)
        room *= 2;
    return room;
}

static void append(char **text, size_t *len, const char *bytes, size_t n)
{
    if (*text == NULL || room_for(*len + n + 1) > room_for(*len + 1))
        *text = realloc(*text, room_for(*len + n + 1));
    CHECK(*text != NULL);
    memcpy(*text + *len, bytes, n);
    *len += n;
    (*text)[*len] = '\0';
}

static size_t on_head(char *line, size_t size, size_t n, void *arg)
{
    struct taking *t = arg;
    append(&t->reply->head, &t->head_len, line, size * n);
    return size * n;
}

static size_t on_bytes(char *bytes, size_t size, size_t n, void *arg)
{
    struct taking *t = arg;
    append(&t->reply->body, &t->reply->body_len, bytes, size * n);
    return t->leave_after > 0 && t->reply->body_len >= t->leave_after ? 0 : size * n;
}

struct reply rig_ask(struct rig *rig, const char *path, const char *key, const char *body,
                     const char *const *fields, size_t leave_after)
{
    struct reply r = {0};
    struct taking t = {.reply = &r, .leave_after = leave_after};
    char url[256], auth[256];
    struct curl_slist *list = curl_slist_append(NULL, "Content-Type: application/json");
    long status = 0;
    CURL *e = curl_easy_init();
    snprintf(url, sizeof url, "http://127.0.0.1:%u%s", rig->edge_port, path);
    snprintf(auth, sizeof auth, "Authorization: Bearer %s", key != NULL ? key : "");
    if (key != NULL)
        list = curl_slist_append(list, auth);
    for (; fields != NULL && *fields != NULL; fields++)
        list = curl_slist_append(list, *fields);
    append(&r.body, &r.body_len, "", 0);
    append(&r.head, &t.head_len, "", 0);
    curl_easy_setopt(e, CURLOPT_URL, url);
    curl_easy_setopt(e, CURLOPT_HTTPHEADER, list);
    curl_easy_setopt(e, CURLOPT_PROXY, "");
    curl_easy_setopt(e, CURLOPT_TIMEOUT_MS, (long)RIG_WAIT_MS);
    curl_easy_setopt(e, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(e, CURLOPT_HEADERFUNCTION, on_head);
    curl_easy_setopt(e, CURLOPT_HEADERDATA, &t);
    curl_easy_setopt(e, CURLOPT_WRITEFUNCTION, on_bytes);
    curl_easy_setopt(e, CURLOPT_WRITEDATA, &t);
    if (rig->bytes_a_second > 0) {
        curl_easy_setopt(e, CURLOPT_MAX_RECV_SPEED_LARGE, (curl_off_t)rig->bytes_a_second);
        curl_easy_setopt(e, CURLOPT_BUFFERSIZE, 16384L);
    }
    if (body != NULL) {
        curl_easy_setopt(e, CURLOPT_POSTFIELDSIZE, (long)strlen(body));
        curl_easy_setopt(e, CURLOPT_POSTFIELDS, body);
    }
    r.broken = curl_easy_perform(e) != CURLE_OK;
    curl_easy_getinfo(e, CURLINFO_RESPONSE_CODE, &status);
    r.status = (int)status;
    curl_slist_free_all(list);
    curl_easy_cleanup(e);
    return r;
}

struct reply rig_chat(struct rig *rig, const char *body)
{
    return rig_ask(rig, "/v1/chat/completions", rig->key, body, NULL, 0);
}

void reply_free(struct reply *r)
{
    free(r->head);
    free(r->body);
    memset(r, 0, sizeof *r);
}

const char *reply_field(const struct reply *r, const char *name)
{
    static char value[512];
    size_t n = strlen(name);
    value[0] = '\0';
    for (const char *p = r->head; p != NULL && *p != '\0';) {
        const char *end = strstr(p, "\r\n");
        if (end == NULL)
            break;
        if (strncasecmp(p, name, n) == 0 && p[n] == ':') {
            p += n + 1 + strspn(p + n + 1, " ");
            snprintf(value, sizeof value, "%.*s", (int)(end - p), p);
        }
        p = end + 2;
    }
    return value;
}

bool reply_has(const struct reply *r, const char *text)
{
    return strstr(r->body, text) != NULL;
}

void rig_wait_settled(void)
{
    for (uint64_t until = base_mono_ms() + RIG_WAIT_MS; base_mono_ms() < until; breathe()) {
        struct proto_org_row org = test_ledger_org();
        if (org.held == 0 && org.open_holds == 0)
            return;
    }
    CHECK(!"money is still held");
}

long rig_mock_stat(struct rig *rig, const char *name)
{
    unsigned edge = rig->edge_port;
    char quoted[64];
    rig->edge_port = rig->mock_port;
    struct reply r = rig_ask(rig, "/mock/stats", NULL, NULL, NULL, 0);
    rig->edge_port = edge;
    snprintf(quoted, sizeof quoted, "\"%s\":", name);
    const char *at = strstr(r.body, quoted);
    long n = at != NULL ? strtol(at + strlen(quoted), NULL, 10) : -1;
    reply_free(&r);
    return n;
}

int64_t rig_settled_units(uint8_t unit)
{
    struct proto_settle s = test_ledger_last_settle();
    for (uint32_t i = 0; i < s.units.n; i++)
        if (s.units.e[i].unit == unit)
            return s.units.e[i].n;
    return 0;
}
