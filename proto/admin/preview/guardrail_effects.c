/* SPDX-License-Identifier: Apache-2.0
 * The effects of `guardrail put`, `bind` and `unbind`. For the org, and for each team and key that
 * has a guardrail, it compares the checks in force (proto/message/guardrail_chain.h) before and after.
 */
#include "proto/admin/preview/rule_hooks.h"

#include "proto/admin/guardrail_faults.h"
#include "proto/message/guardrail_chain.h"
#include "proto/text/printed.h"

enum level { ORG, TEAM, KEY };
enum {
    CHECKS_TEXT = PREVIEW_CHECKS_TEXT,
    KEYS_MAX = 20, /* Each key costs a query, so further ones get no effect. */
};

struct survey {
    struct admin_preview *p;
    const struct preview_rows *guardrails, *bindings;
};

/* The org, a team or a key, with its guardrails. */
struct subject {
    enum level level;
    uint32_t number[PROTO_GUARD_LEVELS];
    struct proto_str name;
    struct chain {
        struct proto_guardrail_row rows[PROTO_GUARD_LEVELS];
        const struct proto_guardrail_row *at[PROTO_GUARD_LEVELS];
    } before, after;
};

static const uint8_t scopes[] = {PROTO_SCOPE_org, PROTO_SCOPE_team, PROTO_SCOPE_key};

/* ---- the chains ---- */

static const struct proto_guardrail_bind *bind_of(const struct admin_preview *p)
{
    return p->command->head.kind == PROTO_CMD_guardrail_bind ? &p->command->body.guardrail_bind
                                                             : NULL;
}

static bool is_rebound(const struct admin_preview *p, unsigned scope, uint32_t subject)
{
    return bind_of(p) && bind_of(p)->scope == scope && bind_of(p)->subject == subject;
}

static void link_guardrail(const struct survey *s, struct chain *chain, enum level level,
                           struct proto_str name)
{
    chain->at[level] = NULL;
    if (name.n == 0)
        return;
    PREVIEW_EACH (row, s->guardrails)
        if (proto_str_eq(row.guardrails.name, name)) {
            chain->rows[level] = row.guardrails;
            chain->at[level] = &chain->rows[level];
        }
}

static void link_level(const struct survey *s, struct subject *x, enum level level,
                       struct proto_str bound)
{
    link_guardrail(s, &x->before, level, bound);
    if (is_rebound(s->p, scopes[level], x->number[level]))
        bound = bind_of(s->p)->name;
    link_guardrail(s, &x->after, level, bound);
    if (!bind_of(s->p) && proto_str_eq(bound, s->p->after.guardrails.name))
        x->after.at[level] = &s->p->after.guardrails;
}

static struct proto_str bound_to(const struct survey *s, enum level level, uint32_t number)
{
    union admin_row row;
    for (uint32_t i = 0; preview_row(s->bindings, i, &row); i++)
        if (row.bindings.scope == scopes[level] && row.bindings.subject == number)
            return row.bindings.guardrail;
    return proto_str_of("");
}

/* `b` names the subject, and the guardrail that it has now. */
static void find_subject(const struct survey *s, const struct proto_binding_row *b,
                         struct subject *x)
{
    struct proto_team_row team;
    struct proto_key_row key;
    *x = (struct subject){.name = b->name};
    if (b->scope == PROTO_SCOPE_team) {
        x->level = TEAM;
        if (x->name.n == 0 && preview_team(s->p, b->subject, &team))
            x->name = team.name;
    } else if (b->scope == PROTO_SCOPE_key) {
        x->level = KEY;
        if (preview_key(s->p, b->subject, &key)) {
            x->number[TEAM] = key.team;
            x->name = key.label;
        }
    }
    x->number[x->level] = b->subject;
    for (enum level level = ORG; level < x->level; level++)
        if (level == ORG || x->number[level] != 0)
            link_level(s, x, level, bound_to(s, level, x->number[level]));
    link_level(s, x, x->level, b->guardrail);
}

static void without_own(const struct chain *chain, enum level level,
                        const struct proto_guardrail_row *wider[PROTO_GUARD_LEVELS])
{
    for (enum level i = ORG; i <= KEY; i++)
        wider[i] = i < level ? chain->at[i] : NULL;
}

static uint32_t hidden_in(const struct chain *chain, enum level level)
{
    const struct proto_guardrail_row *wider[PROTO_GUARD_LEVELS];
    without_own(chain, level, wider);
    return proto_guardrails_ending(wider, chain->at);
}

/* Leaves out the checks that end for the subject's team or org, which has its own effect. */
static uint32_t ending_for(const struct subject *x)
{
    const struct proto_guardrail_row *before[PROTO_GUARD_LEVELS], *after[PROTO_GUARD_LEVELS];
    without_own(&x->before, x->level, before);
    without_own(&x->after, x->level, after);
    return proto_guardrails_ending(x->before.at, x->after.at) &
           ~proto_guardrails_ending(before, after);
}

/* ---- the effects ---- */

yyjson_mut_val *preview_name_checks(yyjson_mut_doc *doc, uint32_t set,
                                    char text[PREVIEW_CHECKS_TEXT])
{
    static const char *const titles[PROTO_DETECTOR_COUNT] = {
        [PROTO_DETECTOR_pii] = "personal data",
        [PROTO_DETECTOR_secrets] = "secrets",
        [PROTO_DETECTOR_injection] = "prompt injection",
        [PROTO_DETECTOR_words] = "a list of words",
        [PROTO_DETECTOR_patterns] = "the operator's patterns",
        [PROTO_DETECTOR_moderation] = "unsafe content",
        [PROTO_DETECTOR_attachments] = "attachments"};
    struct proto_text t = proto_text_over(text, PREVIEW_CHECKS_TEXT);
    yyjson_mut_val *names = yyjson_mut_arr(doc);
    for (; set != 0; set &= set - 1) {
        const unsigned detector = (unsigned)__builtin_ctz(set);
        if (t.n > 0)
            proto_text_put(&t, (set & (set - 1)) != 0 ? ", " : " and ");
        proto_text_put(&t, titles[detector]);
        yyjson_mut_arr_add_str(doc, names, proto_detector_name(detector));
    }
    return names;
}

static yyjson_mut_val *name_subject(yyjson_mut_doc *doc, const struct subject *x,
                                    char text[CHECKS_TEXT])
{
    const char *scope = proto_scope_name(scopes[x->level]);
    struct proto_text t = proto_text_over(text, CHECKS_TEXT);
    if (x->level == ORG)
        proto_text_put(&t, "the organisation");
    else if (x->name.n > 0)
        proto_text_printf(&t, "the %s '%.*s'", scope, PREVIEW_STR(x->name));
    else
        proto_text_printf(&t, "%s %u", scope, (unsigned)x->number[x->level]);
    return admin_record(doc, scope, x->number[x->level], x->name);
}

static struct admin_remedy inheriting(struct admin_preview *p, const struct proto_guardrail_row *g,
                                      uint32_t hidden)
{
    if (hidden == 0 || g->whole_request == 0) /* Without it, the feature level is too low. */
        return (struct admin_remedy){0};
    yyjson_mut_val *body = yyjson_mut_obj(p->doc);
    admin_put_text(p->doc, body, "name", g->name);
    for (unsigned i = 0; i < PROTO_DETECTOR_COUNT; i++) {
        if ((hidden >> i & 1) == 0)
            continue;
        if (proto_guardrail_checks(g) >> i & 1)
            yyjson_mut_obj_add_true(p->doc, body, "inherit_words");
        else
            yyjson_mut_obj_add_str(p->doc, body, proto_detector_name(i), "inherit");
    }
    return (struct admin_remedy){"Inherit these checks", "guardrail/put", body};
}

static void tell_effects(struct admin_preview *p, const struct subject *x)
{
    char whose[CHECKS_TEXT], checks[CHECKS_TEXT];
    const struct proto_guardrail_row *own = x->after.at[x->level];
    const uint32_t ending = ending_for(x), hidden = hidden_in(&x->after, x->level);
    const uint32_t unreached = hidden & ~hidden_in(&x->before, x->level) & ~ending;
    if (ending != 0) {
        const struct admin_notice effect = {.kind = PREVIEW_RULE_ENDS,
                                            .subject = name_subject(p->doc, x, whose),
                                            .before = preview_name_checks(p->doc, ending, checks),
                                            .asks = true,
                                            .remedy = inheriting(p, own, ending & hidden)};
        preview_effect(p, &effect, "The calls of %s are no longer checked for %s.", whose, checks);
    }
    if (unreached != 0) {
        const struct admin_notice effect = {.kind = PREVIEW_CANNOT_WORK,
                                            .subject = name_subject(p->doc, x, whose),
                                            .before =
                                                preview_name_checks(p->doc, unreached, checks),
                                            .asks = true,
                                            .remedy = inheriting(p, own, unreached)};
        preview_effect(p, &effect,
                       "The calls of %s are not checked for %s, because its guardrail '%.*s' "
                       "turns that off.",
                       whose, checks, PREVIEW_STR(own->name));
    }
}

/* A key's guardrail that hides nothing has the effects of its team, unless it is the changed one. */
static bool may_concern_key(const struct survey *s, struct proto_str guardrail)
{
    struct chain own;
    if (!bind_of(s->p) && proto_str_eq(guardrail, s->p->after.guardrails.name))
        return true;
    link_guardrail(s, &own, KEY, guardrail);
    const struct proto_guardrail_row *g = own.at[KEY];
#define X(detector) || g->detector == PROTO_ACTION_off
    return g && (!g->inherit_words PROTO_DETECTORS(X));
#undef X
}

/* Tells the effects on all subjects but the one that the command binds. */
static void compare_all(const struct survey *s)
{
    struct subject x;
    union admin_row row;
    unsigned keys = 0;
    for (uint32_t i = 0; !s->p->waits && preview_row(s->bindings, i, &row); i++) {
        const struct proto_binding_row *b = &row.bindings;
        if (is_rebound(s->p, b->scope, b->subject))
            continue;
        if (b->scope == PROTO_SCOPE_key) {
            if (keys == KEYS_MAX || !may_concern_key(s, b->guardrail))
                continue;
            keys++;
        }
        find_subject(s, b, &x);
        tell_effects(s->p, &x);
    }
}

/* `key` is the only key that the change concerns, or 0. */
static bool begin_survey(struct admin_preview *p, uint32_t key, struct survey *s)
{
    *s = (struct survey){.p = p, .guardrails = preview_list(p, PROTO_QUERY_guardrails)};
    if (s->guardrails->code != PROTO_OK)
        return false;
    const struct admin_subject whose = {.scope = PROTO_SCOPE_key, .subject = key};
    if (key != 0)
        s->bindings = preview_about(p, PROTO_QUERY_bindings, whose);
    else
        s->bindings = preview_list(p, PROTO_QUERY_bindings);
    return s->bindings->code == PROTO_OK;
}

/* ---- the hooks ---- */

void preview_guardrail_bind(struct admin_preview *p)
{
    struct survey s;
    struct subject x;
    struct proto_binding_row own = p->after.bindings;
    if (!begin_survey(p, own.scope == PROTO_SCOPE_key ? own.subject : 0, &s))
        return;
    own.guardrail = p->before.bindings.guardrail;
    find_subject(&s, &own, &x);
    if (x.after.at[x.level] && x.after.at[x.level]->whole_request != 0)
        p->after.bindings.hides = hidden_in(&x.after, x.level);
    tell_effects(p, &x);
    if (x.level != KEY)
        compare_all(&s);
}

/* `apply` writes back every setting, also of a guardrail that was stored with a fault. */
static bool writes_back(const struct admin_preview *p)
{
    return PREVIEW_GIVES(p, guardrail_put, word_list) && PREVIEW_GIVES(p, guardrail_put, restore) &&
           PREVIEW_GIVES(p, guardrail_put, moderator) && PREVIEW_GIVES(p, guardrail_put, always);
}

static void complete_after(struct admin_preview *p)
{
    struct proto_guardrail_row *after = &p->after.guardrails;
    if (PREVIEW_GIVES(p, guardrail_put, inherit_words) || writes_back(p))
        return;
    if (PREVIEW_GIVES(p, guardrail_put, words) && after->words == PROTO_ACTION_inherit)
        after->inherit_words = true;
}

void preview_guardrail_put(struct admin_preview *p)
{
    const struct proto_guardrail_row *after = &p->after.guardrails;
    const bool is_about_words =
        PREVIEW_GIVES(p, guardrail_put, words) || PREVIEW_GIVES(p, guardrail_put, word_list);
    if (is_about_words && admin_guardrail_lacks_words(after) && !writes_back(p)) {
        preview_refuse(p, 400, "invalid",
                       "the word list is empty, so the check of words would find nothing. List "
                       "some words, or turn that check off");
        return;
    }
    const char *fault = admin_guardrail_fault(&p->command->body.guardrail_put, after);
    if (fault)
        preview_effect(p, &(struct admin_notice){.kind = PREVIEW_CANNOT_WORK}, "%s", fault);
    complete_after(p);
    struct survey s;
    if (after->bound > 0 && begin_survey(p, 0, &s))
        compare_all(&s);
}
