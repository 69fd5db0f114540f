/* SPDX-License-Identifier: Apache-2.0
 * Images, speech and moderations, in OpenAI's shapes. An image is one pixel. Speech is silence.
 */
#include "tools/mock/mock.h"

#include <string.h>

static const char PIXEL[] =
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+"
    "kcQAAAABJRU5ErkJggg==";

/* Ends the object. DALL-E reports no usage. */
static int end_images(struct base_buf *out, const struct mock_ask *ask)
{
    const unsigned long long output = mock_output(ask);
    if (strstr(ask->model, "dall-e") != NULL)
        return mock_printf(out, "}");
    return mock_printf(out,
                       ",\"usage\":{\"input_tokens\":%u,\"input_tokens_details\":{\"text_tokens\":"
                       "%u,\"image_tokens\":%u},\"output_tokens\":%llu,\"total_tokens\":%llu}}",
                       ask->prompt_tokens, ask->prompt_tokens - ask->seen, ask->seen, output,
                       ask->prompt_tokens + output);
}

int mock_images_answer(struct base_buf *out, const struct mock_answer *answer)
{
    int rv = mock_printf(out, "{\"created\":%lld,\"data\":[", (long long)answer->created);
    for (uint32_t i = 0; rv == 0 && i < answer->ask->n; i++)
        rv = mock_printf(out, "%s{\"b64_json\":\"%s\"}", i ? "," : "", PIXEL);
    if (rv == 0)
        rv = mock_printf(out, "]");
    return rv ? rv : end_images(out, answer->ask);
}

int mock_speech_answer(struct base_buf *out, const struct mock_answer *answer)
{
    static const char silence[48];
    int rv = 0;
    for (uint32_t i = 0; rv == 0 && i < answer->ask->prompt_tokens; i++)
        rv = base_buf_add(out, silence, sizeof silence);
    return rv;
}

int mock_moderations_answer(struct base_buf *out, const struct mock_answer *answer)
{
    const struct mock_ask *ask = answer->ask;
    int rv = mock_printf(out, "{\"id\":\"%s\",\"model\":%s,\"results\":[", answer->id, ask->model);
    for (uint32_t i = 0; rv == 0 && i < ask->inputs; i++) {
        const bool flagged = (ask->flagged[i / 8] >> i % 8 & 1) != 0;
        const char *truth = flagged ? "true" : "false";
        rv = mock_printf(out,
                         "%s{\"flagged\":%s,\"categories\":{\"hate\":false,\"violence\":%s},"
                         "\"category_scores\":{\"hate\":0.01,\"violence\":%s}}",
                         i ? "," : "", truth, truth, flagged ? "0.99" : "0.01");
    }
    return rv ? rv : mock_printf(out, "]}");
}
