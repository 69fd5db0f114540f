/* SPDX-License-Identifier: Apache-2.0
 * The listening sockets of this process, so that they can pass to another process without losing a
 * queued connection.
 *
 * After http_listeners_inherit, the process is on *standby*. A new server then takes an inherited
 * socket of its address instead of binding one, and accepts nothing before http_server_listen.
 *
 * Any thread may call the http_listeners_ functions. The http_server_ functions belong to the
 * server's loop, like those of server.h.
 */
#ifndef HOLDFAST_PROTO_HTTP_LISTENERS_H
#define HOLDFAST_PROTO_HTTP_LISTENERS_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

struct http_server;

enum { HTTP_LISTENERS_MAX = 1024 }; /* Further sockets work, but are not passed on. */

/* Writes a duplicate of each open listening socket, which the caller must close. Returns their
 * number or a negative errno. */
int http_listeners_copy(int fds[HTTP_LISTENERS_MAX]);
unsigned http_listeners_count(void);

/* Takes over the descriptor, and begins the standby. */
void http_listeners_inherit(int fd);
bool http_listeners_on_standby(void);
/* Returns whether an inherited socket that no server has taken is bound to this port. */
bool http_listeners_have_port(uint16_t port);
/* Ends the standby, and closes the inherited sockets that no server has taken. */
void http_listeners_end_standby(void);

/* Gives the server one more inherited socket that its address covers, because closing that socket
 * would reset its queue. Returns 1, 0 if there is none, or a negative errno. */
__attribute__((warn_unused_result)) int http_server_take_spare(struct http_server *server);
/* Starts to accept connections, unless the server does already. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int http_server_listen(struct http_server *server);

/* The remaining functions are for server.c. */

/* Returns an inherited socket with this address, or -1. With `or_covered`, a wildcard address also
 * matches the other addresses of its family and port. */
int http_listeners_take(const struct sockaddr_storage *address, bool or_covered);
/* Returns whether a socket in use has this address, or if either address covers the other. */
bool http_listeners_overlap(const struct sockaddr_storage *address);
void http_listeners_add(int fd);
void http_listeners_remove(int fd);

#endif
