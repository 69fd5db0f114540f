// SPDX-License-Identifier: Apache-2.0
// People enter a new limit, but `budget/raise` takes the amount above the usual limit.
// The subtraction uses integers, because floating point would change the last digits.

const DECIMALS = 9;
const NANOS_PER_DOLLAR = 10n ** BigInt(DECIMALS);

/** Reads dollars as people type them: "12.5", "$5", "5 USD" or ".5". @param {string} text */
export function nanosOf(text) {
    const number = text.normalize('NFKC').replace(/^(US\$|\$|USD)|(\$|USD)$/i, '').trim();
    const [, whole = '', fraction = ''] = /^(\d*)(?:\.(\d{0,9}))?$/.exec(number) ?? [];
    if (whole === '' && fraction === '') {
        throw new Error('Enter the new limit in US dollars and without a comma, such as 1000 or 12.50.');
    }
    return BigInt(whole + fraction.padEnd(DECIMALS, '0'));
}

/**
 * Returns the dollars by which the new limit exceeds the usual limit. An error's message is meant for the form.
 * @param {string} usualLimit as the admin API prints it @param {string} [newLimit] as it was typed
 */
export function raiseAmount(usualLimit, newLimit = '') {
    const nanos = nanosOf(newLimit) - nanosOf(usualLimit);
    if (nanos < 0n) {
        throw new Error(`The new limit cannot be below the usual limit of $${usualLimit}. Enter the whole limit, not the extra amount.`);
    }
    const fraction = String(nanos % NANOS_PER_DOLLAR).padStart(DECIMALS, '0');
    return `${nanos / NANOS_PER_DOLLAR}.${fraction}`;
}
