/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/stage/stage.h"

#include "edge/base/config.h"
#include "edge/dialect/path.h"
#include "proto/base/bytes.h"
#include "proto/http/request.h"
#include "proto/secret/child_key.h"
#include "proto/secret/foreign.h"
#include "proto/secret/key.h"
#include "proto/text/printed.h"

#include <sodium.h>
#include <strings.h>

static const char *find_key(const struct http_request *req)
{
    const char *value = http_request_header(req, "authorization");
    if (value != NULL) {
        if (strncasecmp(value, "bearer ", 7) != 0)
            return ""; /* another scheme: a credential was given, but it is not a key */
        value += 7;
        return value + strspn(value, " ");
    }
    value = http_request_header(req, "x-api-key");
    value = value != NULL ? value : http_request_header(req, "api-key");
    return value != NULL ? value : http_request_header(req, "x-goog-api-key");
}

static bool takes_foreign_keys(const struct edge_request *r)
{
    return r->config != NULL && r->config->foreign_keys;
}

/* A child key has its root's public part (proto/secret/child_key.h). That is mixed into all bits, because
 * tables take their places from the number. The file of profiles stores such numbers, so this
 * function must not change. */
static uint64_t caller_of(const char public_part[PROTO_KEY_PUBLIC_LEN])
{
    const uint64_t golden_ratio = 0x9e3779b97f4a7c15;
    uint64_t number = 0;
    for (size_t at = 0; at < PROTO_KEY_PUBLIC_LEN; at += sizeof(uint32_t)) {
        number ^= base_get_le((const uint8_t *)public_part + at, sizeof(uint32_t));
        number *= golden_ratio;
        number ^= number >> 32;
    }
    return number | UINT64_C(1) << 63;
}

static bool parse_foreign(const char *key, struct edge_request *r, struct edge_error *error)
{
    struct proto_hash token;
    struct foreign_key ours;
    proto_key_hash(proto_str_of(key), &token);
    if (!foreign_key_of(&r->config->foreign_secret, &token, &ours)) {
        edge_error_set(error, 401, "authentication_error", "invalid_api_key",
                       "This API key is an example from LiteLLM's manual, so it is never accepted. "
                       "Ask for a new key.");
        return false;
    }
    memcpy(r->public_part, ours.public_part, sizeof ours.public_part);
    r->cred = ours.cred;
    r->caller = caller_of(r->public_part);
    return true;
}

bool edge_key_parse(const char *key, struct edge_request *r, struct edge_error *error)
{
    struct proto_str found;
    if (key == NULL) {
        edge_error_set(error, 401, "authentication_error", "invalid_api_key",
                       "You didn't provide an API key: send it as 'Authorization: Bearer "
                       "sk-hf-...'.");
        return false;
    }
    if (foreign_is_key(proto_str_of(key)) && takes_foreign_keys(r))
        return parse_foreign(key, r, error);
    if (!proto_key_public(proto_str_of(key), &found) || found.n > PROTO_PUBLIC_MAX) {
        edge_error_set(error, 401, "authentication_error", "invalid_api_key",
                       "Incorrect API key provided: keys look like sk-hf-....");
        return false;
    }
    memcpy(r->public_part, found.p, found.n);
    r->public_part[found.n] = '\0';
    proto_key_hash(proto_str_of(key), &r->cred);
    r->is_child = proto_key_is_child(proto_str_of(key));
    r->caller = caller_of(r->public_part);
    return true;
}

/* Only Gemini's clients send it so. Their query is never logged, and never forwarded. */
static bool parse_query(struct edge_request *r, struct edge_error *error)
{
    char key[EDGE_PATH_BYTES] = "";
    struct proto_text t = proto_text_over(key, sizeof key);
    const struct proto_str given = edge_query_value(http_request_query(r->http), "key");
    const bool ok = edge_key_parse(given.p == NULL                       ? NULL
                                   : proto_text_unescape(&t, given, '+') ? key
                                                                         : "",
                                   r, error);
    sodium_memzero(key, sizeof key);
    return ok;
}

bool edge_key_read(struct edge_request *r, struct edge_error *error)
{
    const char *own =
        takes_foreign_keys(r) ? http_request_header(r->http, "x-litellm-api-key") : NULL;
    if (own != NULL) /* as in LiteLLM, it wins: Authorization may then hold something else */
        return edge_key_parse(strncasecmp(own, "bearer ", 7) == 0 ? own + 7 : own, r, error);
    const char *key = find_key(r->http);
    if (key == NULL && edge_path_is_gemini(http_request_path(r->http)))
        return parse_query(r, error);
    return edge_key_parse(key, r, error);
}

void edge_key_tell_stop(const struct edge_config *config, struct http_request *req,
                        int64_t stops_us)
{
    http_request_note_field(req, config->fields.key_stops, proto_timestamp(stops_us).text);
}

static bool sign_in_helps(const struct edge_error *error)
{
    if (error->status != 401 || error->code == NULL || (error->stop & PROTO_KEY_END_SHARED))
        return false;
    const struct proto_stop_words *stop = proto_key_stop_words(error->stop);
    if (stop != NULL)
        return stop->signs_in;
    return strcmp(error->code, "invalid_api_key") == 0 || strcmp(error->code, "key_expired") == 0 ||
           strcmp(error->code, "key_revoked") == 0;
}

/* The block of a team or a member has a cause, which brings its own advice. */
static bool is_block_of_key(const struct edge_error *error)
{
    return error->stop == 0 && error->code != NULL && strcmp(error->code, "key_blocked") == 0;
}

void edge_key_advise(const struct edge_config *config, struct http_request *req,
                     struct edge_error *error)
{
    edge_error_word_stop(error, edge_config_dashboard(config));
    if (is_block_of_key(error))
        edge_error_add(error, " Ask an admin, or the lead who has blocked it, to lift the block.");
    if (!config->people.terminal_sign_in || !sign_in_helps(error))
        return;
    struct edge_request r = {.config = config, .http = req};
    struct edge_error ignored;
    const bool has_key = edge_key_read(&r, &ignored);
    if (r.is_child)
        return;
    if (has_key)
        edge_error_add(error, " If holdfast.sh started your agent, it keeps its old key: leave the "
                              "agent, and run 'sh ~/holdfast.sh claude --continue' or "
                              "'sh ~/holdfast.sh codex resume --last'.");
    edge_error_add(error,
                   " To get a personal key, sign in with 'sh ~/holdfast.sh login'. That script is "
                   "at %s/holdfast.sh",
                   config->web.api_url);
}
