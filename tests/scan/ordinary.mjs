#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
// How often the default rules flag ordinary text: a seeded sample of the headers and docs of this Debian system.
// It runs `holdfast-edge scan`, so HOLDFAST_BIN can name the programs of any release. See README.md in this folder.
import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { program } from '../e2e/lib/place.mjs';

const FOLDERS = ['/usr/include', '/usr/share/doc'];
const PIECE_BYTES = 4096;
const KINDS = 'email,phone,card,ssn,iban,ip,secret';
// A program cannot know whose an address is. These expressions are model-made; --show prints what they decide.
const NO_PERSON = new RegExp('@(.*\\.)?(lists?|bugs|packages|tracker|groups|googlegroups|vger|example|localhost)\\.|'
    + '^(.*[-._+])?(bugs?|dev|devel|list|users?|discuss|announce|patches|maint|maintainers?|team|help|info|support|security|'
    + 'root|admin|git|foo|noreply|submit|request|contact|licensing|legal|opensource|buildd|core|coreteam|i18n|translations)([-._+].*)?@', 'i');
const PRIVATE_HOST = /@(gmail\.com|163\.com|users\.noreply\.github\.com)$/i;
const NO_MAILBOX = /\d{8}.*@|@.*\.(so|[ch]|py|txt|html|gz|patch)$/i;

const { values: options } = parseArgs({
    options: {
        seed: { type: 'string', default: '1' },
        pieces: { type: 'string', default: '2000' },
        'spare-examples': { type: 'boolean' },
        show: { type: 'string' }, // prints the findings of this row of the table, or "all"
    },
});

let state = BigInt(options.seed);
/** The same numbers on every machine. */
function below(bound) {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
    return Number((state >> 32n) * BigInt(bound) >> 32n);
}

const filesOf = (folder) => readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name)).sort();

/** Whole lines from a random place of a file. Nothing if the file is no text. */
function pieceOf(path) {
    const bytes = path.endsWith('.gz') ? gunzipSync(readFileSync(path)) : readFileSync(path);
    const from = below(Math.ceil(bytes.length / PIECE_BYTES)) * PIECE_BYTES;
    const start = from && bytes.indexOf('\n', from) + 1 || from;
    const end = start + PIECE_BYTES < bytes.length ? bytes.lastIndexOf('\n', start + PIECE_BYTES) : bytes.length;
    return end > start && !bytes.includes(0) ? { path, text: bytes.toString('utf8', start, end) } : undefined;
}

function sample(count) {
    const files = FOLDERS.map(filesOf);
    const pieces = [];
    while (pieces.length < count) {
        const some = files[pieces.length % files.length];
        const piece = pieceOf(some[below(some.length)]);
        if (piece) pieces.push(piece);
    }
    return pieces;
}

function scan(pieces) {
    const { status, stdout, stderr } = spawnSync(program('holdfast-edge'),
        ['scan', '--jsonl', '--json', '--detect', KINDS, ...options['spare-examples'] ? ['--spare-examples'] : []],
        { input: pieces.map((piece) => JSON.stringify(piece)).join('\n'), encoding: 'utf8', maxBuffer: 2 ** 30 });
    if (status !== 0 && status !== 1) throw new Error(`holdfast-edge scan failed: ${stderr}`);
    return stdout.trimEnd().split('\n').map((line) => JSON.parse(line).findings);
}

const isOfPerson = (address) => PRIVATE_HOST.test(address) || !(NO_PERSON.test(address) || NO_MAILBOX.test(address));
const rowOf = (kind, value) => kind !== 'email' ? kind : isOfPerson(value) ? 'person' : 'other-mail';

const pieces = sample(Number(options.pieces));
const rows = Object.fromEntries(['person', 'other-mail', ...KINDS.split(',').slice(1)].map((row) => [row, new Set()]));
scan(pieces).forEach((findings, i) => {
    const bytes = Buffer.from(pieces[i].text);
    for (const { kind, start, end } of findings) {
        const [before, value, after] = [[Math.max(0, start - 40), start], [start, end], [end, end + 20]]
            .map((range) => bytes.toString('utf8', ...range));
        const row = rowOf(kind, value);
        rows[row].add(i);
        if ([row, 'all'].includes(options.show)) console.log(`${row}\t${pieces[i].path}\t${JSON.stringify(`${before}«${value}»${after}`)}`);
    }
});

const { person, ...others } = rows;
const wrong = new Set(Object.values(others).flatMap((set) => [...set]));
const percent = ({ size }) => 100 * size / pieces.length;
for (const [name, set] of Object.entries({ ...rows, 'any finding': person.union(wrong), 'any but person': wrong })) {
    console.log(`${name.padEnd(15)} ${String(set.size).padStart(5)} of ${pieces.length} ${percent(set).toFixed(2).padStart(6)} %`);
}
