/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/guardrail_lines.h"

#include "ledger/core/guardrail.h"
#include "ledger/core/name.h"
#include "ledger/core/rules.h"
#include "proto/base/shell.h"
#include "proto/message/guard_offer.h"
#include "proto/message/guardrail_chain.h"
#include "proto/text/printed.h"

#include <stdio.h>

enum { WORDS = 1u << PROTO_DETECTOR_words };

struct scan {
    struct attention_list *list;
    struct core_machine *m;
    const struct proto_uuid *id;
    const struct core_org *org;
    bool names_edges; /* Only the operator learns the addresses of edges. */
    unsigned records;
};

static void add_line(struct scan *s, enum attention_kind kind, uint32_t guardrail, const char *text,
                     const char *advice)
{
    char subject[16];
    (void)snprintf(subject, sizeof subject, "%u", (unsigned)guardrail);
    const struct proto_attention_row row = {.kind = (uint8_t)kind,
                                            .subject = proto_str_of(subject),
                                            .org = core_str(s->org->name, s->org->name_n),
                                            .text = proto_str_of(text),
                                            .advice = proto_str_of(advice)};
    attention_add(s->list, &row);
}

/* ---- guardrails that an edge cannot run ---- */

static uint32_t lacks_of(const struct proto_edge_row *edge, const struct proto_guardrail_row *g)
{
    struct proto_guard_offer offer;
    if (edge == NULL || edge->state == PROTO_EDGE_silent || edge->offer.n == 0)
        return 0;
    struct proto_reader in = proto_reader_over(edge->offer.p, edge->offer.n);
    return proto_guard_offer_get(&in, &offer) ? proto_guard_offer_lacks(&offer, g) : 0;
}

static void add_stuck(struct scan *s, uint32_t number, const struct proto_guardrail_row *g,
                      const struct reports *reports)
{
    for (unsigned i = 0; i < PROTO_EDGES_MAX; i++) {
        const struct proto_edge_row *edge = reports_edge(reports, i);
        const uint32_t lacks = lacks_of(edge, g);
        if (lacks == 0)
            continue;
        char text[PROTO_ATTENTION_TEXT_MAX + 1];
        struct proto_text t = proto_text_over(text, sizeof text);
        if (s->names_edges)
            proto_text_printf(&t, "The edge %.*s has ", (int)edge->name.n, edge->name.p);
        else
            proto_text_put(&t, "An edge has ");
        proto_guard_lack_print(&t, lacks, g);
        proto_text_printf(&t, ", so it refuses every call under the guardrail '%.*s'.",
                          (int)g->name.n, g->name.p);
        add_line(s, ATTENTION_stuck_guardrail, number, text, GUARDRAIL_STUCK_ADVICE);
        return;
    }
}

/* ---- guardrails that hide a check ---- */

/* Returns the detectors that override wider ones only because they could not inherit. */
static uint32_t unchosen(const struct core_guardrail *g)
{
    uint32_t set = 0;
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++)
        if (g->action[i] == PROTO_ACTION_off)
            set |= 1u << i;
    if (!g->inherit_words)
        set |= WORDS;
    return set & ~(uint32_t)g->chosen;
}

static void put_options(struct proto_text *t, const struct core_guardrail *g, uint32_t hidden,
                        bool inherits)
{
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++) {
        if ((hidden >> i & 1) == 0)
            continue;
        if (g->action[i] == PROTO_ACTION_off)
            proto_text_printf(t, " --%s %s", proto_detector_name(i), inherits ? "inherit" : "off");
        else
            proto_text_printf(t, " --inherit-words %s", inherits ? "yes" : "no");
    }
}

/* The commands stand in quotes, so they are shown only if the name needs no quotes itself. */
static bool advise(struct proto_text *t, const char *name, const struct core_guardrail *g,
                   uint32_t hidden)
{
    proto_text_printf(t, "To apply them, run 'holdfastctl guardrail put --name %s", name);
    put_options(t, g, hidden, true);
    proto_text_printf(t,
                      "'. To leave them off and end this notice, run 'holdfastctl guardrail put "
                      "--name %s",
                      name);
    put_options(t, g, hidden, false);
    proto_text_put(t, "'.");
    return !t->full && strcmp(base_shell_word(name).text, name) == 0;
}

static void add_hiding(struct scan *s, const struct core_binding *b, const struct core_guardrail *g,
                       uint32_t hidden)
{
    char name[PROTO_NAME_MAX + 1], text[PROTO_ATTENTION_TEXT_MAX + 1], advice[sizeof text];
    struct proto_text t = proto_text_over(text, sizeof text);
    const struct proto_str whose = core_name_of(s->m, s->id, b->scope, b->subject, core_str("", 0));
    (void)snprintf(name, sizeof name, "%.*s", g->name_n, g->name);
    proto_text_printf(&t, "The guardrail '%s' of the %s '%.*s' turns off checks of a wider one",
                      name, proto_scope_name(b->scope), (int)whose.n, whose.p);
    const char *before = ": ";
    for (uint32_t set = hidden; set != 0; set &= set - 1, before = ", ")
        proto_text_printf(&t, "%s%s", before, proto_detector_name((unsigned)__builtin_ctz(set)));
    proto_text_put(&t, ".");
    t = proto_text_over(advice, sizeof advice);
    const bool fits = advise(&t, name, g, hidden);
    add_line(s, ATTENTION_hidden_check, b->guardrail, text,
             fits ? advice : GUARDRAIL_HIDDEN_ADVICE);
}

/* `suspects` has the unchosen detectors of each guardrail. A guardrail gets at most one line. */
static void add_hidings(struct scan *s, uint32_t bindings, uint32_t *suspects)
{
    for (uint32_t number = 1; number <= bindings && number <= GUARDRAIL_LINES_BINDINGS; number++) {
        const struct core_binding *b = core_get_numbered(s->m, CORE_TABLE_binding, s->id, number);
        s->records++;
        if (b == NULL || suspects[b->guardrail] == 0)
            continue;
        const uint32_t hidden = core_guardrail_hides(s->m, s->id, b) & suspects[b->guardrail];
        const struct core_guardrail *g =
            core_get_numbered(s->m, CORE_TABLE_guardrail, s->id, b->guardrail);
        if (hidden != 0 && g != NULL) {
            add_hiding(s, b, g, hidden);
            suspects[b->guardrail] = 0;
        }
    }
}

unsigned guardrail_lines_add(struct attention_list *list, struct core_machine *m,
                             const struct proto_uuid *org, struct org_viewer viewer,
                             const struct reports *reports)
{
    const bool is_operator = viewer.rights == proto_role_rights(PROTO_ROLE_operator);
    struct scan s = {list, m, org, core_org_get(m, org), is_operator, 1};
    const struct core_rules *rules = core_rules_get(m, org);
    if (s.org == NULL || s.org->paused == CORE_ORG_DELETED || rules == NULL ||
        rules->live_bindings == 0 || (viewer.rights & PROTO_RIGHT_audit) == 0)
        return s.records;
    uint32_t suspects[CORE_GUARDRAILS_MAX + 1] = {0}, suspected = 0, checks = 0;
    for (uint32_t number = 1; number <= CORE_GUARDRAILS_MAX; number++, s.records++) {
        const struct core_guardrail *g = core_get_numbered(m, CORE_TABLE_guardrail, org, number);
        if (g == NULL || g->bound == 0)
            continue;
        const struct proto_guardrail_row row = {CORE_GUARDRAIL_FIELDS};
        add_stuck(&s, number, &row, reports);
        suspects[number] = unchosen(g);
        suspected |= suspects[number];
        checks |= proto_guardrail_checks(&row);
    }
    if ((suspected & checks) != 0 && core_machine_level(m) >= PROTO_LEVEL_INHERITS)
        add_hidings(&s, rules->bindings, suspects);
    return s.records;
}
