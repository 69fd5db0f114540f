// SPDX-License-Identifier: Apache-2.0
// API keys: made with a budget, changed, rotated, revoked.
import { activityOf, lastDay, lastDayText } from '../activity.js';
import { list, numbered } from '../api.js';
import { date, keyName, keyStart, minute, zone } from '../format.js';
import { STOPS, memberLink } from '../people.js';
import { link } from '../route.js';
import { isRunName } from '../runs.js';
import { spentInAll } from '../sight.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, checkField, choiceField, confirmChange, moneyField, onlyIf, sideBySide, textField, typeToConfirm } from '../ui/form.js';
import { modelsField, withModels } from '../ui/model-list.js';
import { memberField, nameField, nameWarning, secondName } from '../ui/names.js';
import { showKey } from '../ui/new-key.js';
import { addButton, badge, card, empty, heading, isFound, muted, named, oneLine, pager, picker, rowActions, searchBox, table } from '../ui/parts.js';
import { sorter } from '../ui/sort.js';
import { teamChoices } from '../ui/subject.js';
import { WINDOWS } from './budgets.js';
import { treeCard, treeLink } from './child-keys.js';
import { ceilingCell, countersOfKeys, isKeyDefault, withMemberCounters, workingBadge } from './key-ceiling.js';
import { KEYS_AT_FIRST, LOADED_MAX, foundKeys, hasManyKeys, newestKeys } from './key-search.js';

export const EXPIRY = { never: 'Never', '7d': 'In 7 days', '30d': 'In 30 days', '90d': 'In 90 days', '365d': 'In a year' };
const NOTICED_MAX = 256; // the latest keys are compared with the names of calls
const OVERLAP = { '24h': 'In 24 hours', '1h': 'In 1 hour', '7d': 'In 7 days', '30d': 'In 30 days', '': 'Immediately' };

const SHOW = { '': 'Valid keys', shared: 'Shared', personal: 'Personal', ended: 'Revoked or expired' };

const CHILDREN_A_DAY = 100_000; // as for a new key

const settingsFields = (key, expiry) => [
    sideBySide(
        choiceField('expires', 'Expires', expiry),
        nameField('env', 'Environment', 'env', { value: key.env, placeholder: 'Optional, such as prod' })),
    nameField('customer', 'Customer', 'customer', { value: key.customer, placeholder: 'Optional. All its calls count for this customer' }),
    modelsField(key.models),
    checkField('may_cut', 'Allow child keys and paid tools, which agents use. Turn this off for a key in a web page', key.children !== 0),
];

function withChildren({ may_cut, ...rest }) {
    if (may_cut === undefined) {
        return rest;
    }
    return { ...rest, children: may_cut ? CHILDREN_A_DAY : 0 };
}

const teamField = (teams, team) => choiceField('team', 'Team', [['', 'No team'], ...teamChoices(teams)], { value: team ? `#${team}` : '' });

const withTeam = ({ team, ...rest }) => (team === '' ? { ...rest, no_team: true } : { ...rest, team });

const kinds = (me) => ({ shared: 'Shared', ...(me.member && { mine: 'Personal: mine' }), member: 'Personal: a member’s' });

/** Personal keys of several people may well have one name. */
async function sendCreate({ kind, may_cut, ...values }, second, save) {
    await second.check(kind === 'shared' && values.label);
    const request = { ...withModels(values), window: values.budget && values.window, personal: kind === 'mine' || undefined, children: may_cut ? undefined : 0 };
    return { ...await save('key/create', request), models: request.models };
}

const create = async (me, second = secondName('key')) => ask({
    title: 'New API key',
    about: 'Give each application its own key, to see and limit what it spends.',
    fields: [
        textField('label', 'Name', { required: true }),
        sideBySide(
            choiceField('kind', 'Kind', kinds(me), { hint: 'A personal key counts towards the member’s budgets, and is revoked when they leave.' }),
            onlyIf(({ kind }) => kind === 'shared', teamField(await list('team'))),
            onlyIf(({ kind }) => kind === 'member', memberField('member', 'Which member'))),
        sideBySide(moneyField('budget', 'Budget', { placeholder: 'None' }), choiceField('window', 'Resets', WINDOWS)),
        settingsFields({}, EXPIRY),
        second.field,
    ],
    submit: 'Create key',
    send: (values, _, save) => sendCreate(values, second, save),
    done: (answer) => showKey(answer, me.api_url, answer.models),
});

const edit = async (key, second = secondName('key')) => ask({
    title: `Edit “${keyName(key)}”`,
    fields: [
        textField('label', 'Name', { required: true, value: key.label }),
        !key.member && teamField(await list('team'), key.team),
        settingsFields(key, key.expires ? { '': date(key.expires), ...EXPIRY } : EXPIRY),
        second.field,
    ],
    submit: 'Save',
    send: (_, changes, save) => second.check(!key.member && changes.label).then(() => save('key/set', { ...withModels(withChildren(withTeam(changes))), key: key.key })),
    done: 'Key saved.',
});

const rotate = (key, me) => ask({
    title: `Rotate “${keyName(key)}”`,
    about: 'You get a new secret. The key keeps its name, budgets and history.',
    fields: choiceField('overlap', 'The old secret stops working', OVERLAP, { hint: 'If it has leaked, choose “Immediately”.' }),
    submit: 'Rotate key',
    send: (values, _, save) => save('key/rotate', { ...values, key: key.key }),
    done: (answer) => showKey(answer, me.api_url, key.models),
});

const block = (key) => confirmChange('key/set', { key: key.key, blocked: true }, {
    title: `Block “${keyName(key)}”?`,
    about: ['Its calls are refused immediately, and so are the calls of its child keys. You can unblock it later.',
        key.member > 0 && ' This person’s other keys keep working.'],
    submit: 'Block key',
    done: 'Key blocked.',
});

const unblock = (key) => confirmChange('key/set', { key: key.key, blocked: false }, {
    title: `Unblock “${keyName(key)}”?`,
    about: hasEnded(key) ? 'The key has expired, and stays unusable.' : 'Its calls are served again immediately.',
    submit: 'Unblock key',
    style: 'primary',
    done: 'Key unblocked.',
});

const revoke = (key) => askWhy('key/revoke', { key: key.key }, {
    title: `Revoke “${keyName(key)}”?`,
    about: 'Every application that uses this key stops working immediately, and so do its child keys. This cannot be undone.',
    fields: typeToConfirm(keyName(key)),
    submit: 'Revoke key',
    done: 'Key revoked.',
});

const isAhead = (time) => Date.parse(time) > Date.now();
export const hasEnded = (key) => key.revoked || (key.expires && !isAhead(key.expires));

/** The block of a personal key outlasts its expiry, and can keep the member from getting a new key. */
export const isCurrent = (key) => !hasEnded(key) || (key.blocked && key.member > 0 && !key.revoked);

/** A search also finds revoked and expired keys, unless a kind is chosen. */
function isShown(key, { show, find }) {
    if (!isCurrent(key)) {
        return show === 'ended' || (!show && Boolean(find));
    }
    return !show || show === (key.member > 0 ? 'personal' : 'shared');
}

function status(key, me, budgets) {
    if (key.revoked && isRunName(key.label)) {
        return [badge('Finished'), h('div.note.failure', `Started ${minute(key.created)} ${zone()}`)];
    }
    if (!isCurrent(key)) {
        return badge(key.revoked ? 'Revoked' : 'Expired');
    }
    if (key.blocked) {
        return [badge('Blocked', 'warn'), h('div.note', key.blocked_by === 'lead' ? 'By a team lead' : 'By an admin', hasEnded(key) && ' · Expired')];
    }
    const stop = STOPS[key.stopped];
    if (stop) {
        return [badge('Stopped', 'warn'), h('div.note.failure', `${stop.why}. `, key.member === me.member && stop.advice)];
    }
    return [
        workingBadge(key, budgets),
        key.expires && h('div.note', `Until ${date(key.expires)}`),
        key.maker_left && h('div.note.failure', 'Its creator is no longer an admin, and knows the secret. Rotate it.'),
        key.stops && h('div.note', `Stops ${date(key.stops)} without a sign-in`),
        isAhead(key.overlap_ends) && h('div.note', `Old secret expires ${minute(key.overlap_ends)} ${zone()}`),
    ];
}

const title = (key) => named(h('a', { href: link('usage', { key: `#${key.key}` }) }, keyName(key)),
    [h('code', keyStart(key)), key.models?.length > 0 && h('div', `Only ${key.models.join(', ')}`), treeLink(key)]);

const holder = (key) => [
    key.member > 0 ? h('div.one-line', { title: key.email }, memberLink(key)) : muted('Shared key'),
    h('div.note', oneLine([key.team_name, key.env, key.customer].filter(Boolean).join(' · '))),
];

/** A stopped or expired key gets no new secret, as that would not work either. */
function actions(key, { me, can }) {
    const mayEnd = can('manage') || (can('keys') && key.member === me.member);
    const mayBlock = can('manage') || (can('lead') && key.team === me.team);
    const mayUnblock = can('manage') || (mayBlock && key.blocked_by === 'lead');
    return (mayEnd || mayBlock) && !key.revoked && rowActions(keyName(key), {
        Unblock: mayUnblock && key.blocked && (() => unblock(key)),
        Edit: can('manage') && (() => edit(key)),
        'Block key': mayBlock && !key.blocked && !hasEnded(key) && (() => block(key)),
        Rotate: mayEnd && !STOPS[key.stopped] && !hasEnded(key) && (() => rotate(key, me)),
        Revoke: mayEnd && (() => revoke(key)),
    });
}

export const personalKeysTable = (keys, budgets, view, ifEmpty) => table([
    ['Key', title],
    ['Status', (key) => status(key, view.me, budgets)],
    ['Total spent', spentInAll, 'number'],
    ['Created', (key) => date(key.created), 'when'],
    ['Actions', (key) => actions(key, view), 'buttons'],
], keys, { ifEmpty });

function noKeys(hasKeys, { find }) {
    if (find) {
        return empty('No key matches', 'The search covers names, members, teams, customers, environments and the visible part of a key.');
    }
    return hasKeys ? empty('No such keys', 'Choose another kind under Show.')
        : empty('No keys yet', 'Create one, and use it in your application in place of the provider’s key.');
}

/** All keys, searched and sorted in the browser. */
async function allKeys({ org, query, me, can }) {
    const [keys, activity] = await Promise.all([list('key'), activityOf(org, 'key')]);
    const comesFirst = (key) => !can('manage') && key.member > 0 && key.member === me.member;
    const rows = keys.filter((key) => isShown(key, query) && isFound(key.label, keyStart(key), key.team_name, key.env, key.customer, key.email))
        .sort((a, b) => a.revoked - b.revoked || comesFirst(b) - comesFirst(a) || b.key - a.key);
    const withNames = rows.filter((key) => !key.revoked && (key.env || key.models.length > 0)).slice(0, NOTICED_MAX);
    const told = new Map((await numbered('key', withNames.map(({ key }) => key))).map((key) => [key.key, key]));
    return { keys, rows, told, activity };
}

/** One part of the keys. It has no activity, because the usage of all keys would be too much, too. */
async function someKeys({ org, query }) {
    const after = Number(query.after) || 0;
    const isWanted = (key) => isShown(key, query);
    const { keys, next } = await (query.find?.trim() ? foundKeys(query.find, after, isWanted) : newestKeys(after || org.last_key, isWanted));
    const foot = query.find ? pager(next, 'Back to the first matches', 'Search further') : pager(next);
    return { keys, rows: keys, told: new Map(keys.map((key) => [key.key, key])), foot };
}

export async function keysPage(view) {
    const { org, query, me, can } = view;
    const isPart = hasManyKeys(org);
    const listsBudgets = !isPart && !(org.budget_count > LOADED_MAX);
    const [{ keys, rows, told, activity, foot }, budgets] = await Promise.all([
        isPart ? someKeys(view) : allKeys(view), listsBudgets ? list('budget').then(withMemberCounters) : []]);
    const columns = [
        ['Key', (key) => [title(key), nameWarning(told.get(key.key))], 'key', keyName],
        ['Member and team', holder, '', (key) => `${key.team_name} ${key.email ?? ''}`],
        ['Status', (key) => status(key, me, budgets)],
        ['Total spent', spentInAll, 'number', (key) => key.spent_nanos ?? 0],
        !isPart && ['Last used', (key) => lastDayText(activity, lastDay(activity, key.key)), 'when day', (key) => lastDay(activity, key.key)],
        ['Budget', (key) => ceilingCell(key, budgets, hasEnded(key)), 'meter narrow'],
        ['Actions', (key) => actions(key, view), 'buttons'],
    ].filter(Boolean);
    const atFirst = isPart ? rows.length : KEYS_AT_FIRST;
    if (!listsBudgets || budgets.some(isKeyDefault)) {
        const visible = sorter(columns)(rows).slice(0, Number(query.rows) || atFirst);
        const counters = await countersOfKeys(visible.filter((key) => !hasEnded(key)));
        budgets.push(...counters.filter((counter) => !listsBudgets || isKeyDefault(counter)));
    }
    return [
        heading('API keys', 'Applications call models with these keys.', searchBox('Find a key'), picker('Show', 'show', SHOW, query.show),
            can('manage') && addButton('New key', () => create(me))),
        await treeCard(keys, budgets, view),
        card({}, table(columns, rows, { atFirst, foot, ifEmpty: noKeys(isPart || keys.length > 0, query) })),
    ];
}
