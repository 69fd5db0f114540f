// SPDX-License-Identifier: Apache-2.0
// The period that a page reports on. Days and months are the organisation's, as for its budgets.
import { clock, date, day } from './format.js';
import { choose, route } from './route.js';
import { h } from './ui/dom.js';
import { ask, sideBySide, textField } from './ui/form.js';
import { muted, options } from './ui/parts.js';

const MS = { minute: 60e3, hour: 3600e3, day: 86400e3 };
const DAYS_MAX = 366;

/** name -> { title, step, since, until }; times in milliseconds. */
function usualPeriods(org) {
    const offset = org.utc_offset * MS.hour;
    const now = new Date(Date.now() + offset);
    const last = (n, step) => {
        const until = (Math.floor(now / MS[step]) + 1) * MS[step] - offset;
        return { title: `Last ${n} ${step}s`, step, since: until - n * MS[step], until };
    };
    const thisMonth = now.getUTCMonth() - (now.getUTCDate() < org.billing_day ? 1 : 0);
    const start = (n) => Date.UTC(now.getUTCFullYear(), n, org.billing_day) - offset;
    const month = (title, n) => ({ title, step: 'day', since: start(n), until: start(n + 1) });
    return {
        '15m': last(15, 'minute'), '60m': last(60, 'minute'), '24h': last(24, 'hour'), '7d': last(7, 'day'),
        '30d': last(30, 'day'), month: month('This month', thisMonth), 'last-month': month('Last month', thisMonth - 1),
    };
}

/** name: "2026-01-01_2026-03-31". null if that is no period. */
function customPeriod(org, name) {
    const [since, lastDay] = name.split('_').map((text) => Date.parse(text) - org.utc_offset * MS.hour);
    if (!(since <= lastDay && lastDay - since < DAYS_MAX * MS.day)) {
        return null;
    }
    return { title: `${day(since)} to ${date(lastDay)}`, step: 'day', since, until: lastDay + MS.day };
}

const askForDays = (org) => ask({
    title: 'Choose a period',
    fields: sideBySide(
        textField('first', 'First day', { type: 'date', required: true }),
        textField('last', 'Last day', { type: 'date', required: true })),
    submit: 'Show',
    send({ first, last }) {
        if (!customPeriod(org, `${first}_${last}`)) {
            throw new Error(`Choose from 1 to ${DAYS_MAX} days.`);
        }
        return { period: `${first}_${last}` };
    },
    done: choose,
});

/** What the address asks for; else this month, or less for an organisation that is new. */
export function periodOf(org) {
    const periods = usualPeriods(org);
    const asked = route().query.period ?? '';
    const custom = customPeriod(org, asked);
    if (custom) {
        periods[asked] = custom;
    }
    const usual = ['15m', '60m', '24h'].find((one) => periods[one].since <= Date.parse(org.created)) ?? 'month';
    const name = Object.hasOwn(periods, asked) ? asked : usual;
    const { title, step, since, until } = periods[name];
    const length = (until - since) / MS[step];
    const text = (time) => new Date(time).toISOString().replace('.000', '');

    function onchange({ target }) {
        if (target.value) {
            choose({ period: target.value });
        } else {
            target.value = name;
            askForDays(org);
        }
    }

    return {
        title,
        step,
        range: { since: text(since), until: until <= Date.now() ? text(until) : undefined },
        times: Array.from({ length }, (_, i) => since + i * MS[step]),
        // The nearest of the times: a day may have been summed up before the UTC offset was changed.
        indexOf: (time) => Math.max(0, Math.min(Math.round((Date.parse(time) - since) / MS[step]), length - 1)),
        // For a forecast: how much of the month is over. Not in its first days, nor in an org's first month.
        elapsed: name === 'month' && Date.parse(org.created) < since && Date.now() - since > 3 * MS.day
            && (Date.now() - since) / (until - since),
        label: step === 'day' ? day : clock,
        picker: h('label.picker', muted('Period'), h('select', { onchange },
            options([...Object.entries(periods).map(([one, period]) => [one, period.title]), ['', 'Other days…']], name))),
    };
}
