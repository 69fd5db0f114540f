/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/providers/secrets.h"

#include "proto/secret/providers_key.h"

#include <stdio.h>
#include <strings.h>

static bool has_flag(const struct section_line *line, enum schema_flag flag)
{
    return line->row != NULL && (line->row->flags & flag) != 0;
}

static bool is_sent(const struct section_line *line)
{
    return has_flag(line, SCHEMA_SECRET) && !has_flag(line, SCHEMA_SIGNS_IDS);
}

static bool has_value(const struct section *s, const char *key, const char *value)
{
    const char *own = section_get(s, key);
    return own != NULL && strcmp(own, value) == 0;
}

/* The reader ignores slashes at the end of a URL. */
static struct proto_str address_of(const struct section *s, const char *key)
{
    const char *value = section_get(s, key);
    struct proto_str address = proto_str_of(value != NULL ? value : "");
    while (address.n > 0 && address.p[address.n - 1] == '/')
        address.n--;
    return address;
}

static bool is_host_header(const struct section_line *line)
{
    return line->row != NULL && strcmp(line->row->name, "header") == 0 &&
           strncasecmp(line->value, "host:", strlen("host:")) == 0;
}

/* Returns the changed setting that would send secrets elsewhere, or NULL. The tenant is part of the
 * URL of Entra's token server. Behind a CDN, the Host header chooses the server. */
static const char *changed_address(const struct section *s, const struct section *before)
{
    static const char *const keys[] = {"base_url", "entra_tenant"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        if (!proto_str_eq(address_of(s, keys[i]), address_of(before, keys[i])))
            return keys[i];
    for (const struct section_line *line = s->lines; line != NULL; line = line->next)
        if (is_host_header(line) && !has_value(before, line->key, line->value))
            return "Host header";
    return NULL;
}

static void remove_secrets(struct section *s, bool only_empty)
{
    for (struct section_line *line = s->lines, *next; line != NULL; line = next) {
        next = line->next;
        if (has_flag(line, SCHEMA_SECRET) && (!only_empty || line->value[0] == '\0'))
            section_set(s, line->key, NULL);
    }
}

void provider_secrets_remove(struct section *s)
{
    remove_secrets(s, false);
}

static void copy_omitted(struct section *s, const struct section *before)
{
    const char *changed = changed_address(s, before);
    for (const struct section_line *line = before->lines; line != NULL; line = line->next) {
        if (!has_flag(line, SCHEMA_SECRET) || section_get(s, line->key) != NULL)
            continue;
        if (changed == NULL || !is_sent(line))
            section_set(s, line->key, line->value);
        else if (s->owner->error[0] == '\0')
            (void)snprintf(s->owner->error, sizeof s->owner->error,
                           "[provider %.128s]: a new %s needs the %s again, because a secret goes "
                           "only to the URL that it came with. An empty value removes the secret",
                           s->name, changed, line->key);
    }
}

void provider_secrets_keep(struct section *s, const struct section *before)
{
    char secret[PROVIDERS_ID_SECRET_TEXT];
    if (s == NULL)
        return;
    if (before != NULL)
        copy_omitted(s, before);
    remove_secrets(s, true);
    if (before != NULL || section_get(s, "id_secret") != NULL)
        return;
    providers_id_secret(secret);
    section_set(s, "id_secret", secret);
    explicit_bzero(secret, sizeof secret);
}

/* If all places are taken, the secret is forgotten, as in a reload. */
void provider_secrets_add_former(struct section *s, const char *secret)
{
    char key[SCHEMA_KEY_BYTES];
    if (has_value(s, "id_secret", secret))
        return;
    for (unsigned i = 0; i < SCHEMA_NUMBERED_MAX; i++) {
        schema_numbered("former_id_secret", i, key);
        if (section_get(s, key) == NULL || has_value(s, key, secret)) {
            section_set(s, key, secret);
            return;
        }
    }
}

void provider_secrets_keep_ids(struct section *s, const struct section *before)
{
    if (before == NULL)
        return;
    for (const struct section_line *line = before->lines; line != NULL; line = line->next)
        if (has_flag(line, SCHEMA_SIGNS_IDS) && !has_value(s, line->key, line->value))
            provider_secrets_add_former(s, line->value);
}

static bool sends_more(const struct section *s, const struct section *other, enum schema_flag flag)
{
    if (s == NULL)
        return false;
    for (const struct section_line *line = s->lines; line != NULL; line = line->next)
        if (is_sent(line) && has_flag(line, flag) && !has_value(other, line->key, line->value))
            return true;
    return false;
}

bool provider_secrets_differ(const struct section *a, const struct section *b)
{
    return sends_more(a, b, SCHEMA_SECRET) || sends_more(b, a, SCHEMA_SECRET);
}

bool provider_keys_differ(const struct section *a, const struct section *b)
{
    return sends_more(a, b, SCHEMA_NOT_IN_FILE) || sends_more(b, a, SCHEMA_NOT_IN_FILE);
}
