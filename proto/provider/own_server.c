/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/provider/own_server.h"

#include "proto/base/url.h"

#include <fnmatch.h>
#include <string.h>
#include <yyjson.h>

/* Ollama lists a model as [[HOST/]NAMESPACE/]MODEL:TAG, with its namespace as the owner. */
static bool is_ollamas(const char *id, const char *owner)
{
    const char *slash = strrchr(id, '/');
    if (slash == NULL)
        return strcmp(owner, "library") == 0;
    const char *space = slash;
    while (space > id && space[-1] != '/')
        space--;
    const size_t n = (size_t)(slash - space);
    return strchr(slash, ':') != NULL && strlen(owner) == n && strncmp(space, owner, n) == 0;
}

/* vLLM, llama.cpp and the mock name themselves as the owner. */
static const char *server_of_row(yyjson_val *row)
{
    static const char *const owners[] = {"vllm", "llamacpp", "holdfast-mock"};
    const char *id = yyjson_get_str(yyjson_obj_get(row, "id"));
    const char *owner = yyjson_get_str(yyjson_obj_get(row, "owned_by"));
    if (id == NULL || owner == NULL)
        return NULL;
    if (is_ollamas(id, owner))
        return "ollama";
    for (size_t i = 0; i < sizeof owners / sizeof *owners; i++)
        if (strcmp(owner, owners[i]) == 0)
            return owners[i];
    return NULL;
}

struct provider_server provider_server_of_list(const char *list)
{
    yyjson_doc *doc = yyjson_read(list, strlen(list), 0);
    yyjson_arr_iter rows = yyjson_arr_iter_with(yyjson_obj_get(yyjson_doc_get_root(doc), "data"));
    const char *name = server_of_row(yyjson_arr_iter_next(&rows));
    while (name != NULL && yyjson_arr_iter_has_next(&rows)) {
        const char *next = server_of_row(yyjson_arr_iter_next(&rows));
        if (next == NULL || strcmp(next, name) != 0)
            name = NULL;
    }
    yyjson_doc_free(doc);
    if (name != NULL && strcmp(name, "holdfast-mock") == 0)
        return (struct provider_server){.is_mock = true};
    return (struct provider_server){.kind = name};
}

bool provider_server_may_bill(const char *kind, const char *base_url, bool has_key)
{
    return has_key && base_url_is_https(base_url) && strcmp(kind, "ollama") != 0;
}

bool provider_is_ollama_cloud(const char *base_url, const char *model)
{
    const int flags = FNM_EXTMATCH | FNM_CASEFOLD;
    struct base_url url;
    (void)base_url_parse(&url, base_url);
    return fnmatch("?(*.)ollama.com", url.host, flags) == 0 ||
           fnmatch("*:?(*-)cloud", model, flags) == 0;
}
