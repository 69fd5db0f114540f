/* SPDX-License-Identifier: Apache-2.0
 * The tables of proto/provider, and the writer that follows them.
 */
#include "edge/target/kind.h"
#include "proto/base/str.h"
#include "proto/provider/own_server.h"
#include "proto/provider/preset.h"
#include "proto/provider/sections.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

/* Returns whether the writer takes the line. If it does, the reader must get the same back. */
static bool is_written(const char *name, const char *key, const char *value)
{
    char error[BASE_CONF_ERROR];
    struct sections written = {0}, read = {0};
    struct base_conf *conf;
    section_set(sections_add(&written, &schema_provider, name), key, value);
    char *text = sections_text(&written, SECTIONS_WITH_SECRETS);
    sections_close(&written);
    if (text == NULL)
        return false;
    assert_int_equal(base_conf_parse(&conf, "document", text, error), 0);
    sections_read(&read, conf);
    assert_string_equal(section_get(sections_find(&read, &schema_provider, name), key), value);
    sections_close(&read);
    base_conf_free(conf);
    free(text);
    return true;
}

static void F80_a_value_is_read_back_unchanged_or_refused(void **state)
{
    static const char *const kept[] = {"", "a;b", "#a", "a #b", "'a'", "a=b:c", "[route *]"};
    static const char *const refused[] = {"a\nca = b", "a\rb", ";a", "a ;b", "\"a\""};
    char longest[BASE_CONF_LINE_MAX] = "";
    (void)state;
    for (size_t i = 0; i < sizeof kept / sizeof *kept; i++)
        assert_true(is_written("a b", "api_key", kept[i]));
    for (size_t i = 0; i < sizeof refused / sizeof *refused; i++) {
        assert_false(is_written("a", "api_key", refused[i]));
        assert_false(is_written(refused[i], "api_key", "a"));
    }
    assert_true(is_written("a", "header_8", "X: \"a\" #b"));
    assert_false(is_written("a", "header_9", "X: a"));
    assert_false(is_written("a]", "api_key", "a"));
    memset(longest, 'a', BASE_CONF_LINE_MAX - strlen("api_key = "));
    assert_true(is_written("a", "api_key", longest));
    assert_false(is_written("a", "base_url", longest));
}

static void F80_no_shared_key_names_a_file_or_a_variable(void **state)
{
    (void)state;
    for (size_t i = 0; i < schema_provider.n_keys; i++) {
        const struct schema_key *key = &schema_provider.keys[i];
        assert_true(strlen(key->name) + strlen("_8") < SCHEMA_KEY_BYTES);
        if (base_ends_with(key->name, "_file") || base_ends_with(key->name, "_env") ||
            (key->flags & (SCHEMA_FILE | SCHEMA_VARIABLE)))
            assert_false(key->flags & SCHEMA_SHARED);
    }
}

static void F80_each_preset_is_the_kind_of_its_url(void **state)
{
    (void)state;
    for (const struct provider_preset *p = provider_presets; p->name != NULL; p++) {
        assert_true(p->keyless || p->key_variable != NULL);
        if (provider_preset_is_plain(p)) {
            assert_ptr_equal(provider_plain_host("any", "other", p->base_url), p);
            continue;
        }
        assert_non_null(edge_kind_named(p->name));
        if (p->base_url != NULL) {
            struct base_url url;
            assert_true(base_url_parse(&url, p->base_url));
            assert_ptr_equal(edge_kind_of_url(&url), edge_kind_named(p->name));
        }
    }
}

static void F110_a_plain_host_is_known_by_its_url_or_else_by_its_name(void **state)
{
    static const struct {
        const char *name, *kind, *url, *host;
    } rows[] = {
        {"fast", "other", "https://API.together.ai:443/v1", "together"},
        {"kimi", "other", "https://api.fireworks.ai/inference/v1", "fireworks"},
        {"fast", "anthropic", "https://api.moonshot.ai/anthropic/v1", "moonshot"},
        {"kimi", "other", "https://relay.example/v1", "moonshot"},
        {"kimi", "vllm", "https://relay.example/v1", "none"},
        {"groq", "other", "https://relay.example/v1", "none"},
        {"fast", "groq", "https://api.together.ai/v1", "none"},
        {"fast", "other", "https://api.together.ai.example/api.together.ai", "none"},
        {"fast", "other", "", "none"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct provider_preset *host =
            provider_plain_host(rows[i].name, rows[i].kind, rows[i].url);
        assert_string_equal(host != NULL ? host->name : "none", rows[i].host);
    }
}

static void only_ollama_com_and_cloud_tags_are_ollamas_cloud(void **state)
{
    static const char own[] = "http://gpu:11500/v1";
    (void)state;
    assert_true(provider_is_ollama_cloud("https://ollama.com/v1", "qwen3"));
    assert_true(provider_is_ollama_cloud("https://API.Ollama.com:443/v1", ""));
    assert_true(provider_is_ollama_cloud(own, "glm:cloud"));
    assert_true(provider_is_ollama_cloud(own, "gpt-oss:120b-Cloud"));
    assert_false(provider_is_ollama_cloud(own, "word-cloud"));
    assert_false(provider_is_ollama_cloud("https://ollama.company.example/v1", "qwen3"));
    assert_false(provider_is_ollama_cloud("https://gpu.example/x.ollama.com/v1", "qwen3"));
}

static void a_vllm_with_https_and_a_key_may_be_a_paid_service(void **state)
{
    (void)state;
    assert_true(provider_server_may_bill("vllm", "https://gpu.example/v1", true));
    assert_false(provider_server_may_bill("vllm", "https://gpu.example/v1", false));
    assert_false(provider_server_may_bill("vllm", "http://127.0.0.1:8000/v1", true));
    assert_false(provider_server_may_bill("ollama", "https://gpu.example/v1", true));
}

static void a_malformed_list_of_models_names_no_server(void **state)
{
    static const char *const lists[] = {"",
                                        "<html>",
                                        "[]",
                                        "{\"data\":null}",
                                        "{\"data\":[7]}",
                                        "{\"data\":[{\"id\":7,\"owned_by\":\"vllm\"}]}",
                                        "{\"data\":[{\"id\":\"/\",\"owned_by\":\"\"}]}"};
    (void)state;
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        assert_null(provider_server_of_list(lists[i]).kind);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F80_a_value_is_read_back_unchanged_or_refused),
        cmocka_unit_test(F80_no_shared_key_names_a_file_or_a_variable),
        cmocka_unit_test(F80_each_preset_is_the_kind_of_its_url),
        cmocka_unit_test(F110_a_plain_host_is_known_by_its_url_or_else_by_its_name),
        cmocka_unit_test(only_ollama_com_and_cloud_tags_are_ollamas_cloud),
        cmocka_unit_test(a_vllm_with_https_and_a_key_may_be_a_paid_service),
        cmocka_unit_test(a_malformed_list_of_models_names_no_server),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
