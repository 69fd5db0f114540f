/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl login` stores its session, a URL and a cookie, in a file that only its owner can
 * read. The file is $HOLDFAST_SESSION_FILE, or else holdfast-session in $XDG_STATE_HOME or
 * ~/.local/state. The cookie is sent only to that URL.
 */
#ifndef HOLDFAST_TOOLS_CTL_SESSION_FILE_H
#define HOLDFAST_TOOLS_CTL_SESSION_FILE_H

#include "tools/ctl/ctl.h"

#include <limits.h>

enum { SESSION_URL_MAX = 512 };

/* Writes the file's path. Returns false if no environment variable gives a place for it. */
bool session_file_path(char path[PATH_MAX]);
/* These functions read the stored URL and the stored cookie. Both return false if no session is
 * stored. session_file_read() also returns false if the session is for another URL. */
bool session_file_url(char url[SESSION_URL_MAX]);
bool session_file_read(const char *url, char cookie[CTL_COOKIE_MAX]);
/* A draft is a temporary file that will replace the session file. session_file_begin() creates it,
 * and returns 0 or a negative errno. Call it before signing in, so that an unwritable folder does
 * not waste a single-use link. */
struct session_draft {
    char path[PATH_MAX], draft[PATH_MAX + 8];
    int fd;
};
__attribute__((warn_unused_result)) int session_file_begin(struct session_draft *d);
/* Stores the session, or deletes the draft if `cookie` is NULL. Returns 0 or a negative errno. */
int session_file_finish(struct session_draft *d, const char *url, const char *cookie);

#endif
