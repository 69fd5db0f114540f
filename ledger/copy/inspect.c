/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/inspect.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/format.h"
#include "ledger/copy/state_copy.h"
#include "ledger/core/operator_org.h"
#include "ledger/core/people/site.h"
#include "ledger/core/providers.h"
#include "ledger/core/setting.h"
#include "ledger/store/files.h"
#include "proto/message/lone.h"
#include "proto/secret/foreign.h"

#include <errno.h>
#include <sys/param.h>

static int count_foreign_key(void *ctx, const void *key, size_t klen, const void *value,
                             size_t vlen)
{
    struct inspection *found = ctx;
    struct core_apikey record = {0};
    (void)key, (void)klen;
    memcpy(&record, value, MIN(vlen, sizeof record));
    if (!record.revoked && foreign_is_public(core_str(record.public, record.public_n)))
        found->foreign_keys++;
    return 0;
}

static int count_org(struct disk_machine *m, uint32_t number, struct inspection *found)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, number);
    const struct proto_uuid *id = core_get(m->core, &k);
    if (!id)
        return -EUCLEAN;
    if (number == 1)
        found->first_org = *id;
    const struct core_org *org = core_org_get(m->core, id);
    if (!org || org->paused == CORE_ORG_DELETED)
        return 0;
    found->channels += org->live_channels;
    core_key_org_bytes(&k, CORE_TABLE_people, id, "", 0);
    const struct core_people *people = core_get(m->core, &k);
    if (people)
        found->members += people->live_users;
    core_key_org_bytes(&k, CORE_TABLE_key, id, "", 0);
    return state_reader_scan(&m->view, k.b, k.n, NULL, 0, count_foreign_key, found);
}

static void read_operator_org(struct core_machine *m, struct inspection *found)
{
    const struct proto_uuid *id = core_operator_org(m, proto_str_of(""));
    if (!id)
        return;
    const struct core_org *org = core_org_get(m, id);
    found->org = *id;
    memcpy(found->org_name, org->name, MIN(org->name_n, PROTO_NAME_MAX));
}

static struct inspect_fingerprint fingerprint_of(const struct proto_hash *stored)
{
    struct inspect_fingerprint out = {""};
    char text[PROTO_HASH_TEXT];
    memcpy(out.text, proto_hash_print(stored, text), sizeof out.text - 1);
    return out;
}

static void read_fingerprints(struct core_machine *m, struct inspection *found)
{
    const struct core_site *site = core_site_get(m);
    if (site)
        found->vault = fingerprint_of(&site->vault);
    found->tokens[found->n_tokens++] = fingerprint_of(&m->group.operator_hash);
    for (uint32_t i = 0; i < m->group.services && found->n_tokens <= CORE_SERVICES_MAX; i++) {
        struct core_key k;
        core_key_number(&k, CORE_TABLE_service, i + 1);
        const struct core_service *service = core_get(m, &k);
        if (service && !service->revoked)
            found->tokens[found->n_tokens++] = fingerprint_of(&service->cred);
    }
}

static void read_providers(struct core_machine *m, struct inspection *found)
{
    const struct core_site *site = core_site_record(m);
    if (!site || site->providers_version == 0)
        return;
    struct proto_writer to =
        proto_writer_over(found->sealed_providers, sizeof found->sealed_providers);
    found->providers_version = site->providers_version;
    found->sealed_providers_n = core_providers_sealed(m, site->providers_version, &to).n;
}

static int read_records(struct disk_machine *m, struct inspection *found, struct store_why *why)
{
    struct core_machine *core = m->core;
    found->level = core_machine_level(core);
    found->last_service = core->group.services;
    read_providers(core, found);
    for (enum lone_setting setting = 0; setting < LONE_SETTINGS; setting++)
        if (core_setting_get(core, proto_str_of(lone_setting_name(setting))))
            found->settings |= 1u << setting;
    read_operator_org(core, found);
    read_fingerprints(core, found);
    for (uint32_t i = 0; i < core->group.orgs; i++)
        if (count_org(m, i + 1, found) != 0)
            return store_why_set(why, -EUCLEAN, "organisation %u of the backup cannot be read",
                                 i + 1);
    return 0;
}

static int read_state(const char *from, struct inspection *found, struct store_why *why)
{
    char dir[PATH_MAX];
    struct state_store *state;
    struct disk_machine machine = {0};
    int rv = state_store_open(&state, files_path(from, "state", dir), STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = disk_machine_open(&machine, &(struct disk_machine_config){.store = state}, why);
    if (rv == 0)
        rv = read_records(&machine, found, why);
    disk_machine_close(&machine);
    state_store_close(state);
    return rv;
}

/* LMDB may crash on a damaged page, so the hash comes first. */
static int check_state(const char *from, const struct backup_manifest *m, struct store_why *why)
{
    char path[PATH_MAX];
    const int rv = state_copy_check(files_path(from, "state/data.mdb", path), m->state_bytes,
                                    &m->state_sum, why);
    if (rv == -EUCLEAN)
        return store_why_set(why, rv, "%s is damaged: its hash is not the one in the manifest",
                             path);
    return rv;
}

int inspect_backup(const char *from, struct inspection *out, struct store_why *why)
{
    struct inspection found = {.level = PROTO_LEVEL_FIRST};
    const int age = format_check_copy(from, why);
    if (age == -ENOTSUP)
        return age;
    found.has_first_format = age == -ENOEXEC;
    int rv = backup_manifest_read(from, &found.manifest, why);
    if (rv == 0)
        rv = check_state(from, &found.manifest, why);
    if (rv == 0 && age == 0)
        rv = read_state(from, &found, why);
    if (rv == 0)
        *out = found;
    return rv;
}
