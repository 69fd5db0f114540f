// SPDX-License-Identifier: Apache-2.0
// Sets up a scenario of calls: the mock as the provider, and Holdfast and the chosen peers in front of it.
// There is TLS on both sides of each gateway.
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { freePorts, program } from '../../e2e/lib/place.mjs';
import { Program } from '../../e2e/lib/process.mjs';
import { HOLDFAST, NO_PROVIDER, NODES, releases } from './ledger.mjs';
import { FEW_RUNS } from './pairs.mjs';
import { GATEWAYS, PEERS, RELAY, startPeer } from './peers.mjs';
import { MODEL, Web } from './web.mjs';

export const DIRECT = 'direct';
export { HOLDFAST };

/** asIf: the body that the mock reads in place of the real ones, which saves it the parsing. */
async function startProvider(ctx, tls, asIf) {
    const [port] = await freePorts(1);
    let mock = null;
    ctx.t.after(() => mock?.kill());
    const provider = {
        url: `https://127.0.0.1:${port}`,
        ca: tls.ca,
        openCalls: async () => (await (await fetch(`${provider.url}/mock/stats`)).json()).in_flight,
        async restart() {
            await mock?.kill();
            mock = new Program(program('holdfast-mock'), ['--port', String(port), '--tls-cert', tls.cert, '--tls-key', tls.key,
                ...(asIf ? ['--as-if', JSON.stringify({ model: MODEL, messages: [], input: [], ...asIf })] : [])]);
            provider.pid = mock.pid;
            await mock.waitLine(/listening on/);
        },
    };
    await provider.restart();
    return provider;
}

/** Writes a configuration that makes OpenSSL offer only the version and the cipher that the edge chooses. */
async function sameTls(web) {
    const socket = connect(Number(new URL(web.cluster.edgeUrl(1)).port), '127.0.0.1');
    await once(socket, 'secureConnect');
    const [protocol, cipher] = [socket.getProtocol(), socket.getCipher().name];
    socket.destroy();
    const file = join(web.cluster.dir, 'openssl.cnf');
    writeFileSync(file, 'openssl_conf = all\n[all]\nssl_conf = ssl\n[ssl]\nsystem_default = offer\n[offer]\n'
        + `MaxProtocol = ${protocol}\n${protocol === 'TLSv1.3' ? 'Ciphersuites' : 'CipherString'} = ${cipher}\n`);
    return { file, name: `${protocol}, ${cipher}` };
}

const directTarget = (provider) => ({ id: DIRECT, name: 'the provider directly', url: provider.url, ca: provider.ca, key: 'none',
    runs: FEW_RUNS, pids: () => ({ provider: provider.pid }) });

const holdfastTarget = (id, name, web, provider) => ({ id, name, web, url: web.cluster.edgeUrl(1), ca: web.tls.ca, key: web.key,
    pids: () => ({ gateway: web.edge.pid, provider: provider.pid, ...web.nodePids() }) });

/** Returns a copy of the target for another row. `how` is appended to its name, and `more` overrides fields such as the key. */
export const variant = (target, how, more) => ({ ...target, id: `${target.id}, ${how}`, name: `${target.name}, ${how}`, ...more });

/**
 * Returns {targets, providers, file}. targets (calls.mjs): the provider directly, Holdfast, and the peers.
 * file(name, body) writes a request's body and returns its path.
 * @param {{asIf?: object, peers?: string[], providers?: number, nodeConf?: string, relay?: boolean}} options
 *   peers: those that suit the scenario. relay: the bare relay is a target, too.
 *   providers: with 2, OTHER_MODEL has a mock of its own. nodeConf: more settings for the nodes of this release and of OLD
 */
export async function setStage(ctx, { asIf, peers = PEERS, providers: count = 1, nodeConf = '', relay = false } = {}) {
    const web = await Web.make(ctx, { providerUrl: NO_PROVIDER });
    web.shareTurns();
    const configure = ({ cluster }) => NODES.forEach((n) => appendFileSync(join(cluster.dir, `node-${n}.conf`), nodeConf));
    configure(web);
    const providers = await Promise.all(Array.from({ length: count }, () => startProvider(ctx, web.tls, asIf)));
    const [provider] = providers;
    await web.start(providers);
    const startRelease = async ({ id, name, bin }) => {
        const old = await Web.make(ctx, { providerUrl: NO_PROVIDER, bin });
        old.shareTurns();
        configure(old);
        return holdfastTarget(id, name, await old.start(providers), provider);
    };
    const start = (id) => startPeer(ctx, id, { provider, tls: web.tls, model: MODEL });
    const isChosen = (id) => peers.includes(id) && ctx.peers.includes(id);
    const others = await Promise.all([
        ...releases(ctx).filter(({ id }) => isChosen(id)).map(startRelease),
        ...relay ? [start(RELAY)] : [],
        ...GATEWAYS.filter(isChosen).map(start),
    ]);
    const tls = await sameTls(web);
    ctx.result.settings.tls = tls.name;
    const file = (name, body) => {
        const path = join(web.cluster.dir, `${name}.json`);
        writeFileSync(path, JSON.stringify(body));
        return path;
    };
    const targets = [directTarget(provider), holdfastTarget(HOLDFAST, 'Holdfast', web, provider), ...others];
    return { targets: targets.map((target) => ({ ...target, opensslConf: tls.file })), providers, file };
}
