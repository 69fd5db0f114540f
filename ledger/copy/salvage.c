/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/salvage.h"

#include "ledger/copy/damage.h"
#include "ledger/store/files.h"
#include "ledger/store/log_cut.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

struct salvage {
    char source[PATH_MAX]; /* the node's log */
    struct log_store_config config;
    struct state_meta checkpoint;
    struct log_store *log; /* of `source`; NULL: it does not open */
    struct salvage_facts facts;
};

/* ---- a log that opens ---- */

/* Leaves out what keeps the log from opening. If that is its newest segment, nothing remains. */
static int open_source(struct salvage *s, struct store_why *why)
{
    int rv = log_damage_open(&s->log, s->source, &s->config, why);
    if (rv != -EUCLEAN)
        return rv;
    rv = log_damage_find_segment(s->source, &s->config.from, why);
    if (rv == 0)
        rv = log_damage_open(&s->log, s->source, &s->config, why);
    if (rv == -EUCLEAN) {
        s->config.skips_bad_frames = true;
        rv = log_damage_open(&s->log, s->source, &s->config, why);
    }
    if (rv == -EUCLEAN)
        return 0;
    return rv;
}

/* ---- its sound entries ---- */

static int find_sound_run(struct salvage *s, uint64_t oldest, struct store_why *why)
{
    const uint64_t index = s->checkpoint.applied_index;
    struct log_range before = {index + 1, index}, after = before;
    uint64_t last = UINT64_MAX;
    int rv = 0;
    if (s->log) {
        last = log_store_last(s->log);
        before.first = MAX(1, MIN(log_store_first(s->log), before.first));
        after.last = MAX(last, index);
        rv = log_damage_find_start(s->source, &s->config, &before, why);
        if (rv == 0)
            rv = log_damage_find_end(s->source, &s->config, &after, why);
    }
    s->facts =
        (struct salvage_facts){.saved = {before.first, after.last},
                               .lacks_start = before.first > oldest,
                               .lacks_end = after.last != last || s->config.skips_bad_frames};
    return rv;
}

static int write_sound_log(const struct salvage *s, const char *dir, struct store_why *why)
{
    const struct log_range saved = s->facts.saved;
    const struct log_entry empty = {
        .index = saved.first, .term = s->checkpoint.applied_term, .kind = ENTRY_BARRIER};
    struct log_store *sound;
    int rv = log_store_open(&sound, dir, LOG_STORE_WRITE, NULL, why);
    if (rv)
        return rv;
    if (saved.first <= saved.last)
        rv = log_copy_range(s->log, sound, saved, why);
    else
        rv = log_store_append(sound, &(struct log_append){&empty, 1}, 1, why);
    log_store_close(sound);
    return rv;
}

/* ---- the whole ---- */

static int extract(struct salvage *s, const char *data, const char *dir, struct store_why *why)
{
    int hold; /* A segment that a running node has trimmed would look damaged. */
    int rv = log_store_hold(files_path(data, "log", s->source), &hold, why);
    if (rv)
        return rv;
    const uint64_t oldest = log_next_segment(s->source, 0);
    rv = damage_read_checkpoint(data, &s->checkpoint, why);
    if (rv == 0)
        rv = open_source(s, why);
    if (rv == 0)
        rv = find_sound_run(s, oldest, why);
    if (rv == 0 && s->facts.saved.last == 0)
        rv = store_why_set(why, -ENODATA, "%s has no checkpoint, and no sound first entry", data);
    if (rv == 0)
        rv = write_sound_log(s, dir, why);
    log_store_close(s->log);
    log_store_unhold(hold);
    return rv;
}

int salvage_take(const char *data, const char *to, const struct copy_watch *watch,
                 struct backup_manifest *out, struct salvage_facts *facts, struct store_why *why)
{
    char dir[PATH_MAX];
    struct salvage s = {0};
    int n = (int)strnlen(to, PATH_MAX);
    while (n > 1 && to[n - 1] == '/')
        n--;
    if (snprintf(dir, sizeof dir, "%.*s.log", n, to) >= (int)sizeof dir)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", to);
    int rv = files_make_dir(dir, why);
    if (rv)
        return rv;
    rv = extract(&s, data, dir, why);
    if (rv == 0)
        rv = backup_take_with_log(data, to, dir, s.facts.saved.last, watch, out, why);
    files_remove(dir);
    if (rv == 0)
        *facts = s.facts;
    return rv;
}
