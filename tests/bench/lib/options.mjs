// SPDX-License-Identifier: Apache-2.0
// The command line of tests/bench/run.
import { parseArgs } from 'node:util';
import { GATEWAYS, isInstalled, OLD, PEERS } from './peers.mjs';

export const RUNS = 10;
const OWN_OPTIONS = { soak: 'soak', keys: 'keys', memory: 'old' }; // options that only one scenario reads

const HELP = `usage: tests/bench/run [options]

Builds the release programs and measures them in real clusters on loopback:
three ledger nodes, mutual TLS, every commit synced on a majority, with hash
chain and checkpoints. Calls have TLS on both sides of the gateway.

options:
  --only NAME[,...]  only these scenarios
  --list             list the scenarios
  --peers            also measure ${[OLD, ...GATEWAYS].join(', ')}, and judge
                     the targets. tests/bench/peers installs them. All then
                     runs in a network namespace that has only loopback. The
                     earlier release runs only where a target needs it
  --with NAME[,...]  the same, with only these peers, in each scenario that
                     suits them
  --runs N           measured runs of each row; the tables show the median, and
                     the lowest and highest run (default: ${RUNS}, or fewer).
                     Some rows that nothing is compared with have at most 3
  --seconds SECONDS  how long a run of calls is measured; some scenarios take a
                     multiple of it (default: 1.5)
  --warmup SECONDS   how long it runs before that (default: 0.3)
  --quick            every scenario as small as possible, one run of half a
                     second: tests this program, measures nothing
  --markdown         tables as Markdown, each with the command that makes it
  --report           measure nothing; print the last run of each scenario
  --into DOCS        write all figures of DOCS/reference/performance.md and
                     DOCS/develop/benchmarks.md, and the chart. Only runs of the
                     same programs and machine as the newest run are used. With
                     --only, all figures of other scenarios stay as they are
  --long             also run 'aged', 'days', 'keys' and 'old', which take
                     minutes each and need 20 GB of disk
  --profile          small, agent: also show where the edge spends its CPU time;
                     needs perf, and the right to sample the kernel
  --keys N           keys: how many are made, up to 5000000 (default: 1000000)
  --memory MIB       old: the memory that a node may use (default: 768)
  --streams N        streams: how many are open at once (default: 500)
  --soak MINUTES     also run the soak, for that long
  --no-build         use the programs of build/release/bin, or of HOLDFAST_BIN
  --keep             keep the clusters' folders (in TMPDIR)
  -h, --help         show this text

The figures of every run are in build/bench/SCENARIO-TIME.json. The load
generator, the nodes, the edge and the mock share the machine, so nothing else
should run. A run is marked if other processes took more than 5 % of the CPU.
A timer finds the machine's stalls, and no p99 of a stalled run is judged.
A scenario that fails does not stop the others. Repeat it with --only.

exit status:
  0  measured
  1  a scenario failed
  2  the command line is wrong

example:
  tests/bench/run --only small,agent --with nginx --runs 3`;

/** scenarios: {name, long}. A long one runs only with --long or --only. */
export function options(scenarios) {
    const names = scenarios.map((one) => one.name);
    const types = {
        only: 'string', list: 'boolean', runs: 'string', seconds: 'string', warmup: 'string', quick: 'boolean',
        into: 'string', markdown: 'boolean', report: 'boolean', peers: 'boolean', with: 'string', keys: 'string',
        profile: 'boolean', long: 'boolean', memory: 'string', streams: 'string', soak: 'string', 'no-build': 'boolean', keep: 'boolean', help: 'boolean',
    };
    let values;
    try {
        ({ values } = parseArgs({
            options: Object.fromEntries(Object.entries(types).map(([name, type]) =>
                [name, name === 'help' ? { type, short: 'h' } : { type }])),
        }));
    } catch (error) {
        usageError(error.message);
    }
    if (values.help) {
        console.log(HELP);
        process.exit(0);
    }
    const number = (name, otherwise, least, most = Infinity) => {
        const value = values[name] === undefined ? otherwise : Number(values[name]);
        const whole = ['runs', 'streams', 'keys', 'memory'].includes(name);
        if (!(whole ? Number.isInteger(value) : Number.isFinite(value)) || value < least || value > most) {
            const range = `from ${least} ${most < Infinity ? `to ${most}` : 'on'}`;
            usageError(`--${name}: expected a ${whole ? 'whole ' : ''}number ${range}, not '${values[name]}'`);
        }
        return value;
    };
    const quick = values.quick ?? false;
    const runs = values.runs === undefined && !quick ? undefined : number('runs', 1, 1);
    const isChosen = ({ name, long }) => values.report || quick || (name === 'soak' ? values.soak : !long || values.long);
    const chosen = values.only?.split(',') ?? scenarios.filter(isChosen).map((one) => one.name);
    const unknown = chosen.find((name) => !names.includes(name));
    if (unknown !== undefined) {
        usageError(`unknown scenario: ${unknown}`);
    }
    const peers = values.with?.split(',') ?? (values.peers ? [OLD, ...GATEWAYS] : []);
    for (const peer of values.report ? [] : peers) {
        if (!PEERS.includes(peer)) {
            usageError(`unknown peer: ${peer}`);
        }
        if (!isInstalled(peer)) {
            usageError(`${peer} is not installed: run '${peer === 'nginx' ? 'tools/setup --tests' : `tests/bench/peers ${peer}`}'`);
        }
    }
    return {
        chosen, quick, runs,
        peersFor: ({ comparesReleases }) => peers.filter((id) => values.with || comparesReleases || GATEWAYS.includes(id)),
        seconds: number('seconds', quick ? 0.5 : 1.5, 0.1),
        warmup: number('warmup', quick ? 0.2 : 0.3, 0.1),
        streams: number('streams', quick ? 50 : 500, 20),
        keys: number('keys', 1_000_000, 100_000, 5_000_000),
        memoryMib: number('memory', 768, 256),
        soakMinutes: number('soak', quick ? 0.05 : 60, 0.01),
        only: values.only, profile: values.profile, into: values.into, list: values.list, markdown: values.markdown, report: values.report, keep: values.keep,
        commandFor: (name) => commandFor(values, types, name),
    };
}

/** The command line that repeats the measurement of one scenario. */
function commandFor(values, types, name) {
    const aside = ['only', 'long', 'markdown', 'into', 'no-build', 'keep', 'report',
        ...Object.keys(OWN_OPTIONS).filter((option) => OWN_OPTIONS[option] !== name)];
    const words = Object.entries(values).filter(([option]) => !aside.includes(option))
        .map(([option, value]) => (types[option] === 'boolean' ? `--${option}` : `--${option} ${value}`));
    return ['tests/bench/run', '--only', name, ...words].join(' ');
}

function usageError(message) {
    console.error(`tests/bench/run: ${message}\nTry 'tests/bench/run --help'.`);
    process.exit(2);
}
