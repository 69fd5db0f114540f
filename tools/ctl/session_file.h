/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl login` saves the user's session, so that later commands need no sign-in. A session
 * consists of the gateway's URL and a cookie. Only the owner of the session file can read it. The
 * file is $HOLDFAST_SESSION_FILE, or else holdfast-session in $XDG_STATE_HOME or ~/.local/state.
 * The cookie is sent only to the stored URL.
 */
#ifndef HOLDFAST_TOOLS_CTL_SESSION_FILE_H
#define HOLDFAST_TOOLS_CTL_SESSION_FILE_H

#include "tools/ctl/ctl.h"

#include <limits.h>

enum { SESSION_URL_MAX = 512 };

/* Writes the session file's path to `path`. Returns false if the environment variables give no
 * location for the file. */
bool session_file_path(char path[PATH_MAX]);
/* Reads the stored URL. Returns false if no session is stored. */
bool session_file_url(char url[SESSION_URL_MAX]);
/* Reads the stored cookie. Returns false if no session is stored, or if the session is for a URL
 * other than `url`. */
bool session_file_read(const char *url, char cookie[CTL_COOKIE_MAX]);
/* Writes the session file's path to `path`, makes its folder, and checks that a file can be created
 * there. Returns 0 or a negative errno. Call it before signing in, so that an unwritable folder
 * does not waste a single-use sign-in link. */
__attribute__((warn_unused_result)) int session_file_prepare(char path[PATH_MAX]);
/* Replaces the session file atomically. Returns 0 or a negative errno. */
int session_file_write(const char *path, const char *url, const char *cookie);

/* Returns the part of a pasted URL that leads to the edge: the origin, and a proxy's path prefix.
 * For "https://example.com/holdfast/#/keys", that is "https://example.com/holdfast". */
struct proto_str session_file_base(const char *url);

#endif
