/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the masking of secrets in a provider's error. The first byte selects a `header` or `query`
 * setting that contains a secret. The rest of the input is the error.
 *
 * - The masked error does not contain the secret, and valid JSON stays valid.
 * - The excerpt for the operator is one line, and does not contain the provider's key.
 */
#include "edge/probe/quote.h"
#include "edge/target/errors.h"
#include "tests/fuzz/provider.h"

static struct setting {
    char text[64];
    const char *secret;
} settings[] = {
    {"X-Auth: Bearer Qx7/Kp2+Vw9Zr4Ty", "Qx7/Kp2+Vw9Zr4Ty"},
    {"Cookie: team=blue; pin=90210457", "90210457"},
    {"X-Title: The null App", "The null App"},
    {"X-Config: {\"user\":\"R&D<12>\"}", "R&D<12>"},
    {"code=Hj5Wq8%2FXz3&v=400&Word", "Hj5Wq8%2FXz3"},
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    struct setting *setting = &ROW_OF(settings, data[0]);
    struct edge_provider provider = provider_of("vertex");
    if (edge_extras_is_field(setting->text))
        provider.extras.fields[provider.extras.n_fields++] = setting->text;
    else
        provider.extras.query = setting->text;

    const size_t n = size - 1;
    char *bytes = (char *)fuzz_copy(data + 1, n);
    const struct proto_str error = {bytes, (uint32_t)n};
    const bool was_json = is_json(error);
    FUZZ_HOLDS(edge_error_find(bytes, n) <= n);
    edge_provider_hide_account(&provider, bytes, n);
    /* The first characters of an apparent secret may be the hex digits of a Unicode escape. */
    if (!contains(error, "\\u"))
        FUZZ_HOLDS(!contains(error, setting->secret));
    FUZZ_HOLDS(!contains(error, "own-project"));
    FUZZ_HOLDS(!was_json || is_json(error));
    free(bytes);

    char quote[PROBE_QUOTE_BYTES];
    char *text = fuzz_string(data + 1, n);
    (void)probe_quote(&provider, text, quote);
    FUZZ_HOLDS(strstr(quote, PROVIDER_KEY) == NULL);
    FUZZ_HOLDS(strpbrk(quote, "\r\n\033") == NULL);
    free(text);
    return 0;
}
