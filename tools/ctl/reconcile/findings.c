/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/findings.h"

#include "proto/base/shell.h"
#include "proto/base/terminal.h"
#include "tools/ctl/price/price.h"
#include "tools/ctl/terminal/screen.h"

#include <stdlib.h>
#include <sys/param.h>

enum { SHOWN_PARTS = 1000 }; /* A finding below this part of the bill is noise. */
enum { FACTOR_LEAST_PPM = PROTO_FACTOR_ONE / 100, FACTOR_MOST_PPM = 10 * PROTO_FACTOR_ONE };
enum { TEXT_MAX = 1024, NAMES_SHOWN = 5 };

/* A finding's `command` has the words after "holdfastctl", or is empty. */
struct wording {
    struct proto_text text, command;
};

/* People get cents, unless these would show 0. */
static struct proto_printed dollars(int64_t nanos)
{
    const int64_t size = llabs(nanos);
    if (size < PROTO_CENT)
        return proto_dollars(size);
    return proto_dollars((size + PROTO_CENT / 2) / PROTO_CENT * PROTO_CENT);
}

static const char *more_or_less(const struct judge_finding *f)
{
    return f->amount < 0 ? "less" : "more";
}

static void put_items(struct proto_text *text, const struct tally *t)
{
    unsigned n = 0;
    TALLY_EACH (tally_amount, item, t->items) {
        if (n < NAMES_SHOWN)
            proto_text_printf(text, "%s'%s' %s$%s", n > 0 ? ", " : "", item->name,
                              item->cost < 0 ? "-" : "", dollars(item->cost).text);
        n++;
    }
    if (n > NAMES_SHOWN)
        proto_text_printf(text, ", and %u more", n - NAMES_SHOWN);
}

/* ---- prices ---- */

static const struct {
    enum proto_unit unit;
    const char *option, *name;
} units[] = {{PROTO_UNIT_input, "input", "input"},
             {PROTO_UNIT_cache_read, "cache-read", "cached input"},
             {PROTO_UNIT_cache_write, "cache-write", "cache writes"},
             {PROTO_UNIT_cache_write_1h, "cache-write-1h", "cache writes for an hour"},
             {PROTO_UNIT_output, "output", "output"}};

static bool bills_unit(struct correction_days days, const char *model, enum proto_unit unit)
{
    for (const struct tally *t = days.begin; t < days.end; t++)
        TALLY_EACH (tally_model, m, t->groups)
            if (strcmp(m->name, model) == 0 && m->tokens[unit] > 0)
                return true;
    return false;
}

/* The text has the prices with the factor, as they are billed and charged. */
static const char *with_factor(const struct findings *r, int64_t price,
                               char text[ADMIN_PRICE_TEXT_MAX])
{
    if (r->settings->factor_ppm != 0)
        price =
            (int64_t)MIN((__int128)price * r->settings->factor_ppm / PROTO_FACTOR_ONE, INT64_MAX);
    return admin_price_print(price, text);
}

static void describe_wrong_price(const struct findings *r, struct wording *w,
                                 const struct judge_finding *f)
{
    const struct correction_days days = judge_days_of(r->v, f, 0);
    char billed[ADMIN_PRICE_TEXT_MAX], ours[ADMIN_PRICE_TEXT_MAX];
    struct prices_edit e;
    proto_text_printf(&w->text, "The tokens of %s agree, but are billed $%s %s than was charged.",
                      f->subject, dollars(f->amount).text, more_or_less(f));
    if (!correction_prices(r->settings, days, judge_days_of(r->v, f, r->settings->steady),
                           f->subject, &e)) {
        proto_text_put(&w->text, " The bill does not show which price differs. Unless it has been "
                                 "corrected since, compare the model's prices with the provider's, "
                                 "and check the route's price_factor.");
        return;
    }
    const struct proto_price *row = prices_find(&r->settings->catalogue, e.model);
    proto_text_printf(&w->command, "price set %s", base_shell_word(ctl_copy(r->c, e.model)).text);
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        const int64_t price = e.price[units[i].unit];
        const int64_t old = prices_at(row, PROTO_CLASS_standard, units[i].unit, 0);
        if (price < 0)
            continue;
        proto_text_printf(&w->command, " --%s %s", units[i].option, admin_price_print(price, ours));
        if (price != old && bills_unit(days, f->subject, units[i].unit))
            proto_text_printf(&w->text, " A million tokens of %s cost $%s, and our price is $%s.",
                              units[i].name, with_factor(r, price, billed),
                              with_factor(r, old, ours));
    }
}

/* The ratio corrects the factor that the calls had. So only days with today's settings give one. */
static void word_factor(const struct findings *r, struct wording *w, const struct judge_finding *f)
{
    const struct correction_settings *s = r->settings;
    const double one = PROTO_FACTOR_ONE;
    const int64_t ppm = correction_factor(s, judge_days_of(r->v, f, s->steady),
                                          s->factor_ppm != 0 ? s->factor_ppm : PROTO_FACTOR_ONE);
    proto_text_printf(&w->text,
                      "All prices differ by one factor: the bill has $%s %s than was charged.",
                      dollars(f->amount).text, more_or_less(f));
    if (ppm < FACTOR_LEAST_PPM || ppm > FACTOR_MOST_PPM) {
        proto_text_put(&w->text, " The latest days do not show that factor for sure.");
        if (s->steady > f->first)
            proto_text_printf(&w->text, " Settings have changed, so only days from %s on count.",
                              daily_date(s->steady).text);
    } else if (s->factor_ppm == 0) {
        proto_text_printf(&w->text,
                          " Multiply each price_factor of the provider and its routes by %g.",
                          (double)ppm / one);
    } else {
        proto_text_printf(&w->text,
                          " With price_factor = %g, today's catalogue gives the bill. That factor "
                          "also applies to models that are not on the bill.",
                          (double)ppm / one);
        if (r->account->providers.n == 1)
            proto_text_printf(&w->command, "provider set %s --set price_factor=%g",
                              base_shell_word(r->account->providers.e[0].text).text,
                              (double)ppm / one);
    }
}

/* ---- the other causes ---- */

static void word_elsewhere(struct wording *w, const struct judge_finding *f, const struct tally *t)
{
    const struct tally_model *most = NULL;
    TALLY_EACH (tally_model, m, t->groups)
        if (!most || m->volume > most->volume)
            most = m;
    proto_text_printf(
        &w->text,
        "Holdfast's key is used elsewhere: it has tokens for $%s that neither calls "
        "nor estimates explain, most of them of %s. If a further provider of Holdfast "
        "has the key, connect again with --provider for each provider. Otherwise "
        "rotate the key, unless you know that use.",
        dollars(f->size).text, most ? most->name : "no model");
}

static void word_unexplained(const struct findings *r, struct wording *w,
                             const struct judge_finding *f, const struct tally *t)
{
    if (f->size == llabs(f->amount))
        proto_text_printf(&w->text, "The bill has $%s %s than the books explain.",
                          dollars(f->size).text, more_or_less(f));
    else
        proto_text_printf(&w->text, "The bill differs by $%s in all, in both directions.",
                          dollars(f->size).text);
    if (f->first < r->in->detailed)
        proto_text_put(&w->text, " The node no longer has the single calls, so only sums were "
                                 "compared.");
    TALLY_EACH (tally_model, m, t->models)
        if (m->has_free)
            proto_text_printf(&w->text, " Some tokens of %s were free.", m->name);
    if (t->items.end > 0) {
        proto_text_put(&w->text, " These items have no tokens or no key: ");
        put_items(&w->text, t);
        proto_text_put(&w->text, ".");
    }
}

/* Returns false if memory runs out. */
static bool word_from_tally(const struct findings *r, struct wording *w,
                            const struct judge_finding *f)
{
    const bool is_elsewhere = f->cause == DAILY_KEY_ELSEWHERE && f->last >= r->in->detailed;
    struct tally t;
    const bool ok =
        tally_open(&t, r->in, MAX(f->first, is_elsewhere ? r->in->detailed : 0), f->last);
    if (is_elsewhere)
        word_elsewhere(w, f, &t);
    else
        word_unexplained(r, w, f, &t);
    tally_close(&t);
    return ok;
}

/* Returns false if memory runs out. */
static bool word(const struct findings *r, struct wording *w, const struct judge_finding *f)
{
    const struct base_shell_word key = base_shell_word(f->subject);
    const bool is_of_a_key = f->cause == DAILY_OTHER_KEY || f->cause == DAILY_ROTATED;
    if (!is_of_a_key && f->last < r->in->detailed)
        return word_from_tally(r, w, f);
    switch (f->cause) {
    case DAILY_OTHER_KEY:
        proto_text_printf(
            &w->text,
            "The key %s has spent $%s around Holdfast. If a provider of Holdfast "
            "has it, connect again with --ours and with --provider for each provider. "
            "Otherwise revoke it, or say that you know its use. --expect " TALLY_OTHER_KEYS
            " says that of all other keys.",
            f->subject, dollars(f->size).text);
        proto_text_printf(&w->command, "reconcile --expect %s", f->id);
        break;
    case DAILY_ROTATED:
        proto_text_printf(&w->text,
                          "The unknown key %s has $%s, and Holdfast's keys lack about as much. Was "
                          "the key rotated? Then say that the new one is Holdfast's.",
                          f->subject, dollars(f->size).text);
        proto_text_printf(&w->command, "reconcile --connect %s --ours %s", r->account->name,
                          key.text);
        break;
    case DAILY_WRONG_PRICE:
        describe_wrong_price(r, w, f);
        break;
    case DAILY_PRICE_FACTOR:
        word_factor(r, w, f);
        break;
    default:
        return word_from_tally(r, w, f);
    }
    return true;
}

/* ---- the report ---- */

static bool write_finding(const struct findings *r, yyjson_mut_val *list,
                          const struct judge_finding *f)
{
    static const char *const statuses[] = {
        [JUDGE_SMALL] = "small", [JUDGE_OPEN] = "open", [JUDGE_ACCEPTED] = "accepted"};
    struct ctl *c = r->c;
    char text[TEXT_MAX], command[TEXT_MAX];
    struct wording w = {proto_text_over(text, sizeof text),
                        proto_text_over(command, sizeof command)};
    const bool ok = word(r, &w, f);
    yyjson_mut_val *row = out_row(c, list);
    out_text(c, row, "id", f->id);
    out_text(c, row, "status", statuses[f->status]);
    out_text(c, row, "cause", daily_cause_name(f->cause));
    out_text(c, row, "subject", f->subject);
    out_text(c, row, "first_day", daily_date(f->first).text);
    out_text(c, row, "last_day", daily_date(f->last).text);
    out_money(c, row, "difference", f->amount);
    out_text(c, row, "text", text);
    if (command[0] && f->status != JUDGE_ACCEPTED)
        out_text(c, row, "command", place_command(r->place, command).text);
    if (f->status == JUDGE_OPEN)
        out_text(c, row, "accept",
                 place_command(r->place, disk_format("reconcile --accept %s", f->id).text).text);
    return ok;
}

static void write_result(struct ctl *c, yyjson_mut_val *report, const struct judge_verdict *v,
                         const struct tally *t)
{
    static const char *const results[DAILY_BILL_STATES] = {
        [DAILY_BILL_AGREES] = "The books agree with the bill",
        [DAILY_BILL_TOLERATED] = "Only small or accepted differences remain",
        [DAILY_BILL_DIFFERS] = "The books differ from the bill"};
    char text[TEXT_MAX];
    struct proto_text result = proto_text_over(text, sizeof text);
    proto_text_printf(&result, "%s, from %s to %s. Holdfast has charged $%s, and is billed %s$%s.",
                      results[v->state], daily_date(v->first).text, daily_date(v->last).text,
                      dollars(t->charged).text, t->billed < 0 ? "-" : "", dollars(t->billed).text);
    if (t->items.end > 0) {
        proto_text_put(&result, " That includes ");
        put_items(&result, t);
        proto_text_put(&result, ".");
    }
    if (v->state == DAILY_BILL_AGREES &&
        llabs(t->charged - t->billed) > tally_scale(t->billed, JUDGE_PERCENT, 100))
        proto_text_put(&result, " Estimates and calls across midnight explain the rest.");
    if (t->others != 0)
        proto_text_printf(&result, " Other keys are billed $%s.", dollars(t->others).text);
    out_text(c, report, "result", text);
}

static void write_sums(struct ctl *c, yyjson_mut_val *report, const struct judge_verdict *v,
                       const struct tally *t)
{
    out_money(c, report, "charged", t->charged);
    out_money(c, report, "billed", t->billed);
    out_money(c, report, "other_keys", t->others);
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(c->doc, report, "items");
    TALLY_EACH (tally_amount, item, t->items) {
        yyjson_mut_val *row = out_row(c, list);
        out_text(c, row, "name", item->name);
        out_money(c, row, "billed", item->cost);
    }
    list = yyjson_mut_obj_add_arr(c->doc, report, "models");
    TALLY_EACH (tally_model, m, t->models) {
        if (m->charged == 0 && m->billed == 0)
            continue;
        yyjson_mut_val *row = out_row(c, list);
        out_text(c, row, "model", m->name);
        out_money(c, row, "charged", m->charged);
        out_money(c, row, "billed", m->billed);
    }
    list = yyjson_mut_obj_add_arr(c->doc, report, "days");
    for (int day = v->first; day <= v->last; day++) {
        yyjson_mut_val *row = out_row(c, list);
        out_text(c, row, "day", daily_date(day).text);
        out_money(c, row, "charged", v->days[day - v->first].charged);
        out_money(c, row, "billed", v->days[day - v->first].billed);
    }
}

int findings_write(const struct findings *r, yyjson_mut_val *report)
{
    const struct judge_verdict *v = r->v;
    struct ctl *c = r->c;
    struct tally t;
    bool ok = tally_open(&t, r->in, v->first, v->last);
    write_result(c, report, v, &t);
    write_sums(c, report, v, &t);
    const int64_t least_shown = t.billed / SHOWN_PARTS;
    tally_close(&t);
    /* Small findings are shown only where they keep the books from agreeing. */
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(c->doc, report, "findings");
    TALLY_EACH (judge_finding, f, v->findings)
        if (f->status != JUDGE_SMALL ||
            (v->state == DAILY_BILL_TOLERATED && f->size >= least_shown))
            ok = ok && write_finding(r, list, f);
    return ok ? CTL_OK : ctl_fail(c, CTL_USAGE, "memory", "no memory");
}

/* ---- for people ---- */

static const char *text_of(yyjson_mut_val *object, const char *name)
{
    return yyjson_mut_get_str(yyjson_mut_obj_get(object, name));
}

static void print_paragraph(const struct screen *s, const char *prefix, const char *text)
{
    if (base_is_for_person(fileno(s->out)))
        screen_wrap(s, prefix, text);
    else
        disk_print(s->out, "%s%s\n", prefix, text);
}

/* A command is never wrapped, so that it can be copied. */
static void print_finding(const struct screen *s, yyjson_mut_val *f)
{
    const char *first = text_of(f, "first_day"), *last = text_of(f, "last_day");
    const char *status = text_of(f, "status");
    disk_print(s->out, "\n%s (%s, %s), %s", text_of(f, "id"), text_of(f, "cause"), status, first);
    if (strcmp(first, last) != 0)
        disk_print(s->out, " to %s", last);
    disk_print(s->out, "\n");
    if (strcmp(status, "accepted") != 0)
        print_paragraph(s, "  ", text_of(f, "text"));
    if (text_of(f, "command"))
        disk_print(s->out, "    %s\n", text_of(f, "command"));
    if (text_of(f, "accept"))
        disk_print(s->out, "  To accept the days so far:\n    %s\n", text_of(f, "accept"));
}

static void print_model(FILE *out, yyjson_mut_val *m)
{
    const int64_t charged = yyjson_mut_get_sint(yyjson_mut_obj_get(m, "charged_nanos"));
    const int64_t billed = yyjson_mut_get_sint(yyjson_mut_obj_get(m, "billed_nanos"));
    const char *name = text_of(m, "model");
    disk_print(out, "  %s: charged $%s, billed %s$%s\n", name[0] ? name : "(only sums)",
               dollars(charged).text, billed < 0 ? "-" : "", dollars(billed).text);
}

void findings_print(struct ctl *c, FILE *out, yyjson_mut_val *report)
{
    struct screen s = screen_open(c->doc);
    s.out = out;
    print_paragraph(&s, "",
                    screen_join(&s, text_of(report, "account"), ": ", text_of(report, "result")));
    JSON_EACH (finding, yyjson_mut_obj_get(report, "findings"))
        print_finding(&s, finding);
    if (yyjson_mut_arr_size(yyjson_mut_obj_get(report, "findings")) == 0)
        return;
    disk_print(out, "\nBy model, on all compared days:\n");
    JSON_EACH (model, yyjson_mut_obj_get(report, "models"))
        print_model(out, model);
}
