/* SPDX-License-Identifier: Apache-2.0
 * Serves the dashboard: "/" and the files under "/web/". They are part of the program and hold no
 * secret, so they need no credential. On the thread of the request's server.
 */
#ifndef HOLDFAST_EDGE_WEB_FILES_H
#define HOLDFAST_EDGE_WEB_FILES_H

#include <stdbool.h>

struct http_request;

/* Completes a GET or HEAD of such a file. false: it is another request, and nothing was sent. */
bool edge_web_file_reply(struct http_request *req);

#endif
