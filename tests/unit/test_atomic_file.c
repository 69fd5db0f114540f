/* SPDX-License-Identifier: Apache-2.0
 * Tests the atomic writer: the order of its syncs, what a failure leaves, links, modes and owners.
 */
#include "proto/base/atomic_file.h"
#include "proto/base/file.h"
#include "tests/unit/store_tmp.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>

#include <cmocka.h>

static const struct base_atomic_file usual = {.path = "file", .draft = "draft"};
static enum base_atomic_step step;
static mode_t failing_type; /* fsync fails for files of this type. */

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
int __wrap_fsync(int fd);
int __wrap_fsync(int fd)
{
    struct stat st;
    assert_int_equal(fstat(fd, &st), 0);
    assert_true(S_ISDIR(st.st_mode) || st.st_size > 0);
    errno = EIO;
    return (st.st_mode & S_IFMT) == failing_type ? -1 : 0;
}

/* Every write is short. */
ssize_t __real_write(int fd, const void *bytes, size_t n);
ssize_t __wrap_write(int fd, const void *bytes, size_t n);
ssize_t __wrap_write(int fd, const void *bytes, size_t n)
{
    return __real_write(fd, bytes, n > 2 ? 2 : n);
}
/* NOLINTEND(bugprone-reserved-identifier) */

static int enter_folder(void **state)
{
    failing_type = 0;
    (void)umask(077);
    return store_tmp_setup(state) == 0 ? chdir(store_tmp_root) : -1;
}

static int put(const struct base_atomic_file *file, const char *text)
{
    return base_atomic_write(file, text, strlen(text), &step);
}

static void assert_text(const char *path, const char *expected)
{
    char *text = base_file_read(path, 100, NULL);
    assert_non_null(text);
    assert_string_equal(text, expected);
    free(text);
}

static void assert_failure(const struct base_atomic_file *file, int error, enum base_atomic_step at,
                           const char *text_after)
{
    assert_int_equal(put(file, "new"), error);
    assert_int_equal(step, at);
    assert_text("file", text_after);
    assert_int_equal(access("draft", F_OK), -1);
}

static void a_failure_leaves_a_whole_file_and_no_draft(void **state)
{
    (void)state;
    struct base_atomic_file first = usual;
    first.must_be_new = true;
    assert_int_equal(put(&first, "old"), 0);
    assert_failure(&first, -EEXIST, BASE_ATOMIC_RENAME, "old");
    failing_type = S_IFREG;
    assert_failure(&usual, -EIO, BASE_ATOMIC_WRITE, "old");
    failing_type = S_IFDIR;
    assert_failure(&usual, -EIO, BASE_ATOMIC_SYNC_FOLDER, "new");
}

static void links_are_not_followed_and_a_draft_is_reused_only_on_request(void **state)
{
    (void)state;
    assert_int_equal(put(&usual, "a longer text"), 0);
    assert_int_equal(rename("file", "other"), 0);
    assert_int_equal(symlink("other", "file"), 0);
    assert_int_equal(put(&usual, "old"), 0);
    assert_int_equal(symlink("other", "draft"), 0);
    assert_int_equal(put(&usual, "new"), -EEXIST);
    assert_int_equal(step, BASE_ATOMIC_CREATE);
    assert_text("draft", "a longer text");

    struct base_atomic_file again = usual;
    again.reuses_draft = true;
    assert_int_equal(rename("other", "draft"), 0);
    assert_int_equal(put(&again, "new"), 0);
    assert_text("file", "new");
}

static void modes_and_owners_are_kept_as_asked(void **state)
{
    (void)state;
    static const struct {
        enum base_atomic_access access;
        mode_t old, asked, expected;
        bool keeps_owner;
    } cases[] = {
        {BASE_ATOMIC_PRIVATE, 0644, 0, 0600, false},
        {BASE_ATOMIC_MODE, 0600, 0644, 0644, false},
        {BASE_ATOMIC_KEEP_READERS, 0660, 0600, 0640, true},
        {BASE_ATOMIC_KEEP_READERS, 0644, 0600, 0600, true},
        {BASE_ATOMIC_KEEP_ALL, 0660, 0644, 0660, true},
    };
    assert_int_equal(put(&usual, "old"), 0);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct stat st;
        struct base_atomic_file file = usual;
        file.access = cases[i].access;
        file.mode = cases[i].asked;
        assert_int_equal(chmod("file", cases[i].old), 0);
        const bool given_away = chown("file", 1, 1) == 0; /* Only root can do that. */
        assert_int_equal(put(&file, "new"), 0);
        assert_int_equal(stat("file", &st), 0);
        assert_int_equal(st.st_mode & 0777, cases[i].expected);
        assert_int_equal(st.st_uid, given_away && cases[i].keeps_owner ? 1 : geteuid());
    }
}

#define IN_FOLDER(test) cmocka_unit_test_setup_teardown(test, enter_folder, store_tmp_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_FOLDER(a_failure_leaves_a_whole_file_and_no_draft),
        IN_FOLDER(links_are_not_followed_and_a_draft_is_reused_only_on_request),
        IN_FOLDER(modes_and_owners_are_kept_as_asked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
