/* SPDX-License-Identifier: Apache-2.0
 * Builds the ledger's commands and queries from JSON objects, by the field lists of proto/wire/fields.h.
 * So a seed can be read, and keeps its meaning when a message gains a field.
 *
 *   {"do": "team_create", "cred": "operator", "org": 1, "name": "sales"}
 *   {"ask": "teams", "cred": "operator", "org": 1}
 *
 * The fields of head and body stand side by side. A field that is missing is zero.
 *   UUID    A small number. The UUIDv7 has the time at which the number was first used.
 *   SECRET  A text, which is hashed like a token.
 *   HASH    A text, which is padded with zeros.
 *   BIN     A text, or an array for message_put_wire.
 *   given   A number, or true for the fields that the object names.
 */
#ifndef HOLDFAST_TESTS_FUZZ_MESSAGE_JSON_H
#define HOLDFAST_TESTS_FUZZ_MESSAGE_JSON_H

#include "proto/message/command.h"
#include "proto/message/query.h"

#include <yyjson.h>

enum { MESSAGE_UUIDS = 32 };

struct message_ids {
    int64_t now_us;
    uint32_t made;
    struct proto_uuid numbered[MESSAGE_UUIDS];
};

/* Writes the array's items in the wire format. {"bin": [...]} is a BIN with those items. */
void message_put_wire(struct proto_writer *w, yyjson_val *array);
struct proto_uuid message_new_id(struct message_ids *ids);
/* Both return false if the object names no such message. The message is valid while the object is,
 * and until the next call. A command without an id gets a new one. */
bool message_read_command(struct message_ids *ids, yyjson_val *object, struct proto_command *c);
bool message_read_query(struct message_ids *ids, yyjson_val *object, struct proto_query *q);

#endif
