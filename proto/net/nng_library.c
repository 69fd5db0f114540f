/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/net/nng_library.h"

#include "proto/net/conn_maker.h"
#include "proto/net/nng_engine.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>

/* With these, libnng has six threads on any machine. By default it would start several for each
 * processor. On Linux it always has one poller, and one thread that frees what was closed. */
enum { TASK_THREADS = 2, TIMER_THREADS = 1, RESOLVER_THREADS = 1 };

static bool start_threads(void)
{
    nng_aio *first;
    nng_init_set_parameter(NNG_INIT_NUM_TASK_THREADS, TASK_THREADS);
    nng_init_set_parameter(NNG_INIT_NUM_EXPIRE_THREADS, TIMER_THREADS);
    nng_init_set_parameter(NNG_INIT_NUM_RESOLVER_THREADS, RESOLVER_THREADS);
    if (nng_aio_alloc(&first, NULL, NULL) != 0) /* libnng starts with its first object. */
        return false;
    nng_aio_free(first);
    return true;
}

bool net_nng_start(void)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    static bool is_started;
    pthread_mutex_lock(&mutex);
    if (!is_started)
        is_started = start_threads() && net_engine_register() == 0;
    const bool result = is_started;
    pthread_mutex_unlock(&mutex);
    return result;
}

/* libnng gets only numeric addresses, but looks them up with AI_ADDRCONFIG. That flag refuses
 * 127.0.0.1 on a machine whose other addresses are all IPv6, and ::1 where they are all IPv4. */
int net_nng_getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                        struct addrinfo **out)
{
    struct addrinfo numeric = *hints;
    numeric.ai_flags &= ~AI_ADDRCONFIG;
    numeric.ai_flags |= AI_NUMERICHOST;
    return getaddrinfo(host, service, &numeric, out);
}

/* The limit on retransmissions also ends a connect that gets no answer. */
int net_nng_connect(int fd, const struct sockaddr *to, socklen_t size)
{
    const int idle_s = NET_KEEPALIVE_S;
    net_limit_retransmission(fd);
    (void)setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
    return connect(fd, to, size);
}

/* libnng polls a socket before it connects it, and may take that early event for the end of the
 * connect. A later refusal would then look like a failed handshake. */
int net_nng_getsockopt(int fd, int level, int name, void *value, socklen_t *size)
{
    struct sockaddr_storage peer;
    socklen_t peer_size = sizeof peer;
    if (level != SOL_SOCKET || name != SO_ERROR)
        return getsockopt(fd, level, name, value, size);
    const bool is_connected = getpeername(fd, (struct sockaddr *)&peer, &peer_size) == 0;
    const int rv = getsockopt(fd, level, name, value, size);
    int *error = value;
    if (rv == 0 && *error == 0 && !is_connected)
        *error = EINPROGRESS;
    return rv;
}
