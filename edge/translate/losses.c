/* SPDX-License-Identifier: Apache-2.0
 * The list is kept as the text of its header.
 */
#include "edge/translate/losses.h"

#include "proto/text/text.h"

#include <ctype.h>
#include <string.h>

static void put_encoded(struct proto_text *t, struct proto_str name)
{
    const size_t end = t->n + EDGE_LOSS_BYTES;
    for (uint32_t i = 0; i < name.n; i++) {
        const uint8_t byte = (uint8_t)name.p[i];
        const bool plain =
            isalnum(byte) || byte == '_' || byte == '-' || byte == '.' || byte == '/';
        if (t->n + (plain ? 1 : strlen("%00")) > end)
            return;
        proto_text_raw(t, plain ? &name.p[i] : "%", 1);
        if (!plain)
            proto_text_hex(t, &byte, 1);
    }
}

static bool has_entry(const char *list, const char *entry, size_t n)
{
    for (const char *at = list; (at = strstr(at, entry)) != NULL; at += n)
        if ((at == list || at[-1] == ' ') && (at[n] == '\0' || at[n] == ','))
            return true;
    return false;
}

static void add_entry(struct edge_losses *losses, const char *entry)
{
    const size_t n = strlen(entry);
    if (losses->full || has_entry(losses->names, entry, n))
        return;
    const size_t used = strlen(losses->names);
    const size_t rest = sizeof(EDGE_LOSSES_SEPARATOR EDGE_LOSSES_SEPARATOR EDGE_LOSSES_MORE);
    struct proto_text list = proto_text_over(losses->names + used, sizeof losses->names - used);
    losses->full = used + n + rest > sizeof losses->names;
    proto_text_put(&list, used > 0 ? EDGE_LOSSES_SEPARATOR : "");
    proto_text_put(&list, losses->full ? EDGE_LOSSES_MORE : entry);
}

void edge_losses_add(struct edge_losses *losses, const char *path, struct proto_str name)
{
    char entry[2 * EDGE_LOSS_BYTES];
    struct proto_text t = proto_text_over(entry, sizeof entry);
    if (losses->full)
        return;
    proto_text_put(&t, path);
    put_encoded(&t, name.n > 0 ? name : proto_str_of("none"));
    add_entry(losses, entry);
}

void edge_losses_merge(struct edge_losses *losses, const struct edge_losses *more)
{
    char names[EDGE_LOSSES_BYTES], *rest;
    memcpy(names, more->names, sizeof names);
    for (const char *entry = strtok_r(names, EDGE_LOSSES_SEPARATOR, &rest); entry != NULL;
         entry = strtok_r(NULL, EDGE_LOSSES_SEPARATOR, &rest))
        add_entry(losses, entry);
}
