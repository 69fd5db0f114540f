/* SPDX-License-Identifier: Apache-2.0
 * The HTML has its styles in each element, because mail programs drop what they do not know. The
 * classes only serve dark mode.
 */
#include "edge/courier/format.h"

#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#define EOL "\r\n"

enum {
    WORD_BYTES = 42,    /* of text in one encoded word, which may have 75 characters */
    LINE_TEXT = 78,     /* a longer line of a field is folded (RFC 5322, section 2.1.1) */
    SUBJECT_TEXT = 200, /* bytes of a subject; the rest is in the mail */
};

/* ---- plain text ---- */

char *format_mail_text(const struct letter *l)
{
    char *text = NULL;
    size_t n;
    FILE *f = open_memstream(&text, &n);
    if (f == NULL)
        return NULL;
    fprintf(f, "%s" EOL, l->title);
    if (l->intro[0] != '\0')
        fprintf(f, EOL "%s" EOL, l->intro);
    for (unsigned i = 0; i < l->n; i++) {
        const struct letter_note *note = &l->note[i];
        fprintf(f, EOL);
        fprintf(f, "%s" EOL, l->n > 1 ? note->title : note->text);
        if (l->n == 1 && note->n > 0)
            fprintf(f, EOL);
        for (unsigned k = 0; k < note->n; k++)
            fprintf(f, "%s: %s" EOL, note->fact[k].name, note->fact[k].value);
    }
    if (l->button != NULL)
        fprintf(f, EOL "%s:" EOL "%s" EOL, l->button, l->link);
    if (l->left_out > 0)
        fprintf(f, EOL "And %u more." EOL, l->left_out);
    if (l->sender[0] != '\0')
        fprintf(f, EOL "-- " EOL "%s" EOL, l->sender);
    return fclose(f) == 0 ? text : NULL;
}

/* ---- HTML ---- */

static void put_escaped(FILE *f, const char *text)
{
    static const char *const entities[UCHAR_MAX + 1] = {
        ['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;"};
    for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
        if (entities[*p] != NULL)
            fputs(entities[*p], f);
        else
            fputc(*p, f);
}

static void put_element(FILE *f, const char *open, const char *text, const char *close)
{
    fputs(open, f);
    put_escaped(f, text);
    fputs(close, f);
}

static const char head[] =
    "<!doctype html>" EOL "<html lang=\"en\"><head><meta charset=\"utf-8\">" EOL
    "<meta name=\"viewport\" content=\"width=device-width\">" EOL
    "<meta name=\"color-scheme\" content=\"light dark\">" EOL "<style>" EOL
    ":root{color-scheme:light dark}" EOL "@media (prefers-color-scheme:dark){" EOL
    ".page{background:#16181c!important}" EOL
    ".card{background:#22252b!important;border-color:#3a3f48!important}" EOL
    ".text{color:#e8eaed!important}" EOL ".soft{color:#a5abb5!important}" EOL
    ".rail{background:#3a3f48!important}" EOL "}" EOL "</style></head>" EOL
    "<body class=\"page\" style=\"margin:0;padding:24px 12px;background:#f3f4f6;"
    "font-family:-apple-system,'Segoe UI',Roboto,Helvetica,Arial,sans-serif\">" EOL
    "<div class=\"card\" style=\"max-width:560px;margin:0 auto;padding:24px;background:#ffffff;"
    "border:1px solid #d9dce1;border-radius:8px\">" EOL;

/* How much of the budget is spent. */
static void put_bar(FILE *f, unsigned percent)
{
    const unsigned width = percent < 100 ? percent : 100;
    fprintf(f,
            "<div class=\"rail\" style=\"margin:12px 0;height:8px;background:#e4e6ea;"
            "border-radius:4px\"><div style=\"width:%u%%;height:8px;background:%s;"
            "border-radius:4px\"></div></div>" EOL,
            width, percent >= 100 ? "#d0342c" : "#d98a00");
}

static void put_note(FILE *f, const struct letter_note *n, bool alone)
{
    if (!alone)
        put_element(f,
                    "<h2 class=\"text\" style=\"margin:24px 0 0;font-size:16px;line-height:22px;"
                    "color:#1b1d21;overflow-wrap:anywhere\">",
                    n->title, "</h2>" EOL);
    if (n->percent > 0)
        put_bar(f, n->percent);
    if (alone)
        put_element(f,
                    "<p class=\"text\" style=\"margin:12px 0;font-size:16px;line-height:24px;"
                    "color:#1b1d21;overflow-wrap:anywhere\">",
                    n->text, "</p>" EOL);
    fputs("<table role=\"presentation\" style=\"border-collapse:collapse;font-size:14px;"
          "line-height:20px\">" EOL,
          f);
    for (unsigned i = 0; i < n->n; i++) {
        put_element(f,
                    "<tr><td class=\"soft\" style=\"padding:4px 16px 4px 0;vertical-align:top;"
                    "white-space:nowrap;color:#5b616b\">",
                    n->fact[i].name, "</td>");
        put_element(f,
                    "<td class=\"text\" style=\"padding:4px 0;color:#1b1d21;"
                    "overflow-wrap:anywhere\">",
                    n->fact[i].value, "</td></tr>" EOL);
    }
    fputs("</table>" EOL, f);
}

/* The link also stands there as text: people can see where it leads, and copy it. */
static void put_button(FILE *f, const struct letter *l)
{
    put_element(f, "<p style=\"margin:20px 0 12px\"><a href=\"", l->link, "\"");
    put_element(f,
                " style=\"display:inline-block;padding:10px 20px;border-radius:6px;font-size:16px;"
                "font-weight:600;background:#1f5fd6;color:#ffffff;text-decoration:none\">",
                l->button, "</a></p>" EOL);
    put_element(f,
                "<p class=\"soft\" style=\"margin:0;font-size:12px;line-height:18px;color:#5b616b;"
                "word-break:break-all\">",
                l->link, "</p>" EOL);
}

char *format_mail_html(const struct letter *l)
{
    static const char line[] = "<p class=\"soft\" style=\"margin:16px 0 0;font-size:14px;"
                               "line-height:20px;color:#5b616b\">";
    char *text = NULL;
    size_t n;
    FILE *f = open_memstream(&text, &n);
    if (f == NULL)
        return NULL;
    fputs(head, f);
    put_element(f,
                "<h1 class=\"text\" style=\"margin:0 0 8px;font-size:20px;line-height:28px;"
                "color:#1b1d21;overflow-wrap:anywhere\">",
                l->title, "</h1>" EOL);
    if (l->intro[0] != '\0')
        put_element(f, line, l->intro, "</p>" EOL);
    for (unsigned i = 0; i < l->n; i++)
        put_note(f, &l->note[i], l->n == 1);
    if (l->button != NULL)
        put_button(f, l);
    if (l->left_out > 0)
        fprintf(f, "%sAnd %u more.</p>" EOL, line, l->left_out);
    if (l->sender[0] != '\0')
        put_element(f, line, l->sender, "</p>" EOL);
    fputs("</div></body></html>" EOL, f);
    return fclose(f) == 0 ? text : NULL;
}

/* ---- the subject ---- */

/* Encoded words hold whole characters (RFC 2047, section 5). Returns how many bytes fit. */
static size_t word_length(const char *text, size_t n)
{
    size_t fits = n < WORD_BYTES ? n : WORD_BYTES;
    while (fits > 0 && fits < n && ((unsigned char)text[fits] & 0xc0) == 0x80)
        fits--;
    return fits;
}

static void put_encoded(FILE *f, const char *text, size_t left)
{
    char word[sodium_base64_ENCODED_LEN(WORD_BYTES, sodium_base64_VARIANT_ORIGINAL)];
    const char *p = text;
    for (size_t n; left > 0; p += n, left -= n) {
        n = word_length(p, left);
        sodium_bin2base64(word, sizeof word, (const uint8_t *)p, n, sodium_base64_VARIANT_ORIGINAL);
        fprintf(f, "%s=?utf-8?B?%s?=", p == text ? "" : EOL " ", word);
    }
}

/* A reader would decode what begins with "=?", and drop a blank at the start. */
static bool is_plain(const char *text, size_t n)
{
    for (size_t i = 0; i < n; i++)
        if (text[i] < ' ' || text[i] > '~')
            return false;
    return text[0] != ' ' && memmem(text, n, "=?", 2) == NULL;
}

/* Folds only at single blanks: some readers make one blank of several there. So a line with a very
 * long word stays longer than LINE_TEXT, but far below the limit of 998. */
static void put_plain(FILE *f, const char *text, size_t n)
{
    size_t column = strlen("Subject:");
    for (size_t at = 0, end; at < n; at = end + 1) {
        for (end = at + 1; end < n; end++)
            if (text[end] == ' ' && text[end - 1] != ' ' && text[end + 1] != ' ')
                break;
        if (at > 0 && column + 1 + end - at > LINE_TEXT) {
            fputs(EOL, f);
            column = 0;
        }
        fprintf(f, " %.*s", (int)(end - at), text + at);
        column += 1 + end - at;
    }
}

char *format_mail_subject(const struct letter *l)
{
    char *text = NULL;
    size_t size, n = strlen(l->title);
    FILE *f = open_memstream(&text, &size);
    if (f == NULL)
        return NULL;
    while (n > SUBJECT_TEXT || (l->title[n] & 0xc0) == 0x80 || (n > 0 && l->title[n - 1] == ' '))
        n--;
    fputs("Subject:", f);
    if (is_plain(l->title, n)) {
        put_plain(f, l->title, n);
    } else if (n > 0) {
        fputc(' ', f);
        put_encoded(f, l->title, n);
    }
    return fclose(f) == 0 ? text : NULL;
}

/* ---- the sender ---- */

static void put_quoted(FILE *f, const char *text)
{
    fputc('"', f);
    for (; *text != '\0'; text++) {
        if (*text == '"' || *text == '\\')
            fputc('\\', f);
        fputc(*text, f);
    }
    fputc('"', f);
}

static bool is_ascii(const char *text)
{
    while (*text != '\0' && (unsigned char)*text <= '~')
        text++;
    return *text == '\0';
}

/* Returns whether the name is valid in a field as it is: its quotes are paired, and enclose all
 * specials (RFC 5322, section 3.2.3). If so, `meaning` gets the name without that quoting.
 * A bare dot is obsolete but valid, and stays if the operator has quoted or encoded a part. */
static bool read_phrase(const char *name, char *meaning)
{
    const bool allows_dot = strchr(name, '"') != NULL || strstr(name, "=?") != NULL;
    bool in_quotes = false;
    for (const char *p = name; *p != '\0'; p++) {
        const bool is_special = strchr("()<>[]:;@\\,", *p) != NULL || (*p == '.' && !allows_dot);
        if (is_special && !in_quotes)
            return false;
        if (*p == '"') {
            in_quotes = !in_quotes;
            continue;
        }
        if (*p == '\\' && p[1] != '\0')
            p++;
        *meaning++ = *p;
    }
    *meaning = '\0';
    return !in_quotes;
}

char *format_mail_sender(const char *name, const char *address)
{
    char *text = NULL;
    size_t size;
    if (name[0] == '\0')
        return strdup(address);
    char *meaning = strdup(name);
    FILE *f = meaning != NULL ? open_memstream(&text, &size) : NULL;
    if (f == NULL) {
        free(meaning);
        return NULL;
    }
    const bool is_phrase = read_phrase(name, meaning);
    if (!is_ascii(name)) {
        const char *shown = is_phrase ? meaning : name;
        put_encoded(f, shown, strlen(shown));
        fputs(EOL, f);
    } else if (is_phrase) {
        fputs(name, f);
    } else {
        put_quoted(f, name);
    }
    free(meaning);
    fprintf(f, " <%s>", address);
    return fclose(f) == 0 ? text : NULL;
}
