/* SPDX-License-Identifier: Apache-2.0
 * Reads secrets from the files or environment variables that the configuration names. Free each
 * secret with base_typed_free.
 */
#ifndef HOLDFAST_EDGE_TARGET_SECRET_H
#define HOLDFAST_EDGE_TARGET_SECRET_H

#include "proto/base/conf.h"
#include "proto/base/typed.h"

enum { EDGE_API_KEY_MAX = 4096 };

/* Returns the secret in the file's first line. On failure, returns NULL and writes the reason to
 * `why`. */
char *edge_secret_of_file(const char *path, char why[BASE_TYPED_WHY]);
/* Reads a secret into *key. One of two settings says where the secret is. For example, if `name` is
 * "api_key", the setting api_key_env names an environment variable, or api_key_file names a file.
 * In the shared document, api_key holds the secret itself. *key is unchanged if the section has
 * none of these. */
__attribute__((warn_unused_result)) int edge_secret_read(struct base_conf *conf,
                                                         const char *section, const char *name,
                                                         char **key, char error[BASE_CONF_ERROR]);

#endif
