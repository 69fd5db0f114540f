/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/prices/correction.h"

#include "proto/prices/import.h"

#include <stdlib.h>

enum { ABSENT = -1 };

/* The points of a row are sorted in this order (proto/rules/price.h). */
static int compare_places(const void *first, const void *second)
{
    const struct proto_point *a = first, *b = second;
    if (a->class != b->class)
        return a->class - b->class;
    if (a->unit != b->unit)
        return a->unit - b->unit;
    return (a->above > b->above) - (a->above < b->above);
}

static int64_t price_at(const struct proto_price *row, const struct proto_point *place)
{
    const struct proto_point *found =
        bsearch(place, row->points.e, row->points.n, sizeof *place, compare_places);
    if (!found)
        return ABSENT;
    return found->price;
}

/* A limit of 0 is not known, so it is neither wrong nor right. */
static bool correct_limit(uint32_t *limit, uint32_t wrong, uint32_t right)
{
    if (*limit != wrong || wrong == right || wrong == 0 || right == 0)
        return false;
    *limit = right;
    return true;
}

bool prices_correct(struct proto_price *row, const struct proto_price *wrong,
                    const struct proto_price *right)
{
    struct proto_point points[2 * PROTO_MAX_point];
    uint32_t n = 0;
    bool was_wrong = correct_limit(&row->max_input, wrong->max_input, right->max_input);
    was_wrong |= correct_limit(&row->max_output, wrong->max_output, right->max_output);
    for (uint32_t i = 0; i < row->points.n; i++) {
        struct proto_point point = row->points.e[i];
        if (point.price == price_at(wrong, &point))
            point.price = price_at(right, &point);
        was_wrong |= point.price != row->points.e[i].price;
        if (point.price != ABSENT)
            points[n++] = point;
    }
    for (uint32_t i = 0; i < right->points.n; i++) {
        const struct proto_point *point = &right->points.e[i];
        if (price_at(row, point) == ABSENT && price_at(wrong, point) == ABSENT) {
            points[n++] = *point;
            was_wrong = true;
        }
    }
    if (n > PROTO_MAX_point) {
        row->points = right->points;
        return true;
    }
    qsort(points, n, sizeof *points, compare_places);
    memcpy(row->points.e, points, n * sizeof *points);
    row->points.n = n;
    return was_wrong;
}

int prices_outdated(struct prices *p, char error[PRICES_ERROR_MAX])
{
    return prices_open(p, prices_outdated_text, strlen(prices_outdated_text), "2000-01-01", error);
}
