// SPDX-License-Identifier: Apache-2.0
// Pages refer to a record by its number, as 3 or '#3'. But '3' and '#3' can also be the name of another record,
// and the API would refuse them then. So requests carry each number in a form that cannot be a name.

/** @typedef {Record<string, any>} Fields */

const RECORDS = ['team', 'key', 'budget', 'channel', 'token', 'service'];
const NAME_MAX = 128; // bytes

/**
 * The subject of other scopes is a name that callers send, such as a customer's.
 * @param {Fields} fields @param {(number: number) => number | string} write @returns {Fields}
 */
function withNumbers(fields, write) {
    return Object.fromEntries(Object.entries({ ...fields }).map(([field, value]) => {
        const isRecord = RECORDS.includes(field === 'subject' ? fields.scope : field);
        const number = typeof value === 'string' ? Number(value.match(/^#(\d+)$/)?.[1]) : value;
        return [field, isRecord && Number.isInteger(number) && number > 0 ? write(number) : value];
    }));
}

/** In JSON, an integer is always a number. @param {Fields} body */
export const forBody = (body) => withNumbers(body, (number) => number);

/** A URL has only text. With leading zeros it is longer than any name, so the edge needs no search. @param {Fields} [query] */
export const forQuery = (query = {}) => withNumbers(query, (number) => `#${String(number).padStart(NAME_MAX, '0')}`);
