/* SPDX-License-Identifier: Apache-2.0
 * Builds the file name of a downloaded report from its org, content and period, as in
 * "acme-usage-by-customer-2026-11.csv". The file name may include a customer's name, which anybody
 * with an API key can choose. Names are therefore sanitised: long names are cut, and the only ASCII
 * characters that are kept are letters, digits, ".", "_" and "@".
 */
#ifndef HOLDFAST_PROTO_ADMIN_FILE_NAME_H
#define HOLDFAST_PROTO_ADMIN_FILE_NAME_H

#include "proto/admin/export.h"

enum { ADMIN_DISPOSITION_MAX = 1024 };

/* A report's query selects an org, team or API key by id. This struct holds their names, for use in
 * the file name. If the name of the team or key is empty, the file name uses the numeric id
 * instead. */
struct admin_file_names {
    struct proto_str org, team, key;
};

/* Writes the Content-Disposition header (RFC 6266) for an exported list. */
void admin_file_disposition(const struct admin_export *e, const struct admin_file_names *names,
                            char value[ADMIN_DISPOSITION_MAX]);
/* Writes the Content-Disposition header for the CSV form of a statement, an invoice or a similar
 * document (statement/document.h). `subject` describes the content, as in "invoice-2027-01".
 * `whose` names an invoice's recipient, or is NULL. */
void admin_file_of_document(const char *org, const char *subject, const char *whose,
                            char value[ADMIN_DISPOSITION_MAX]);

#endif
