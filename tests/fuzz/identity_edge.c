/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/identity_edge.h"

#include "edge/exchange/context.h"
#include "edge/exchange/generation.h"
#include "edge/people/link.h"
#include "edge/people/oauth.h"
#include "edge/people/people.h"
#include "edge/people/sso.h"
#include "edge/people/sso_visit.h"
#include "edge/scim/scim.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/base/str.h"
#include "proto/http/server.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/wrap.h"

const struct vault identity_vault = {{1}};
struct machine_checkpoint identity_checkpoint;

static char settings[16];
static uv_loop_t loop;
static struct edge_config config;
static struct edge_metrics metrics;
static struct edge_generation generation = {.references = 1};
static struct edge_view view = {.generation = &generation};
static struct edge_context context = {.config = &config, .view = &view, .metrics = &metrics};
static struct http_memory memory = {.limit = 1 << 30};
static struct http_handler handler;
static struct edge_admin port = {.config = &config,
                                 .memory = &memory,
                                 .more_apis = scim_serve,
                                 .more_routes = people_routes,
                                 .more_pages = sso_callback_reply};

#define CLIENT                                                                                     \
    {.issuer = "https://127.0.0.1", .id = "client", .secret = "secret", .scopes = "openid email"}
static struct sso_section sections[] = {
    {.name = "rules",
     .org = "acme",
     .client = CLIENT,
     .server.request_timeout_ms = 10000,
     .rules = {.domains = "example.com, example.org",
               .n = 5,
               .rule = {{PROTO_ROLE_admin, NULL, "groups:admins, email:boss@example.com"},
                        {PROTO_ROLE_member, NULL, "\"realm.roles\":\"a, b\", level:3, staff:true"},
                        {0, "sales", "unit:sales"},
                        {0, "Sales", "unit:misspelled"},
                        {0, "#1", "https://example.com/unit:*"}}}},
    {.name = "plain", .org = "acme", .client = CLIENT, .rules.domains = "example.com"},
    {.name = "hosted",
     .org = "acme",
     .client = CLIENT,
     .rules = {.domains = "example.com gmail.com",
               .hosted = "example.com gmail.com",
               .hosted_by_rules = true,
               .trust_unverified = true,
               .n = 1,
               .rule = {{PROTO_ROLE_member, NULL, "hd:example.org, email:*"}}}},
    {.name = "lost", .org = "nobody", .client = CLIENT, .rules.domains = "example.com"},
};

/* ---- the org ---- */

static void must(struct machine *m, struct proto_command *c, const char *token)
{
    c->head.id = message_new_id(&m->ids);
    c->head.org = m->ids.numbered[1];
    proto_key_hash(proto_str_of(token), &c->head.cred);
    FUZZ_HOLDS(machine_submit(m, c).code == PROTO_OK);
}

static void invite(struct machine *m, const char *address, uint8_t role, const char *link)
{
    struct address_sealed sealed;
    address_seal(&identity_vault, &m->ids.numbered[1], address, &sealed);
    struct proto_command c = {.head.kind = PROTO_CMD_invite_make,
                              .body.invite_make = {.vault = sealed.vault,
                                                   .person = sealed.person,
                                                   .address = {(char *)sealed.bytes, sealed.n},
                                                   .role = role,
                                                   .seed = sealed.person}};
    proto_key_hash(proto_str_of(link), &c.body.invite_make.secret);
    must(m, &c, "operator");
}

static void found_org(void)
{
    struct machine m;
    struct proto_command c = {.head.kind = PROTO_CMD_password_set};
    machine_found(&m, PROTO_LEVEL_LATEST, base_wall_us());
    invite(&m, "ann@example.com", PROTO_ROLE_owner, "wb-hf-ann");
    invite(&m, "bob@example.com", PROTO_ROLE_member, "wb-hf-bob");
    invite(&m, "vic@example.com", PROTO_ROLE_viewer, "wb-hf-vic");
    machine_must(&m, "{'do':'invite_accept','cred':'wb-hf-ann','secret':'ann'}");
    vault_proof(&identity_vault, &c.body.password_set.vault);
    proto_key_hash(proto_str_of("a long enough password"), &c.body.password_set.proof);
    must(&m, &c, "ann");
    machine_must(&m,
                 "{'do':'service_make','cred':'operator','name':'e','rights':2,'secret':'edge'}");
    machine_must(&m, "{'do':'token_create','cred':'operator','org':1,'public':'0000tok1','role':4,"
                     "'label':'admin','secret':'ad-hf-token'}");
    machine_must(&m, "{'do':'token_create','cred':'operator','org':1,'public':'0000tok2','role':8,"
                     "'label':'scim','secret':'sc-hf-token'}");
    machine_save(&m, &identity_checkpoint);
}

/* ---- the edge ---- */

WRAP(int, http_server_new, struct http_server **out, uv_loop_t *on, const struct http_config *http)
{
    *out = NULL;
    handler = http->handler;
    return 0;
}

WRAP(int, ledger_client_new, struct ledger_client **out, const struct ledger_client_config *link,
     char error[256])
{
    *out = NULL;
    return 0;
}

static void open_edge(void)
{
    static struct edge_token token = {.section = "people", .file = "people.token"};
    char error[BASE_CONF_ERROR];
    base_log_open("fuzz", BASE_LOG_ERROR);
    config.share_port = true; /* Otherwise the edge would try the port. */
    config.web = (struct edge_web_config){.has_vault = true, .vault = identity_vault};
    for (size_t i = 0; i < sizeof sections / sizeof *sections; i++)
        config.sso.section[config.sso.n++] = &sections[i];
    proto_key_hash(proto_str_of("edge"), &token.cred);
    people_service.ctx = &context;
    people_service.port = &port;
    people_service.loop = &loop;
    people_service.token = &token;
    FUZZ_HOLDS(uv_loop_init(&loop) == 0 && edge_admin_open(&port, &loop, error) == 0);
    FUZZ_HOLDS(edge_service_open(&people_service) == 0);
}

bool identity_edge_has(char letter)
{
    return strchr(settings, letter) != NULL;
}

void identity_edge_configure(const char *letters)
{
    (void)snprintf(settings, sizeof settings, "%s", letters);
    config.foreign_keys = identity_edge_has('f');
    config.web.secure = !identity_edge_has('h');
    (void)snprintf(config.web.url, sizeof config.web.url, "%s://127.0.0.1%s",
                   config.web.secure ? "https" : "http", identity_edge_has('p') ? "/prefix" : "");
    config.courier.smtp = identity_edge_has('m') ? NULL : "smtp://127.0.0.1:9";
    config.people = (struct edge_people_config){.enabled = !identity_edge_has('n'),
                                                .terminal_sign_in = !identity_edge_has('t'),
                                                .sign_up = !identity_edge_has('s'),
                                                .sign_up_domains = "example.com",
                                                .sign_ups_a_day = 10};
}

void identity_edge_begin(void)
{
    static uint64_t now_ms;
    if (port.people == NULL) {
        found_org();
        open_edge();
    }
    /* The discovery cache and all rate limits expire. */
    now_ms += SSO_DISCOVERY_S * UINT64_C(1000);
    loop.time = now_ms;
    people_service.has_trouble = false;
    identity_edge_configure("");
}

void identity_edge_end(void)
{
    FUZZ_HOLDS(TAILQ_EMPTY(&port.calls));
    if (port.people->n_mails > 0) { /* The loop runs only here, so no mail is ever sent. */
        people_links_close(port.people);
        (void)uv_run(&loop, UV_RUN_NOWAIT);
        people_links_init(port.people);
    }
}

bool identity_edge_serve(struct http_request *req)
{
    static const char *const prefixes[] = {EDGE_ADMIN_SCIM,           SSO_CALLBACK,
                                           "/admin/v1/sign-",         "/admin/v1/sso/",
                                           "/admin/v1/terminal/",     "/admin/v1/account/password",
                                           "/admin/v1/session/start", "/admin/v1/session/end",
                                           "/admin/v1/invite/show",   "/admin/v1/invite/accept"};
    for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++) {
        if (base_starts_with(http_request_path(req), prefixes[i])) {
            handler.on_request(&port, req);
            return true;
        }
    }
    return oauth_serve(&context, req);
}
