/* SPDX-License-Identifier: Apache-2.0
 * `price set` and `price rollback` with --url. The edge makes the change, and needs the edit token.
 */
#include "tools/ctl/price/price.h"
#include "tools/ctl/setup/disk.h"

#include <inttypes.h>

static const char *usual_price(yyjson_mut_val *row, const char *unit)
{
    const struct proto_str price = admin_text_of(row, unit);
    return price.n > 0 ? price.p : "none";
}

static void print_change(yyjson_mut_val *change)
{
    yyjson_mut_val *before = yyjson_mut_obj_get(change, "before");
    yyjson_mut_val *after = yyjson_mut_obj_get(change, "after");
    (void)printf("%s: input %s -> %s, output %s -> %s\n", admin_text_of(change, "model").p,
                 usual_price(before, "input"), usual_price(after, "input"),
                 usual_price(before, "output"), usual_price(after, "output"));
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
