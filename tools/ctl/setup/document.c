/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/document.h"

#include "proto/base/typed.h"

int document_ensure_key(struct ctl *c, const char *dir, const char *name, struct vault *key)
{
    char text[VAULT_FILE_TEXT], why[VAULT_ERROR];
    int rv = CTL_OK;
    if (!disk_has(dir, name)) {
        vault_make(text);
        rv = disk_write(c, dir, name, text, 0600);
        explicit_bzero(text, sizeof text);
    }
    if (rv == CTL_OK && vault_read(key, disk_path(dir, name).text, why) < 0)
        return ctl_fail(c, CTL_USAGE, "files", "%s", why);
    return rv;
}

int document_write_token(struct ctl *c, const char *dir, const struct vault *key)
{
    char line[PROTO_OPERATOR_TEXT_LEN + 2] = "";
    providers_token_make(key, line);
    line[PROTO_OPERATOR_TEXT_LEN] = '\n';
    const int rv = disk_write(c, dir, DOCUMENT_TOKEN_FILE, line, 0600);
    explicit_bzero(line, sizeof line);
    return rv;
}

int document_ensure_files(struct ctl *c, const char *dir)
{
    struct vault key;
    int rv = document_ensure_key(c, dir, DOCUMENT_KEY_FILE, &key);
    if (rv == CTL_OK && !disk_has(dir, DOCUMENT_TOKEN_FILE))
        rv = document_write_token(c, dir, &key);
    vault_wipe(&key);
    return rv;
}

int document_read_token(struct ctl *c, const char *dir, const struct vault *key,
                        struct proto_hash *cred)
{
    char why[BASE_TYPED_WHY];
    const struct disk_path path = disk_path(dir, DOCUMENT_TOKEN_FILE);
    char *token = base_typed_key_file(path.text, DISK_FILE_MAX, why);
    if (!token)
        return ctl_fail(c, CTL_USAGE, "files", "%s: %s", path.text, why);
    const bool fits = providers_token_is_valid(key, proto_str_of(token));
    proto_key_hash(proto_str_of(token), cred);
    base_typed_free(token);
    if (!fits)
        return ctl_fail(c, CTL_USAGE, "files",
                        "%s was not made with this " DOCUMENT_KEY_FILE
                        ". Delete it, and run 'holdfastctl provider init'",
                        path.text);
    return CTL_OK;
}

int document_get(struct ctl *c, struct proto_providers_row *out)
{
    union admin_row row;
    const int rv = ctl_first_row(c, (struct proto_query_head){.kind = PROTO_QUERY_providers}, &row);
    *out = row.providers;
    return rv;
}

int document_put(struct ctl *c, const char *dir, const struct vault *key,
                 struct document_version version)
{
    static uint8_t sealed[PROTO_PROVIDERS_SEALED_MAX];
    struct ctl_reply reply;
    const struct proto_str text = proto_str_of(version.text);
    if (text.n > PROTO_PROVIDERS_TEXT_MAX)
        return ctl_fail(c, CTL_USAGE, "files", "the shared providers take more than %d bytes",
                        PROTO_PROVIDERS_TEXT_MAX);
    int rv = ctl_open(c, true);
    if (rv != CTL_OK)
        return rv;
    const size_t n = providers_seal(key, version.number, text, sealed);
    struct proto_command command = {
        .head.kind = PROTO_CMD_providers_put,
        .body.providers_put = {.version = version.number,
                               .sealed = {(const char *)sealed, (uint32_t)n},
                               .summary = proto_str_of(version.summary)}};
    const struct proto_hash of_operator = c->cred;
    rv = document_read_token(c, dir, key, &c->cred);
    if (rv == CTL_OK)
        rv = ctl_command(c, &command, &reply);
    c->cred = of_operator;
    return rv;
}
