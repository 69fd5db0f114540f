/* SPDX-License-Identifier: Apache-2.0
 * The journal of an edge: what the next process reads in it after each way to die, and which files
 * it does not touch.
 */
#include "edge/journal/journal.h"
#include "edge/journal/leftover.h"
#include "edge/journal/record.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

enum { NOTES = 3 };

static char folder[64], dir[80];
static char error[BASE_CONF_ERROR];
static const struct proto_uuid hold = {{1, 2, 3}}, org = {{4, 5, 6}};
static const struct proto_hash token = {{7}}, cred = {{8}};
static const struct proto_settle cost = {
    .source = PROTO_COST_ESTIMATE,
    .class = PROTO_CLASS_flex,
    .factor_ppm = 1100000,
    .option = {"@us", 3},
    .units = {.n = 2, .e = {{PROTO_UNIT_input, 11}, {PROTO_UNIT_reasoning, 12}}}};

static int open_folder(void **state)
{
    (void)state;
    snprintf(folder, sizeof folder, "/tmp/holdfast-journal-XXXXXX");
    if (mkdtemp(folder) == NULL)
        return -1;
    snprintf(dir, sizeof dir, "%s/state", folder);
    return 0;
}

static int close_folder(void **state)
{
    char command[128];
    (void)state;
    snprintf(command, sizeof command, "rm -r %s", folder);
    return system(command);
}

static struct edge_journal *open_journal(void)
{
    struct edge_journal *j;
    assert_int_equal(edge_journal_new(&j, dir, 1, NOTES, error), 0);
    return j;
}

static struct edge_note *note_in(struct edge_journal *j)
{
    return edge_note_new(edge_journal_part(j, 0), &hold, &token, &cred);
}

/* The only journal that no process uses. */
static struct edge_leftover *leftover(void)
{
    struct edge_leftover *l = edge_leftover_find(dir);
    assert_non_null(l);
    assert_null(l->next);
    return l;
}

static enum edge_leftover_kind first_kind(const struct edge_leftover *l)
{
    struct proto_command command;
    struct proto_hash key;
    return edge_leftover_read(l, 0, &command, &key);
}

/* Reads the first record, and deletes the file. */
static enum edge_leftover_kind read_first(struct proto_command *command, struct proto_hash *key)
{
    struct edge_leftover *l = leftover();
    enum edge_leftover_kind kind = edge_leftover_read(l, 0, command, key);
    edge_leftover_delete(l);
    edge_leftover_free(l);
    return kind;
}

/* ---- what is noted ---- */

static void F62_each_state_is_read_as_it_was_noted(void **state)
{
    struct proto_command c;
    struct proto_hash key;
    (void)state;
    struct edge_journal *j = open_journal();
    note_in(j);
    edge_journal_free(j);
    assert_int_equal(read_first(&c, &key), EDGE_LEFTOVER_RELEASE);
    assert_int_equal(c.head.kind, PROTO_CMD_release);
    assert_true(proto_uuid_none(&c.head.org));
    assert_memory_equal(&key, &cred, sizeof key);
    assert_memory_equal(&c.body.release.hold, &hold, sizeof hold);
    assert_memory_equal(&c.body.release.token, &token, sizeof token);

    struct edge_note *n = note_in(j = open_journal());
    edge_note_held(n, &org);
    edge_journal_free(j);
    assert_int_equal(read_first(&c, &key), EDGE_LEFTOVER_RELEASE);
    assert_memory_equal(&c.head.org, &org, sizeof org);
    assert_true(proto_hash_none(&key)); /* it is a secret that is not needed any more */

    n = note_in(j = open_journal());
    edge_note_held(n, &org);
    edge_note_sent(n);
    edge_journal_free(j);
    assert_int_equal(read_first(&c, &key), EDGE_LEFTOVER_UNCONFIRMED);

    n = note_in(j = open_journal());
    edge_note_held(n, &org);
    edge_note_sent(n);
    edge_note_cost(n, &cost);
    edge_journal_free(j);
    assert_int_equal(read_first(&c, &key), EDGE_LEFTOVER_SETTLE);
    assert_int_equal(c.head.kind, PROTO_CMD_settle);
    assert_memory_equal(&c.body.settle.token, &token, sizeof token);
    assert_int_equal(c.body.settle.source, PROTO_COST_ESTIMATE);
    assert_int_equal(c.body.settle.class, PROTO_CLASS_flex);
    assert_int_equal(c.body.settle.units.n, 2);
    assert_int_equal(c.body.settle.units.e[1].unit, PROTO_UNIT_reasoning);
    assert_int_equal(c.body.settle.units.e[1].n, 12);
}

static void F62_a_file_without_notes_is_deleted(void **state)
{
    (void)state;
    struct edge_journal *j = open_journal();
    edge_note_drop(note_in(j));
    edge_journal_free(j);
    assert_null(edge_leftover_find(dir));
    assert_int_equal(rmdir(dir), 0);
}

static void F62_a_full_part_gives_no_note(void **state)
{
    struct edge_note *notes[NOTES];
    (void)state;
    struct edge_journal *j = open_journal();
    for (int i = 0; i < NOTES; i++)
        assert_non_null(notes[i] = note_in(j));
    assert_null(note_in(j));
    edge_note_held(NULL, &org);
    edge_note_sent(NULL);
    edge_note_cost(NULL, &cost);
    edge_note_drop(NULL);
    edge_note_drop(notes[1]);
    assert_ptr_equal(note_in(j), notes[1]);
    for (int i = 0; i < NOTES; i++)
        edge_note_drop(notes[i]);
    edge_journal_free(j);
    assert_null(edge_note_new(NULL, &hold, &token, &cred));
}

static void F62_a_killed_process_leaves_its_notes(void **state)
{
    char ready;
    int pipe_fd[2];
    (void)state;
    assert_int_equal(pipe(pipe_fd), 0);
    pid_t child = fork();
    if (child == 0) {
        struct edge_journal *j;
        if (edge_journal_new(&j, dir, 2, NOTES, error) < 0)
            _exit(1);
        struct edge_note *n = edge_note_new(edge_journal_part(j, 1), &hold, &token, &cred);
        edge_note_held(n, &org);
        edge_note_cost(n, &cost);
        if (write(pipe_fd[1], "x", 1) != 1)
            _exit(1);
        for (;;)
            pause();
    }
    assert_int_equal(read(pipe_fd[0], &ready, 1), 1);
    assert_null(edge_leftover_find(dir)); /* its process runs */
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
    struct edge_leftover *l = leftover();
    struct proto_command c;
    struct proto_hash key;
    assert_int_equal(l->n_records, 2 * NOTES);
    for (uint32_t i = 0; i < l->n_records; i++)
        assert_int_equal(edge_leftover_read(l, i, &c, &key),
                         i == NOTES ? EDGE_LEFTOVER_SETTLE : EDGE_LEFTOVER_NOTHING);
    assert_int_equal(edge_leftover_read(l, NOTES, &c, &key), EDGE_LEFTOVER_SETTLE);
    assert_int_equal(c.body.settle.factor_ppm, cost.factor_ppm);
    assert_true(proto_str_eq(c.body.settle.option, cost.option));
    assert_null(edge_leftover_find(dir)); /* we use it */
    edge_leftover_delete(l);
    edge_leftover_free(l);
    close(pipe_fd[0]);
    close(pipe_fd[1]);
}

/* ---- files that are not whole, or not ours ---- */

static void F62_a_torn_record_is_left_alone(void **state)
{
    (void)state;
    struct edge_journal *j = open_journal();
    struct edge_note *n = note_in(j), *m = note_in(j);
    edge_note_held(n, &org);
    edge_note_held(m, &org);
    edge_note_cost(m, &cost);
    edge_journal_free(j);
    struct edge_leftover *l = leftover();
    struct journal_record *r = l->records, before = r[0], after = r[1];
    assert_int_equal(first_kind(l), EDGE_LEFTOVER_RELEASE);
    for (size_t k = sizeof r->check; k <= sizeof *r; k++) { /* `after` is written over `before` */
        r[0] = before;
        memcpy(r, &after, k);
        r[0].check = 0;
        assert_int_equal(first_kind(l), EDGE_LEFTOVER_TORN);
        r[0].check = before.check;
        bool same = memcmp(r, &before, sizeof before) == 0;
        assert_int_equal(first_kind(l), same ? EDGE_LEFTOVER_RELEASE : EDGE_LEFTOVER_TORN);
    }
    for (size_t k = 0; k < sizeof after; k++) { /* and any byte that is wrong */
        r[0] = after;
        ((uint8_t *)r)[k] ^= 0x40;
        assert_int_equal(first_kind(l), EDGE_LEFTOVER_TORN);
    }
    r[0] = after;
    assert_int_equal(first_kind(l), EDGE_LEFTOVER_SETTLE);
    edge_leftover_delete(l);
    edge_leftover_free(l);
}

static void change(const char *path, off_t at, const void *bytes, size_t n)
{
    int fd = open(path, O_WRONLY);
    assert_true(fd >= 0);
    assert_int_equal(pwrite(fd, bytes, n, at), n);
    close(fd);
}

static void F62_an_earlier_boot_ends_no_hold(void **state)
{
    (void)state;
    struct edge_journal *j = open_journal();
    note_in(j);
    edge_note_cost(note_in(j), &cost);
    edge_journal_free(j);
    struct edge_leftover *l = leftover();
    char *path = strdup(l->path);
    assert_true(l->same_boot);
    edge_leftover_free(l);
    change(path, offsetof(struct journal_head, boot_id), "another", 7);
    l = leftover();
    assert_false(l->same_boot);
    assert_int_equal(first_kind(l), EDGE_LEFTOVER_UNCONFIRMED);
    edge_leftover_delete(l);
    edge_leftover_free(l);
    free(path);
}

static void a_copy_of_a_running_edges_journal_is_read_only_by_its_name(void **state)
{
    (void)state;
    char command[256], copy[128];
    struct edge_leftover *l = NULL;
    struct edge_journal *j = open_journal();
    struct edge_note *note = note_in(j);
    (void)snprintf(copy, sizeof copy, "%s/copy.journal", dir);
    (void)snprintf(command, sizeof command, "cp -p %s/*.journal %s", dir, copy);
    assert_int_equal(system(command), 0);
    assert_null(edge_leftover_find(dir));
    assert_int_equal(edge_leftover_open(&l, copy, error), 0);
    assert_int_equal(first_kind(l), EDGE_LEFTOVER_RELEASE);
    edge_leftover_delete(l);
    edge_leftover_free(l);
    edge_note_drop(note);
    edge_journal_free(j);
}

static int open_file(const char *path)
{
    struct edge_leftover *l = NULL;
    int rc = edge_leftover_open(&l, path, error);
    edge_leftover_free(l);
    return rc;
}

static void F62_foreign_files_are_not_touched(void **state)
{
    char path[160], link[160];
    uint32_t number = JOURNAL_FORMAT + 1;
    (void)state;
    struct edge_journal *j = open_journal();
    note_in(j);
    edge_journal_free(j);
    struct edge_leftover *l = leftover();
    snprintf(path, sizeof path, "%s", l->path);
    assert_int_equal(open_file(path), -EBUSY);
    edge_leftover_free(l);
    assert_int_equal(open_file(path), 0);
    assert_int_equal(chmod(path, 0640), 0);
    assert_int_equal(open_file(path), -EPERM);
    assert_int_equal(chmod(path, 0600), 0);
    snprintf(link, sizeof link, "%s/link.journal", dir);
    assert_int_equal(symlink(path, link), 0);
    assert_int_equal(open_file(link), -ELOOP);
    assert_int_equal(open_file(dir), -EINVAL);
    assert_int_equal(truncate(path, JOURNAL_HEAD_BYTES + 7), 0);
    assert_int_equal(open_file(path), -EINVAL);
    change(path, offsetof(struct journal_head, format), &number, sizeof number);
    assert_int_equal(open_file(path), -ENOTSUP);
    assert_non_null(strstr(error, "written by a newer version"));
    assert_null(edge_leftover_find(dir));
    assert_int_equal(access(path, F_OK), 0);
    change(path, 0, "diary", 5);
    assert_int_equal(open_file(path), -EINVAL);
    assert_int_equal(truncate(path, 0), 0);
    assert_int_equal(open_file(path), -EINVAL);
    assert_null(edge_leftover_find(dir));
    assert_int_equal(access(path, F_OK), 0);
    unlink(link);
    unlink(path);
}

static void F62_nobody_else_may_read_it(void **state)
{
    struct stat st;
    struct edge_journal *j;
    (void)state;
    mode_t mask = umask(0);
    j = open_journal();
    note_in(j);
    edge_journal_free(j);
    umask(mask);
    assert_int_equal(stat(dir, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0700);
    struct edge_leftover *l = leftover();
    assert_int_equal(stat(l->path, &st), 0);
    assert_int_equal(st.st_mode & 0777, 0600);
    edge_leftover_delete(l);
    edge_leftover_free(l);
    assert_int_equal(chmod(dir, 0750), 0);
    assert_int_equal(edge_journal_new(&j, dir, 1, NOTES, error), -EPERM);
    assert_int_equal(chmod(dir, 0700), 0);
    assert_int_equal(edge_journal_new(&j, "/nowhere/at/all", 1, NOTES, error), -ENOENT);
    assert_int_equal(edge_journal_new(&j, "/dev/null", 1, NOTES, error), -ENOTDIR);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F62_each_state_is_read_as_it_was_noted),
        cmocka_unit_test(F62_a_file_without_notes_is_deleted),
        cmocka_unit_test(F62_a_full_part_gives_no_note),
        cmocka_unit_test(F62_a_killed_process_leaves_its_notes),
        cmocka_unit_test(F62_a_torn_record_is_left_alone),
        cmocka_unit_test(F62_an_earlier_boot_ends_no_hold),
        cmocka_unit_test(a_copy_of_a_running_edges_journal_is_read_only_by_its_name),
        cmocka_unit_test(F62_foreign_files_are_not_touched),
        cmocka_unit_test(F62_nobody_else_may_read_it),
    };
    return cmocka_run_group_tests_name("journal", tests, open_folder, close_folder);
}
