/* SPDX-License-Identifier: Apache-2.0
 * The name of a download: org, subject and period, as "acme-usage-by-customer-2026-11.csv". Anybody
 * with a key can name a customer. So of ASCII only letters, digits and . _ @ stay, and long names are cut.
 */
#ifndef HOLDFAST_PROTO_ADMIN_FILE_NAME_H
#define HOLDFAST_PROTO_ADMIN_FILE_NAME_H

#include "proto/admin/export.h"

enum { ADMIN_DISPOSITION_MAX = 1024 };

/* Of what the query has only the numbers. An empty name is left out, or stands as its number. */
struct admin_file_names {
    struct proto_str org, team, key;
};

/* The value of Content-Disposition (RFC 6266). */
void admin_file_disposition(const struct admin_export *e, const struct admin_file_names *names,
                            char value[ADMIN_DISPOSITION_MAX]);
/* Writes the Content-Disposition header for a document as CSV. `whose` may be NULL. */
void admin_file_of_document(const char *org, const char *subject, const char *whose,
                            char value[ADMIN_DISPOSITION_MAX]);

#endif
