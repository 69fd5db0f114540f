/* SPDX-License-Identifier: Apache-2.0
 * One [provider NAME] of the edge's configuration.
 */
#ifndef HOLDFAST_EDGE_TARGET_PROVIDER_H
#define HOLDFAST_EDGE_TARGET_PROVIDER_H

#include "edge/target/credential.h"
#include "edge/target/extras.h"
#include "edge/target/kind.h"
#include "edge/target/passed.h"
#include "edge/target/secret.h"
#include "edge/target/stopping.h"
#include "proto/base/types.h"
#include "proto/text/text.h"

enum {
    EDGE_FORMER_KEYS = 8,     /* of a provider; the oldest is forgotten */
    EDGE_DIALECT_NAMES = 128, /* bytes for the names of all APIs */
};

/* For requests to Anthropic's API that the edge writes itself. */
#define EDGE_ANTHROPIC_VERSION "anthropic-version: 2023-06-01"

/* Where a provider, route or alias is written (edge/shared/merge.h). */
enum edge_origin {
    EDGE_FROM_FILE,
    EDGE_FROM_DOCUMENT,
    EDGE_REPLACES_SHARED, /* In both, so the file's counts. */
};

struct edge_provider {
    char name[PROTO_NAME_MAX + 1];
    enum edge_origin origin;
    /* If set, the provider has only a name: a route of the file expects it among the shared ones.
     * This is the error if it is not there either. */
    char *if_missing;
    const struct edge_provider_kind *kind;
    const struct provider_preset *plain_host; /* See provider_plain_host; it may be NULL. */
    struct fetch_server server;
    struct base_url url; /* The parts of server.base_url. */
    struct edge_extras extras;
    struct edge_passed passed;
    enum edge_layout layout;
    /* If set, requests show this in place of server.credential. */
    struct edge_credential *credential;
    const char *key_field; /* what stands before a key or a token: "X-Api-Key: " */
    char *id_secret;       /* NULL: the configuration names none */
    const char *signer;    /* that, or a secret that the provider has anyway; NULL: it has none */
    struct proto_str key_part; /* of server.credential: what edge_provider_key_in looks for */
    char *cost_header;         /* lower case; the answer's field with the provider's own cost */
    uint32_t dialects; /* the APIs that it speaks, a bit for each; 0: not known, so all are tried */
    /* Whether it gets calls of messages and responses as chats: edge/dialect/dialect.h. */
    enum { EDGE_TRANSLATE_IF_NEEDED, EDGE_TRANSLATE_ALWAYS, EDGE_TRANSLATE_NEVER } translate;
    bool translate_strict; /* A translation refuses a call from which it would drop something. */
    bool cache_marks;      /* A translation to chat completions passes cache_control on. */
    bool adds_cache_marks; /* cache_marks = add: a chat for Claude gets a response's marks. */
    unsigned counters;     /* The edge may ask these EDGE_COUNTS_ counters. */
    bool counts_text;      /* count_input = all */
    uint32_t factor_ppm; /* price_factor, as in proto/rules/price.h; 0: none */
    bool has_factor;     /* The configuration has that key. */
    bool trust_cost;     /* charge that cost */
    bool trust_cost_given; /* The key is true or false, not auto or unset. */
    bool bills_all;      /* bills a whole answer even if its caller leaves before the end */
    bool caps_hosts;     /* cap_hosts: each call gets the caps of edge/dialect/hosts.h. */
    bool caps_auto;      /* The key is not set: caps rename no call, and spare one with a low price. */
    bool retry_unknown;  /* a call that it may bill and has not answered goes to the next target */
    bool trust_zeros;    /* a report of no tokens is true: a cache in front answers for nothing */
    bool is_vendor;      /* It has a kind with a counter, at such a vendor's host or on loopback. */
    enum edge_stopping stopping;         /* from the table, unless `bills_all` is set */
    enum edge_bound_member bound_member; /* max_output_field; AS_SENT: it is not set */
    bool priority_tier; /* bills its priority tier, also if a request does not name it */
    /* Earlier values of `signer`, the newest first; NULL ends them. They are never sent.
     * The ids of stored responses that they have signed stay valid. */
    char *former[EDGE_FORMER_KEYS];
    struct edge_provider_metrics *metrics; /* one for each worker; set by edge_generation_new */
    struct edge_outcomes *outcomes;        /* of its tries; set there, too */
};

/* Reads the section into *p, which is zero before. 0 or a negative errno with "FILE:LINE: cause" in
 * error; *p must be closed in either case. */
__attribute__((warn_unused_result)) int edge_provider_read(struct edge_provider *p,
                                                           struct base_conf *conf,
                                                           const char *section, const char *name,
                                                           char error[BASE_CONF_ERROR]);
void edge_provider_close(struct edge_provider *p); /* wipes the API key */
/* After a reload: the keys that `before` has become former ones. False: no memory. */
bool edge_provider_inherit(struct edge_provider *p, const struct edge_provider *before);
/* Appends one former secret, unless it is known or there are too many. False: no memory. */
bool edge_provider_add_former(struct edge_provider *p, const char *credential);

/* The secrets of the ids that clients are told, such as those of stored responses. Number 0 signs
 * new ids; an id of any of them is valid. NULL ends them. A new token changes none of them. */
const char *edge_provider_signer(const struct edge_provider *p, unsigned i);
/* Returns whether a process has made this signer up, because its provider had no lasting secret. */
bool edge_provider_signer_is_random(const char *signer);
/* The provider's key, or else its id_secret. NULL: it has neither. */
const char *edge_provider_lasting_secret(const struct edge_provider *p);

/* Whether it serves a path behind its base_url. The path's first part names the API:
 * "/messages/count_tokens" belongs to `messages`. */
bool edge_provider_speaks(const struct edge_provider *p, const char *upstream_path);
/* Returns the bit in `dialects` of the API with this name, or 0 if there is none. */
uint32_t edge_provider_dialect(const char *name);
/* Writes the names of these APIs: "chat, responses". */
void edge_provider_name_dialects(struct proto_text *t, uint32_t dialects);

/* Whether the bytes contain the API key or a token that this provider is shown, so that no client may read
 * them. The end of the key is looked for, up to the last character that JSON, HTML or a URL may
 * write in another way. A key that is encoded as a whole, as by base64, is not found. */
bool edge_provider_key_in(const struct edge_provider *p, const char *bytes, size_t n);

struct schema_value;
/* What a value of max_output_field says, or `absent`. A [route MODEL] has that key, too. */
enum edge_bound_member edge_provider_output_field(struct schema_value field,
                                                  enum edge_bound_member absent);
/* What a value of price_factor says, as in proto/rules/price.h. */
uint32_t edge_provider_factor(struct schema_value factor);

#endif
