/* SPDX-License-Identifier: Apache-2.0
 * Runs holdfast-ledger as the service's user, for the steps that seed, back up or restore a node,
 * or inspect or migrate a backup.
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

static yyjson_mut_val *read_answer(struct ctl *c, int fd)
{
    char text[32 * 1024 + 2 * PROTO_PROVIDERS_SEALED_MAX];
    const ssize_t n = pread(fd, text, sizeof text, 0);
    if (n <= 0)
        return NULL;
    yyjson_doc *doc = yyjson_read(text, (size_t)n, 0);
    yyjson_mut_val *answer = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return answer;
}

int setup_inspect_backup(struct setup *s, const char *backup, yyjson_mut_val **facts)
{
    const struct disk_path path = disk_path(s->place.bin, "holdfast-ledger");
    const char *argv[] = {path.text, "inspect", "--json", "--from", backup, NULL};
    const int out = child_capture();
    if (out < 0)
        return disk_fail(s->c, "run", path.text);
    const int status =
        child_attend(&(struct child){argv, owner_of(&s->place), .out = out, .err = STDERR_FILENO});
    *facts = read_answer(s->c, out);
    (void)close(out);
    if (status == 0 && *facts)
        return CTL_OK;
    const char *cause = setup_text(yyjson_mut_obj_get(*facts, "error"), "message");
    if (cause[0] == '\0')
        cause = "'holdfast-ledger inspect' has failed";
    return ctl_fail(s->c, CTL_USAGE, "failed", "%s", cause);
}

int setup_migrate(struct setup *s)
{
    if (SETUP_RUN_LEDGER(s, "node.conf", "migrate") == CTL_OK)
        return CTL_OK;
    return ctl_fail(
        s->c, CTL_USAGE, "failed",
        "the backup is restored, but not migrated: see docs/operate/migrate.md. Fix the cause, and "
        "run this as the node's user: holdfast-ledger migrate --config %s\n"
        "Then repeat 'setup' without --restore",
        place_quoted(disk_path(s->place.dir, "node.conf").text).text);
}
