/* SPDX-License-Identifier: Apache-2.0
 * The edge's configuration: one INI file. The main thread reads and checks it at start; after that
 * it is read-only and shared by all workers. A reload reads it into a new struct (edge/reload.h).
 */
#ifndef HOLDFAST_EDGE_BASE_CONFIG_H
#define HOLDFAST_EDGE_BASE_CONFIG_H

#include "edge/base/batches_config.h"
#include "edge/base/billing_config.h"
#include "edge/base/guard_config.h"
#include "edge/base/origins.h"
#include "edge/base/otel_config.h"
#include "edge/base/people_config.h"
#include "edge/base/web_config.h"
#include "edge/courier/config.h"
#include "edge/oidc/sso_config.h"
#include "edge/service/token.h"
#include "edge/target/targets.h"
#include "proto/base/outbound.h"
#include "proto/client/cluster_conf.h"

enum {
    EDGE_WORKERS_MAX = 256,
    EDGE_CONNECTIONS_MAX = 10000, /* of clients, for each worker */
    EDGE_PREFIX_MAX = 32,
    EDGE_FIELD_NAME = EDGE_PREFIX_MAX + 17, /* with the NUL */
    EDGE_SESSION_FIELDS = 4,                /* header fields that may name a session */
    EDGE_SESSION_FIELD_NAME = 64,           /* of one, with the NUL */
    EDGE_EXPOSED_BYTES = 1536,              /* enough for all names, with the longest prefix */
    EDGE_SETTINGS_MAX = 24,                 /* rows of the table in config.c */
    EDGE_SHARED_SETTINGS_BYTES = 512,       /* of what edge_config_put_shared writes */
};

/* The names of our own HTTP header fields: header_prefix and what they are. */
struct edge_field_names {
    char prefix[EDGE_FIELD_NAME];
    /* of answers */
    char cost[EDGE_FIELD_NAME]; /* "x-holdfast-request-cost" */
    char receipt[EDGE_FIELD_NAME];
    char hold[EDGE_FIELD_NAME];
    char model[EDGE_FIELD_NAME];
    char max_output[EDGE_FIELD_NAME];
    char max_tool_calls[EDGE_FIELD_NAME];
    char tries[EDGE_FIELD_NAME];
    char settlement[EDGE_FIELD_NAME];
    char guardrail[EDGE_FIELD_NAME];
    char downgraded_from[EDGE_FIELD_NAME];
    char price[EDGE_FIELD_NAME], dropped[EDGE_FIELD_NAME], skipped[EDGE_FIELD_NAME];
    char budget_left[EDGE_FIELD_NAME], budget_limit[EDGE_FIELD_NAME], budget_reset[EDGE_FIELD_NAME];
    char key_stops[EDGE_FIELD_NAME];
    char exposed[EDGE_EXPOSED_BYTES]; /* a list of all that a page in a browser may read */
    /* of requests */
    char customer[EDGE_FIELD_NAME]; /* "": none is configured */
    char user[EDGE_FIELD_NAME];
    char agent[EDGE_FIELD_NAME];
    char env[EDGE_FIELD_NAME];
    char session[EDGE_SESSION_FIELDS][EDGE_SESSION_FIELD_NAME]; /* the first that is sent counts */
    unsigned sessions;
    bool reads_agent_sessions; /* The headers of Codex and opencode come after those. */
};

enum {
    EDGE_HOSTED_CALLS = 3, /* hosted_calls, if the configuration does not say */
    EDGE_HOSTED_MAX = 50,  /* calls of tools that the provider runs, in one request */
};

enum {
    EDGE_MEMORY = 768 << 20, /* This is `memory` by default, unless max_body needs more. */
    EDGE_MEMORY_LEAST = 128 << 20,
    EDGE_MEMORY_BODIES = 24,      /* By default, `memory` is at least so many times max_body. */
    EDGE_MEMORY_BODIES_LEAST = 4, /* With less, the longest body would not fit into a key's share. */
};

struct edge_config {
    /* [edge] */
    char host[256];
    uint16_t port;
    int64_t workers; /* 0: one for each core */
    struct edge_field_names fields;
    int64_t settle_wait_ms;
    int64_t hold_wait_ms;
    int64_t hold_wait_max_ms; /* for a call whose hold cannot grow (money/remedy.h) */
    int64_t drain_delay_ms; /* Above 0, other edges take over when this one stops. */
    int64_t drain_timeout_ms;
    int64_t default_max_output;
    bool sets_max_output; /* The file has that key, so it bounds every stream too. */
    int64_t hosted_calls; /* set in requests that do not limit the provider's own tools */
    bool sets_hosted_calls; /* The file has that key, so it limits every stream too. */
    int64_t max_body;
    int64_t memory; /* Each worker has a budget of so many bytes (proto/http/memory.h). */
    char *spool_dir; /* edge/batch/spool.h; NULL: the system's */
    int64_t spool_max;
    int64_t linger_cost_nanos; /* a stream whose rest costs no more is read without its client */
    unsigned connections;      /* of clients, for each worker; set by main */
    bool client_retries;       /* a client may repeat a failed call that may be billed */
    bool share_port;           /* another process may listen on the same port */
    bool name_has_address;     /* edge/report/name.h */
    char *state_dir;           /* of the journal; NULL: nothing is noted */
    struct address_list trusted_proxies; /* whose X-Forwarded-For counts */
    struct edge_origins origins;
    bool read_client_ids; /* safety_identifier is the last source of the customer. */
    bool foreign_keys; /* LiteLLM's keys are accepted (proto/secret/foreign.h) */
    struct vault foreign_secret;
    bool has_providers_key; /* The edge also serves the shared providers (edge/shared). */
    bool has_secret;        /* providers_key is set, even if no shared provider is served. */
    struct vault providers_key;
    bool litellm_routes; /* the port for calls serves them, too (edge/litellm/litellm.h) */
    bool debug_log;
    bool nm_budget_errors;  /* edge_error_as_nm */
    bool nm_exact;          /* ... and its `exact` */
    char metrics_host[256]; /* "": no metrics are served */
    uint16_t metrics_port;
    /* [tls] */
    char *tls_cert, *tls_key; /* NULL: plain HTTP */
    char missing_name[256];   /* A certificate lacks it (edge/tls/certificate_names.h); "": none. */
    /* [ledger] */
    struct ledger_conf ledger;
    struct ledger_client_config link; /* points into `ledger`; each worker sets its own loop */
    int64_t reserve_timeout_ms;
    struct base_outbound outbound; /* It counts after fetch_outbound_set. */
    /* [provider], [route]: only those of the file. Calls use the targets of their view. */
    struct edge_targets targets;
    struct edge_guard_config guard;
    struct edge_otel_config otel;
    struct edge_token tokens[EDGE_TOKENS]; /* The reload thread renews them in place. */
    struct courier_config courier;
    struct edge_web_config web;
    struct edge_people_config people;
    struct sso_config sso;
    struct edge_billing_config billing;
    struct edge_batches_config batches;
    uint64_t marks[EDGE_SETTINGS_MAX]; /* by row of the table in config.c; 0: the default value */
    struct base_buf fixed; /* "[edge] listen\0VALUE\0" for each key that needs a restart */
    _Atomic unsigned generations; /* that use it (edge/exchange/generation.h) */
};

/* 0 or a negative errno with "FILE:LINE: cause" in error; *out is written on success only. */
__attribute__((warn_unused_result)) int edge_config_load(struct edge_config **out, const char *path,
                                                         char error[BASE_CONF_ERROR]);
void edge_config_free(struct edge_config *config); /* wipes the API keys */
/* Frees its targets and its guard, and leaves them empty. */
void edge_config_retire(struct edge_config *config);
/* Writes the settings that all edges must share (proto/message/edge_settings.h). A reload changes
 * [pattern] and [moderator] but not [edge], so they come from `latest` and `running`. */
void edge_config_put_shared(struct proto_writer *w, const struct edge_config *running,
                            const struct edge_config *latest);
/* Whether `fresh` has changed something that only a start takes over. `names` then lists the keys. */
bool edge_config_needs_restart(const struct edge_config *running, const struct edge_config *fresh,
                               char names[BASE_CONF_ERROR]);

/* Mail and SSO send people to [web] url, which only a start changes. So a reload takes [courier],
 * [people] and [sso] from `fresh` only if this returns true. */
bool edge_config_has_same_links(const struct edge_config *running, const struct edge_config *fresh);

/* The dashboard's URL; "": this edge does not know it. */
static inline const char *edge_config_dashboard(const struct edge_config *c)
{
    return c->web.url[0] != '\0' ? c->web.url : c->courier.url;
}

#endif
