// SPDX-License-Identifier: Apache-2.0
// The generator of docs/reference, and of the tables in docs/operate/monitoring.md.
// Each function takes a page's text, and returns it as the code says it should be.
// reference.test.mjs compares or writes the result. A page has these kinds of generated parts:
// - a table, or a series of sections, between <!--generated:NAME--> and <!--end-->;
// - a number before <!--FILE:CONSTANT--> or <!--FILE:CONSTANT:UNIT-->;
// - the second column of the rows of errors, numeric configuration keys and health warnings. The code has no
//   descriptions of these, so their rows are written by hand, and a missing row is an error.
// The meanings in the tables of log events are written by hand, too. They are kept, and a new event gets an empty one.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { namedKeys, numericKeys } from './config-keys.mjs';
import { code, constant, spoken } from './constants.mjs';
import { answerSchema } from './described.mjs';
import { eventsOf } from './log-events.mjs';
import { manOf } from './man.mjs';
import { program, root } from './place.mjs';
import { run } from './process.mjs';

const all = (text, pattern) => [...text.matchAll(pattern)].map(([, first]) => first);
const quoted = (names) => names.map((name) => `\`${name}\``).join(', ');
const document = (name) => JSON.parse(readFileSync(join(root, 'docs', name), 'utf8'));
const operationsOf = ({ paths }) => Object.entries(paths).flatMap(([path, methods]) => Object.entries(methods)
    .filter(([, one]) => one.responses).map(([method, one]) => ({ ...one, path, method: method.toUpperCase() })));

/** Turns a help text into Markdown that shows the same characters, and links the pages that it names. */
const prose = (text) => text.replaceAll(/[\\*`[\]]|\b_/g, '\\$&').replaceAll('<', '&lt;')
    .replaceAll(/docs\/([\w/-]+\.md)/g, '[$1](../$1)');

/** A table without rows is the empty text. */
function table(head, rows) {
    if (rows.length === 0) {
        return '';
    }
    const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
    return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

/** Replaces the generated part of that name by the blocks that are not empty. */
function withBlocks(page, name, blocks) {
    const place = new RegExp(`(?<=<!--generated:${name}-->\n)[^]*?(?=<!--end-->)`);
    const text = blocks.filter(Boolean).join('\n\n');
    assert.ok(place.test(page) && text, `the part '${name}' has no place or no content`);
    return page.replace(place, () => `\n${text}\n\n`);
}

const withTable = (page, name, head, rows) => withBlocks(page, name, [table(head, rows)]);

/** The names in the first cells of all rows. */
const rowNames = (text) => all(text, /^\| (`[^|]*) \|/gm).flatMap((cell) => all(cell, /`([^`]+)`/g));

/** Replaces the second cell of each row for which cellOf(the names in its first cell) has a text. */
const withSecondCells = (text, cellOf) => text.replaceAll(/^\| (`[^|]*) \|[^|]*\|/gm, (row, first) => {
    const cell = cellOf(all(first, /`([^`]+)`/g));
    return cell ? `| ${first} | ${cell} |` : row;
});

// --- limits ---

const NUMBER = /\d(?:[\d,]*\d)?(?: \w+)?<!--([\w/]+\.[ch]):(\w+)(?::(\w+))?-->/g;

export function limits(page) {
    const listed = [...page.matchAll(NUMBER)].map((match) => match[2]);
    const isOfEarlierLevel = (name) => name.startsWith('CORE_OLD_');
    const missing = code('proto/message/bounds.h').match(/\w+(?= =)/g).filter((name) => !listed.includes(name) && !isOfEarlierLevel(name));
    assert.deepEqual(missing, ['CORE_HOLD_RATES'], 'each limit of the ledger has a row'); // others bound this one
    return page.replaceAll(NUMBER, (old, file, name, unit) => spoken(constant(file, name), unit) + old.slice(old.indexOf('<')));
}

// --- commands ---

const PROGRAMS = ['holdfast-ledger', 'holdfast-edge', 'holdfast-replay', 'holdfast-run', 'holdfast-hold', 'holdfast-bench', 'holdfast-mock'];

export async function commands(page) {
    const rows = (some) => some.filter(({ usage }) => usage).map(({ name, usage, summary }) => {
        const shown = PROGRAMS.includes(name) ? name : usage.replace('holdfastctl ', '').replace(/ --org \S+/, '');
        return [`[${quoted([shown])}](options.md#${name.replaceAll(' ', '-')})`, summary];
    });
    const others = await Promise.all(PROGRAMS.map(manOf));
    const head = ['command', 'what it does'];
    return withTable(withTable(page, 'holdfastctl', head, rows((await manOf('holdfastctl')).slice(1))),
        'programs', head, rows(others.flat()));
}

/** An option or field that this many commands or paths have with the same help is explained only once. */
const COMMON_FROM = 7;

function commonRows(rows) {
    const repeats = [...Map.groupBy(rows, String).values()];
    return repeats.filter((same) => same.length >= COMMON_FROM).map(([row]) => row).sort();
}

const isAmong = (rows, row) => rows.some((other) => String(other) === String(row));

const optionTable = (some) => table(['option', 'meaning'], some.map(([option, help]) => [quoted([option]), prose(help)]));

/** The section of one program or command. It only names its common options. */
function commandBlocks(one, common) {
    const isCommon = (row) => isAmong(common, row);
    const named = one.options.filter(isCommon).map(([option]) => option.split(' ')[0]);
    return [
        `${one.name.includes(' ') ? '###' : '##'} ${one.name}`,
        prose(one.summary),
        one.usage && one.usage !== one.name && `Usage: ${quoted([one.usage])}`,
        optionTable(one.options.filter((row) => !isCommon(row))),
        named.length > 0 && `[Common options](#common-options): ${quoted(named)}`,
        ...one.notes.map(prose),
        table(['exit status', 'meaning'], one.exits.map(([status, meaning]) => [status, prose(meaning)])),
        one.example && ['```sh', one.example, '```'].join('\n'),
    ];
}

export async function options(page) {
    const described = (await Promise.all(['holdfastctl', ...PROGRAMS].map(manOf))).flat();
    const common = commonRows(described.flatMap((one) => one.options));
    const sections = described.filter(({ usage, notes }) => usage || notes.length > 0).flatMap((one) => commandBlocks(one, common));
    return withBlocks(page, 'options', ['## Common options', optionTable(common), ...sections]);
}

// --- configuration ---

/** Each key that the code reads by a literal name is on the page, and each key of the page's tables is in the code. */
function checkKeys(page) {
    const source = globSync(['{edge,ledger/node}/**/*.c', 'proto/{client,status}/*.c', 'proto/base/{outbound,proxy}.c'], { cwd: root }).map(code)
        .filter((text) => text.includes('base_conf')).join('\n');
    const named = all(page, /`(\w+)[` ]/g);
    const read = all(source, /base_conf_(?:get|need|int|text|bool|path_of|address)\([^,]+,\s+(?!"cluster")[^,]+,\s+"(\w+)"/g);
    assert.ok(read.length > 50);
    assert.deepEqual(read.filter((key) => !named.includes(key)), [], 'these keys need a row');
    const byHand = page.replaceAll(/<!--generated:[^]*?<!--end-->/g, '');
    const stems = rowNames(byHand).filter((key) => /^\w+$/.test(key)).map((key) => key.replace(/_\d$/, ''));
    const known = (key) => source.includes(`"${key}"`) || source.includes(`"${key.replace(/_(env|file)$/, '')}"`);
    assert.deepEqual(stems.filter((key) => !known(key)), ['admin', 'member', 'viewer'], 'only the names of roles are no literals');
}

/** Fills the tables of the sections that have a schema. */
async function withSchemas(page) {
    const { keys } = JSON.parse((await run(program('holdfastctl'), ['provider', 'keys', '--json'])).stdout);
    const row = (one) => [one.last ? `\`${one.key}\`, \`${one.key}_2\` to \`${one.last}\`` : quoted([one.key]),
        one.range ? `${one.default} (${one.range})` : one.default, one.only_in ?? '', one.help];
    const tables = Map.groupBy(keys.filter((one) => one.section !== 'target'), (one) => (one.cloud ? 'clouds' : one.section));
    return [...tables].reduce((text, [name, some]) => withTable(text, name, ['key', 'default', 'only in', 'meaning'], some.map(row)), page);
}

export async function configuration(before) {
    const page = await withSchemas(before);
    checkKeys(page);
    const numbers = numericKeys(), written = new Set(), mentioned = new Set();
    let reader;
    const made = page.split(/^(?=#{2,3} )/m).map((part) => {
        reader = /^## (node|edge)\.conf/.exec(part)?.[1] ?? reader;
        const section = `${reader} ${/^### `\[(\w+)/.exec(part)?.[1]}`;
        all(part, /`(\w+)`/g).forEach((key) => mentioned.add(`${section} ${key}`));
        return withSecondCells(part, ([key]) => {
            const place = `${section} ${key}`;
            written.add(place);
            return numbers.get(place);
        });
    });
    assert.deepEqual([...numbers.keys()].filter((place) => !written.has(place)), [], 'these keys need a row of their own');
    assert.deepEqual(namedKeys().filter((place) => !mentioned.has(place)), [], 'these keys are missing from their section');
    return made.join('');
}

// --- errors and the two APIs ---

/** Calls visit for each object in a part of an OpenAPI document, also behind references. */
function walk(api, part, visit) {
    if (typeof part === 'object' && part !== null) {
        const one = part.$ref?.split('/').slice(1).reduce((at, name) => at[name], api) ?? part;
        visit(one);
        Object.values(one).forEach((below) => walk(api, below, visit));
    }
}

export function errors(page) {
    const api = document('openapi.json'), statuses = new Map();
    api.components.schemas.HttpRefusal = {}; // many statuses share this schema, so it does not tell that of a code
    for (const [status, response] of operationsOf(api).flatMap(({ responses }) => Object.entries(responses))) {
        walk(api, response, ({ code: schema }) => (schema?.enum ?? [schema?.const]).filter(Boolean)
            .forEach((name) => statuses.set(name, [...statuses.get(name) ?? [], status])));
    }
    assert.deepEqual([...statuses.keys()].filter((name) => !page.includes(`\`${name}\``)), [], 'these errors need a row');
    // tests/unit/test_edge_errors.c checks the refusals, whose status a budget can change.
    const made = page.split(/^(?=## )/m).map((part) => (part.startsWith('## Refusals') ? part
        : withSecondCells(part, (names) => names.every((name) => statuses.has(name))
            && [...new Set(names.flatMap((name) => statuses.get(name)))].sort().join(', '))));
    const codes = Map.groupBy([...code('proto/message/codes.h').matchAll(/^ +X\([1-9]\d*, (\w+), (\d+),/gm)], ([, , status]) => status);
    return withTable(made.join(''), 'codes', ['HTTP', 'codes'],
        [...codes.keys()].sort().map((status) => [status, quoted(codes.get(status).map(([, name]) => name))]));
}

/** A row for each different text, with all names that have it. */
const merged = (pairs) => [...Map.groupBy(pairs, ([, text]) => text)].map(([text, same]) => [quoted(same.map(([name]) => name)), text]);

export function api(page) {
    const described = document('openapi.json'), operations = operationsOf(described), headers = new Map();
    walk(described, operations.map(({ responses }) => responses), (one) => Object.entries(one.headers ?? {})
        .filter(([name]) => name.startsWith('x-')).forEach(([name, header]) => {
            const { description } = described.components.headers[header.$ref?.split('/').at(-1)] ?? header;
            headers.set(name, description);
        }));
    const paths = operations.filter(({ method }) => method !== 'OPTIONS').map(({ method, path, summary }) => [`${method} ${path}`, summary]);
    return withTable(withTable(page, 'paths', ['path', 'what it is'], merged(paths)), 'headers', ['header', 'meaning'], merged([...headers]));
}

export function adminApi(page) {
    const operations = operationsOf(document('admin-openapi.json'));
    const roles = (list) => list.join(', ') || 'none';
    const rights = Map.groupBy(operations.filter((one) => one['x-roles']), (one) => `${roles(one['x-roles'])};${roles(one['x-user-roles'])}`);
    const paths = (some) => quoted(some.map(({ path }) => path.replace('/admin/v1/', '')));
    return withTable(page, 'operations', ['credentials', 'people', 'paths below `/admin/v1`'], [
        ...[...rights].map(([who, some]) => [...who.split(';'), paths(some)]),
        ['see the OpenAPI file', 'see there', paths(operations.filter((one) => !one['x-roles']))],
    ]);
}

function typeOf(schema) {
    if (schema.enum) {
        return quoted(schema.enum);
    }
    if (schema.items) {
        return `list of ${typeOf(schema.items)}`;
    }
    return [schema.type ?? 'object'].flat().join(' or ');
}

const schemaOf = (message) => message?.content?.['application/json']?.schema ?? {};
const fieldTable = (rows) => table(['field', 'type', 'meaning'], rows);

function fieldRows(one) {
    const body = schemaOf(one.requestBody);
    const fields = [
        ...(one.parameters ?? []).filter(({ name }) => name),
        ...Object.entries(body.properties ?? {}).map(([name, schema]) => ({ name, schema, required: body.required?.includes(name) })),
    ];
    const row = ({ name, schema, required }) => [quoted([name]) + (required ? ' (required)' : ''), typeOf(schema), prose(schema.description ?? '')];
    return fields.map(row);
}

/** The section of one path. It only names its common fields. */
function pathBlocks(description, one, common) {
    const rows = fieldRows(one), whole = answerSchema(description, one.path.replace('/admin/v1/', ''));
    const answer = whole.allOf ? whole.allOf[1] ?? {} : whole; // The first part is the receipt.
    const named = rows.filter((row) => isAmong(common, row)).map(([field]) => field);
    const names = ({ properties }) => quoted(Object.keys(properties).filter((name) => !name.endsWith('_nanos')));
    const isShared = (name) => ['notices', 'names', 'effects'].includes(name) || (name === 'changes' && 'effects' in answer.properties);
    const lists = Object.entries(answer.properties ?? {}).filter(([name, schema]) => schema.items?.properties && !isShared(name));
    return [
        `## ${one.method} ${one.path.replace('/admin/v1/', '')}`,
        prose(one.summary),
        fieldTable(rows.filter((row) => !isAmong(common, row))),
        named.length > 0 && `[Common fields](#common-fields): ${named.join(', ')}`,
        answer.properties && names(answer) && `Response: ${names(answer)}.`,
        ...lists.map(([name, { items }]) => `Each of \`${name}\`: ${names(items)}.`),
    ];
}

export function adminPaths(page) {
    const description = document('admin-openapi.json'), operations = operationsOf(description);
    const common = commonRows(operations.flatMap(fieldRows));
    return withBlocks(page, 'paths', ['## Common fields', fieldTable(common), ...operations.flatMap((one) => pathBlocks(description, one, common))]);
}

// --- log events and alert rules ---

export function logEvents(page) {
    const meanings = new Map([...page.matchAll(/^\| `([^`]+)` \|[^|]*\| (.*) \|$/gm)].map(([, name, meaning]) => [name, meaning]));
    return ['edge', 'ledger', 'proto'].reduce((text, folder) => {
        const events = Map.groupBy(globSync(`${folder}/**/*.c`, { cwd: root }).flatMap(eventsOf), ({ name }) => name);
        const levels = (name) => [...new Set(events.get(name).map(({ level }) => level))].sort().join(', ');
        const rows = [...events.keys()].sort().map((name) => [quoted([name]), levels(name), meanings.get(name) ?? '']);
        return withTable(text, folder, ['event', 'level', 'meaning'], rows);
    }, page);
}

/** The main job installs no YAML library, so this relies on the file's layout. */
export function alertRules(page) {
    const rules = readFileSync(join(root, 'tools/packaging/holdfast-alerts.yml'), 'utf8').split('- alert: ').slice(1);
    const message = (summary) => prose(summary).replaceAll(/\{\{ \$(?:labels\.)?(\w+) \}\}/g, (_, name) => name.toUpperCase());
    const row = (rule) => [
        quoted([/^\w+/.exec(rule)[0]]),
        /severity: (\w+)/.exec(rule)[1],
        /^ +for: (\w+)/m.exec(rule)?.[1] ?? '',
        message(/summary: "(.*)"/.exec(rule)[1]),
    ];
    return withTable(page, 'rules', ['rule', 'severity', 'after', 'message'], rules.map(row));
}

// --- monitoring ---

/** The heading and the text below it, up to the next heading of the same level. */
function sectionOf(page, heading) {
    const parts = page.split(new RegExp(`^(?=${heading.split(' ')[0]} )`, 'm'));
    return parts.find((part) => part.startsWith(`${heading}\n`)) ?? assert.fail(`the heading '${heading}' is missing`);
}

/** Readers search for the quoted messages, so each must be in the code. An ellipsis stands for a variable part. */
function checkMessages(section) {
    const files = globSync('{edge,ledger/attention,proto,tools/ctl}/**/*.[ch]', { cwd: root });
    const source = files.map(code).join('\n').replaceAll(/"\s+"/g, '').toLowerCase();
    const isKnown = (message) => message.toLowerCase().split('…').every((piece) => source.includes(piece.trim()));
    assert.deepEqual(all(section, /"([^"]+)"/g).filter((message) => !isKnown(message)), [], 'no program prints these messages');
}

/** Each field of the tables is in the code, and the tables or the help explain each field in cmd_status.c. */
function checkStatusFields(section) {
    const status = code('tools/ctl/cmd_status.c'), listed = rowNames(section);
    const source = [status, ...['tools/ctl/attention.c', 'proto/admin/health.c', 'proto/admin/restores.c'].map(code)].join('\n');
    assert.deepEqual(listed.filter((field) => !source.includes(`"${field}"`)), [], 'status does not write these fields');
    const help = sectionOf(readFileSync(join(root, 'docs/reference/options.md'), 'utf8'), '### holdfastctl status');
    const explained = [...listed, ...help.match(/\w+/g)];
    const written = new Set(all(status, /\bout_\w+\(c, (?:c->out|to), "(\w+)"/g));
    assert.deepEqual([...written].filter((field) => !explained.includes(field)), ['audited'], 'each field needs a row, unless only a terminal shows it');
}

export function monitoring(page) {
    const kinds = [...code('proto/message/attention.h').matchAll(/X\(\d+, (\w+), (\w+)\)/g)];
    const severities = new Map(kinds.map(([, kind, severity]) => [kind, severity]));
    const warnings = sectionOf(page, '## Health warnings');
    assert.deepEqual([...new Set(rowNames(warnings))].sort(), [...severities.keys()].sort());
    checkMessages(warnings);
    checkStatusFields(sectionOf(page, '## Use status in scripts'));
    return page.replace(warnings, () => withSecondCells(warnings, ([kind]) => severities.get(kind)));
}

// --- metrics ---

/** The labels of metrics that have no sample until something rare happens. */
const RARE_LABELS = {
    holdfast_edge_token_remaining_seconds: 'provider', holdfast_edge_token_renewals_total: 'provider,result',
    holdfast_edge_sign_in_refused_total: 'way,cause', holdfast_edge_stripe_webhook_timestamp_seconds: '', holdfast_edge_topups_stuck: '',
};

/** served: what an edge and the nodes answer to GET /metrics. */
export function metrics(page, served) {
    const rows = new Map([...served.matchAll(/^# HELP (\w+) (.*)\n# TYPE \w+ (\w+)/gm)].map(([, name, help, type]) => {
        const samples = served.match(new RegExp(`^${name}(_count)?[{ ].*`, 'gm'));
        const labels = RARE_LABELS[name] ?? (samples && [...new Set(all(samples.join('\n'), /[{,](\w+)="/g))].join());
        assert.ok(labels !== null, `${name} has no sample: add it to RARE_LABELS`);
        return [name, [quoted([labels ? `${name}{${labels}}` : name]), type === 'histogram' ? `Histogram. ${help}` : help]];
    }));
    const parts = Map.groupBy([...rows.keys()].sort(), (name) => /^holdfast_(edge|ledger)_/.exec(name)?.[1] ?? 'both');
    return [...parts].reduce((text, [part, names]) => withTable(text, part, ['metric', 'meaning'], names.map((name) => rows.get(name))), page);
}
