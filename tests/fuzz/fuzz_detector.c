/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the responses of external detectors: Presidio and moderators. The first line of the input
 * is the response. Each further line is a text that was sent to the detector.
 *
 * - Each range accepted from Presidio lies within its text, and splits no UTF-8 character.
 * - Unless the response approves the texts, the call is refused with a valid JSON error.
 */
#include "edge/dialect/unescape.h"
#include "edge/guard/moderator.h"
#include "edge/guard/presidio.h"
#include "tests/fuzz/provider.h"
#include "tests/unit/guard_rig.h"

enum { PASSAGES_MAX = 8 };

static struct edge_moderator moderator;
static struct edge_guardrail rail = {.name = "outside", .moderator = &moderator};

static void ask_moderator(enum edge_moderator_kind kind, struct proto_str reply)
{
    char error[EDGE_ERROR_BODY];
    struct edge_guard g = {0};
    moderator.kind = kind;
    rail.action[PROTO_DETECTOR_moderation] = PROTO_ACTION_block;
    const bool is_clear = edge_moderator_clears(&g, &rail, 1, false, reply);
    FUZZ_HOLDS(is_clear == edge_guard_ok(&g));
    if (is_clear)
        return;
    (void)edge_dialect_chat.error(&g.error, error, sizeof error);
    FUZZ_HOLDS(is_json(proto_str_of(error)));
}

static void check_ranges(const struct edge_passage *passage)
{
    const struct proto_str text = passage->is.text;
    for (size_t i = 0; i < passage->redact.n; i++) {
        const struct edge_range *range = &passage->redact.e[i];
        FUZZ_HOLDS(range->at < range->end && range->end <= text.n);
        FUZZ_HOLDS(edge_is_utf8(text.p + range->at, range->end - range->at));
        const size_t plain = strspn(range->label, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
        FUZZ_HOLDS(plain > 0 && range->label[plain] == '\0');
    }
}

static void ask_presidio(struct proto_str texts, struct proto_str reply)
{
    struct edge_passage passages[PASSAGES_MAX] = {0};
    struct edge_presidio question = {0};
    struct base_buf body = {0};
    struct edge_guard g;
    rig_open(&g, PROTO_ACTION_off, RIG_REQUEST, true, "");
    rail.action[PROTO_DETECTOR_moderation] = PROTO_ACTION_redact;
    while (texts.n > 0 && question.n < PASSAGES_MAX) {
        struct edge_text *text = &passages[question.n].is;
        if (texts.p[0] == '{')
            text->traits = EDGE_TEXT_JSON;
        text->text = take_until(&texts, '\n');
        FUZZ_HOLDS(edge_presidio_add(&question, &g, text, &body));
    }
    FUZZ_HOLDS(edge_presidio_end(&g, &moderator, &body) && is_json(edge_buf_str(&body)));
    const bool is_read = edge_presidio_read(&question, &g, reply);
    FUZZ_HOLDS(is_read || g.error.status == 503);
    for (uint32_t i = 0; is_read && i < question.n; i++) {
        edge_presidio_act(&g, &rail, &passages[i], &question.found[i]);
        check_ranges(&passages[i]);
        free(passages[i].redact.e);
    }
    edge_presidio_close(&question);
    edge_guard_close(&g);
    base_buf_close(&body);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    struct proto_str texts = rest_of(data, n, 0);
    const struct proto_str reply = take_until(&texts, '\n');
    ask_moderator(EDGE_MODERATOR_MODERATIONS, reply);
    ask_moderator(EDGE_MODERATOR_CHAT, reply);
    if (texts.n > 0 && edge_is_utf8(texts.p, texts.n)) /* The texts come from parsed JSON. */
        ask_presidio(texts, reply);
    return 0;
}
