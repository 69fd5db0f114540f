/* SPDX-License-Identifier: Apache-2.0
 * The canonical request is hashed piece by piece. Its rules are those of @smithy/signature-v4.
 */
#include "edge/cloud/sigv4.h"

#include "edge/fetch/encode.h"
#include "proto/wire/hash.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#define ALGORITHM "AWS4-HMAC-SHA256"

enum { HOST_BYTES = 320, NAMES_BYTES = 1024, STAMP_BYTES = 17, DAY = 8 };
enum { HTTP_PORT = 80, HTTPS_PORT = 443 };

static void add(struct proto_sha256 *h, const char *text)
{
    proto_sha256_add(h, text, strlen(text));
}

/* ---- the URL ---- */

/* The path is encoded a second time. Empty segments do not count. */
static void add_path(struct proto_sha256 *h, const char *path)
{
    char escaped[4];
    if (*path != '/')
        add(h, "/");
    for (; *path != '\0' && *path != '?'; path++) {
        struct proto_text t = proto_text_over(escaped, sizeof escaped);
        if (path[0] != '/' || path[1] != '/')
            fetch_put_escaped(&t, (struct proto_str){path, 1}, "/");
        add(h, escaped);
    }
}

/* Writes a name or a value with exactly those bytes encoded that are not unreserved. */
static void put_canonical(struct proto_text *t, const char *p, const char *end)
{
    while (p < end) {
        char byte = (char)(*p == '+' ? ' ' : *p);
        const bool encoded = *p == '%' && end - p >= 3 &&
                             proto_hex_parse((struct proto_str){p + 1, 2}, (uint8_t *)&byte, 1);
        fetch_put_escaped(t, (struct proto_str){&byte, 1}, "");
        p += encoded ? 3 : 1;
    }
    proto_text_raw(t, "", 1);
}

static const char *value_of(const char *parameter)
{
    return parameter + strlen(parameter) + 1;
}

static int compare_parameters(const void *a, const void *b)
{
    const char *x = *(const char *const *)a, *y = *(const char *const *)b;
    return strcmp(x, y) != 0 ? strcmp(x, y) : strcmp(value_of(x), value_of(y));
}

static bool add_query(struct proto_sha256 *h, const char *query)
{
    char texts[3 * FETCH_URL_MAX + 2 * CLOUD_SIGV4_PARAMETERS];
    const char *parameters[CLOUD_SIGV4_PARAMETERS]; /* "name\0value\0" */
    struct proto_text t = proto_text_over(texts, sizeof texts);
    size_t n = 0;
    while (*(query += strspn(query, "&")) != '\0') {
        const char *equals = query + strcspn(query, "=&"), *end = query + strcspn(query, "&");
        if (n == CLOUD_SIGV4_PARAMETERS)
            return false;
        parameters[n++] = texts + t.n;
        put_canonical(&t, query, equals);
        put_canonical(&t, equals + (equals < end), end);
        query = end;
    }
    qsort((void *)parameters, n, sizeof *parameters, compare_parameters);
    for (size_t i = 0; i < n; i++) {
        add(h, i > 0 ? "&" : "");
        add(h, parameters[i]);
        add(h, "=");
        add(h, value_of(parameters[i]));
    }
    return true;
}

/* Writes the field as libcurl sends it: without the scheme's own port. */
static void write_host(const struct base_url *server, char field[HOST_BYTES])
{
    char address[BASE_URL_ADDRESS_BYTES];
    struct base_url url = *server;
    url.has_port = url.port != (strcmp(url.scheme, "https") == 0 ? HTTPS_PORT : HTTP_PORT);
    (void)snprintf(field, HOST_BYTES, "host: %s", base_url_address(&url, address));
}

/* ---- the fields ---- */

static int compare_fields(const void *a, const void *b)
{
    const char *x = *(const char *const *)a, *y = *(const char *const *)b;
    const size_t n = strcspn(x, ":"), m = strcspn(y, ":");
    const int order = strncasecmp(x, y, n < m ? n : m);
    return order != 0 ? order : (n > m) - (n < m);
}

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, " \t");
}

static void add_field(struct proto_sha256 *h, const char *field, struct proto_text *names)
{
    proto_text_put(names, names->n > 0 ? ";" : "");
    for (; *field != ':'; field++) {
        const char lower = (char)tolower((unsigned char)*field);
        proto_sha256_add(h, &lower, 1);
        proto_text_raw(names, &lower, 1);
    }
    add(h, ":");
    for (const char *word = skip_blanks(field + 1); *word != '\0';) {
        const size_t n = strcspn(word, " \t");
        proto_sha256_add(h, word, n);
        word = skip_blanks(word + n);
        add(h, *word != '\0' ? " " : "");
    }
    add(h, "\n");
}

static void add_fields(struct proto_sha256 *h, const struct fetch_request *r, const char *host,
                       const char *const *own, struct proto_text *names)
{
    const char *fields[FETCH_FIELDS_MAX + 4] = {host};
    size_t n = 1;
    for (size_t i = 0; i < FETCH_FIELDS_MAX && r->fields[i] != NULL; i++) {
        const char *colon = strchr(r->fields[i], ':');
        if (strncasecmp(r->fields[i], "host:", 5) == 0)
            fields[0] = r->fields[i];
        else if (colon != NULL && *skip_blanks(colon + 1) != '\0') /* else libcurl leaves it out */
            fields[n++] = r->fields[i];
    }
    while (*own != NULL)
        fields[n++] = *own++;
    qsort((void *)fields, n, sizeof *fields, compare_fields);
    for (size_t i = 0; i < n; i++)
        add_field(h, fields[i], names);
}

/* ---- the signature ---- */

static void mac(struct proto_hash *out, const void *key, size_t n, const char *text)
{
    crypto_auth_hmacsha256_state h;
    crypto_auth_hmacsha256_init(&h, key, n);
    crypto_auth_hmacsha256_update(&h, (const uint8_t *)text, strlen(text));
    crypto_auth_hmacsha256_final(&h, out->b);
    sodium_memzero(&h, sizeof h);
}

static bool authorize(const struct cloud_source *s, const struct cloud_secret *keys,
                      const char *stamp, const struct proto_hash *request, const char *names,
                      struct cloud_signature *out)
{
    char day[DAY + 1], scope[256], text[512], secret[CLOUD_AWS_KEY_MAX + 5], hex[PROTO_HASH_TEXT];
    struct proto_hash key;
    (void)snprintf(day, sizeof day, "%.*s", DAY, stamp);
    (void)snprintf(scope, sizeof scope, "%s/%s/%s/aws4_request", day, s->region, s->service);
    (void)snprintf(text, sizeof text, ALGORITHM "\n%s\n%s\n%s", stamp, scope,
                   proto_hash_print(request, hex));
    (void)snprintf(secret, sizeof secret, "AWS4%s", keys->secret_key);
    mac(&key, secret, strlen(secret), day);
    sodium_memzero(secret, sizeof secret);
    const char *const steps[] = {s->region, s->service, "aws4_request", text};
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++)
        mac(&key, key.b, sizeof key.b, steps[i]);
    return snprintf(out->authorization, sizeof out->authorization,
                    "Authorization: " ALGORITHM " Credential=%s/%s, SignedHeaders=%s, Signature=%s",
                    keys->key_id, scope, names,
                    proto_hash_print(&key, hex)) < (int)sizeof out->authorization;
}

/* A body that is sent from a file is not signed. */
static const char *hash_of_body(const struct fetch_request *r, char hex[PROTO_HASH_TEXT])
{
    struct proto_hash hash;
    const size_t n = r->method == NULL ? r->body_len : 0;
    if (r->body_hash != NULL)
        return proto_hash_print(r->body_hash, hex);
    if (n > 0 && r->body == NULL)
        return "UNSIGNED-PAYLOAD";
    proto_sha256_of(n > 0 ? r->body : "", n, &hash);
    return proto_hash_print(&hash, hex);
}

/* Returns how many there are. */
static size_t write_own_fields(const struct cloud_secret *keys, const char *stamp, const char *body,
                               struct cloud_signature *out)
{
    (void)snprintf(out->date, sizeof out->date, "X-Amz-Date: %s", stamp);
    (void)snprintf(out->hash, sizeof out->hash, "X-Amz-Content-Sha256: %s", body);
    (void)snprintf(out->token, sizeof out->token, "X-Amz-Security-Token: %s", keys->token);
    out->fields[0] = out->date;
    out->fields[1] = out->hash;
    out->fields[2] = keys->token[0] != '\0' ? out->token : NULL;
    out->fields[3] = out->fields[4] = NULL;
    return out->fields[2] != NULL ? 3 : 2;
}

bool cloud_sigv4(const struct cloud_source *s, const struct cloud_secret *keys,
                 const struct base_url *server, const struct fetch_request *r, int64_t now_s,
                 struct cloud_signature *out)
{
    char url[FETCH_URL_MAX], host[HOST_BYTES], stamp[STAMP_BYTES], hex[PROTO_HASH_TEXT];
    char list[NAMES_BYTES];
    struct proto_text names = proto_text_over(list, sizeof list);
    struct proto_sha256 h;
    struct proto_hash request;
    struct tm tm;
    const time_t now = now_s;
    const char *base_url = r->base_url != NULL ? r->base_url : r->server->base_url;
    if (snprintf(url, sizeof url, "%s%s", base_url, r->path) >= (int)sizeof url ||
        gmtime_r(&now, &tm) == NULL || strftime(stamp, sizeof stamp, "%Y%m%dT%H%M%SZ", &tm) == 0)
        return false;
    write_host(server, host);
    const char *path = base_url_path(url), *query = strchr(path, '?');
    const char *body = hash_of_body(r, hex);
    const size_t n = write_own_fields(keys, stamp, body, out);
    proto_sha256_init(&h);
    add(&h, r->method != NULL ? r->method : "POST");
    add(&h, "\n");
    add_path(&h, path);
    add(&h, "\n");
    if (query != NULL && !add_query(&h, query + 1))
        return false;
    add(&h, "\n");
    add_fields(&h, r, host, out->fields, &names);
    add(&h, "\n");
    add(&h, list);
    add(&h, "\n");
    add(&h, body);
    proto_sha256_out(&h, &request);
    out->fields[n] = out->authorization;
    return !names.full && authorize(s, keys, stamp, &request, list, out);
}
