/* SPDX-License-Identifier: Apache-2.0
 * Reads config.yaml, and names the settings that have no counterpart.
 */
#include "tools/ctl/litellm/config.h"

#include "proto/base/typed.h"
#include "proto/wire/wire.h"
#include "tools/ctl/litellm/dump.h"

#include <ctype.h>
#include <libgen.h>
#include <stdlib.h>

/* ---- files ---- */

static int load_file(struct config *k, const char *path, yyjson_mut_val **root)
{
    char why[TREE_ERROR];
    _Static_assert((int)TREE_ERROR >= (int)BASE_TYPED_WHY, "room");
    char *text = base_typed_read(path, TREE_YAML_MAX, NULL, why);
    *root = text ? tree_read_yaml(k->doc, proto_str_of(text), why) : NULL;
    base_typed_free(text);
    if (!yyjson_mut_is_obj(*root))
        return ctl_fail(k->plan->c, CTL_USAGE, "files", "%s: %s", path,
                        *root ? "expected a mapping with keys such as model_list" : why);
    return CTL_OK;
}

/* As in LiteLLM: a list is extended, and any other value is replaced. */
static void include(struct config *k, yyjson_mut_val *more)
{
    JSON_KEYS (key, more) {
        yyjson_mut_val *own = yyjson_mut_obj_get(k->root, yyjson_mut_get_str(key));
        if (!yyjson_mut_is_arr(own) || !yyjson_mut_is_arr(JSON_VALUE(key)))
            tree_put(k->doc, k->root, yyjson_mut_get_str(key), JSON_VALUE(key));
        else
            JSON_EACH (each, JSON_VALUE(key))
                (void)yyjson_mut_arr_append(own, yyjson_mut_val_mut_copy(k->doc, each));
    }
}

int config_load(struct config *k, const char *path)
{
    k->dir = dirname((char *)tree_print(k->doc, "%s", path));
    int rv = load_file(k, path, &k->root);
    yyjson_mut_val *files = rv == CTL_OK ? config_take(k->root, "include") : NULL, *more;
    if (tree_says(files) && !yyjson_mut_is_arr(files))
        return ctl_fail(k->plan->c, CTL_USAGE, "files", "%s: include: expected a list", path);
    JSON_EACH (file, files) {
        const char *name = yyjson_mut_is_str(file) ? yyjson_mut_get_str(file) : "";
        rv = load_file(k, *name == '/' ? name : tree_print(k->doc, "%s/%s", k->dir, name), &more);
        if (rv != CTL_OK)
            return rv;
        include(k, more);
    }
    return rv;
}

/* ---- values ---- */

yyjson_mut_val *config_take(yyjson_mut_val *object, const char *key)
{
    return yyjson_mut_obj_remove_key(object, key);
}

const char *config_variable_in(const char *value)
{
    static const char prefix[] = "os.environ/";
    return value && strncmp(value, prefix, strlen(prefix)) == 0 ? value + strlen(prefix) : NULL;
}

const char *config_variable(struct config *k, const char *name)
{
    const char *value = tree_text(yyjson_mut_obj_get(k->root, "environment_variables"), name);
    if (!value || config_variable_in(value))
        value = getenv(value ? config_variable_in(value) : name);
    return value && *value ? value : NULL;
}

bool config_is_name(const char *name)
{
    const struct proto_str text = proto_str_of(name);
    for (uint32_t i = 0; i < text.n; i++)
        if (base_typed_quote(name + i, text.n - i))
            return false;
    return text.n > 0 && text.n <= PROTO_NAME_MAX && proto_utf8_clean(text) &&
           proto_plain_trim(text).n == text.n && !strpbrk(name, "[];#,");
}

/* ---- what has no counterpart ---- */

static const struct {
    const char *keys, *why;
    bool restricts;
} known[] = {
    {"guardrails policies policy_attachments banned_keywords_list",
     "guardrails are not imported: see 'holdfastctl guardrail put'", true},
    {"max_budget max_end_user_budget max_end_user_budget_id provider_budget_config "
     "tag_budget_config default_team_settings default_key_generate_params",
     "this budget is not imported: see 'holdfastctl budget put'", true},
    {"max_user_budget max_internal_user_budget", "each user's budget comes from the dump", false},
    {"tools tool_choice functions n web_search_options safety_settings guardrailConfig extra_body "
     "thinking top_k num_ctx options think litellm_system_prompt prompt_id mock_response "
     "reasoning_effort output_config",
     "a route cannot add this to a call, so answers would differ", true},
    {"cache_control_injection_points",
     "the edge adds no such marks, so calls would cost more. Let clients send cache_control", true},
    {"default_litellm_params use_litellm_proxy azure deployment_id azure_scope vertex_ai_project "
     "vertex_ai_location",
     "it changes where calls go: write that into each entry, with the usual keys", true},
    {"global_max_parallel_requests max_parallel_requests default_max_parallel_requests "
     "default_api_key_rpm_limit default_api_key_tpm_limit",
     "this limit is not imported: see 'holdfastctl limit put'", true},
    {"blocked_user_list", "see 'holdfastctl customer block'", true},
    {"user_header_name user_header_mappings",
     "calls that name their customer in that field pass the customer's budget", true},
    {"litellm_key_header_name", "clients must send their key in a usual field", false},
    {"max_request_size_mb", "set max_body in [edge]", true},
    {"team_id enable_tag_filtering", "a route serves every key that may use its model", true},
    {"allowed_ips allowed_routes enforce_user_param enforced_params custom_auth "
     "custom_key_generate reject_clientside_metadata_tags upperbound_key_generate_params "
     "key_generation_settings max_response_size_mb",
     "Holdfast has no such check", true},
    {"enable_azure_ad_token_refresh", "name the source of tokens with --identity", false},
    {"master_key", "admins use tokens: see 'holdfastctl token create'", false},
    {"callbacks success_callback failure_callback service_callback otel",
     "no callback runs, also none that checks calls. See [otel], and 'holdfastctl facts'", false},
    {"alerting alerting_threshold alert_types", "see 'holdfastctl channel put'", false},
    {"store_model_in_db", "models in LiteLLM's database are not imported", false},
    {"num_retries max_retries retry_policy allowed_fails cooldown_time routing_strategy",
     "the edge shares calls by weight, tries up to three targets, and pauses those that fail",
     false},
    {"cache cache_params", "Holdfast caches no answers", false},
    {"extra_headers headers", "they may hold secrets: set header in the [provider]", false},
    {"modify_params additional_drop_params", "a provider gets the parameters that the client sends",
     false},
};

/* --without KEY also waives the global setting KEY, which can be imported. So in any other place,
 * that key is waived by another name. The plain key still counts, for existing scripts. */
static const char *waiver_of(struct config *k, struct plan_subject about, const char *key)
{
    const bool in_entry = strcmp(about.what, "model") == 0;
    const char *home = tree_among(key, "max_budget max_end_user_budget") ? "litellm_settings"
                       : strcmp(key, "user_header_name") == 0            ? "general_settings"
                                                                         : NULL;
    if (!home || tree_lists(k->plan->without, key) || (!in_entry && strcmp(about.name, home) == 0))
        return key;
    return tree_print(k->doc, "%s_%s", in_entry ? "entry" : "misplaced", key);
}

bool config_tell_rest(struct config *k, struct plan_subject about, yyjson_mut_val *object)
{
    yyjson_mut_val *others = yyjson_mut_arr(k->doc);
    bool good = true;
    JSON_KEYS (key, object) {
        const char *name = yyjson_mut_get_str(key);
        size_t i = 0;
        if (!tree_says(JSON_VALUE(key)))
            continue;
        while (i < sizeof known / sizeof *known && !tree_among(name, known[i].keys))
            i++;
        if (i == sizeof known / sizeof *known) /* "api_key:sk-..." in braces is all one key */
            tree_add(k->doc, others, tree_print(k->doc, "%.*s", (int)strcspn(name, ":="), name));
        else if (known[i].restricts)
            good &= plan_gives_up(k->plan, about, waiver_of(k, about, name), known[i].why);
        else
            plan_tell(k->plan, about, PLAN_skip, "%s: %s", name, known[i].why);
    }
    if (tree_says(others))
        plan_tell(k->plan, about, PLAN_skip, "no counterpart: %s", tree_join(k->doc, others, ", "));
    return good;
}

/* Takes a global setting that can be imported. One that --without names stays in the tree. */
static bool take_unless_waived(struct config *k, yyjson_mut_val *section, const char *key)
{
    if (!tree_lists(k->plan->without, key))
        return config_take(section, key) != NULL;
    plan_tell(k->plan, (struct plan_subject){"setting", key}, PLAN_note,
              "%s can be imported: remove it from --without", key);
    return false;
}

/* A budget that cannot be read stays in the tree as a restriction. */
static void take_budget(struct config *k, yyjson_mut_val *settings, const char *key, int64_t *nanos)
{
    int64_t amount;
    const char *text = tree_text(settings, key);
    text = config_variable_in(text) ? config_variable(k, config_variable_in(text)) : text;
    if (text && proto_decimal_scale(proto_str_of(text), 9, &amount) == 0 &&
        take_unless_waived(k, settings, key))
        *nanos = amount;
}

uint32_t config_take_rate(struct config *k, yyjson_mut_val *object, const char *key)
{
    const char *text = tree_text(object, key);
    if (config_variable_in(text))
        text = config_variable(k, config_variable_in(text));
    const int64_t rate = dump_rate(yyjson_mut_str(k->doc, text));
    if (rate == DUMP_NONE || !take_unless_waived(k, object, key))
        return 0;
    return (uint32_t)rate;
}

static void take_router_limits(struct config *k, yyjson_mut_val *router)
{
    static const char key[] = "provider_budget_config";
    yyjson_mut_val *budgets = yyjson_mut_obj_get(router, key);
    struct dump_model_budget budget;
    bool readable = yyjson_mut_is_obj(budgets);
    JSON_KEYS (provider, budgets)
        readable &= dump_model_budget(JSON_VALUE(provider), &budget);
    if (readable && take_unless_waived(k, router, key))
        k->provider_budgets = budgets;

    /* In LiteLLM, this default does not apply to an entry with rpm or tpm. */
    const uint32_t usual = config_take_rate(k, router, "default_max_parallel_requests");
    for (struct config_deployment *d = k->deployments; d; d = d->next)
        if (d->parallel == 0 && !d->has_rate)
            d->parallel = usual;
}

/* Most files have this setting only for logging. */
static void take_harmless_team_settings(struct config *k, yyjson_mut_val *settings)
{
    yyjson_mut_val *teams = yyjson_mut_obj_get(settings, "default_team_settings");
    bool only_logs = yyjson_mut_is_arr(teams);
    JSON_EACH (team, teams)
        JSON_KEYS (key, team)
            only_logs &= tree_matches(yyjson_mut_get_str(key),
                                      "@(team_id|*_callback|lang@(fuse|smith)_*|gcs_*|arize_*)");
    if (only_logs && tree_says(config_take(settings, "default_team_settings")))
        plan_tell(k->plan, (struct plan_subject){"setting", "litellm_settings"}, PLAN_skip,
                  "default_team_settings: it only sets callbacks, and no callback runs");
}

/* Most callbacks only log calls, but these ones refuse or change some. */
static void check_callbacks(struct config *k, yyjson_mut_val *settings)
{
    static const char checks[] = "*@(moderation|prompt_injection|content_safety|hide_secrets|"
                                 "presidio|blocked_user_check|banned_keywords|rate_limiter)*";
    yyjson_mut_val *callbacks = yyjson_mut_obj_get(settings, "callbacks");
    const char *names = yyjson_mut_get_str(callbacks);
    if (yyjson_mut_is_arr(callbacks))
        names = tree_join(k->doc, callbacks, " ");
    if (names && tree_matches(names, checks))
        k->loosens |= !plan_gives_up(k->plan, (struct plan_subject){"setting", "litellm_settings"},
                                     "callbacks",
                                     "one of them checks calls: see 'holdfastctl guardrail put'");
}

static void take_settings(struct config *k, yyjson_mut_val *settings, yyjson_mut_val *general)
{
    static const char *const moved[] = {"api_base",     "api_key",        "api_version",
                                        "organization", "vertex_project", "vertex_location"};
    const struct plan_subject about = {"setting", "litellm_settings"};
    for (size_t i = 0; i < sizeof moved / sizeof *moved; i++)
        if (tree_says(config_take(settings, moved[i])))
            k->loosens |= !plan_gives_up(k->plan, about, moved[i], "write it into each entry");
    if (tree_says(config_take(settings, "drop_params")))
        plan_tell(k->plan, about, PLAN_note,
                  "drop_params: the edge drops what a translation lacks, and the route's "
                  "drop_parameters. Entries that name a reasoning model of OpenAI get those");
    take_budget(k, settings, "max_budget", &k->budget_nanos);
    take_budget(k, settings, "max_end_user_budget", &k->customer_budget_nanos);
    k->parallel = config_take_rate(k, general, "global_max_parallel_requests");
    take_harmless_team_settings(k, settings);
    check_callbacks(k, settings);
    k->budget_duration = yyjson_mut_get_str(config_take(settings, "budget_duration"));
    if (k->budget_nanos > 0 && !dump_is_duration(k->budget_duration))
        k->loosens |= !plan_gives_up(k->plan, about, "budget_duration", DUMP_NO_DURATION);
    char *header = (char *)tree_text(general, "user_header_name");
    if (!header || strlen(header) > CONFIG_HEADER_MAX || !tree_matches(header, "+([A-Za-z0-9-])") ||
        !take_unless_waived(k, general, "user_header_name"))
        return;
    for (k->customer_header = header; *header; header++)
        *header = (char)tolower((uint8_t)*header);
}

void config_tell_settings(struct config *k)
{
    static const char *const sections[] = {"litellm_settings", "router_settings",
                                           "general_settings"};
    take_settings(k, yyjson_mut_obj_get(k->root, sections[0]),
                  yyjson_mut_obj_get(k->root, sections[2]));
    take_router_limits(k, yyjson_mut_obj_get(k->root, sections[1]));
    (void)config_take(k->root, "environment_variables");
    (void)config_take(k->root, "credential_list");
    for (size_t i = 0; i < sizeof sections / sizeof *sections; i++)
        k->loosens |= !config_tell_rest(k, (struct plan_subject){"setting", sections[i]},
                                        config_take(k->root, sections[i]));
    k->loosens |= !config_tell_rest(k, (struct plan_subject){"setting", "(top)"}, k->root);
}
