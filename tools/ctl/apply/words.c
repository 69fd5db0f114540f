/* SPDX-License-Identifier: Apache-2.0
 * The admin API drops bullets, numbers and quotes from a word list that it reads. So the stored
 * phrase `1. May` would become `May` if it were sent again. An org file has such a list in quotes.
 * The same goes for a phrase with a comma or semicolon, which the file has as it was typed.
 */
#include "tools/ctl/apply/org_file.h"

#include "proto/admin/word_list.h"
#include "proto/rules/guardrail.h"

#include <stdlib.h>

static const char *as_stored(yyjson_mut_doc *doc, const char *list)
{
    char why[BASE_TYPED_WHY];
    char *stored = admin_words_convert(list, why);
    if (stored)
        list = tree_print(doc, "%s", stored);
    free(stored);
    return list;
}

uint32_t org_words_count(yyjson_mut_doc *doc, const char *text)
{
    return admin_words_count(proto_str_of(as_stored(doc, text)));
}

const char *org_word_quoted(yyjson_mut_doc *doc, struct proto_str word)
{
    char *quoted = tree_alloc(doc, 2 * (size_t)word.n + sizeof "\"\""), *end = quoted;
    *end++ = '"';
    for (uint32_t i = 0; i < word.n; i++) {
        if (word.p[i] == '"')
            *end++ = '"';
        *end++ = word.p[i];
    }
    *end = '"';
    return quoted;
}

static const char *quote_each(yyjson_mut_doc *doc, const char *list)
{
    struct proto_str rest = proto_str_of(list);
    yyjson_mut_val *lines = yyjson_mut_arr(doc);
    for (struct proto_str word; (word = proto_words_next(&rest)).n > 0;)
        yyjson_mut_arr_add_str(doc, lines, org_word_quoted(doc, word));
    return tree_join(doc, lines, "\n");
}

static const char *quote_if_needed(yyjson_mut_doc *doc, const char *list)
{
    const char *quoted = quote_each(doc, list);
    char *typed = tree_alloc(doc, strlen(quoted) + 1);
    memcpy(typed, quoted, strlen(quoted) + 1);
    admin_words_restore_signs(typed);
    /* A comma behind a curly quote would end its phrase, so such a list keeps its small forms. */
    if (strcmp(typed, quoted) != 0 && strcmp(as_stored(doc, typed), as_stored(doc, quoted)) == 0)
        return typed;
    if (strcmp(as_stored(doc, list), list) == 0)
        return list;
    return quoted;
}

yyjson_mut_val *org_words(yyjson_mut_doc *doc, yyjson_mut_val *stored)
{
    /* A list from an early release may have signs that today's form spells differently. */
    const char *list = as_stored(doc, quote_if_needed(doc, admin_text(stored).p));
    return yyjson_mut_str(doc, quote_if_needed(doc, list));
}

const char *org_words_of_both(yyjson_mut_doc *doc, const char *list, const char *other)
{
    const char *const lists[] = {list, other};
    yyjson_mut_val *words = yyjson_mut_arr(doc);
    size_t before = 0;
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        struct proto_str rest = proto_str_of(as_stored(doc, lists[i]));
        before = yyjson_mut_arr_size(words);
        for (struct proto_str word; (word = proto_words_next(&rest)).n > 0;)
            tree_add(doc, words, admin_copy(doc, word).p);
    }
    if (yyjson_mut_arr_size(words) == before)
        return list;
    return quote_if_needed(doc, tree_join(doc, words, "\n"));
}
