/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_daily.h"

#include "proto/message/daily_bill.h"
#include "proto/message/lone.h"
#include "proto/text/str.h"

#include <sys/param.h>

#define FLAWED_ADVICE "See docs/operate/recovery.md. The next clean run clears this warning."

/* The first clause of a line becomes the title of its alert, so it must name the trouble. */
static const struct {
    const char *what, *advice;
} lines[DAILY_STATES] = {
    [DAILY_FLAWED] = {"has found a problem, although the new backup is good", FLAWED_ADVICE},
    [DAILY_SKIPPED] = {"was skipped", "Free up space, or choose another disk on its machine: "
                                      "'holdfastctl backup --daily on --to DIR'."},
    [DAILY_FAILED] = {"has failed", "Fix the cause, and run 'holdfastctl daily' on its machine. "
                                    "See 'The daily backup fails' in docs/operate/recovery.md."},
    [DAILY_OVERDUE] = {"is overdue", "Run 'holdfastctl daily' on its machine. Under systemd, also "
                                     "check 'systemctl status holdfast-daily.timer'."},
};

static bool read_bill(struct daily_facts *daily, const struct proto_fact *f)
{
    for (enum daily_account account = 0; account < DAILY_ACCOUNTS; account++) {
        char name[PROTO_NAME_MAX];
        (void)snprintf(name, sizeof name, DAILY_FACT_BILL "%s", daily_account_name(account));
        if (proto_str_is(f->name, name)) {
            attention_copy_text(daily->bills[account], sizeof daily->bills[account], f->text);
            return true;
        }
    }
    return false;
}

bool survey_daily_read(struct daily_facts *daily, const struct proto_fact *f)
{
    const size_t skip = strlen(DAILY_FACT_BACKUP);
    if (proto_str_starts_with(f->name, DAILY_FACT_BILL))
        return read_bill(daily, f);
    if (proto_str_is(f->name, LONE_FACT_MACHINE)) {
        daily->machine = (uint64_t)f->number;
        return true;
    }
    if (proto_str_is(f->name, LONE_FACT_FOLDER)) {
        daily->chosen_folder = true;
        return true;
    }
    if (proto_str_is(f->name, DAILY_FACT_AUDITED)) {
        daily->audited_us = f->number;
        daily->forked = proto_str_is(f->text, DAILY_TEXT_FORK);
        daily->drift = f->text.n > 0 && !daily->forked;
        return true;
    }
    if (f->name.n <= skip || memcmp(f->name.p, DAILY_FACT_BACKUP, skip) != 0)
        return false;
    const struct proto_str state = {f->name.p + skip, (uint32_t)(f->name.n - skip)};
    if (!daily_state_parse(state, &daily->state))
        return false;
    daily->backup_us = f->number;
    attention_copy_text(daily->problem, sizeof daily->problem, f->text);
    return true;
}

struct daily_facts survey_daily_of(const struct survey_node *nodes, unsigned n)
{
    struct daily_facts all = {0};
    for (unsigned i = 0; i < n; i++) {
        const struct daily_facts *one = &nodes[i].daily;
        all.backup_us = MAX(all.backup_us, one->backup_us);
        all.audited_us = MAX(all.audited_us, one->audited_us);
        all.drift = all.drift || one->drift;
        all.forked = all.forked || one->forked;
        if (one->state > all.state) {
            all.state = one->state;
            memcpy(all.problem, one->problem, sizeof all.problem);
        }
    }
    return all;
}

const char *survey_daily_archive_damage(const struct daily_facts *daily)
{
    static const char start[] = "the archive is damaged: "; /* Released nodes send these words. */
    if (daily->state != DAILY_FLAWED || strncmp(daily->problem, start, strlen(start)) != 0)
        return NULL;
    return daily->problem + strlen(start);
}

void survey_daily_lines(struct attention_list *list, const char *id,
                        const struct daily_facts *daily)
{
    const bool is_only_forked = daily->forked && strcmp(daily->problem, DAILY_PROBLEM_FORK) == 0;
    if (daily->forked)
        attention_say(list, ATTENTION_drift, id, 0,
                      "Charges may be lost, and revoked keys may work again. 'holdfastctl daily' "
                      "on its machine shows which backup. See 'The log does not continue a "
                      "backup' in docs/operate/recovery.md.",
                      "The log of node %s does not continue one of its backups, although there was "
                      "no restore.",
                      id);
    const char *advice = lines[daily->state].advice;
    if (survey_daily_archive_damage(daily))
        advice = FLAWED_ADVICE " The node rewrites the file if its log still has the entries. "
                               "Otherwise restore them from a copy or a backup.";
    if (lines[daily->state].what && !is_only_forked)
        attention_say(list, ATTENTION_backup, id, 0, advice, "The daily backup of node %s %s: %s.",
                      id, lines[daily->state].what, daily->problem);
    if (daily->drift)
        attention_say(list, ATTENTION_drift, id, 0,
                      "'holdfastctl daily' on its machine shows the finding. See 'The audit "
                      "finds drift' in docs/operate/recovery.md.",
                      "A daily audit has found that the books of node %s differ from its log.", id);
}
