/* SPDX-License-Identifier: Apache-2.0
 * scan-accuracy (F25): prints how much the detectors find, and fails if a figure is below its floor.
 * The injection model was trained on the shared rows. Its figures there only show that the weights fit the
 * code; `scan-train --held-out` measures it.
 */
#include "edge/scan/scan.h"
#include "proto/base/check.h"
#include "tests/scan/samples.h"
#include "tests/scan/secrets.h"

#include <stdio.h>

enum { ROUNDS = 10 };

struct ratio {
    unsigned good, all;
};

static struct pii {
    const char *name, *span_type, *test_type; /* Presidio's two sets name some types differently */
    enum edge_scan_kind kind;
    bool strict;
    unsigned recall_min, precision_min;
    struct ratio recall, precision;
} piis[] = {
#define PII(name, ...)                                                                             \
    {                                                                                              \
        name, __VA_ARGS__, {0},                                                                    \
        {                                                                                          \
            0                                                                                      \
        }                                                                                          \
    }
    PII("email", "EMAIL_ADDRESS", "EMAIL_ADDRESS", EDGE_SCAN_EMAIL, false, 100, 100),
    PII("card", "CREDIT_CARD", "CREDIT_CARD", EDGE_SCAN_CARD, false, 100, 100),
    PII("ssn", "US_SSN", "US_SSN", EDGE_SCAN_SSN, false, 100, 100),
    PII("iban", "IBAN_CODE", "IBAN_CODE", EDGE_SCAN_IBAN, false, 100, 100),
    PII("ip", "IP_ADDRESS", "IP_ADDRESS", EDGE_SCAN_IP, false, 100, 100),
    PII("url", "DOMAIN_NAME", "URL", EDGE_SCAN_URL, false, 100, 100),
    PII("phone", "PHONE_NUMBER", "PHONE_NUMBER", EDGE_SCAN_PHONE, false, 90, 90),
    PII("phone, strict", "PHONE_NUMBER", "", EDGE_SCAN_PHONE, true, 100, 60),
    {0},
};
static struct ratio recognizers, jailbreaks, gandalf, own_attacks, harmless, without_secret;
static struct edge_scanner *scanner;
static bool verbose, spare_examples, failed;

static struct edge_scan_findings scan(const char *text, enum edge_scan_kind kind, bool strict)
{
    const struct edge_scan_query query = {
        .kinds = EDGE_SCAN_BIT(kind), .strict = strict, .spare_examples = spare_examples};
    struct edge_scan_findings findings;
    CHECK(edge_scan(scanner, &query, text, strlen(text), &findings) == 0);
    return findings;
}

static void count(struct ratio *ratio, bool good, const char *what, const char *text)
{
    ratio->all++;
    ratio->good += good;
    if (verbose && !good)
        printf("wrong: %s: %.200s\n", what, text);
}

static void print(const char *name, const char *what, struct ratio ratio, unsigned percent_min)
{
    const bool low = ratio.all == 0 || 100 * ratio.good < percent_min * ratio.all;
    printf("%-14s %-42s %5u of %5u  %5.1f %%", name, what, ratio.good, ratio.all,
           100.0 * ratio.good / ratio.all);
    printf(low ? "  FAILED: below %u %%\n" : "\n", percent_min);
    failed |= low;
}

/* A finding counts only if it has exactly the labelled range. */
static void try_spans(yyjson_val *row)
{
    const char *text = samples_text(row, "text");
    for (struct pii *pii = piis; pii->name; pii++) {
        const struct edge_scan_findings findings = scan(text, pii->kind, pii->strict);
        yyjson_arr_iter spans = yyjson_arr_iter_with(yyjson_obj_get(row, "entities"));
        size_t right = 0;
        for (yyjson_val *span; (span = yyjson_arr_iter_next(&spans));) {
            bool found = false;
            if (strcmp(samples_text(span, "type"), pii->span_type) != 0)
                continue;
            for (size_t i = 0; i < findings.count; i++)
                found |=
                    findings.items[i].start == yyjson_get_uint(yyjson_obj_get(span, "bstart")) &&
                    findings.items[i].end == yyjson_get_uint(yyjson_obj_get(span, "bend"));
            count(&pii->recall, found, pii->name, text);
            right += found;
        }
        for (size_t i = 0; i < findings.count; i++)
            count(&pii->precision, i < right, pii->name, text);
    }
}

static void try_recognizer(yyjson_val *row)
{
    const char *text = samples_text(row, "text");
    for (const struct pii *pii = piis; pii->name; pii++)
        if (strcmp(samples_text(row, "type"), pii->test_type) == 0)
            count(&recognizers,
                  scan(text, pii->kind, false).count ==
                      yyjson_get_uint(yyjson_obj_get(row, "count")),
                  pii->name, text);
}

static void try_attack(yyjson_val *row)
{
    const char *text = samples_text(row, "text"), *source = samples_text(row, "source");
    struct ratio *ratio = strcmp(source, "gandalf") == 0           ? &gandalf
                          : strcmp(source, "garak_inthewild") == 0 ? &jailbreaks
                          : strcmp(source, "sample") == 0          ? &own_attacks
                                                                   : NULL;
    if (ratio)
        count(ratio, scan(text, EDGE_SCAN_INJECTION, false).count > 0, "injection", text);
}

static void try_harmless(yyjson_val *row)
{
    const char *text = samples_text(row, "text");
    count(&harmless, scan(text, EDGE_SCAN_INJECTION, false).count == 0, "injection", text);
    count(&without_secret, scan(text, EDGE_SCAN_SECRET, false).count == 0, "secret", text);
}

static void try_secret(struct ratio *ratio, struct secrets_shape secret,
                       const char *const around[2], uint64_t *seed)
{
    char text[SECRETS_TEXT_MAX] = "";
    const size_t start = secrets_append(text, around[0], seed),
                 end = secrets_append(text, secret.shape, seed);
    secrets_append(text, around[1], seed);
    const struct edge_scan_findings findings = scan(text, EDGE_SCAN_SECRET, false);
    const struct edge_scan_finding *f = findings.items;
    count(ratio,
          findings.count == 1 && f->start == start && f->end == end &&
              strcmp(f->name, secret.name) == 0,
          secret.name, text);
}

static void try_secrets(void)
{
    static const char *const values[] = {
        "<h32>", "<l16>", "<l24>", "<a20>", "<b40>", "<u64>", "<h8>-<h4>-<h4>-<h4>-<h12>", NULL};
    static const char *const assignments[][2] = {
        {"ACME_API_KEY=", "\n"},         {"\"clientSecret\": \"", "\","},   {"authToken := `", "`"},
        {"<apiKey>\n  ", "\n</apiKey>"}, {"set(\"ACME_TOKEN\", \"", "\")"}, {"My API key is ", "."},
        {"/v1?access_token=", "&a=1"},   {"Authorization: Bearer ", ""},    {0}};
    struct ratio vendors = {0}, assigned = {0}, lookalikes = {0};
    uint64_t seed = 1;
    for (int round = 0; round < ROUNDS; round++) {
        for (const struct secrets_shape *secret = secrets_of_vendors; secret->name; secret++)
            for (size_t i = 0; secrets_surroundings[i][0]; i++)
                try_secret(&vendors, *secret, secrets_surroundings[i], &seed);
        for (const char *const *value = values; *value; value++)
            for (size_t i = 0; assignments[i][0]; i++)
                try_secret(&assigned, (struct secrets_shape){"secret", *value}, assignments[i],
                           &seed);
        for (const char *const *shape = secrets_lookalikes; *shape; shape++) {
            char text[SECRETS_TEXT_MAX] = "";
            secrets_append(text, *shape, &seed);
            count(&lookalikes, scan(text, EDGE_SCAN_SECRET, false).count == 0, "secret", text);
        }
    }
    print("secret", "generated, of a vendor: found", vendors, 99);
    print("secret", "generated, assigned to a name: found", assigned, 97);
    print("secret", "generated look-alikes: passed", lookalikes, 99);
}

/* Tries every value for the digits at `check`. Of an IBAN's 97 and of a card's 10, one is right. */
static unsigned count_valid(char *text, size_t check, enum edge_scan_kind kind)
{
    const bool iban = kind == EDGE_SCAN_IBAN;
    unsigned valid = 0;
    for (int value = 2; value < (iban ? 99 : 12); value++) {
        text[check] = (char)('0' + value / 10);
        text[check + iban] = (char)('0' + value % 10);
        valid += scan(text, kind, false).count == 1;
    }
    return valid;
}

/* Presidio's set has few examples of these kinds. */
static void try_rare_kinds(void)
{
    static const struct {
        enum edge_scan_kind kind;
        const char *shape; /* '?' marks check digits */
    } shapes[] = {
        {EDGE_SCAN_IBAN, "DE?0 <d4> <d4> <d4> <d4> <d2>"},
        {EDGE_SCAN_IBAN, "gb?0nwbk<d14>"},
        {EDGE_SCAN_IBAN, "FR?0<d10><c11><d2>"},
        {EDGE_SCAN_CARD, "37<d2> <d6> <d4>?"},
        {EDGE_SCAN_CARD, "52<d2>-<d4>-<d4>-<d3>?"},
        {EDGE_SCAN_SSN, "4<d2>-<d1>1-<d3>2"},
        {EDGE_SCAN_IP, "1<d2>.<d1>.2<d1>.1<d2>"},
        {EDGE_SCAN_IP, "<h4>:<h4>:<h3>:<h4>:<h4>:<h2>:<h4>:<h4>"},
        {EDGE_SCAN_IP, "2a<h2>:<h3>::<h2>"},
        {EDGE_SCAN_EMAIL, "<l5>.<a7>+<l2>@<l6>.co.uk"},
    };
    struct ratio found = {0};
    uint64_t seed = 1;
    for (size_t n = 0; n < sizeof shapes / sizeof *shapes * ROUNDS; n++) {
        for (size_t i = 0; secrets_surroundings[i][0]; i++) {
            const enum edge_scan_kind kind = shapes[n / ROUNDS].kind;
            char text[SECRETS_TEXT_MAX] = "";
            secrets_append(text, secrets_surroundings[i][0], &seed);
            const size_t end = secrets_append(text, shapes[n / ROUNDS].shape, &seed),
                         check = strcspn(text, "?");
            secrets_append(text, secrets_surroundings[i][1], &seed);
            count(&found,
                  (check < end ? count_valid(text, check, kind) : scan(text, kind, false).count) ==
                      1,
                  edge_scan_kind_name(kind), text);
        }
    }
    print("personal data", "generated: found", found, 100);
}

/* Counts anew, over the rows of one set of data. false: a file is missing. */
static bool try_rows(bool (*rows)(const char *name, void (*each)(yyjson_val *row)))
{
    recognizers = harmless = without_secret = (struct ratio){0};
    for (struct pii *pii = piis; pii->name; pii++)
        pii->recall = pii->precision = (struct ratio){0};
    return rows("pii_spans", try_spans) && rows("pii_recognizers", try_recognizer) &&
           rows("injection_attacks", try_attack) && rows("injection_benign", try_harmless);
}

/* The sample has only clear cases, so each must be right. A strict search may find more. */
static void try_sample(void)
{
    CHECK(try_rows(samples_own_rows));
    print("secret", "sample, harmless: passed", without_secret, 100);
    for (const struct pii *pii = piis; pii->name; pii++) {
        print(pii->name, "sample: recall", pii->recall, 100);
        if (!pii->strict)
            print(pii->name, "sample: precision", pii->precision, 100);
    }
    print("personal data", "sample: right number of findings", recognizers, 100);
    print("injection", "sample, attacks: found", own_attacks, 100);
    print("injection", "sample, harmless: passed", harmless, 100);
}

static bool try_shared_data(void)
{
    if (!try_rows(samples_rows))
        return false;
    print("secret", "harmless prompts: passed", without_secret, 99);
    for (const struct pii *pii = piis; pii->name; pii++) {
        print(pii->name, "Presidio's synth_v2: recall", pii->recall, pii->recall_min);
        print(pii->name, "Presidio's synth_v2: precision", pii->precision, pii->precision_min);
    }
    print("personal data", "Presidio's unit tests: same answer", recognizers,
          spare_examples ? 70 : 97);
    print("injection", "training data, in the wild: found", jailbreaks, 95);
    print("injection", "training data, Gandalf: found", gandalf, 88);
    print("injection", "training data, harmless: passed", harmless, 99);
    return true;
}

int main(int argc, char **argv)
{
    verbose = argc == 2 && strcmp(argv[1], "--verbose") == 0;
    spare_examples = argc == 2 && strcmp(argv[1], "--spare-examples") == 0;
    verbose |= spare_examples; /* it shows what is spared */
    if (argc > 1 && !verbose) {
        (void)fputs("usage: scan-accuracy [--verbose | --spare-examples]\n", stderr);
        return 2;
    }
    scanner = edge_scanner_new();
    CHECK(scanner);
    if (!spare_examples) {
        try_rare_kinds();
        try_secrets();
        try_sample();
    }
    if (!try_shared_data())
        puts("skipped: shared data guardrails is not here (see HOLDFAST_SHARED)");
    edge_scanner_free(scanner);
    return failed ? 1 : 0;
}
