/* SPDX-License-Identifier: Apache-2.0
 * The OpenAPI description of the routes that an edge serves beside the table of operations. Those
 * for providers are in openapi_providers.c.
 */
#include "proto/admin/openapi_route.h"

#include "proto/rules/units.h"

#include <stddef.h>

#define TOKEN "'token':{'type':'string','description':'the last part of the link'}"

#define UNIT_PRICE(number, name, fallback, is_input) TEXT(#name) ","
#define PRICE_OPTIONS                                                                              \
    "'dry_run':{'type':'boolean'},"                                                                \
    "'version':{'type':'integer','description':'the change fails unless this version is active'}"

#define ASKER TEXT("client") "," TEXT("device") "," TEXT("ip") "," SWITCH("same_ip")
static const char terminal_grant[] =
    OBJECT("'client','device','ip','same_ip','label','days'",
           ASKER "," TEXT("label") "," COUNT("days") "," TEXT("replaces"));
static const char price_changed[] =
    "{'type':'object','properties':{'version':{'type':'integer'},'to':{'type':'integer'},"
    " 'dry_run':{'type':'boolean'},'changed_models':{'type':'integer'},"
    " 'warnings':{'type':'array','items':{'type':'string'}},"
    " 'changes':{'type':'array','description':'the first 100, with rows as in price/list',"
    "  'items':{'type':'object','properties':{'model':{'type':'string'},"
    "   'before':{'type':['object','null']},'after':{'type':['object','null']}}}}}}";

/* clang-format off */
static const char invitation[] = OBJECT("'state'",
    TEXT("state") "," TEXT("title") "," TEXT("org_name") "," MAYBE_TEXT("email") "," TEXT("role") ","
    TEXT("team_name") "," SWITCH("sso_only") "," MAYBE_TEXT("expires"));
static const char imported[] = OBJECT("'rows','counts'",
    "'columns':" EMPTY ",'counts':" EMPTY "," TEXT("notice") ","
    "'notices':{'type':'array','items':{'$ref':'#/components/schemas/Notice'}},"
    "'rows':{'type':'array','items':" OBJECT("'line','verdict'",
        COUNT("line") "," TEXT("verdict") "," TEXT("link") "," TEXT("email") "," TEXT("role") ","
        TEXT("team") "," TEXT("why")) "}");
/* clang-format on */

const struct route admin_openapi_routes[] = {
    {"session/start", "Starts a browser session, and sets the cookie.",
     OBJECT("'token'", "'token':{'type':'string','description':'an admin token, or the last part "
                       "of a sign-in link'}"),
     EMPTY, false},
    {"session/end", "Ends a browser session.", EMPTY, EMPTY, true},
    {"openapi.json", "Returns the OpenAPI description of this API.", NULL, EMPTY, false},
    {"operations", "Returns the same as openapi.json.", NULL, EMPTY, false},
    {"uuid", "Generates a command ID.", NULL, OBJECT("'uuid'", TEXT("uuid")), false},
    {"try",
     "Sends a non-streaming chat completion with an API key, limited to 256 output tokens. The "
     "response includes the x-holdfast-held and x-holdfast-provider headers.",
     OBJECT("'model','messages'",
            TEXT("model") ",'messages':{'type':'array','items':" EMPTY "}," COUNT("max_tokens")),
     EMPTY, true},
    {"ca",
     "Returns the installation's CA certificate as PEM, with its SHA-256 fingerprint. Both fields "
     "are omitted unless that CA signed the certificate presented to API clients.",
     NULL, OBJECT("", TEXT("certificate") "," TEXT("sha256")), false},
    {"price/set",
     "Adds a model or changes its prices. Requires the edit token. Prices are in dollars per "
     "million units, except that request, web_search, image and second are priced per unit.",
     OBJECT("'model'", TEXT("model") "," PROTO_UNITS(UNIT_PRICE)
                           COUNT("max_input") "," COUNT("max_output") "," PRICE_OPTIONS),
     price_changed, true},
    {"price/rollback",
     "Creates a new version with the prices of version `to` (default: the previous version). "
     "Requires the edit token.",
     OBJECT("", COUNT("to") "," PRICE_OPTIONS), price_changed, true},
    {"invite/show", "Returns an invitation without accepting it.", OBJECT("'token'", TOKEN),
     invitation, false},
    {"invite/accept", "Accepts an invitation, and sets the cookie.",
     OBJECT("'token'", TOKEN "," TEXT("name")), EMPTY, false},
    {"sign-in/methods", "Lists the sign-in methods that this edge supports.", NULL,
     OBJECT("", SWITCH("password") "," SWITCH("link") "," SWITCH("sign_up") "," SWITCH(
                    "terminal") "," SWITCH("mail_links_shown") ",'sso':{'type':'array','items'"
                                                               ":" OBJECT("", TEXT("name") "," TEXT(
                                                                                  "label")) "}"),
     false},
    {"sign-in/password", "Signs in a member with a password, and sets the cookie.",
     OBJECT("'email','password'", TEXT("email") "," TEXT("password")), EMPTY, false},
    {"sign-in/link", "Emails a sign-in link. The response is the same for every address.",
     OBJECT("'email'", TEXT("email")), EMPTY, false},
    {"sign-up/ask", "Emails a sign-up link. The response is the same for every address.",
     OBJECT("'email'", TEXT("email")), EMPTY, false},
    {"sign-up/show", "Returns the email address for a sign-up link.", OBJECT("'token'", TOKEN),
     OBJECT("'email'", TEXT("email")), false},
    {"sign-up/finish", "Creates an organisation and its owner, and sets the cookie.",
     OBJECT("'token','title'", TOKEN "," TEXT("title") "," TEXT("name")), EMPTY, false},
    {"account/password",
     "Sets your password, or removes it if the value is empty. You must have signed in within the "
     "last 15 minutes.",
     OBJECT("'password'", TEXT("password")), EMPTY, true},
    {"sso/start", "Starts an SSO sign-in. Redirect the browser to the url in the response.",
     OBJECT("'name'", TEXT("name") "," SWITCH("attach") "," TEXT("invite")),
     OBJECT("'url'", TEXT("url")), false},
    {"sso/finish",
     "Completes an SSO sign-in with the parameters passed to /sso/callback, and sets the cookie.",
     OBJECT("'state'", TEXT("state") "," TEXT("code") "," TEXT("iss") "," TEXT("error") "," TEXT(
                           "error_description")),
     EMPTY, false},
    {"terminal/show",
     "Shows who is requesting a key with the ticket in this link. Requires a member session.",
     OBJECT("'ticket'", TEXT("ticket")), terminal_grant, true},
    {"terminal/confirm",
     "Creates a personal key for the terminal that shows this code. Only the terminal receives the "
     "key.",
     OBJECT("'ticket','code'", TEXT("ticket") "," TEXT("code")), terminal_grant, true},
    {"payment/offer",
     "Reports that this edge accepts card payments. Returns 404 if Stripe is not configured.", NULL,
     OBJECT("'test_mode'", SWITCH("test_mode")), true},
    {"payment/start",
     "Starts a card payment. The amount is in dollars and must be a whole number of cents. "
     "Redirect the browser to the url in the response. Requires an owner who signed in within the "
     "last 15 minutes.",
     OBJECT("'amount'", TEXT("amount") "," SWITCH("save_card") "," TEXT("plan")),
     OBJECT("'payment','url'", COUNT("payment") "," TEXT("url")), true},
    {"payment/check", "Refreshes the state of a payment from Stripe.",
     OBJECT("'payment'", COUNT("payment")), EMPTY, true},
    {"payment/portal",
     "Returns the url of the Stripe page for managing cards. Requires an owner who signed in "
     "within the last 15 minutes.",
     EMPTY, OBJECT("'url'", TEXT("url")), true},
    {"member/import",
     "Validates a CSV file with the columns email,role,team. With send, also sends the "
     "invitations.",
     OBJECT("'csv'", TEXT("csv") "," SWITCH("send") "," TEXT("email_column") "," TEXT(
                         "role_column") "," TEXT("team_column") "," TEXT("status_column")),
     imported, true},
    {0}};
