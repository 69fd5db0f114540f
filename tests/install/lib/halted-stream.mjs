// SPDX-License-Identifier: Apache-2.0
// A stream that stays open for as long as a test needs it, on a machine whose provider is the unit `mock`.
import assert from 'node:assert/strict';

const BODY = { model: 'gpt-4o-mini', messages: [{ role: 'user', content: 'Hello' }], stream: true, metadata: { mock_interval_ms: '50' } };

/**
 * Starts a stream, and halts the provider after the first line. The returned function lets the stream finish.
 * @param {import('./machine.mjs').Machine} machine
 */
export async function haltStream(machine, url, key) {
    const client = await machine.start(['sh', '-c', `mock=$(systemctl show -P MainPID mock)
        curl -sN ${url}/chat/completions -H 'Authorization: Bearer ${key}' --json '${JSON.stringify(BODY)}' |
        { read -r line; kill -STOP $mock; echo halted; cat; }`]);
    await client.waitLine(/^halted/);
    return async () => {
        await machine.sh('systemctl kill -s CONT mock');
        await client.exited;
        assert.match(client.lines.join('\n'), /"finish_reason":"stop"[^]*\[DONE\]/);
    };
}
