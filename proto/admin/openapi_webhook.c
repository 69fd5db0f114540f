/* SPDX-License-Identifier: Apache-2.0
 * The OpenAPI description of the message that edge/courier/webhook.c writes.
 */
#include "proto/admin/openapi_parts.h"

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses): the arguments are parts of one string literal. */
#define ALERT(kinds, required, fields) \
    OBJECT("'id','kind','title','time','org'" required, \
        "'id':{'type':'string','description':'the same in every delivery of this alert'}," \
        "'kind':{'type':'string','enum':[" kinds "]}," TEXT("title") "," TEXT("time") "," \
        TEXT("org") "," TEXT("org_name") "," TEXT("org_title") fields)
/* NOLINTEND(bugprone-macro-parentheses) */
#define BUDGET_REQUIRED ",'budget','scope','percent','refused','spent','limit','window'"
#define BUDGET \
    "," COUNT("budget") "," TEXT("label") "," TEXT("scope") "," \
    "'subject':{'type':'integer','description':'the number of the team, key or member'}," \
    "'name':{'type':'string','description':'whose money it is, such as the label of the key'}," \
    COUNT("percent") "," SWITCH("refused") "," TEXT("spent") "," TEXT("limit") "," \
    TEXT("window") "," TEXT("resets")

static const struct {
    const char *name, *schema;
} alerts[] = {
    {"budget", ALERT("'budget','refusal'", BUDGET_REQUIRED, BUDGET)},
    {"forecast", ALERT("'forecast'", BUDGET_REQUIRED ",'forecast','runs_out'",
        BUDGET "," TEXT("forecast") "," TEXT("runs_out"))},
    {"balance", ALERT("'low_balance'", ",'balance','below'", "," TEXT("balance") "," TEXT("below"))},
    {"payment", ALERT("'payment_failed','topup_stuck'", ",'payment','amount'",
        "," COUNT("payment") "," TEXT("amount") "," TEXT("reason") "," TEXT("retry_at"))},
    {"topup_cap", ALERT("'topup_capped'", ",'payment','topped_up','cap','resets'",
        "," COUNT("payment") "," TEXT("topped_up") "," TEXT("cap") "," TEXT("resets"))},
    {"taken_back", ALERT("'taken_back'", ",'payment','amount','taken_back'",
        "," COUNT("payment") "," TEXT("amount") "," TEXT("taken_back"))},
    {"leaver", ALERT("'maker_left'", ",'subject'",
        "," COUNT("subject") "," TEXT("name") "," TEXT("keys"))},
    {"certificate", ALERT("'certificate'", "", "," TEXT("cause"))},
    {"provider", ALERT("'provider_failing','provider_healthy'", "",
        "," TEXT("provider") "," TEXT("cause"))},
    {"trouble", ALERT("'trouble','trouble_ended'", ",'trouble','severity','since'",
        "," TEXT("trouble") "," TEXT("name") "," TEXT("severity") "," TEXT("since") ","
        TEXT("text") "," TEXT("advice"))},
    {"test", ALERT("'test'", "", "")},
};

#define HEADER(name, meaning) \
    "{'in':'header','name':'" name "','required':true,'schema':{'type':'string'}," \
    "'description':'" meaning "'}"
static const char webhooks[] =
    "{'alerts':{'post':{'operationId':'receiveAlerts','security':[],"
    " 'summary':'Delivers alerts to a webhook channel, signed according to Standard Webhooks.',"
    " 'parameters':["
        HEADER("webhook-id", "the ID of the message") ","
        HEADER("webhook-timestamp", "seconds since 1970") ","
        HEADER("webhook-signature", "`v1,` and the base64 HMAC-SHA-256 of ID.TIMESTAMP.BODY") "],"
    " 'requestBody':{'required':true,'content':{'application/json':{"
    "  'schema':{'$ref':'#/components/schemas/WebhookMessage'}}}},"
    " 'responses':{'2XX':{'description':'The alerts were received.'}}}}}";
static const char message[] = OBJECT("'id','alerts'",
    TEXT("id") ",'alerts':{'type':'array','items':{'$ref':'#/components/schemas/Alert'}}");
/* clang-format on */

void openapi_add_webhook(yyjson_mut_doc *doc, yyjson_mut_val *root)
{
    yyjson_mut_val *alert = yyjson_mut_obj(doc);
    yyjson_mut_val *kinds = openapi_put(doc, alert, "oneOf", "[]");
    for (size_t i = 0; i < sizeof alerts / sizeof *alerts; i++)
        yyjson_mut_arr_append(kinds, openapi_name(doc, root, alerts[i].name, "Alert",
                                                  openapi_json(doc, alerts[i].schema)));
    openapi_name(doc, root, "alert", "", alert);
    openapi_name(doc, root, "webhook", "Message", openapi_json(doc, message));
    openapi_put(doc, root, "webhooks", webhooks);
}
