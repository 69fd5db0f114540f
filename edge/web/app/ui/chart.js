// SPDX-License-Identifier: Apache-2.0
// Stacked columns over time. They are plain elements, so they fit any width without a script.
import { sum } from '../format.js';
import { h } from './dom.js';
import { table } from './parts.js';

const GRID_LINES = 4;
const TIME_LABELS = 5;

/** The smallest round step with which the grid reaches `most`. */
function gridStep(most) {
    const least = Math.max(most / GRID_LINES, 1);
    const power = 10 ** Math.floor(Math.log10(least));
    return power * [1, 2, 3, 4, 5, 6, 8, 10].find((factor) => factor * power >= least);
}

const swatch = (i) => h(`span.swatch.series-${i}`);

/**
 * series: at most 6 names. points: { label, values }, with a value for each name.
 * format and formatAxis show a value.
 */
export function chart({ title, series, points, format, formatAxis = format }) {
    const total = (point) => sum(point.values, Number);
    const step = gridStep(Math.max(...points.map(total)));
    const labelEvery = Math.ceil(points.length / TIME_LABELS);
    const column = (point, at) => h('div.column',
        point.values.map((value, i) => value > 0 &&
            h(`div.part.series-${i}`, { style: `height: ${100 * value / (step * GRID_LINES)}%` })),
        at % labelEvery === Math.floor(labelEvery / 2) && h('span.time', point.label),
        h(`div.tip.${at < points.length / 2 ? 'right' : 'left'}`,
            h('p.name', h('span', point.label), format(total(point))),
            point.values.map((value, i) => value > 0 && h('p', h('span', swatch(i), series[i]), format(value)))));
    return [
        h('div.chart', { role: 'img', 'aria-label': `${title}. The figures follow as a table.` },
            h('div.axis', Array.from({ length: GRID_LINES + 1 }, (_, i) => h('span', formatAxis(i * step)))),
            h('div.plot', points.map(column))),
        h('ul.legend', series.map((name, i) => h('li', swatch(i), name))),
        h('details', h('summary', 'Show as a table'), table([
            ['Time', (point) => point.label],
            ...series.map((name, i) => [name, (point) => format(point.values[i]), 'number']),
        ], points.filter(total))),
    ];
}
