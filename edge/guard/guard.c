/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/guard/guard.h"

#include "proto/base/format.h"

#include <errno.h>
#include <stdio.h>

void edge_guard_init(struct edge_guard *g, struct edge_policy *policy, struct edge_scanner *scanner,
                     const struct proto_hash *salt)
{
    *g = (struct edge_guard){.policy = policy, .scanner = scanner, .salt = *salt};
    policy->references++;
    if (policy->missing != NULL)
        edge_guard_fail(g, 503, "%s", policy->missing);
}

void edge_guard_close(struct edge_guard *g)
{
    edge_placeholders_close(&g->placeholders);
    edge_passages_close(&g->passages);
    edge_policy_release(g->policy);
    explicit_bzero(&g->salt, sizeof g->salt);
}

bool edge_guard_wants_answer(const struct edge_guard *g)
{
    return g->policy->at[PROTO_PLACE_output].actions != 0 ||
           (g->placeholders.n > 0 && g->policy->restore != PROTO_RESTORE_none);
}

void edge_guard_summary(const struct edge_guard *g, char out[EDGE_GUARD_SUMMARY])
{
    struct proto_text t = proto_text_over(out, EDGE_GUARD_SUMMARY);
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++) {
        if (g->done[i] <= PROTO_ACTION_off)
            continue;
        proto_text_put(&t, t.n > 0 ? ", " : "");
        proto_text_put(&t, proto_detector_name(i));
        proto_text_put(&t, "=");
        proto_text_put(&t, proto_action_name(g->done[i]));
    }
}

/* A client's user may not know that a request has these parts, so a refusal says what they are. */
static const char *remark_on(const struct edge_text *t)
{
    if (t != NULL && t->place == PROTO_PLACE_system)
        return " (a system prompt)";
    if (t != NULL && t->place == PROTO_PLACE_tools)
        return " (a tool definition or output setting)";
    return "";
}

bool edge_guard_note(struct edge_guard *g, struct edge_verdict v, const char *what,
                     const struct edge_text *t)
{
    char where[96] = "";
    if (v.action > g->done[v.detector])
        g->done[v.detector] = (uint8_t)v.action;
    if (v.action != PROTO_ACTION_block || !edge_guard_ok(g))
        return edge_guard_ok(g);
    const bool answer = t != NULL && t->place == PROTO_PLACE_output;
    if (t != NULL && !answer && t->item >= 0)
        snprintf(where, sizeof where, " in %.40s[%d]", t->top, t->item);
    else if (t != NULL && !answer)
        snprintf(where, sizeof where, " in %.40s", t->top);
    edge_error_set(&g->error, 400, "guardrail_blocked", "guardrail_blocked",
                   "The guardrail '%s' blocked the %s. Its rule '%s' found: %s%s%s.", v.rail->name,
                   answer ? "answer" : "request", proto_detector_name(v.detector), what, where,
                   remark_on(t));
    g->error.ceiling = EDGE_CEILING_guardrail;
    g->error.no_retry = true;
    g->error.cause =
        (struct proto_cause){.kind = PROTO_CAUSE_guardrail, .detector = (uint8_t)(v.detector + 1)};
    (void)snprintf(g->error.label, sizeof g->error.label, "%s", v.rail->name);
    return false;
}

bool edge_guard_fail(struct edge_guard *g, int status, const char *format, ...)
{
    char why[EDGE_ERROR_MESSAGE];
    const char *type = status >= 500 ? "guardrail_unavailable" : "guardrail_blocked";
    if (!edge_guard_ok(g))
        return false;
    BASE_FORMAT(why, sizeof why, format);
    edge_error_set(&g->error, status, type, type, "A guardrail cannot check this call: %s.", why);
    g->error.ceiling = EDGE_CEILING_guardrail;
    g->error.no_retry = status != 503;
    g->error.retry_after_s = status == 503;
    return false;
}

bool edge_guard_check(struct edge_guard *g, int rc)
{
    if (rc == -ENOMEM)
        return edge_guard_fail(g, 503, "out of memory");
    if (rc == -EINVAL)
        return edge_guard_fail(g, 502, "a text cannot be replaced in its document");
    if (rc < 0)
        return edge_guard_fail(
            g, 400,
            "a text is too long, or has too many findings: the limits are %d MiB and %d findings",
            EDGE_SCAN_TEXT_MAX >> 20, EDGE_SCAN_FINDINGS_MAX);
    return edge_guard_ok(g);
}
