/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/file.h"

#include "proto/base/broker.h"
#include "proto/base/credentials.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { FIRST_BYTES = 4096 };

/* Reads to the end of f. 0 or an errno. */
static int read_all(FILE *f, size_t max, char **text, size_t *n)
{
    size_t room = 0;
    for (;;) {
        if (*n == room) {
            room = room ? 2 * room : FIRST_BYTES;
            char *more = malloc(room + 1);
            if (!more)
                return ENOMEM;
            if (*text) { /* realloc would leave a copy of what may be a secret */
                memcpy(more, *text, *n);
                explicit_bzero(*text, *n);
            }
            free(*text);
            *text = more;
        }
        size_t got = fread(*text + *n, 1, room - *n, f);
        *n += got;
        if (*n > max)
            return EFBIG;
        if (got == 0)
            return ferror(f) ? EIO : 0;
    }
}

static FILE *open_file(const char *path)
{
    FILE *f = fopen(path, "re");
    if (f || errno != EACCES)
        return f;
    char *credential = base_credentials_path(path);
    if (credential) {
        f = fopen(credential, "re");
        free(credential);
        return f;
    }
    const int fd = base_broker_open(path);
    if (fd < 0) {
        errno = EACCES;
        return NULL;
    }
    f = fdopen(fd, "r");
    if (!f)
        (void)close(fd);
    return f;
}

char *base_file_read(const char *path, size_t max, size_t *n)
{
    char *text = NULL;
    size_t len = 0;
    /* /dev/stdin cannot be opened if it is a socket, as under Node and systemd. */
    FILE *f = strcmp(path, "/dev/stdin") == 0 ? stdin : open_file(path);
    if (!f)
        return NULL;
    (void)setvbuf(f, NULL, _IONBF, 0); /* no second copy of what may be a secret */
    errno = 0;
    int error = read_all(f, max, &text, &len);
    if (error == EIO && errno)
        error = errno; /* as EISDIR */
    if (f != stdin)
        (void)fclose(f);
    if (error) {
        free(text);
        errno = error;
        return NULL;
    }
    text[len] = '\0';
    if (n)
        *n = len;
    return text;
}
