/* SPDX-License-Identifier: Apache-2.0
 * Any text as the body of each route under /v1/keys and /v1/holds. A refusal has a clean message.
 * What is accepted is a command that a node can decode.
 */
#include "edge/serve/order_body.h"
#include "tests/fuzz/fuzz.h"

static void read_as(uint8_t kind, struct proto_str body)
{
    static uint8_t bytes[PROTO_COMMAND_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_command command;
    struct edge_error error;
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    memset(&command, 0, sizeof command);
    command.head.kind = kind;
    if (edge_order_body_read(doc, body, &command, &error)) {
        FUZZ_HOLDS(proto_command_put(&w, &command) && proto_command_seal(bytes, w.n, NULL));
    } else {
        FUZZ_HOLDS(error.status == 400 || error.status == 404);
        FUZZ_HOLDS(error.message[0] != '\0' && proto_utf8_clean(proto_str_of(error.message)));
    }
    yyjson_mut_doc_free(doc);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    static const uint8_t kinds[] = {PROTO_CMD_child_create, PROTO_CMD_reserve, PROTO_CMD_settle,
                                    PROTO_CMD_release};
    for (size_t i = 0; i < sizeof kinds; i++)
        read_as(kinds[i], (struct proto_str){(const char *)data, (uint32_t)n});
    return 0;
}
