// SPDX-License-Identifier: Apache-2.0
// The reference tables say what the code says. With HOLDFAST_WRITE_DOCS=1, this test writes them again.
// lib/reference.mjs tells which parts of a page are generated.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { portOf, scrape, startMetered } from './lib/metered.mjs';
import { root } from './lib/place.mjs';
import { adminApi, adminPaths, alertRules, api, commands, configuration, errors, limits, logEvents, metrics, monitoring, options } from './lib/reference.mjs';

async function compare(name, generate) {
    const path = join(root, 'docs/reference', `${name}.md`);
    const made = await generate(readFileSync(path, 'utf8'));
    if (process.env.HOLDFAST_WRITE_DOCS) {
        writeFileSync(path, made);
    }
    assert.deepEqual(readFileSync(path, 'utf8').split('\n'), made.split('\n'));
}

test('F47_the_table_of_limits_has_the_numbers_of_the_code', () => compare('limits', limits));
test('F47_the_documents_list_every_command', () => compare('commands', commands));
test('F47_the_reference_has_every_configuration_key', () => compare('configuration', configuration));
test('F47_the_reference_has_every_error', () => compare('errors', errors));
test('F47_the_reference_has_every_path_and_header', () => compare('api', api));
test('F47_the_reference_has_every_admin_operation', () => compare('admin-api', adminApi));
test('F47_the_reference_has_every_option', () => compare('options', options));
test('F47_the_reference_has_the_fields_of_every_admin_path', () => compare('admin-paths', adminPaths));
test('F48_the_reference_has_the_logged_warnings_and_errors', () => compare('log-events', logEvents));
test('F48_the_reference_has_every_alert_rule', () => compare('alert-rules', alertRules));
test('F48_monitoring_lists_every_health_warning_and_status_field', () => compare('../operate/monitoring', monitoring));

test('F48_every_figure_is_explained_and_every_explained_one_is_there', async (t) => {
    const cluster = await startMetered(t);
    const programs = [...cluster.edges.values(), ...cluster.nodes.values()];
    const served = await Promise.all(programs.map(async (one) => (await scrape(await portOf(one))).text));
    await compare('metrics', (page) => metrics(page, served.join('')));
});
