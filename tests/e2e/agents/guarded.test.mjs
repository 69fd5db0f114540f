// SPDX-License-Identifier: Apache-2.0
// F117: the system prompts and tool definitions of the real agents pass a guardrail that blocks secrets and personal data.
// Claude Code's own prompts name a no-reply address and reserved IP addresses, so the guardrail must spare examples.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Site, agents, skip } from './errand.mjs';

for (const [name, agent] of Object.entries(agents)) {
    test(`F117_${name}_does_a_task_while_secrets_and_personal_data_are_blocked`, { skip }, async (t) => {
        const site = await Site.start(t, agent);
        const guardrail = (...words) => site.machine.ctl('guardrail', ...words, '--org', 'main', '--name', 'strict');
        const made = await guardrail('put', '--secrets', 'block', '--pii', 'block', '--spare-examples', 'yes');
        assert.equal(made.whole_request, 'secrets_and_pii');
        await guardrail('bind', '--scope', 'org');
        await site.work();
        assert.deepEqual([...new Set((await site.checkCharges()).map((call) => call.status))], [200]);
    });
}
