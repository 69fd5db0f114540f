/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/grow/superseded.h"

#include "proto/base/file.h"
#include "proto/message/added_edges.h"
#include "tools/certs/revoke.h"

#include <dirent.h>
#include <stdlib.h>

#define LIST "superseded.txt"
#define HEAD "# Added edges had these keys before 'holdfastctl certs init --force'.\n"

static void print_key(FILE *f, const char *dir, const char *file)
{
    struct certs_error error;
    struct certs_keys keys;
    const struct proto_str name = {file, (uint32_t)strcspn(file, ".")};
    if (added_edge_number(name) == 0 || strcmp(file + name.n, ".pem") != 0)
        return;
    if (certs_keys_find(dir, disk_path(dir, file).text, &keys, &error) == 0)
        disk_print(f, "%s  %s\n", keys.one[0].key, file);
}

char *superseded_collect(const char *dir)
{
    struct disk_text text;
    FILE *f = disk_text_open(&text);
    DIR *files = opendir(dir);
    if (files != NULL) {
        for (const struct dirent *file; (file = readdir(files)) != NULL;)
            print_key(f, dir, file->d_name);
        (void)closedir(files);
    }
    return disk_text_close(&text);
}

static char *read_list(const char *dir)
{
    return base_file_read(disk_path(dir, LIST).text, DISK_FILE_MAX, NULL);
}

int superseded_add(struct ctl *c, const char *dir, const char *lines)
{
    if (lines[0] == '\0')
        return CTL_OK;
    struct disk_text text;
    FILE *f = disk_text_open(&text);
    char *earlier = read_list(dir);
    disk_print(f, "%s%s", earlier != NULL ? earlier : HEAD, lines);
    char *list = disk_text_close(&text);
    const int rv = disk_write(c, dir, LIST, list, 0644);
    free(list);
    free(earlier);
    return rv;
}

bool superseded_has(const char *dir, const char *key_id)
{
    char *list = read_list(dir);
    const bool is_listed = list != NULL && strstr(list, key_id) != NULL;
    free(list);
    return is_listed;
}
