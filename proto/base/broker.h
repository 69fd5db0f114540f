/* SPDX-License-Identifier: Apache-2.0
 * A program in a sandbox (tools/ctl/host/sandbox.h) cannot open a file that was added or replaced
 * beside a secret after its start. A *broker* outside the sandbox opens such a file for it. This file
 * has both ends of their socket.
 *
 * A request is a path. The answer is one byte, with a read-only descriptor unless it is a refusal.
 */
#ifndef HOLDFAST_PROTO_BASE_BROKER_H
#define HOLDFAST_PROTO_BASE_BROKER_H

/* This variable has the number of the program's end of a SOCK_SEQPACKET socket. */
#define BASE_BROKER_VARIABLE "HOLDFAST_BROKER_FD"

/* Returns a descriptor, or -1 if there is no broker or it refuses. Any thread may call it. */
int base_broker_open(const char *path);

/* Answers requests until the program has ended. `open_file` returns a descriptor, or -1. */
typedef int base_broker_opener(const void *ctx, const char *path);
void base_broker_serve(int channel, base_broker_opener *open_file, const void *ctx);

#endif
