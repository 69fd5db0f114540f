// SPDX-License-Identifier: Apache-2.0
// The part of the tour for later budgets and pages, backups, and the daily
// job. `tour` is the ServiceTour.
import { Program, run } from '../../e2e/lib/process.mjs';
import { each } from './tour.mjs';

const REPORTING_KEY = 'sk-admin-for-tests-only';

/** The argument is what ServiceTour.makeOrg has returned. */
export async function gatherLaterBudgets({ org }) {
    await org('budget put --scope member --subject * --team lab --window absolute --limit 8', ' for a team');
    await org('budget list', ' with the default of a team');
    await org('statement --totals', ' --totals');
    await org('hold end --all --percent 50', ' --all');
}

/** The argument is what ServiceTour.makeOrg has returned. */
export async function gatherTiers({ org }) {
    await org('budget put --scope customer --subject * --window daily --limit 1 --default yes --label free', ' --default');
    await org('budget put --scope customer --subject vip --window daily --limit 5 --label paid', ' that replaces a default');
    await org('budget show --budget free --name vip', ' of a replaced default');
    await org('budget list', ' with a replaced default');
}

export function gatherLaterPages(tour) {
    return each(['ca', 'cluster', 'provider/models', 'provider/changes'], (path) => tour.commands.request(path));
}

/** `setup` has made the folder "machine". */
export async function gatherDailyJob(tour) {
    const { cluster, commands, t } = tour;
    const start = (name, ...args) => {
        const started = new Program(cluster.program(name), args, { cwd: cluster.dir, env: cluster.env });
        t.after(() => started.end());
        return started;
    };
    const machine = (line, variant) => tour.ctl(`${line} --dir machine`, variant);
    const node = start('holdfast-ledger', '--config', 'machine/node.conf');
    const [, reports] = await start('holdfast-mock', '--port', '0', '--admin-key', REPORTING_KEY).waitLine(/^holdfast-mock listening on (\S+)/);
    await run(cluster.program('holdfastctl'), ['status', '--wait', '20', '--config', 'machine'], { cwd: cluster.dir, env: cluster.env });
    tour.write('reporting.key', `${REPORTING_KEY}\n`);
    await each(['backup --to kept', 'replay'], machine);
    await machine('backup --daily on', ' --daily');
    await machine(`reconcile --connect openai --key-file reporting.key --base-url ${reports} --ours key_1`, ' --connect');
    await machine('reconcile --fetch', ' --fetch');
    await machine('daily');
    await machine('reconcile --disconnect openai', ' --disconnect');
    await commands.program('holdfast-ledger daily --config machine/node.conf --plan');
    await node.end();
}
