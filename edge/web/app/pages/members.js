// SPDX-License-Identifier: Apache-2.0
// The roster. The edge searches, and the page holds only the rows that it shows.
import { getPages } from '../api.js';
import { count, date, money } from '../format.js';
import { ROLES, SCIM_NOTES, STOPS, addressOf, manages, memberLink, withoutRole } from '../people.js';
import { h } from '../ui/dom.js';
import { addButton, badge, button, card, empty, heading, muted, named, pager, picker, rowActions, searchBox, table } from '../ui/parts.js';
import { invitationsCard, invitationsPage, invite } from './invitations.js';
import { editMember, removeMember } from './member-dialogs.js';
import { importMembers } from './member-import.js';
import { memberPage } from './member.js';

/** @import { Me, Member, View } from '../../answers.ts' */

const ROWS = 50;
const SHOW = { '': 'Everybody', owner: 'Owners', admin: 'Admins', member: 'Members', viewer: 'Viewers', all: 'Removed ones, too' };

/** An answer may be short or empty although more members match. @param {Record<string, string>} query */
async function roster({ find, show, after }) {
    const { hash } = location;
    const filter = { search: find?.trim(), ...(show === 'all' ? { all: 'yes' } : { role: show }) };
    const { rows } = await getPages('member/list', { ...filter, after },
        ({ length }) => length > ROWS || location.hash !== hash); // another letter ends this search
    return { rows: rows.slice(0, ROWS), next: rows.length > ROWS && rows[ROWS - 1].member };
}

/** @param {Me} me @returns {import('../ui/sort.js').Column<Member>[]} */
const columns = (me) => [
    ['Member', (member) => named([memberLink(member, member.name || undefined), member.member === me.member && [' ', badge('You')]],
        Boolean(member.name) && member.email), '', (member) => member.name || addressOf(member)],
    ['Role', (member) => [ROLES[member.role ?? ''] ?? badge(withoutRole(member)), member.blocked && [' ', badge('Blocked', 'warn')],
        member.scim && h('div.note', SCIM_NOTES[member.scim])], '', (member) => member.role ?? ''],
    ['Team', (member) => member.team_name || muted('No team'), '', (member) => member.team_name],
    ['Keys', (member) => [count(member.keys), member.keys > 0 && Object.hasOwn(STOPS, member.keys_stopped ?? '') && h('div.note.warning', 'Stopped')], 'number',
        (member) => member.keys],
    ['Spent in all', (member) => money(member.spent_nanos), 'number', (member) => member.spent_nanos],
    ['Last sign-in', (member) => [member.signed_in ? date(member.signed_in) : muted('Never'), member.sso && h('div.note', 'Single sign-on')], 'when',
        (member) => Date.parse(member.signed_in ?? '') || 0],
    ['Actions', (member) => !member.removed && manages(me, member.role) && rowActions(addressOf(member), {
        Edit: !withoutRole(member) && (() => editMember(me, member)), Remove: member.member !== me.member && (() => removeMember(member)),
    }), 'buttons'],
];

/** @param {View} view */
export async function membersPage(view) {
    const { me, can, query } = view;
    if (query.member) {
        return memberPage(view);
    }
    if (query.invitations && can('access')) {
        return invitationsPage(view);
    }
    const isPlain = !query.find && !query.show && !query.after;
    const [{ rows, next }, invitations] = await Promise.all([roster(query), can('access') && isPlain && invitationsCard(me)]);
    return [
        heading('Members', 'The people of this organisation.', searchBox('Find a member'), picker('Show', 'show', SHOW, query.show),
            can('access') && [button('Import CSV', () => importMembers()), addButton('Invite', () => invite(me))]),
        invitations,
        card({}, table(columns(me), rows, {
            ifEmpty: isPlain
                ? empty('No members yet', 'Members sign in with their own account, and have personal keys.')
                : empty('No member matches', 'The search covers addresses and names.'),
        }), pager(next, 'Back to the first', 'Next')),
    ];
}
