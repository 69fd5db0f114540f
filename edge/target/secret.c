/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/target/secret.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char *edge_secret_of_file(const char *path, char why[BASE_TYPED_WHY])
{
    char *text = base_typed_read_loose(path, EDGE_API_KEY_MAX, NULL, why);
    if (text == NULL && errno == EFBIG)
        (void)snprintf(why, BASE_TYPED_WHY, "too long for a key: the limit is %d bytes",
                       EDGE_API_KEY_MAX);
    char *key = text != NULL ? base_typed_key(text, why) : NULL;
    base_typed_free(text);
    return key;
}

/* As a line of a .env file. Padding of base64 is at a key's end. */
static bool is_assignment(const char *key)
{
    const size_t n = strspn(key, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
    return n > 0 && key[n] == '=' && key[n + 1] != '=' && key[n + 1] != '\0';
}

int edge_secret_read(struct base_conf *conf, const char *section, const char *name, char **key,
                     char error[BASE_CONF_ERROR])
{
    char of_env[32], of_file[32];
    (void)snprintf(of_env, sizeof of_env, "%s_env", name);
    (void)snprintf(of_file, sizeof of_file, "%s_file", name);
    const char *variable = base_conf_get(conf, section, of_env);
    char *file, why[BASE_TYPED_WHY];
    int rc = base_conf_path_of(conf, section, of_file, false, &file, error);
    if (rc < 0)
        return rc;
    const char *written = base_conf_get(conf, section, name);
    if (written != NULL && base_conf_allows_secrets(conf)) {
        *key = base_typed_key(written, why);
        if (*key == NULL)
            rc = base_conf_fail(conf, section, name, error, "%s", why);
    } else if (written != NULL) {
        rc = base_conf_fail(conf, section, name, error,
                            "a key is not written here. Put it into a file, and name that in %s",
                            of_file);
    } else if (variable != NULL && file != NULL) {
        rc = base_conf_fail(conf, section, of_env, error, "give either %s or %s", of_env, of_file);
    } else if (variable != NULL) {
        const char *value = getenv(variable);
        /* People paste the key here. It must not get into a log. */
        const bool is_name =
            variable[strspn(variable, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")] == '\0';
        *key = value != NULL ? base_typed_key(value, why) : NULL;
        if (value == NULL)
            rc = base_conf_fail(conf, section, of_env, error, "%s is not in the environment",
                                is_name ? variable
                                        : "the variable that it names (not the key itself)");
        else if (*key == NULL)
            rc = base_conf_fail(conf, section, of_env, error, "%s", why);
    } else if (file != NULL) {
        *key = edge_secret_of_file(file, why);
        if (*key == NULL)
            rc = base_conf_fail(conf, section, of_file, error, "%s: %s", file, why);
        else if (**key == '{')
            base_conf_warn(conf, section, of_file,
                           "the file is JSON, and its first line is sent as the key. Google's "
                           "file belongs in google_credentials_file");
        else if (is_assignment(*key))
            base_conf_warn(conf, section, of_file,
                           "the file has the form NAME=VALUE, and all of it is sent as the key");
    }
    free(file);
    return rc;
}
