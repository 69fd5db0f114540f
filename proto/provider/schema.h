/* SPDX-License-Identifier: Apache-2.0
 * The keys of the sections [provider], [route], [target] and [alias], with one table for each. The
 * edge's reader, the writer in sections.h, the check of the shared document and the manual's
 * reference all follow these tables. To add a key, add a row in keys.c, and a field here.
 */
#ifndef HOLDFAST_PROTO_PROVIDER_SCHEMA_H
#define HOLDFAST_PROTO_PROVIDER_SCHEMA_H

#include "proto/base/conf.h"

/* The type says what a value's `number` is. */
enum schema_type {
    SCHEMA_TEXT,   /* There is none. `max` limits the text's bytes, unless it is 0. */
    SCHEMA_BOOL,   /* 0 or 1 */
    SCHEMA_NUMBER, /* a whole number from `min` to `max` */
    SCHEMA_CHOICE, /* the index in `choices` */
    SCHEMA_FACTOR, /* millionths, from `min` to `max` */
    SCHEMA_MONEY,  /* nano-dollars */
};

enum schema_flag {
    SCHEMA_REQUIRED = 1 << 0,
    SCHEMA_SHARED = 1 << 1,       /* The shared document may have the key. */
    SCHEMA_NOT_IN_FILE = 1 << 2,  /* Only the shared document may have it. */
    SCHEMA_SECRET = 1 << 3,       /* The value is never shown. */
    SCHEMA_SIGNS_IDS = 1 << 4,    /* The secret is sent nowhere, so it outlives a new base_url. */
    SCHEMA_FILE = 1 << 5,         /* The value names a file. */
    SCHEMA_VARIABLE = 1 << 6,     /* The value names an environment variable. */
    SCHEMA_VERBATIM = 1 << 7,     /* Quotes and " #" are part of the value. */
    SCHEMA_NUMBERED = 1 << 8,     /* KEY_2 to KEY_8 exist, too. */
    SCHEMA_CLOUD = 1 << 9,        /* The key belongs to a cloud's credentials. */
    SCHEMA_NO_MODERATOR = 1 << 10 /* A [moderator] has the other keys of a [provider]. */
};

enum {
    SCHEMA_NUMBERED_MAX = 8,
    SCHEMA_KEY_BYTES = 32, /* of the longest key, with the NUL */
    SCHEMA_TOKENS_MAX = 10000000,
    SCHEMA_WEIGHT_MAX = 100,
    SCHEMA_IMAGE_TOKENS = 16384,
    SCHEMA_TOKEN_TIMEOUT_MAX_MS = 60000,
};

struct schema_key {
    const char *name;
    /* Whether schema_read stores the value, and at which offset. The other keys are read where they
     * are used, because they open a file, count only beside another key, or also belong to sections
     * without a table. */
    bool stored;
    size_t offset;
    enum schema_type type;
    unsigned flags;
    int64_t preset, min, max;   /* `preset` is the number of an absent key. */
    const char *const *choices; /* NULL ends them. */
    const char *usual;          /* the default in words, where `preset` does not tell it */
    const char *help;           /* Markdown, with links from docs/reference */
};

struct schema {
    const char *name; /* "provider" */
    const struct schema_key *keys;
    size_t n_keys;
};
extern const struct schema schema_provider, schema_route, schema_target, schema_alias;
extern const struct schema *const schemas[]; /* NULL ends them. */
/* [ignore SECTION] has no keys, and stands only in the shared document: see edge/shared/merge.h. */
extern const struct schema schema_ignore;

struct schema_value {
    const char *text; /* NULL: the key is absent. It lives as long as the configuration. */
    int64_t number;
};

/* The indexes of choices. */
enum { SCHEMA_COUNT_FILES, SCHEMA_COUNT_ALL, SCHEMA_COUNT_NO };
enum { SCHEMA_MAX_TOKENS, SCHEMA_MAX_COMPLETION_TOKENS };
enum { SCHEMA_BY_COST, SCHEMA_BY_ORDER };

struct schema_provider_values {
    struct schema_value base_url, kind, credential, dialects, api_version, pass_headers;
    struct schema_value translate, translate_strict, cache_marks, max_output_field;
    struct schema_value retry_unknown, bills_all, count_input, cap_hosts;
    struct schema_value trust_zeros, trust_cost, cost_header, priority_tier, price_factor;
    struct schema_value http2, keep_alive_ms, connect_timeout_ms, first_byte_timeout_ms;
    struct schema_value idle_timeout_ms, request_timeout_ms;
};

/* A [target] has the same values, except `provider`. */
struct schema_route_values {
    struct schema_value provider, upstream_model, priority, weight;
    struct schema_value price_model, price_factor, unpriced_hold;
    struct schema_value max_output, max_output_field, parameters, drop_parameters;
    struct schema_value input_overhead_tokens, image_tokens, reasoning_allowance;
};

struct schema_alias_values {
    struct schema_value models, by;
};

/* Returns the table for a section such as "provider openai", or NULL for another kind of section. */
const struct schema *schema_of(const char *section);
/* Returns the key's row, or NULL. "header_2" has the row of "header". */
const struct schema_key *schema_find(const struct schema *schema, const char *key);
/* Writes the i-th name of a numbered key, from 0: "header", "header_2", and so on. */
void schema_numbered(const char *key, unsigned i, char out[SCHEMA_KEY_BYTES]);
/* Applies SCHEMA_VERBATIM to `conf`. Call it before any key is read. */
void schema_mark_verbatim(struct base_conf *conf);

/* The functions below return 0, or -EINVAL with "FILE:LINE: cause" in `error`. */

/* Fills `values`, which is the table's struct schema_..._values, from the section. */
__attribute__((warn_unused_result)) int schema_read(const struct schema *schema,
                                                    struct base_conf *conf, const char *section,
                                                    void *values, char error[BASE_CONF_ERROR]);
/* Reads one key, which the table must have. */
__attribute__((warn_unused_result)) int schema_read_key(const struct schema *schema,
                                                        struct base_conf *conf, const char *section,
                                                        const char *key, struct schema_value *out,
                                                        char error[BASE_CONF_ERROR]);
/* Checks that `conf` has only sections and keys that may be shared. It opens nothing. */
__attribute__((warn_unused_result)) int schema_check_shared(struct base_conf *conf,
                                                            char error[BASE_CONF_ERROR]);

#endif
