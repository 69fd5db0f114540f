// SPDX-License-Identifier: Apache-2.0
// Draws the calls for each CPU second of each gateway as SVG: a panel of bars for each scenario. The picture has a
// background of its own, so it reads alike on light and dark pages.
import { commonRounds } from './pairs.mjs';
import { figure, of } from './table.mjs';

const PANELS = [
    ['small', 'Small calls', 'calls'],
    ['agent', 'Turns of a coding agent, 200 KB', 'turns'],
    ['streams', 'Long streams', 'events'],
];
const GATEWAYS = ['holdfast', 'nginx', 'portkey', 'litellm'];
const [WIDTH, MARGIN, NAMES, FIGURES, LINE, BAR] = [720, 24, 124, 70, 24, 16];
const [INK, FAINT, OURS, THEIRS] = ['#1f2328', '#59636e', '#0b62d6', '#aab2bd'];

const text = (x, y, content, more = '') => `<text x="${x}" y="${y}"${more}>${content.replace(/[&<]/g, (c) => `&#${c.charCodeAt(0)};`)}</text>`;

function bar({ id, name, value }, most, y) {
    const width = Math.max(1, Math.round(value / most * (WIDTH - 2 * MARGIN - NAMES - FIGURES)));
    const weight = id === 'holdfast' ? ' font-weight="bold"' : '';
    return text(MARGIN, y, name, weight)
        + `<rect x="${MARGIN + NAMES}" y="${y - BAR + 3}" width="${width}" height="${BAR}" rx="2" fill="${id === 'holdfast' ? OURS : THEIRS}"/>`
        + text(MARGIN + NAMES + width + 8, y, figure(value), weight);
}

function barsOf(result = { rows: [] }) {
    const common = commonRounds(result, GATEWAYS, 'per_cpu_second');
    const rows = GATEWAYS.flatMap((id) => common.rows.find((row) => row.id === id && row.runs.length > 0) ?? []);
    return rows.map((row) => ({ ...row, value: of(row, 'per_cpu_second').median }));
}

/** results: of scenarios. A scenario without a peer has no panel. null: there is no panel. */
export function chart(results) {
    const panels = PANELS.map(([name, ...texts]) => [barsOf(results.find((result) => result.name === name)), ...texts])
        .filter(([bars]) => bars.length > 1);
    if (panels.length === 0) {
        return null;
    }
    const title = 'What a gateway serves with one second of CPU time';
    const parts = [text(MARGIN, 38, title, ' font-size="19" font-weight="bold"'), text(MARGIN, 60, 'Longer is better.', ` fill="${FAINT}"`)];
    let y = 60;
    for (const [bars, head, unit] of panels) {
        y += LINE + 14;
        parts.push(text(MARGIN, y, head, ' font-size="15" font-weight="bold"'),
            text(WIDTH - MARGIN, y, `${unit} for each CPU second`, ` fill="${FAINT}" text-anchor="end"`));
        for (const one of bars) {
            y += LINE;
            parts.push(bar(one, Math.max(...bars.map(({ value }) => value)), y));
        }
    }
    const note = (at, content) => text(MARGIN, y + at, content, ` font-size="12" fill="${FAINT}"`);
    parts.push(note(36, 'Only Holdfast holds and charges the money for each call here. nginx only passes bytes on.'),
        note(54, "Holdfast's figures are those of its edge. The CPU time of its ledger nodes is extra."));
    const height = y + 74;
    return [`<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" role="img" `
        + `font-family="Helvetica, Arial, sans-serif" font-size="14" fill="${INK}">`, `<title>${title}</title>`,
    `<rect x="0.5" y="0.5" width="${WIDTH - 1}" height="${height - 1}" rx="8" fill="#fff" stroke="#d1d9e0"/>`, ...parts, '</svg>\n'].join('\n');
}
