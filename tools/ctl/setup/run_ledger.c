/* SPDX-License-Identifier: Apache-2.0
 * Runs holdfast-ledger as the service's user, for the steps that seed, back up or restore a node.
 */
#include "proto/base/check.h"
#include "tools/ctl/host/owner.h"
#include "tools/ctl/setup/setup.h"

#include <sys/wait.h>
#include <unistd.h>

int setup_run_ledger(struct setup *s, const char *conf, const char *const *words)
{
    enum { WORDS_MAX = 8 };
    const struct disk_path path = disk_path(s->place.bin, "holdfast-ledger");
    const struct disk_path file = disk_path(s->place.dir, conf);
    const char *verb = *words++;
    const char *argv[WORDS_MAX + 1] = {path.text, verb, "--config", file.text};
    for (size_t n = 4; *words; n++) {
        CHECK(n < WORDS_MAX);
        argv[n] = *words++;
    }
    const pid_t pid = child_start(
        &(struct child){argv, owner_of(&s->place), .out = STDERR_FILENO, .err = STDERR_FILENO});
    int waited = 0;
    if (pid > 0 && waitpid(pid, &waited, 0) == pid && child_status(waited) == 0)
        return CTL_OK;
    return ctl_fail(s->c, CTL_USAGE, "failed", "'holdfast-ledger %s' has failed", verb);
}
