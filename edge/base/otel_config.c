/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/base/otel_config.h"

#include "edge/service/section.h"
#include "proto/base/typed.h"

#include <errno.h>
#include <stdlib.h>

enum { URL_MAX = 2048, CREDENTIAL_MAX = 4096, KEEP_ALIVE_MS = 15000, TIMEOUT_MAX_MS = 60000 };

enum { GRPC_PORT = 4317 };

static const char section[] = "otel";

static int read_endpoint(struct fetch_server *s, struct base_url *parsed, struct base_conf *conf,
                         char *error)
{
    const size_t path = strlen(EDGE_OTEL_PATH);
    const char *url;
    int rc = base_conf_need(conf, section, "endpoint", &url, error);
    if (rc == 0)
        rc = base_conf_fits(conf, section, "endpoint", URL_MAX, error);
    if (rc < 0)
        return rc;
    if (!edge_url_read(parsed, url) || strpbrk(parsed->path, "@?# ") != NULL)
        return base_conf_fail(conf, section, "endpoint", error,
                              "expected http(s)://HOST[:PORT][/PATH], as http://127.0.0.1:4318");
    if (parsed->port == GRPC_PORT)
        base_conf_warn(conf, section, "endpoint",
                       "4317 is the usual port of OTLP over gRPC. The edge speaks OTLP over HTTP, "
                       "whose usual port is 4318");
    size_t n = strlen(url);
    while (url[n - 1] == '/')
        n--;
    if (url + n >= parsed->path + path && memcmp(url + n - path, EDGE_OTEL_PATH, path) == 0)
        n -= path;
    s->base_url = strndup(url, n);
    return s->base_url != NULL ? 0 : -ENOMEM;
}

/* No error quotes the field. */
static int read_credential(struct fetch_server *s, struct base_conf *conf, char *error)
{
    const char *variable = base_conf_get(conf, section, "credential_env");
    const char *key = variable != NULL ? "credential_env" : "credential_file";
    char *file, *text = NULL, why[BASE_TYPED_WHY] = "the variable is not in the environment";
    const int rc = base_conf_path_of(conf, section, "credential_file", false, &file, error);
    if (rc < 0 || (file == NULL && variable == NULL))
        return rc;
    const char *field = variable != NULL
                            ? getenv(variable)
                            : (text = base_typed_read(file, CREDENTIAL_MAX, NULL, why));
    const char *fault = field == NULL ? why : NULL;
    if (file != NULL && variable != NULL)
        fault = "give either credential_env or credential_file";
    if (fault == NULL)
        s->credential = base_typed_key(field, why);
    if (fault == NULL && s->credential == NULL)
        fault = why;
    if (fault == NULL && !edge_extras_is_field(s->credential))
        fault = "expected one header field in ASCII, as Authorization: Bearer TOKEN";
    base_typed_free(text);
    free(file);
    return fault != NULL ? base_conf_fail(conf, section, key, error, "%s", fault) : 0;
}

static int read_server(struct fetch_server *s, struct base_conf *conf, char *error)
{
    struct base_url url;
    s->keep_alive_ms = KEEP_ALIVE_MS;
    int rc = read_endpoint(s, &url, conf, error);
    if (rc == 0)
        rc = edge_section_read_server(s, conf, section, 10000, TIMEOUT_MAX_MS, error);
    if (rc == 0)
        rc = read_credential(s, conf, error);
    return rc == 0 ? edge_connection_check(s, &url, conf, section, "endpoint", error) : rc;
}

int edge_otel_config_read(struct edge_otel_config *c, struct base_conf *conf,
                          char error[BASE_CONF_ERROR])
{
    if (!edge_section_exists(conf, section))
        return 0;
    *c = (struct edge_otel_config){.enabled = true,
                                   .obey_client = true,
                                   .sample_percent = 100,
                                   .service_name = "holdfast-edge"};
    int rc = read_server(&c->server, conf, error);
    if (rc == 0)
        rc = base_conf_text(conf, section, "service_name", c->service_name, sizeof c->service_name,
                            error);
    if (rc == 0)
        rc = base_conf_int(conf, section, "sample_percent", 0, 100, &c->sample_percent, error);
    if (rc == 0)
        rc = base_conf_bool(conf, section, "obey_client", &c->obey_client, error);
    return rc == 0 ? edge_extras_read(&c->extras, conf, section, error) : rc;
}

void edge_otel_config_close(struct edge_otel_config *c)
{
    base_typed_free(c->server.credential);
    edge_connection_close(&c->server);
    edge_extras_close(&c->extras);
}
