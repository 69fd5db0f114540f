/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/hosts.h"

#include "edge/dialect/body.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <sys/param.h>

/* A cap is written in dollars per million tokens, and a price is nano-dollars per 10^9 tokens. */
enum { PRICE_DECIMALS = 12, MILLIONS_PER_PRICE = 1000, NO_CAP = -1 };
/* A fee is written in dollars, and kept in nano-dollars. */
enum { FEE_DECIMALS = 9 };

/* ---- what the client asks for ---- */

static bool has_only(yyjson_val *object, const char *const *names)
{
    JSON_EACH_FIELD (name, value, object)
        if (!edge_json_among(name, names))
            return false;
    return yyjson_is_obj(object) && edge_member_duplicate(object).p == NULL;
}

static bool read_cap(yyjson_val *caps, const char *name, int decimals, int64_t *price)
{
    yyjson_val *cap = yyjson_obj_get(caps, name);
    const struct proto_str text = edge_json_scalar(cap);
    *price = NO_CAP;
    return !edge_json_given(cap) || (text.n > 0 && proto_decimal_scale(text, decimals, price) == 0);
}

static bool read_caps(struct edge_host_choice *choice, yyjson_val *caps)
{
    static const char *const units[] = {"prompt", "completion", "request", "image", "audio", NULL};
    return (!edge_json_given(caps) || has_only(caps, units)) &&
           read_cap(caps, "prompt", PRICE_DECIMALS, &choice->max_input) &&
           read_cap(caps, "completion", PRICE_DECIMALS, &choice->max_output) &&
           read_cap(caps, "request", FEE_DECIMALS, &choice->max_request_nanos) &&
           read_cap(caps, "image", FEE_DECIMALS, &choice->max_image_nanos);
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
    const int64_t request =
        proto_price_of(points, n_points, PROTO_CLASS_standard, PROTO_UNIT_request, 0);
    call->host_prices =
        (struct edge_host_prices){.known = input >= 0,
                                  .adds_caps = adds_caps,
                                  .input = input,
                                  .output = MAX(output, 0),
                                  .request_nanos = MAX(request, 0) / EDGE_PRICE_UNITS};
}

bool edge_hosts_caps_all(const struct edge_call *call, const struct edge_route *route)
{
    const struct edge_dialect *d = call->dialect;
    if (!route->provider->caps_hosts || call->spares_hosts)
        return false;
    return d->media == NULL && d->action == NULL && !d->free && !d->by_id;
}

static const struct edge_host_choice any_host = {.given = true,
                                                 .needs_caps = true,
                                                 .max_input = NO_CAP,
                                                 .max_output = NO_CAP,
                                                 .max_request_nanos = NO_CAP,
                                                 .max_image_nanos = NO_CAP};

/* Under cap_hosts, a call without a choice has chosen any host, and each choice needs caps. */
static struct edge_host_choice choice_of(const struct edge_call *call,
                                         const struct edge_route *route)
{
    struct edge_host_choice choice = call->parts.hosts;
    if (!edge_hosts_caps_all(call, route) || !call->host_prices.known)
        return choice;
    if (!choice.given)
        return any_host;
    choice.needs_caps = true;
    return choice;
}

enum verdict { BOUNDED, LACKS_CAPS, CAP_TOO_HIGH, CANNOT_CAP };

static enum verdict judge(const struct edge_call *call, const struct edge_route *route)
{
    const struct edge_host_choice choice = choice_of(call, route);
    const struct edge_host_prices *prices = &call->host_prices;
    if (!choice.given)
        return BOUNDED;
    if (!route->provider->kind->chooses_hosts || !prices->known)
        return CANNOT_CAP;
    if (!choice.needs_caps)
        return BOUNDED;
    if (choice.max_input > prices->input || choice.max_output > prices->output)
        return CAP_TOO_HIGH;
    if (choice.max_input == NO_CAP || choice.max_output == NO_CAP)
        return LACKS_CAPS;
    return BOUNDED;
}

const char *edge_hosts_unbounded(const struct edge_call *call, const struct edge_route *route)
{
    const enum verdict verdict = judge(call, route);
    if (verdict == BOUNDED || (verdict != CANNOT_CAP && call->host_prices.adds_caps) ||
        (verdict == LACKS_CAPS && edge_hosts_caps_all(call, route)))
        return NULL;
    if (verdict == CAP_TOO_HIGH)
        return "provider.max_price is above the catalogue's price";
    return "provider";
}

bool edge_hosts_lack_caps(const struct edge_call *call, const struct edge_route *route)
{
    return judge(call, route) != CANNOT_CAP && edge_hosts_unbounded(call, route) != NULL;
}

static bool is_capped(const struct edge_call *call, const struct edge_route *route)
{
    const struct edge_host_choice choice = choice_of(call, route);
    return choice.given && choice.needs_caps && edge_hosts_unbounded(call, route) == NULL;
}

static int64_t usual_image_cap(const struct edge_call *call)
{
    const __int128 nanos =
        (__int128)call->host_prices.input * EDGE_HOST_IMAGE_TOKENS / EDGE_PRICE_UNITS;
    return (int64_t)MIN(nanos, EDGE_HOST_IMAGE_NANOS);
}

/* An image counts `image_nanos`, unless the client has capped its fee. */
static int64_t fees(const struct edge_call *call, const struct edge_route *route,
                    int64_t image_nanos)
{
    const struct edge_host_choice choice = choice_of(call, route);
    if (!is_capped(call, route))
        return 0;
    if (choice.max_image_nanos != NO_CAP)
        image_nanos = choice.max_image_nanos;
    const __int128 nanos = (__int128)image_nanos * call->parts.images +
                           MAX(choice.max_request_nanos - call->host_prices.request_nanos, 0);
    return (int64_t)MIN(nanos, INT64_MAX);
}

int64_t edge_hosts_fees(const struct edge_call *call, const struct edge_route *route)
{
    return fees(call, route, usual_image_cap(call));
}

int64_t edge_hosts_chosen_fees(const struct edge_call *call, const struct edge_route *route)
{
    return fees(call, route, 0);
}

/* ---- the caps that the edge adds ---- */

enum { CAPS_MAX = 4, CAPS_BYTES = CAPS_MAX * (PROTO_MONEY_TEXT_MAX + sizeof "{'completion':}") };

struct caps {
    unsigned n;
    struct cap {
        const char *name;
        char dollars[PROTO_MONEY_TEXT_MAX];
    } e[CAPS_MAX];
};

static void add_cap(struct caps *caps, const char *name, int64_t nanos)
{
    struct cap *cap = &caps->e[caps->n++];
    cap->name = name;
    (void)proto_money_print(nanos, cap->dollars);
}

static struct caps missing_caps(const struct edge_call *call, const struct edge_host_choice *choice)
{
    struct caps caps = {0};
    if (choice->max_input == NO_CAP || choice->max_input > call->host_prices.input)
        add_cap(&caps, "prompt", call->host_prices.input / MILLIONS_PER_PRICE);
    if (choice->max_output == NO_CAP || choice->max_output > call->host_prices.output)
        add_cap(&caps, "completion", call->host_prices.output / MILLIONS_PER_PRICE);
    if (choice->max_request_nanos == NO_CAP)
        add_cap(&caps, "request", call->host_prices.request_nanos);
    if (choice->max_image_nanos == NO_CAP && call->parts.images > 0)
        add_cap(&caps, "image", usual_image_cap(call));
    return caps;
}

static void print_caps(struct proto_text *t, const struct caps *caps)
{
    for (unsigned i = 0; i < caps->n; i++) {
        proto_text_put(t, i == 0 ? "{\"" : ",\"");
        proto_text_put(t, caps->e[i].name);
        proto_text_put(t, "\":");
        proto_text_put(t, caps->e[i].dollars);
    }
    proto_text_put(t, "}");
}

/* The value of the field `provider` for a request that has none. */
struct choice_text {
    char text[CAPS_BYTES + sizeof "{'max_price':}"];
};

static struct choice_text print_any_host(const struct edge_call *call)
{
    struct choice_text out;
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    const struct caps caps = missing_caps(call, &any_host);
    proto_text_put(&t, "{\"max_price\":");
    print_caps(&t, &caps);
    proto_text_put(&t, "}");
    return out;
}

bool edge_hosts_append(const struct edge_call *call, const struct edge_route *route,
                       struct base_buf *body)
{
    if (!edge_hosts_caps_all(call, route) || !is_capped(call, route))
        return true;
    body->end--; /* the closing brace */
    return edge_buf_put(body, ",\"provider\":") && edge_buf_put(body, print_any_host(call).text) &&
           edge_buf_put(body, "}");
}

void edge_hosts_edit(const struct edge_call *call, const struct edge_route *route,
                     const struct edge_members *members, struct edge_edits *edits)
{
    if (!is_capped(call, route))
        return;
    yyjson_val *provider = yyjson_obj_get(call->root, "provider");
    if (!edge_json_given(provider))
        edge_body_edit_set(members, edge_member_of(call->root, "provider"), "provider",
                           print_any_host(call).text, edits);
    if (!call->parts.hosts.given) /* A field that the edge cannot read makes the call unbounded. */
        return;
    const struct caps missing = missing_caps(call, &call->parts.hosts);

    /* has_only has shown that these objects have few fields, so all of them are found. */
    struct edge_members inner;
    yyjson_val *given = yyjson_obj_get(provider, "max_price");
    const int place = edge_member_of(provider, "max_price");
    (void)edge_members_find(call->body, call->body_len,
                            members->value[edge_member_of(call->root, "provider")].at, &inner);
    if (yyjson_obj_size(given) == 0) {
        char all[CAPS_BYTES];
        struct proto_text t = proto_text_over(all, sizeof all);
        print_caps(&t, &missing);
        edge_body_edit_set(&inner, place, "max_price", all, edits);
        return;
    }
    (void)edge_members_find(call->body, call->body_len, inner.value[place].at, &inner);
    for (const struct cap *cap = missing.e; cap < missing.e + missing.n; cap++)
        edge_body_edit_set(&inner, edge_member_of(given, cap->name), cap->name, cap->dollars,
                           edits);
}

/* ---- the host that has taken a stream ---- */

enum edge_host edge_hosts_named(const char *data, size_t n)
{
    static const char field[] = "\"provider\"";
    if (memmem(data, n, field, sizeof field - 1) == NULL)
        return EDGE_HOST_UNNAMED;
    yyjson_doc *doc = edge_json_read_answer(data, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const char *host = yyjson_get_str(yyjson_obj_get(root, "provider"));
    if (host == NULL) /* The Messages API has it in its first event's message. */
        host = yyjson_get_str(yyjson_obj_get(yyjson_obj_get(root, "message"), "provider"));
    enum edge_host named = EDGE_HOST_UNNAMED;
    if (host != NULL)
        named = edge_stopping_trusts_host(host) ? EDGE_HOST_CANCELS : EDGE_HOST_GOES_ON;
    yyjson_doc_free(doc);
    return named;
}
