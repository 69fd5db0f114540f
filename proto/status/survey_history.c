/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_history.h"

#include "proto/status/survey_daily.h"
#include "proto/status/survey_last_copy.h"
#include "proto/status/survey_members.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

static bool will_fetch(const struct survey_log *log, uint64_t oldest)
{
    return log->fetches || (log->first > oldest && !log->trims);
}

struct survey_history survey_history_of(const struct survey_node *nodes, unsigned n)
{
    const struct survey_members m = survey_members_of(nodes, n);
    struct survey_history h = {.complete = true};
    for (unsigned i = 0; i < m.n; i++) {
        const struct survey_log *log = &m.node[i]->log;
        if (log->first > 0 && (h.first == 0 || log->first < h.first))
            h.first = log->first;
    }
    for (unsigned i = 0; i < m.n; i++) {
        const struct survey_node *node = m.node[i];
        if (h.first > 0 && node->log.first == h.first) {
            if (!node->risks.damaged_log)
                h.copies++;
            h.since_us = MAX(h.since_us, node->log.since_us);
        }
        if (!node->reachable || node->log.archive.unread || will_fetch(&node->log, h.first))
            h.complete = false;
        if (node->risks.damaged_log || node->risks.log_gap != 0)
            h.complete = false;
    }
    if (survey_last_copy_of(nodes, n).holder != NULL)
        h.complete = false;
    return h;
}

/* Adds a line if another member is going to fetch the oldest part of the only log that has it. */
static void add_awaited_copy(struct attention_list *list, const struct survey_members *m,
                             uint64_t oldest)
{
    uint64_t second = UINT64_MAX;
    unsigned holder = 0;
    bool wanted = false;
    for (unsigned i = 0; i < m->n; i++) {
        const struct survey_log *log = &m->node[i]->log;
        if (log->first == 0)
            return; /* This member may have a copy. */
        if (log->first == oldest) {
            if (!m->node[i]->risks.damaged_log)
                holder = m->node[i]->id;
        } else {
            second = MIN(second, log->first);
            wanted = wanted || will_fetch(log, oldest);
        }
    }
    if (wanted)
        attention_say(list, ATTENTION_history, "", 0,
                      "Keep that node until 'holdfastctl status --wait 3600 --history' passes.",
                      "Only node %u has the log entries %" PRIu64 " to %" PRIu64 ".", holder,
                      oldest, second - 1);
}

static void add_archive_trouble(struct attention_list *list, const char *id,
                                const struct archive_trouble *trouble)
{
    static const struct {
        const char *what, *advice;
    } lines[ARCHIVE_TROUBLE_KINDS] = {
        [ARCHIVE_FAILS] = {"cannot be written",
                           "Fix the cause, and the node retries automatically. Or set a new "
                           "archive directory in [log], and restart the node."},
        [ARCHIVE_DAMAGED] = {"is damaged",
                             "The node rewrites the file if its log still has the entries. "
                             "Otherwise restore them from a copy or a backup, as described in "
                             "docs/operate/recovery.md. Then run 'holdfastctl daily' on its "
                             "machine."},
        [ARCHIVE_LACKS_START] = {"has lost its beginning",
                                 "Restore the files. If they are permanently lost, or you keep "
                                 "them elsewhere, delete the file " ARCHIVE_MARK_FILE
                                 " in the node's data directory."},
    };
    if (trouble->kind != ARCHIVE_SOUND)
        attention_say(list, ATTENTION_archive, id, 0, lines[trouble->kind].advice,
                      "The archive of node %s %s: %s.", id, lines[trouble->kind].what,
                      trouble->cause);
}

/* The daily job's text has less room for the cause, so it may be cut. */
static bool is_in_backup_line(const struct survey_node *node)
{
    const struct archive_trouble *trouble = &node->log.archive.trouble;
    const char *damage = survey_daily_archive_damage(&node->daily);
    return damage && trouble->kind == ARCHIVE_DAMAGED &&
           strncmp(damage, trouble->cause, strlen(damage)) == 0;
}

void survey_history_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n)
{
    const struct survey_members m = survey_members_of(nodes, n);
    const struct survey_history h = survey_history_of(nodes, n);
    const struct survey_last_copy part = survey_last_copy_of(nodes, n);
    /* These lines have one subject, so the first one counts. Nobody fetches an archived part. */
    if (h.copies == 1 && (part.holder == NULL || part.first >= h.first))
        add_awaited_copy(list, &m, h.first);
    if (part.is_fault)
        survey_last_copy_line(list, &part);
    for (unsigned i = 0; i < m.n; i++) {
        char id[16];
        (void)snprintf(id, sizeof id, "%u", (unsigned)m.node[i]->id);
        if (!is_in_backup_line(m.node[i]))
            add_archive_trouble(list, id, &m.node[i]->log.archive.trouble);
        if (m.node[i]->log.trouble[0] == '\0')
            continue;
        attention_say(list, ATTENTION_history, id, 0,
                      "Fix the cause before you replace another node. The node retries "
                      "automatically.",
                      "Node %s cannot fetch the history: %s.", id, m.node[i]->log.trouble);
    }
}
