/* SPDX-License-Identifier: Apache-2.0
 * Any traceparent, and on a second line any tracestate (F73). What is accepted stands in the field as
 * it was read, and a span with it fits.
 */
#include "edge/trace/otlp.h"
#include "proto/text/text.h"
#include "tests/fuzz/fuzz.h"

static void check(const char *field, const struct trace_parent *p)
{
    char ids[64];
    struct proto_text t = proto_text_over(ids, sizeof ids);
    proto_text_put(&t, "-");
    proto_text_hex(&t, p->trace, sizeof p->trace);
    proto_text_put(&t, "-");
    proto_text_hex(&t, p->span, sizeof p->span);
    proto_text_put(&t, "-");
    FUZZ_HOLDS(strncmp(field + 2, ids, t.n) == 0);
    FUZZ_HOLDS(strlen(field) == 55 || (field[55] == '-' && strncmp(field, "00", 2) != 0));
    FUZZ_HOLDS(p->sampled == (strchr("13579bdf", field[54]) != NULL));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *field = fuzz_string(data, size), *state = field;
    struct trace_parent parent;
    struct otlp_message m;
    (void)strsep(&state, "\n");
    if (trace_parent_read(field, state, &parent))
        check(field, &parent);
    otlp_span_begin(&m, &(struct otlp_span){&parent, parent.span, "name", OTLP_SERVER, 0, 0, true});
    otlp_text(&m, "key", state);
    otlp_span_end(&m);
    FUZZ_HOLDS(!m.full || size > OTLP_BYTES_MAX / 2);
    free(field);
    return 0;
}
