/* SPDX-License-Identifier: Apache-2.0
 * After `rebuild` of de8a761, nodes executed the old log by the wrong rules. They had no orgs then,
 * and may have served for a while. Their leaders' entries name chains that the old machine does not
 * have. Such entries are kept if they mean the same under both rules.
 */
#include "ledger/migrate/prove.h"

#include <errno.h>
#include <inttypes.h>

/* Calls were all refused, as there was no org. The others do not depend on orgs. */
static bool is_harmless(unsigned kind)
{
    return proto_command_hot(kind) || kind == PROTO_CMD_price_import ||
           kind == PROTO_CMD_cluster_transfer || kind == PROTO_CMD_cluster_add ||
           kind == PROTO_CMD_cluster_remove;
}

static void note_batch(struct proof *p, const struct log_entry *e)
{
    struct proto_batch b;
    struct proto_str command;
    const uint64_t disputed = p->machine.disputed;
    if (e->term != p->term && (disputed == 0 || disputed == e->index)) {
        p->term = e->term;
        p->term_first = e->index;
        p->change = 0;
    }
    if (!proto_batch_open(&b, e->data, e->len))
        return;
    while (p->change == 0 && b.left > 0 && proto_batch_next(&b, &command)) {
        p->change_kind = proto_command_kind(command.p, command.n);
        p->change = is_harmless(p->change_kind) ? 0 : e->index;
    }
}

static int meet_state(struct proof *p)
{
    if (memcmp(&p->machine.at.chain, &p->meta.chain, sizeof p->meta.chain) != 0)
        return store_why_set(p->why, -EUCLEAN,
                             "the log does not give the chain that the state has at entry %" PRIu64
                             ": one of them is damaged, or the archive is of another log. Run "
                             "holdfast-replay of b675346, or seed this node from migrated ones",
                             p->meta.applied_index);
    p->machine.confirmed = p->meta.applied_index;
    p->machine.disputed = 0;
    return 0;
}

static int on_event(void *ctx, const struct log_entry *e, const struct old_event *event,
                    struct proto_str text)
{
    struct proof *p = ctx;
    (void)text;
    if (event->type != OLD_APPLIED)
        return 0;
    if (e->kind == ENTRY_COMMAND)
        note_batch(p, e);
    if (e->kind == ENTRY_CHANGE && e->len > 0 && e->len <= ENTRY_CONF_MAX) {
        p->conf = (struct log_conf){.index = e->index, .len = e->len};
        memcpy(p->conf.data, e->data, e->len);
    }
    return p->state && e->index == p->meta.applied_index ? meet_state(p) : 0;
}

static int execute(struct proof *p, struct store_why *why)
{
    const struct old_machine_config config = {.programs = p->config->programs,
                                              .scratch = p->scratch,
                                              .state = p->config->without_history ? p->state : NULL,
                                              .ctx = p,
                                              .on_event = on_event};
    struct old_machine *m = &p->machine;
    struct log_page page;
    int rv = old_machine_open(m, &config, why);
    m->at.term = p->meta.applied_term; /* stays if no entry follows the checkpoint */
    p->conf = p->meta.conf;
    log_page_init(&page);
    while (rv == 0 && m->at.index < p->last) {
        rv = whole_log_read(&p->log, m->at.index + 1, p->last, &page, why);
        if (rv == 0)
            rv = old_machine_apply(m, page.entries, page.n, why);
        if (rv == 0 && !copy_watch_report(p->config->watch, "old log", m->at.index, p->last))
            rv = store_why_set(why, -ECANCELED, "interrupted: run it again");
    }
    log_page_close(&page);
    return rv;
}

static int check_history(const struct proof *p, struct store_why *why)
{
    const uint64_t first = log_store_first(p->log.log);
    const uint64_t needed = first > 0 ? first - 1 : p->last;
    const bool archived =
        p->log.archive && whole_log_first(&p->log) == 1 && archive_last(p->log.archive) >= needed;
    if (needed == 0 || (p->config->without_history && p->state) || archived)
        return 0;
    return store_why_set(why, -ERANGE,
                         "entries 1 to %" PRIu64 " are needed, and this node's log lacks them. "
                         "Name any node's archive that has them (--archive DIR), or seed this node "
                         "from migrated ones. If no node has them, add --without-history on every "
                         "node",
                         needed);
}

int prove(struct proof *p, struct store_why *why)
{
    p->why = why;
    int rv = check_history(p, why);
    if (rv == 0)
        rv = execute(p, why);
    const uint64_t disputed = p->machine.disputed;
    if (rv == 0 && disputed > 0 && p->state)
        return store_why_set(why, -EUCLEAN,
                             "entry %" PRIu64
                             " names another chain than the log gives, and nothing "
                             "later confirms the log. Run holdfast-replay of b675346, or seed this "
                             "node from migrated ones",
                             disputed);
    if (rv == 0 && disputed > 0 && p->config->drop_new_entries) {
        p->last = p->term_first - 1;
        old_machine_close(&p->machine);
        rv = execute(p, why);
    } else if (rv == 0 && disputed > 0 && p->change > 0) {
        return store_why_set(why, -EUCLEAN,
                             "this log holds two ledgers. After 'rebuild', de8a761 served an empty "
                             "one from entry %" PRIu64 " on, and entry %" PRIu64
                             " changes it (%s). "
                             "Copy the directory. Then --drop-new-entries on every node brings the "
                             "first ledger back, and deletes the second",
                             p->term_first, p->change, proto_command_name(p->change_kind));
    }
    return rv ? rv : old_machine_finish(&p->machine, why);
}
