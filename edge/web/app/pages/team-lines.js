// SPDX-License-Identifier: Apache-2.0
// The lines below each team on the page Teams: one for each person, and one for each shared key.
// Spend stays with the team in which it arose, so a person who has moved can have a line in two teams.
import { activityOf, lastDay, lastDayText } from '../activity.js';
import { getAll } from '../api.js';
import { keyName } from '../format.js';
import { addressOf, memberLink, withoutRole } from '../people.js';
import { nameLink, totalOf } from '../report.js';
import { link } from '../route.js';
import { h } from '../ui/dom.js';
import { hasManyKeys } from './key-search.js';
import { hasEnded } from './keys.js';

/** @import { Member, Org, Row } from '../../answers.ts' */
/** @import { Activity } from '../activity.js' */
/**
 * @typedef {Row<'key/list'>} Key
 * @typedef {Partial<Row<'usage'>>} Spend
 */

const NO_SPEND = totalOf([]);

/** @param {Activity} activity @param {number} number */
function lastUse(activity, number) {
    const last = lastDay(activity, number);
    return { last, lastText: lastDayText(activity, last) };
}

/** @param {Spend} row @param {Map<number, Member>} members @param {Activity} activity */
function personLine({ member = 0, email = null, team_number: team }, members, activity) {
    const record = members.get(member);
    const hasLeft = record?.team !== team;
    const notes = [record?.name, hasLeft && (team ? 'No longer in this team' : 'Earlier calls'), !hasLeft && record?.lead && 'Lead'];
    const name = addressOf({ member, email });
    return {
        scope: 'member', team, name, record, isFixed: hasLeft,
        title: [record ? memberLink(record) : name, h('div.note', notes.filter(Boolean).join(' · '))],
        ...lastUse(activity, member),
    };
}

/** @param {Spend} row @param {Map<number, Key>} keys @param {Activity} activity */
function keyLine(row, keys, activity) {
    const { key_number: subject = 0, team_number: team, key: name } = row;
    const record = keys.get(subject);
    const ending = record && hasEnded(record) && (record.revoked ? ', revoked' : ', expired');
    return {
        scope: 'key', team, subject, name, record, isFixed: !record || Boolean(ending),
        title: [nameLink(row, 'key'), record && h('div.note', 'Shared key', ending)],
        ...lastUse(activity, subject),
    };
}

/** Stands for all shared keys of a team, if the organisation has too many for a line each. @param {Spend} row */
const sharedKeysLine = ({ team_number: team, team: name }) => ({
    scope: 'rest', team, name: 'Shared keys', isFixed: true, last: 0, title: h('a', { href: link('keys', { show: 'shared', find: name }) }, 'Shared keys'),
});

/** Empty rows, which give a line to people and shared keys without calls. @param {Member[]} members @param {Key[]} keys @returns {Spend[]} */
const emptyRows = (members, keys) => [
    ...members.map(({ member, email, team }) => ({ ...NO_SPEND, member, email, team_number: team })),
    ...keys.filter((key) => !key.member && !hasEnded(key))
        .map((key) => ({ ...NO_SPEND, key: keyName(key), key_number: key.key, team_number: key.team })),
];

/** @param {Spend} row */
const lineId = ({ team_number: team, member, key_number: key }) => (member ? `${team} member ${member}` : `${team} key ${key}`);

/**
 * Returns the lines of all teams, the highest spend first. A past period has lines only for its calls.
 * @param {Org} org @param {{ isPast: boolean }} period @param {Spend[]} rows the period's usage by member, and by key or team
 */
export async function linesBelowTeams(org, { isPast }, rows) {
    const listsKeys = !hasManyKeys(org);
    const [roster, keys, memberActivity, keyActivity] = await Promise.all([
        getAll('member/list'), listsKeys ? getAll('key/list') : [], activityOf(org, 'member'), listsKeys ? activityOf(org, 'key') : null]);
    const members = roster.filter((member) => !withoutRole(member));
    const membersByNumber = new Map(members.map((member) => [member.member, member]));
    const keysByNumber = new Map(keys.map((key) => [key.key, key]));
    /** @type {Map<string, Spend[]>} */
    const groups = new Map();
    for (const row of isPast ? rows : [...rows, ...emptyRows(members, keys)]) {
        groups.set(lineId(row), [...groups.get(lineId(row)) ?? [], row]);
    }
    return [...groups.values()]
        .map((group) => ({ row: group[0], total: totalOf(group) }))
        .sort((a, b) => b.total.spent_nanos - a.total.spent_nanos)
        .map(({ row, total }) => {
            if (row.member) {
                return { ...total, ...personLine(row, membersByNumber, memberActivity) };
            }
            return { ...total, ...listsKeys ? keyLine(row, keysByNumber, keyActivity) : sharedKeysLine(row) };
        });
}
