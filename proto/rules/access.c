/* SPDX-License-Identifier: Apache-2.0
 * Reads lists of models, and compares names with them. The ledger and the edges share these rules.
 */
#include "proto/rules/access.h"

#include "proto/rules/budget.h"
#include "proto/text/str.h"
#include "proto/wire/fields.h"

PROTO_DEFINE_NAME(proto_list_owner_name, PROTO_LIST_OWNERS)

bool proto_list_next(struct proto_str *list, struct proto_str *entry)
{
    if (list->n == 0)
        return false;
    *entry = proto_str_take(list, ',');
    return true;
}

bool proto_entry_is_pattern(struct proto_str entry)
{
    return entry.n > 0 && memchr(entry.p, '*', entry.n) != NULL;
}

bool proto_entry_allows(struct proto_str entry, struct proto_str model, struct proto_str price)
{
    if (proto_entry_is_pattern(entry))
        return proto_model_matches(entry, model) || proto_model_matches(entry, price);
    return entry.n > 0 && (proto_str_eq(entry, model) || proto_str_eq(entry, price));
}

bool proto_list_valid(struct proto_str list)
{
    struct proto_str entry;
    unsigned entries = 0, patterns = 0;
    bool valid = list.n == 0 || (list.n <= PROTO_LIST_MAX && list.p[list.n - 1] != ',');
    while (valid && proto_list_next(&list, &entry)) {
        valid = entry.n > 0 && entry.n <= PROTO_NAME_MAX;
        entries++;
        patterns += proto_entry_is_pattern(entry);
    }
    return valid && entries <= PROTO_LIST_ENTRIES && patterns <= PROTO_LIST_PATTERNS;
}

bool proto_list_allows(struct proto_str list, struct proto_str model, struct proto_str price)
{
    struct proto_str entry;
    bool found = list.n == 0;
    while (!found && proto_list_next(&list, &entry))
        found = proto_entry_allows(entry, model, price);
    return found;
}

unsigned proto_lists_next(struct proto_str *lists, struct proto_str *list)
{
    if (lists->n == 0)
        return 0;
    const unsigned owner = (uint8_t)lists->p[0];
    *lists = (struct proto_str){lists->p + 1, lists->n - 1};
    *list = proto_str_take(lists, '\n');
    return owner;
}

unsigned proto_lists_refuse(struct proto_str lists, struct proto_str model, struct proto_str price)
{
    struct proto_str list;
    unsigned owner = proto_lists_next(&lists, &list);
    while (owner != 0 && proto_list_allows(list, model, price))
        owner = proto_lists_next(&lists, &list);
    return owner;
}

/* entry is a view of `lists`. */
static bool is_repeated(struct proto_str lists, struct proto_str entry)
{
    struct proto_str list, other;
    while (proto_lists_next(&lists, &list) != 0)
        while (proto_list_next(&list, &other) && other.p < entry.p)
            if (proto_str_eq(other, entry))
                return true;
    return false;
}

/* A pattern that matches the text of another one matches all names that the other one does. */
bool proto_lists_common(struct proto_lists_walk *w, struct proto_str *entry)
{
    for (;;) {
        while (!proto_list_next(&w->list, entry))
            if (proto_lists_next(&w->rest, &w->list) == 0)
                return false;
        if (entry->n > 0 && !is_repeated(w->lists, *entry) &&
            (proto_lists_refuse(w->lists, *entry, proto_str_of("")) == 0 ||
             (w->allows && !proto_entry_is_pattern(*entry) && w->allows(w->arg, *entry))))
            return true;
    }
}
