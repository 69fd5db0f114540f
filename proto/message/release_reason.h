/* SPDX-License-Identifier: Apache-2.0
 * Values of the field `reason` of a release. 0 gives no reason.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RELEASE_REASON_H
#define HOLDFAST_PROTO_MESSAGE_RELEASE_REASON_H

/* The hold only let the provider count the call's input. Only reports read this value. */
enum { PROTO_RELEASE_COUNT = 1 };
#define PROTO_RELEASE_COUNT_NAME "count_input"

/* A bit that is added to the reason: the call was never sent. From PROTO_LEVEL_RATE_PLACES on, the
 * hold then returns its places in the limits on calls a minute, and no reserve can replace it. */
enum { PROTO_RELEASE_UNSENT = 0x80 };

#endif
