/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/head.h"

#include "proto/text/printed.h"

bool admin_head_get(struct proto_str bytes, struct proto_head_row *head)
{
    struct proto_reader in = proto_reader_over(bytes.p, bytes.n);
    return proto_head_row_get(&in, head);
}

yyjson_mut_val *admin_head_json(yyjson_mut_doc *doc, const struct proto_head_row *head)
{
    char hash[PROTO_HASH_TEXT];
    yyjson_mut_val *o = yyjson_mut_obj(doc);
    const bool whole =
        yyjson_mut_obj_add_uint(doc, o, "number", head->number) &&
        yyjson_mut_obj_add_strcpy(doc, o, "time", proto_timestamp(head->time_us).text) &&
        yyjson_mut_obj_add_strcpy(doc, o, "hash", proto_hash_print(&head->hash, hash)) &&
        yyjson_mut_obj_add_uint(doc, o, "first", head->first) &&
        yyjson_mut_obj_add_uint(doc, o, "last", head->last) &&
        yyjson_mut_obj_add_strcpy(doc, o, "root", proto_hash_print(&head->root, hash)) &&
        yyjson_mut_obj_add_strcpy(doc, o, "previous", proto_hash_print(&head->previous, hash)) &&
        yyjson_mut_obj_add_strcpy(doc, o, "cluster", proto_uuid_string(&head->cluster).text);
    return whole ? o : NULL;
}
