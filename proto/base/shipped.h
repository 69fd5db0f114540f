/* SPDX-License-Identifier: Apache-2.0
 * Data that the tar file carries for a system that lacks its own. They are in ../share/holdfast,
 * seen from the program. The system's data come first, because they get updates. Any thread.
 */
#ifndef HOLDFAST_PROTO_BASE_SHIPPED_H
#define HOLDFAST_PROTO_BASE_SHIPPED_H

/* The file with the public certificate authorities. NULL: use the system's. */
const char *base_shipped_authorities(void);
/* The folder with the time zones. NULL: use the system's. */
const char *base_shipped_zones(void);

#endif
