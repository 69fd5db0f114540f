/* SPDX-License-Identifier: Apache-2.0
 * Recognises the coding agents that need something of their own, by the User-Agent.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_AGENT_H
#define HOLDFAST_EDGE_EXCHANGE_AGENT_H

#include "proto/base/str.h"
#include "proto/http/request.h"

#include <strings.h>

enum exchange_agent { AGENT_OTHER, AGENT_CLAUDE_CODE, AGENT_CODEX };

/* `req` is NULL if the client has gone. */
static inline enum exchange_agent exchange_agent_of(const struct http_request *req)
{
    const char *name = req != NULL ? http_request_header(req, "user-agent") : NULL;
    if (name == NULL)
        return AGENT_OTHER;
    if (base_starts_with(name, "claude-cli/"))
        return AGENT_CLAUDE_CODE;
    return strncasecmp(name, "codex", strlen("codex")) == 0 ? AGENT_CODEX : AGENT_OTHER;
}

#endif
