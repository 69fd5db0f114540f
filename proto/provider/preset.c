/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/provider/preset.h"

#include <fnmatch.h>
#include <strings.h>

const struct provider_preset provider_presets[] = {
    {"openai", "OpenAI", "https://api.openai.com/v1",
     .models = "gpt-* chatgpt-* o1* o3* o4* text-embedding-*", .example_model = "gpt-4o-mini",
     .key_variable = "OPENAI_API_KEY"},
    {"anthropic", "Anthropic", "https://api.anthropic.com/v1", .models = "claude-*",
     .example_model = "claude-haiku-4-5", .key_variable = "ANTHROPIC_API_KEY"},
    {"gemini", "Gemini", "https://generativelanguage.googleapis.com/v1beta/openai",
     .models = "gemini-*", .example_model = "gemini-2.5-flash", .key_variable = "GEMINI_API_KEY"},
    {"azure", "Azure", .key_variable = "AZURE_OPENAI_API_KEY"},
    {"bedrock", "Bedrock", .key_variable = "AWS_BEARER_TOKEN_BEDROCK"},
    {"deepseek", "DeepSeek", "https://api.deepseek.com/v1", .models = "deepseek-*",
     .example_model = "deepseek-flash", .key_variable = "DEEPSEEK_API_KEY"},
    {"mistral", "Mistral", "https://api.mistral.ai/v1",
     .models = "mistral-* ministral-* magistral-* codestral-* devstral-*",
     .example_model = "mistral-small-latest", .key_variable = "MISTRAL_API_KEY"},
    {"xai", "xAI", "https://api.x.ai/v1", .models = "grok-*", .example_model = "grok-4.7",
     .key_variable = "XAI_API_KEY"},
    {"dashscope", "DashScope", "https://dashscope.aliyuncs.com/compatible-mode/v1",
     .models = "qwen*", .key_variable = "DASHSCOPE_API_KEY"},
    {"groq", "Groq", "https://api.groq.com/openai/v1", .key_variable = "GROQ_API_KEY"},
    /* Its list of models is public, so it would accept any key. */
    {"openrouter", "OpenRouter", "https://openrouter.ai/api/v1",
     .key_variable = "OPENROUTER_API_KEY", .check_path = "/key", .caps_hosts = true},
    {"ollama", "Ollama", .keyless = true, .self_hosted = true},
    {"vllm", "vLLM", .keyless = true, .self_hosted = true},
    {"llamacpp", "llama.cpp", .keyless = true, .self_hosted = true},
    {"other", "Another server with OpenAI's API", .keyless = true},
    {0},
};

const struct provider_preset *provider_preset_named(const char *name)
{
    for (const struct provider_preset *p = provider_presets; p->name != NULL; p++)
        if (strcasecmp(p->name, name) == 0)
            return p;
    return NULL;
}

bool provider_preset_has_counter(const char *kind, const char *base_url)
{
    if (kind != NULL)
        return fnmatch("@(openai|anthropic|gemini|azure|bedrock|vertex)", kind, FNM_EXTMATCH) == 0;
    return fnmatch("https://?(+([a-z]).)api.openai.com/*", base_url, FNM_EXTMATCH) == 0;
}

void provider_preset_put_names(struct proto_text *t)
{
    for (const struct provider_preset *p = provider_presets; p->name != NULL; p++) {
        if (p != provider_presets)
            proto_text_put(t, ", ");
        proto_text_put(t, p->name);
    }
}
