/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/own_outbound.h"

#include "tools/ctl/host/rights.h"

#include <libgen.h>

static int read_file(struct ctl *c, const char *dir, struct base_outbound *out)
{
    char why[BASE_CONF_ERROR];
    struct base_conf *conf;
    if (base_conf_load(&conf, disk_path(dir, "edge.conf").text, why) != 0)
        return CTL_OK;
    const int rc = base_outbound_read(out, conf, why);
    base_conf_free(conf);
    return rc == 0 ? CTL_OK : ctl_fail(c, CTL_USAGE, "config", "%s", why);
}

/* The owner of edge.conf must not get root to send one of root's files as a proxy's password. */
int own_outbound_read(struct ctl *c, const char *dir, struct base_outbound *out)
{
    struct place place = {0};
    if (!disk_has(dir, "edge.conf"))
        return CTL_OK;
    const struct child_user user = rights_restore();
    int rv = place_find(c, dir, &place);
    if (rv == CTL_OK && rights_try_lower(&place))
        rv = read_file(c, place.dir, out);
    (void)rights_restore();
    rights_resume(user);
    return rv;
}

int own_outbound_apply(struct ctl *c, struct request *r)
{
    struct base_outbound outbound = {0};
    struct disk_path ctl_conf = disk_format("%s", c->conf.path);
    int rv = own_outbound_read(c, dirname(ctl_conf.text), &outbound);
    const bool is_set = base_outbound_is_set(&outbound);
    if (base_outbound_variable() && !outbound.from_environment)
        outbound.proxy.url[0] = '\0';
    if (rv == CTL_OK && is_set && !request_set_outbound(r, &outbound))
        rv = ctl_fail(c, CTL_USAGE, "config", "no memory");
    explicit_bzero(&outbound, sizeof outbound);
    return rv;
}
