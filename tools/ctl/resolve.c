/* SPDX-License-Identifier: Apache-2.0
 * Asks the ledger for the ids of names (proto/admin/lookup.h).
 */
#include "tools/ctl/ctl.h"

#include <stdio.h>
#include <stdlib.h>

static int look_up(struct ctl *c, struct admin_task *t, enum admin_kind kind, const char *text)
{
    t->then = admin_task_look_up;
    return admin_lookup_begin(&t->lookup, kind, proto_str_of(text)) ? CTL_OK : ctl_run(c, t, NULL);
}

/* Setup writes the org of ctl.conf, so its user may not know of it. Among several orgs, a missing
 * --org is more likely a slip than a choice. */
static int check_preset(struct ctl *c, const struct proto_uuid *org, bool changes)
{
    char name[PROTO_NAME_MAX + 1] = "";
    bool others = false;
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_orgs, NULL);
    const struct proto_org_row *row = &at.row.orgs;
    while (!(others && name[0]) && ctl_next(&at))
        if (proto_uuid_eq(&row->org, org))
            (void)snprintf(name, sizeof name, "%.*s", (int)row->name.n, row->name.p);
        else if (!row->deleted)
            others = true;
    const int rv = ctl_done(&at);
    if (rv == CTL_REFUSED) { /* the credential is of one org, and reaches no other */
        c->error[0] = '\0';
        return CTL_OK;
    }
    if (rv != CTL_OK || !others || !name[0])
        return rv;
    if (changes)
        return ctl_fail(c, CTL_USAGE, "usage",
                        "--org NAME|UUID is missing: there are other organisations than '%s' "
                        "('org list' shows all). Or set HOLDFAST_ORG",
                        name);
    (void)fprintf(stderr, "notice: this is the organisation '%s' alone; --org names another\n",
                  name);
    return CTL_OK;
}

static int find_org(struct ctl *c, const struct args *a, bool changes, struct proto_uuid *org)
{
    const char *text = args_text(a, "org");
    if (!text)
        text = getenv("HOLDFAST_ORG");
    const bool named = text && text[0];
    int rv = named || !c->url ? ctl_open(c, true) : CTL_OK;
    if (rv != CTL_OK)
        return rv;
    if (!named)
        text = c->conf.org;
    if (!text[0])
        return ctl_fail(c, CTL_USAGE, "usage", "--org NAME|UUID is missing; or set HOLDFAST_ORG");
    struct admin_task t = {0};
    rv = look_up(c, &t, ADMIN_UUID, text);
    *org = t.lookup.org;
    return rv == CTL_OK && !named ? check_preset(c, org, changes) : rv;
}

int ctl_org(struct ctl *c, const struct args *a, struct proto_uuid *org)
{
    return find_org(c, a, true, org);
}

int ctl_org_to_read(struct ctl *c, const struct args *a, struct proto_uuid *org)
{
    return find_org(c, a, false, org);
}

int ctl_org_row(struct ctl *c, const struct proto_uuid *org, struct proto_org_row *out)
{
    union admin_row row;
    int rv =
        ctl_first_row(c, (struct proto_query_head){.kind = PROTO_QUERY_orgs, .org = *org}, &row);
    *out = row.orgs;
    return rv;
}

int ctl_named(struct ctl *c, const struct proto_uuid *org, enum admin_kind kind, const char *text,
              uint32_t *number)
{
    struct admin_task t = {.org = *org};
    int rv = look_up(c, &t, kind, text);
    *number = t.lookup.number;
    return rv;
}
