/* SPDX-License-Identifier: Apache-2.0
 * Keeps Claude Code on the run's key. The `env` of its settings files overrides its environment,
 * unless MANAGED_BY_HOST is set. But then it also ignores the models, headers, proxies and CAs of
 * those files. So that variable is set only if a file would bypass the budget, and the models and
 * headers are passed on.
 *
 * apiKeyHelper and ANTHROPIC_API_KEY bypass nothing: Claude Code sends them in x-api-key, and the
 * edge prefers the run's key in Authorization.
 *
 * Any command may start Claude Code, so this applies to all. edge/serve/holdfast.sh does the same.
 */
#include "tools/run/run.h"

#include <errno.h>
#include <fnmatch.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define MANAGED_BY_HOST "CLAUDE_CODE_PROVIDER_MANAGED_BY_HOST"
#define HEADERS "ANTHROPIC_CUSTOM_HEADERS"
#define MANAGED_FOLDER "/etc/claude-code"

/* Each of these sends the calls to a cloud, with that cloud's credentials. */
static const char *const clouds[] = {"CLAUDE_CODE_USE_BEDROCK",
                                     "CLAUDE_CODE_USE_VERTEX",
                                     "CLAUDE_CODE_USE_FOUNDRY",
                                     "CLAUDE_CODE_USE_MANTLE",
                                     "CLAUDE_CODE_USE_ANTHROPIC_AWS",
                                     "CLAUDE_CODE_USE_ANTHROPIC_GOOGLE_CLOUD",
                                     NULL};

/* ---- the settings; the root of `env` is an object with their variables ---- */

/* Frees `settings`, which may be NULL. */
static void add_settings(yyjson_mut_doc *env, yyjson_doc *settings)
{
    yyjson_obj_iter variables = yyjson_obj_iter_with(yyjson_doc_ptr_get(settings, "/env"));
    for (yyjson_val *name; (name = yyjson_obj_iter_next(&variables)) != NULL;)
        yyjson_mut_obj_put(env->root, yyjson_val_mut_copy(env, name),
                           yyjson_val_mut_copy(env, yyjson_obj_iter_get_val(name)));
    yyjson_doc_free(settings);
}

static void add_file(yyjson_mut_doc *env, const char *path)
{
    char *text = run_settings_read(path);
    if (text != NULL)
        add_settings(env, yyjson_read(text, strlen(text), 0));
    free(text);
}

static void add_file_in(yyjson_mut_doc *env, const char *folder, const char *name)
{
    char path[PATH_MAX];
    if (folder != NULL && snprintf(path, sizeof path, "%s/%s", folder, name) < PATH_MAX)
        add_file(env, path);
}

static void add_users_file(yyjson_mut_doc *env)
{
    const char *folder = run_variable("CLAUDE_CONFIG_DIR");
    if (folder != NULL)
        add_file_in(env, folder, "settings.json");
    else
        add_file_in(env, run_variable("HOME"), ".claude/settings.json");
}

/* Local settings stand in the working folder, or at the top of its repository. */
static void add_local_files(yyjson_mut_doc *env)
{
    static const char name[] = ".claude/settings.local.json";
    char folder[PATH_MAX], git[sizeof folder + sizeof "/.git"];
    add_file(env, name);
    if (getcwd(folder, sizeof folder) == NULL)
        return;
    for (char *slash; (slash = strrchr(folder, '/')) != NULL; *slash = '\0') {
        (void)snprintf(git, sizeof git, "%s/.git", folder);
        if (access(git, F_OK) == 0) {
            add_file_in(env, folder, name);
            return;
        }
    }
}

static void add_managed_files(yyjson_mut_doc *env)
{
    glob_t files = {0};
    add_file(env, MANAGED_FOLDER "/managed-settings.json");
    (void)glob(MANAGED_FOLDER "/managed-settings.d/*.json", 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++)
        add_file(env, files.gl_pathv[i]);
    globfree(&files);
}

static bool uses_source(const struct run *r, const char *source)
{
    const char *sources = run_command_option(r, "--setting-sources");
    return sources == NULL || strstr(sources, source) != NULL;
}

/* A later source overrides an earlier one. */
static void add_sources(yyjson_mut_doc *env, const struct run *r)
{
    const char *given = run_command_option(r, "--settings");
    if (uses_source(r, "user"))
        add_users_file(env);
    if (uses_source(r, "project"))
        add_file(env, ".claude/settings.json");
    if (uses_source(r, "local"))
        add_local_files(env);
    if (given != NULL && given[0] == '{')
        add_settings(env, yyjson_read(given, strlen(given), 0));
    else if (given != NULL)
        add_file(env, given);
    add_managed_files(env);
}

/* ---- what follows from them ---- */

static bool has_authorization(const char *headers)
{
    return headers != NULL && (strcasestr(headers, "authorization:") == headers ||
                               strcasestr(headers, "\nauthorization:") != NULL);
}

static bool is_on(yyjson_mut_val *value)
{
    const char *text = yyjson_mut_get_str(value);
    if (text == NULL)
        return yyjson_mut_is_true(value) || yyjson_mut_get_uint(value) != 0;
    return text[0] != '\0' && strcmp(text, "0") != 0 && strcmp(text, "false") != 0;
}

static bool is_address_of(const struct run *r, const char *url)
{
    const size_t n = strlen(r->url);
    return strncmp(url, r->url, n) == 0 && (url[n] == '\0' || strcmp(url + n, "/") == 0);
}

static bool would_bypass(const struct run *r, yyjson_mut_val *variables)
{
    const char *url = yyjson_mut_get_str(yyjson_mut_obj_get(variables, "ANTHROPIC_BASE_URL"));
    for (const char *const *cloud = clouds; *cloud != NULL; cloud++)
        if (is_on(yyjson_mut_obj_get(variables, *cloud)))
            return true;
    /* If no edge has answered us, the settings may have the only address that works. */
    if (url != NULL && r->edge_answers && !is_address_of(r, url))
        return true;
    return yyjson_mut_obj_get(variables, "ANTHROPIC_AUTH_TOKEN") != NULL ||
           has_authorization(yyjson_mut_get_str(yyjson_mut_obj_get(variables, HEADERS)));
}

static bool is_passed_on(const char *name, const char *value)
{
    if (strcmp(name, HEADERS) == 0)
        return !has_authorization(value);
    return fnmatch("ANTHROPIC_*MODEL", name, 0) == 0 ||
           strcmp(name, "CLAUDE_CODE_SUBAGENT_MODEL") == 0;
}

static int override_settings(yyjson_mut_val *variables)
{
    yyjson_mut_obj_iter each = yyjson_mut_obj_iter_with(variables);
    for (yyjson_mut_val *key; (key = yyjson_mut_obj_iter_next(&each)) != NULL;) {
        const char *name = yyjson_mut_get_str(key);
        const char *value = yyjson_mut_get_str(yyjson_mut_obj_iter_get_val(key));
        if (value != NULL && is_passed_on(name, value) && setenv(name, value, 1) != 0)
            return errno;
    }
    return setenv(MANAGED_BY_HOST, "1", 1) == 0 ? 0 : errno;
}

int run_claude_code_prepare(const struct run *r)
{
    for (const char *const *cloud = clouds; *cloud != NULL; cloud++)
        (void)unsetenv(*cloud);
    /* Background sessions belong to a server that outlives the run. */
    if (setenv("CLAUDE_CODE_DISABLE_AGENT_VIEW", "1", 1) != 0)
        return errno;
    yyjson_mut_doc *env = yyjson_mut_doc_new(NULL);
    if (env == NULL)
        return ENOMEM;
    yyjson_mut_doc_set_root(env, yyjson_mut_obj(env));
    add_sources(env, r);
    const int error = would_bypass(r, env->root) ? override_settings(env->root) : 0;
    yyjson_mut_doc_free(env);
    return error;
}
