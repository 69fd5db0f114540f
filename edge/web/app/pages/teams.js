// SPDX-License-Identifier: Apache-2.0
// Spend as a tree: the organisation, its teams, their keys. Each line is the sum of those below it.
import { activityOf, lastDay, lastDayText } from '../activity.js';
import { getAll, list, post } from '../api.js';
import { count, money, percent } from '../format.js';
import { memberLink } from '../people.js';
import { periodOf } from '../period.js';
import { COLUMNS, csvButton, gapBanner, nameLink, totalOf, usage } from '../report.js';
import { linkHere, route } from '../route.js';
import { bySight, seesAll } from '../sight.js';
import { h } from '../ui/dom.js';
import { ask, checkField, reasonField, textField } from '../ui/form.js';
import { modelsField, onlyText, withModels } from '../ui/model-list.js';
import { doneWithNotice, secondName } from '../ui/names.js';
import { addButton, badge, card, empty, heading, named, rowActions, table } from '../ui/parts.js';
import { addBudget, budgetOf, editBudget, meter } from './budgets.js';
import { ceilingCell, withMemberCounters } from './key-ceiling.js';
import { hasEnded } from './keys.js';

const KEYS_SHOWN = 5;
const LINES_AT_FIRST = 100;

function create() {
    const second = secondName('team');
    ask({
        title: 'New team',
        about: 'A team is a cost centre. It groups keys, and can have its own budget.',
        fields: [textField('name', 'Name', { required: true }), second.field],
        submit: 'Create team',
        send: (values) => second.check(values.name).then(() => post('team/create', values)),
        done: 'Team created.',
    });
}

const remove = ({ name, subject }) => ask({
    title: `Delete “${name}”?`,
    about: 'Its budgets and its rate limit end. What it has spent stays in the reports.',
    submit: 'Delete team',
    style: 'danger',
    send: () => post('team/delete', { team: subject }),
    done: 'Team deleted.',
});

async function save(team, changes, second) {
    await second.check(changes.name);
    return (changes.name ?? changes.models ?? changes.blocked) !== undefined && post('team/set', { ...withModels(changes), team });
}

const edit = ({ name, subject, models, blocked }, second = secondName('team')) => ask({
    title: `Edit “${name}”`,
    about: 'The models and the block bind all keys of the team at once, and those that come later.',
    fields: [
        textField('name', 'Name', { required: true, value: name }), second.field,
        modelsField(models), checkField('blocked', 'Blocked: refuse all its calls', blocked), reasonField(),
    ],
    submit: 'Save',
    send: (_, changes) => save(subject, changes, second),
    done: doneWithNotice('Team saved.'),
});

const keyLine = (row) => ({
    ...row, scope: 'key', subject: row.key_number, name: row.key,
    title: [nameLink({ ...row, key_email: null }, 'key'), row.record && h('div.note', row.record.member > 0 ? memberLink(row.record) : 'Shared key', row.record.revoked && ', revoked')],
});

const teamLine = (team, rows) => ({
    ...totalOf(rows),
    scope: 'team',
    subject: team.team,
    name: team.name,
    title: named([nameLink({ team: team.name, team_number: team.team }, 'team'), team.blocked && [' ', badge('Blocked', 'warn')]],
        team.deleted ? 'Deleted' : onlyText(team.models)),
    models: team.models,
    blocked: team.blocked,
    isFixed: team.deleted || team.team === 0,
    mayDelete: team.keys === 0,
    last: rows.reduce((last, row) => Math.max(last, row.last), 0),
    below: rows.map(keyLine),
});

/** A team's first keys, and one line for the rest. The address can name a team that shows all. */
function foldKeys(team, keys) {
    const rest = keys.slice(KEYS_SHOWN);
    if (rest.length <= 1 || route().query.open === String(team.subject)) {
        return keys;
    }
    const title = h('a.tree-link', { href: linkHere({ open: team.subject }) }, `${count(rest.length)} more keys`);
    return [...keys.slice(0, KEYS_SHOWN), { ...totalOf(rest), scope: 'rest', isFixed: true, title }];
}

function tree(org, me, teams, rows) {
    const byTeam = Map.groupBy(rows, (row) => row.team_number);
    const lines = [...teams, { team: 0, name: '' }].map((team) => teamLine(team, byTeam.get(team.team) ?? []))
        .filter((line) => !line.isFixed || line.below.length > 0)
        .sort((a, b) => b.spent_nanos - a.spent_nanos);
    const top = { ...totalOf(rows), scope: 'org', name: org.title, title: named(org.title, 'Whole organisation') };
    return (sort) => [...seesAll(me) ? [top] : [], ...sort(lines).flatMap((line) => [line, ...foldKeys(line, sort(line.below))])];
}

export async function teamsPage({ org, me, can, mayChange }) {
    const period = periodOf(org);
    const [teams, keys, rows, activity, budgets, gaps] = await Promise.all([
        getAll('team/list'), getAll('key/list'), usage(period, { by: 'key' }), activityOf(org, 'key'), list('budget').then(withMemberCounters), gapBanner(period)]);
    const records = new Map(keys.map((key) => [key.key, key]));
    const lines = tree(org, me, teams, rows.map((row) => ({ ...row, record: records.get(row.key_number), last: lastDay(activity, row.key_number) })));
    const spent = totalOf(rows).spent_nanos;
    const budget = (line) => budgetOf(budgets, line.scope, line.subject);
    const budgetCell = (line) => (line.record ? ceilingCell(line.record, budgets, hasEnded(line.record)) : meter(budget(line)));
    const whoSpent = bySight(me, { all: 'each team spent', team: 'your team spent', own: 'you spent in your team' });
    return [
        heading('Teams', `What ${whoSpent}, and with which keys${period.isPast ? `: ${period.span}` : ''}.`,
            period.picker, can('export') && csvButton('usage', period, { by: 'key' }), mayChange && addButton('New team', create)),
        gaps,
        card({}, table([
            ['Team and key', (line) => line.title, 'subject', (line) => line.name],
            [me.sees === 'own' ? 'You spent' : 'Spent', (line) => [money(line.spent_nanos), h('div.note', percent(line.spent_nanos / spent || 0))], 'number', (line) => line.spent_nanos],
            COLUMNS.calls,
            COLUMNS.refused,
            ['Last use', (line) => line.scope === 'key' && lastDayText(activity, line.last), '', (line) => line.last],
            ...period.isPast ? [] : [['Budget', (line) => line.scope !== 'rest' && budgetCell(line), 'meter']],
            ['Actions', (line) => mayChange && !line.isFixed && rowActions(line.name, {
                Delete: line.mayDelete && (() => remove(line)),
                Edit: line.scope === 'team' && (() => edit(line)),
                'Set budget': !period.isPast && (() => (budget(line) ? editBudget(budget(line)) : addBudget(line))),
            }), 'buttons'],
        ], lines, { atFirst: LINES_AT_FIRST, ifEmpty: empty('You are in no team'), rowStyle: ({ scope }) => ({ org: 'total', team: 'parent', key: 'child', rest: 'child' })[scope] })),
    ];
}
