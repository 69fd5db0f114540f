/* SPDX-License-Identifier: Apache-2.0
 * The OpenAPI description of the routes in edge/providers, and of the cluster, which the same
 * people may see.
 */
#include "proto/admin/openapi_route.h"

#include <stddef.h>

/* clang-format off */
#define MAYBE_OBJECT(name, properties) \
    "'" name "':{'type':['object','null'],'properties':{" properties "}}"
#define TEXTS(name) "'" name "':{'type':'array','items':{'type':'string'}}"
#define ROWS(name, properties) "'" name "':{'type':'array','items':" OBJECT("", properties) "}"

#define ORIGIN "'source':{'type':'string','enum':['shared','file']}," SWITCH("replaced")
#define STATE "'state':{'type':'string','enum':['ok','idle','failing']}"
#define PROVIDER \
    TEXT("name") "," ORIGIN "," TEXT("kind") "," TEXT("base_url") "," SWITCH("has_key") "," \
    SWITCH("cap_hosts") "," SWITCH("cap_hosts_auto") "," \
    "'stops_streams':{'type':'string','enum':['yes','no','by_host']}," \
    STATE "," COUNT("calls") "," COUNT("failures") "," COUNT("paused_targets") "," \
    MAYBE_OBJECT("last_error", \
        TEXT("time") "," TEXT("edge") "," COUNT("status") "," TEXT("cause") "," TEXT("message"))
#define TARGET \
    TEXT("provider") "," COUNT("priority") "," COUNT("weight") "," MAYBE_TEXT("upstream_model") "," \
    MAYBE_TEXT("price_model") "," MAYBE_TEXT("price_row") "," STATE
#define EDGE \
    TEXT("name") "," TEXT("state") "," TEXT("build") "," TEXT("seen") "," SWITCH("shares") "," \
    COUNT("version") "," MAYBE_TEXT("error")
#define RESTORE \
    "'kind':{'type':'string','enum':['restore','survivor']}," COUNT("index") "," \
    TEXT("silent_from") "," MAYBE_TEXT("silent_until")
#define REFUSED_EDGE \
    TEXT("name") "," TEXT("address") "," \
    "'cause':{'type':'string','enum':['other_cluster','expired','revoked']}," \
    TEXT("why") "," TEXT("since")
#define DAILY \
    SWITCH("forked") "," \
    "'backup':{'type':'string'," \
        "'enum':['off','waiting','ok','flawed','skipped','failed','overdue']}," \
    MAYBE_TEXT("last_backup") ",'audit':{'type':'string','enum':['none','clean','differs']}," \
    MAYBE_TEXT("audited_until")
#define BILL \
    "'bill':{'type':'string'," \
        "'enum':['off','agrees','tolerated','waiting','differs','failing']}," \
    MAYBE_TEXT("bill_agrees_through")
#define NODE \
    COUNT("id") "," TEXT("address") "," SWITCH("reachable") "," TEXT("state") "," TEXT("why") "," \
    TEXT("role") "," TEXT("build") "," COUNT("disk_free_bytes") "," COUNT("disk_total_bytes") "," \
    DAILY
#define KEY_CHECK \
    MAYBE_OBJECT("check", "'result':{'type':'string','enum':['ok','refused','unknown']}," \
        "'unchecked':{'type':'boolean','description':'the key could not be verified'}," \
        COUNT("status") "," TEXT("message"))

#define SETTINGS \
    "'settings':{'type':'array','items':{'type':'string'}," \
    "'description':'each is KEY=VALUE; an empty value removes the key'}"
#define PROVIDER_FIELDS \
    TEXT("name") "," TEXT("base_url") "," TEXT("api_key") "," TEXTS("models") "," SETTINGS
#define ADOPTED \
    "'adopted':{'type':'string','description':'dry run: assume provider/adopt ran with this text'}"
#define KEEP_LOCAL \
    "'keep_local':{'type':'boolean','description':'whether a local server keeps the * route; " \
    "if omitted, only the mock loses it'}"
#define EVERYWHERE \
    "'everywhere':{'type':'string','description':'a provider or model whose sections all edges ignore'}"
#define CHANGE(verb, summary, required, fields) \
    {"provider/" verb, summary " Requires the edit token.", \
     OBJECT(required, fields "," SWITCH("dry_run") "," SWITCH("force") "," \
        "'version':{'type':'integer','description':'the version that the change is based on'}"), \
     changed, true}

static const char changed[] = OBJECT(
    "'version','changed','moved','unpriced','keys_changed','warnings'",
    COUNT("version") "," SWITCH("changed") "," SWITCH("dry_run") "," TEXT("summary") ","
    ROWS("moved", TEXT("model") "," TEXTS("from") "," TEXTS("to")) ","
    ROWS("settings_changed", TEXT("section") "," TEXT("key") "," MAYBE_TEXT("from") ","
        MAYBE_TEXT("to")) ","
    TEXT("limit_warning") ","
    TEXTS("usual_unpriced") "," TEXTS("skipped") "," SWITCH("everywhere") ","
    TEXTS("unpriced") "," TEXTS("keys_changed") "," TEXTS("warnings") "," KEY_CHECK);

const struct route admin_openapi_providers[] = {
    {"cluster",
     "Shows the nodes, the edges, the oldest log entry, restores, and the last backup and audit. "
     "Available to the operator, the edit token and owners of [web] operator_org.",
     NULL,
     OBJECT("'leader','nodes','edges','lost_edges','refused_edges',"
            "'history_first','history_since','history_copies',"
            "'restores','restores_unlisted',"
            "'backup','last_backup','audit','audited_until','bill','bill_agrees_through'",
        "'leader':{'type':['integer','null']}," ROWS("nodes", NODE) "," ROWS("edges", EDGE) ","
        ROWS("lost_edges", EDGE) "," ROWS("refused_edges", REFUSED_EDGE) ","
        COUNT("history_first") "," MAYBE_TEXT("history_since") "," COUNT("history_copies") ","
        ROWS("restores", RESTORE) "," COUNT("restores_unlisted") ","
        DAILY "," BILL),
     true},
    {"provider/list",
     "Lists the providers with their health, each model's targets and price rows, and the edges. "
     "Available to the operator, the edit token and owners of [web] operator_org.",
     NULL,
     OBJECT("'version','editable','providers','routes','aliases','edges'",
        COUNT("version") "," COUNT("oldest_version") "," SWITCH("editable") ","
        MAYBE_TEXT("notice") "," ROWS("providers", PROVIDER) ","
        ROWS("routes", TEXT("model") "," ORIGIN "," ROWS("targets", TARGET)) ","
        ROWS("aliases", TEXT("name") "," ORIGIN "," TEXTS("models") "," TEXT("by")) ","
        ROWS("edges", EDGE) "," TEXTS("ignored")),
     true},
    {"provider/models", "Lists the priced models that this edge can call, with their providers.", NULL,
     OBJECT("'models'", MAYBE_TEXT("example") ","
        ROWS("models", TEXT("model") "," TEXT("price_row") "," TEXTS("providers")) ","
            ROWS("priced_as", TEXT("price_row") "," TEXTS("models"))),
     true},
    {"provider/changes",
     "Lists provider changes from the audit trail, newest first. If `next` is not null, pass "
     "?after=NEXT for older changes. Requires the same access as provider/list.",
     NULL,
     OBJECT("'changes','next'", "'next':{'type':['integer','null']}," ROWS("changes",
        COUNT("number") "," TEXT("time") "," COUNT("index") "," TEXT("action") "," TEXT("role") ","
        TEXT("who") "," TEXT("actor") "," MAYBE_TEXT("ip") "," TEXT("before") "," TEXT("after") ","
        TEXT("reason") "," COUNT("member") "," MAYBE_TEXT("email") "," MAYBE_TEXT("about"))),
     true},
    {"provider/presets", "Lists the presets of provider/add.", NULL,
     OBJECT("'presets'", ROWS("presets",
        TEXT("name") "," TEXT("title") "," MAYBE_TEXT("base_url") "," SWITCH("keyless") ","
        TEXTS("models"))),
     true},
    {"provider/show", "Returns the shared provider document, without secrets.", NULL,
     OBJECT("'version','text'", COUNT("version") "," TEXT("text")), true},
    {"provider/test", "Checks a provider's key at no cost.", OBJECT("'name'", TEXT("name")),
     OBJECT("'name','check'", TEXT("name") "," KEY_CHECK), true},
    CHANGE("add", "Adds a provider as the last fallback for its models.", "",
           TEXT("preset") "," PROVIDER_FIELDS "," KEEP_LOCAL),
    CHANGE("set", "Updates a provider. If base_url changes, you must supply the secrets again.",
           "'name'", PROVIDER_FIELDS "," ADOPTED),
    CHANGE("remove", "Removes a provider and its targets.", "'name'", TEXT("name") "," ADOPTED),
    CHANGE("route",
           "Sets the ordered list of targets for a model, each as PROVIDER or "
           "PROVIDER=UPSTREAM_MODEL.",
           "'model','to'", TEXT("model") "," TEXTS("to") "," SETTINGS "," ADOPTED),
    CHANGE("apply", "Replaces the document. Secrets that the text omits are kept.", "'text'",
           TEXT("text")),
    CHANGE("adopt", "Adds sections from an edge configuration file, with their secrets inline.",
           "'text'", TEXT("text") "," EVERYWHERE),
    CHANGE("rollback", "Restores an earlier version as a new version.", "", COUNT("to")),
    {0}};
/* clang-format on */
