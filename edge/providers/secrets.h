/* SPDX-License-Identifier: Apache-2.0
 * What a change does with the secrets of a [provider] section.
 *
 * A secret goes only to the URL that it came with. Otherwise whoever has the edit token could read
 * a stored key by pointing base_url at a server of their own.
 */
#ifndef HOLDFAST_EDGE_PROVIDERS_SECRETS_H
#define HOLDFAST_EDGE_PROVIDERS_SECRETS_H

#include "proto/provider/sections.h"

void provider_secrets_remove(struct section *s);
/* Completes an edited section with the secrets of `before` that it omits. An empty value removes a
 * secret. If `before` is NULL, the provider is new and gets a random id_secret. The change fails,
 * with s->owner->error, if a kept secret would go to another URL. */
void provider_secrets_keep(struct section *s, const struct section *before);
/* Keeps the ids valid that this secret has signed. */
void provider_secrets_add_former(struct section *s, const char *secret);
/* The same for all such secrets of `before`, which may be NULL. */
void provider_secrets_keep_ids(struct section *s, const struct section *before);
/* Returns whether the two send different secrets to the provider. NULL sends none. */
bool provider_secrets_differ(const struct section *a, const struct section *b);
/* The same for only the API key and a cloud's credentials, without `header` and `query`. */
bool provider_keys_differ(const struct section *a, const struct section *b);

#endif
