/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/label_index.h"

#include "ledger/core/progress.h"

#include <sys/param.h>

/* ---- folding ---- */

static struct proto_str skip(struct proto_str text, uint32_t n)
{
    return core_str(text.p + n, text.n - n);
}

/* Removes the spaces and control characters at both ends, and the prefixes that force a name. A
 * lookup also ignores U+1680, which is the only space that proto_name_trim() keeps. */
static struct proto_str bare(struct proto_str text)
{
    static const char prefix[] = "name:", ogham[] = "\xe1\x9a\x80";
    const uint32_t wide = sizeof ogham - 1;
    for (;;) {
        text = proto_name_trim(text);
        if (text.n >= sizeof prefix && memcmp(text.p, prefix, sizeof prefix - 1) == 0)
            text = skip(text, sizeof prefix - 1);
        else if (text.n > 0 && (uint8_t)text.p[0] < ' ')
            text = skip(text, 1);
        else if (text.n > 0 && (uint8_t)text.p[text.n - 1] < ' ')
            text.n--;
        else if (text.n >= wide && memcmp(text.p, ogham, wide) == 0)
            text = skip(text, wide);
        else if (text.n >= wide && memcmp(text.p + text.n - wide, ogham, wide) == 0)
            text.n -= wide;
        else
            return text;
    }
}

/* Turns "#007" into "7". A text that is no number stays as it is. */
static struct proto_str plain_number(struct proto_str text)
{
    struct proto_str digits = text;
    if (digits.n > 1 && digits.p[0] == '#')
        digits = skip(digits, 1);
    for (uint32_t i = 0; i < digits.n; i++)
        if (digits.p[i] < '0' || digits.p[i] > '9')
            return text;
    while (digits.n > 1 && digits.p[0] == '0')
        digits = skip(digits, 1);
    return digits;
}

struct core_folded core_label_fold(struct proto_str label)
{
    char lower[PROTO_HINT_MAX];
    const uint32_t n = MIN(label.n, sizeof lower);
    for (uint32_t i = 0; i < n; i++) {
        lower[i] = label.p[i];
        if (lower[i] >= 'A' && lower[i] <= 'Z')
            lower[i] += 'a' - 'A';
    }
    const struct proto_str plain = plain_number(bare(core_str(lower, n)));
    struct core_folded folded = {.n = plain.n};
    memcpy(folded.text, plain.p, plain.n);
    return folded;
}

/* ---- entries ---- */

static void entry_key(struct core_key *k, const struct proto_uuid *org, uint8_t kind,
                      const struct core_folded *text)
{
    struct proto_hash hash;
    uint8_t tail[1 + sizeof(struct core_short_hash)] = {kind};
    proto_sha256_of(text->text, text->n, &hash);
    memcpy(tail + 1, hash.b, sizeof tail - 1);
    core_key_org_bytes(k, CORE_TABLE_label, org, tail, sizeof tail);
}

const struct core_label *core_label_find(struct core_machine *m, const struct proto_uuid *org,
                                         uint8_t kind, const struct core_folded *text)
{
    struct core_key k;
    entry_key(&k, org, kind, text);
    return core_get(m, &k);
}

void core_label_add(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                    struct proto_str text, uint32_t number)
{
    if (text.n == 0)
        return;
    const struct core_folded folded = core_label_fold(text);
    struct core_key k;
    entry_key(&k, org, kind, &folded);
    struct core_label *entry = core_get_to_change(m, &k, sizeof *entry);
    for (unsigned i = 0; i < CORE_LABEL_SHARERS; i++) {
        if (entry->number[i] == 0) {
            entry->number[i] = number;
            return;
        }
    }
    entry->is_crowded = true;
}

void core_label_remove(struct core_machine *m, const struct proto_uuid *org, uint8_t kind,
                       struct proto_str text, uint32_t number)
{
    const struct core_folded folded = core_label_fold(text);
    struct core_key k;
    entry_key(&k, org, kind, &folded);
    struct core_label *entry = core_get(m, &k);
    if (entry == NULL)
        return;
    for (unsigned i = 0; i < CORE_LABEL_SHARERS; i++)
        if (entry->number[i] == number)
            entry->number[i] = 0;
    core_touch(m, entry);
    if (proto_zero((const uint8_t *)entry, sizeof *entry))
        core_drop(m, entry);
}

/* ---- records ---- */

struct proto_str core_label_of(struct core_machine *m, const struct proto_uuid *org,
                               enum core_table table, uint32_t number)
{
    const void *record = core_get_numbered(m, table, org, number);
    if (record == NULL)
        return core_str("", 0);
    if (table == CORE_TABLE_key) {
        const struct core_apikey *key = record;
        return core_str(key->label, key->label_n);
    }
    const struct core_budget *budget = record;
    return core_str(budget->label, budget->label_n);
}

uint32_t core_labels_covered(struct core_machine *m, const struct proto_uuid *org,
                             enum core_table table)
{
    const struct core_progress progress = core_progress_get(m, org);
    if (table == CORE_TABLE_key)
        return progress.indexed_keys;
    return progress.indexed_budgets;
}

/* Returns the highest number that is covered afterwards. */
static uint32_t add_next(struct core_machine *m, const struct proto_uuid *org,
                         enum core_table table, uint32_t covered, uint32_t last)
{
    for (unsigned i = 0; i < CORE_LABELS_PER_COMMAND && covered < last; i++) {
        covered++;
        core_label_add(m, org, (uint8_t)table, core_label_of(m, org, table, covered), covered);
    }
    return covered;
}

void core_labels_advance(struct core_machine *m, const struct proto_uuid *id,
                         const struct core_org *org)
{
    if (core_machine_level(m) < PROTO_LEVEL_MANY_KEYS)
        return;
    const struct core_progress before = core_progress_get(m, id);
    if (before.indexed_keys == org->keys && before.indexed_budgets == org->budgets)
        return;
    struct core_progress *after = core_progress_change(m, id);
    after->indexed_keys = add_next(m, id, CORE_TABLE_key, before.indexed_keys, org->keys);
    after->indexed_budgets =
        add_next(m, id, CORE_TABLE_budget, before.indexed_budgets, org->budgets);
}

void core_label_change(struct core_machine *m, const struct proto_uuid *org, enum core_table table,
                       uint32_t number, struct proto_str former)
{
    const struct proto_str label = core_label_of(m, org, table, number);
    if (proto_str_eq(former, label) || number > core_labels_covered(m, org, table))
        return;
    core_label_remove(m, org, (uint8_t)table, former, number);
    core_label_add(m, org, (uint8_t)table, label, number);
}
