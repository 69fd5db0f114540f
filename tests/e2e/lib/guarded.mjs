// SPDX-License-Identifier: Apache-2.0
// An organisation with one guardrail, called "rail", and calls that show what it blocks in a system prompt.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { post } from './tenant.mjs';

export const TOKEN = ['ghp', 'Zq8vR2mT7xKc4LbN9wYd3HfJ6sPa1GeU5oXi'].join('_');
export const ADDRESS = 'ada@lovelace.org';

export class Guarded {
    /** Makes and binds the guardrail, with these options of `guardrail put`. The cluster needs a price for "tiny". */
    static async create(cluster, tenant, ...options) {
        const org = Object.assign(new Guarded(), { cluster, tenant, key: (await tenant.key('k')).api_key });
        await org.put(...options);
        await tenant.ctl('guardrail', 'bind', '--name', 'rail', '--scope', 'org');
        return org;
    }

    put(...options) {
        return this.tenant.ctl('guardrail', 'put', '--name', 'rail', ...options);
    }

    /** Applies a file with this one guardrail. Returns the changes. */
    async apply(fields) {
        const file = join(this.cluster.dir, `${this.tenant.org}.yaml`);
        writeFileSync(file, JSON.stringify({ version: 2, guardrails: [{ name: 'rail', ...fields }] }));
        return (await this.tenant.ctl('apply', file)).changes;
    }

    async exported() {
        return (await this.tenant.ctl('export')).guardrails.find(({ name }) => name === 'rail');
    }

    ask(system) {
        const messages = [{ role: 'system', content: system }, { role: 'user', content: 'hi' }];
        return post(this.cluster.edgeUrl(1), this.key, { model: 'tiny', max_tokens: 5, messages });
    }

    /** Returns the rules that block a system prompt, as "secrets pii". */
    async blocked() {
        const rules = [];
        for (const [rule, finding] of [['secrets', TOKEN], ['pii', ADDRESS]]) {
            const { status, body } = await this.ask(`Use ${finding} today.`);
            if (status !== 200) {
                assert.match(body.toString(), new RegExp(`Its rule '${rule}' found`));
                rules.push(rule);
            }
        }
        return rules.join(' ');
    }
}
