/* SPDX-License-Identifier: Apache-2.0
 * Writes a file atomically: readers see the old contents or the new, also after a power loss.
 * The bytes go to a temporary file, the draft, which is synced and then gets the file's name.
 * A symbolic link of that name is replaced, and its target stays as it is.
 * The call blocks, and any thread may make it.
 */
#ifndef HOLDFAST_PROTO_BASE_ATOMIC_FILE_H
#define HOLDFAST_PROTO_BASE_ATOMIC_FILE_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Says who may use the new file. */
enum base_atomic_access {
    /* The file is created with mode 0600. This needs no chmod, which some file systems refuse. */
    BASE_ATOMIC_PRIVATE,
    /* The file gets `mode`, whatever the umask is. */
    BASE_ATOMIC_MODE,
    /* The file gets `mode`. If the caller may give it away, it also keeps the owner and group of a
     * regular file that it replaces, and a right to read that only the group had. */
    BASE_ATOMIC_KEEP_READERS,
    /* The file keeps the mode of what its path leads to, and under root also the owner and group.
     * Only a new file gets `mode`. */
    BASE_ATOMIC_KEEP_ALL,
};

struct base_atomic_file {
    const char *path;
    const char *draft; /* A path in the same folder. Only a crash leaves a file there. */
    enum base_atomic_access access;
    mode_t mode;
    bool reuses_draft; /* An existing draft is overwritten. Otherwise it causes -EEXIST. */
    bool must_be_new;  /* An existing file causes -EEXIST. Otherwise it is replaced. */
};

/* The steps of a write, in their order. After BASE_ATOMIC_RENAME, the new file is in place. */
enum base_atomic_step {
    BASE_ATOMIC_CREATE,
    BASE_ATOMIC_CHOWN,
    BASE_ATOMIC_WRITE, /* This includes setting the draft's mode, and syncing it. */
    BASE_ATOMIC_RENAME,
    BASE_ATOMIC_OPEN_FOLDER,
    BASE_ATOMIC_SYNC_FOLDER,
};

/* Returns 0 once the contents and the name are durable. Otherwise it returns a negative errno, and
 * `*step` is the step that failed. */
__attribute__((warn_unused_result)) int base_atomic_write(const struct base_atomic_file *file,
                                                          const void *bytes, size_t n,
                                                          enum base_atomic_step *step);

#endif
