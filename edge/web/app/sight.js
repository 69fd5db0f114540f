// SPDX-License-Identifier: Apache-2.0
// Whose figures a person reads, in words. The ledger filters every answer; the pages only say so.

import { money } from './format.js';

/** @import { Me, Row } from '../answers.ts' */

/** Tokens do not tell it. @param {Me} me */
export const seesAll = ({ sees }) => !sees || sees === 'all';

/**
 * Chooses one of three texts.
 * @param {Me} me @param {{ all: string, team: string, own: string }} texts
 */
export function bySight(me, texts) {
    if (seesAll(me)) {
        return texts.all;
    }
    return me.sees === 'team' ? texts.team : texts.own;
}

/** Somebody who sees no colleague would always read that they are the fullest member. @param {Me} me @param {Row<'budget/list'>[]} budgets */
export function withoutRanking(me, budgets) {
    if (me.sees !== 'own') {
        return budgets;
    }
    return budgets.map((budget) => ({ ...budget, fullest_limit: undefined }));
}

/** A lead is not told this total of a colleague or a shared key. @param {{ spent_nanos?: number }} row */
export const spentInAll = ({ spent_nanos }) => (spent_nanos === undefined ? 'Hidden' : money(spent_nanos));

/** It stands above each page whose figures are filtered. @param {Me} me */
export const sightText = (me) => bySight(me, {
    all: '',
    team: `You see the figures of the team ${me.team_name}, and your own.`,
    own: 'You see only your own figures, and the budgets that apply to you. Budgets for environments and other names are hidden.',
});
