/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/daily/record.h"

#include "ledger/store/files.h"
#include "proto/base/check.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>
#include <yyjson.h>

#define FILE_NAME "DAILY"
enum { FILE_MAX = 16384 };

#define NUMBERS(X)                                                                                 \
    X(log_verified)                                                                                \
    X(due_us)                                                                                      \
    X(began_us) X(backup_us) X(audited_us) X(index) X(assumed) X(verified) X(archive_verified)
#define FLAGS(X) X(running) X(accepted) X(chosen_folder) X(off_disk)
#define TEXTS(X)                                                                                   \
    X(problem, problem.text)                                                                       \
    X(backup, backup)                                                                              \
    X(before_gap, before_gap)                                                                      \
    X(digest, digest)                                                                              \
    X(drift, drift.text)                                                                           \
    X(fork, fork) X(archive_damage, archive_damage.text) X(archive_loss, archive_loss.text)

static const char *text_of(yyjson_val *object, const char *key)
{
    const char *text = yyjson_get_str(yyjson_obj_get(object, key));
    return text ? text : "";
}

static int decode(const struct node_config *config, yyjson_val *object, struct daily_record *r)
{
    enum daily_state state;
    if (!daily_state_parse(proto_str_of(text_of(object, "state")), &state))
        return -EUCLEAN;
    if (strcmp(text_of(object, "cluster"), proto_uuid_string(&config->cluster.uuid).text) != 0)
        return -ENOENT;
    r->state = state;
#define X(key) r->key = yyjson_get_sint(yyjson_obj_get(object, #key));
    NUMBERS(X)
#undef X
#define X(key) r->key = yyjson_get_bool(yyjson_obj_get(object, #key));
    FLAGS(X)
#undef X
#define X(key, field) (void)snprintf(r->field, sizeof r->field, "%s", text_of(object, #key));
    TEXTS(X)
#undef X
    return 0;
}

bool daily_is_chosen_folder(const struct node_config *config, const char *folder)
{
    const char *slash = strrchr(config->data, '/');
    if (slash == NULL)
        return folder[0] == '/';
    return strncmp(folder, config->data, (size_t)(slash - config->data) + 1) != 0;
}

int daily_record_read(const struct node_config *config, struct daily_record *out)
{
    char path[PATH_MAX], text[FILE_MAX];
    *out = (struct daily_record){0};
    const int fd = open(files_path(config->data, FILE_NAME, path), O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return -errno;
    (void)fcntl(fd, F_SETFL, O_NOATIME); /* The node's loop must not wait for a write. */
    const ssize_t n = read(fd, text, sizeof text);
    (void)close(fd);
    if (n < 0)
        return -EIO;
    yyjson_doc *doc = yyjson_read(text, (size_t)n, YYJSON_READ_ALLOW_INVALID_UNICODE);
    const int rv = decode(config, yyjson_doc_get_root(doc), out);
    yyjson_doc_free(doc);
    return rv;
}

char *daily_record_json(const struct node_config *config, const struct daily_record *r)
{
    const struct proto_printed cluster = proto_uuid_string(&config->cluster.uuid);
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    yyjson_mut_val *object = yyjson_mut_obj(doc);
    yyjson_mut_obj_add_str(doc, object, "cluster", cluster.text);
    yyjson_mut_obj_add_str(doc, object, "state", daily_state_name(r->state));
#define X(key, field) yyjson_mut_obj_add_str(doc, object, #key, r->field);
    TEXTS(X)
#undef X
#define X(key) yyjson_mut_obj_add_sint(doc, object, #key, r->key);
    NUMBERS(X)
#undef X
#define X(key) yyjson_mut_obj_add_bool(doc, object, #key, r->key);
    FLAGS(X)
#undef X
    char *text = yyjson_mut_val_write(
        object, YYJSON_WRITE_ALLOW_INVALID_UNICODE | YYJSON_WRITE_NEWLINE_AT_END, NULL);
    yyjson_mut_doc_free(doc);
    CHECK(text != NULL);
    return text;
}

int daily_record_write(const struct node_config *config, const struct daily_record *r,
                       struct store_why *why)
{
    char *text = daily_record_json(config, r);
    const int rv = files_write_text(config->data, FILE_NAME, text, why);
    free(text);
    return rv;
}
