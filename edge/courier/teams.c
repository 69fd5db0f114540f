/* SPDX-License-Identifier: Apache-2.0
 * Customers' texts stand in TextRuns, where no Markdown is read, so they cannot make links.
 */
#include "edge/courier/format.h"

#include <stdio.h>
#include <yyjson.h>

enum style { PLAIN, BOLD, TITLE };

static void add_run(yyjson_mut_doc *d, yyjson_mut_val *inlines, const char *text, enum style style)
{
    yyjson_mut_val *run = yyjson_mut_arr_add_obj(d, inlines);
    yyjson_mut_obj_add_str(d, run, "type", "TextRun");
    yyjson_mut_obj_add_strcpy(d, run, "text", text);
    if (style != PLAIN)
        yyjson_mut_obj_add_str(d, run, "weight", "Bolder");
    if (style == TITLE)
        yyjson_mut_obj_add_str(d, run, "size", "Large");
}

static yyjson_mut_val *add_line(yyjson_mut_doc *d, yyjson_mut_val *body, const char *spacing)
{
    yyjson_mut_val *line = yyjson_mut_arr_add_obj(d, body);
    yyjson_mut_obj_add_str(d, line, "type", "RichTextBlock");
    yyjson_mut_obj_add_str(d, line, "spacing", spacing);
    return yyjson_mut_obj_add_arr(d, line, "inlines");
}

static void add_note(yyjson_mut_doc *d, yyjson_mut_val *body, const struct letter_note *n,
                     bool alone)
{
    char name[64];
    add_run(d, add_line(d, body, alone ? "Medium" : "Large"), alone ? n->text : n->title,
            alone ? PLAIN : BOLD);
    for (unsigned i = 0; i < n->n; i++) {
        yyjson_mut_val *line = add_line(d, body, "Small");
        snprintf(name, sizeof name, "%s: ", n->fact[i].name);
        add_run(d, line, name, BOLD);
        add_run(d, line, n->fact[i].value, PLAIN);
    }
}

static yyjson_mut_val *card(yyjson_mut_doc *d, const struct letter *l)
{
    char more[64];
    yyjson_mut_val *c = yyjson_mut_obj(d);
    yyjson_mut_obj_add_str(d, c, "$schema", "http://adaptivecards.io/schemas/adaptive-card.json");
    yyjson_mut_obj_add_str(d, c, "type", "AdaptiveCard");
    yyjson_mut_obj_add_str(d, c, "version", "1.2"); /* the first with RichTextBlock */
    yyjson_mut_val *body = yyjson_mut_obj_add_arr(d, c, "body");
    add_run(d, add_line(d, body, "None"), l->title, TITLE);
    if (l->intro[0] != '\0')
        add_run(d, add_line(d, body, "Small"), l->intro, PLAIN);
    for (unsigned i = 0; i < l->n; i++)
        add_note(d, body, &l->note[i], l->n == 1);
    if (l->left_out > 0) {
        snprintf(more, sizeof more, "And %u more.", l->left_out);
        add_run(d, add_line(d, body, "Large"), more, PLAIN);
    }
    if (l->sender[0] != '\0')
        add_run(d, add_line(d, body, "Medium"), l->sender, PLAIN);
    if (l->button != NULL) {
        yyjson_mut_val *action = yyjson_mut_arr_add_obj(d, yyjson_mut_obj_add_arr(d, c, "actions"));
        yyjson_mut_obj_add_str(d, action, "type", "Action.OpenUrl");
        yyjson_mut_obj_add_str(d, action, "title", l->button);
        yyjson_mut_obj_add_strcpy(d, action, "url", l->link);
    }
    return c;
}

char *format_teams(const struct letter *l)
{
    yyjson_mut_doc *d = yyjson_mut_doc_new(NULL);
    if (d == NULL)
        return NULL;
    yyjson_mut_val *root = yyjson_mut_obj(d);
    yyjson_mut_obj_add_str(d, root, "type", "message");
    yyjson_mut_val *one = yyjson_mut_arr_add_obj(d, yyjson_mut_obj_add_arr(d, root, "attachments"));
    yyjson_mut_obj_add_str(d, one, "contentType", "application/vnd.microsoft.card.adaptive");
    yyjson_mut_obj_add_null(d, one, "contentUrl");
    yyjson_mut_obj_add_val(d, one, "content", card(d, l));
    char *text = yyjson_mut_val_write(root, 0, NULL);
    yyjson_mut_doc_free(d);
    return text;
}
