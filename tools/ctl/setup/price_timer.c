/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/price_timer.h"

#include "proto/base/clock.h"
#include "tools/ctl/host/child.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { PERIOD_S = 7 * 86400, RETRY_MS = 3600000 };

int price_timer_enable(struct ctl *c, const struct place *p)
{
    if (disk_has(p->dir, PRICE_TIMER_FILE))
        return CTL_OK;
    return disk_write(c, p->dir, PRICE_TIMER_FILE, "0\n", 0600);
}

/* Never creates the file, because the operator deletes the file to turn the timer off. */
static int open_file(const struct place *p, int flags)
{
    return open(disk_path(p->dir, PRICE_TIMER_FILE).text,
                flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
}

/* A damaged file, or a time from a clock that was ahead, must not stop the updates. */
static bool is_due(const struct place *p)
{
    char text[32] = "";
    const int fd = open_file(p, O_RDONLY);
    if (fd < 0)
        return false;
    const ssize_t n = read(fd, text, sizeof text - 1);
    (void)close(fd);
    const int64_t last_s = strtoll(text, NULL, 10), now_s = base_wall_us() / 1000000;
    return n <= 0 || last_s <= now_s - PERIOD_S || last_s > now_s;
}

void price_timer_offer(struct price_timer *t, const struct place *p)
{
    if (t->pid > 0 || base_mono_ms() < t->next_ms || !is_due(p))
        return;
    const struct disk_path program = disk_path(p->bin, "holdfastctl");
    const char *argv[] = {program.text, "price", "update", "--yes", "--config", p->dir, NULL};
    t->next_ms = base_mono_ms() + RETRY_MS;
    t->pid = child_start(&(struct child){.argv = argv, .out = STDERR_FILENO, .err = STDERR_FILENO});
    if (t->pid < 0)
        price_timer_ended(t, p, CHILD_CANNOT_RUN);
}

static void note_success(const struct place *p)
{
    const int fd = open_file(p, O_WRONLY | O_TRUNC);
    if (fd < 0 && errno == ENOENT)
        return;
    if (fd < 0 || dprintf(fd, "%" PRId64 "\n", base_wall_us() / 1000000) < 0)
        (void)fprintf(stderr, "holdfastctl: warning: cannot write %s/" PRICE_TIMER_FILE ": %s\n",
                      p->dir, strerror(errno));
    if (fd >= 0)
        (void)close(fd);
}

void price_timer_ended(struct price_timer *t, const struct place *p, int status)
{
    t->pid = 0;
    if (status != 0) {
        (void)fputs("holdfastctl: the weekly price update failed; next try in an hour\n", stderr);
        return;
    }
    note_success(p);
    (void)fputs("holdfastctl: the weekly price update is done\n", stderr);
}
