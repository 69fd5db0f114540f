/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/hold/refusal.h"

#include "edge/dialect/allowed.h"
#include "edge/target/request.h"

bool edge_check_token(const struct edge_provider *provider, struct edge_error *e)
{
    char why[EDGE_LACK_BYTES];
    if (!edge_provider_lacks_token(provider, why))
        return true;
    edge_error_set(e, 502, "provider_error", "provider_token_missing", "%s", why);
    return false;
}

void edge_refuse_unpriced(struct edge_error *e, const char *model)
{
    edge_error_of_code(e, PROTO_MODEL_UNPRICED);
    edge_error_set(e, e->status, e->type, e->code, "The model '%s' has no price", model);
    e->param = "model";
}

void edge_refuse_unlisted(struct edge_error *e, const char *model, const char *known_as,
                          unsigned owner, struct proto_str team)
{
    const bool two = known_as[0] != '\0' && strcmp(model, known_as) != 0;
    edge_error_of_code(e, PROTO_MODEL_NOT_ALLOWED);
    edge_error_set(e, e->status, e->type, e->code, "The key may not use the model '%s'%s%s%s.",
                   model, two ? " (in the catalogue '" : "", two ? known_as : "", two ? "')" : "");
    edge_allowed_tell(e, owner, team);
    e->param = "model";
}

struct proto_tally edge_refusal_tally(const struct edge_request *r, const struct edge_error *e)
{
    struct proto_tally call = {.status = (uint16_t)e->status,
                               .blocked = e->ceiling == EDGE_CEILING_guardrail,
                               .reason = proto_str_of(e->code != NULL ? e->code : ""),
                               .customer = proto_str_of(r->call.customer),
                               .user = proto_str_of(r->user),
                               .agent = proto_str_of(r->agent),
                               .env = proto_str_of(r->env),
                               .session = proto_str_of(r->session),
                               .cause = {e->cause.kind != 0, {e->cause}}};
    call.cause.e->instance = proto_str_of(e->instance);
    call.cause.e->label = proto_str_of(e->label);
    return call;
}
