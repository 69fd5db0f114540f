// SPDX-License-Identifier: Apache-2.0
// Line icons on a grid of 20 x 20. They only decorate: their link or button has a name of its own.
import { h } from './dom.js';

const PATHS = {
    overview: 'M3 3h6v8H3zM12 3h5v4h-5zM12 10h5v7h-5zM3 14h6v3H3z',
    usage: 'M3 3v14h14M7 13V9M11 13V5M15 13V8',
    models: 'M3 3h7l7 7l-7 7l-7-7zM7 7h.01',
    budgets: 'M3 3h14M10 17V7M6 11l4-4l4 4',
    keys: 'M10 13.5a3.5 3.5 0 1 1-7 0a3.5 3.5 0 0 1 7 0M9 11l8-8M14 6l2.5 2.5',
    members: 'M10.5 6.5a3 3 0 1 1-6 0a3 3 0 0 1 6 0M2 16.5c0-5.5 11-5.5 11 0M13 3.7a3 3 0 0 1 0 5.6M15 12.7c1.8.6 3 1.9 3 3.8',
    settings: 'M3 6h8M15 6h2M3 14h2M9 14h8M15 6a2 2 0 1 1-4 0a2 2 0 0 1 4 0M9 14a2 2 0 1 1-4 0a2 2 0 0 1 4 0',
    pause: 'M7 4v12M13 4v12',
    plus: 'M10 4v12M4 10h12',
    download: 'M10 3v10M6 9l4 4l4-4M4 17h12',
    down: 'M5 8l5 5l5-5',
    more: 'M4 10h.01M10 10h.01M16 10h.01',
    menu: 'M3 5h14M3 10h14M3 15h14',
};

export const icon = (name) => h('svg.icon', { viewBox: '0 0 20 20', 'aria-hidden': 'true' }, h('path', { d: PATHS[name] }));
