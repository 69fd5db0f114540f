/* SPDX-License-Identifier: Apache-2.0
 * systemd hides /run/credentials, with the files of LoadCredential=, from the commands of a reload.
 * So Holdfast's units mount their own credentials a second time, below /run/holdfast-credentials.
 */
#ifndef HOLDFAST_PROTO_BASE_CREDENTIALS_H
#define HOLDFAST_PROTO_BASE_CREDENTIALS_H

/* If `path` is a credential that this process can read only in the second place, returns its path
 * there, which the caller frees. Otherwise returns NULL. */
char *base_credentials_path(const char *path);

#endif
