// SPDX-License-Identifier: Apache-2.0
// One member: role and team, budgets, personal keys.
import { get } from '../api.js';
import { date } from '../format.js';
import { ROLES, SCIM_NOTES, addressOf, dutiesOf, keysOf, manages, withoutRole } from '../people.js';
import { link } from '../route.js';
import { spentInAll } from '../sight.js';
import { h } from '../ui/dom.js';
import { onlyText } from '../ui/model-list.js';
import { addButton, button, card, empty, figure, heading, setting } from '../ui/parts.js';
import { treeCard } from './child-keys.js';
import { personalKeysTable } from './keys.js';
import { budgetActions, budgetsOf, budgetsTable, giveBudget, openLinkedRaise, tightestSentence } from './member-budgets.js';
import { detachSso, editMember, editModels, endSessions, eraseMember, removeMember, switchBlock } from './member-dialogs.js';

/** @import { Me, Member, View } from '../../answers.ts' */

/** @param {Me} me @param {Member} member */
function actions(me, member) {
    if (member.removed) {
        return Boolean(member.email) && button('Erase', () => eraseMember(member), 'caution');
    }
    if (withoutRole(member)) {
        return button('Remove', () => removeMember(member), 'caution');
    }
    return [
        button('Edit', () => editMember(me, member)),
        button('End sessions', () => endSessions(member)),
        member.sso && !me.label && button('Detach SSO', () => detachSso(member)), // a token's session is never fresh
        member.member !== me.member && button('Remove', () => removeMember(member), 'caution'),
    ];
}

/** @param {Me} me @param {Member} member */
function accessCard(me, member) {
    const [may, isMe] = [manages(me, member.role), member.member === me.member];
    return card({ title: 'Access', about: ['These settings apply to all personal keys, as does the member’s ', h('a', { href: link('limits') }, 'rate limit'), '.'] },
        setting('Models', onlyText(member.models) || 'All', 'The team and organisation model lists also apply.',
            may && (!isMe || me.role === 'owner') && button('Change models', () => editModels(member))),
        setting('Block', member.blocked ? 'Blocked' : 'Not blocked', 'A blocked member cannot make calls and has read-only access.',
            may && !isMe && button(member.blocked ? 'Unblock' : 'Block', () => switchBlock(member), 'caution')));
}

/** @param {View} view */
export async function memberPage(view) {
    const { me, can, query } = view;
    const member = await get('member/show', { member: query.member });
    const [keys, budgets] = await Promise.all([keysOf(member.member), budgetsOf(member)]);
    openLinkedRaise(me, member, budgets);
    return [
        heading(member.name || addressOf(member), [h('a', { href: link('members') }, 'All members'), Boolean(member.name) && ` · ${member.email}`],
            manages(me, member.role) && actions(me, member)),
        await treeCard(keys, budgets, view),
        h('dl.figures',
            figure('Role', withoutRole(member) || ROLES[member.role ?? ''],
                [...dutiesOf(member), member.joined && `Joined ${date(member.joined)}`, SCIM_NOTES[member.scim ?? '']].filter(Boolean).join(' · ')),
            figure('Team', member.team_name || 'None', ''),
            figure('Total spent', spentInAll(member), h('a', { href: link('usage', { member: `#${member.member}` }) }, 'Usage')),
            figure('Last sign-in', member.signed_in ? date(member.signed_in) : 'Never', member.sso && 'Uses single sign-on')),
        !withoutRole(member) && [
            card({
                title: 'Budgets',
                about: [tightestSentence(member, budgets),
                    can('manage') && h('div', 'An individual budget overrides the per-member default for the same models.')],
                action: can('manage') && addButton('New budget', () => giveBudget(member), ''),
            }, budgetsTable(budgets, { actionsOf: (budget) => budgetActions(me, member, budget, budgets) })),
            accessCard(me, member),
            card({ title: 'Personal keys' }, personalKeysTable(keys, budgets, view, empty('No personal keys', 'Members create them on the My keys page.'))),
        ],
    ];
}
