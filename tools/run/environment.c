/* SPDX-License-Identifier: Apache-2.0
 * The command's environment has the run's key, and lacks the credentials that could bypass its
 * budget. It is set after the fork, so holdfast-run itself keeps those credentials.
 */
#include "tools/run/run.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

const char *const run_ca_variables[] = {"SSL_CERT_FILE", "NODE_EXTRA_CA_CERTS", "CURL_CA_BUNDLE",
                                        "REQUESTS_CA_BUNDLE", NULL};

static void remove_variables_with(const char *secret)
{
    char **kept = environ;
    for (char **entry = environ; *entry != NULL; entry++)
        if (strstr(*entry, secret) == NULL)
            *kept++ = *entry;
    *kept = NULL;
}

static void remove_credentials(const struct run *r)
{
    static const char *const names[] = {"ANTHROPIC_API_KEY", "GOOGLE_API_KEY", "HOLDFAST_TOKEN"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        (void)unsetenv(names[i]);
    if (r->as_child)
        remove_variables_with(r->parent_key);
}

/* The user's own files are replaced only if they lack the CA. */
static int name_ca_bundle(const struct run *r)
{
    if (r->ca_bundle[0] == '\0')
        return 0;
    for (const char *const *name = run_ca_variables; *name != NULL; name++)
        if (setenv(*name, r->ca_bundle, r->has_own_ca) != 0)
            return errno;
    return 0;
}

int run_set_environment(const void *run)
{
    const struct run *r = run;
    char v1[sizeof r->url + sizeof "/v1"];
    (void)snprintf(v1, sizeof v1, "%s/v1", r->url);
    const struct {
        const char *name, *value;
    } variables[] = {
        {RUN_MARK, r->name},
        {"HOLDFAST_URL", r->url},
        {"HOLDFAST_API_KEY", r->key},
        {"OPENAI_BASE_URL", v1},
        {"OPENAI_API_KEY", r->key},
        {"ANTHROPIC_BASE_URL", r->url},
        {"ANTHROPIC_AUTH_TOKEN", r->key},
        {"GOOGLE_GEMINI_BASE_URL", r->url},
        {"GEMINI_API_KEY", r->key},
    };
    remove_credentials(r);
    for (size_t i = 0; i < sizeof variables / sizeof *variables; i++)
        if (setenv(variables[i].name, variables[i].value, 1) != 0)
            return errno;
    int error = run_claude_code_prepare(r);
    if (error == 0)
        error = run_codex_prepare();
    if (error == 0)
        error = name_ca_bundle(r);
    return error;
}
