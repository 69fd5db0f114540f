/* SPDX-License-Identifier: Apache-2.0
 * The session that `holdfastctl login` stores: one file that only its owner can read, with the URL
 * and the cookie. It is $HOLDFAST_SESSION_FILE, else holdfast-session in $XDG_STATE_HOME or
 * ~/.local/state. The cookie is sent only to that URL.
 */
#ifndef HOLDFAST_TOOLS_CTL_SESSION_FILE_H
#define HOLDFAST_TOOLS_CTL_SESSION_FILE_H

#include "tools/ctl/ctl.h"

#include <limits.h>

enum { SESSION_URL_MAX = 512 };

/* false: the environment names no place for it. */
bool session_file_path(char path[PATH_MAX]);
/* Each returns false if no session is stored; the second one also if it is for another URL. */
bool session_file_url(char url[SESSION_URL_MAX]);
bool session_file_read(const char *url, char cookie[CTL_COOKIE_MAX]);
/* Begins a file that will replace the stored one. 0 or a negative errno. With it, a place that cannot
 * be written is found before a link is used up. */
struct session_draft {
    char path[PATH_MAX], draft[PATH_MAX + 8];
    int fd;
};
__attribute__((warn_unused_result)) int session_file_begin(struct session_draft *d);
/* cookie NULL: drops the draft. */
int session_file_finish(struct session_draft *d, const char *url, const char *cookie);

#endif
