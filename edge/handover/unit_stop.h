/* SPDX-License-Identifier: Apache-2.0
 * Stops the processes of the edge's systemd unit. systemd would stop them all whenever the main
 * process dies, and keep the port closed until the last one had ended. So the unit has
 * KillMode=process, and its ExecStop and ExecStopPost run the program in this mode.
 */
#ifndef HOLDFAST_EDGE_HANDOVER_UNIT_STOP_H
#define HOLDFAST_EDGE_HANDOVER_UNIT_STOP_H

#include <stdbool.h>

/* Returns whether systemd has started this process to stop the unit. */
bool handover_stop_is_requested(void);
/* Sends SIGTERM to all other processes of the unit, and waits for their end. If the unit has failed,
 * retired edges are spared, and finish their calls beside the next main process. If none follows
 * within a few seconds, they get their SIGTERM too. A SIGTERM to this process, which systemd sends
 * after TimeoutStopSec, turns the signal into SIGKILL. Returns the exit status. */
int handover_stop_unit(void);

#endif
