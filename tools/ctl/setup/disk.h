/* SPDX-License-Identifier: Apache-2.0
 * Files and folders of an installation. A file appears whole or not at all. Functions that take
 * `c` return CTL_OK, or CTL_USAGE with an error that names the file.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_DISK_H
#define HOLDFAST_TOOLS_CTL_SETUP_DISK_H

#include "tools/certs/store.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

enum { DISK_DIR_MAX = 768, DISK_FILE_MAX = 1024 * 1024 };

struct disk_path {
    char text[CERTS_PATH_MAX];
};
/* "DIR/NAME". Its text lives to the end of the expression. A path that is too long becomes "". */
struct disk_path disk_path(const char *dir, const char *name);
/* Formats a short text, which is cut if it does not fit. It lives as long as that of disk_path(). */
struct disk_path disk_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool disk_has(const char *dir, const char *name);

/* Sets the error "cannot WHAT PATH: " with the text of errno. */
int disk_fail(struct ctl *c, const char *what, const char *path);
/* Makes the folder and its parents, where they are missing, with mode 0700. */
int disk_folders(struct ctl *c, const char *path);
/* Whether disk_folders() could make the folder, and files could be written into it. */
int disk_check_writable(struct ctl *c, const char *path);
/* Replaces the file. An existing one keeps its owner and its mode. */
int disk_write(struct ctl *c, const char *dir, const char *name, const char *text, mode_t mode);
/* Copies a file, or a folder with its files. What does not exist is left out. */
int disk_copy(struct ctl *c, const char *from, const char *to, const char *name);
int disk_rename(struct ctl *c, const char *dir, const char *from, const char *to);
/* Removes a file, or a folder with all that is in it. It may be missing. */
int disk_remove(struct ctl *c, const char *dir, const char *name);
/* Makes the names in a folder durable. */
int disk_sync(struct ctl *c, const char *dir);

/* A text that is printed into memory. It aborts if there is none. */
struct disk_text {
    char *p;
    size_t n;
    FILE *f;
};
FILE *disk_text_open(struct disk_text *t);
/* Returns the text, for the caller to free. */
char *disk_text_close(struct disk_text *t);
#define disk_print(f, ...) ((void)fprintf(f, __VA_ARGS__))

#endif
