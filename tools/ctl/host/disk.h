/* SPDX-License-Identifier: Apache-2.0
 * Manages the files and folders of a Holdfast installation. Files are written atomically. Functions
 * that take `c` return CTL_OK, or CTL_USAGE with an error that names the file.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_DISK_H
#define HOLDFAST_TOOLS_CTL_HOST_DISK_H

#include "tools/certs/store.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

enum { DISK_DIR_MAX = 768, DISK_FILE_MAX = 1024 * 1024 };

struct disk_path {
    char text[CERTS_PATH_MAX];
};
/* Returns the path "DIR/NAME", or "" if that is too long. Unless the result is stored in a
 * variable, its text is valid only to the end of the expression. */
struct disk_path disk_path(const char *dir, const char *name);
/* Formats a short text as printf does, and truncates it if it does not fit. */
struct disk_path disk_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool disk_has(const char *dir, const char *name);

/* Stores the error message "cannot WHAT PATH: REASON" in `c`. REASON is the text for errno. */
int disk_fail(struct ctl *c, const char *what, const char *path);
/* Makes the folder and its parents, where they are missing, with mode 0700. */
int disk_folders(struct ctl *c, const char *path);
/* Fails unless the folder is writable, or could be created. It writes nothing. */
int disk_check_writable(struct ctl *c, const char *path);
/* Creates or replaces DIR/NAME atomically. An existing file keeps its owner and its mode. */
int disk_write(struct ctl *c, const char *dir, const char *name, const char *text, mode_t mode);
/* Copies FROM/NAME to TO/NAME: a file, or a folder with its files. A missing source is no error. */
int disk_copy(struct ctl *c, const char *from, const char *to, const char *name);
int disk_rename(struct ctl *c, const char *dir, const char *from, const char *to);
/* Removes a file, or a folder with all its contents. A missing path is no error. */
int disk_remove(struct ctl *c, const char *dir, const char *name);
/* Calls fsync on a folder, so that its entries survive a crash. */
int disk_sync(struct ctl *c, const char *dir);

/* A disk_text collects printed text in memory. The program aborts if memory runs out. */
struct disk_text {
    char *p;
    size_t n;
    FILE *f;
};
FILE *disk_text_open(struct disk_text *t);
/* Closes the stream and returns its text, which the caller must free. */
char *disk_text_close(struct disk_text *t);
#define disk_print(f, ...) ((void)fprintf(f, __VA_ARGS__))

#endif
