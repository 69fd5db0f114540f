/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_last_copy.h"

#include "proto/status/survey_members.h"
#include "proto/text/printed.h"

#include <inttypes.h>

enum { FOLDER_SHOWN = 90 }; /* The advice has room for two paths of this length. */

static bool is_known(const struct survey_log *log)
{
    return log->first > 0 && !log->archive.unread;
}

static bool has_archive(const struct survey_log *log)
{
    return log->archive.folder[0] != '\0';
}

static bool has_entry(const struct survey_log *log, uint64_t index)
{
    return index >= log->first || (index >= log->archive.first && index <= log->archive.last);
}

/* Otherwise the node deletes its old entries on purpose. */
static bool keeps_history(const struct survey_log *log)
{
    return !log->trims || has_archive(log);
}

/* Returns the next entry after `index` at which a copy begins or has ended, or UINT64_MAX. */
static uint64_t next_change(const struct survey_members *m, uint64_t index)
{
    uint64_t next = UINT64_MAX;
    for (unsigned i = 0; i < m->n; i++) {
        const struct survey_log *log = &m->node[i]->log;
        const uint64_t changes[] = {log->first, log->archive.first, log->archive.last + 1};
        for (size_t k = 0; k < sizeof changes / sizeof *changes; k++)
            if (changes[k] > index && changes[k] < next)
                next = changes[k];
    }
    return next;
}

/* Returns the member that alone has this entry and means to keep it, or NULL. */
static const struct survey_node *sole_keeper(const struct survey_members *m, uint64_t index)
{
    const struct survey_node *holder = NULL;
    for (unsigned i = 0; i < m->n; i++) {
        if (!has_entry(&m->node[i]->log, index))
            continue;
        if (holder != NULL)
            return NULL;
        holder = m->node[i];
    }
    if (holder != NULL && !keeps_history(&holder->log))
        return NULL;
    return holder;
}

static void choose_taker(const struct survey_members *m, struct survey_last_copy *part)
{
    for (unsigned i = 0; i < m->n; i++) {
        const struct survey_node *node = m->node[i];
        if (node == part->holder)
            continue;
        if (part->taker == NULL || (!has_archive(&part->taker->log) && has_archive(&node->log)))
            part->taker = node;
        part->is_fault = part->is_fault || keeps_history(&node->log);
    }
}

struct survey_last_copy survey_last_copy_of(const struct survey_node *nodes, unsigned n)
{
    const struct survey_members m = survey_members_of(nodes, n);
    struct survey_last_copy part = {0};
    if (m.n < 2)
        return part;
    for (unsigned i = 0; i < m.n; i++)
        if (!is_known(&m.node[i]->log))
            return part;
    for (uint64_t at = 1; at != UINT64_MAX; at = next_change(&m, at)) {
        const struct survey_node *holder = sole_keeper(&m, at);
        if (part.holder != NULL && holder != part.holder) {
            part.last = at - 1;
            choose_taker(&m, &part);
            break;
        }
        if (part.holder == NULL)
            part = (struct survey_last_copy){.holder = holder, .first = at};
    }
    return part;
}

/* ---- the line ---- */

static void put_archive(struct proto_text *t, const struct survey_log *log)
{
    proto_text_put(t, "archive");
    if (strlen(log->archive.folder) <= FOLDER_SHOWN)
        proto_text_printf(t, " %s", log->archive.folder);
}

/* The taker goes on archiving into the copy, which must therefore reach up to the taker's log. A
 * backup's log is an archive, too, and also has the entries of the open segment. */
static void put_source(struct proto_text *t, const struct survey_last_copy *part)
{
    const struct survey_log *log = &part->holder->log;
    const unsigned holder = part->holder->id;
    const uint64_t needed = part->taker->log.first - 1;
    if (log->archive.last == 0 || log->archive.first >= log->first) {
        proto_text_printf(t, "Back up node %u, and copy the backup's 'log' directory", holder);
        return;
    }
    if (log->archive.last < needed)
        proto_text_printf(t, "Wait until node %u has archived entry %" PRIu64 ". ", holder, needed);
    proto_text_put(t, "Copy the ");
    put_archive(t, log);
    proto_text_printf(t, " of node %u", holder);
}

void survey_last_copy_line(struct attention_list *list, const struct survey_last_copy *part)
{
    char advice[PROTO_ATTENTION_TEXT_MAX];
    struct proto_text t = proto_text_over(advice, sizeof advice);
    put_source(&t, part);
    proto_text_printf(&t, " to the machine of node %u. Stop that node, ",
                      (unsigned)part->taker->id);
    if (has_archive(&part->taker->log)) {
        proto_text_put(&t, "put the copy in place of its ");
        put_archive(&t, &part->taker->log);
    } else {
        proto_text_put(&t, "name the copy as its archive in [log]");
    }
    proto_text_put(&t, ", and start it.");
    attention_say(list, ATTENTION_history, "", 0, advice,
                  "Only node %u has the log entries %" PRIu64 " to %" PRIu64 ".",
                  (unsigned)part->holder->id, part->first, part->last);
}
