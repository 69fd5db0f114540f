/* SPDX-License-Identifier: Apache-2.0
 * Finds the API's address and CA, and checks them. The check sends no key, because the server may
 * turn out to be somebody else's.
 */
#include "tools/run/run.h"

#include "proto/base/url.h"
#include "proto/text/str.h"

#include <err.h>
#include <stdio.h>

enum source { GIVEN, INSTALLATION, DEFAULT };

struct check {
    struct run *run;
    enum source source;
    bool asked_installation;
    yyjson_doc *installation; /* What `holdfastctl expose --show` says; NULL: nothing. */
    struct run_response response;
};

static void remove_suffix(char *text, const char *suffix)
{
    const size_t n = strlen(text), length = strlen(suffix);
    if (n >= length && strcmp(text + n - length, suffix) == 0)
        text[n - length] = '\0';
}

bool run_address_set(struct run *r, const char *text)
{
    const struct proto_str url = proto_str_of(text);
    if (!base_url_is_http(text))
        return false;
    if (url.n >= sizeof r->url)
        return false;
    memcpy(r->url, text, url.n + 1);
    remove_suffix(r->url, "/");
    remove_suffix(r->url, "/v1");
    return true;
}

/* Returns "" if this machine has no installation that tells the value. */
static const char *ask_installation(struct check *c, const char *pointer)
{
    static const char *const words[] = {"expose", "--show", NULL}, *const no_options[] = {NULL};
    if (!c->asked_installation && run_ctl_access(c->run) == RUN_ACCESS_LOCAL)
        (void)run_ctl(c->run, words, no_options, &c->installation);
    c->asked_installation = true;
    return run_json_text(c->installation, pointer);
}

static enum source find_address(struct check *c)
{
    if (c->run->url[0] != '\0')
        return GIVEN;
    if (run_address_set(c->run, ask_installation(c, "/local_api_url")))
        return INSTALLATION;
    (void)run_address_set(c->run, RUN_DEFAULT_URL);
    return DEFAULT;
}

/* A reverse proxy may pass on only the paths under /v1, so this does not ask for /healthz. */
static enum request_outcome probe(struct check *c)
{
    yyjson_doc_free(c->response.body);
    c->response = run_send(c->run, &(struct run_request){.method = "GET", .path = "/v1/key"});
    return c->response.outcome;
}

/* Tries the system's CAs, then the user's, then the stored ones or the installation's. */
static bool probe_with_cas(struct check *c)
{
    if (probe(c) != REQUEST_UNTRUSTED)
        return true;
    if (!run_ca_bundle_write(c->run, ""))
        return false;
    if (probe(c) != REQUEST_UNTRUSTED)
        return true;
    const char *own = c->run->stored_ca;
    if (own == NULL)
        own = ask_installation(c, "/ca");
    if (own[0] == '\0')
        return true;
    if (!run_ca_bundle_write(c->run, own))
        return false;
    (void)probe(c);
    return true;
}

/* An edge asks for one of its own keys. */
static bool is_edge(const struct run_response *response)
{
    return response->status == 401 && strstr(response->why, "sk-hf-") != NULL;
}

static void print_cause(const struct check *c)
{
    static const char *const advice[] = {
        [GIVEN] = "Check --url or $HOLDFAST_URL",
        [INSTALLATION] = "See 'holdfastctl status'",
        [DEFAULT] = "Give the API's address in $HOLDFAST_URL",
    };
    const struct run_response *response = &c->response;
    const char *url = c->run->url;
    switch (response->outcome) {
    case REQUEST_ANSWERED:
        warnx("%s is not Holdfast's API: /v1/key has the status %ld. %s", url, response->status,
              advice[c->source]);
        break;
    case REQUEST_NO_SERVER:
        warnx("cannot connect to %s. %s", url, advice[c->source]);
        break;
    case REQUEST_UNTRUSTED:
        warnx("the certificate of %s is not accepted (%s). For a private CA, name its file in "
              "$SSL_CERT_FILE",
              url, response->why);
        break;
    default:
        warnx("no answer from %s: %s", url, response->why);
        break;
    }
}

/* An admin's key is made without the API. The command may reach an address that we cannot: from a
 * container, with its own CAs, or through a proxy that wants other credentials. And if nobody
 * has named an address, the command may have one in its own settings. */
static bool may_work_for_command(const struct check *c)
{
    if (c->run->as_child || c->source == INSTALLATION)
        return false;
    if (c->source == DEFAULT)
        return c->response.outcome == REQUEST_NO_SERVER;
    if (c->response.outcome == REQUEST_ANSWERED)
        return c->response.status == 401 || c->response.status == 403;
    return c->response.outcome != REQUEST_NO_SERVER;
}

bool run_address_check(struct run *r)
{
    struct check c = {.run = r};
    c.source = find_address(&c);
    bool ok = probe_with_cas(&c);
    r->edge_answers = is_edge(&c.response);
    if (ok && !r->edge_answers) {
        print_cause(&c);
        run_ca_bundle_remove(r);
        ok = may_work_for_command(&c);
    }
    yyjson_doc_free(c.response.body);
    yyjson_doc_free(c.installation);
    return ok;
}
