/* SPDX-License-Identifier: Apache-2.0
 * Reads and writes certificate files. A file appears whole or not at all. An existing one is
 * replaced only if the caller asks for it. Errors name the file.
 */
#ifndef HOLDFAST_TOOLS_CERTS_STORE_H
#define HOLDFAST_TOOLS_CERTS_STORE_H

#include "tools/certs/certs.h"

#include <stdbool.h>
#include <sys/types.h>

#define CERTS_PATH_MAX 1024 /* bytes of a file's path, its end included */

/* Makes the folder with mode 0700 if it is missing. Its parent must exist. */
int certs_store_folder(const char *dir, struct certs_error *error)
    __attribute__((warn_unused_result));

/* Writes DIR/NAME with that mode. A file that is replaced keeps its owner and group, and a right to
 * read that only the group had. -EEXIST: it exists, and force is false. */
int certs_store_write(const char *dir, const char *name, const char *text, mode_t mode, bool force,
                      struct certs_error *error) __attribute__((warn_unused_result));

/* Reads DIR/NAME into text as a string. -EFBIG if it does not fit. */
int certs_store_read(const char *dir, const char *name, char *text, size_t size,
                     struct certs_error *error) __attribute__((warn_unused_result));

/* 0: DIR/NAME does not exist. -EEXIST: it does. */
int certs_store_absent(const char *dir, const char *name, struct certs_error *error)
    __attribute__((warn_unused_result));

/* Removes a file of this run. A failure is ignored: the next run will find the file and report it.
 */
void certs_store_remove(const char *dir, const char *name);

#endif
