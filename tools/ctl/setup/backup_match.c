/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/setup/backup_match.h"

#include "proto/base/typed.h"
#include "proto/wire/hash.h"
#include "tools/ctl/setup/document.h"
#include "tools/ctl/setup/prose.h"
#include "tools/ctl/setup/successor.h"

#include <stdlib.h>

#define START_OVER                                                                                 \
    "Move %s aside. Then copy the lost machine's configuration to %s if you have it, and repeat "  \
    "this command"

/* Reads the credential that a client would send for this file. Returns false if it cannot. */
typedef bool credential_reader(const char *path, struct proto_hash *out);

static bool read_token(const char *path, struct proto_hash *out)
{
    char why[BASE_TYPED_WHY];
    char *token = base_typed_key_file(path, DISK_FILE_MAX, why);
    if (!token)
        return false;
    proto_key_hash(proto_str_of(token), out);
    base_typed_free(token);
    return true;
}

static bool read_vault(const char *path, struct proto_hash *out)
{
    char why[VAULT_ERROR];
    struct vault key;
    if (vault_read(&key, path, why) < 0)
        return false;
    vault_proof(&key, out);
    vault_wipe(&key);
    return true;
}

static const struct secret {
    const char *file;
    credential_reader *read;
    const char *list; /* The field of `holdfast-ledger inspect` that contains its fingerprint. */
    const char *consequence;
} secrets[] = {
    {"operator.token", read_token, "token_fingerprints", "operator commands will be rejected"},
    {"courier.token", read_token, "token_fingerprints", "alerts will not be delivered"},
    {"people.token", read_token, "token_fingerprints", "members will not be able to sign in"},
    {"batches.token", read_token, "token_fingerprints", "batches will not be settled"},
    {"billing.token", read_token, "token_fingerprints", "card payments will not be booked"},
    {DOCUMENT_TOKEN_FILE, read_token, "token_fingerprints", "providers cannot be edited"},
    {"vault.key", read_vault, "vault_fingerprints", "email addresses will be unreadable"},
    {0},
};

enum verdict { UNKNOWN, SAME, DIFFERENT };

static enum verdict compare(const struct setup *s, yyjson_mut_val *facts, const struct secret *one)
{
    struct proto_hash hash;
    char text[PROTO_HASH_TEXT];
    yyjson_mut_val *list = yyjson_mut_obj_get(facts, one->list);
    if (yyjson_mut_arr_size(list) == 0 ||
        !one->read(disk_path(s->place.dir, one->file).text, &hash))
        return UNKNOWN;
    proto_sha256_of(hash.b, sizeof hash.b, &hash); /* The ledger stores only this second hash. */
    (void)proto_hash_print(&hash, text);
    JSON_EACH (prefix, list)
        if (yyjson_mut_is_str(prefix) && strstr(text, yyjson_mut_get_str(prefix)) == text)
            return SAME;
    return DIFFERENT;
}

static bool shares_a_secret(const struct setup *s, yyjson_mut_val *facts)
{
    for (const struct secret *one = secrets; one->file; one++)
        if (compare(s, facts, one) == SAME)
            return true;
    return false;
}

static bool shares_a_cluster(const struct successor *installed, yyjson_mut_val *facts)
{
    struct proto_uuid cluster;
    return proto_uuid_parse(admin_text_of(facts, "cluster"), &cluster) &&
           former_has(&installed->former, &cluster);
}

/* A configuration from `init` records no organisation, and a backup in the first format shows none. */
static bool has_another_org(const struct setup *s, yyjson_mut_val *facts)
{
    const char *own = setup_text(s->record, "org"), *first = setup_text(facts, "first_org");
    return own[0] && first[0] && strcmp(own, first) != 0 &&
           strcmp(own, setup_text(facts, "org")) != 0;
}

/* A restore without the configuration keeps the organisation, but starts a new installation. */
static bool replaced_that_installation(const struct setup *s, yyjson_mut_val *facts)
{
    yyjson_mut_val *origin = yyjson_mut_obj_get(s->record, "backup");
    return strcmp(setup_text(origin, "cluster"), setup_text(facts, "cluster")) == 0;
}

static int check_unrelated(struct setup *s, yyjson_mut_val *facts)
{
    const char *dir = s->place.dir;
    struct disk_path in_the_way = disk_format("%s", dir);
    if (s->place.system)
        in_the_way = disk_format("%s and %s", dir, s->place.data.text);
    if (has_another_org(s, facts) || replaced_that_installation(s, facts))
        return ctl_fail(s->c, CTL_USAGE, "exists",
                        "the configuration and the backup belong to different installations, so "
                        "nothing was restored. " START_OVER,
                        in_the_way.text, dir);
    prose_warn(s->c,
               "cannot confirm that the configuration belongs to this "
               "backup. If it does not, stop Holdfast. " START_OVER ".",
               in_the_way.text, dir);
    return CTL_OK;
}

static void warn_of_rotated_secrets(const struct setup *s, yyjson_mut_val *facts)
{
    bool warned = false;
    for (const struct secret *one = secrets; one->file; one++) {
        if (compare(s, facts, one) != DIFFERENT)
            continue;
        prose_warn(s->c, "%s does not match the backup, so %s.", one->file, one->consequence);
        warned = true;
    }
    if (warned)
        disk_print(stderr, "To fix this, see docs/operate/recovery.md#rotated-secrets\n");
}

/* Returns "" if the edge does not use shared providers. */
static struct disk_path providers_key_path(const struct setup *s)
{
    struct disk_path result = {""};
    struct base_conf *conf = NULL;
    char why[BASE_CONF_ERROR], *path = NULL;
    if (base_conf_load(&conf, disk_path(s->place.dir, "edge.conf").text, why) == 0 &&
        base_conf_path_of(conf, "edge", "providers_key", false, &path, why) == 0 && path)
        result = disk_format("%s", path);
    free(path);
    base_conf_free(conf);
    return result;
}

/* An edge that cannot decrypt the shared providers never becomes ready. */
static int check_providers_key(struct setup *s, yyjson_mut_val *facts)
{
    uint8_t bytes[PROTO_PROVIDERS_SEALED_MAX];
    char why[VAULT_ERROR];
    struct vault key;
    const struct disk_path path = providers_key_path(s);
    const struct proto_str hex = admin_text_of(facts, "sealed_providers");
    const struct proto_str sealed = {(const char *)bytes, hex.n / 2};
    if (sealed.n == 0 || sealed.n > sizeof bytes || !proto_hex_parse(hex, bytes, sealed.n))
        return CTL_OK;
    if (path.text[0] == '\0' || vault_read(&key, path.text, why) < 0)
        return CTL_OK;
    const uint64_t version = yyjson_mut_get_uint(yyjson_mut_obj_get(facts, "providers_version"));
    char *document = providers_open(&key, (uint32_t)version, sealed);
    vault_wipe(&key);
    if (!document)
        return ctl_fail(s->c, CTL_USAGE, "files",
                        "%s cannot decrypt the shared providers in this backup, so nothing was "
                        "restored. Put back the key from the time of the backup. If it is lost, "
                        "move this file aside to restore without the shared providers",
                        path.text);
    base_typed_free(document);
    return CTL_OK;
}

bool backup_match_lacks_providers_key(const struct setup *s)
{
    const struct disk_path usual = disk_path(s->place.dir, DOCUMENT_KEY_FILE);
    return !disk_has(s->place.dir, DOCUMENT_KEY_FILE) &&
           strcmp(providers_key_path(s).text, usual.text) == 0;
}

int backup_match_check(struct setup *s)
{
    struct successor installed = {.s = s};
    yyjson_mut_val *facts = NULL;
    int rv = successor_read(&installed);
    if (rv != CTL_OK)
        return rv;
    if (setup_inspect_backup(s, s->backup.readable, &facts) != CTL_OK) {
        s->c->error[0] = '\0'; /* The restore itself decides whether the backup is usable. */
        return CTL_OK;
    }
    s->backup.has_first_format = yyjson_mut_is_true(yyjson_mut_obj_get(facts, "first_format"));
    if (!shares_a_cluster(&installed, facts) && !shares_a_secret(s, facts))
        rv = check_unrelated(s, facts);
    if (rv == CTL_OK)
        rv = check_providers_key(s, facts);
    if (rv == CTL_OK)
        warn_of_rotated_secrets(s, facts);
    return rv;
}
