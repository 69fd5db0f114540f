/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/passed.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define SEPARATORS " \t,"

static const char KEY[] = "pass_headers";

static const struct {
    const char *patterns, *why;
} forbidden[] = {
    {"*authoriz* *authentic* *auth *auth-* *api-key* *apikey* *access-key* *subscription-key "
     "*virtual-key *litellm-key *token *jwt* *secret* *password* *credential* *cookie* *signature*",
     "it can carry a credential"},
    {"openai-organization openai-project anthropic-workspace* anthropic-user-profile* "
     "x-goog-user-project *idempotency-key",
     "it concerns the provider's account, which all organisations share"},
    {"host content-* transfer-encoding accept-encoding connection keep-alive proxy-* te trailer "
     "expect upgrade range x-http-method* x-method-override x-amz-* anthropic-beta",
     "the edge controls it"},
};

/* Returns why the header must not pass, or NULL. Some servers read '_' and '.' as '-'. */
static const char *fault_of(const char *name)
{
    char plain[EDGE_PASSED_NAME_MAX + 1] = "";
    for (size_t i = 0; name[i] != '\0'; i++) {
        plain[i] = name[i];
        if (strchr("-_.", name[i]) != NULL)
            plain[i] = '-';
        else if (!isalnum((unsigned char)name[i]))
            return "it is not the name of a header";
    }
    for (size_t i = 0; i < sizeof forbidden / sizeof *forbidden; i++)
        if (edge_kind_matches(forbidden[i].patterns, plain))
            return forbidden[i].why;
    return NULL;
}

static const char *add(struct edge_passed *p, const char *name, size_t length)
{
    char *copy = p->names[p->n++];
    (void)snprintf(copy, sizeof *p->names, "%.*s", (int)length, name);
    return copy;
}

int edge_passed_read(struct edge_passed *p, const struct edge_provider_kind *kind, const char *list,
                     struct base_conf *conf, const char *section, char error[BASE_CONF_ERROR])
{
    while (list != NULL) {
        list += strspn(list, SEPARATORS);
        const size_t length = strcspn(list, SEPARATORS);
        if (length == 0)
            break;
        if (p->n == EDGE_PASSED_MAX || length > EDGE_PASSED_NAME_MAX)
            return base_conf_fail(conf, section, KEY, error,
                                  "expected at most %d names of at most %d bytes", EDGE_PASSED_MAX,
                                  EDGE_PASSED_NAME_MAX);
        const char *name = add(p, list, length);
        const char *fault = fault_of(name);
        if (fault != NULL)
            return base_conf_fail(conf, section, KEY, error, "'%s' cannot pass: %s", name, fault);
        list += length;
    }
    if (kind->cache_header != NULL)
        (void)add(p, kind->cache_header, strlen(kind->cache_header));
    return 0;
}
