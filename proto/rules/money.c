/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/money.h"

#include "proto/text/plain.h"
#include "proto/text/str.h"

#include <errno.h>

enum { DECIMALS = 9 };

/* Takes the currency off one end of a plain text. */
static struct proto_str without_currency(struct proto_str s)
{
    static const char *const names[] = {"$", "us$", "usd"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const uint32_t n = (uint32_t)strlen(names[i]);
        if (s.n > n && memcmp(s.p, names[i], n) == 0)
            return proto_plain_trim((struct proto_str){s.p + n, s.n - n});
        if (s.n > n && memcmp(s.p + s.n - n, names[i], n) == 0)
            return proto_plain_trim((struct proto_str){s.p, s.n - n});
    }
    return s;
}

int proto_money_parse(struct proto_str typed, int64_t *nanos)
{
    char plain[PROTO_PLAIN_MAX];
    const bool negative = proto_plain(typed, plain)[0] == '-';
    const struct proto_str text =
        without_currency(proto_str_of(plain + (negative || plain[0] == '+')));
    __int128 v = 0;
    int digits = 0, decimals = -1;
    for (uint32_t i = 0; i < text.n; i++) {
        char c = text.p[i];
        if (c == '.' && decimals < 0) {
            decimals = 0;
            continue;
        }
        if (c < '0' || c > '9' || decimals == DECIMALS)
            return -EINVAL;
        v = v * 10 + (c - '0');
        digits++;
        if (decimals >= 0)
            decimals++;
        if (v > (__int128)INT64_MAX + 1)
            return -ERANGE;
    }
    if (digits == 0)
        return -EINVAL;
    for (int d = decimals < 0 ? 0 : decimals; d < DECIMALS; d++)
        v *= 10;
    if (negative)
        v = -v;
    if (v > INT64_MAX || v < INT64_MIN)
        return -ERANGE;
    *nanos = (int64_t)v;
    return 0;
}

int proto_money_parse_printed(struct proto_str text, int64_t *nanos)
{
    char plain[PROTO_PLAIN_MAX];
    if (proto_money_parse(text, nanos) == 0)
        return *nanos < 0 ? -ERANGE : 0;
    const struct proto_str number = without_currency(proto_str_of(proto_plain(text, plain)));
    return proto_decimal_scale(number, DECIMALS, nanos);
}

const char *proto_money_expected(struct proto_str text)
{
    int64_t nanos = 0;
    const int rv = proto_money_parse(text, &nanos);
    if (rv == -ERANGE)
        return "an amount below 9,223,372,036 dollars";
    if (nanos < 0)
        return "dollars, 0 or more";
    if (proto_str_contains(text, "\u20ac") || proto_str_contains(text, "\u00a3") ||
        proto_str_contains(text, "EUR"))
        return "US dollars, as 12 or 12.50 (no other currency is converted)";
    if (proto_str_contains(text, ","))
        return "dollars without a comma, which can mean thousands or decimals (write 1000 or 1.50)";
    return "dollars, as 12 or 12.50, with at most nine decimals";
}

size_t proto_money_print(int64_t nanos, char out[PROTO_MONEY_TEXT_MAX])
{
    char rev[PROTO_MONEY_TEXT_MAX];
    uint64_t v = nanos < 0 ? (uint64_t)0 - (uint64_t)nanos : (uint64_t)nanos;
    size_t n = 0;
    int decimals = DECIMALS;
    while (decimals > 2 && v % 10 == 0) {
        v /= 10;
        decimals--;
    }
    for (int i = 0; i < decimals || v > 0 || i == decimals; i++) {
        if (i == decimals)
            rev[n++] = '.';
        rev[n++] = (char)('0' + v % 10);
        v /= 10;
    }
    size_t k = 0;
    if (nanos < 0)
        out[k++] = '-';
    while (n > 0)
        out[k++] = rev[--n];
    out[k] = '\0';
    return k;
}

/* Reads the exponent after 'e'. A huge one stops growing at a value that is still out of range. */
static int parse_exponent(struct proto_str text, uint32_t i, int *exponent)
{
    bool negative = false;
    if (i < text.n && (text.p[i] == '+' || text.p[i] == '-'))
        negative = text.p[i++] == '-';
    if (i == text.n)
        return -EINVAL;
    int e = 0;
    for (; i < text.n; i++) {
        if (text.p[i] < '0' || text.p[i] > '9')
            return -EINVAL;
        if (e < 10000)
            e = e * 10 + (text.p[i] - '0');
    }
    *exponent = negative ? -e : e;
    return 0;
}

int proto_decimal_scale(struct proto_str text, int shift, int64_t *out)
{
    /* The number is m × 10^power, with at most 30 digits in m. `rest`: digits other than 0 were
     * dropped, so the result must be rounded up. */
    unsigned __int128 m = 0;
    int power = 0, digits = 0, kept = 0;
    bool dot = false, rest = false;
    uint32_t i = text.n > 0 && text.p[0] == '+';
    if (text.n > 0 && text.p[0] == '-')
        return -ERANGE;
    for (; i < text.n && text.p[i] != 'e' && text.p[i] != 'E'; i++) {
        char c = text.p[i];
        if (c == '.' && !dot) {
            dot = true;
            continue;
        }
        if (c < '0' || c > '9')
            return -EINVAL;
        digits++;
        if (kept < 30) {
            m = m * 10 + (unsigned)(c - '0');
            kept += m > 0;
            power -= dot;
        } else {
            rest = rest || c != '0';
            power += !dot;
        }
    }
    if (digits == 0)
        return -EINVAL;
    if (i < text.n) {
        int e;
        int rv = parse_exponent(text, i + 1, &e);
        if (rv)
            return rv;
        power += e;
    }
    power += shift;
    for (; power < 0 && (m > 0 || rest); power++) {
        rest = rest || m % 10 != 0;
        m /= 10;
        if (m == 0)
            break;
    }
    for (; power > 0 && m > 0; power--) {
        if (m > (unsigned __int128)INT64_MAX)
            return -ERANGE;
        m *= 10;
    }
    if (m > (unsigned __int128)INT64_MAX - (rest ? 1 : 0))
        return -ERANGE;
    *out = (int64_t)m + (rest ? 1 : 0);
    return 0;
}
