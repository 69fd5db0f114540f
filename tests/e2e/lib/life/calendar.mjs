// SPDX-License-Identifier: Apache-2.0
// The date that a life's programs see (../../../preload/calendar.c). A program reads it when it starts.
import { preloading } from '../place.mjs';

const MONTH_S = 31 * 86_400;

export class Calendar {
    #aheadS = 0;

    advance(months) {
        this.#aheadS += months * MONTH_S;
    }

    now() {
        return Date.now() + 1000 * this.#aheadS;
    }

    get env() {
        const env = { HOLDFAST_CALENDAR_S: String(Number(process.env.HOLDFAST_CALENDAR_S ?? 0) + this.#aheadS) };
        if ('HOLDFAST_CALENDAR_S' in process.env) {
            return env; // tests/at-noon has preloaded the library.
        }
        return { ...env, ...preloading('holdfast-calendar.so') };
    }
}
