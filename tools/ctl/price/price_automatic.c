/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl price update --if-due: decides whether this machine updates the prices now.
 * holdfast-prices.timer, `holdfastctl run` and the container `ctl` only start it each minute. The
 * leader knows when an update is due (proto/message/price_turn.h).
 */
#include "tools/ctl/price/price.h"

#include "proto/base/str.h"
#include "proto/message/price_turn.h"
#include "tools/ctl/price/settings.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

/* Sets *next to that field of the answer. */
static int send_message(struct ctl *c, enum price_turn_message message, uint64_t *next)
{
    struct ctl_cursor at = {
        .c = c, .query.head = {.kind = PROTO_QUERY_attention, .of = message}, .one_page = true};
    (void)ctl_next(&at);
    *next = at.query.head.after;
    return ctl_done(&at);
}

/* The message has a connection of its own, so that its failure does not replace the update's. */
void price_automatic_end(const struct ctl *c, bool has_failed)
{
    struct ctl own = {.config = c->config,
                      .token_file = c->token_file,
                      .timeout_ms = PRICE_PATIENCE_MS,
                      .doc = c->doc,
                      .out = yyjson_mut_obj(c->doc)};
    enum price_turn_message message = PRICE_TURN_DONE;
    if (has_failed)
        message = PRICE_TURN_FAILED;
    if (ctl_open(&own, true) == CTL_OK)
        (void)send_message(&own, message, &(uint64_t){0});
    ctl_close(&own);
}

/* `status` reports a ledger that is down, so this does not repeat that each minute. */
static int ask_leader(struct ctl *c, enum price_turn_message message, enum price_turn *turn)
{
    uint64_t next = 0;
    const int rv = send_message(c, message, &next);
    *turn = PRICE_TURN_NONE;
    if (rv == CTL_OK && next <= PRICE_TURN_FOR_REFUSALS)
        *turn = (enum price_turn)next;
    if (rv != CTL_UNAVAILABLE)
        return rv;
    price_forgive(c);
    return CTL_OK;
}

/* The operator may keep the token away from this machine, which is no error. */
static int excuse_token(struct ctl *c)
{
    const char *path = c->token_file;
    if (!path)
        path = c->conf.token_file;
    if (!path || (access(path, F_OK) != 0 && errno == ENOENT))
        return CTL_OK;
    if (access(path, R_OK) != 0)
        return disk_fail(c, "read", path);
    return ctl_fail(c, CTL_USAGE, "config", "%s: holds no token", path);
}

/* Sets *is_willing if a turn is free, and the active prices come from this machine's list. */
static int check_list(struct ctl *c, bool *is_willing)
{
    enum price_turn free_turn;
    *is_willing = false;
    int rv = ask_leader(c, PRICE_TURN_PEEK, &free_turn);
    if (free_turn == PRICE_TURN_NONE)
        return rv;

    struct price_history history = {0};
    const struct price_version *other = NULL;
    rv = price_history_read(c, &history);
    if (rv == CTL_OK)
        rv = price_other_list(c, &history, &other);
    if (other)
        price_notice(c,
                     "prices are not updated automatically, because version %u came from another "
                     "list. Run 'holdfastctl price update' once to resume",
                     other->number);
    *is_willing = rv == CTL_OK && !other;
    if (rv != CTL_OK)
        price_automatic_end(c, true);
    price_history_close(&history);
    return rv;
}

int price_automatic_begin(struct ctl *c, enum price_turn *turn)
{
    enum price_timer_setting setting;
    *turn = PRICE_TURN_NONE;
    int rv = price_timer_setting_of(c, getenv(PRICE_TIMER_VARIABLE), &setting);
    if (rv != CTL_OK || setting == PRICE_TIMER_OFF)
        return rv;
    ctl_try_token(c);
    if (proto_hash_none(&c->cred))
        return excuse_token(c);
    bool is_willing = true;
    if (setting != PRICE_TIMER_ON)
        rv = check_list(c, &is_willing);
    if (!is_willing)
        return rv;
    return ask_leader(c, PRICE_TURN_ASK, turn);
}

/* ---- prices from another list ---- */

/* A source may have only the start of the address (update_rows.c). */
static bool is_from_default(const struct price_version *update)
{
    const char *address = base_after(update->source, PRICE_UPDATE);
    return strncmp(address, PRICE_DEFAULT_URL, strcspn(address, " ")) == 0;
}

/* An update would overwrite the rows of such a merge. */
static int is_large_merge(struct ctl *c, const struct price_version *edit, bool *is_large)
{
    struct price_change both = {0};
    int rv = CTL_OK;
    if (edit->number > 1)
        rv = price_read_version(c, edit->number - 1, &both.old);
    if (rv == CTL_OK)
        rv = price_read_version(c, edit->number, &both.next);
    const struct price_counts n = price_count(&both);
    *is_large = rv == CTL_OK && n.added + n.changed > PRICE_HAND_ROWS_MAX;
    prices_close(&both.old);
    prices_close(&both.next);
    return rv;
}

int price_other_list(struct ctl *c, const struct price_history *h,
                     const struct price_version **other)
{
    const char *address = getenv(PRICE_URL_VARIABLE);
    uint32_t restored = UINT32_MAX;
    *other = NULL;
    for (uint32_t i = 0; i < h->n; i++) {
        const struct price_version *v = &h->versions[i];
        if (v->number > restored || base_ends_with(v->source, PRICE_FOR_OPENROUTER))
            continue;
        if (base_starts_with(v->source, PRICE_BUILT_IN)) {
            if (v->whole)
                return CTL_OK;
            continue;
        }
        bool is_other = v->whole;
        if (!v->whole && price_version_restored(v) > 0) {
            restored = price_version_restored(v);
        } else if (!v->whole && prices_source_is_update(proto_str_of(v->source))) {
            if ((address && address[0]) || is_from_default(v))
                return CTL_OK;
            is_other = true;
        } else if (!v->whole && !base_starts_with(v->source, PRICE_SET)) {
            const int rv = is_large_merge(c, v, &is_other);
            if (rv != CTL_OK)
                return rv;
        }
        if (is_other) {
            *other = v;
            break;
        }
    }
    return CTL_OK;
}
