/* SPDX-License-Identifier: Apache-2.0
 * Any answer of a provider to GET /models (F27). The names are clean, short, and never show the
 * provider's key. If an answer is refused, the old names stay.
 */
#include "edge/mirror/listed.h"
#include "proto/provider/own_server.h"
#include "proto/wire/wire.h"
#include "tests/fuzz/fuzz.h"

#include <stdlib.h>

static void recognise(const uint8_t *data, size_t size)
{
    char *list = calloc(size + 1, 1);
    FUZZ_HOLDS(list != NULL);
    if (size > 0)
        memcpy(list, data, size);
    const struct provider_server server = provider_server_of_list(list);
    FUZZ_HOLDS(server.kind == NULL || edge_kind_named(server.kind) != NULL);
    free(list);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct edge_provider provider = {.key_part = proto_str_of("secret")};
    struct base_buf names = {0};
    FUZZ_HOLDS(base_buf_add(&names, "old", 4) == 0);
    if (!edge_listed_read(&provider, (const char *)data, size, &names))
        FUZZ_HOLDS(base_buf_len(&names) == 4 && strcmp(base_buf_at(&names), "old") == 0);
    while (base_buf_len(&names) > 0) {
        const struct proto_str name = proto_str_of(base_buf_at(&names));
        FUZZ_HOLDS(name.n > 0 && name.n <= PROTO_NAME_MAX && name.n < base_buf_len(&names));
        FUZZ_HOLDS(proto_utf8_clean(name) && strstr(name.p, "secret") == NULL);
        base_buf_take(&names, name.n + 1);
    }
    base_buf_close(&names);
    recognise(data, size);
    return 0;
}
