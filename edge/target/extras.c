/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/extras.h"

#include "proto/base/check.h"
#include "proto/base/typed.h"
#include "proto/provider/schema.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
#define SEPARATORS " \t,"

enum { QUERY_MAX = 1024 }; /* base_url and path need the rest of FETCH_URL_MAX */

static bool same_name(const char *field, const char *other)
{
    return strncasecmp(field, other, strcspn(field, ":") + 1) == 0;
}

static const char *fault_of_form(const char *field)
{
    const size_t n = strspn(field, ALPHANUMERIC "-_.");
    if (n == 0 || field[n] != ':' || field[n + 1 + strspn(field + n + 1, " ")] == '\0')
        return "expected NAME: VALUE, as OpenAI-Project: proj_123";
    for (const char *p = field; *p != '\0'; p++)
        if (*p < ' ' || *p > '~')
            return "the value has a control character or a character that is not ASCII";
    return NULL;
}

bool edge_extras_is_field(const char *text)
{
    return fault_of_form(text) == NULL;
}

/* NULL: the field is good. */
static const char *fault_of_field(const char *field)
{
    static const char *const framing[] = {
        "content-length:",  "content-type:", "content-encoding:", "transfer-encoding:",
        "accept-encoding:", "connection:",   "expect:",           "upgrade:"};
    static const char *const keys[] = {"authorization:", "x-api-key:", "api-key:"};
    const char *fault = fault_of_form(field);
    if (fault != NULL)
        return fault;
    for (size_t i = 0; i < sizeof framing / sizeof *framing; i++)
        if (same_name(field, framing[i]))
            return "the edge sets this field itself";
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (same_name(field, keys[i]))
            return "this field shows a key: use api_key_env or api_key_file, and credential";
    return NULL;
}

static int read_fields(struct edge_extras *e, struct base_conf *conf, const char *section,
                       char *error)
{
    _Static_assert((int)EDGE_EXTRA_FIELDS == SCHEMA_NUMBERED_MAX, "each header has a key");
    char key[SCHEMA_KEY_BYTES];
    for (unsigned i = 0; i < EDGE_EXTRA_FIELDS; i++) {
        schema_numbered("header", i, key);
        const char *field = base_conf_get(conf, section, key);
        if (field == NULL)
            continue;
        const char *fault = fault_of_field(field);
        if (fault != NULL)
            return base_conf_fail(conf, section, key, error, "%s", fault);
        const char *value = strchr(field, ':') + 1;
        size_t n = strlen(value);
        base_typed_trim(&value, &n);
        if (base_typed_unquote(&value, &n))
            base_conf_warn(conf, section, key,
                           "the quotes are sent as part of the field's value: remove them if you "
                           "do not mean that");
        e->fields[e->n_fields] = strdup(field);
        if (e->fields[e->n_fields++] == NULL)
            return -ENOMEM;
    }
    return 0;
}

static int keep(char **out, const char *text)
{
    *out = text != NULL ? strdup(text) : NULL;
    return text != NULL && *out == NULL ? -ENOMEM : 0;
}

int edge_extras_read(struct edge_extras *e, struct base_conf *conf, const char *section,
                     char error[BASE_CONF_ERROR])
{
    const char *query = base_conf_get(conf, section, "query");
    const char *betas = base_conf_get(conf, section, "betas");
    if (query != NULL && *query == '?')
        query++;
    if (query != NULL &&
        (*query == '\0' || query[strspn(query, ALPHANUMERIC "-._~%=&+,:/")] != '\0'))
        return base_conf_fail(conf, section, "query", error,
                              "expected NAME=VALUE[&...] as in a URL, as api-version=2024-10-21");
    if (betas != NULL && strcmp(betas, "*") != 0 &&
        betas[strspn(betas, ALPHANUMERIC SEPARATORS "-._")] != '\0')
        return base_conf_fail(
            conf, section, "betas", error,
            "expected values of anthropic-beta, separated by blanks, or * for all");
    int rc = base_conf_fits(conf, section, "query", QUERY_MAX, error);
    if (rc == 0)
        rc = keep(&e->query, query);
    if (rc == 0 && betas != NULL && strcmp(betas, "*") != 0)
        rc = keep(&e->betas, betas);
    return rc == 0 ? read_fields(e, conf, section, error) : rc;
}

void edge_extras_close(struct edge_extras *e)
{
    for (unsigned i = 0; i < e->n_fields; i++)
        free(e->fields[i]);
    free(e->query);
    free(e->betas);
}

void edge_extras_add(const struct edge_extras *e, struct fetch_request *r, char path[FETCH_URL_MAX])
{
    for (unsigned i = 0; i < e->n_fields; i++) {
        size_t at = 0;
        while (at < FETCH_FIELDS_MAX && r->fields[at] != NULL &&
               !same_name(r->fields[at], e->fields[i]))
            at++;
        CHECK(at < FETCH_FIELDS_MAX);
        r->fields[at] = e->fields[i];
    }
    if (e->query == NULL)
        return;
    (void)snprintf(path, FETCH_URL_MAX, "%s%c%s", r->path, strchr(r->path, '?') != NULL ? '&' : '?',
                   e->query);
    r->path = path;
}

const char *edge_extras_value(const struct edge_extras *e, const char *name)
{
    const char *value = NULL;
    for (unsigned i = 0; i < e->n_fields; i++)
        if (same_name(e->fields[i], name))
            value = e->fields[i] + strlen(name);
    return value;
}

size_t edge_extras_next_beta(const char **list)
{
    *list += strspn(*list, SEPARATORS);
    return strcspn(*list, SEPARATORS);
}

bool edge_extras_lists(const char *list, const char *beta, size_t length)
{
    for (size_t n; list != NULL && (n = edge_extras_next_beta(&list)) > 0; list += n)
        if (n == length && memcmp(list, beta, n) == 0)
            return true;
    return list == NULL;
}

void edge_extras_filter_betas(const struct edge_extras *e, char *value)
{
    const char *word = value;
    char *out = value;
    if (e->betas == NULL)
        return;
    for (size_t n; (n = edge_extras_next_beta(&word)) > 0; word += n) {
        if (!edge_extras_lists(e->betas, word, n))
            continue;
        if (out > value)
            *out++ = ',';
        memmove(out, word, n);
        out += n;
    }
    *out = '\0';
}
