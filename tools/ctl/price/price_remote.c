/* SPDX-License-Identifier: Apache-2.0
 * `price set` and `price rollback` with --url. The edge makes the change, and needs the edit token.
 * Without --url, `price set` only asks it for advice.
 */
#include "proto/base/str.h"
#include "tools/ctl/host/edit_token.h"
#include "tools/ctl/price/price.h"

#include <inttypes.h>
#include <sys/param.h>

static const char *price_or_none(yyjson_mut_val *row, const char *unit)
{
    const struct proto_str price = admin_text_of(row, unit);
    return price.n > 0 ? price.p : "none";
}

static void print_change(yyjson_mut_val *change)
{
    yyjson_mut_val *before = yyjson_mut_obj_get(change, "before");
    yyjson_mut_val *after = yyjson_mut_obj_get(change, "after");
    (void)printf("%s: input %s -> %s, output %s -> %s\n", admin_text_of(change, "model").p,
                 price_or_none(before, "input"), price_or_none(after, "input"),
                 price_or_none(before, "output"), price_or_none(after, "output"));
}

int price_remote(struct ctl *c, const struct args *a, yyjson_mut_val *body)
{
    out_bool(c, body, "dry_run", args_given(a, "dry-run"));
    const int rv = ctl_remote_change(c, disk_path("/admin/v1/price", a->command->name).text, body);
    if (rv != CTL_OK || c->json)
        return rv;
    c->printed = true;
    JSON_EACH (change, yyjson_mut_obj_get(c->out, "changes"))
        print_change(change);
    JSON_EACH (warning, yyjson_mut_obj_get(c->out, "warnings"))
        (void)printf("warning: %s\n", admin_text(warning).p);
    if (args_given(a, "dry-run"))
        (void)printf("dry run: nothing was stored\n");
    else
        (void)printf("version %" PRIu64 " is active\n",
                     yyjson_mut_get_uint(yyjson_mut_obj_get(c->out, "version")));
    return CTL_OK;
}

/* Only an edge knows the providers, and its preview of any price has the warning. The request gets a
 * context of its own, so that no failure and no answer reaches the command's output. */
void price_warn_if_beaten(struct ctl *c, const char *model)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    if (!doc)
        return;
    struct ctl aside = {.config = c->config,
                        .timeout_ms = MIN(c->timeout_ms, PRICE_PATIENCE_MS),
                        .doc = doc,
                        .out = yyjson_mut_obj(doc)};
    yyjson_mut_val *body = yyjson_mut_obj(doc);
    out_text(&aside, body, "model", model);
    out_text(&aside, body, "input", "1");
    out_text(&aside, body, "output", "1");
    out_bool(&aside, body, "dry_run", true);
    if (provider_open(&aside) == CTL_OK)
        (void)ctl_remote_change(&aside, "/admin/v1/price/set", body);
    JSON_EACH (warning, yyjson_mut_obj_get(aside.out, "warnings"))
        if (base_starts_with(admin_text(warning).p, PRICE_REPORTED) ||
            base_starts_with(admin_text(warning).p, PRICE_OTHER_ROW))
            price_warn(c, "%s", admin_text(warning).p);
    ctl_close(&aside);
    yyjson_mut_doc_free(doc);
}
