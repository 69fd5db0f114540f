/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/fetch/gather.h"

#include "edge/fetch/fetch_state.h"

void fetch_gather(struct fetch_call *call, bool gathers)
{
    if (call->added) /* Otherwise another call may have its connection. */
        fetch_sockets_gather(&call->lane->sockets, call->link, gathers);
}

bool fetch_gather_read(struct fetch_call *call)
{
    struct fetch_lanes *lanes = call->lane->lanes;
    unsigned reads = 0;
    while (reads < FETCH_GATHER_READS && fetch_lane_read(call))
        reads++;
    const bool is_light =
        reads < FETCH_GATHER_READS && !call->paused && base_buf_len(&call->in) < FETCH_GATHER_BYTES;
    fetch_call_expire(call, uv_now(lanes->loop));
    lanes->on_worked(lanes->arg);
    return is_light;
}
