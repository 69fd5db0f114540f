/* SPDX-License-Identifier: Apache-2.0
 * Customers' texts stand in plain_text objects only, where no markup is read. There, too, Slack
 * wants &, < and > as entities.
 */
#include "edge/courier/format.h"

#include <stdio.h>
#include <yyjson.h>

enum { HEADER_MAX = 150, TEXT_MAX = 2000 }; /* characters that Slack takes */

/* Cut before the limit is passed; never inside a character or an entity. */
static yyjson_mut_val *escaped(yyjson_mut_doc *d, const char *text, size_t max)
{
    char out[TEXT_MAX + 8];
    size_t n = 0;
    for (const char *p = text; *p != '\0';) {
        const char *as = *p == '&' ? "&amp;" : *p == '<' ? "&lt;" : *p == '>' ? "&gt;" : NULL;
        size_t from = 1;
        while (as == NULL && ((unsigned char)p[from] & 0xc0) == 0x80)
            from++;
        const size_t to = as != NULL ? strlen(as) : from;
        if (n + to > max)
            break;
        memcpy(out + n, as != NULL ? as : p, to);
        n += to;
        p += from;
    }
    return yyjson_mut_strncpy(d, out, n);
}

static yyjson_mut_val *plain(yyjson_mut_doc *d, const char *text, size_t max)
{
    yyjson_mut_val *o = yyjson_mut_obj(d);
    yyjson_mut_obj_add_str(d, o, "type", "plain_text");
    yyjson_mut_obj_add_val(d, o, "text", escaped(d, text, max));
    yyjson_mut_obj_add_bool(d, o, "emoji", false);
    return o;
}

static yyjson_mut_val *block(yyjson_mut_doc *d, yyjson_mut_val *blocks, const char *type)
{
    yyjson_mut_val *b = yyjson_mut_arr_add_obj(d, blocks);
    yyjson_mut_obj_add_str(d, b, "type", type);
    return b;
}

static void add_text(yyjson_mut_doc *d, yyjson_mut_val *blocks, const char *type, const char *text)
{
    yyjson_mut_obj_add_val(d, block(d, blocks, type), "text",
                           plain(d, text, *type == 'h' ? HEADER_MAX : TEXT_MAX));
}

static void add_facts(yyjson_mut_doc *d, yyjson_mut_val *blocks, const struct letter_note *n)
{
    char line[LETTER_LINE + 32];
    if (n->n == 0)
        return;
    yyjson_mut_val *fields = yyjson_mut_obj_add_arr(d, block(d, blocks, "section"), "fields");
    for (unsigned i = 0; i < n->n; i++) {
        snprintf(line, sizeof line, "%s: %s", n->fact[i].name, n->fact[i].value);
        yyjson_mut_arr_append(fields, plain(d, line, TEXT_MAX));
    }
}

/* The link is the operator's own text. A button would need an app that answers Slack. */
static void add_link(yyjson_mut_doc *d, yyjson_mut_val *blocks, const struct letter *l)
{
    char link[2 * LETTER_LINE];
    snprintf(link, sizeof link, "<%s|%s>", l->link, l->button);
    yyjson_mut_val *text = yyjson_mut_obj_add_obj(d, block(d, blocks, "section"), "text");
    yyjson_mut_obj_add_str(d, text, "type", "mrkdwn");
    yyjson_mut_obj_add_strcpy(d, text, "text", link);
}

char *format_slack(const struct letter *l)
{
    char more[64];
    yyjson_mut_doc *d = yyjson_mut_doc_new(NULL);
    if (d == NULL)
        return NULL;
    yyjson_mut_val *root = yyjson_mut_obj(d);
    yyjson_mut_obj_add_val(d, root, "text", escaped(d, l->title, TEXT_MAX)); /* of notifications */
    yyjson_mut_val *blocks = yyjson_mut_obj_add_arr(d, root, "blocks");
    add_text(d, blocks, "header", l->title);
    if (l->intro[0] != '\0')
        add_text(d, blocks, "section", l->intro);
    for (unsigned i = 0; i < l->n; i++) {
        add_text(d, blocks, "section", l->n > 1 ? l->note[i].title : l->note[i].text);
        add_facts(d, blocks, &l->note[i]);
    }
    if (l->left_out > 0) {
        snprintf(more, sizeof more, "And %u more.", l->left_out);
        add_text(d, blocks, "section", more);
    }
    if (l->button != NULL)
        add_link(d, blocks, l);
    if (l->sender[0] != '\0')
        yyjson_mut_arr_append(yyjson_mut_obj_add_arr(d, block(d, blocks, "context"), "elements"),
                              plain(d, l->sender, TEXT_MAX));
    char *text = yyjson_mut_val_write(root, 0, NULL);
    yyjson_mut_doc_free(d);
    return text;
}
