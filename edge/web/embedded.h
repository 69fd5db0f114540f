/* SPDX-License-Identifier: Apache-2.0
 * The files of edge/web/app, byte for byte. cmake/Embed.cmake writes the table.
 */
#ifndef HOLDFAST_EDGE_WEB_EMBEDDED_H
#define HOLDFAST_EDGE_WEB_EMBEDDED_H

#include <stddef.h>

struct edge_web_file {
    const char *path; /* NULL ends the table */
    const char *type;
    const char *etag;
    const char *bytes;
    size_t len;
};

extern const struct edge_web_file edge_web_files[];

#endif
