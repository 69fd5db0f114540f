// SPDX-License-Identifier: Apache-2.0
// Line icons on a grid of 20 x 20. They only decorate: their link or button has a name of its own.
import { h } from './dom.js';

const PATHS = {
    overview: 'M3 3h6v8H3zM12 3h5v4h-5zM12 10h5v7h-5zM3 14h6v3H3z',
    teams: 'M7 3h6v4H7zM2 13h6v4H2zM12 13h6v4h-6zM10 7v3M5 13v-3h10v3',
    usage: 'M3 3v14h14M7 13V9M11 13V5M15 13V8',
    customers: 'M13 6a3 3 0 1 1-6 0a3 3 0 0 1 6 0M4 17c0-6.5 12-6.5 12 0',
    calls: 'M3 6h14l-3-3M17 14H3l3 3',
    models: 'M3 3h7l7 7l-7 7l-7-7zM7 7h.01',
    providers: 'M3 3.5h14v5H3zM3 11.5h14v5H3zM6 6h.01M6 14h.01',
    cluster: 'M12 4.5a2 2 0 1 1-4 0a2 2 0 0 1 4 0M6 15a2 2 0 1 1-4 0a2 2 0 0 1 4 0M18 15a2 2 0 1 1-4 0a2 2 0 0 1 4 0M9 6.3l-4 7M11 6.3l4 7M6 15h8',
    billing: 'M2.5 4.5h15v11h-15zM2.5 8.5h15M5.5 12.5h3',
    budgets: 'M3 3h14M10 17V7M6 11l4-4l4 4',
    keys: 'M10 13.5a3.5 3.5 0 1 1-7 0a3.5 3.5 0 0 1 7 0M9 11l8-8M14 6l2.5 2.5',
    'my-keys': 'M11 6a3 3 0 1 1-6 0a3 3 0 0 1 6 0M2 17c0-4 4-5.5 7.5-4.7M15.5 15a1.75 1.75 0 1 1-3.5 0a1.75 1.75 0 0 1 3.5 0M15 13.7l3-3',
    members: 'M10.5 6.5a3 3 0 1 1-6 0a3 3 0 0 1 6 0M2 16.5c0-5.5 11-5.5 11 0M13 3.7a3 3 0 0 1 0 5.6M15 12.7c1.8.6 3 1.9 3 3.8',
    limits: 'M4.5 16a7.5 7.5 0 1 1 11 0M10 12l3-4',
    guardrails: 'M10 2.5l6.5 2.5v5c0 3.5-3 6-6.5 7.5c-3.5-1.5-6.5-4-6.5-7.5V5z',
    access: 'M4 9h12v8H4zM6.5 9V6.5a3.5 3.5 0 0 1 7 0V9',
    alerts: 'M3.5 14h13L15 11V8a5 5 0 0 0-10 0v3zM8.5 17h3',
    audit: 'M4 2.5h12v15H4zM7 7h6M7 10h6M7 13h3',
    settings: 'M3 6h8M15 6h2M3 14h2M9 14h8M15 6a2 2 0 1 1-4 0a2 2 0 0 1 4 0M9 14a2 2 0 1 1-4 0a2 2 0 0 1 4 0',
    pause: 'M7 4v12M13 4v12',
    plus: 'M10 4v12M4 10h12',
    download: 'M10 3v10M6 9l4 4l4-4M4 17h12',
    more: 'M4 10h.01M10 10h.01M16 10h.01',
    menu: 'M3 5h14M3 10h14M3 15h14',
};

export const icon = (name) => h('svg.icon', { viewBox: '0 0 20 20', 'aria-hidden': 'true' }, h('path', { d: PATHS[name] }));
