/* SPDX-License-Identifier: Apache-2.0
 * The errors of the admin API in the OpenAPI document. The ledger's codes are in upper case, and
 * those that an edge decides itself are in lower case.
 */
#include "proto/admin/openapi_parts.h"

static const struct {
    const char *code, *meaning;
} of_edge[] = {
    {"invalid", "the request is not valid; `field` names the cause"},
    {"unknown_path", "no such path"},
    {"wrong_method", "the path takes another method"},
    {"ambiguous", "a name fits several records"},
    {"conflict", "other changes of the record came in between"},
    {"cannot_work", "the edge's configuration cannot serve this setting"},
    {"team_has_people", "the team still has members or invitations"},
    {"busy", "too many requests at once; nothing was changed"},
    {"unavailable", "the ledger is not available; nothing was changed"},
    {"outcome_unknown", "the change may have been applied"},
    {"idempotency_key_reused", "the Idempotency-Key was used for another request"},
    {"idempotency_key_unsupported", "this path takes no Idempotency-Key"},
    {"request_incomplete", "the first attempt was cut off, and cannot be continued"},
    {"memory", "the edge has no memory for this request"},
    {"protocol", "the ledger's answer cannot be read"},
    {"cross_site", "a session was used from another site"},
    {"edit_token_needed", "the credential is not the edit token"},
    {"key_refused", "the provider rejected the key"},
    {"provider_exists", "the provider's name is in use"},
    {"provider_in_use", "an alias depends on the route"},
    {"no_providers_key", "this edge has no providers_key"},
    {"providers_unreadable", "this edge cannot read the shared providers"},
    {"payments_off", "this edge takes no card payments"},
    {"payments_unavailable", "payments do not work at the moment"},
    {"no_customer", "the organisation is not a customer at Stripe"},
    {"stripe_failed", "Stripe did not carry out the request"},
    {"sign_in_off", "this way to sign in is turned off"},
    {"sign_in_unavailable", "sign-in does not work at the moment"},
    {"sign_up_closed", "sign-up is not open to this address"},
    {"mail_off", "this edge cannot send email"},
    {"too_many_tries", "too many attempts to sign in"},
    {"grant_unknown", "the terminal's ticket is not valid"},
    {"grant_expired", "the terminal's ticket has expired"},
    {"grant_used", "the terminal's ticket was used before"},
    {"wrong_code", "the terminal shows another code"},
    {"sso_unknown", "no such identity provider"},
    {"sso_config", "the identity provider is not configured correctly"},
    {"sso_provider", "the identity provider failed"},
    {"sso_state", "the sign-in has expired, or began in another browser"},
    {"sso_denied", "the identity provider did not sign this person in"},
    {"sso_refused", "the identity provider's answer was not accepted"},
    {"sso_domain", "the address is not in an allowed domain"},
    {"sso_groups_omitted", "the identity provider did not list this person's groups"},
};

static const char error[] =
    OBJECT("'error'", "'error':" OBJECT("'code','message'",
                                        "'code':{'$ref':'#/components/schemas/ErrorCode'}," TEXT(
                                            "message") "," TEXT("field")));

void openapi_add_errors(yyjson_mut_doc *doc, yyjson_mut_val *root)
{
    yyjson_mut_val *schema =
        openapi_json(doc, "{'type':'string','description':'Later releases may add codes.'}");
    yyjson_mut_val *codes = openapi_put(doc, schema, "enum", "[]");
    yyjson_mut_val *meanings = openapi_put(doc, schema, "x-enum-descriptions", "[]");
    for (size_t i = 0; i < sizeof of_edge / sizeof *of_edge; i++) {
        yyjson_mut_arr_add_str(doc, codes, of_edge[i].code);
        yyjson_mut_arr_add_str(doc, meanings, of_edge[i].meaning);
    }
    for (unsigned code = PROTO_OK + 1; code < PROTO_CODE_COUNT; code++) {
        yyjson_mut_arr_add_str(doc, codes, proto_code_name(code));
        yyjson_mut_arr_add_str(doc, meanings, proto_code_text(code));
    }
    openapi_name(doc, root, "error", "Code", schema);
    openapi_name(doc, root, "error", "Response", openapi_json(doc, error));
    openapi_put(doc, yyjson_mut_ptr_get(root, "/components/responses"), "Error",
                "{'description':'Refused, or failed.','content':{'application/json':{"
                "'schema':{'$ref':'#/components/schemas/ErrorResponse'}}}}");
}
