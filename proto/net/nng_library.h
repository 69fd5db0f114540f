/* SPDX-License-Identifier: Apache-2.0
 * Private to proto/net: starts libnng, and adapts the three calls of libc for which libnng has no
 * option. cmake/Nng.cmake compiles libnng so that it calls net_nng_NAME instead of NAME.
 */
#ifndef HOLDFAST_PROTO_NET_NNG_LIBRARY_H
#define HOLDFAST_PROTO_NET_NNG_LIBRARY_H

#include <netdb.h>
#include <stdbool.h>
#include <sys/socket.h>

/* Starts libnng's threads unless they run, with our TLS engine. They never end, and inherit the
 * caller's signal mask. false: no memory, descriptor or thread is left. Any thread. */
bool net_nng_start(void);

/* libnng's threads call these. */
int net_nng_getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
                        struct addrinfo **out);
int net_nng_connect(int fd, const struct sockaddr *to, socklen_t size);
int net_nng_getsockopt(int fd, int level, int name, void *value, socklen_t *size);

#endif
