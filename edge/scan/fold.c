/* SPDX-License-Identifier: Apache-2.0
 * Folding: see fold.h. utf8proc knows Unicode. It is asked once for a character, and never for ASCII.
 */
#include "edge/scan/fold.h"

#include <uchar.h>
#include <utf8proc.h>

enum { PARTS_MAX = 4, TAGS = 0xe0000 };

static bool within(int32_t code, int32_t first, int32_t last)
{
    return code >= first && code <= last;
}

/* The marks of Indic scripts are vowels, so they are not among these. */
static bool is_accent(int32_t code)
{
    return within(code, 0x300, 0x36f) || within(code, 0x64b, 0x655) ||
           within(code, 0x1ab0, 0x1aff) || within(code, 0x1dc0, 0x1dff) ||
           within(code, 0x20d0, 0x20ff) || within(code, 0xfe20, 0xfe2f);
}

/* A letter and its capital must fold alike. So a letter is here if either one looks Latin. */
static int32_t plain_letter(int32_t code)
{
    static const struct {
        const char32_t *from;
        const char *to;
    } alike[] = {
        {U"авекмнорстухѕіјԁһӏԛԝү", "abekmhopctyxsijdhlqwy"},
        {U"αβεζηικμνορτυχϳ", "abezhikmnoptyxj"},
        {U"ᴀʙᴄᴅᴇꜰɢʜɪᴊᴋʟᴍɴᴏᴘʀꜱᴛᴜᴠᴡʏᴢ", "abcdefghijklmnoprstuvwyz"},
        {U"ıȷɑɡøđłħօս", "ijagodlhou"},
    };
    const int32_t lower = utf8proc_tolower(utf8proc_toupper(code));
    for (size_t row = 0; row < SCAN_COUNT(alike); row++)
        for (size_t i = 0; alike[row].from[i]; i++)
            if (alike[row].from[i] == (char32_t)lower)
                return alike[row].to[i] - (lower == code ? 0 : 'a' - 'A');
    return lower;
}

static int32_t plain(int32_t code)
{
    if (code < 0x80)
        return code;
    if (within(code, 0x2018, 0x201b) || code == 0x2bc)
        return '\'';
    if (within(code, 0x660, 0x669) || within(code, 0x6f0, 0x6f9)) /* Arabic digits */
        return '0' + code % 16;
    if (code == 0x2212) /* minus */
        return '-';
    switch (utf8proc_category(code)) {
    case UTF8PROC_CATEGORY_LU:
    case UTF8PROC_CATEGORY_LL:
        return plain_letter(code);
    case UTF8PROC_CATEGORY_PD:
        return '-';
    case UTF8PROC_CATEGORY_PI:
    case UTF8PROC_CATEGORY_PF:
        return '"';
    case UTF8PROC_CATEGORY_CC:
    case UTF8PROC_CATEGORY_ZS:
    case UTF8PROC_CATEGORY_ZL:
    case UTF8PROC_CATEGORY_ZP:
        return ' ';
    case UTF8PROC_CATEGORY_PO: /* it must end a word, and must not continue an address */
        return '|';
    default:
        return code;
    }
}

/* Writes the characters that `code` stands for, and returns their number. */
static ptrdiff_t decompose(int32_t code, int32_t parts[PARTS_MAX])
{
    const utf8proc_property_t *property = utf8proc_get_property(code);
    if (within(code, TAGS + ' ', TAGS + '~')) { /* people do not see tags, but models read them */
        parts[0] = code - TAGS;
        return 1;
    }
    if (property->ignorable || property->category == UTF8PROC_CATEGORY_CF)
        return 0;
    if (code == 0xdf || code == 0x1e9e) { /* sharp s */
        parts[0] = parts[1] = 's';
        return 2;
    }
    const ptrdiff_t count =
        utf8proc_decompose_char(code, parts, PARTS_MAX, UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT, NULL);
    /* A trade mark sign or a footnote's number must not become a part of the word before it. */
    if (count >= 1 && count <= PARTS_MAX &&
        (property->decomp_type != UTF8PROC_DECOMP_TYPE_SUPER ||
         property->category == UTF8PROC_CATEGORY_LM))
        return count;
    parts[0] = code;
    return 1;
}

static struct scan_folded fold_character(int32_t code)
{
    struct scan_folded folded = {.code = (uint32_t)code & 0xffffff};
    int32_t parts[PARTS_MAX];
    uint8_t bytes[4 * PARTS_MAX];
    size_t size = 0;
    const ptrdiff_t count = decompose(code, parts);
    for (ptrdiff_t i = 0; i < count; i++)
        if (!is_accent(parts[i]))
            size += (size_t)utf8proc_encode_char(plain(parts[i]), bytes + size);
    folded.same = size > sizeof folded.bytes || (size > 0 && plain(parts[0]) == code);
    if (!folded.same) {
        folded.size = size & 7;
        memcpy(folded.bytes, bytes, size);
    }
    return folded;
}

static inline uint32_t unusual(scan_block block)
{
    return SCAN_BITS(SCAN_WITHIN(block, ' ', '~') | SCAN_WITHIN(block, '\t', '\r')) ^ 0xffff;
}

bool scan_fold(struct scan_fold_cache *cache, struct scan_text text, struct scan_view *view)
{
    static const struct scan_folded dropped = {0}, space = {.size = 1, .bytes = " "};
    uint32_t done = 0;
    scan_view_begin(view, text);
    for (uint32_t at = 0;
         scan_at(text, at) >= 0x80 || (at = scan_find(text, at, unusual)) < text.size;) {
        int32_t code;
        const ptrdiff_t size = utf8proc_iterate(text.bytes + at, text.size - at, &code);
        const uint32_t end = at + (size > 0 ? (uint32_t)size : 1);
        /* Broken UTF-8 and NUL separate words. Other control characters are invisible. */
        const struct scan_folded *folded = size < 1 || code == 0 ? &space : &dropped;
        if (size > 1) {
            struct scan_folded *entry = &cache->entries[code % SCAN_FOLD_CACHE];
            if (entry->code != code)
                *entry = fold_character(code);
            folded = entry;
        }
        if (!folded->same) {
            scan_view_copy(view, done, at);
            scan_view_put(view, folded->bytes, folded->size, at, false);
            done = end;
        }
        at = end;
    }
    if (done > 0)
        scan_view_copy(view, done, text.size);
    return done > 0;
}
