/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/edit_token.h"

#include <libgen.h>

struct disk_path provider_folder_of(const char *path)
{
    struct disk_path copy = disk_format("%s", path);
    return disk_format("%s", dirname(copy.text));
}

struct disk_path provider_secrets_folder(const struct ctl *c)
{
    return provider_folder_of(c->conf.token_file ? c->conf.token_file : c->conf.path);
}

int provider_open(struct ctl *c)
{
    char why[BASE_CONF_ERROR];
    if (c->url && !c->config)
        return CTL_OK;
    if (ctl_conf_load(&c->conf, c->config, CTL_CONF_REFUSE_OTHERS, why) != 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s", why);
    if (!c->url && c->conf.web_url[0] == '\0')
        return ctl_fail(
            c, CTL_USAGE, "config",
            "%s has no [web] url: run this beside an edge with the dashboard, or give --url",
            c->conf.path);
    if (!c->url)
        c->url = c->conf.web_url;
    if (c->token_file)
        return CTL_OK;
    const struct disk_path dir = provider_secrets_folder(c);
    if (!disk_has(dir.text, DOCUMENT_TOKEN_FILE))
        return ctl_fail(c, CTL_USAGE, "config",
                        "%s has no " DOCUMENT_TOKEN_FILE
                        ": run 'holdfastctl provider init' once (after a setup, with --restart), "
                        "or give --token-file",
                        dir.text);
    c->token_file = ctl_copy(c, proto_str_of(disk_path(dir.text, DOCUMENT_TOKEN_FILE).text));
    return CTL_OK;
}
