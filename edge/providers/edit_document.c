/* SPDX-License-Identifier: Apache-2.0
 * The changes that bring a whole text: apply and rollback.
 */
#include "edge/providers/job.h"

#include "edge/providers/secrets.h"
#include "proto/base/str.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

static const struct section *stored_provider(const struct provider_job *j, const char *name)
{
    return sections_find(&j->stored, &schema_provider, name);
}

/* ---- apply ---- */

/* `show` writes the version as a comment, before the first section. A text without that line
 * replaces any version. */
static bool follows_its_version(struct provider_job *j, const char *text)
{
    static const char mark[] = "; version ";
    for (const char *line = text; *line != '\0' && *line != '[';) {
        if (base_starts_with(line, mark) && isdigit((unsigned char)line[strlen(mark)]))
            return provider_change_follows(j, strtoull(line + strlen(mark), NULL, 10));
        line += strcspn(line, "\n");
        line += strspn(line, " \t\r\n");
    }
    return true;
}

/* A template leaves such a value behind if nobody has filled it in. */
static bool is_placeholder(const struct section_line *line)
{
    const char *value = line->value;
    if (strstr(value, "${") != NULL || strstr(value, "{{") != NULL)
        return true;
    return strcmp(line->key, "api_key") == 0 &&
           (value[0] == '$' || value[0] == '<' || base_starts_with(value, "os.environ/") ||
            base_ends_with(value, "...") || strcmp(value, "[secret]") == 0);
}

/* Examples have such words in the place of a key. An own server might really have them as its key,
 * so `force` accepts them. */
static bool is_example_key(const char *key)
{
    static const char *const patterns[] = {"?(sk-)your[-_ ]*@(key|token)?([-_ ]here)",
                                           "?(sk-)@(change|replace)?([-_ ])me"};
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        if (fnmatch(patterns[i], key, FNM_EXTMATCH | FNM_CASEFOLD) == 0)
            return true;
    return false;
}

/* Checks the secrets that differ from the stored ones. An unset variable leaves an empty key. */
static bool check_secrets(struct provider_job *j, const struct section *s)
{
    const struct section *before = stored_provider(j, s->name);
    for (const struct section_line *line = s->lines; line != NULL; line = line->next) {
        const char *old = section_get(before, line->key);
        const bool stays = before != NULL && strcmp(old != NULL ? old : "", line->value) == 0;
        if (line->row == NULL || !(line->row->flags & SCHEMA_SECRET) || stays)
            continue;
        if (is_placeholder(line))
            return provider_job_fail(j, 400, "invalid",
                                     "[provider %s] %s is a placeholder: write the secret itself, "
                                     "or leave the line out to keep the stored one",
                                     s->name, line->key);
        if (strcmp(line->key, "api_key") != 0 || provider_flag(j, "force"))
            continue;
        if (is_example_key(line->value))
            return provider_job_fail(j, 400, "invalid",
                                     "[provider %s] api_key looks like a placeholder: write the "
                                     "key itself. If this is the key, it needs `force`",
                                     s->name);
        if (line->value[0] == '\0' && old != NULL)
            return provider_job_fail(j, 400, "invalid",
                                     "[provider %s] api_key is empty: leave the line out to keep "
                                     "the stored key. Removing the key needs `force`",
                                     s->name);
    }
    return true;
}

void provider_apply(struct provider_job *j)
{
    const char *text = provider_text(j, "text");
    if (!provider_change_begin(j))
        return;
    sections_close(&j->edited);
    if (!provider_change_read(j, text, &j->edited) || !follows_its_version(j, text))
        return;
    /* A failed command in a script leaves an empty file, which would stop all calls. */
    if (j->edited.first == NULL && j->stored.first != NULL && !provider_flag(j, "force")) {
        admin_call_fail_field(j->call, "text",
                              " has no section: removing all providers needs `force`");
        return;
    }
    for (struct section *s = j->edited.first; s != NULL; s = s->next) {
        if (s->schema != &schema_provider)
            continue;
        if (!check_secrets(j, s))
            return;
        provider_secrets_keep(s, stored_provider(j, s->name));
    }
    j->unchecked = j->edited.first;
    provider_change_commit(j, "apply");
}

/* ---- rollback ---- */

static void on_earlier(struct provider_job *j)
{
    sections_close(&j->edited);
    if (!provider_change_read(j, j->earlier_text, &j->edited))
        return;
    for (struct section *s = j->edited.first; s != NULL; s = s->next)
        if (s->schema == &schema_provider)
            provider_secrets_keep_ids(s, stored_provider(j, s->name));
    provider_change_commit(j, "rollback to version %u", j->call->query.head.of);
}

/* A rollback also repairs a newest version that is damaged. */
void provider_rollback(struct provider_job *j)
{
    yyjson_mut_val *to = provider_field(j, "to"), *base = provider_field(j, "version");
    const bool is_damaged = j->before == NULL && j->newest > j->generation->merged->version;
    if (base != NULL && !provider_change_follows(j, yyjson_mut_get_uint(base)))
        return;
    if (!is_damaged && !provider_change_begin(j))
        return;
    const uint32_t version = to != NULL ? (uint32_t)yyjson_mut_get_uint(to) : j->newest - 1;
    /* Only a version that opens proves that this edge has the cluster's key. */
    if (j->newest == 0 || (is_damaged && version == 0))
        provider_job_fail(j, 404, proto_code_name(PROTO_NOT_FOUND), "there is no earlier version");
    else
        provider_job_fetch(j, version, on_earlier);
}
