/* SPDX-License-Identifier: Apache-2.0
 * When the edge translates a request into another API, some parts may have no equivalent there.
 * They are dropped, or replaced by a description in plain text. This file collects the names of
 * those parts, the "losses", in a list.
 *
 * A lost field is named by its JSON path without array indexes, such as `messages.content.novel`. A
 * lost array element (a tool, an input item or a content block) is named by its array and its type,
 * such as `tools:web_search`.
 *
 * The names come from the client. So the list has a size limit, and each byte other than a letter,
 * a digit, '_', '-', '.' and '/' is percent-encoded.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_LOSSES_H
#define HOLDFAST_EDGE_TRANSLATE_LOSSES_H

#include "proto/base/types.h"

enum {
    EDGE_LOSSES_BYTES = 512, /* The list has room for this many bytes. */
    EDGE_LOSS_BYTES = 64,    /* A name from the request is cut off after this many encoded bytes. */
};

#define EDGE_LOSSES_SEPARATOR ", "
#define EDGE_LOSSES_MORE "..." /* This entry ends a list that has no room for all names. */

struct edge_losses {
    /* The list has each name once. It is empty if nothing was lost. */
    char names[EDGE_LOSSES_BYTES];
    bool full;
    /* Some content was replaced by a plain-text description, which can be longer than the
     * original. */
    bool told;
    /* An image or a file has become another kind of block, so it needs another hold. */
    bool recast;
    /* The stand-ins of an interrupted history add at most so many bytes. An earlier bill may lack
     * them, even if it covers their calls. */
    int64_t stand_in_bytes;
    /* A bit for each enum edge_hint that was left out because the provider refuses it. These are not
     * in `names`, because they say nothing about other targets with the same translation. */
    unsigned hints;
};

/* Adds an entry that is `path` followed by `name`. Only `name`, which comes from the client, is
 * percent-encoded. */
void edge_losses_add(struct edge_losses *losses, const char *path, struct proto_str name);
/* Adds all entries of another list. */
void edge_losses_merge(struct edge_losses *losses, const struct edge_losses *more);

static inline bool edge_losses_any(const struct edge_losses *losses)
{
    return losses->names[0] != '\0';
}

#endif
