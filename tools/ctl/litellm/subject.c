/* SPDX-License-Identifier: Apache-2.0
 *
 * Spend. The first import raises a budget's counter to LiteLLM's `spend`, and the note keeps that
 * amount. Both gateways may then serve calls. So a later import adds only what `spend` has grown by:
 *
 *   1. the note gets the new `spend`, and `raising`: what the counter must reach
 *   2. the counter is raised to that. The ledger never lowers one, so this can be repeated
 *   3. the note loses `raising`
 */
#include "tools/ctl/litellm/subject.h"

#include "proto/message/bounds.h"

#include <stdlib.h>

_Static_assert(SUBJECT_MODEL_BUDGETS + 2 == CORE_BUDGETS_PER_SUBJECT, "budgets");

static yyjson_mut_doc *doc_of(const struct subject *s)
{
    return s->site->plan->doc;
}

/* ---- reading the ledger ---- */

/* The budgets of budget_limits count the models `*`. A budget without models would be taken for the
 * subject's max_budget (proto/message/note.h), and a later change of that would replace it. */
#define EVERY_MODEL "*"

static const char *budget_key(struct site *b, struct admin_subject whom,
                              const struct proto_allowed *models, uint32_t n, uint8_t window)
{
    const char *key = site_key(b, whom, models, n);
    if (n == 1 && proto_str_eq(models[0].model, proto_str_of(EVERY_MODEL)))
        return tree_print(b->plan->doc, "%s\n%u", key, window);
    return key;
}

static void see_budget(struct site *b, const struct proto_budget_row *v)
{
    const bool of_each =
        v->scope == PROTO_SCOPE_customer && proto_str_eq(v->selector, proto_str_of("*"));
    if (!v->deleted && (of_each || v->scope == PROTO_SCOPE_org) &&
        proto_str_eq(v->label, proto_str_of("LiteLLM")))
        *(of_each ? &b->each_customer : &b->all_calls) =
            (struct proto_note_row){.budget = v->budget,
                                    .limit = v->limit,
                                    .window = v->window,
                                    .budget_spent = v->spent,
                                    .reset_us = v->reset_us};
    const bool of_provider =
        v->scope == PROTO_SCOPE_provider && proto_str_eq(v->label, proto_str_of("LiteLLM"));
    if (!v->deleted && (v->models.n > 0 || of_provider) && v->mode == PROTO_MODE_hard_block)
        (void)yyjson_mut_obj_add_val(
            b->plan->doc, b->model_budgets,
            budget_key(b, (struct admin_subject){v->scope, v->subject, v->selector}, v->models.e,
                       v->models.n, v->window),
            yyjson_mut_arr_with_sint64(b->plan->doc, (int64_t[]){v->budget, v->limit, v->window},
                                       3));
}

int site_open(struct site *b)
{
    b->model_budgets = yyjson_mut_obj(b->plan->doc);
    struct ctl_cursor at = ctl_cursor(b->plan->c, PROTO_QUERY_budgets, &b->org);
    while (!b->offline && ctl_next(&at))
        see_budget(b, &at.row.budgets);
    const int rv = ctl_done(&at);
    if (rv != CTL_OK)
        return rv;
    return site_read_rates(b);
}

int subject_find(struct subject *s, const char *name)
{
    const struct proto_query_head q = {
        PROTO_QUERY_notes, s->site->org, .after = name ? 0 : s->now.subject,
        .of = s->now.kind | (name ? 0U : PROTO_NOTES_ONE), .name = proto_str_of(name ? name : "")};
    union admin_row row;
    if (s->site->offline)
        return CTL_OK;
    const int rv = ctl_first_row(s->site->plan->c, q, &row);
    if (rv == CTL_OK && row.notes.kind != 0) {
        s->found = true;
        s->now = row.notes;
    }
    return rv;
}

/* The note that the ledger has; without one, an empty object. */
static yyjson_mut_val *stored_note(const struct subject *s)
{
    struct proto_str text = s->now.text;
    yyjson_mut_val *v = text.n > 0 ? tree_read_json(doc_of(s), &text, true) : NULL;
    return yyjson_mut_is_obj(v) ? v : yyjson_mut_obj(doc_of(s));
}

/* DUMP_NONE: there is none. */
static int64_t number_in(yyjson_mut_val *object, const char *key, int shift)
{
    int64_t n;
    const char *text = yyjson_mut_get_raw(yyjson_mut_obj_get(object, key));
    return text && proto_decimal_scale(proto_str_of(text), shift, &n) == 0 ? n : DUMP_NONE;
}

/* ---- commands ---- */

/* ---- the note ---- */

/* It keeps members that the routes for LiteLLM have added, and the dump does not have. */
int subject_put_note(struct subject *s)
{
    yyjson_mut_doc *doc = doc_of(s);
    yyjson_mut_val *old = stored_note(s), *note = stored_note(s);
    (void)yyjson_mut_obj_remove_key(note, "raising");
    JSON_KEYS (key, s->note)
        tree_put(doc, note, yyjson_mut_get_str(key), JSON_VALUE(key));
    size_t n;
    char *text = yyjson_mut_val_write(note, 0, &n);
    const char *kept = tree_print(doc, "%s", text ? text : "{}");
    free(text);
    if (s->now.text.n > 0 && yyjson_mut_equals(old, note))
        return CTL_OK;
    if (strlen(kept) > PROTO_NOTE_MAX)
        return ctl_fail(s->site->plan->c, CTL_REFUSED, "invalid",
                        "its note would have more than %d bytes", PROTO_NOTE_MAX);
    struct proto_command put = {
        .head.kind = PROTO_CMD_note_put,
        .body.note_put = admin_litellm_note(&s->now, proto_str_of(s->id), proto_str_of(kept))};
    s->now.text = put.body.note_put.text;
    return subject_send(s, &put, s->found && !tree_says(s->changes) ? "note" : NULL, NULL);
}

/* ---- budgets ---- */

/* A duration without a window of its own gets the next longer one, so no more can be spent. */
static uint8_t window_for(const char *duration, bool *exact)
{
    static const int64_t longest[] = {[PROTO_WINDOW_hourly] = 3600,
                                      [PROTO_WINDOW_daily] = 86400,
                                      [PROTO_WINDOW_weekly] = 604800,
                                      [PROTO_WINDOW_monthly] = 2592000};
    const int64_t seconds = duration ? admin_litellm_seconds(proto_str_of(duration)) : 0;
    uint8_t window = PROTO_WINDOW_hourly;
    while (window <= PROTO_WINDOW_monthly && seconds > longest[window])
        window++;
    if (seconds <= 0 || window > PROTO_WINDOW_monthly)
        window = PROTO_WINDOW_absolute;
    *exact = !duration || (seconds > 0 && seconds == longest[window]);
    return window;
}

const char *subject_kept_duration(const char *duration)
{
    static const char *const names[PROTO_WINDOW_LAST + 1] = {[PROTO_WINDOW_hourly] = "1h",
                                                             [PROTO_WINDOW_daily] = "1d",
                                                             [PROTO_WINDOW_weekly] = "7d",
                                                             [PROTO_WINDOW_monthly] = "30d"};
    bool exact;
    return names[window_for(duration, &exact)];
}

static uint8_t window_of(struct subject *s, const char *duration)
{
    bool exact;
    const uint8_t window = window_for(duration, &exact);
    if (!exact)
        plan_tell(s->site->plan, s->about, PLAN_note,
                  "Holdfast has no window of %s. The budget is %s, which is stricter", duration,
                  proto_window_name(window));
    return window;
}

static int put_budget(struct subject *s, struct proto_budget_put budget,
                      struct admin_litellm_spend spent, const char *change)
{
    budget.label = proto_str_of("LiteLLM");
    admin_litellm_budget(&s->now, &spent, &budget);
    if (s->whom.selector.p) {
        budget.scope = s->whom.scope;
        budget.subject = 0;
        budget.selector = s->whom.selector;
    }
    return subject_send(
        s, &(struct proto_command){.head.kind = PROTO_CMD_budget_put, .body.budget_put = budget},
        change, NULL);
}

static void note_number(struct subject *s, yyjson_mut_val *object, const char *key,
                        const char *text)
{
    tree_put(doc_of(s), object, key, yyjson_mut_raw(doc_of(s), text));
}

/* Puts `spend` into s->note, and returns what it has grown by since the last import. DUMP_NONE: no
 * import has counted it yet. */
static int64_t note_spend(struct subject *s, yyjson_mut_val *old)
{
    const int64_t before = number_in(old, "spend", 9), ends_us = number_in(old, "spend_ends_us", 0);
    const bool new_window =
        ends_us > 0 && ends_us <= s->site->now_us && s->limits.reset_us > ends_us;
    const bool older_window = s->limits.reset_us > 0 && s->limits.reset_us < ends_us &&
                              s->limits.reset_us <= s->site->now_us;
    if (before != DUMP_NONE && !new_window && (s->spend_nanos <= before || older_window))
        return 0; /* the same dump, or an older one */
    note_number(s, s->note, "spend", tree_dollars(doc_of(s), s->spend_nanos));
    if (s->limits.reset_us > 0)
        note_number(s, s->note, "spend_ends_us",
                    tree_print(doc_of(s), "%lld", (long long)s->limits.reset_us));
    return before == DUMP_NONE ? DUMP_NONE : s->spend_nanos - (new_window ? 0 : before);
}

/* Step 1. *to: what the counters must reach; 0: they stay. */
static int plan_raise(struct subject *s, struct admin_litellm_spend *to)
{
    yyjson_mut_val *old = stored_note(s), *raising = yyjson_mut_obj_get(old, "raising");
    const int64_t grown = note_spend(s, old), now_us = s->site->now_us;
    const bool ended = s->limits.reset_us > 0 && s->limits.reset_us <= now_us;
    /* The ledger does not count what was spent before its present window. */
    *to = (struct admin_litellm_spend){s->spend_nanos,
                                       .since_us = ended ? s->limits.reset_us - 1 : now_us};
    if (grown == DUMP_NONE || s->now.budget == 0)
        return CTL_OK;
    const bool open = number_in(raising, "until_us", 0) == s->now.reset_us;
    const int64_t unfinished = open ? number_in(raising, "to", 9) : 0;
    to->nanos = unfinished > s->now.budget_spent ? unfinished : s->now.budget_spent;
    to->nanos = grown > 0 || open ? to->nanos + grown : 0;
    if (grown == 0 || ended)
        return CTL_OK;
    raising = yyjson_mut_obj_add_obj(doc_of(s), s->note, "raising");
    note_number(s, raising, "to", tree_dollars(doc_of(s), to->nanos));
    note_number(s, raising, "until_us", tree_print(doc_of(s), "%lld", (long long)s->now.reset_us));
    s->changes = s->changes ? s->changes : yyjson_mut_arr(doc_of(s));
    tree_add(doc_of(s), s->changes,
             tree_print(doc_of(s), "$%s more spent", tree_dollars(doc_of(s), grown)));
    const int rv = subject_put_note(s);
    (void)yyjson_mut_obj_remove_key(s->note, "raising");
    return rv;
}

static int put_budgets(struct subject *s)
{
    const struct dump_limits *l = &s->limits;
    const struct proto_note_row *now = &s->now;
    const bool hard = l->max_nanos != DUMP_NONE, soft = l->soft_nanos > 0;
    const uint8_t window = hard || soft ? window_of(s, l->duration) : 0;
    struct admin_litellm_spend to;
    int rv = plan_raise(s, &to);
    const bool differs =
        hard && (!now->budget || now->limit != l->max_nanos || now->window != window);
    const bool raises = now->budget && to.nanos > now->budget_spent &&
                        (now->window == PROTO_WINDOW_absolute || to.since_us == s->site->now_us);
    const struct proto_budget_put budget = {.budget = now->budget,
                                            .window = hard ? window : now->window,
                                            .limit = hard ? l->max_nanos : now->limit,
                                            .mode = PROTO_MODE_hard_block};
    const bool counts = to.nanos > now->budget_spent && (raises || to.since_us >= s->site->now_us);
    if (rv == CTL_OK && (differs || raises))
        rv = put_budget(s, budget, to,
                        tree_print(doc_of(s), "$%s %s with $%s spent",
                                   tree_dollars(doc_of(s), budget.limit),
                                   proto_window_name(budget.window),
                                   tree_dollars(doc_of(s), counts ? to.nanos : now->budget_spent)));
    if (rv == CTL_OK && soft &&
        (!now->soft || now->soft_limit != l->soft_nanos || differs || raises))
        rv = put_budget(
            s,
            (struct proto_budget_put){.budget = now->soft,
                                      .window = window,
                                      .limit = l->soft_nanos,
                                      .mode = PROTO_MODE_alert_only},
            to, tree_print(doc_of(s), "alert at $%s", tree_dollars(doc_of(s), l->soft_nanos)));
    if (!hard && now->budget)
        plan_tell(s->site->plan, s->about, PLAN_note, "it keeps a budget that the dump lacks");
    return rv;
}

/* An organisation has no note. So that of a budget template keeps the spend that was imported. */
int site_put_budget(struct site *b, uint8_t scope, int64_t nanos, const char *duration,
                    const struct dump_row *spent)
{
    const bool org = scope == PROTO_SCOPE_org;
    struct subject s = {
        b,
        {"budget", org ? "all calls" : "each customer"},
        SUBJECT_ALL_CALLS,
        .whom = {scope, 0, proto_str_of(org ? "" : "*")},
        .limits = {nanos, .duration = duration, .reset_us = spent ? spent->limits.reset_us : 0},
        .spend_nanos = spent ? spent->spend_nanos : 0,
        .note = yyjson_mut_obj(b->plan->doc),
        .now.kind = PROTO_NOTE_budget};
    int rv = spent ? subject_find(&s, s.id) : CTL_OK;
    const struct proto_str note = s.now.text;
    s.now = org ? b->all_calls : b->each_customer;
    s.now.kind = PROTO_NOTE_budget;
    s.now.text = note;
    s.found = s.now.budget != 0;
    rv = rv == CTL_OK ? put_budgets(&s) : rv;
    rv = rv == CTL_OK && spent ? subject_put_note(&s) : rv;
    return rv == CTL_OK ? subject_finish(&s, rv) : rv;
}

/* LiteLLM counts these in its cache, so no dump has their spend. */
int subject_put_further_budget(struct subject *s, struct proto_budget_put budget,
                               struct dump_model_budget wanted, const char *what)
{
    budget.window = window_of(s, wanted.duration);
    budget.limit = wanted.nanos;
    budget.mode = PROTO_MODE_hard_block;
    yyjson_mut_val *now = yyjson_mut_obj_get(
        s->site->model_budgets,
        budget_key(s->site, subject_whom(s), budget.models.e, budget.models.n, budget.window));
    budget.budget = (uint32_t)yyjson_mut_get_sint(yyjson_mut_arr_get(now, 0));
    s->found |= now && s->whom.selector.p;
    if (now && yyjson_mut_get_sint(yyjson_mut_arr_get(now, 1)) == budget.limit &&
        yyjson_mut_get_sint(yyjson_mut_arr_get(now, 2)) == budget.window)
        return CTL_OK;
    return put_budget(
        s, budget, (struct admin_litellm_spend){0},
        tree_print(doc_of(s), "$%s %s for %s%s", tree_dollars(doc_of(s), budget.limit),
                   proto_window_name(budget.window), what, now ? "" : " (its count begins at 0)"));
}

static int put_model_budget(struct subject *s, const char *model, struct dump_model_budget wanted)
{
    struct proto_budget_put budget = {.models = {.n = 1, .e = {{proto_str_of(model)}}}};
    const char *group = tree_text(s->site->aliases, model);
    if (group) /* the ledger is not told the name of an alias */
        budget.models.e[budget.models.n++].model = proto_str_of(group);
    return subject_put_further_budget(s, budget, wanted, model);
}

/* Several durations can get the same window here. The lowest amount keeps all of them. */
static bool find_lowest(yyjson_mut_val *entries, uint8_t window, struct dump_model_budget *lowest)
{
    struct dump_model_budget one;
    bool found = false, exact;
    JSON_EACH (entry, entries) {
        if (!dump_model_budget(entry, &one) || one.nanos == DUMP_NONE ||
            window_for(one.duration, &exact) != window)
            continue;
        if (!found || one.nanos < lowest->nanos)
            *lowest = one;
        found = true;
    }
    return found;
}

static int put_further_budgets(struct subject *s)
{
    const struct proto_budget_put on_all = {.models = {.n = 1, .e = {{proto_str_of(EVERY_MODEL)}}}};
    struct dump_model_budget wanted = {0};
    unsigned n = 0;
    int rv = CTL_OK;
    for (uint8_t window = 1; rv == CTL_OK && window <= PROTO_WINDOW_LAST; window++) {
        if (!find_lowest(s->limits.windows, window, &wanted))
            continue;
        rv = subject_put_further_budget(s, on_all, wanted, "all models");
        n++;
    }
    JSON_KEYS (model, s->limits.by_model) {
        if (!dump_model_budget(JSON_VALUE(model), &wanted) || wanted.nanos <= 0)
            continue;
        if (rv == CTL_OK && n++ < SUBJECT_MODEL_BUDGETS)
            rv = put_model_budget(s, yyjson_mut_get_str(model), wanted);
    }
    return rv;
}

/* ---- the limit ---- */

/* 0 refuses all calls in LiteLLM, and none here. */
static uint32_t limit_of(struct subject *s, int64_t wanted, uint32_t now, const char *name)
{
    if (wanted == 0)
        plan_tell(s->site->plan, s->about, PLAN_note, "%s 0 becomes 1, the lowest limit", name);
    return wanted == DUMP_NONE ? now : wanted == 0 ? 1 : (uint32_t)wanted;
}

static int put_limit(struct subject *s)
{
    const struct proto_note_row *now = &s->now;
    struct proto_limit_put limit = {
        .rpm = limit_of(s, s->limits.rpm, now->rpm, "rpm_limit"),
        .tpm = limit_of(s, s->limits.tpm, now->tpm, "tpm_limit"),
        .parallel = limit_of(s, s->limits.parallel, now->parallel, "max_parallel_requests")};
    if (!admin_litellm_limit(now, &limit))
        return CTL_OK;
    const char *change = "limit";
    if (limit.rpm > 0)
        change = tree_print(doc_of(s), "%s rpm=%u", change, limit.rpm);
    if (limit.tpm > 0)
        change = tree_print(doc_of(s), "%s tpm=%u", change, limit.tpm);
    if (limit.parallel > 0)
        change = tree_print(doc_of(s), "%s parallel=%u", change, limit.parallel);
    return subject_send(
        s, &(struct proto_command){.head.kind = PROTO_CMD_limit_put, .body.limit_put = limit},
        change, NULL);
}

int subject_restrict(struct subject *s)
{
    int rv = put_budgets(s);
    if (rv == CTL_OK)
        rv = put_further_budgets(s);
    if (rv == CTL_OK)
        rv = put_limit(s);
    if (rv == CTL_OK)
        rv = subject_put_model_rates(s);
    return rv;
}

int subject_finish(struct subject *s, int rv)
{
    struct plan *p = s->site->plan;
    if (rv == CTL_REFUSED) {
        plan_tell(p, s->about, PLAN_refuse, "%s", p->c->error);
        p->c->code[0] = p->c->error[0] = '\0';
        p->c->detail.n = 0;
    } else if (rv == CTL_OK) {
        plan_tell(p, s->about,
                  !s->found    ? PLAN_add
                  : s->changes ? PLAN_update
                               : PLAN_same,
                  "%s", tree_join(p->doc, s->changes, ", "));
    }
    return rv == CTL_REFUSED ? CTL_OK : rv;
}
