/* SPDX-License-Identifier: Apache-2.0
 * Makes a budget count what it describes, after `budget put` has made or redefined it. In a dry run,
 * it only tells what would be counted.
 *
 * The counters are set by further commands, when the budget stands. So a slow usage store does not
 * delay the limit, a retry sends the same first command, and a failure leaves the old count.
 *
 * A recount removes only what the usage store explains (proto/message/recount.h). For that, it first
 * reads the sums of the former description. If the window has become shorter, it also reads the
 * subject's whole spending in that window, which no counter can exceed.
 *
 * A call can end between the reading of the sums and the command, which would then drop its charge.
 * So the sums are read again, and sent again, until they have not changed. Only the first command
 * can lower a counter. If calls end all the time, a last command adds all that the sums have grown by.
 * That may count a few calls twice, but drops none.
 *
 * The readings are not one snapshot. If a call ends between the reading of the former description's
 * sums and that of the new ones, a recount keeps its charge as unexplained, and also lists it. The
 * opposite order could drop the charge, and a count that is too low would break the ceiling.
 */
#include "proto/admin/advice/state.h"

#include "proto/admin/preview/budget.h"
#include "proto/base/clock.h"
#include "proto/message/recount.h"
#include "proto/text/printed.h"

#include <stdlib.h>
#include <sys/param.h>

enum stage { BEGINS, ORG, SIBLINGS, EXPLAINED, WHOLE, SUMS, COMMANDS };
enum {
    BUSY_TRIES = 3,
    PASSES_MAX = 5, /* After so many readings of the sums, the next one ends the count. */
    COUNTED_BYTES_MAX = PROTO_NAME_MAX + 64, /* of one encoded amount, with its bounds */
    QUARTER_HOUR_US = 900 * 1000 * 1000,
};

static bool is_dry(const struct admin_advice *a)
{
    return a->task->dry_run;
}

/* Returns whether the budget's counters are new. */
static bool begins_anew(const struct admin_advice *a)
{
    return a->former.budget == 0 || !admin_budgets_share_subject(&a->former, &a->budget);
}

static bool names_models(const struct proto_budget_row *b)
{
    return !admin_budget_covers_models(b, &(struct proto_budget_row){0});
}

/* Returns whether the ledger can count calls that the store's sums for the budget lack. */
static bool has_unlisted_calls(const struct proto_budget_row *b)
{
    return b->scope == PROTO_SCOPE_model || names_models(b) ||
           (proto_scope_is_numbered(b->scope) && b->team != 0);
}

/* ---- whether to count, and since when ---- */

static int64_t start_of(const struct proto_org_row *org, unsigned window, int64_t time_us)
{
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str zone = proto_zone_of(org->offsets, org->utc_offset, room);
    return proto_zone_window(zone, window, org->billing_day, time_us).start_us;
}

/* Returns whether the counters are those of a longer window that the budget had before. If a change of
 * the calendar has left their start behind, no longer window begins at that time. */
static bool has_longer_start(const struct proto_org_row *org, const struct proto_budget_row *b)
{
    static const uint8_t longest_first[] = {PROTO_WINDOW_absolute, PROTO_WINDOW_monthly,
                                            PROTO_WINDOW_weekly, PROTO_WINDOW_daily};
    /* A recount has moved counts_since_us to a window's start, which is a quarter hour in any zone. */
    if (b->counts_since_us > b->window_start_us && b->counts_since_us % QUARTER_HOUR_US == 0)
        return false;
    for (size_t i = 0; i < sizeof longest_first && longest_first[i] != b->window; i++)
        if (start_of(org, longest_first[i], b->window_start_us) == b->window_start_us)
            return true;
    return false;
}

/* A row's window_start_us names its counters. After a change of window, billing day or time zone, that
 * is not the start of the window. The end is always true. */
static bool see_org(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_org_row *org = &row->orgs;
    const struct proto_budget_row *former = &a->former;
    struct advice_spent *s = &a->spent;
    char room[PROTO_ZONE_ENTRY];
    if (!proto_zone_valid(proto_zone_of(org->offsets, org->utc_offset, room))) {
        a->task->code = PROTO_MALFORMED;
        return false;
    }
    struct advice_count *count = &a->count;
    count->since_us =
        start_of(org, a->budget.window, is_dry(a) ? base_wall_us() : a->budget.reset_us - 1);
    count->can_lower = org->recounts;
    if (begins_anew(a))
        return false;
    const int64_t former_start_us = start_of(org, former->window, former->reset_us - 1);
    const int64_t began_us = former->counts_since_us - former->counts_since_us % QUARTER_HOUR_US;
    count->explained_since_us = MAX(former_start_us, began_us);
    s->stale_since_us = MIN(former->window_start_us, former_start_us);
    count->drops_older = s->stale_since_us < count->since_us &&
                         (former->window != a->budget.window || has_longer_start(org, former));
    count->is_stale = count->drops_older || !admin_budget_covers_models(&a->budget, former);
    s->has_many = count->is_stale && count->can_lower;
    return false;
}

/* Of two budgets that are made at once, the first one counts. */
static bool is_second(const struct admin_advice *a, const struct proto_budget_row *other)
{
    const struct proto_budget_row *b = &a->budget;
    const bool is_older = a->former.budget != 0 || b->budget == 0 || other->budget < b->budget;
    return is_older && admin_budgets_share_subject(b, other) && b->window == other->window &&
           admin_budgets_share_models(b, other);
}

static bool see_sibling(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_budget_row *b = &a->budget, *other = &row->budgets;
    if (other->deleted || other->budget == b->budget)
        return true;
    if (admin_budget_refines(b, other) && !other->replaceable && other->window == b->window)
        a->count.follows_default = true;
    if (admin_budget_replaces(other, b))
        return advice_spent_exempt(a, other);
    if (a->count.wish != ADMIN_COUNT_IF_USUAL || !begins_anew(a))
        return true;
    if (is_second(a, other))
        a->count.exception = "it is a second budget for these calls";
    else if (other->replaceable && !admin_budget_is_for_each(b) && admin_budget_replaces(b, other))
        a->count.exception = "it replaces a default";
    return true;
}

/* ---- the commands ---- */

static bool may_lower(const struct admin_advice *a)
{
    return a->count.is_stale && a->count.can_lower;
}

/* Returns how much more than its sum the spender has spent in the window. */
static int64_t unlisted_of(const struct admin_advice *a, const struct advice_spender *spender)
{
    const bool of_org = a->budget.scope == PROTO_SCOPE_model;
    const int64_t whole = advice_sum_of(&a->count.whole, of_org ? proto_str_of("") : spender->name);
    return MAX(whole - MAX(spender->spent, 0), 0);
}

static struct proto_recount bounds_of(const struct admin_advice *a,
                                      const struct advice_spender *spender)
{
    return (struct proto_recount){.explained = advice_sum_of(&a->count.explained, spender->name),
                                  .room =
                                      a->count.drops_older ? unlisted_of(a, spender) : INT64_MAX};
}

/* Returns as many of the remaining amounts as a command takes. */
static struct proto_str next_amounts(struct admin_advice *a)
{
    const struct advice_spent *s = &a->spent;
    char *bytes = malloc(PROTO_COUNTED_MAX);
    struct proto_writer w = proto_writer_over(bytes, bytes ? PROTO_COUNTED_MAX : 0);
    for (; a->count.n_sent < s->n && w.n + COUNTED_BYTES_MAX <= w.cap; a->count.n_sent++) {
        const struct advice_spender *spender = &s->spenders[a->count.n_sent];
        struct proto_counted counted = {.name = spender->name, .amount = MAX(spender->spent, 0)};
        if (a->count.adds)
            counted.amount -= MIN(advice_sum_of(&a->count.earlier, spender->name), counted.amount);
        if (s->lowers)
            counted.written_off = MAX(spender->written_off, 0);
        if (!s->lowers && counted.amount == 0)
            continue;
        proto_counted_put(&w, &counted);
        if (s->lowers || a->count.adds) {
            const struct proto_recount bounds = bounds_of(a, spender);
            proto_recount_put(&w, &bounds);
        }
    }
    const struct proto_str amounts = admin_copy(a->doc, (struct proto_str){bytes, (uint32_t)w.n});
    free(bytes);
    if (amounts.n < w.n || bytes == NULL)
        a->code = ADMIN_NO_ANSWER;
    return amounts;
}

/* Returns false if it has prepared a command. */
static bool send_next(struct admin_advice *a)
{
    const struct proto_str amounts = next_amounts(a);
    if (amounts.n == 0)
        return true;
    *a->task->command = (struct proto_command){
        .head = a->command.head,
        .body.budget_put = {.budget = a->number,
                            .override = true, /* The command changes no limit. */
                            .given = 1U << offsetof(struct proto_budget_put_nth, budget),
                            .counted = amounts,
                            .counted_since_us = a->count.since_us,
                            .recount = a->spent.lowers || a->count.adds}};
    if (a->count.adds) /* ledger/core/budget/budget_count.h */
        a->task->command->body.budget_put.counted_since_us++;
    a->on_row = NULL;
    return false;
}

/* ---- telling ---- */

static struct admin_remedy count_it(struct admin_advice *a, const char *label)
{
    const uint32_t number = is_dry(a) ? a->budget.budget : a->number;
    if (number == 0)
        return (struct admin_remedy){0};
    yyjson_mut_val *body = admin_record(a->doc, "budget", number, proto_str_of(""));
    yyjson_mut_obj_add_true(a->doc, body, "count_spent");
    return (struct admin_remedy){label, "budget/put", body};
}

static bool tell_failure(struct admin_advice *a, const char *cause)
{
    const struct admin_notice notice = {.kind = ADMIN_NOT_COUNTED,
                                        .remedy = count_it(a, "Count it later")};
    yyjson_mut_obj_add_bool(a->doc, a->out, "counted", false);
    if (begins_anew(a))
        advice_tell(a, a->out, &notice, "what was spent before is not counted: %s", cause);
    else
        advice_tell(a, a->out, &notice, "the budget keeps its earlier count: %s", cause);
    return true;
}

/* A member's or key's budget takes over the count of a default, which is known only after the command. */
static bool tell_ignored(struct admin_advice *a)
{
    const struct advice_spent *s = &a->spent;
    const bool takes_over = a->budget.scope == PROTO_SCOPE_member || a->count.follows_default;
    int64_t ignored = advice_spent_total(s) + s->left_out;
    if (takes_over && (is_dry(a) || a->budget.team != 0))
        return true;
    if (takes_over)
        ignored -= a->budget.spent;
    if (ignored <= 0)
        return true;
    const struct admin_notice effect = {.kind = PREVIEW_COUNT,
                                        .before = admin_dollars(a->doc, ignored),
                                        .after = admin_dollars(a->doc, 0),
                                        .remedy = count_it(a, "Count it")};
    admin_put_money(a->doc, a->out, "spent_before", ignored);
    advice_effect(
        a, &effect, "%s$%s was spent in this window before, and the budget ignores it, because %s.",
        s->lacks_calls ? "At least " : "", proto_dollars(ignored).text, a->count.exception);
    return true;
}

/* Returns what the spender's counter has after the count. */
static int64_t count_of(const struct admin_advice *a, const struct advice_spender *spender)
{
    const int64_t listed = MAX(spender->spent, 0);
    if (begins_anew(a))
        return listed;
    if (!a->count.has_lowered)
        return MAX(listed, a->former.spent);
    const struct proto_recount bounds = bounds_of(a, spender);
    return listed + proto_recount_kept(&bounds, a->former.spent);
}

static void tell_one_count(struct admin_advice *a)
{
    const int64_t before = begins_anew(a) ? 0 : a->former.spent;
    const int64_t after = count_of(a, a->spent.spenders);
    if (before == 0 && after == 0)
        return;
    const struct admin_notice effect = {.kind = PREVIEW_COUNT,
                                        .before = admin_dollars(a->doc, before),
                                        .after = admin_dollars(a->doc, after)};
    advice_quiet_effect(a, &effect, "The budget counts $%s as spent in this window.",
                        proto_dollars(after).text);
    if (after > 0 && after >= admin_budget_total(&a->budget, a->budget.raised)) {
        const struct admin_notice used_up = {.kind = PREVIEW_ALLOWANCE,
                                             .after = admin_dollars(a->doc, 0),
                                             .asks = admin_budget_refuses(&a->budget)};
        advice_effect(a, &used_up, "%s", preview_used_up_text(&a->budget));
    }
}

/* The effect's subject and amount are those of the highest spender. */
static void tell_counts(struct admin_advice *a)
{
    const struct advice_spent *s = &a->spent;
    const struct advice_spender *top = NULL;
    const char *scope = proto_scope_name(a->budget.scope);
    unsigned over = 0;
    for (const struct advice_spender *one = s->spenders; one < s->spenders + s->n; one++) {
        if (one->spent <= 0 || advice_spent_is_exempt(a, one->name))
            continue;
        if (top == NULL)
            top = one;
        if (one->spent >= admin_budget_usual_limit(&a->budget))
            over++;
    }
    if (top == NULL)
        return;
    struct admin_notice effect = {.kind = PREVIEW_COUNT,
                                  .subject = yyjson_mut_obj(a->doc),
                                  .after = admin_dollars(a->doc, top->spent)};
    if (proto_scope_is_numbered(a->budget.scope))
        yyjson_mut_obj_add_uint(a->doc, effect.subject, scope, strtoul(top->name.p, NULL, 10));
    else
        admin_put_text(a->doc, effect.subject, "name", top->name);
    advice_quiet_effect(a, &effect,
                        "The budget counts what each %s has spent in this window, at most $%s.",
                        scope, proto_dollars(top->spent).text);
    if (over == 0)
        return;
    const bool refuses = admin_budget_refuses(&a->budget);
    effect = (struct admin_notice){
        .kind = PREVIEW_ALLOWANCE, .after = admin_dollars(a->doc, 0), .asks = refuses};
    advice_effect(a, &effect, "%u %s%s already spent this limit%s.", over, scope,
                  over == 1 ? " has" : "s have",
                  refuses ? ", so their calls are refused at once" : "");
}

static void tell_doubts(struct admin_advice *a)
{
    const struct advice_spent *s = &a->spent;
    const struct proto_budget_row *b = &a->budget;
    const struct admin_notice doubt = {.kind = ADMIN_DOUBTFUL_COUNT};
    if (s->lacks_calls)
        advice_tell(
            a, a->out,
            &(struct admin_notice){.kind = ADMIN_DOUBTFUL_COUNT,
                                   .for_command = " ('holdfastctl gaps')"},
            "the count may be too low: the usage store lacks calls of this window, or their "
            "names");
    else if (s->lacks_credits)
        advice_tell(a, a->out, &doubt,
                    "the count may be too low by what adjustments have credited: the usage store "
                    "could not list all single calls of this window");
    if (a->count.has_lowered && s->lacks_stale_names)
        advice_tell(a, a->out, &doubt,
                    "only the %d names that spent most are counted again; the others keep their "
                    "count until the window ends",
                    ADMIN_RECOUNTED_MAX);
    else if (s->left_out > 0 && !a->count.has_lowered)
        advice_tell(a, a->out, &doubt,
                    "only the %d names that spent most are counted; the others spent $%s together",
                    ADMIN_COUNTED_MAX, proto_dollars(s->left_out).text);
    const bool is_for_one_model = b->scope == PROTO_SCOPE_model && !admin_budget_is_for_each(b);
    if (a->count.wish == ADMIN_COUNT_YES && (is_for_one_model || names_models(b)))
        advice_say(a, a->out,
                   "only calls that the usage report lists under this name are counted, not those "
                   "that had it as an alias or as their upstream_model");
}

/* Returns whether the counters of a `*` budget may still have the spending of models that it had
 * before an edit whose count has failed. */
static bool may_have_former_models(const struct admin_advice *a)
{
    return !begins_anew(a) && admin_budget_is_for_each(&a->budget) && names_models(&a->budget) &&
           !admin_budget_is_redefined(&a->former, &a->budget);
}

/* Returns whether a counter has, or may have, more than the store lists for it. */
static bool stays_higher(const struct admin_advice *a)
{
    const struct advice_spent *s = &a->spent;
    if (!admin_budget_is_for_each(&a->budget))
        return count_of(a, s->spenders) > advice_spent_total(s);
    if (a->count.is_stale && !a->count.has_lowered)
        return true;
    if (!may_have_former_models(a))
        return false;
    int64_t whole = 0;
    for (uint32_t i = 0; i < a->count.whole.n; i++)
        whole += MAX(a->count.whole.spenders[i].spent, 0);
    return whole > advice_spent_total(s);
}

static const char *why_higher(const struct admin_advice *a)
{
    if (a->count.is_stale && !a->count.can_lower)
        return "a count can be lowered only after the cluster's upgrade";
    if (a->spent.lacks_calls)
        return "the usage store lacks calls of this window";
    return "the usage store cannot show that the rest does not belong to it";
}

static bool tell_counted(struct admin_advice *a)
{
    const int64_t total = advice_spent_total(&a->spent);
    if (total > 0 || is_dry(a) || !begins_anew(a) || a->count.wish == ADMIN_COUNT_YES) {
        admin_put_money(a->doc, a->out, "spent_before", total);
        yyjson_mut_obj_add_bool(a->doc, a->out, "counted", !stays_higher(a));
    }
    if (stays_higher(a))
        advice_tell(a, a->out, &(struct admin_notice){.kind = ADMIN_KEPT_COUNT},
                    "the budget keeps %s higher count until the window ends: %s",
                    admin_budget_is_for_each(&a->budget) ? "any" : "its", why_higher(a));
    if (admin_budget_is_for_each(&a->budget))
        tell_counts(a);
    else
        tell_one_count(a);
    tell_doubts(a);
    return true;
}

/* ---- the part ---- */

/* A retry finds the budget already changed, so only the ledger and the command can tell of a new
 * description. A needless count would undo a start from zero. */
static bool may_be_redefined(const struct admin_advice *a)
{
    const uint32_t given = a->command.body.budget_put.given;
    if (!a->count.is_retry)
        return admin_budget_is_redefined(&a->former, &a->budget);
    if (a->count.same_calls)
        return false;
    return proto_is_given(given, offsetof(struct proto_budget_put_nth, window)) ||
           proto_is_given(given, offsetof(struct proto_budget_put_nth, models)) ||
           proto_is_given(given, offsetof(struct proto_budget_put_nth, scope));
}

static bool read_sums(struct admin_advice *a)
{
    advice_spent_set_aside(&a->spent, &a->count.earlier);
    a->spent.of = a->budget;
    a->spent.since_us = a->count.since_us;
    a->spent.lowers = may_lower(a) && a->count.passes == 0;
    a->stage = SUMS;
    return advice_count(a);
}

/* Reads the subject's spending on all models, and a member's or key's in all teams. */
static bool read_whole(struct admin_advice *a)
{
    const bool bounds = may_lower(a) && a->count.drops_older && has_unlisted_calls(&a->budget);
    if (!bounds && !may_have_former_models(a))
        return read_sums(a);
    struct proto_budget_row *whole = &a->spent.of;
    *whole = a->budget;
    whole->models.n = 0;
    if (proto_scope_is_numbered(whole->scope))
        whole->team = 0;
    if (whole->scope == PROTO_SCOPE_model)
        *whole = (struct proto_budget_row){.scope = PROTO_SCOPE_org, .team = a->budget.team};
    a->spent.since_us = a->count.since_us;
    a->stage = WHOLE;
    return advice_count(a);
}

static bool read_explained(struct admin_advice *a)
{
    const bool keeps_nothing = a->count.drops_older && !has_unlisted_calls(&a->budget);
    if (!may_lower(a) || keeps_nothing)
        return read_whole(a);
    a->spent.of = a->former;
    a->spent.since_us = a->count.explained_since_us;
    a->stage = EXPLAINED;
    return advice_count(a);
}

static bool begin(struct admin_advice *a)
{
    const struct proto_budget_row *b = &a->budget;
    struct advice_count *count = &a->count;
    if (a->command.head.kind != PROTO_CMD_budget_put || count->wish == ADMIN_COUNT_NO ||
        a->command.body.budget_put.invited)
        return true;
    if (b->scope == 0)
        return tell_failure(a, "the budget could not be read");
    if (b->selector.n > 0 && advice_counter_dimension(b->scope) == 0)
        return tell_failure(a, "the usage store does not have this scope");
    if (count->wish == ADMIN_COUNT_IF_USUAL) {
        if (b->key_revoked || (!begins_anew(a) && !may_be_redefined(a)))
            return true;
        if (begins_anew(a) && b->window == PROTO_WINDOW_absolute)
            count->exception = "it never resets";
    }
    if (a->usage_code == PROTO_USAGE_BUSY)
        a->usage_code = PROTO_OK;
    a->patience = BUSY_TRIES - 1;
    a->stage = ORG;
    return advice_ask(a, &(struct proto_query){.head.kind = PROTO_QUERY_orgs}, see_org);
}

static bool after_sums(struct admin_advice *a)
{
    struct advice_count *count = &a->count;
    if (count->exception != NULL)
        return a->code != PROTO_OK || tell_ignored(a);
    if (a->code != PROTO_OK)
        return tell_failure(a, advice_cause(a->code));
    const int64_t total = advice_spent_total(&a->spent) + a->spent.left_out;
    if (count->passes > 0 && total == count->total)
        return tell_counted(a);
    if (count->passes == PASSES_MAX) {
        count->adds = count->can_lower;
        advice_tell(a, a->out,
                    &(struct admin_notice){.kind = ADMIN_DOUBTFUL_COUNT,
                                           .after = admin_dollars(a->doc, total - count->total)},
                    "calls were ending during the count, so it may be too %s",
                    count->adds ? "high by a few of them" : "low by a few of them");
    }
    if (a->spent.lacks_calls)
        a->spent.lowers = false;
    count->has_lowered |= a->spent.lowers;
    count->total = total;
    count->n_sent = 0;
    if (is_dry(a))
        return tell_counted(a);
    a->stage = COMMANDS;
    return advice_count(a);
}

static bool after_command(struct admin_advice *a)
{
    const bool has_sent = a->count.n_sent > 0 && a->on_row == NULL;
    if (a->code == PROTO_OK && !send_next(a))
        return false;
    if (a->code != PROTO_OK)
        return tell_failure(a, advice_cause(a->code));
    a->spent.lowers = false;
    if (!has_sent || a->count.passes++ == PASSES_MAX)
        return tell_counted(a);
    return read_sums(a);
}

/* The last pass has counted all but the calls that ended meanwhile. */
static bool after_failed_check(struct admin_advice *a)
{
    admin_put_money(a->doc, a->out, "spent_before", a->count.total);
    yyjson_mut_obj_add_bool(a->doc, a->out, "counted", true);
    advice_tell(a, a->out, &(struct admin_notice){.kind = ADMIN_DOUBTFUL_COUNT},
                "the count may be too low by calls that have ended just now: %s",
                advice_cause(a->code));
    return true;
}

static bool after_reading(struct admin_advice *a)
{
    if (a->code != PROTO_OK && a->count.passes > 0)
        return after_failed_check(a);
    if (a->stage == SUMS || a->code != PROTO_OK)
        return after_sums(a);
    if (a->stage == WHOLE) {
        advice_spent_set_aside(&a->spent, &a->count.whole);
        return read_sums(a);
    }
    advice_spent_set_aside(&a->spent, &a->count.explained);
    /* What these sums lack is not explained, and stays. */
    a->spent.lacks_calls = a->spent.lacks_stale_names = false;
    return read_whole(a);
}

bool advice_count(struct admin_advice *a)
{
    if (a->stage == BEGINS)
        return begin(a);
    if (a->stage == COMMANDS)
        return after_command(a);
    if (a->stage != ORG && a->stage != SIBLINGS)
        return advice_spent_read(a) && after_reading(a);
    if (a->code != PROTO_OK)
        return tell_failure(a, advice_cause(a->code));
    const bool may_be_exception = a->count.wish == ADMIN_COUNT_IF_USUAL && begins_anew(a);
    if (a->stage == ORG && (may_be_exception || admin_budget_is_for_each(&a->budget))) {
        a->stage = SIBLINGS;
        return advice_ask_related(a, see_sibling);
    }
    return read_explained(a);
}

void advice_count_close(struct advice_count *count)
{
    free(count->explained.spenders);
    free(count->whole.spenders);
    free(count->earlier.spenders);
}

/* ---- raises below PROTO_LEVEL_TYPED_LIMIT ---- */

bool advice_end_raise(struct admin_advice *a)
{
    const struct proto_budget_row *former = &a->former;
    if (a->command.head.kind != PROTO_CMD_budget_put || former->raised == 0)
        return true;
    const int64_t left = admin_budget_raise_left(former, &a->budget);
    if (a->stage++ > 0) {
        if (a->code == PROTO_OK)
            a->budget.raised = left;
        else
            advice_say(a, a->out, "the raise could not be ended, and still applies: %s",
                       advice_cause(a->code));
        return true;
    }
    if (a->budget.raised != former->raised || left == former->raised)
        return true;
    *a->task->command = (struct proto_command){
        .head = a->command.head,
        .body.budget_raise = {.budget = a->number,
                              .name = proto_str_of(""),
                              .amount = left,
                              .reason = proto_str_of("the budget was edited")}};
    a->task->command->head.kind = PROTO_CMD_budget_raise;
    a->on_row = NULL;
    return false;
}
