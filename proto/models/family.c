/* SPDX-License-Identifier: Apache-2.0
 * Reads a model's name part by part. family.h has the rules.
 */
#include "proto/models/family.h"

#define SEPARATORS "-_@:/"
#define DIGITS "0123456789"

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static uint32_t number_at(const char *p, size_t digits)
{
    uint32_t n = 0;
    for (size_t i = 0; i < digits; i++)
        n = n * 10 + (uint32_t)(p[i] - '0');
    return n;
}

/* Whether the text begins with whole parts of this form. A 9 in the form stands for any digit. */
static bool has_form(const char *p, const char *form)
{
    for (; *form != '\0'; p++, form++)
        if (*form == '9' ? !is_digit(*p) : *p != *form)
            return false;
    return strchr(SEPARATORS, *p) != NULL;
}

/* Returns the length of the date at p; 0: there is none. After a version, "05-20" is a date. */
static size_t read_date(const char *p, bool after_version, uint32_t *date)
{
    enum { CENTURY = 20000000, MONTHS = 12 };
    if (has_form(p, "2099-99-99")) {
        *date = number_at(p, 4) * 10000 + number_at(p + 5, 2) * 100 + number_at(p + 8, 2);
        return 10;
    }
    if (has_form(p, "99-2099") && !has_form(p + 3, "2099-99-99")) {
        *date = number_at(p + 3, 4) * 10000 + number_at(p, 2) * 100;
        return 7;
    }
    if (has_form(p, "20999999") || has_form(p, "099"))
        *date = number_at(p, strspn(p, DIGITS));
    else if (has_form(p, "299999"))
        *date = CENTURY + number_at(p, 6);
    else if (has_form(p, "2999") && number_at(p + 2, 2) <= MONTHS)
        *date = CENTURY + number_at(p, 4) * 100;
    else if (!has_form(p, "9999") || number_at(p, 2) > MONTHS)
        return after_version && has_form(p, "99-99") ? 5 : 0;
    return strspn(p, DIGITS);
}

/* Adds the numbers of "6" or "6.3" to the version. False: the n bytes are not such numbers. */
static bool read_numbers(const char *p, size_t n, struct proto_family *f, unsigned *numbers)
{
    uint32_t version[PROTO_VERSION_PARTS];
    unsigned count = *numbers;
    memcpy(version, f->version, sizeof version);
    for (size_t at = 0; at <= n;) {
        const size_t digits = strspn(p + at, DIGITS);
        if (digits < 1 || digits > 2 || count == PROTO_VERSION_PARTS ||
            (at + digits < n && p[at + digits] != '.'))
            return false;
        version[count++] = number_at(p + at, digits);
        at += digits + 1;
    }
    memcpy(f->version, version, sizeof version);
    *numbers = count;
    return true;
}

void proto_family_of(const char *model, struct proto_family *family)
{
    unsigned numbers = 0;
    bool ended = false; /* a word or a date has followed the version */
    char *name = family->name;
    *family = (struct proto_family){0};
    for (const char *p = model; *p != '\0';) {
        const char *part = p + (strchr(SEPARATORS, *p) != NULL);
        size_t n = read_date(part, ended, &family->date), word = 0;
        bool is_version = false;
        if (n == 0) {
            n = strcspn(part, SEPARATORS);
            word = numbers == 0 ? strcspn(part, DIGITS SEPARATORS) : 0;
            is_version = !ended && read_numbers(part + word, n - word, family, &numbers);
            word = is_version ? word : n;
        }
        if (word > 0 || n == 0)
            name = mempcpy(name, p, (size_t)(part + word - p));
        ended |= numbers > 0 && !is_version;
        p = part + n;
    }
}

int proto_family_compare(const struct proto_family *a, const struct proto_family *b)
{
    for (unsigned i = 0; i < PROTO_VERSION_PARTS; i++)
        if (a->version[i] != b->version[i])
            return a->version[i] > b->version[i] ? 1 : -1;
    return (a->date > b->date) - (a->date < b->date);
}

static bool ends_name(const char *p)
{
    if (has_form(p, "-v9:9"))
        p += strlen("-v9:9");
    return *p == '\0';
}

struct proto_str proto_model_undated(struct proto_str model)
{
    enum { REVISION_DIGITS = 3 };
    char name[PROTO_NAME_MAX + 1];
    bool has_version = false;
    uint32_t unused;
    if (model.n == 0 || model.n > PROTO_NAME_MAX || !is_digit(model.p[model.n - 1]))
        return model;
    memcpy(name, model.p, model.n);
    name[model.n] = '\0';
    for (uint32_t i = 1; i < model.n; i++) {
        if (is_digit(name[i - 1]))
            has_version = true;
        if (name[i] != '-' && name[i] != '@')
            continue;
        const size_t n = read_date(name + i + 1, has_version, &unused);
        const bool is_version = n == REVISION_DIGITS && !has_version; /* text-embedding-004 */
        if (n > 0 && !is_version && ends_name(name + i + 1 + n))
            return (struct proto_str){model.p, i};
    }
    return model;
}
