/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/credentials.h"

#include "proto/base/str.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define HIDDEN "/run/credentials/"
#define MOUNTED "/run/holdfast-credentials/"

char *base_credentials_path(const char *path)
{
    char *second;
    if (!base_starts_with(path, HIDDEN) || access(path, R_OK) == 0 ||
        asprintf(&second, MOUNTED "%s", path + strlen(HIDDEN)) < 0)
        return NULL;
    if (access(second, R_OK) == 0)
        return second;
    free(second);
    return NULL;
}
