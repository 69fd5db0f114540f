/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/courier/secrets.h"

#include "edge/courier/format.h"
#include "proto/base/log.h"

#include <stdio.h>

static bool refuse(char why[VAULT_ERROR], const char *path, const char *cause)
{
    (void)snprintf(why, VAULT_ERROR, "%.150s: %s", path, cause);
    return false;
}

bool courier_read_vault(struct courier_secrets *s, const char *path, char why[VAULT_ERROR])
{
    struct vault vault;
    const bool good = vault_read(&vault, path, why) == 0;
    if (good)
        s->vault = vault;
    vault_wipe(&vault);
    return good;
}

bool courier_read_heads(struct courier_secrets *s, const char *path, char why[VAULT_ERROR])
{
    char cause[BASE_TYPED_WHY] = "expected whsec_ and 32 random bytes in base64";
    char *text = base_typed_key_file(path, COURIER_SECRET_FILE_MAX, cause);
    struct format_signature unused;
    const bool good = text != NULL && strlen(text) == sizeof s->heads - 1 &&
                      format_sign(text, "", 0, "", &unused);
    if (good)
        memcpy(s->heads, text, sizeof s->heads);
    base_typed_free(text);
    return good || refuse(why, path, cause);
}

bool courier_read_password(struct courier_secrets *s, const char *path, char why[VAULT_ERROR])
{
    char cause[BASE_TYPED_WHY];
    size_t n = 0;
    char *text = base_typed_read_loose(path, COURIER_SECRET_FILE_MAX, &n, cause);
    if (text == NULL)
        return refuse(why, path, cause);
    const char *line = text;
    base_typed_trim(&line, &n);
    if (n > 0) {
        while (line > text && line[-1] != '\n')
            line--;
        explicit_bzero(s->smtp_password, sizeof s->smtp_password);
        (void)snprintf(s->smtp_password, sizeof s->smtp_password, "%.*s", (int)strcspn(line, "\n"),
                       line);
    }
    base_typed_free(text);
    return n > 0 || refuse(why, path, "it is empty");
}

static void renew(struct courier_secrets *s, courier_secret_reader *read_file, const char *path)
{
    char why[VAULT_ERROR];
    if (path != NULL && !read_file(s, path, why))
        base_log_seldom(BASE_LOG_WARN, "courier_keeps_secret", why, NULL);
}

void courier_secrets_renew(struct courier_secrets *s, const struct courier_secret_files *files)
{
    renew(s, courier_read_vault, files->vault);
    renew(s, courier_read_password, files->smtp_password);
    renew(s, courier_read_heads, files->heads);
}
