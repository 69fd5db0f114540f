/* SPDX-License-Identifier: Apache-2.0
 * The values of secrets: see secret_value.h.
 */
#include "edge/scan/secret_value.h"

#include <math.h>
#include <sodium/utils.h>

enum {
    RANDOM_ODDNESS = 33,
    SHORT_MAX = 80,
    LONG_PASSWORD = 20,
    TAIL = 12,
    GROUP_MIN = 4,
    NAME_SIZE_MAX = 12
};

/* Shannon's entropy, in bits for each character. */
static float entropy(struct scan_text value)
{
    uint32_t counts[256] = {0};
    float sum = 0;
    for (uint32_t i = 0; i < value.size; i++)
        counts[value.bytes[i]]++;
    for (uint32_t i = 0; i < value.size; i++)
        sum += log2f((float)value.size / (float)counts[value.bytes[i]]);
    return sum / (float)value.size;
}

/* Only in a short value: a long random one may hold a word by chance. A word has two or
 * more bytes. */
static bool contains(struct scan_text value, const char *const *words)
{
    char lower[SHORT_MAX + 1] = "";
    if (value.size > SHORT_MAX)
        return false;
    bool seen[UINT8_MAX + 1] = {0};
    for (uint32_t i = 0; i < value.size; i++) {
        lower[i] = (char)scan_lower(value.bytes[i]);
        seen[(uint8_t)lower[i]] = true;
    }
    while (*words &&
           !(seen[(uint8_t)(*words)[0]] && seen[(uint8_t)(*words)[1]] && strstr(lower, *words)))
        words++;
    return *words != NULL;
}

static bool is_word_for_password(struct scan_text value)
{
    return scan_is_listed(value, 0, value.size,
                          " password passwd pass pwd secret token mypassword yourpassword example "
                          "string foo bar baz xyz port x-oauth-basic ");
}

bool scan_is_placeholder(struct scan_text value)
{
    static const char *const marks[] = {
        "xxxxxx",   "***", "...",  "your_", "your-", "_here", "-here", "redacted", "placeholder",
        "changeme", "${",  "&lt;", "{{",    "#{",    "$(",    "%(",    NULL};
    uint32_t repeats = 0;
    for (uint32_t i = 1; i < value.size; i++)
        repeats += value.bytes[i] == value.bytes[i - 1];
    const bool variable =
        scan_is_one_of(value.bytes[0], "$%") && scan_oddness(value) < RANDOM_ODDNESS;
    return 2 * repeats > value.size || variable || scan_is_one_of(value.bytes[0], "<{[]") ||
           contains(value, marks) || is_word_for_password(value);
}

bool scan_is_placeholder_login(struct scan_text base64)
{
    uint8_t login[SHORT_MAX];
    size_t n;
    const uint8_t *padding = memchr(base64.bytes, '=', base64.size);
    const size_t digits = padding ? (size_t)(padding - base64.bytes) : base64.size;
    if (sodium_base642bin(login, sizeof login, (const char *)base64.bytes, digits, NULL, &n, NULL,
                          sodium_base64_VARIANT_ORIGINAL_NO_PADDING) != 0)
        return false;
    const uint32_t size = (uint32_t)n;
    const struct scan_text text = {login, size};
    const uint32_t colon = scan_skip(text, 0, scan_is_letter);
    return colon + 1 < size && login[colon] == ':' && colon < NAME_SIZE_MAX &&
           is_word_for_password(scan_slice(text, colon + 1, size));
}

/* Whether most characters follow an earlier one in the alphabet, forwards or backwards. That one
 * stands `step` places before: 1 in "abcd", 2 in "a1b2c3". */
static bool is_sequence(struct scan_text value, uint32_t step)
{
    uint32_t up = 0, down = 0;
    for (uint32_t i = step; i < value.size; i++) {
        const uint8_t a = scan_lower(value.bytes[i - step]), b = scan_lower(value.bytes[i]);
        up += b == a + 1 || (a == '9' && b == '0');
        down += a == b + 1;
    }
    return 2 * (up > down ? up : down) > value.size;
}

/* As 1234-1234-1234. */
static bool repeats_group(struct scan_text value)
{
    for (uint32_t start = 0, end; start < value.size; start = end + 1) {
        end = scan_skip(value, start, scan_is_alnum);
        const uint32_t size = end - start;
        if (size >= GROUP_MIN && 3 * size + 2 <= value.size - start &&
            memcmp(value.bytes + start, value.bytes + end + 1, 2 * size + 1) == 0)
            return true;
    }
    return false;
}

/* Keys that stand in docs and in SDKs, by their last TAIL characters. AWS marks its own by a word. */
static bool is_published(struct scan_text value)
{
    static const char tails[] =
        /* Firebase's SDK for Android */
        "CxoX-oo6YyIs itrUEke8agEM myCgHIAODrlU nHZRR_znhrh0 ITYefhixbX4A "
        "GBdi_UUPwX7c cQ9CKctWmLd4 kOPjjaXeDQgY RLJv_a_p4wtM Lt1sjmdnP5sQ "
        "KRhhrOq1cS7g fd2AFnzAvvuU Cu4MJmprNXsw 5ucxaOi4FmqE 11srVL_n0nvY "
        /* the emulators of Azure Storage and Cosmos DB */
        "HBeksoGMGw== Qy67XIw/Jw== "
        /* the docs of Stripe, GitHub and jwt.io */
        "arjtT1zdp7dc 8347Ae178B4a yJV_adQssw5c "
        /* OpenSSL's FIPS module, and Yarn's search */
        "22ca74560813 26b506d14126 ";
    if (memmem(value.bytes, value.size, "EXAMPLE", 7))
        return true;
    for (const char *tail = tails; value.size >= TAIL && *tail; tail += TAIL + 1)
        if (memcmp(value.bytes + value.size - TAIL, tail, TAIL) == 0)
            return true;
    return false;
}

bool scan_is_made_up(struct scan_text value, bool password)
{
    return (!password || value.size >= LONG_PASSWORD) &&
           (is_sequence(value, 1) || is_sequence(value, 2) || is_published(value));
}

/* 0: usual in words and names; 2: unusual; 1: between. */
static uint32_t pair_oddness(uint8_t a, uint8_t b)
{
    static const char *const followers[26] = {"bcdfgiklmnprstuvwxy",
                                              "aeijloruy",
                                              "acehikloprtu",
                                              "abdeiorsuy",
                                              "acdefgilmnpqrstvwxy",
                                              "aefilortuy",
                                              "aehilnorsu",
                                              "aeimotu",
                                              "abcdefglmnoprstvxz",
                                              "aeosu",
                                              "aeis",
                                              "adegilostuy",
                                              "abeilmopsu",
                                              "acdefgiklnopstuvy",
                                              "abcdfgiklmnoprstuvwx",
                                              "aehiloprstu",
                                              "lu",
                                              "acdegiklmnorstuvy",
                                              "acehiklopstuwy",
                                              "acehiloprstuy",
                                              "abcefilmnprst",
                                              "aeio",
                                              "aehinors",
                                              "aeipt",
                                              "mnopst",
                                              "ae"};
    if (!scan_is_alnum(a) || !scan_is_alnum(b))
        return 0;
    if (scan_is_digit(a) || scan_is_digit(b))
        return scan_is_digit(a) == scan_is_digit(b) ? 1 : 2;
    if (scan_is_lower(a) && scan_is_upper(b))
        return 1;
    return strchr(followers[scan_lower(a) - 'a'], scan_lower(b)) ? 0 : 2;
}

uint32_t scan_oddness(struct scan_text value)
{
    uint32_t sum = 0;
    for (uint32_t i = 1; i < value.size; i++)
        sum += pair_oddness(value.bytes[i - 1], value.bytes[i]);
    return value.size > 1 ? 50 * sum / (value.size - 1) : 0;
}

struct census {
    uint32_t letters, digits, joints, signs; /* joints join the parts of a name or a path */
};

static struct census census_of(struct scan_text value)
{
    struct census census = {0};
    for (uint32_t i = 0; i < value.size; i++) {
        const uint8_t c = value.bytes[i];
        census.letters += scan_is_letter(c);
        census.digits += scan_is_digit(c);
        census.joints += scan_is_one_of(c, "_-./:");
        census.signs += i > 0 && scan_is_one_of(c, "!@#$%^&*");
    }
    return census;
}

bool scan_looks_random(struct scan_text value)
{
    const struct census census = census_of(value);
    const uint32_t oddness_min = RANDOM_ODDNESS + (census.digits == 0 || value.size < 20 ? 10 : 0);
    return census.letters > 2 && 6 * census.joints < value.size &&
           scan_oddness(value) >= oddness_min && entropy(value) >= 3 && !repeats_group(value);
}

bool scan_looks_like_password(struct scan_text value, bool quoted)
{
    static const char *const code[] = {"utf8", "utf-8", "sha1",  "sha2", "sha5", "base64",
                                       "int8", "int32", "int64", "://",  NULL};
    const struct census census = census_of(value);
    if (census.letters < 2 || contains(value, code))
        return false;
    if (census.digits + census.signs == 0)
        return quoted && scan_looks_random(value);
    return census.joints == 0 ||
           (census.digits > 0 && (quoted || census.signs > 0 || census.digits > 2));
}
