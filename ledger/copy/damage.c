/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/damage.h"

#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "ledger/store/log_damage.h"
#include "ledger/store/log_mark.h"
#include "ledger/store/repairs.h"

#include <errno.h>
#include <inttypes.h>

/* In a child process. */
static int check_state(const char *dir, void *unused, struct store_why *why)
{
    struct state_store *state;
    (void)unused;
    int rv = state_store_open(&state, dir, STATE_STORE_LIVE, NULL, why);
    if (rv)
        return rv;
    rv = state_store_check(state, UINT64_MAX, why);
    state_store_close(state);
    return rv;
}

/* In a child process. A state that does not open needs no mark, because each start opens it. */
static int mark_state(const char *dir, void *unused, struct store_why *why)
{
    struct state_store *state;
    (void)unused;
    const int rv = state_store_open(&state, dir, STATE_STORE_LIVE, NULL, why);
    if (rv)
        return rv;
    state_store_mark_damaged(state);
    state_store_close(state);
    return 0;
}

bool damage_find_in_state(const char *data, struct store_why *why)
{
    char dir[PATH_MAX];
    struct store_why ignored;
    if (data_dir_apart(files_path(data, "state", dir), check_state, NULL, &ignored) != -EUCLEAN)
        return false;
    const char *fault = "has a damaged record";
    if (data_dir_apart(dir, mark_state, NULL, &ignored) != 0)
        fault = "is damaged";
    (void)store_why_set(why, -EUCLEAN,
                        "state %.400s %s: restart the node, which then makes its state again", dir,
                        fault);
    return true;
}

int damage_report_log(const char *data, struct store_why *why)
{
    char dir[PATH_MAX];
    const struct store_why cause = *why;
    log_damage_mark(files_path(data, "log", dir));
    return store_why_set(why, -EUCLEAN,
                         "the log is damaged: restart the node, which then repairs it "
                         "or says what to do (%.400s)",
                         cause.text);
}

/* In a child process. The state is read first, because a running node moves both ends forward. */
static int check_log_end(const char *data, void *unused, struct store_why *why)
{
    char dir[PATH_MAX];
    struct state_meta checkpoint;
    struct log_store *log;
    (void)unused;
    int rv = damage_read_checkpoint(data, &checkpoint, why);
    if (rv == 0)
        rv = log_store_open(&log, files_path(data, "log", dir), LOG_STORE_LIVE, NULL, why);
    if (rv)
        return rv;
    const uint64_t last = log_store_last(log);
    const unsigned segments = log_store_segments(log);
    log_store_close(log);
    if (last != 0 && last < checkpoint.applied_index)
        return store_why_set(why, -EUCLEAN,
                             "%s ends at entry %" PRIu64 ", but the state stands at entry %" PRIu64,
                             dir, last, checkpoint.applied_index);
    if (segments == 0 && log_gap_read(data).first == 0)
        return store_why_set(why, -EUCLEAN, "%s has no segment", dir);
    return 0;
}

int damage_check_log_end(const char *data, struct store_why *why)
{
    return data_dir_apart(data, check_log_end, NULL, why);
}

bool damage_find_in_log(const char *data, struct store_why *why)
{
    char dir[PATH_MAX];
    struct store_why cause;
    int hold = -1;
    int rv = log_store_hold(files_path(data, "log", dir), &hold, &cause);
    if (rv == 0)
        rv = log_damage_check(dir, &cause);
    if (rv == 0)
        rv = damage_check_log_end(data, &cause);
    log_store_unhold(hold);
    if (rv != -EUCLEAN)
        return false;
    *why = cause;
    (void)damage_report_log(data, why);
    return true;
}

int damage_read_checkpoint(const char *data, struct state_meta *out, struct store_why *why)
{
    char dir[PATH_MAX];
    struct state_store *state;
    struct state_reader view;
    int rv = state_store_open(&state, files_path(data, "state", dir), STATE_STORE_LIVE, NULL, why);
    if (rv)
        return rv;
    rv = state_reader_open(&view, state, why);
    if (rv == 0) {
        rv = state_reader_meta(&view, out);
        if (rv)
            (void)store_why_set(why, rv, "%s: its position cannot be read", dir);
        state_reader_close(&view);
    }
    state_store_close(state);
    return rv;
}
