// SPDX-License-Identifier: Apache-2.0
// The browser's part in `holdfast.sh login`.
import { until } from './wait.mjs';

/** Waits until `printed()` has the link and the code, and confirms them as this person. */
export async function confirmSignIn(person, printed) {
    const [, ticket, code] = await until('the link and the code', () => /ticket=(\S+)[^]*the code (\S+)\n/.exec(printed()));
    return person.ok('terminal/confirm', { ticket, code });
}
