/* SPDX-License-Identifier: Apache-2.0
 * A port of 127.0.0.1 that is free now, for a test's listener whose address others must know first.
 * It is below the ports that the system gives out, so no other socket gets it meanwhile. Each process
 * begins at a place of its own.
 */
#ifndef HOLDFAST_TESTS_UNIT_FREE_PORT_H
#define HOLDFAST_TESTS_UNIT_FREE_PORT_H

#include <arpa/inet.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

static inline uint16_t free_port(void)
{
    enum { FIRST = 12000, PLACES = 200, EACH = 100 };
    static unsigned given;
    for (unsigned tries = 0; tries < PLACES * EACH; tries++) {
        const unsigned port =
            FIRST + ((unsigned)getpid() % PLACES * EACH + given++) % (PLACES * EACH);
        struct sockaddr_in a = {.sin_family = AF_INET,
                                .sin_port = htons((uint16_t)port),
                                .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
        const int fd = socket(AF_INET, SOCK_STREAM, 0);
        if (fd < 0)
            abort();
        const int rv = bind(fd, (struct sockaddr *)&a, sizeof a);
        (void)close(fd);
        if (rv == 0)
            return (uint16_t)port;
    }
    abort();
}

#endif
