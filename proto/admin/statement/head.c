/* SPDX-License-Identifier: Apache-2.0
 * The month and the issuer, which all monthly documents name.
 */
#include "proto/admin/statement/statement.h"

#include <stdlib.h>

uint32_t statement_month_of(yyjson_mut_val *v, int64_t otherwise_us)
{
    struct proto_span span = {.start_us = otherwise_us};
    char text[ADMIN_LOCAL_TEXT];
    struct proto_text t = proto_text_over(text, sizeof text);
    if (!admin_period_month(v, &span) && otherwise_us == 0)
        return 0;
    proto_text_time(&t, span.start_us);
    return (uint32_t)(strtoul(text, NULL, 10) * 100 + strtoul(text + strlen("2027-"), NULL, 10));
}

void statement_write_month(struct admin_document *d, const char *kind, uint32_t month, bool final)
{
    char text[16];
    (void)snprintf(text, sizeof text, "%u-%02u", month / 100, month % 100);
    (void)snprintf(d->subject, sizeof d->subject, "%s-%s", kind, text);
    yyjson_mut_obj_add_strcpy(d->doc, d->out, "month", text);
    yyjson_mut_obj_add_bool(d->doc, d->out, "final", final);
    yyjson_mut_obj_add_str(d->doc, d->out, "currency", "USD");
    if (!final)
        admin_add_notice(d->doc, d->out, STATEMENT_NOT_OVER);
}

const char *statement_issuer(const struct admin_document *d)
{
    const char *from = admin_text_at(d->request, "/from");
    return from ? from : d->task->issuer[0] ? d->task->issuer : "The operator of this gateway";
}
