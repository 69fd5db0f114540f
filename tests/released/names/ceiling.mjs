// SPDX-License-Identifier: Apache-2.0
// The part of the tour for the strict ceiling, rate limits of models, blocked
// keys, the mail server, and a restore from a backup alone. `tour` is the ServiceTour.
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { environment } from '../../e2e/lib/receivers.mjs';
import { FREE_PORTS } from '../../e2e/lib/set-up.mjs';
import { each } from './tour.mjs';

/** The argument is what ServiceTour.makeOrg has returned. */
export async function gatherCeiling({ org, name }) {
    await org('org set --ceiling strict --refusal-mail yes', ' --ceiling');
    await org('org set --allow-unpriced yes # strict ceiling');
    const limit = '--scope provider --subject mock --models sm*';
    await each([`limit put ${limit} --rpm 5`, 'limit list', `limit delete ${limit}`], (line) => org(line, ' with models'));
    await org('key create --label patterned --models sm*', ' with a pattern');
    await org('key set --key patterned --blocked yes', ' --blocked');
    await org('key list', ' with a blocked key');
    await org(`member invite --email lead@${name}.example.com --team lab --lead yes --finance yes --mail no`, ' --lead');
}

/** The node of the folder "machine" has stopped. The folder "restored" becomes a new machine. */
export async function gatherRestoredMachine(tour) {
    const { cluster, commands, receivers } = tour;
    const restored = (line, variant) => tour.ctl(`${line} --dir restored`, variant);
    await commands.program('holdfast-ledger salvage --data machine/data/node --to salvaged');
    await commands.program('holdfast-ledger inspect --from salvaged');
    await restored(`setup --restore salvaged --yes ${FREE_PORTS.join(' ')}`, ' --restore');
    await restored('setup --proxy http://127.0.0.1:9 --no-proxy 127.0.0.1', ' --proxy');
    await restored('backup --copied yes', ' --copied');

    appendFileSync(join(cluster.dir, 'restored/edge.conf'), '\n[courier]\nca = ../certs/web-ca.crt\n');
    tour.write('smtp.password', `${environment.SMTP_PASSWORD}\n`);
    await restored(`mail --to ops@example.com --server ${receivers.relay.url} --from alerts@example.com --user holdfast --password-file smtp.password`);
    await restored('mail --to ops@example.com', ' without --server');
}
