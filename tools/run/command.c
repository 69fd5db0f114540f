/* SPDX-License-Identifier: Apache-2.0
 * Reads what the command will be given: its variables, its words and its settings files.
 */
#include "tools/run/run.h"

#include "proto/base/typed.h"

#include <stdlib.h>
#include <sys/stat.h>

enum { SETTINGS_MAX = 16 << 20 };

const char *run_variable(const char *name)
{
    const char *value = getenv(name);
    if (value == NULL || value[0] == '\0')
        return NULL;
    return value;
}

const char *run_command_name(const struct run *r)
{
    const char *slash = strrchr(r->command[0], '/');
    return slash != NULL ? slash + 1 : r->command[0];
}

const char *run_command_option(const struct run *r, const char *option)
{
    const size_t n = strlen(option);
    for (char *const *word = r->command + 1; *word != NULL; word++) {
        if (strcmp(*word, option) == 0)
            return word[1];
        if (strncmp(*word, option, n) == 0 && (*word)[n] == '=')
            return *word + n + 1;
    }
    return NULL;
}

char *run_settings_read(const char *path)
{
    char why[BASE_TYPED_WHY];
    struct stat file;
    if (stat(path, &file) != 0 || !S_ISREG(file.st_mode)) /* A pipe can be read only once. */
        return NULL;
    return base_typed_read_loose(path, SETTINGS_MAX, NULL, why);
}
