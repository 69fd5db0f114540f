/* SPDX-License-Identifier: Apache-2.0
 * Texts for training and measuring: see samples.h.
 */
#include "tests/scan/samples.h"

#include "proto/base/check.h"

#include <stdio.h>

char *samples_run(const char *command)
{
    char *text = NULL;
    size_t capacity = 0;
    FILE *pipe = popen(command, "r");
    CHECK(pipe);
    const ssize_t size = getdelim(&text, &capacity, '\0', pipe);
    if (pclose(pipe) == 0 && size > 0)
        return text;
    free(text);
    return NULL;
}

static bool rows_of(const char *command, void (*each)(yyjson_val *row))
{
    char *rest;
    char *text = samples_run(command);
    if (!text)
        return false;
    for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
        yyjson_doc *row = yyjson_read(line, strlen(line), 0);
        CHECK(row);
        each(yyjson_doc_get_root(row));
        yyjson_doc_free(row);
    }
    free(text);
    return true;
}

bool samples_rows(const char *name, void (*each)(yyjson_val *row))
{
    char command[200];
    snprintf(command, sizeof command,
             "gzip -dc \"${HOLDFAST_SHARED:-../shared}/data/guardrails/%s.jsonl.gz\"", name);
    return rows_of(command, each);
}

bool samples_own_rows(const char *name, void (*each)(yyjson_val *row))
{
    char command[200];
    snprintf(command, sizeof command, "cat tests/samples/guardrails/%s.jsonl", name);
    return rows_of(command, each);
}
