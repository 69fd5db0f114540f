/* SPDX-License-Identifier: Apache-2.0
 * Tells systemd that the program has started, with the protocol of sd_notify(3). Until then,
 * `systemctl start` waits, and fails if the program exits. Outside systemd, the functions
 * do nothing.
 */
#ifndef HOLDFAST_PROTO_BASE_STARTED_H
#define HOLDFAST_PROTO_BASE_STARTED_H

/* Sends the notification, unless it has been sent already. A failure is logged. Thread-safe. */
void base_started_notify(void);
/* Calls base_started_notify() after this delay, on a new thread that inherits the caller's signal
 * mask. Call it at most once. */
void base_started_notify_after(unsigned seconds);
/* Makes this process the main process of its unit. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int base_started_take_over(void);

#endif
