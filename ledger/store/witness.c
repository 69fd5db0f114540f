/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/witness.h"

#include "ledger/store/files.h"
#include "proto/text/text.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { TEXT_MAX = WITNESS_ROWS * 3 * 21 + 2 };
#define NUMBER_MAX (UINT64_MAX >> 2) /* as in messages */

static const char memory[] = "WITNESS", mark[] = "GONE_BACK";

static bool get_number(char **at, uint64_t *out)
{
    const char *from = *at;
    *out = strtoull(from, at, 10);
    return *at != from && *out <= NUMBER_MAX;
}

void witness_read(const char *dir, struct witness *out)
{
    char line[TEXT_MAX], *at = line;
    struct witness_row r;
    *out = (struct witness){0};
    if (files_read_line(dir, memory, line, sizeof line) != 0)
        return;
    while (out->n < WITNESS_ROWS && get_number(&at, &r.id) && get_number(&at, &r.term) &&
           get_number(&at, &r.held))
        out->row[out->n++] = r;
}

int witness_write(const char *dir, const struct witness *w, struct store_why *why)
{
    char text[TEXT_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    for (unsigned i = 0; i < w->n; i++) {
        const uint64_t numbers[] = {w->row[i].id, w->row[i].term, w->row[i].held};
        for (unsigned k = 0; k < 3; k++) {
            proto_text_put(&t, i + k > 0 ? " " : "");
            proto_text_uint(&t, numbers[k]);
        }
    }
    proto_text_put(&t, "\n");
    return files_write_text(dir, memory, text, why);
}

bool gone_back_read(const char *dir)
{
    char path[PATH_MAX];
    return access(files_path(dir, mark, path), F_OK) == 0;
}

int gone_back_write(const char *dir, bool gone_back, struct store_why *why)
{
    char path[PATH_MAX];
    if (gone_back)
        return files_write_text(dir, mark,
                                "This directory is an old copy. The node does not vote until it "
                                "has caught up. Then it deletes this file.\n",
                                why);
    if (unlink(files_path(dir, mark, path)) != 0)
        return errno == ENOENT ? 0
                               : store_why_set(why, -errno, "delete %s: %s", path, strerror(errno));
    return files_sync_dir(dir, why);
}
