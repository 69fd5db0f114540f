/* SPDX-License-Identifier: Apache-2.0
 * Providers and routes that read or edit a request in different ways. Nothing connects to them.
 */
#ifndef HOLDFAST_TESTS_FUZZ_ROUTES_H
#define HOLDFAST_TESTS_FUZZ_ROUTES_H

static const char fuzz_routes[] =
    "[provider gpt]\n"
    "kind = openai\n"
    "base_url = http://127.0.0.1:1/v1\n"
    "[provider router]\n"
    "kind = openrouter\n"
    "base_url = http://127.0.0.1:1/v1\n"
    "cap_hosts = true\n"
    "dialects = chat\n"
    "[provider anthropic]\n"
    "kind = anthropic\n"
    "base_url = http://127.0.0.1:1/v1\n"
    "[provider google]\n"
    "kind = gemini\n"
    "base_url = http://127.0.0.1:1/v1beta/openai\n"
    "[provider vertex]\n"
    "kind = vertex\n"
    "base_url = http://127.0.0.1:1/v1/projects/lab/locations/global\n"
    "[provider aws]\n"
    "kind = bedrock\n"
    "base_url = http://127.0.0.1:1/anthropic/v1\n"
    "[route gpt]\n"
    "provider = gpt\n"
    "price_model = tiny\n"
    "parameters = {\"reasoning_effort\":\"high\",\"temperature\":0.2,\"stop\":\"a\",\"seed\":1}\n"
    "drop_parameters = top_p, seed\n"
    "[route routed]\n"
    "provider = router\n"
    "price_model = tiny\n"
    "[route claude]\n"
    "provider = anthropic\n"
    "price_model = tiny\n"
    "parameters = {\"thinking\":{\"type\":\"enabled\",\"budget_tokens\":1024},\"stop\":\"a\"}\n"
    "[route gem]\n"
    "provider = google\n"
    "price_model = tiny\n"
    "[route vertex]\n"
    "provider = vertex\n"
    "price_model = tiny\n"
    "[route aws]\n"
    "provider = aws\n"
    "upstream_model = us.anthropic.claude-sonnet-4-6\n"
    "price_model = tiny\n";

#endif
