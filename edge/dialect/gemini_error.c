/* SPDX-License-Identifier: Apache-2.0
 * An error as Google's clients read it: `code` is the HTTP status, and `status` one of a fixed list.
 * Our own code is the `reason` of an ErrorInfo among the details.
 */
#include "edge/dialect/error.h"

size_t edge_gemini_error(const struct edge_error *e, char *out, size_t cap)
{
    struct proto_text t = proto_text_over(out, cap);
    proto_text_put(&t, "{\"error\":{\"code\":");
    proto_text_int(&t, e->status);
    edge_error_put_text(&t, "message", e->message);
    edge_error_put_text(&t, "status", edge_status_names(e->status).google);
    if (e->nm_exact)
        edge_error_put_text(&t, "type", e->code);
    proto_text_put(&t, ",\"details\":[{\"@type\":\"type.googleapis.com/google.rpc.ErrorInfo\"");
    edge_error_put_text(&t, "reason", e->code != NULL ? e->code : e->type);
    proto_text_put(&t, ",\"domain\":\"holdfast\"}");
    if (e->retry_after_s > 0) {
        proto_text_put(
            &t, ",{\"@type\":\"type.googleapis.com/google.rpc.RetryInfo\",\"retryDelay\":\"");
        proto_text_uint(&t, e->retry_after_s);
        proto_text_put(&t, "s\"}");
    }
    proto_text_put(&t, "]");
    edge_error_put_fields(&t, e);
    proto_text_put(&t, "}}");
    return t.full ? 0 : t.n;
}
