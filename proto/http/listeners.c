/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/http/listeners.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

struct sockets {
    int fd[HTTP_LISTENERS_MAX];
    unsigned n;
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct sockets in_use, inherited;
static atomic_bool on_standby;

/* ---- addresses ---- */

static struct sockaddr_storage address_of(int fd)
{
    struct sockaddr_storage address = {0};
    socklen_t size = sizeof address;
    (void)getsockname(fd, (struct sockaddr *)&address, &size); /* A failure matches nothing. */
    return address;
}

static uint16_t port_of(const struct sockaddr_storage *address)
{
    if (address->ss_family == AF_INET)
        return ntohs(((const struct sockaddr_in *)address)->sin_port);
    return ntohs(((const struct sockaddr_in6 *)address)->sin6_port);
}

static bool matches(const struct sockaddr_storage *wanted, const struct sockaddr_storage *bound,
                    bool or_covered)
{
    if (wanted->ss_family != bound->ss_family || port_of(wanted) != port_of(bound))
        return false;
    if (wanted->ss_family == AF_INET) {
        const in_addr_t host = ((const struct sockaddr_in *)wanted)->sin_addr.s_addr;
        return host == ((const struct sockaddr_in *)bound)->sin_addr.s_addr ||
               (or_covered && host == htonl(INADDR_ANY));
    }
    const struct in6_addr *host = &((const struct sockaddr_in6 *)wanted)->sin6_addr;
    return IN6_ARE_ADDR_EQUAL(host, &((const struct sockaddr_in6 *)bound)->sin6_addr) ||
           (or_covered && IN6_IS_ADDR_UNSPECIFIED(host));
}

/* ---- the sockets in use ---- */

void http_listeners_add(int fd)
{
    pthread_mutex_lock(&mutex);
    if (in_use.n < HTTP_LISTENERS_MAX)
        in_use.fd[in_use.n++] = fd;
    pthread_mutex_unlock(&mutex);
}

void http_listeners_remove(int fd)
{
    pthread_mutex_lock(&mutex);
    for (unsigned i = in_use.n; i-- > 0;)
        if (in_use.fd[i] == fd)
            in_use.fd[i] = in_use.fd[--in_use.n];
    pthread_mutex_unlock(&mutex);
}

unsigned http_listeners_count(void)
{
    pthread_mutex_lock(&mutex);
    const unsigned n = in_use.n;
    pthread_mutex_unlock(&mutex);
    return n;
}

bool http_listeners_overlap(const struct sockaddr_storage *address)
{
    bool found = false;
    pthread_mutex_lock(&mutex);
    for (unsigned i = 0; i < in_use.n && !found; i++) {
        const struct sockaddr_storage bound = address_of(in_use.fd[i]);
        found = matches(address, &bound, true) || matches(&bound, address, true);
    }
    pthread_mutex_unlock(&mutex);
    return found;
}

int http_listeners_copy(int fds[HTTP_LISTENERS_MAX])
{
    int n = 0, rv = 0;
    pthread_mutex_lock(&mutex);
    while (rv == 0 && n < (int)in_use.n) {
        fds[n] = fcntl(in_use.fd[n], F_DUPFD_CLOEXEC, 0);
        if (fds[n] < 0)
            rv = -errno;
        else
            n++;
    }
    pthread_mutex_unlock(&mutex);
    if (rv == 0)
        return n;
    while (n > 0)
        (void)close(fds[--n]);
    return rv;
}

/* ---- the inherited sockets ---- */

void http_listeners_inherit(int fd)
{
    pthread_mutex_lock(&mutex);
    on_standby = true;
    if (inherited.n < HTTP_LISTENERS_MAX)
        inherited.fd[inherited.n++] = fd;
    else
        (void)close(fd);
    pthread_mutex_unlock(&mutex);
}

bool http_listeners_on_standby(void)
{
    return on_standby;
}

bool http_listeners_have_port(uint16_t port)
{
    bool found = false;
    pthread_mutex_lock(&mutex);
    for (unsigned i = 0; i < inherited.n && !found; i++) {
        const struct sockaddr_storage bound = address_of(inherited.fd[i]);
        found = port_of(&bound) == port;
    }
    pthread_mutex_unlock(&mutex);
    return found;
}

int http_listeners_take(const struct sockaddr_storage *address, bool or_covered)
{
    int fd = -1;
    pthread_mutex_lock(&mutex);
    for (unsigned i = 0; i < inherited.n && fd < 0; i++) {
        const struct sockaddr_storage bound = address_of(inherited.fd[i]);
        if (matches(address, &bound, or_covered)) {
            fd = inherited.fd[i];
            inherited.fd[i] = inherited.fd[--inherited.n];
        }
    }
    pthread_mutex_unlock(&mutex);
    return fd;
}

void http_listeners_end_standby(void)
{
    pthread_mutex_lock(&mutex);
    on_standby = false;
    while (inherited.n > 0)
        (void)close(inherited.fd[--inherited.n]);
    pthread_mutex_unlock(&mutex);
}
