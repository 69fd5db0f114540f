/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/picks.h"

#include <sys/param.h>

/* Returns the place of the first pick that is at least `number`, or picks->n. */
static uint32_t place_of(const struct core_picks *picks, uint64_t number)
{
    uint32_t at = 0;
    while (at < picks->n && picks->number[at] < number)
        at++;
    return at;
}

void core_pick(struct core_picks *picks, uint32_t number)
{
    const uint32_t at = place_of(picks, number);
    if (number == 0 || (at < picks->n && picks->number[at] == number))
        return;
    if (picks->n == CORE_PICKS_MAX) {
        picks->overflow = true;
        return;
    }
    memmove(&picks->number[at + 1], &picks->number[at], (picks->n - at) * sizeof number);
    picks->number[at] = number;
    picks->n++;
}

/* Returns 0 if the label is no number of a record. */
static uint32_t number_in(const struct core_folded *label)
{
    uint64_t number = 0;
    for (uint32_t i = 0; i < label->n; i++) {
        if (label->text[i] < '0' || label->text[i] > '9')
            return 0;
        number = number * 10 + (unsigned)(label->text[i] - '0');
        if (number > UINT32_MAX)
            return 0;
    }
    return (uint32_t)number;
}

void core_pick_labelled(struct page *p, struct core_picks *picks, enum core_table table)
{
    picks->label = core_label_fold(p->q->label);
    picks->scanned = table;
    picks->scan_after = core_labels_covered(p->m, &p->q->org, table);
    core_pick(picks, number_in(&picks->label));
    const struct core_label *entry =
        core_label_find(p->m, &p->q->org, (uint8_t)table, &picks->label);
    if (entry == NULL)
        return;
    if (entry->is_crowded)
        picks->scan_after = 0;
    for (unsigned i = 0; i < CORE_LABEL_SHARERS; i++)
        core_pick(picks, entry->number[i]);
}

uint32_t core_hinted_team(struct page *p)
{
    if (p->q->scope == PROTO_SCOPE_team)
        return p->q->subject;
    if (p->q->scope != PROTO_SCOPE_key)
        return 0;
    const struct core_apikey *key =
        core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, p->q->subject);
    if (key == NULL)
        return 0;
    return key->team;
}

/* ---- the page ---- */

static bool has_label(struct page *p, const struct core_picks *picks, uint32_t number)
{
    const struct proto_str text = core_label_of(p->m, &p->q->org, picks->scanned, number);
    const struct core_folded label = core_label_fold(text);
    return text.n > 0 &&
           proto_str_eq(core_str(label.text, label.n), core_str(picks->label.text, picks->label.n));
}

void core_page_list_picks(struct page *p, const struct core_picks *picks, uint32_t last,
                          core_page_row *row)
{
    if (picks->overflow) {
        core_page_list(p, last, row);
        return;
    }
    uint32_t at = place_of(picks, p->after + UINT64_C(1));
    for (uint32_t done = p->after; done < last && p->m->failed == 0; done++) {
        uint64_t picked = UINT64_MAX, scanned = UINT64_MAX;
        if (at < picks->n)
            picked = picks->number[at];
        if (picks->scanned != 0)
            scanned = MAX(done, picks->scan_after) + UINT64_C(1);
        if (MIN(picked, scanned) > last)
            return;
        const uint32_t number = (uint32_t)MIN(picked, scanned);
        done = number - 1;
        bool goes_on;
        if (number == picked || has_label(p, picks, number))
            goes_on = core_page_wants_more(p) && row(p, number);
        else
            goes_on = core_page_skip(p);
        if (!goes_on) {
            p->next = done;
            return;
        }
        if (number == picked)
            at++;
    }
}
