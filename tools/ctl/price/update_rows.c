/* SPDX-License-Identifier: Apache-2.0
 * Decides which rows of a catalogue an update takes. It may run with nobody watching. So it drops
 * no model, keeps what was set by hand, and holds back the rows that are doubtful, would displace
 * another row (displace.h), or were rolled back (wrong_figures.h).
 */
#include "tools/ctl/price/update.h"

#include "proto/admin/price.h"
#include "proto/base/clock.h"
#include "proto/base/str.h"
#include "proto/prices/choice.h"
#include "proto/prices/correction.h"
#include "proto/text/printed.h"
#include "tools/ctl/price/displace.h"
#include "tools/ctl/price/urgency.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* With a summary of so many bytes, a source still has room for the start of its URL. */
enum { WAITING_MAX = 60 };
enum { RECORDED_EVERY_DAYS = PRICE_OLD_DAYS / 2 };
enum { CHANGES_WAIT_DAYS = 7 }; /* for changes that are not urgent (urgency.h) */

bool left_is_new(const struct left *left)
{
    return !left->stays || strcmp(left->stays, left->model) != 0;
}

bool left_is_kept(const struct left *left)
{
    return left->by_hand && !left->displaces;
}

/* Reports know a model that borrows a row at OpenRouter by the new row's name without its prefix. */
bool left_is_in_use(const struct price_change *change, const struct left *left)
{
    struct proto_str prefix;
    const char *model = prices_split(proto_str_of(left->model), &prefix).p;
    if (left->displaces && price_in_use(&change->use, model))
        return true;
    return left->stays && price_in_use(&change->use, left->stays);
}

/* ---- the source of the new version ---- */

/* Names one of the higher prices that wait, if possible of a model in use, and counts the others. */
static void summarise_waiting(const struct price_change *change, char text[WAITING_MAX])
{
    const struct update *u = change->ctx;
    const struct left *shown = NULL;
    unsigned n = 0;
    for (const struct left *left = u->left; left < u->left + u->n_left; left++) {
        const bool waits =
            left->displaces || left->is_rolled_back || (left->by_hand && !left_is_new(left));
        if (!waits || !left->is_higher)
            continue;
        if (!shown || (left_is_in_use(change, left) && !left_is_in_use(change, shown)))
            shown = left;
        n++;
    }
    int length = snprintf(text, WAITING_MAX, "%s", shown ? shown->model : "");
    if (n > 1)
        length = snprintf(text, WAITING_MAX, "%s and %u more", shown->model, n - 1);
    if (length >= WAITING_MAX)
        (void)snprintf(text, WAITING_MAX, "%u model%s", n, n == 1 ? "" : "s");
}

/* The URL is cut, so that the ending and the tag fit. */
static void name_source(struct price_change *change, const struct price_history *history)
{
    const struct update *u = change->ctx;
    char waiting[WAITING_MAX], ending[PROTO_NAME_MAX] = "";
    struct proto_text t = proto_text_over(ending, sizeof ending);
    summarise_waiting(change, waiting);
    if (waiting[0] != '\0')
        proto_text_printf(&t, PRICE_WAITING "%s]", waiting);
    if (u->catalogue.format == PRICES_OPENROUTER)
        proto_text_printf(&t, PRICE_FOR_OPENROUTER);
    else if (u->openrouter.n_rows > 0)
        proto_text_printf(&t, PRICE_AND_OPENROUTER);
    const size_t room = PROTO_NAME_MAX - PRICE_TAG_BYTES - strlen(PRICE_UPDATE) - strlen(ending);
    size_t n = strnlen(u->from, room);
    while (!proto_utf8_clean((struct proto_str){u->from, (uint32_t)n}) && n > 0)
        n--;
    t = proto_text_over(change->source, sizeof change->source);
    proto_text_printf(&t, PRICE_UPDATE "%.*s%s", (int)n, u->from, ending);
    change->has_new_source = u->a && !proto_str_is(price_history_waiting(history), waiting);
}

/* ---- which rows are taken ---- */

/* The row for the calls that a row of this name would get. An edge prefers PROVIDER/MODEL and
 * MODEL@OPTION to MODEL, so a new row can change the price of an old model. */
static const struct proto_price *row_for(const struct prices *p, struct proto_str name)
{
    const struct proto_str plain = prices_without_option(name);
    struct proto_str provider;
    const struct proto_str model = prices_split(name, &provider);
    const struct proto_str names[] = {name, plain, model, prices_split(plain, &provider)};
    const struct proto_price *row = NULL;
    for (size_t i = 0; !row && i < sizeof names / sizeof *names; i++)
        row = prices_find(p, names[i]);
    return row;
}

static bool is_named(struct proto_str model, const char *name)
{
    return proto_str_eq(model, proto_str_of(name)) ||
           proto_str_eq(prices_without_option(model), proto_str_of(name));
}

static bool is_accepted(const struct update *u, struct proto_str model)
{
    const char *name;
    for (unsigned at = 0; u->a && (name = args_next(u->a, "accept", &at));)
        if (is_named(model, name))
            return true;
    return false;
}

static bool accepts_all(const struct update *u)
{
    return u->a && args_given(u->a, "accept-all");
}

static bool is_from_openrouter(const struct update *u, struct proto_str model)
{
    return u->catalogue.format == PRICES_OPENROUTER || prices_find(&u->openrouter, model);
}

static struct prices_doubt doubt_of(const struct update *u, const struct proto_price *row,
                                    const struct proto_price *old)
{
    const bool is_free = prices_is_named_free(row->model) && is_from_openrouter(u, row->model);
    if (accepts_all(u) || (is_free && !old))
        return (struct prices_doubt){.kind = PRICES_CREDIBLE};
    struct proto_price corrected;
    if (old) { /* A correction is no doubtful change. */
        corrected = *old;
        (void)outdated_correct(&u->outdated, &u->built_in, &corrected);
        old = &corrected;
    }
    return prices_doubt(row, old, row_for(&u->built_in, row->model));
}

/* OpenRouter lists the longest answer of a model's first host, which changes. So a doubtful fall of
 * that limit keeps the old limit, but does not hold the prices back. */
static bool keeps_max_output(const struct update *u, const struct proto_price *row,
                             const struct proto_price *old)
{
    return is_from_openrouter(u, row->model) && !is_accepted(u, row->model) &&
           doubt_of(u, row, old).kind == PRICES_OUTPUT_SHRINKS;
}

/* Returns the row of this name that the update could write, or NULL. */
const struct proto_price *update_offered(const struct update *u, struct proto_str model)
{
    const struct proto_price *row = prices_find(&u->catalogue, model);
    if (row)
        return row;
    return prices_find(&u->stand_ins, model);
}

/* genai-prices has only the standard class, and often omits a price for cached or audio tokens. A
 * new row inherits those only if the catalogue prices it like the row that it stands in for. */
static void keep_omitted(const struct update *u, struct proto_price *row,
                         const struct proto_price *old)
{
    const struct proto_price *successor = update_offered(u, old->model);
    if (successor && prices_same_points(successor, update_offered(u, row->model)))
        prices_keep_units(row, old);
    prices_keep_classes(row, old);
}

/* Azure often follows a vendor's price cut late. So a stand-in may fall to the general row's price
 * in one step. */
static struct prices_doubt doubt_in(const struct update *u, const struct prices *active,
                                    const struct proto_price *row, const struct proto_price *old)
{
    const struct prices_doubt doubt = doubt_of(u, row, old);
    const char *model = base_after(row->model.p, PRICES_STAND_IN);
    if (!model || doubt.kind != PRICES_FALLS)
        return doubt;
    const struct proto_price *general = prices_find(active, proto_str_of(model));
    if (!general || price_is_higher(general, row))
        return doubt;
    return doubt_of(u, row, general);
}

static bool is_rolled_back(const struct update *u, const struct proto_price *row,
                           const struct prices *active)
{
    return !accepts_all(u) && rollbacks_forbid(&u->rollbacks, row, active);
}

static int sort_row(struct update *u, const struct proto_price *given, const struct prices *active,
                    const struct prices *by_hand, struct prices *taken)
{
    const struct proto_price *old = row_for(active, given->model);
    struct proto_price row = *given;
    struct left left = {.model = given->model.p, .stays = old ? old->model.p : NULL};
    if (old) {
        row.max_input = row.max_input ? row.max_input : old->max_input;
        row.max_output = row.max_output ? row.max_output : old->max_output;
        if (prices_keep_pieces(&row, old))
            return 0; /* the old row stays */
        if (u->catalogue.format == PRICES_GENAI && !is_from_openrouter(u, row.model))
            keep_omitted(u, &row, old);
        if (keeps_max_output(u, &row, old))
            row.max_output = old->max_output;
    } else if (prices_inherit_search(&row, active) != 0) {
        row = *given;
    }
    (void)outdated_correct(&u->outdated, &u->built_in, &row);
    if (prices_has_row(active, &row))
        return 0;
    if (!is_accepted(u, row.model)) {
        left.by_hand = old && prices_find(by_hand, old->model);
        if (!left.by_hand) {
            left.doubt = doubt_in(u, active, &row, old);
            left.is_rolled_back = is_rolled_back(u, &row, active);
        }
    }
    if (!left.by_hand && !left.is_rolled_back && left.doubt.kind == PRICES_CREDIBLE)
        return prices_put(taken, &row);
    struct proto_str prefix;
    (void)prices_split(row.model, &prefix);
    left.displaces =
        left.by_hand && left_is_new(&left) && price_provider_named(&u->providers, prefix);
    left.is_higher = old && price_is_higher(&row, old);
    u->left[u->n_left++] = left;
    return 0;
}

static bool may_have_azure(const struct update *u)
{
    JSON_EACH (provider, u->providers.providers) {
        const struct proto_str kind = admin_text_of(provider, "kind");
        if (kind.n == 0 || proto_str_is(kind, "azure"))
            return true;
    }
    return false;
}

/* An edge would take a changed bare row for the operator's, and prefer it to Azure's own price. */
static bool may_be_resold(const struct update *u, struct proto_str model)
{
    char name[sizeof PRICES_FOUNDRY + PROTO_NAME_MAX];
    (void)snprintf(name, sizeof name, PRICES_FOUNDRY "%s", model.p);
    return prices_find(&u->catalogue, proto_str_of(name)) && may_have_azure(u);
}

/* A catalogue may have a built-in model only under its vendor's prefix. The built-in row then takes
 * those prices, or it would never change. */
static bool updates_built_in_row(const struct update *u, const struct displacement *found)
{
    const struct proto_str bare = price_without_vendor(found->row);
    if (found->by_hand || bare.n == found->row.n || !proto_str_eq(bare, found->displaced))
        return false;
    if (!prices_find(&u->built_in, bare) || prices_find(&u->catalogue, bare))
        return false;
    return !may_be_resold(u, bare);
}

static void on_displacement(void *arg, const struct displacement *found)
{
    const struct price_change *change = arg;
    struct update *u = change->ctx;
    bool is_higher = found->is_higher;
    if (!u->error && updates_built_in_row(u, found)) {
        struct proto_price row = *found->prices;
        row.model = found->displaced;
        if (!is_rolled_back(u, &row, &change->old)) {
            u->error = prices_put(&u->of_vendors, &row);
            is_higher = false;
        }
    }
    const struct proto_price *stays = prices_find(&change->old, found->displaced);
    if (!stays) /* It is a new row that --accept names. */
        stays = prices_find(&u->catalogue, found->displaced);
    u->left[u->n_left++] = (struct left){.model = prices_find(&u->catalogue, found->row)->model.p,
                                         .stays = stays->model.p,
                                         .by_hand = found->by_hand,
                                         .displaces = true,
                                         .is_higher = is_higher};
}

static int leave_displacing_rows(struct price_change *change, const struct prices *by_hand,
                                 struct prices *taken)
{
    struct update *u = change->ctx;
    struct prices accepted = {0};
    int error = 0;
    for (uint32_t i = 0; !error && i < taken->n_rows; i++)
        if (is_accepted(u, taken->rows[i].price.model))
            error = prices_put(&accepted, &taken->rows[i].price);
    if (!error)
        displace_hold_back(&(struct displace_search){.providers = &u->providers,
                                                     .use = &change->use,
                                                     .active = &change->old,
                                                     .by_hand = by_hand,
                                                     .catalogue = &u->catalogue,
                                                     .taken = taken,
                                                     .accepted = &accepted,
                                                     .may_rename = accepts_all(u),
                                                     .on_found = on_displacement,
                                                     .arg = change});
    if (!error)
        error = u->error;
    for (uint32_t i = 0; !error && i < u->of_vendors.n_rows; i++)
        error = prices_put(taken, &u->of_vendors.rows[i].price);
    prices_close(&u->of_vendors);
    prices_close(&accepted);
    return error;
}

/* ---- stand-ins for Azure's rows ---- */

int update_name_stand_ins(struct update *u)
{
    int error = 0;
    for (uint32_t i = 0; !error && i < u->catalogue.n_rows; i++) {
        struct proto_price row = u->catalogue.rows[i].price;
        const char *model = base_after(row.model.p, PRICES_AZURE);
        if (base_starts_with(row.model.p, PRICES_FOUNDRY))
            model = row.model.p;
        char name[PROTO_NAME_MAX + 1];
        if (!model || snprintf(name, sizeof name, PRICES_STAND_IN "%s", model) > PROTO_NAME_MAX)
            continue;
        row.model = proto_str_of(name);
        if (!prices_find(&u->catalogue, row.model))
            error = prices_put(&u->stand_ins, &row);
    }
    return error;
}

static struct proto_str model_of_stand_in(struct proto_str name)
{
    const uint32_t prefix = (uint32_t)strlen(PRICES_STAND_IN);
    return (struct proto_str){name.p + prefix, name.n - prefix};
}

static struct proto_str general_row_of(struct proto_str stand_in)
{
    const struct proto_str model = model_of_stand_in(stand_in);
    const uint32_t prefix = (uint32_t)strlen(PRICES_FOUNDRY);
    if (!base_starts_with(model.p, PRICES_FOUNDRY))
        return model;
    return (struct proto_str){model.p + prefix, model.n - prefix};
}

/* Returns the row that `stand_in` is for, if that row waits only because it would rename calls. */
static struct left *renaming_row_of(const struct update *u, struct proto_str stand_in)
{
    const struct proto_str model = model_of_stand_in(stand_in);
    for (struct left *left = u->left; left < u->left + u->n_left; left++) {
        const char *other = base_after(left->model, PRICES_AZURE);
        if (other && left->displaces && !left->by_hand && proto_str_is(model, other))
            return left;
    }
    return NULL;
}

static bool costs_the_same(const struct proto_price *a, const struct proto_price *b)
{
    return !price_is_higher(a, b) && !price_is_higher(b, a);
}

/* Returns whether the general row gets a list price that is below Azure's, and is not the built-in
 * one. Without a stand-in, an edge would take that price for the operator's, and charge it at Azure. */
static bool looks_like_own_price(const struct update *u, struct proto_str stand_in,
                                 const struct prices *active, const struct prices *taken)
{
    const struct proto_str model = general_row_of(stand_in);
    const struct proto_price *at_azure = prices_find(&u->stand_ins, stand_in);
    const struct proto_price *listed = prices_find(&u->catalogue, model);
    const struct proto_price *built_in = prices_find(&u->built_in, model);
    const struct proto_price *general = prices_find(taken, model);
    if (!general)
        general = prices_find(active, model);
    if (!at_azure || !listed || !built_in || !general || !costs_the_same(general, listed))
        return false;
    return !costs_the_same(general, built_in) && price_is_higher(at_azure, general) &&
           may_have_azure(u);
}

/* A stand-in has the same checks as any other row. Once it is active, every update maintains it. */
static int sort_stand_ins(struct update *u, const struct prices *active,
                          const struct prices *by_hand, struct prices *taken)
{
    int error = 0;
    for (uint32_t i = 0; !error && i < u->stand_ins.n_rows; i++) {
        const struct proto_price *row = &u->stand_ins.rows[i].price;
        const struct proto_str plain = prices_without_option(row->model);
        const struct proto_price *old = prices_find(active, plain);
        struct left *waiting = renaming_row_of(u, plain);
        if (!waiting && !old && !is_accepted(u, plain) &&
            !looks_like_own_price(u, plain, active, taken))
            continue;
        const uint32_t n_left = u->n_left;
        error = sort_row(u, row, active, by_hand, taken);
        if (!waiting || plain.n < row->model.n)
            continue;
        waiting->has_stand_in = u->n_left == n_left;
        if (waiting->has_stand_in || (old && !price_is_higher(row, old)))
            waiting->is_higher = false;
    }
    return error;
}

/* ---- the new version ---- */

/* An upgraded installation has the outdated rows, which the catalogue may lack. */
static int sort_outdated_rows(struct update *u, const struct prices *active,
                              const struct prices *by_hand, struct prices *taken)
{
    int error = 0;
    for (uint32_t i = 0; !error && u->a && i < active->n_rows; i++) {
        struct proto_price row = active->rows[i].price;
        if (!prices_find(taken, row.model) && !prices_find(by_hand, row.model) &&
            outdated_correct(&u->outdated, &u->built_in, &row) && !is_rolled_back(u, &row, active))
            error = prices_put(taken, &row);
    }
    return error;
}

static bool has_update_within(const struct price_history *history, int64_t days)
{
    const int64_t since_us = base_wall_us() - days * INT64_C(86400000000);
    for (uint32_t i = 0; i < history->n && history->versions[i].time_us > since_us; i++) {
        const char *source = history->versions[i].source;
        if (prices_source_is_update(proto_str_of(source)) &&
            !base_ends_with(source, PRICE_FOR_OPENROUTER))
            return true;
    }
    return false;
}

/* Such an update makes a version even if no price changes. That shows that the prices are still
 * current, or that they no longer come from another list. */
static int decide_on_new_source(struct ctl *c, struct price_change *change,
                                const struct price_history *history)
{
    const struct update *u = change->ctx;
    const struct price_version *other = NULL;
    if (!u->a || args_given(u->a, "from"))
        return CTL_OK;
    const int rv = price_other_list(c, history, &other);
    change->has_new_source |= other != NULL;
    if (u->turn != PRICE_TURN_NONE)
        change->has_new_source |= !has_update_within(history, RECORDED_EVERY_DAYS);
    return rv;
}

/* Takes back the changes of an automatic update, if all of them can wait. */
static int postpone_changes(struct ctl *c, struct price_change *change,
                            const struct price_history *history)
{
    const struct update *u = change->ctx;
    if (u->turn == PRICE_TURN_NONE || change->has_new_source ||
        !has_update_within(history, CHANGES_WAIT_DAYS) ||
        urgency_of(change, &u->providers, &u->built_in, u->turn) != URGENCY_CAN_WAIT)
        return 0;
    price_notice(c,
                 "the list has changed only for models that are not in use. These changes wait "
                 "for up to %d days, or for 'holdfastctl price update'",
                 CHANGES_WAIT_DAYS);
    prices_close(&change->next);
    return prices_merge(&change->next, &change->old);
}

int update_make(struct ctl *c, struct price_change *change)
{
    struct update *u = change->ctx;
    struct prices by_hand = {0}, taken = {0};
    struct price_history history = {0};
    int error = 0;
    u->n_left = 0;
    int rv = price_history_read(c, &history);
    if (rv == CTL_OK)
        rv = price_by_hand(c, &history, &change->old, &by_hand);
    if (rv == CTL_OK)
        rv = rollbacks_read(c, &history, &u->rollbacks);
    for (uint32_t i = 0; rv == CTL_OK && !error && i < u->catalogue.n_rows; i++)
        error = sort_row(u, &u->catalogue.rows[i].price, &change->old, &by_hand, &taken);
    if (!error)
        error = leave_displacing_rows(change, &by_hand, &taken);
    if (!error)
        error = sort_stand_ins(u, &change->old, &by_hand, &taken);
    if (!error)
        error = sort_outdated_rows(u, &change->old, &by_hand, &taken);
    if (!error)
        error = prices_merge(&change->next, &taken);
    /* A row MODEL@OPTION has followed its model. */
    for (uint32_t i = 0; !error && i < by_hand.n_rows; i++)
        if (!is_accepted(u, by_hand.rows[i].price.model))
            error = prices_put(&change->next, &by_hand.rows[i].price);
    name_source(change, &history);
    if (rv == CTL_OK)
        rv = decide_on_new_source(c, change, &history);
    if (rv == CTL_OK && !error)
        error = postpone_changes(c, change, &history);
    rollbacks_close(&u->rollbacks);
    price_history_close(&history);
    prices_close(&by_hand);
    prices_close(&taken);
    return rv ? rv : price_edited(c, error);
}
