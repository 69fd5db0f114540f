// SPDX-License-Identifier: Apache-2.0
// Compares what has happened with what a case expects.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { SOURCE, dollars } from '../../e2e/lib/tenant.mjs';
import { messageOf } from './read.mjs';

const SHOWN = 4000; // characters of a text in an error
const CLASSES = ['standard', 'priority', 'flex', 'batch'];
const UNITS = Object.fromEntries([...readFileSync(join(root, 'proto/rules/units.h'), 'utf8')
    .matchAll(/^ +X\((\d+), (\w+),/gm)].map(([, number, name]) => [number, name]));

export function fail(step, expected, got) {
    const error = new Error(`${step.where}: ${step.kind}\n--- expected\n${expected.slice(0, SHOWN)}\n--- got\n${got.slice(0, SHOWN)}`);
    error.stack = error.message; // the place in the case file is what the reader needs
    throw error;
}

/** `...` is any text. `<<NAME>>` is any text, which is kept in names. */
function fits(pattern, text, names) {
    const [first, ...rest] = pattern.split(/(\.\.\.(?!\.)|<<[A-Z0-9_]+>>)/);
    let at = first.length;
    for (let i = 0; i < rest.length; i += 2) {
        const next = rest[i + 1];
        const found = i + 2 === rest.length ? text.lastIndexOf(next) : text.indexOf(next, at);
        if (found < at) {
            return false;
        }
        if (rest[i] !== '...') {
            names[rest[i].slice(2, -2)] = text.slice(at, found);
        }
        at = found + next.length;
    }
    return text.startsWith(first) && at === text.length;
}

/** got: {first: "POST /path" or the status, headers, body, broken} */
export function expectMessage(step, got, names) {
    const { headers, absent, parts, body } = messageOf(step);
    const head = [got.first, ...Object.entries(got.headers).map(([name, value]) => `${name}: ${value}`)].join('\n');
    const all = `${head}\n\n${got.body}${got.broken ? '@cut' : ''}`;
    const check = (good, expected) => good || fail(step, expected, all);
    check(step.rest === '' || fits(step.rest, got.first, names), step.rest);
    for (const [name, value] of headers) {
        check(name in got.headers && fits(value, String(got.headers[name]), names), `${name}: ${value}`);
    }
    check(body === '' || fits(body, got.body, names), body);
    absent.forEach((text) => check(!all.includes(text), `nowhere: ${text}`));
    check(parts.includes('@cut') === got.broken, got.broken ? 'an orderly end' : '@cut');
}

/** A command and its result as one flat object. Money is in dollars. */
function factsOf({ command, result }) {
    const { candidates = [], units = [], ...body } = command.body;
    const facts = { ...result.body, ...body, ...candidates[result.body?.candidate ?? 0], code: result.code };
    if (command.command === 'settle') {
        Object.assign(facts, { cost: result.body?.cost, source: Object.keys(SOURCE)[body.source], class: CLASSES[body.class] });
        Object.values(UNITS).forEach((name) => (facts[name] = 0));
        units.forEach(({ unit, n }) => (facts[UNITS[unit]] = n));
    }
    for (const name of ['amount', 'wanted', 'without_fee', 'cost', 'spent', 'fee', 'released', 'written_off'].filter((one) => facts[one])) {
        facts[name] = dollars(facts[name]).replace(/\.?0+$/, '');
    }
    return facts;
}

function holds(condition, facts, names) {
    const [, name, sign, value] = /^(\w+)(<=|>=|[=<>])(.*)$/.exec(condition.replace(/^(\w+=)'(.*)'$/, '$1$2')) ?? [];
    const [a, b] = [Number(facts[name]), Number(value)];
    return name in facts && (sign === '=' ? fits(value, String(facts[name]), names) : { '<': a < b, '>': a > b, '<=': a <= b, '>=': a >= b }[sign]);
}

/** The words of a line. Blanks between single quotes belong to a word. */
export const wordsOf = (line) => line.match(/(?:'[^']*'|\S)+/g) ?? [];

/** Extensions of a hold depend on timing, so they count only where the case names one. */
export function expectCommands(step, all, names) {
    const wanted = (step.rest === 'nothing' ? [] : [...step.rest.split(', '), ...step.lines]).filter(Boolean).map(wordsOf);
    const got = all.filter(({ command }) => command.command !== 'extend' || wanted.some(([name]) => name === 'extend'));
    const good = got.length === wanted.length && wanted.every(([name, ...conditions], i) => {
        const code = conditions.some((one) => one.startsWith('code=')) ? [] : ['code=OK'];
        return got[i].command.command === name && [...code, ...conditions].every((one) => holds(one, factsOf(got[i]), names));
    });
    const told = (line) => Object.entries(factsOf(line)).filter(([name, value]) => value && !/^(org|token|hold|rates|.*_us)$/.test(name));
    if (!good) {
        fail(step, wanted.map((words) => words.join(' ')).join('\n'),
            got.map((line) => [line.command.command, ...told(line).map((fact) => fact.join('='))].join(' ')).join('\n'));
    }
}
