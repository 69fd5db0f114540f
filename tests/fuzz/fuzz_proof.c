/* SPDX-License-Identifier: Apache-2.0
 * Any text as a proof. It is refused with a cause, or has one spelling, apart from blanks. Then it
 * gets the right last line, so that its command and result are read, too.
 */
#include "tests/fuzz/fuzz.h"
#include "tools/replay/proof.h"

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\n';
}

static bool same_but_blanks(struct proto_str text, const char *printed)
{
    for (uint32_t i = 0; i < text.n; i++) {
        while (is_blank(*printed))
            printed++;
        if (!is_blank(text.p[i]) && text.p[i] != *printed++)
            return false;
    }
    return printed[strspn(printed, "\n")] == '\0';
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct proof proof;
    static char printed[PROOF_TEXT_MAX];
    const struct proto_str text = {(const char *)data, (uint32_t)size};
    struct proto_text t = proto_text_over(printed, sizeof printed);
    struct proof_charge charge;
    char why[PROOF_WHY];
    if (!proof_read(&proof, text, why)) {
        FUZZ_HOLDS(why[0] != '\0');
        return 0;
    }
    proof_print(&t, &proof);
    FUZZ_HOLDS(!t.full && same_but_blanks(text, printed));
    (void)proof_check(&proof, &charge, why);
    proof.end = proof.head[proof.heads - 1].hash;
    if (proof_check(&proof, &charge, why))
        FUZZ_HOLDS(charge.what.cost >= 0 && charge.what.fee >= 0 &&
                   charge.charged - charge.what.fee == charge.what.cost);
    proof.end.b[0] ^= 1;
    FUZZ_HOLDS(!proof_check(&proof, &charge, why));
    return 0;
}
