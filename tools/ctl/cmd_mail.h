/* SPDX-License-Identifier: Apache-2.0
 * `holdfastctl mail` gives this machine's edge a mail server. holdfast-edge first sends a test mail
 * by a draft of edge.conf, so settings that do not work change nothing.
 */
#ifndef HOLDFAST_TOOLS_CTL_CMD_MAIL_H
#define HOLDFAST_TOOLS_CTL_CMD_MAIL_H

#include "tools/ctl/ctl.h"

extern const struct args_command cmd_mail;

#endif
