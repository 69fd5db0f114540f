/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/secret/child_key.h"

enum {
    PUBLIC_AT = sizeof "sk-hf-" - 1,
    MARK_AT = PUBLIC_AT + PROTO_KEY_PUBLIC_LEN + 1,
    MARK_LEN = sizeof PROTO_CHILD_MARK - 1,
};

void proto_child_key_make(const char root_public[PROTO_KEY_PUBLIC_LEN], const uint8_t secret[32],
                          char out[PROTO_KEY_TEXT_LEN + 1])
{
    static const uint8_t no_public[8];
    proto_key_make(no_public, secret, out);
    memcpy(out + PUBLIC_AT, root_public, PROTO_KEY_PUBLIC_LEN);
    memcpy(out + MARK_AT, PROTO_CHILD_MARK, MARK_LEN);
}

bool proto_key_is_child(struct proto_str key)
{
    struct proto_str public_part;
    return proto_key_public(key, &public_part) &&
           memcmp(key.p + MARK_AT, PROTO_CHILD_MARK, MARK_LEN) == 0;
}
