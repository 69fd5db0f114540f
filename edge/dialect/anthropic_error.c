/* SPDX-License-Identifier: Apache-2.0
 * An error as Anthropic's clients read it: `type` is one of a fixed list, which follows the status.
 * Our own code is in details.error_code, which their SDK shows beside the message.
 */
#include "edge/dialect/error.h"

size_t edge_anthropic_error(const struct edge_error *e, char *out, size_t cap)
{
    struct proto_text t = proto_text_over(out, cap);
    proto_text_put(&t, "{\"type\":\"error\",\"error\":{\"type\":\"");
    proto_text_put(&t, e->nm_exact ? e->code : edge_status_names(e->status).anthropic);
    proto_text_put(&t, "\",\"message\":");
    proto_text_json(&t, proto_str_of(e->message));
    proto_text_put(&t, ",\"details\":{\"error_code\":");
    proto_text_json(&t, proto_str_of(e->code != NULL ? e->code : e->type));
    proto_text_put(&t, "}");
    edge_error_put_fields(&t, e);
    proto_text_put(&t, "}}");
    return t.full ? 0 : t.n;
}
