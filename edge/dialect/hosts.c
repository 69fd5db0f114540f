/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/hosts.h"

#include "edge/dialect/body.h"
#include "proto/each.h"
#include "proto/money.h"

#include <stdio.h>
#include <sys/param.h>

/* A cap is written in dollars per million tokens, and a price is nano-dollars per 10^9 tokens. */
enum { PRICE_DECIMALS = 12, MILLIONS_PER_PRICE = 1000, NO_CAP = -1 };

/* ---- what the client asks for ---- */

static bool has_only(yyjson_val *object, const char *const *names)
{
    JSON_EACH_FIELD (name, value, object)
        if (!edge_json_among(name, names))
            return false;
    return yyjson_is_obj(object) && edge_member_duplicate(object).p == NULL;
}

static bool read_cap(yyjson_val *caps, const char *name, int64_t *price)
{
    yyjson_val *cap = yyjson_obj_get(caps, name);
    const struct proto_str text = edge_json_scalar(cap);
    *price = NO_CAP;
    return !edge_json_given(cap) ||
           (text.n > 0 && proto_decimal_scale(text, PRICE_DECIMALS, price) == 0);
}

static bool read_caps(struct edge_host_choice *choice, yyjson_val *caps)
{
    static const char *const units[] = {"prompt", "completion", "request", "image", "audio", NULL};
    return (!edge_json_given(caps) || has_only(caps, units)) &&
           read_cap(caps, "prompt", &choice->max_input) &&
           read_cap(caps, "completion", &choice->max_output);
}

/* These choices lead to no host that costs more than those of a call without the field. */
static bool needs_no_cap(yyjson_val *provider)
{
    const size_t n = yyjson_obj_size(provider);
    return n == 0 || (n == 1 && yyjson_equals_str(yyjson_obj_get(provider, "sort"), "price"));
}

void edge_hosts_read(struct edge_call *call, yyjson_val *provider)
{
    static const char *const fields[] = {"allow_fallbacks",
                                         "data_collection",
                                         "enforce_distillable_text",
                                         "ignore",
                                         "max_price",
                                         "only",
                                         "order",
                                         "preferred_max_latency",
                                         "preferred_min_throughput",
                                         "quantizations",
                                         "require_parameters",
                                         "sort",
                                         "zdr",
                                         NULL};
    struct edge_host_choice *choice = &call->parts.hosts;
    choice->given = call->dialect->media == NULL && has_only(provider, fields) &&
                    read_caps(choice, yyjson_obj_get(provider, "max_price"));
    choice->needs_caps = !needs_no_cap(provider);
    if (!choice->given)
        call->parts.unbounded = "provider";
}

/* ---- its bound ---- */

void edge_hosts_set_prices(struct edge_call *call, const struct proto_point *points,
                           uint32_t n_points, bool adds_caps)
{
    const int64_t input =
        proto_price_of(points, n_points, PROTO_CLASS_standard, PROTO_UNIT_input, 0);
    const int64_t output =
        proto_price_of(points, n_points, PROTO_CLASS_standard, PROTO_UNIT_output, 0);
    call->host_prices = (struct edge_host_prices){
        .known = input >= 0, .adds_caps = adds_caps, .input = input, .output = MAX(output, 0)};
}

enum verdict { BOUNDED, LACKS_CAPS, CAP_TOO_HIGH, CANNOT_CAP };

static enum verdict judge(const struct edge_call *call, const struct edge_route *route)
{
    const struct edge_host_choice *choice = &call->parts.hosts;
    const struct edge_host_prices *prices = &call->host_prices;
    if (!choice->given)
        return BOUNDED;
    if (!route->provider->kind->chooses_hosts || !prices->known)
        return CANNOT_CAP;
    if (!choice->needs_caps)
        return BOUNDED;
    if (choice->max_input > prices->input || choice->max_output > prices->output)
        return CAP_TOO_HIGH;
    if (choice->max_input == NO_CAP || choice->max_output == NO_CAP)
        return LACKS_CAPS;
    return BOUNDED;
}

const char *edge_hosts_unbounded(const struct edge_call *call, const struct edge_route *route)
{
    const enum verdict verdict = judge(call, route);
    if (verdict == BOUNDED || (verdict == LACKS_CAPS && call->host_prices.adds_caps))
        return NULL;
    if (verdict == CAP_TOO_HIGH)
        return "provider.max_price is above the catalogue's price";
    return "provider";
}

bool edge_hosts_lack_caps(const struct edge_call *call, const struct edge_route *route)
{
    return judge(call, route) == LACKS_CAPS && !call->host_prices.adds_caps;
}

/* ---- the caps that the edge adds ---- */

void edge_hosts_edit(const struct edge_call *call, const struct edge_route *route,
                     const struct edge_members *members, struct edge_edits *edits)
{
    if (!call->host_prices.adds_caps || judge(call, route) != LACKS_CAPS)
        return;
    char input[PROTO_MONEY_TEXT_MAX], output[PROTO_MONEY_TEXT_MAX];
    (void)proto_money_print(call->host_prices.input / MILLIONS_PER_PRICE, input);
    (void)proto_money_print(call->host_prices.output / MILLIONS_PER_PRICE, output);

    /* has_only has shown that these objects have few fields, so all of them are found. */
    struct edge_members inner;
    yyjson_val *provider = yyjson_obj_get(call->root, "provider");
    yyjson_val *caps = yyjson_obj_get(provider, "max_price");
    const int place = edge_member_of(provider, "max_price");
    (void)edge_members_find(call->body, call->body_len,
                            members->value[edge_member_of(call->root, "provider")].at, &inner);
    if (yyjson_obj_size(caps) == 0) {
        char both[sizeof input + sizeof output + sizeof "{'prompt':,'completion':}"];
        (void)snprintf(both, sizeof both, "{\"prompt\":%s,\"completion\":%s}", input, output);
        edge_body_edit_set(&inner, place, "max_price", both, edits);
        return;
    }
    (void)edge_members_find(call->body, call->body_len, inner.value[place].at, &inner);
    if (call->parts.hosts.max_input == NO_CAP)
        edge_body_edit_set(&inner, edge_member_of(caps, "prompt"), "prompt", input, edits);
    if (call->parts.hosts.max_output == NO_CAP)
        edge_body_edit_set(&inner, edge_member_of(caps, "completion"), "completion", output, edits);
}
