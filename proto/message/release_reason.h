/* SPDX-License-Identifier: Apache-2.0
 * Values of the field `reason` of a release. Only reports read them, and 0 gives no reason.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_RELEASE_REASON_H
#define HOLDFAST_PROTO_MESSAGE_RELEASE_REASON_H

/* The hold only let the provider count the call's input. */
enum { PROTO_RELEASE_COUNT = 1 };
#define PROTO_RELEASE_COUNT_NAME "count_input"

#endif
