/* SPDX-License-Identifier: Apache-2.0
 * After an update of a library, Debian's needrestart restarts the services that use it. Holdfast's
 * files in /etc/needrestart make it hand over instead. The .deb has them, and other installations
 * get them from PREFIX/share/holdfast.
 */
#ifndef HOLDFAST_TOOLS_CTL_HOST_NEEDRESTART_H
#define HOLDFAST_TOOLS_CTL_HOST_NEEDRESTART_H

#include "tools/ctl/host/place.h"

/* Installs the files, also if needrestart comes only later. The administrator's own files stay. */
int needrestart_place(struct ctl *c, const struct place *p);

#endif
