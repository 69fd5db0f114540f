/* SPDX-License-Identifier: Apache-2.0
 * Keeps Codex on the run's key. On a terminal, Codex hands its work to a background server, which
 * keeps the environment of its first start. edge/serve/holdfast.sh does the same as this file.
 */
#include "tools/run/run.h"

#include <err.h>
#include <errno.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

/* A line of a provider that takes the run's key, and a line of .env that replaces that key. */
#define TAKES_KEY "^[^#]*(HOLDFAST_API_KEY|OPENAI_API_KEY|holdfast\\.sh)"
#define SETS_KEY "^ *(export +)?HOLDFAST_API_KEY *="
/* The subcommands that use or start the background server in spite of our variable. */
#define USES_SERVER "^(queue|remote-control|daemon)$"

static bool matches(const char *text, const char *pattern)
{
    regex_t compiled;
    if (text == NULL || regcomp(&compiled, pattern, REG_EXTENDED | REG_NEWLINE | REG_NOSUB) != 0)
        return false;
    const bool found = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return found;
}

static bool word_matches(const struct run *r, const char *pattern)
{
    for (char *const *word = r->command + 1; *word != NULL; word++)
        if (matches(*word, pattern))
            return true;
    return false;
}

static bool file_matches(const char *name, const char *pattern)
{
    char path[PATH_MAX] = "";
    const char *folder = run_variable("CODEX_HOME"), *home = run_variable("HOME");
    if (folder != NULL)
        (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    else if (home != NULL)
        (void)snprintf(path, sizeof path, "%s/.codex/%s", home, name);
    char *text = run_settings_read(path);
    const bool found = matches(text, pattern);
    free(text);
    return found;
}

bool run_codex_check(const struct run *r)
{
    if (strcmp(run_command_name(r), "codex") != 0)
        return true;
    if (run_command_option(r, "--remote") != NULL) {
        warnx("with --remote, Codex's server calls with its own key, and bypasses the budget");
        return false;
    }
    if (word_matches(r, USES_SERVER))
        warnx("Codex's background server keeps its first key, so this may bypass the budget, or "
              "leave a revoked key there");
    if (file_matches(".env", SETS_KEY))
        warnx("Codex's .env sets HOLDFAST_API_KEY, so this may bypass the budget");
    if (!word_matches(r, TAKES_KEY) && !file_matches("config.toml", TAKES_KEY))
        warnx("Codex may bypass the budget: it needs a provider with env_key = "
              "\"HOLDFAST_API_KEY\". See docs/guides/agents.md");
    return true;
}

/* If this variable exists, Codex neither uses nor starts the server. An empty value changes nothing
 * else. Unlike --no-daemon, it passes through wrappers, and no version or subcommand refuses it. */
int run_codex_prepare(void)
{
    return setenv("CODEX_EXEC_SERVER_URL", "", 0) == 0 ? 0 : errno;
}
