/* SPDX-License-Identifier: Apache-2.0
 * spoil-state DIR: makes the checkpoint of a stopped node lie: one nano-dollar more for every
 * organisation. The database and its checksums stay sound, so only the chain can tell.
 */
#include "ledger/core/record.h"
#include "ledger/store/files.h"
#include "ledger/store/state_store.h"

#include <stdio.h>
#include <string.h>

static int spoil(void *changes, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct core_org org;
    if (core_record_whole(CORE_TABLE_org, vlen) != sizeof org)
        return 0;
    memcpy(&org, value, vlen);
    org.account[0]++;
    return state_changes_add(changes, key, klen, &org, vlen);
}

int main(int argc, char **argv)
{
    const uint8_t table = CORE_TABLE_org;
    char path[PATH_MAX];
    struct state_store *state = NULL;
    struct state_reader view = {0};
    struct state_changes changes;
    struct state_meta meta;
    struct store_why why = {""};
    if (argc != 2)
        return 2;
    state_changes_init(&changes);
    int rv =
        state_store_open(&state, files_path(argv[1], "state", path), STATE_STORE_WRITE, NULL, &why);
    if (rv == 0)
        rv = state_reader_open(&view, state, &why);
    if (rv == 0)
        rv = state_reader_meta(&view, &meta);
    if (rv == 0)
        rv = state_reader_scan(&view, &table, 1, NULL, 0, spoil, &changes);
    state_reader_close(&view);
    if (rv == 0)
        rv = state_store_write(state, &changes, &meta, &why);
    const size_t n = changes.count;
    printf("%zu organisations: %s %s\n", n, strerror(-rv), why.text);
    state_changes_close(&changes);
    state_store_close(state);
    return rv == 0 && n > 0 ? 0 : 1;
}
