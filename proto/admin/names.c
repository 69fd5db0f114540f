/* SPDX-License-Identifier: Apache-2.0
 * Spellings have the same hash of their folded text. Two names with the same hash by chance only
 * cause a needless notice.
 */
#include "proto/admin/names.h"

#include "proto/base/hash.h"
#include "proto/base/typed.h"
#include "proto/models/family.h"
#include "proto/text/text.h"

#include <stdlib.h>
#include <utf8proc.h>

enum { CODES_MAX = 6 * PROTO_NAME_MAX }; /* three bytes decompose into at most 18 code points */

struct entry {
    uint64_t hash;
    uint32_t at, n; /* in `texts` */
};

struct proto_str admin_name_in_sum(const struct proto_usage_row *row, unsigned dimension)
{
#define X(name) [PROTO_BY_##name] = row->name,
    const struct proto_str names[] = {PROTO_USAGE_NAMES(X)};
#undef X
    if (dimension >= PROTO_BY_customer && dimension < PROTO_BY_time)
        return names[dimension];
    return dimension == PROTO_BY_key ? row->key_label : row->team_name;
}

/* ---- folding ---- */

/* Returns the number of code points; 0: it is not UTF-8. */
static size_t decompose(struct proto_str s, unsigned options, int32_t codes[CODES_MAX])
{
    options |= UTF8PROC_DECOMPOSE;
    /* NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are bits */
    const ptrdiff_t n = utf8proc_decompose((const uint8_t *)s.p, s.n, codes, CODES_MAX, options);
    return n > 0 && n <= CODES_MAX ? (size_t)n : 0;
}

/* Unicode does not decompose these letters, but people leave out their strokes. */
static int32_t without_stroke(int32_t code)
{
    static const int32_t pairs[][2] = {
        {0xf8, 'o'}, {0x111, 'd'}, {0x127, 'h'}, {0x131, 'i'}, {0x142, 'l'}};
    for (size_t i = 0; code >= pairs[0][0] && i < sizeof pairs / sizeof *pairs; i++)
        if (code == pairs[i][0])
            return pairs[i][1];
    return code;
}

/* Without blanks at its ends, and without quotes that were typed or pasted around it. */
static struct proto_str bare(struct proto_str name)
{
    name = proto_name_trim(name);
    size_t n = name.n;
    (void)base_typed_unquote(&name.p, &n);
    return proto_name_trim((struct proto_str){name.p, (uint32_t)n});
}

static bool is_second_space(const int32_t *codes, size_t i)
{
    return i > 0 && codes[i] == ' ' && codes[i - 1] == ' ';
}

/* Only the block Combining Diacritical Marks counts as accents. The marks of Indic scripts and Thai
 * are vowels: without them, different names would be the same. */
static uint64_t hash_of(struct proto_str name)
{
    int32_t codes[CODES_MAX];
    const size_t n =
        decompose(bare(name), UTF8PROC_CASEFOLD | UTF8PROC_COMPAT | UTF8PROC_IGNORE, codes);
    uint64_t hash = 0;
    for (size_t i = 0; i < n; i++)
        if ((codes[i] < 0x300 || codes[i] > 0x36f) && !is_second_space(codes, i))
            hash = base_hash_fold(hash ^ (uint32_t)without_stroke(codes[i]));
    return hash;
}

bool admin_names_alike(struct proto_str a, struct proto_str b)
{
    return a.n > 0 && b.n > 0 && b.n <= PROTO_NAME_MAX && hash_of(a) == hash_of(b);
}

bool admin_names_one_typo(struct proto_str a, struct proto_str b)
{
    int32_t x[CODES_MAX], y[CODES_MAX];
    size_t nx = decompose(a, UTF8PROC_CASEFOLD, x), ny = decompose(b, UTF8PROC_CASEFOLD, y), at = 0;
    if (nx == 0 || ny == 0)
        return false;
    while (at < nx && at < ny && x[at] == y[at])
        at++;
    while (nx > at && ny > at && x[nx - 1] == y[ny - 1]) {
        nx--;
        ny--;
    }
    const bool swapped = nx == at + 2 && ny == nx && x[at] == y[at + 1] && x[at + 1] == y[at];
    return swapped || (nx <= at + 1 && ny <= at + 1);
}

static bool are_alike(struct proto_str a, struct proto_str b, unsigned options)
{
    int32_t of_a[CODES_MAX], of_b[CODES_MAX];
    const size_t n = decompose(a, options, of_a);
    return n == decompose(b, options, of_b) && memcmp(of_a, of_b, n * sizeof *of_a) == 0;
}

static bool has_two_spaces(struct proto_str name)
{
    return name.n > 0 && memmem(name.p, name.n, "  ", 2) != NULL;
}

const char *admin_names_difference(struct proto_str a, struct proto_str b)
{
    if (proto_str_eq(proto_name_trim(a), proto_name_trim(b)))
        return "blanks at the ends";
    if ((bare(a).n < proto_name_trim(a).n) != (bare(b).n < proto_name_trim(b).n))
        return "the quotes around it";
    if (has_two_spaces(bare(a)) != has_two_spaces(bare(b)))
        return "the number of blanks";
    if (are_alike(a, b, 0))
        return "how accents are encoded (composed or decomposed)";
    if (are_alike(a, b, UTF8PROC_COMPAT | UTF8PROC_IGNORE))
        return "characters that look alike or are invisible";
    return "case or accents";
}

/* ---- a set ---- */

struct admin_names *admin_names_new(const struct admin_names_of *of)
{
    struct admin_names *set = calloc(1, sizeof *set);
    if (set)
        *set = (struct admin_names){.of = *of, .users = 1};
    return set;
}

void admin_names_add(struct admin_names *set, struct proto_str name)
{
    const struct entry e = {hash_of(name), (uint32_t)set->texts.end, name.n};
    if (base_buf_add(&set->texts, name.p, name.n) == 0 &&
        base_buf_add(&set->entries, &e, sizeof e) == 0)
        set->n++;
    else
        set->partial = true;
}

static int compare(const void *first, const void *second)
{
    const struct entry *a = first, *b = second;
    if (a->hash != b->hash)
        return a->hash < b->hash ? -1 : 1;
    return (a->at > b->at) - (a->at < b->at);
}

void admin_names_sort(struct admin_names *set)
{
    if (set->n > 1)
        qsort(set->entries.base, set->n, sizeof(struct entry), compare);
}

void admin_names_release(struct admin_names *set)
{
    if (!set || --set->users > 0)
        return;
    base_buf_close(&set->entries);
    base_buf_close(&set->texts);
    free(set);
}

/* The place of the first entry whose hash is not lower. */
static uint32_t first_of(const struct entry *e, uint32_t n, uint64_t hash)
{
    uint32_t low = 0;
    while (low < n) {
        const uint32_t middle = low + (n - low) / 2;
        if (e[middle].hash < hash)
            low = middle + 1;
        else
            n = middle;
    }
    return low;
}

bool admin_names_have_dated(const struct admin_names *set, struct proto_str model)
{
    const struct entry *e = (const void *)set->entries.base;
    for (uint32_t i = 0; i < set->n; i++) {
        const struct proto_str name = {(const char *)set->texts.base + e[i].at, e[i].n};
        if (name.n > model.n && proto_str_eq(proto_model_undated(name), model))
            return true;
    }
    return false;
}

bool admin_names_next(const struct admin_names *set, struct proto_str name, uint32_t *at,
                      struct proto_str *spelling)
{
    const struct entry *e = (const void *)set->entries.base;
    const uint64_t hash = *at == 0 ? hash_of(name) : e[*at - 1].hash;
    const uint32_t i = *at == 0 ? first_of(e, set->n, hash) : *at;
    if (i == set->n || e[i].hash != hash)
        return false;
    *spelling = (struct proto_str){set->texts.base + e[i].at, e[i].n};
    *at = i + 1;
    return true;
}

/* ---- the shelf ---- */

void admin_shelf_put(struct admin_shelf *shelf, struct admin_names *set, uint64_t until_ms)
{
    unsigned leaves = 0; /* an earlier set of these names, or else the oldest one */
    while (leaves < ADMIN_NAMES_SHELVED - 1 && shelf->set[leaves] &&
           memcmp(&shelf->set[leaves]->of, &set->of, sizeof set->of) != 0)
        leaves++;
    admin_names_release(shelf->set[leaves]);
    for (; leaves > 0; leaves--)
        shelf->set[leaves] = shelf->set[leaves - 1];
    shelf->set[0] = set;
    set->users++;
    set->until_ms = until_ms;
}

struct admin_names *admin_shelf_find(struct admin_shelf *shelf, const struct admin_names_of *of,
                                     uint64_t now_ms)
{
    for (unsigned i = 0; i < ADMIN_NAMES_SHELVED && shelf->set[i]; i++) {
        struct admin_names *set = shelf->set[i];
        if (memcmp(&set->of, of, sizeof *of) == 0 && now_ms < set->until_ms) {
            set->users++;
            return set;
        }
    }
    return NULL;
}

void admin_shelf_close(struct admin_shelf *shelf)
{
    for (unsigned i = 0; i < ADMIN_NAMES_SHELVED; i++)
        admin_names_release(shelf->set[i]);
    *shelf = (struct admin_shelf){0};
}
