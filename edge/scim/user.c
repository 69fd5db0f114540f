/* SPDX-License-Identifier: Apache-2.0
 * A profile is the user's texts, each with a line end behind it, sealed by the vault.
 */
#include "edge/scim/user.h"

#include "proto/secret/address.h"
#include "proto/text/plain.h"
#include "proto/text/printed.h"
#include "proto/text/str.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <utf8proc.h>

static const char *const names[SCIM_OTHER] = {
    "userName",       "externalId",     "emails.value",    "displayName",
    "name.formatted", "name.givenName", "name.familyName", "id",
    "active",         "name",           "emails"};

/* ---- names ---- */
bool scim_take(struct proto_str *text, const char *start)
{
    const size_t n = strlen(start);
    if (text->n < n || strncasecmp(text->p, start, n) != 0)
        return false;
    *text = (struct proto_str){text->p + n, text->n - (uint32_t)n};
    return true;
}

const char *scim_attribute_name(enum scim_attribute a)
{
    return names[a];
}

enum scim_attribute scim_attribute_of(struct proto_str path)
{
    path = proto_plain_trim(path);
    (void)scim_take(&path, SCIM_USER_SCHEMA ":");
    if (scim_take(&path, "emails[type eq \"work\"]") || scim_take(&path, "emails[primary eq true]"))
        return path.n == 0                           ? SCIM_EMAILS
               : proto_str_is_nocase(path, ".value") ? SCIM_EMAIL
                                                     : SCIM_OTHER;
    enum scim_attribute a = SCIM_USER_NAME;
    while (a < SCIM_OTHER && !proto_str_is_nocase(path, names[a]))
        a++;
    return a;
}

uint32_t scim_number_of(const char *text)
{
    int64_t n = 0;
    const bool plain = text[0] != '0' && text[strspn(text, "0123456789")] == '\0';
    return plain && proto_plain_integer(proto_str_of(text), &n) && n <= UINT32_MAX ? (uint32_t)n
                                                                                   : 0;
}

/* ---- in the ledger ---- */
/* RFC 7643 4.1: a userName is case-insensitive, and an externalId is not. */
struct proto_hash scim_id_of(const struct vault *v, enum scim_attribute a, const char *text)
{
    struct proto_hash id = {{0}};
    char address[PROTO_ADDRESS_MAX + 1];
    struct vault own;
    if (a == SCIM_EMAIL) {
        if (address_read(proto_str_of(text), address) == NULL)
            vault_address_id(v, proto_str_of(address), &id);
        return id;
    }
    char *folded =
        a == SCIM_USER_NAME ? (char *)utf8proc_NFKC_Casefold((const uint8_t *)text) : NULL;
    vault_for(v, names[a], &own);
    if (text[0] != '\0')
        vault_address_id(&own, proto_str_of(folded ? folded : text), &id);
    vault_wipe(&own);
    free(folded);
    return id;
}

static void open_text(const struct vault *v, struct proto_str sealed, char out[SCIM_TEXT_MAX + 1])
{
    char text[VAULT_TEXT_MAX + 1];
    (void)snprintf(out, SCIM_TEXT_MAX + 1, "%.*s", SCIM_TEXT_MAX,
                   vault_open(v, sealed, text) ? text : "");
}

void scim_user_read(const struct vault *v, const struct proto_scim_row *row, struct scim_user *u)
{
    char profile[VAULT_TEXT_MAX + 1];
    *u = (struct scim_user){.member = row->member,
                            .active = row->active,
                            .created_us = row->created_us,
                            .changed_us = row->changed_us};
    if (vault_open(v, row->profile, profile)) {
        const char *p = profile;
        for (unsigned i = 0; i < SCIM_TEXTS; i++) {
            const size_t n = strcspn(p, "\n");
            memcpy(u->text[i], p, n < SCIM_TEXT_MAX ? n : SCIM_TEXT_MAX);
            p += n + (p[n] != '\0');
        }
    } else {
        open_text(v, row->address, u->text[SCIM_USER_NAME]);
        open_text(v, row->address, u->text[SCIM_EMAIL]);
        open_text(v, row->name, u->text[SCIM_DISPLAY_NAME]);
    }
    if (u->text[SCIM_USER_NAME][0] == '\0') /* another vault has sealed it */
        (void)snprintf(u->text[SCIM_USER_NAME], SCIM_TEXT_MAX, "#%u", row->member);
}

/* What the member list shows. A long name is cut between two characters. */
static struct proto_str seal_name(struct admin_call *c, const struct scim_user *u)
{
    char parts[2 * (SCIM_TEXT_MAX + 1)];
    (void)snprintf(parts, sizeof parts, "%s %s", u->text[SCIM_GIVEN_NAME],
                   u->text[SCIM_FAMILY_NAME]);
    struct proto_str name = proto_str_of(u->text[SCIM_DISPLAY_NAME][0] ? u->text[SCIM_DISPLAY_NAME]
                                         : u->text[SCIM_FORMATTED][0]  ? u->text[SCIM_FORMATTED]
                                                                       : parts);
    while (name.n > PROTO_NAME_MAX || !proto_utf8_clean(name))
        name.n--;
    return admin_call_seal_name(c, name);
}

bool scim_user_seal(struct admin_call *c, const struct scim_user *u)
{
    const struct vault *v = admin_call_vault(c);
    struct proto_scim_put *put = &c->command.body.scim_put;
    char profile[VAULT_TEXT_MAX + 1];
    uint8_t sealed[VAULT_SEALED_MAX];
    struct proto_text t = proto_text_over(profile, sizeof profile);
    for (unsigned i = 0; i < SCIM_TEXTS; i++) {
        proto_text_put(&t, u->text[i]);
        proto_text_put(&t, "\n");
    }
    if (t.full)
        return false;
    const size_t n = vault_seal(v, &c->command.head.id, proto_str_of(profile), sealed);
    put->profile = admin_copy(c->doc, (struct proto_str){(const char *)sealed, (uint32_t)n});
    put->name = seal_name(c, u);
    put->user_name = scim_id_of(v, SCIM_USER_NAME, u->text[SCIM_USER_NAME]);
    put->external_id = scim_id_of(v, SCIM_EXTERNAL_ID, u->text[SCIM_EXTERNAL_ID]);
    return true;
}

/* ---- in JSON ---- */
static bool lists(const char *list, enum scim_attribute a, enum scim_attribute parent)
{
    for (struct proto_str rest = proto_str_of(list); rest.n > 0;) {
        const enum scim_attribute named = scim_attribute_of(proto_plain_item(&rest, ","));
        if (named == a || named == parent)
            return true;
    }
    return false;
}

/* RFC 7644 3.9: the parameters `attributes` and `excludedAttributes`. */
static bool is_wanted(struct admin_call *c, enum scim_attribute a)
{
    const char *only = yyjson_mut_get_str(yyjson_mut_obj_get(c->parameters, "attributes"));
    const char *but = yyjson_mut_get_str(yyjson_mut_obj_get(c->parameters, "excludedAttributes"));
    const enum scim_attribute parent = a == SCIM_EMAIL                         ? SCIM_EMAILS
                                       : a >= SCIM_FORMATTED && a < SCIM_TEXTS ? SCIM_NAME
                                                                               : a;
    return only && only[0] != '\0' ? lists(only, a, parent) : !but || !lists(but, a, parent);
}

static void add_text(yyjson_mut_doc *doc, yyjson_mut_val *user, unsigned a, const char *text)
{
    const char *dot = strchr(names[a], '.');
    yyjson_mut_val *to = user;
    if (a == SCIM_EMAIL) {
        to = yyjson_mut_arr_add_obj(doc, yyjson_mut_obj_add_arr(doc, user, "emails"));
        yyjson_mut_obj_add_str(doc, to, "type", "work");
        yyjson_mut_obj_add_bool(doc, to, "primary", true);
    } else if (dot) {
        to = yyjson_mut_obj_get(user, "name");
        to = to ? to : yyjson_mut_obj_add_obj(doc, user, "name");
    }
    yyjson_mut_obj_add_strcpy(doc, to, dot ? dot + 1 : names[a], text);
}

yyjson_mut_val *scim_user_write(struct admin_call *c, const struct scim_user *u)
{
    yyjson_mut_doc *doc = c->doc;
    yyjson_mut_val *user = yyjson_mut_obj(doc);
    char url[ADMIN_PARAMETER_MAX];
    (void)snprintf(url, sizeof url, "%.400s" EDGE_ADMIN_SCIM "/Users/%u", c->port->config->web.url,
                   u->member);
    yyjson_mut_arr_add_str(doc, yyjson_mut_obj_add_arr(doc, user, "schemas"), SCIM_USER_SCHEMA);
    yyjson_mut_obj_add_strcpy(doc, user, "id", strrchr(url, '/') + 1);
    for (unsigned a = 0; a < SCIM_TEXTS; a++)
        if (u->text[a][0] != '\0' && is_wanted(c, a))
            add_text(doc, user, a, u->text[a]);
    if (is_wanted(c, SCIM_ACTIVE))
        yyjson_mut_obj_add_bool(doc, user, "active", u->active);
    yyjson_mut_val *meta = yyjson_mut_obj_add_obj(doc, user, "meta");
    yyjson_mut_obj_add_str(doc, meta, "resourceType", "User");
    yyjson_mut_obj_add_strcpy(doc, meta, "created", proto_timestamp(u->created_us).text);
    yyjson_mut_obj_add_strcpy(doc, meta, "lastModified", proto_timestamp(u->changed_us).text);
    yyjson_mut_obj_add_strcpy(doc, meta, "location", url);
    return user;
}
