// SPDX-License-Identifier: Apache-2.0
// Keeps calls running for as long as a test needs them. A latency of the mock can end too early on a busy machine.
import { readFileSync } from 'node:fs';
import { until } from './wait.mjs';

const ESTABLISHED = '01';

/** Whether a connection to this port has bytes that its server has not read. */
function hasUnread(port) {
    const afterColon = (field) => parseInt(field.split(':')[1], 16);
    return readFileSync('/proc/net/tcp', 'latin1').split('\n').map((line) => line.trim().split(/ +/))
        .some(([, local, , state, queues]) => state === ESTABLISHED && afterColon(local) === port && afterColon(queues) > 0);
}

/** Stops the cluster's mock provider until `resume()` or the end of the test. `called()` waits until a new call has reached it. */
export function pauseProvider(t, cluster) {
    const { mock, providerUrl } = cluster;
    const resume = () => mock.signal('SIGCONT');
    mock.signal('SIGSTOP');
    t.after(resume);
    return { resume, called: () => until('a call at the provider', () => hasUnread(Number(new URL(providerUrl).port))) };
}
