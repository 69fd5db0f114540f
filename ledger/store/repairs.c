/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/repairs.h"

#include "ledger/store/files.h"
#include "proto/text/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REPAIRED_FILE "REPAIRED"
#define GAP_FILE "GAP"

enum { NUMBERS_MAX = 2 * RISK_REPAIRS_MAX, LINE_BYTES = 21 * NUMBERS_MAX + 2 };

/* Numbers that the file lacks are 0. Returns whether it exists. */
static bool read_numbers(const char *data, const char *name, uint64_t out[NUMBERS_MAX])
{
    char path[PATH_MAX], line[LINE_BYTES] = "", *rest = line;
    const int fd = open(files_path(data, name, path), O_RDONLY | O_CLOEXEC);
    if (fd >= 0) {
        (void)fcntl(fd, F_SETFL, O_NOATIME);
        if (read(fd, line, sizeof line - 1) < 0)
            line[0] = '\0';
        (void)close(fd);
    }
    for (unsigned i = 0; i < NUMBERS_MAX; i++)
        out[i] = strtoull(rest, &rest, 10);
    return fd >= 0 || access(path, F_OK) == 0;
}

static int write_numbers(const char *data, const char *name, const uint64_t *numbers, unsigned n,
                         struct store_why *why)
{
    char line[LINE_BYTES];
    struct proto_text t = proto_text_over(line, sizeof line);
    for (unsigned i = 0; i < n; i++) {
        if (i > 0)
            proto_text_put(&t, " ");
        proto_text_uint(&t, numbers[i]);
    }
    proto_text_put(&t, "\n");
    return files_write_text(data, name, line, why);
}

/* ---- repairs ---- */

void repairs_read(const char *data, int64_t since_us, struct risk_repair out[RISK_REPAIRS_MAX])
{
    uint64_t numbers[NUMBERS_MAX];
    (void)read_numbers(data, REPAIRED_FILE, numbers);
    for (size_t i = 0; i < RISK_REPAIRS_MAX; i++) {
        out[i] = (struct risk_repair){(int64_t)numbers[2 * i], numbers[2 * i + 1] != 0};
        if (out[i].time_us <= since_us)
            out[i] = (struct risk_repair){0};
    }
}

int repairs_note(const char *data, struct risk_repair repair, struct store_why *why)
{
    uint64_t numbers[2 + NUMBERS_MAX] = {(uint64_t)repair.time_us, repair.of_log};
    (void)read_numbers(data, REPAIRED_FILE, numbers + 2);
    return write_numbers(data, REPAIRED_FILE, numbers, NUMBERS_MAX, why);
}

/* ---- the gap ---- */

struct log_gap log_gap_read(const char *data)
{
    uint64_t numbers[NUMBERS_MAX];
    if (read_numbers(data, GAP_FILE, numbers) && numbers[0] == 0)
        numbers[0] = 1; /* A damaged record must not hide the gap. */
    return (struct log_gap){numbers[0], (int64_t)numbers[1]};
}

int log_gap_note(const char *data, struct log_gap gap, struct store_why *why)
{
    const struct log_gap earlier = log_gap_read(data);
    if (earlier.first != 0 && earlier.first < gap.first)
        gap.first = earlier.first;
    return write_numbers(data, GAP_FILE, (uint64_t[]){gap.first, (uint64_t)gap.time_us}, 2, why);
}

int log_gap_forget(const char *data, struct store_why *why)
{
    char path[PATH_MAX];
    if (unlink(files_path(data, GAP_FILE, path)) != 0 && errno != ENOENT)
        return store_why_set(why, -errno, "delete %s: %s", path, strerror(errno));
    return files_sync_dir(data, why);
}
