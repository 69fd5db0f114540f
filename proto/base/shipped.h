/* SPDX-License-Identifier: Apache-2.0
 * Holdfast's release archive includes CA certificates and time zone files, for systems that lack
 * their own. These functions find the included files, which are in ../share/holdfast, relative to
 * the executable. The system's files are preferred, because they get updates. Any thread may call
 * these functions.
 */
#ifndef HOLDFAST_PROTO_BASE_SHIPPED_H
#define HOLDFAST_PROTO_BASE_SHIPPED_H

/* Returns the path of the CA bundle to use in place of the libraries' default, which is Debian's:
 * that of another distribution, or else the shipped one. NULL: use the default. */
const char *base_shipped_authorities(void);
/* Returns the directory of the shipped time zones, or NULL if the system's should be used. */
const char *base_shipped_zones(void);

#endif
