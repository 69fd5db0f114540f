/* SPDX-License-Identifier: Apache-2.0
 * Parses and matches the lists of allowed models that apply to several keys, from
 * PROTO_LEVEL_ACCESS on. The functions are pure.
 *
 * An org has two lists: one that the operator sets, and one that the org sets itself. A team and a
 * member have one list each. A call must be allowed by each of these lists that applies to its API
 * key, and also by the key's own list.
 *
 * A list is a string of comma-separated entries. An empty list allows all models. An entry with a
 * `*` is a pattern, as in a budget (proto_model_matches). Any other entry is a whole name. A list
 * allows a call if it allows the name of the model, or the name of its price row (`model` and
 * `price` of a candidate in command.h).
 */
#ifndef HOLDFAST_PROTO_ACCESS_H
#define HOLDFAST_PROTO_ACCESS_H

#include "proto/text.h"

enum {
    PROTO_LIST_MAX = 2048, /* One list has at most this many bytes, including its commas. */
    PROTO_LIST_ENTRIES = 128,
    PROTO_LIST_PATTERNS = 16, /* At most this many entries of a list may be patterns. */
    /* All lists of one key together fit into this many bytes, in the format of proto_lists_next. */
    PROTO_LISTS_MAX = 10400,
};
/* This placeholder is reported as a key's only model if its lists have no model in common. An empty
 * list cannot express that, because it allows all models. */
#define PROTO_NO_MODEL "(none)"

/* These are the possible owners of a list, in the order in which their lists are checked. The
 * numbers are stored in the log, so never reuse one. A key's own list has no patterns. */
#define PROTO_LIST_OWNERS(X) X(1, key) X(2, member) X(3, team) X(4, org) X(5, operator)
#define X(number, name) PROTO_LIST_##name = (number),
enum proto_list_owner { PROTO_LIST_OWNERS(X) };
#undef X
/* Returns the owner's name, or "?" for an unknown number. */
const char *proto_list_owner_name(unsigned owner);

/* Moves the first entry of *list to *entry. Returns false if the list is empty. */
bool proto_list_next(struct proto_str *list, struct proto_str *entry);
/* Returns whether the list is within the limits above, and each entry has from 1 to PROTO_NAME_MAX
 * bytes. */
bool proto_list_valid(struct proto_str list);
/* Returns whether the list allows the model under either of its names. `price` is the name of the
 * model's price row, or is empty. An empty name matches no entry. */
bool proto_list_allows(struct proto_str list, unsigned owner, struct proto_str model,
                       struct proto_str price);

/* Moves the first list of *lists to *list and returns its owner, or returns 0 if no list is left.
 * In *lists, each list is encoded as one byte for its owner, the list's text and a line feed. */
unsigned proto_lists_next(struct proto_str *lists, struct proto_str *list);
/* Returns the owner of the first list that forbids the model, or 0 if all lists allow it. */
unsigned proto_lists_refuse(struct proto_str lists, struct proto_str model, struct proto_str price);

/* This is the iterator for proto_lists_common. To start, set both `lists` and `rest` to the encoded
 * lists, and leave `list` empty. */
struct proto_lists_walk {
    struct proto_str lists, rest, list;
    unsigned owner;
    /* This optional callback is asked about each name (not a pattern) that some list forbids. If it
     * returns true, the name is yielded anyway. */
    bool (*allows)(void *arg, struct proto_str name);
    void *arg;
};
/* Sets *entry to the next entry that all lists allow, skipping duplicates. Returns false if no
 * entry is left. */
bool proto_lists_common(struct proto_lists_walk *w, struct proto_str *entry);

#endif
