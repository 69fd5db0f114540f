/* SPDX-License-Identifier: Apache-2.0
 * Reads what `holdfast.sh login` has stored in ~/.holdfast. The file `key` has the API's address in
 * its first line, and the key in its second. The file `ca.crt` has private CAs.
 */
#include "tools/run/run.h"

#include "proto/base/typed.h"
#include "proto/net/pem.h"

#include <err.h>
#include <errno.h>
#include <stdio.h>

enum { KEY_FILE_MAX = 2 * RUN_URL_MAX };

static char *read_stored(const char *name, size_t max)
{
    char path[PATH_MAX], why[BASE_TYPED_WHY];
    const char *home = run_variable("HOME");
    if (home == NULL)
        return NULL;
    (void)snprintf(path, sizeof path, "%s/.holdfast/%s", home, name);
    char *text = base_typed_read(path, max, NULL, why);
    if (text == NULL && errno != ENOENT && errno != ENOTDIR && errno != EACCES)
        warnx("%s: %s", path, why);
    return text;
}

static bool take_lines(struct run *r, char *text)
{
    static const char white_space[] = " \t\n";
    char *rest = NULL;
    const char *url = strtok_r(text, white_space, &rest);
    const char *key = strtok_r(NULL, white_space, &rest);
    if (url != NULL && r->url_given && strcmp(r->url, url) != 0) {
        warnx(RUN_STORED_KEY " is not used, because it is for another address than %s", r->url);
        return false;
    }
    if (url == NULL || key == NULL || !run_address_set(r, url)) {
        warnx(RUN_STORED_KEY " is missing an address or a key: sign in again");
        return false;
    }
    r->parent_key = key;
    r->parent_source = RUN_STORED_KEY;
    return true;
}

bool run_stored_key_take(struct run *r)
{
    r->stored_key = read_stored("key", KEY_FILE_MAX);
    if (r->stored_key == NULL || !take_lines(r, r->stored_key))
        return false;
    r->stored_ca = read_stored("ca.crt", PEM_BUNDLE_BYTES_MAX);
    return true;
}
