/* SPDX-License-Identifier: Apache-2.0
 * The server keeps all strings of a request's head in one buffer, where ASan cannot see a read
 * beyond one of them. These wrappers give the handlers a copy of exactly the string's size.
 */
#include "proto/http/request.h"
#include "tests/fuzz/edge/rig.h"
#include "tests/fuzz/fuzz.h"

#include <pthread.h>

struct copy {
    struct copy *next;
    char *text;
};

static struct copy *copies;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* Other threads read long requests. */

static const char *exact(const char *text)
{
    if (text == NULL)
        return NULL;
    pthread_mutex_lock(&lock);
    struct copy *c = copies;
    while (c != NULL && strcmp(c->text, text) != 0)
        c = c->next;
    if (c == NULL) {
        c = malloc(sizeof *c);
        FUZZ_HOLDS(c != NULL);
        *c = (struct copy){copies, fuzz_string(text, strlen(text))};
        copies = c;
    }
    pthread_mutex_unlock(&lock);
    return c->text;
}

void rig_free_copies(void)
{
    while (copies != NULL) {
        struct copy *c = copies;
        copies = c->next;
        free(c->text);
        free(c);
    }
}

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker chooses these names. */
__typeof__(http_request_path) __real_http_request_path, __wrap_http_request_path;
__typeof__(http_request_query) __real_http_request_query, __wrap_http_request_query;
__typeof__(http_request_header) __real_http_request_header, __wrap_http_request_header;
__typeof__(http_request_header_at) __real_http_request_header_at, __wrap_http_request_header_at;
/* NOLINTEND(bugprone-reserved-identifier) */

const char *__wrap_http_request_path(const struct http_request *req)
{
    return exact(__real_http_request_path(req));
}

const char *__wrap_http_request_query(const struct http_request *req)
{
    return exact(__real_http_request_query(req));
}

const char *__wrap_http_request_header(const struct http_request *req, const char *name)
{
    return exact(__real_http_request_header(req, name));
}

void __wrap_http_request_header_at(const struct http_request *req, size_t i, const char **name,
                                   const char **value)
{
    __real_http_request_header_at(req, i, name, value);
    *value = exact(*value);
}
