/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/task/draft.h"

#include "proto/admin/task/update.h"
#include "proto/wire/hash.h"

#include <stdlib.h>

void admin_draft_write(struct admin_task *t, admin_stage *write, bool counts)
{
    if (!t->wants_draft)
        return;
    yyjson_mut_val *out = t->out;
    t->draft = t->out = yyjson_mut_val_mut_copy(t->reader.doc, out);
    write(t);
    t->out = out;
    admin_write_empty_receipt(t->reader.doc, t->draft);
    if (counts)
        admin_put(t->reader.doc, t->draft, ADMIN_DRAFT_UNCOUNTED, yyjson_mut_true(t->reader.doc));
}

struct proto_str admin_draft_fingerprint(yyjson_mut_doc *doc, yyjson_mut_val *value)
{
    enum { DIGITS = 16 };
    char hex[PROTO_HASH_TEXT];
    struct proto_hash hash;
    size_t n = 0;
    char *json = yyjson_mut_val_write(value, 0, &n);
    proto_sha256_of(json != NULL ? json : "", n, &hash);
    free(json);
    return admin_copy(doc, (struct proto_str){proto_hash_print(&hash, hex), DIGITS});
}

void admin_draft_note_unsent(struct admin_task *t)
{
    const struct admin_update *u = t->update;
    yyjson_mut_doc *doc = t->reader.doc;
    if (t->draft == NULL || u->change == NULL)
        return;
    yyjson_mut_val *former = yyjson_mut_obj_add_obj(doc, t->draft, ADMIN_DRAFT_UNSENT);
    JSON_KEYS (key, u->change) {
        const char *name = admin_text(key).p;
        admin_put_text(doc, former, name,
                       admin_draft_fingerprint(doc, yyjson_mut_obj_get(u->answer, name)));
    }
}
