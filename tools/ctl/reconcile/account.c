/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/account.h"

#include "proto/base/check.h"
#include "proto/base/clock.h"
#include "proto/base/typed.h"
#include "proto/text/each.h"
#include "tools/ctl/host/owner.h"
#include "tools/ctl/host/rights.h"
#include "tools/ctl/reconcile/judge.h"

#include <ctype.h>
#include <fcntl.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

/* The sandbox and the owners of a system installation know this name (tools/ctl/setup). */
static struct disk_path key_file(enum daily_account kind)
{
    return disk_format("%s-reporting.key", daily_account_name(kind));
}

static struct disk_path outcome_file(enum daily_account kind)
{
    return disk_format(DAILY_BILL_FILE, daily_account_name(kind));
}

bool account_is_connected(const struct own_node *node, enum daily_account kind)
{
    return disk_has(node->place.dir, key_file(kind).text);
}

void account_close(struct account *account)
{
    explicit_bzero(account->key, sizeof account->key);
}

int account_set_key(struct ctl *c, struct account *account, const char *key)
{
    size_t n = 0;
    while (isgraph((unsigned char)key[n]))
        n++;
    if (n == 0 || n > ACCOUNT_KEY_MAX || key[n] != '\0')
        return ctl_fail(c, CTL_USAGE, "config",
                        "a reporting key has 1 to %d printable ASCII characters, and no space",
                        ACCOUNT_KEY_MAX);
    memcpy(account->key, key, n + 1);
    return CTL_OK;
}

int account_add_id(struct ctl *c, struct tally_ids *ids, const char *text, int until)
{
    unsigned i = 0, most = TALLY_IDS_MAX;
    if (strcmp(text, TALLY_OTHER_KEYS) == 0 || tally_until(ids, TALLY_OTHER_KEYS) != 0)
        most++;
    while (i < ids->n && strcmp(ids->e[i].text, text) != 0)
        i++;
    if (i == most)
        return ctl_fail(c, CTL_USAGE, "config", "an account has at most %d ids of one kind",
                        TALLY_IDS_MAX);
    if (i == ids->n) {
        ids->e[ids->n++].until = 0;
        (void)snprintf(ids->e[i].text, sizeof ids->e[i].text, "%s", text);
    }
    ids->e[i].until = MAX(ids->e[i].until, until);
    return CTL_OK;
}

/* ---- the operator's file. A set of ids is an object, with each id's `until` or null ---- */

static int read_ids(struct ctl *c, yyjson_val *object, struct tally_ids *ids)
{
    const int oldest = (int)(base_wall_us() / BILL_DAY_US) - 2 * JUDGE_DAYS;
    int rv = CTL_OK;
    JSON_EACH_FIELD (id, day, object) {
        const int until = yyjson_is_int(day) ? yyjson_get_int(day) : TALLY_FOR_EVER;
        if (rv == CTL_OK && until > oldest)
            rv = account_add_id(c, ids, yyjson_get_str(id), until);
    }
    return rv;
}

static void write_ids(yyjson_mut_doc *doc, const char *name, const struct tally_ids *ids)
{
    yyjson_mut_val *object = yyjson_mut_obj_add_obj(doc, yyjson_mut_doc_get_root(doc), name);
    for (const struct tally_id *id = ids->e; id < ids->e + ids->n; id++) {
        if (id->until == TALLY_FOR_EVER)
            yyjson_mut_obj_add_null(doc, object, id->text);
        else
            yyjson_mut_obj_add_int(doc, object, id->text, id->until);
    }
}

static int decode(struct ctl *c, const char *path, yyjson_val *root, struct account *out)
{
    const char *key = yyjson_get_str(yyjson_obj_get(root, "key"));
    const char *url = yyjson_get_str(yyjson_obj_get(root, "base_url"));
    int rv = CTL_USAGE;
    if (key && url)
        rv = account_set_key(c, out, key);
    if (rv == CTL_OK)
        rv = read_ids(c, yyjson_obj_get(root, "providers"), &out->providers);
    if (rv == CTL_OK)
        rv = read_ids(c, yyjson_obj_get(root, "ours"), &out->ours);
    if (rv == CTL_OK)
        rv = read_ids(c, yyjson_obj_get(root, "accepted"), &out->accepted);
    if (rv != CTL_OK || out->ours.n == 0 || out->providers.n == 0)
        return ctl_fail(c, CTL_USAGE, "config", "%s is damaged: use --disconnect, and --connect",
                        path);
    (void)snprintf(out->base_url, sizeof out->base_url, "%s", url);
    return CTL_OK;
}

static int read_file(struct ctl *c, const char *path, struct account *out)
{
    char why[BASE_TYPED_WHY];
    struct stat st;
    size_t n;
    if (stat(path, &st) == 0 && (st.st_mode & (S_IRWXG | S_IRWXO)) != 0)
        return ctl_fail(c, CTL_USAGE, "config",
                        "%s is open to other users: give it the mode 600, and replace the key if "
                        "they may have read it",
                        path);
    char *text = base_typed_read(path, DISK_FILE_MAX, &n, why);
    if (!text)
        return ctl_fail(c, CTL_USAGE, "config", "%s: %s", path, why);
    yyjson_doc *doc = yyjson_read(text, n, 0);
    const int rv = decode(c, path, yyjson_doc_get_root(doc), out);
    yyjson_doc_free(doc);
    base_typed_free(text);
    return rv;
}

int account_load(struct ctl *c, const struct own_node *node, enum daily_account kind,
                 struct account *out)
{
    *out = (struct account){.kind = kind, .name = daily_account_name(kind)};
    if (!account_is_connected(node, kind))
        return CTL_OK;
    int rv = rights_lower(c, &node->place);
    if (rv == CTL_OK)
        rv = read_file(c, disk_path(node->place.dir, key_file(kind).text).text, out);
    (void)rights_restore();
    return rv;
}

static char *encode(const struct account *account)
{
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *root = yyjson_mut_obj(doc);
    yyjson_mut_doc_set_root(doc, root);
    yyjson_mut_obj_add_str(doc, root, "key", account->key);
    yyjson_mut_obj_add_str(doc, root, "base_url", account->base_url);
    write_ids(doc, "providers", &account->providers);
    write_ids(doc, "ours", &account->ours);
    write_ids(doc, "accepted", &account->accepted);
    char *text = yyjson_mut_write(doc, YYJSON_WRITE_PRETTY | YYJSON_WRITE_NEWLINE_AT_END, NULL);
    yyjson_mut_doc_free(doc);
    CHECK(text != NULL);
    return text;
}

int account_save(struct ctl *c, const struct own_node *node, const struct account *account)
{
    const struct place *p = &node->place;
    const struct disk_path name = key_file(account->kind);
    char *text = encode(account);
    int rv = rights_lower(c, p);
    rights_restore_for_top(p);
    if (rv == CTL_OK)
        rv = disk_write(c, p->dir, name.text, text, 0600);
    if (rv == CTL_OK)
        rv = owner_give_file(c, p, disk_path(p->dir, name.text).text);
    (void)rights_restore();
    base_typed_free(text);
    return rv;
}

int account_remove(struct ctl *c, const struct own_node *node, enum daily_account kind)
{
    int rv = rights_lower(c, &node->place);
    rights_restore_for_top(&node->place);
    if (rv == CTL_OK)
        rv = disk_remove(c, node->place.dir, key_file(kind).text);
    (void)rights_restore();
    rights_resume(node->user);
    if (rv == CTL_OK)
        rv = disk_remove(c, node->data.text, outcome_file(kind).text);
    (void)rights_restore();
    return rv;
}

/* ---- the node's file ---- */

struct daily_bill account_outcome(const struct own_node *node, enum daily_account kind)
{
    char line[PROTO_REASON_MAX + 1] = "";
    rights_resume(node->user);
    const int fd = open(disk_path(node->data.text, outcome_file(kind).text).text,
                        O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    (void)rights_restore();
    if (fd < 0)
        return (struct daily_bill){0};
    const ssize_t n = read(fd, line, PROTO_REASON_MAX);
    (void)close(fd);
    return daily_bill_parse(n > 0 ? line : "");
}

bool account_can_publish(const struct own_node *node)
{
    rights_resume(node->user);
    const bool has_data = disk_has(node->data.text, "vote");
    (void)rights_restore();
    return has_data;
}

int account_publish(struct ctl *c, const struct own_node *node, enum daily_account kind,
                    const struct daily_bill *outcome)
{
    char line[PROTO_REASON_MAX + 1];
    if (!account_can_publish(node))
        return CTL_OK;
    daily_bill_print(outcome, line);
    rights_resume(node->user);
    const int rv = disk_write(c, node->data.text, outcome_file(kind).text, line, 0600);
    (void)rights_restore();
    return rv;
}
