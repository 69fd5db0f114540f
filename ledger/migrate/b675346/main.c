/* SPDX-License-Identifier: Apache-2.0
 * holdfast-machine: the state machine of the release b675346 as a program (../wire.h).
 * tools/old-programs compiles this file inside that release's source, against its core and its
 * store. The build of today's programs does not compile it.
 *
 * It deletes no dead records. So after a whole log its store has the outcome of every call.
 */
#include "ledger/core/core.h"
#include "ledger/migrate/wire.h"
#include "ledger/store/state_store.h"
#include "proto/hash.h"
#include "proto/text.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CHANGED_MAX = 200000, CHANGES_BYTES_MAX = 32 << 20, CACHE_RECORDS = 500000, SEEN = 65536 };

static struct core_machine *machine;
static struct state_store *store;
static struct state_reader view;
static struct state_changes changes;
static struct store_why why;
static struct old_entry entry;   /* that is being applied */
static struct old_event applied; /* what will be said of it */
static bool damaged;             /* the machine has refused it */

static void tell(struct old_event e, const char *text, size_t n)
{
    e.index = entry.index;
    e.text_n = (uint32_t)n;
    if (fwrite(&e, sizeof e, 1, stdout) != 1 || fwrite(text, 1, n, stdout) != n)
        exit(1);
}

static _Noreturn void fail(const char *cause)
{
    tell((struct old_event){.type = OLD_FAILED, .damaged = damaged}, cause, strlen(cause));
    exit(1);
}

/* ---- the store ---- */
static int get(void *ctx, const void *key, size_t klen, const void **value, size_t *vlen)
{
    return state_reader_get(ctx, key, klen, value, vlen);
}

static int add_change(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    return state_changes_add(ctx, key, klen, value, vlen);
}

static void checkpoint(void)
{
    struct core_position at;
    core_machine_position(machine, &at);
    const struct state_meta meta = {at.index, at.term, at.clock_us, at.chain, {0}};
    if (core_machine_changes(machine, add_change, &changes) != 0)
        fail("out of memory");
    if (state_store_write(store, &changes, &meta, &why) != 0)
        fail(why.text);
    state_changes_clear(&changes);
    core_machine_written(machine);
    if (state_reader_refresh(&view) != 0)
        fail("the records cannot be read");
}

/* A counter of a `*` budget has only the hash of its name. */
static void note_name(struct proto_str name)
{
    static uint8_t seen[SEEN][16];
    uint8_t key[17] = {OLD_TABLE_NAMES};
    struct proto_hash h;
    if (name.n == 0)
        return;
    proto_sha256_of(name.p, name.n, &h);
    uint8_t *slot = seen[(h.b[16] | h.b[17] << 8) % SEEN];
    if (memcmp(slot, h.b, 16) == 0)
        return;
    memcpy(slot, h.b, 16);
    memcpy(key + 1, h.b, 16);
    if (state_changes_add(&changes, key, sizeof key, name.p, name.n) != 0)
        fail("out of memory");
}

/* ---- the observer ---- */
static void on_transfer(void *ctx, const struct core_transfer *t)
{
    struct old_event e = {.type = OLD_TRANSFER,
                          .time_us = t->time_us,
                          .ordinal = t->ordinal,
                          .from = (uint8_t)t->from,
                          .to = (uint8_t)t->to,
                          .kind = (uint8_t)t->kind,
                          .amount = t->amount};
    (void)ctx;
    memcpy(e.org, t->org.b, sizeof e.org);
    memcpy(e.ref, t->ref.b, sizeof e.ref);
    tell(e, "", 0);
}

static void on_accepted(const struct proto_command *c)
{
    if (c->head.kind == PROTO_CMD_org_create || c->head.kind == PROTO_CMD_org_set) {
        struct old_event e = {.type = OLD_ORG};
        memcpy(e.org, c->head.org.b, sizeof e.org);
        tell(e, c->body.org_create.name.p, c->body.org_create.name.n); /* one field list */
    } else if (c->head.kind == PROTO_CMD_key_create) {
        note_name(c->body.key_create.env);
    } else if (c->head.kind == PROTO_CMD_reserve) {
        const struct proto_reserve *r = &c->body.reserve;
        note_name(r->customer);
        note_name(r->user);
        note_name(r->agent);
        note_name(r->env);
        for (uint32_t i = 0; i < r->candidates.n; i++)
            note_name(r->candidates.e[i].model);
    }
}

static void on_result(void *ctx, uint64_t index, uint32_t ordinal, int64_t time_us,
                      const struct proto_command *command, const struct proto_result *result)
{
    static char text[OLD_TEXT_MAX];
    (void)ctx, (void)index;
    if (result->code != PROTO_OK)
        applied.refused++;
    else if (command)
        on_accepted(command);
    if (!entry.texts)
        return;
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_put(&t, "\"command\":");
    if (command)
        proto_command_print(&t, command);
    else
        proto_text_put(&t, "null");
    proto_text_put(&t, ",\"result\":");
    proto_result_print(&t, result);
    tell((struct old_event){.type = OLD_RESULT, .time_us = time_us, .ordinal = ordinal}, text, t.n);
}

static void on_mismatch(void *ctx, uint64_t index, const struct proto_hash *ours,
                        const struct proto_hash *theirs)
{
    (void)ctx, (void)index, (void)ours, (void)theirs;
    applied.disagrees = 1;
}

/* ---- entries ---- */
static void apply(const void *payload)
{
    struct core_outcome out = {0};
    struct core_position at;
    struct proto_batch b;
    struct proto_hash known;
    applied = (struct old_event){.type = OLD_APPLIED};
    if (entry.kind == ENTRY_COMMAND && proto_batch_open(&b, payload, entry.len) &&
        core_machine_chain_at(machine, b.header.check_index, &known))
        applied.checked = b.header.check_index;
    int rv = entry.kind == ENTRY_COMMAND
                 ? core_machine_apply(machine, entry.index, entry.term, payload, entry.len, &out)
                 : core_machine_skip(machine, entry.index, entry.term, (uint8_t)entry.kind, payload,
                                     entry.len);
    damaged = rv == -EPROTO;
    if (rv)
        fail(core_machine_error(machine));
    if (core_machine_changed(machine) >= CHANGED_MAX || changes.n >= CHANGES_BYTES_MAX)
        checkpoint();
    core_machine_position(machine, &at);
    applied.time_us = at.clock_us;
    applied.commands = out.n;
    applied.expired = out.expired;
    memcpy(applied.chain, at.chain.b, sizeof applied.chain);
    tell(applied, "", 0);
}

/* False: the input has ended. */
static bool serve_page(void)
{
    static uint8_t page[OLD_PAGE_MAX];
    struct old_entry e;
    size_t n = 0;
    for (;; n += sizeof e + e.len) {
        if (fread(&e, sizeof e, 1, stdin) != 1)
            return false;
        if (e.index == 0)
            break;
        if (n + sizeof e + e.len > sizeof page)
            fail("a page of entries is too long");
        memcpy(page + n, &e, sizeof e);
        if (fread(page + n + sizeof e, 1, e.len, stdin) != e.len)
            return false;
    }
    for (size_t at = 0; at < n; at += sizeof entry + entry.len) {
        memcpy(&entry, page + at, sizeof entry);
        apply(page + at + sizeof entry);
    }
    return fflush(stdout) == 0;
}

/* ---- life ---- */
static int restore_open(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    return core_machine_restore_open(ctx, key, klen, value, vlen);
}

/* The machine begins where the store stands. */
static void open_machine(const char *dir)
{
    static const uint8_t holds = 11; /* their table */
    static struct state_meta meta;
    if (state_store_open(&store, dir, STATE_STORE_WRITE, NULL, &why) != 0 ||
        state_reader_open(&view, store, &why) != 0)
        fail(why.text);
    if (state_store_forgets(store) != 0 || state_reader_meta(&view, &meta) != 0)
        fail("the position of the state cannot be read");
    const struct core_position at = {meta.applied_index, meta.applied_term, meta.clock_us,
                                     meta.chain};
    const struct core_config config = {.backing = {.ctx = &view, .get = get},
                                       .observer = {.on_transfer = on_transfer,
                                                    .on_result = on_result,
                                                    .on_mismatch = on_mismatch},
                                       .cache_records = CACHE_RECORDS};
    if (core_machine_new(&machine, &config, &at) != 0 ||
        state_reader_scan(&view, &holds, 1, NULL, 0, restore_open, machine) != 0)
        fail("the state is damaged");
    state_changes_init(&changes);
    struct old_event ready = {.type = OLD_READY, .time_us = at.clock_us};
    memcpy(ready.chain, at.chain.b, sizeof ready.chain);
    entry.index = at.index;
    tell(ready, "", 0);
}

int main(int argc, char **argv)
{
    if (argc != 3 || strcmp(argv[1], OLD_WIRE_VERSION) != 0) {
        (void)fputs("holdfast-machine: 'holdfast-ledger migrate' and holdfast-replay start this "
                    "program. tools/old-programs builds the one that fits them.\n",
                    stderr);
        return 2;
    }
    open_machine(argv[2]);
    if (fflush(stdout) != 0)
        return 1;
    while (serve_page())
        continue;
    checkpoint();
    return 0;
}
