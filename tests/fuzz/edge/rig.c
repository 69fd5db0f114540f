/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/edge/rig.h"

#include "edge/admin/port.h"
#include "edge/guard/memo.h"
#include "edge/shared/document.h"
#include "edge/shared/inbox.h"
#include "edge/worker.h"
#include "proto/base/log.h"
#include "proto/secret/providers_key.h"
#include "tests/fuzz/loopback.h"
#include "tests/fuzz/routes.h"
#include "tests/unit/store_tmp.h"
#include "tests/unit/test_ledger.h"

#define HEX_KEY "1111111111111111111111111111111111111111111111111111111111111111"

struct edge_rig rig;
static struct edge_config *config;
static struct edge_billed *bills[2]; /* The tables of two edges. */

/* ---- the configuration ---- */

static const char cluster_conf[] = "[cluster]\n"
                                   "uuid = 0198c0de-0000-7000-8000-000000000001\n"
                                   "seed = " HEX_KEY "\n"
                                   "operator_hash = " HEX_KEY "\n"
                                   "[node 1]\n"
                                   "peer = 127.0.0.1:1\n"
                                   "client = 127.0.0.1:2\n";

static const char edge_conf[] = "[edge]\n"
                                "listen = 127.0.0.1:0\n"
                                "max_body = 1048576\n"
                                "litellm_routes = true\n"
                                "foreign_keys = hex.key\n"
                                "providers_key = hex.key\n"
                                "trusted_proxies = 127.0.0.0/8\n"
                                "cors_origins = https://chat.example.org\n"
                                "[web]\n"
                                "listen = 127.0.0.1:0\n"
                                "url = http://127.0.0.1:1\n"
                                "vault = hex.key\n"
                                "[ledger]\n"
                                "cluster = cluster.conf\n"
                                "ca = ca.crt\n"
                                "cert = edge.pem\n"
                                "[batches]\n"
                                "token_file = hex.key\n"
                                "[otel]\n"
                                "endpoint = http://127.0.0.1:1\n"
                                "sample_percent = 0\n"
                                "[pattern employee]\n"
                                "expression = EMP-[0-9]{6}\n"
                                "[moderator judge]\n"
                                "base_url = http://127.0.0.1:1\n"
                                "[moderator finder]\n"
                                "kind = presidio\n"
                                "base_url = http://127.0.0.1:1\n"
                                "[provider mock]\n"
                                "base_url = http://127.0.0.1:1/v1\n"
                                "api_key_file = provider.key\n"
                                "pass_headers = x-title\n"
                                "bills_all = false\n"
                                "[provider keyed]\n"
                                "kind = gemini\n"
                                "base_url = http://127.0.0.1:1/v1beta/openai\n"
                                "api_key_file = provider.key\n"
                                "[route stores]\n"
                                "provider = keyed\n"
                                "price_model = tiny\n"
                                "[route *]\n"
                                "provider = mock\n"
                                "price_model = tiny\n"
                                "[target shared mock]\n"
                                "price_model = tiny\n"
                                "[target shared gpt]\n"
                                "price_model = tiny\n"
                                "[alias either]\n"
                                "models = gpt claude\n";

static void append_to_file(const char *name, const char *text)
{
    FILE *f = fopen(store_tmp_path(name), "a");
    FUZZ_HOLDS(f != NULL && fputs(text, f) >= 0 && fclose(f) == 0);
}

static void expect_success(int rc, const char *error)
{
    if (rc < 0)
        (void)fprintf(stderr, "%s\n", error);
    FUZZ_HOLDS(rc == 0);
}

static void load_config(void)
{
    char error[BASE_CONF_ERROR];
    base_log_open("fuzz", BASE_LOG_ERROR);
    base_conf_warn_in_log();
    FUZZ_HOLDS(store_tmp_setup(NULL) == 0);
    append_to_file("hex.key", HEX_KEY);
    append_to_file("provider.key", RIG_PROVIDER_KEY);
    append_to_file("cluster.conf", cluster_conf);
    append_to_file("edge.conf", edge_conf);
    append_to_file("edge.conf", fuzz_routes);
    const int rc = edge_config_load(&config, store_tmp_path("edge.conf"), error);
    store_tmp_remove(store_tmp_root);
    expect_success(rc, error);
}

/* ---- the worker ---- */

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
__typeof__(http_server_new) __real_http_server_new, __wrap_http_server_new;
/* NOLINTEND(bugprone-reserved-identifier) */

/* A worker hides its servers and its context. It opens the port for calls first. */
int __wrap_http_server_new(struct http_server **out, uv_loop_t *loop,
                           const struct http_config *http)
{
    FUZZ_HOLDS(__real_http_server_new(out, loop, http) == 0);
    if (rig.api == NULL) {
        rig.api = *out;
    } else {
        const struct edge_admin *port = http->context;
        rig.web = *out;
        rig.ctx = port->calls_context;
    }
    return 0;
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
__typeof__(edge_memo_scan) __real_edge_memo_scan, __wrap_edge_memo_scan;
__attribute__((weak)) void __lsan_disable(void);
__attribute__((weak)) void __lsan_enable(void);
/* NOLINTEND(bugprone-reserved-identifier) */

/* The memo points to its findings from mapped pages, which LeakSanitizer does not search. An edge
 * frees its memo when it ends, but this worker never ends. */
int __wrap_edge_memo_scan(struct edge_memo_visit *v, struct edge_scanner *scanner,
                          enum proto_place place, const struct edge_scan_query *query,
                          struct proto_str text, struct edge_scan_findings *found)
{
    if (__lsan_disable != NULL)
        __lsan_disable();
    const int rc = __real_edge_memo_scan(v, scanner, place, query, text, found);
    if (__lsan_enable != NULL)
        __lsan_enable();
    return rc;
}

static void open_worker(void)
{
    static struct edge_worker *worker;
    static struct edge_shared shared;
    const struct edge_document empty = {.text = ""};
    char error[BASE_CONF_ERROR];
    struct edge_merged *merged;
    for (size_t i = 0; i < sizeof bills / sizeof *bills; i++) {
        bills[i] = edge_billed_new(1);
        FUZZ_HOLDS(bills[i] != NULL);
        edge_billed_share(bills[i], &config->providers_key);
    }
    expect_success(edge_document_merge(&empty, &config->targets, &merged, error), error);
    struct edge_generation *generation = edge_generation_merged(config, merged, NULL, 1);
    expect_success(edge_worker_new(&worker, config, generation, NULL, edge_metrics_new(0),
                                   edge_refusals_new(), bills[0], 0, error),
                   error);
    edge_shared_init(&shared);
    edge_worker_share(worker, &shared, false);
    expect_success(edge_worker_serve_web(worker, error), error);
    while (edge_prices_version(rig.ctx->prices) == 0)
        (void)uv_run(rig.ctx->loop, UV_RUN_ONCE);
}

/* ---- the ledger ---- */

static void make_admin_token(const uint8_t random[32])
{
    struct proto_command c = {.head.kind = PROTO_CMD_token_create};
    proto_admin_make(random, random, rig.admin_token);
    c.body.token_create = (struct proto_token_create){
        .public = {rig.admin_token + strlen("ad-hf-"), PROTO_KEY_PUBLIC_LEN},
        .label = proto_str_of("fuzz"),
        .role = PROTO_ROLE_admin};
    proto_key_hash(proto_str_of(rig.admin_token), &c.body.token_create.secret);
    test_ledger_do(&c);
}

static void make_operator_link(const uint8_t random[32])
{
    struct proto_command c = {.head.kind = PROTO_CMD_link_make};
    proto_web_make(random, rig.operator_link);
    c.body.link_make =
        (struct proto_link_make){.role = PROTO_ROLE_operator, .ttl_s = PROTO_LINK_MAX_S};
    proto_key_hash(proto_str_of(rig.operator_link), &c.body.link_make.secret);
    test_ledger_do(&c);
}

static void make_service(const char *name, uint32_t rights, const char *token)
{
    struct proto_command c = {.head.kind = PROTO_CMD_service_make};
    c.body.service_make = (struct proto_service_make){.name = proto_str_of(name), .rights = rights};
    proto_key_hash(proto_str_of(token), &c.body.service_make.secret);
    test_ledger_do(&c);
}

/* The catalogue has one model, with a context window and a price for every unit. Google's Maps
 * has a row of its own. */
static void import_prices(void)
{
    uint8_t row[2048];
    struct proto_writer w = proto_writer_over(row, sizeof row);
    struct proto_price p = {
        .model = proto_str_of("tiny"), .max_input = 200000, .max_output = 16384};
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        p.points.e[p.points.n++] =
            (struct proto_point){.unit = (uint8_t)unit, .price = INT64_C(1000000000000)};
    proto_price_put(&w, &p);
    p.model = proto_str_of("tiny@maps");
    proto_price_put(&w, &p);
    struct proto_command c = {.head.kind = PROTO_CMD_price_import};
    c.body.price_import = (struct proto_price_import){.version = 1,
                                                      .source = proto_str_of("fuzz"),
                                                      .first = 1,
                                                      .count = 2,
                                                      .last = true,
                                                      .rows = {(const char *)row, (uint32_t)w.n}};
    test_ledger_do(&c);
}

static void open_ledger(void)
{
    uint8_t random[32];
    base_random(random, sizeof random);
    test_ledger_open();
    test_ledger_do(&(struct proto_command){.head.kind = PROTO_CMD_feature_level,
                                           .body.feature_level.level = PROTO_LEVEL_LATEST});
    import_prices();
    test_ledger_deposit(INT64_C(100000000000));
    test_ledger_key("ci", NULL, 0, rig.key);
    make_admin_token(random);
    make_operator_link(random);
    providers_token_make(&config->providers_key, rig.edit_token);
    make_service("edit", PROTO_SERVICE_PROVIDERS, rig.edit_token);
    make_service("batches", PROTO_SERVICE_BATCHES, HEX_KEY);
}

/* ---- one input ---- */

void rig_begin(void)
{
    if (config == NULL)
        load_config();
    open_ledger();
    if (rig.ctx == NULL)
        open_worker();
}

void rig_switch_edge(void)
{
    rig.ctx->billed = rig.ctx->billed == bills[0] ? bills[1] : bills[0];
}

void rig_run(void)
{
    for (;;) {
        loopback_run(rig.ctx->loop);
        if (edge_checker_count(rig.ctx->checker) + edge_checker_count(rig.ctx->aside) > 0)
            (void)uv_run(rig.ctx->loop, UV_RUN_ONCE);
        else if (!rig_notes_answer() && !rig_provider_answer())
            return;
    }
}

void rig_end(void)
{
    while (rig.ctx->n_exchanges > 0 || edge_settlements_count(rig.ctx->settlements) > 0) {
        (void)uv_run(rig.ctx->loop, UV_RUN_ONCE);
        rig_run();
    }
    rig_notes_damage(proto_str_of(""));
    test_ledger_close();
    rig_free_copies();
}
