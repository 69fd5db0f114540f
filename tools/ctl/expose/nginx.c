/* SPDX-License-Identifier: Apache-2.0
 * Writes the configuration of nginx for `holdfastctl expose --proxy`. It has the directives of
 * tools/packaging/nginx/holdfast.conf, which explains them.
 */
#include "tools/ctl/expose/expose.h"

#include "proto/base/url.h"

#include <stdlib.h>
#include <unistd.h>

struct upstream {
    const char *name, *url, *read_timeout;
    uint16_t port;
};

static struct disk_path origin_of(const char *url)
{
    return disk_format("%.*s", (int)(base_url_path(url) - url), url);
}

/* The map removes the prefix. A slash after proxy_pass would also decode the rest, such as %2F in
 * a model's name. */
static void print_upstream(FILE *f, const struct expose *e, const struct upstream *u)
{
    const char *host = reach_is_any(e->listen) ? "127.0.0.1" : e->listen;
    disk_print(f,
               "\nupstream %s {\n"
               "    server %s;\n"
               "    keepalive 64;\n"
               "    keepalive_timeout 60s;\n"
               "}\n"
               "map $request_uri $%s_uri {\n"
               "    ~^%s(/.*)$ $1;\n"
               "}\n",
               u->name, reach_address("", host, u->port).text, u->name, base_url_path(u->url));
}

static void print_location(FILE *f, const struct upstream *u)
{
    disk_print(f,
               "\n    location ^~ %s/ {\n"
               "        proxy_pass http://%s$%s_uri;\n"
               "        proxy_http_version 1.1;\n"
               "        proxy_set_header Connection \"\";\n"
               "        proxy_set_header Host $host;\n"
               "        proxy_set_header X-Forwarded-For $remote_addr;\n"
               "        proxy_set_header X-Forwarded-Proto $scheme;\n"
               "        proxy_set_header X-Forwarded-Host $http_host;\n"
               "        proxy_next_upstream off;\n"
               "        proxy_ignore_client_abort off;\n"
               "        proxy_buffering off;\n"
               "        proxy_request_buffering off;\n"
               "        proxy_buffer_size 16k;\n"
               "        proxy_buffers 4 16k;\n"
               "        gzip off;\n"
               "        client_max_body_size 0;\n"
               "        proxy_read_timeout %s;\n"
               "    }\n",
               base_url_path(u->url), u->name, u->name, u->read_timeout);
}

/* A link is not resolved, because certbot moves it at each renewal. */
static struct disk_path file_of(const char *given, const char *host, const char *certbot_name)
{
    char cwd[PATH_MAX];
    if (!given)
        return disk_format("/etc/letsencrypt/live/%s/%s", host, certbot_name);
    if (given[0] != '/' && getcwd(cwd, sizeof cwd))
        return disk_path(cwd, given);
    return disk_format("%s", given);
}

static void begin_server(FILE *f, const struct expose *e, const char *url)
{
    struct base_url parsed;
    (void)base_url_parse(&parsed, url);
    const char *host = parsed.host;
    disk_print(f,
               "\nserver {\n"
               "    listen %s%u ssl http2;\n"
               "    server_name %s;\n"
               "    ssl_certificate \"%s\";\n"
               "    ssl_certificate_key \"%s\";\n"
               "    ssl_protocols TLSv1.2 TLSv1.3;\n"
               "    ssl_ciphers ECDHE+AESGCM;\n"
               "    ssl_conf_command Ciphersuites TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384;\n"
               "    ssl_ecdh_curve prime256v1:secp384r1;\n",
               strchr(host, ':') ? "[::]:" : "", parsed.port, host,
               file_of(args_text(e->a, "cert"), host, "fullchain.pem").text,
               file_of(args_text(e->a, "key"), host, "privkey.pem").text);
}

int expose_write_nginx(const struct expose *e)
{
    const struct upstream api = {"holdfast_api", e->api_url.text, "25h", e->api_port};
    const struct upstream web = {"holdfast_web", e->url.text, "10m", e->web_port};
    struct disk_text text;
    FILE *f = disk_text_open(&text);
    disk_print(f, "# Written by 'holdfastctl expose'. Copy it to /etc/nginx/conf.d/holdfast.conf.\n"
                  "# If nginx has a server of that name already, move the locations into it.\n");
    print_upstream(f, e, &api);
    print_upstream(f, e, &web);
    begin_server(f, e, api.url);
    print_location(f, &api);
    if (strcmp(origin_of(api.url).text, origin_of(web.url).text) != 0) {
        disk_print(f, "}\n");
        begin_server(f, e, web.url);
    }
    print_location(f, &web);
    disk_print(f, "}\n");
    const int rv = disk_write(e->c, e->place.dir, EXPOSE_NGINX_FILE, disk_text_close(&text), 0644);
    free(text.p);
    return rv;
}
