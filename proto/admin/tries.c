/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/tries.h"

#include "proto/text/printed.h"
#include "proto/text/str.h"

enum { WHY_MAX = 2048 }; /* Sentences beyond so many bytes are left out. */

const struct admin_field admin_try_fields[] = {
    ADMIN_COLUMN(failed_try, provider, TEXT),
    ADMIN_COLUMN(failed_try, status, NUMBER),
    ADMIN(failed_try, "cause", failure, NAMED, NULL, .name_of = proto_failure_name),
    {0}};

static void add_try(yyjson_mut_doc *doc, yyjson_mut_val *list, struct proto_text *why,
                    const struct proto_failed_try *one)
{
    const char *phrase = "answered";
    yyjson_mut_val *to = yyjson_mut_arr_add_obj(doc, list);
    yyjson_mut_obj_add_strncpy(doc, to, "provider", one->provider.p, one->provider.n);
    yyjson_mut_obj_add_uint(doc, to, "status", one->status);
    if (one->failure == PROTO_FAILURE_NONE) {
        yyjson_mut_obj_add_null(doc, to, "cause");
    } else {
        yyjson_mut_obj_add_str(doc, to, "cause", proto_failure_name(one->failure));
        phrase = proto_failure_phrase(one->failure);
    }
    if (why->n > 0)
        proto_text_put(why, "\n");
    proto_text_printf(why, "Try %zu: the provider '%.*s' %s", yyjson_mut_arr_size(list),
                      (int)one->provider.n, one->provider.p, phrase);
    if (one->status != 0)
        proto_text_printf(why, " (status %u)", (unsigned)one->status);
    proto_text_put(why, ".");
}

/* A call without a token is refused before its hold. The label of that refusal is the provider. */
static struct proto_failed_try own_try(const struct proto_call_row *row)
{
    if (row->event != PROTO_EVENT_REFUSED)
        return (struct proto_failed_try){row->provider, row->status,
                                         (uint8_t)proto_failure_named(row->reason)};
    if (row->cause.n > 0 && proto_str_is(row->reason, "provider_token_missing"))
        return (struct proto_failed_try){row->cause.e->label, 0, PROTO_FAILURE_token_missing};
    return (struct proto_failed_try){0};
}

bool admin_tries_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_call_row *row)
{
    const struct proto_failed_try own = own_try(row);
    if (own.failure == PROTO_FAILURE_NONE && row->tries.n == 0)
        return false;
    /* Programs rely on an empty `reason` for a provider's failure, so only `tries` names it. */
    if (own.failure != PROTO_FAILURE_NONE && row->event != PROTO_EVENT_REFUSED)
        (void)yyjson_mut_set_str(yyjson_mut_obj_get(to, "reason"), "");
    char text[WHY_MAX];
    struct proto_text why = proto_text_over(text, sizeof text);
    struct proto_reader in = proto_reader_over(row->tries.p, row->tries.n);
    struct proto_failed_try earlier;
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, to, "tries");
    while (proto_failed_try_get(&in, &earlier))
        add_try(doc, list, &why, &earlier);
    add_try(doc, list, &why, &own);
    yyjson_mut_obj_add_strcpy(doc, to, "why", text);
    return true;
}
