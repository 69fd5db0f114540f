// SPDX-License-Identifier: Apache-2.0
// Spend as a tree: the organisation, its teams, their people and shared keys. Each line is the sum of those below it.
import { get, getAll, list, post } from '../api.js';
import { count, money, percent } from '../format.js';
import { periodOf } from '../period.js';
import { COLUMNS, csvButton, gapBanner, nameLink, totalOf, usage } from '../report.js';
import { linkHere, route } from '../route.js';
import { bySight, seesAll } from '../sight.js';
import { h } from '../ui/dom.js';
import { ask, checkField, choiceField, confirmChange, reasonField, textField } from '../ui/form.js';
import { modelsField, onlyText, withModels } from '../ui/model-list.js';
import { secondName } from '../ui/names.js';
import { addButton, badge, card, empty, heading, named, rowActions, table } from '../ui/parts.js';
import { teamChoices } from '../ui/subject.js';
import { addBudget, budgetOf, editBudget, meter } from './budgets.js';
import { ceilingCell, countersOfKeys, isKeyDefault, withMemberCounters } from './key-ceiling.js';
import { hasManyKeys } from './key-search.js';
import { setBudgetOf } from './member-budgets.js';
import { linesBelowTeams } from './team-lines.js';

const LINES_OF_TEAM = 5;
const COUNTED_KEYS_MAX = 50; // A key's counter in a default costs a request.
const LINES_AT_FIRST = 100;
const PEOPLE_NAMED = 5;

function create() {
    const second = secondName('team');
    ask({
        title: 'New team',
        about: 'A team is a cost centre. It groups people and shared keys, and can have its own budget.',
        fields: [textField('name', 'Name', { required: true }), second.field],
        submit: 'Create team',
        send: (values) => second.check(values.name).then(() => post('team/create', values)),
        done: 'Team created.',
    });
}

/** Its people need another place. The preview says which rules they lose there. */
async function remove({ name, subject }) {
    const [teams, { members }, invitations] = await Promise.all([list('team'), get('member/list', { team: `#${subject}` }), getAll('invite/list')]);
    const people = [...members, ...invitations.filter(({ team }) => team === subject)];
    const parts = {
        title: `Delete “${name}”?`,
        about: 'Its spending stays in the reports.',
        submit: 'Delete team',
        done: 'Team deleted.',
    };
    if (people.length === 0) {
        return confirmChange('team/delete', { team: subject }, parts);
    }
    const who = people.slice(0, PEOPLE_NAMED).map(({ email }) => email).join(', ');
    const others = teamChoices(teams.filter(({ team }) => team !== subject));
    return ask({
        ...parts,
        fields: choiceField('move_to', 'Move its members and invitations to', [['none', 'No team'], ...others],
            { hint: people.length > PEOPLE_NAMED ? `${who} and others.` : who }),
        style: 'danger',
        send: (values, _, save) => save('team/delete', { ...values, team: subject }),
    });
}

async function sendChanges(team, changes, second, save) {
    await second.check(changes.name);
    return (changes.name ?? changes.models ?? changes.blocked) !== undefined && save('team/set', { ...withModels(changes), team });
}

const edit = ({ name, subject, models, blocked }, second = secondName('team')) => ask({
    title: `Edit “${name}”`,
    about: 'The model list and the block apply immediately to all current and future keys of the team.',
    fields: [
        textField('name', 'Name', { required: true, value: name }), second.field,
        modelsField(models), checkField('blocked', 'Blocked: refuse all its calls', blocked), reasonField(),
    ],
    submit: 'Save',
    send: (_, changes, save) => sendChanges(subject, changes, second, save),
    done: 'Team saved.',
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
    below: rows,
});

/** A team's first lines, and one line for the rest. The address can name a team that shows all. */
function foldLines(team, lines) {
    const rest = lines.slice(LINES_OF_TEAM);
    if (rest.length <= 1 || route().query.open === String(team.subject)) {
        return lines;
    }
    const title = h('a.tree-link', { href: linkHere({ open: team.subject }) }, `Show ${count(rest.length)} more`);
    return [...lines.slice(0, LINES_OF_TEAM), { ...totalOf(rest), scope: 'rest', isFixed: true, title }];
}

function tree(org, me, teams, rows) {
    const byTeam = Map.groupBy(rows, (row) => row.team);
    const lines = [...teams, { team: 0, name: '' }].map((team) => teamLine(team, byTeam.get(team.team) ?? []))
        .filter((line) => !line.isFixed || line.below.length > 0)
        .sort((a, b) => b.spent_nanos - a.spent_nanos);
    const top = { ...totalOf(rows), scope: 'org', name: org.title, title: named(org.title, 'Whole organisation') };
    return (sort) => [...seesAll(me) ? [top] : [], ...sort(lines).flatMap((line) => [line, ...foldLines(line, sort(line.below))])];
}

function budgetCell(line, budgets) {
    if (line.scope === 'org' || line.scope === 'team') {
        return meter(budgetOf(budgets, line.scope, line.subject));
    }
    return !line.isFixed && ceilingCell(line.record, budgets, false);
}

function setBudget(line, budgets) {
    if (line.scope === 'member') {
        return setBudgetOf(line.record, budgets);
    }
    const budget = budgetOf(budgets, line.scope, line.subject);
    return budget ? editBudget(budget) : addBudget(line);
}

export async function teamsPage({ org, me, can, mayChange }) {
    const period = periodOf(org);
    const [teams, rows, budgets, gaps] = await Promise.all([
        getAll('team/list'), usage(period, { by: hasManyKeys(org) ? 'team,member' : 'key,member' }),
        list('budget').then(withMemberCounters), gapBanner(period)]);
    const below = await linesBelowTeams(org, period, rows);
    if (budgets.some(isKeyDefault)) {
        const keys = below.filter((line) => line.scope === 'key' && !line.isFixed).sort((a, b) => b.spent_nanos - a.spent_nanos);
        budgets.push(...(await countersOfKeys(keys.slice(0, COUNTED_KEYS_MAX).map((line) => line.record))).filter(isKeyDefault));
    }
    const lines = tree(org, me, teams, below);
    const spent = totalOf(rows).spent_nanos;
    const whoSpent = bySight(me, { all: 'each team spent', team: 'your team spent', own: 'you spent in your team' });
    return [
        heading('Teams', `What ${whoSpent}, by person and shared key${period.isPast ? `: ${period.span}` : ''}.`,
            period.picker, can('export') && csvButton('usage', period, { by: 'key' }), mayChange && addButton('New team', create)),
        gaps,
        card({}, table([
            ['Team, person or key', (line) => line.title, 'subject', (line) => line.name],
            [me.sees === 'own' ? 'You spent' : 'Spent', (line) => [money(line.spent_nanos), h('div.note', percent(line.spent_nanos / spent || 0))], 'number', (line) => line.spent_nanos],
            COLUMNS.calls,
            COLUMNS.refused,
            ['Last used', (line) => line.lastText, 'when', (line) => line.last],
            ...period.isPast ? [] : [['Budget', (line) => budgetCell(line, budgets), 'meter']],
            ['Actions', (line) => mayChange && !line.isFixed && rowActions(line.name, {
                Delete: line.mayDelete && (() => remove(line)),
                Edit: line.scope === 'team' && (() => edit(line)),
                'Set budget': !period.isPast && (() => setBudget(line, budgets)),
            }), 'buttons'],
        ], lines, { atFirst: LINES_AT_FIRST, ifEmpty: empty('You are not in a team'), rowStyle: ({ scope }) => ({ org: 'total', team: 'parent' })[scope] ?? 'child' })),
    ];
}
