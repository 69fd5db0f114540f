// SPDX-License-Identifier: Apache-2.0
// A list of names, its text form, and what one list has broken of another. Each name belongs to a place,
// such as "json holdfastctl key list", and may have types.

const typesText = (types) => [...types].sort().join('|');

export class Names {
    places = new Map(); // place -> name -> Set of types
    breaks = new Set(); // "[PLACE] NAME" of each name whose line gives a reason to break it

    add(place, name, ...types) {
        const names = this.places.get(place) ?? this.places.set(place, new Map()).get(place);
        names.set(name, new Set([...names.get(name) ?? [], ...types]));
    }

    has(place, name) {
        return this.places.get(place)?.has(name) ?? false;
    }

    of(place) {
        return [...this.places.get(place)?.keys() ?? []];
    }

    /** Adds each member of a JSON value. All elements of an array count as one. */
    addJson(place, value, path = '') {
        const type = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
        this.add(place, path || '.', type);
        if (type === 'array') {
            value.forEach((one) => this.addJson(place, one, `${path}[]`));
        } else if (type === 'object') {
            Object.entries(value).forEach(([name, one]) => this.addJson(place, one, `${path}.${name}`));
        }
    }

    /** Adds an output that is one JSON value, or has one on each line or event. Returns the last value. */
    addOutput(place, text) {
        const parsed = (json) => {
            try {
                return [JSON.parse(json)];
            } catch {
                return [];
            }
        };
        const [whole] = parsed(text);
        const values = whole ? [whole] : text.split('\n').flatMap((line) => parsed(line.replace(/^data: /, '')));
        // The log has a shape for each kind of command.
        values.forEach((value) => this.addJson(value.command?.command ? `${place}: ${value.command.command}` : place, value));
        return values.at(-1);
    }

    /** Readers of CSV may go by position, so the position is the column's type. */
    addCsv(place, text) {
        text.split(/\r?\n/, 1)[0].split(',').filter(Boolean).forEach((name, i) => this.add(place, name, `column ${i + 1}`));
    }

    toString() {
        return [...this.places.keys()].sort().map((place) => `[${place}]\n${this.of(place).sort().map((name) => {
            const types = typesText(this.places.get(place).get(name));
            return types ? `${name}: ${types}\n` : `${name}\n`;
        }).join('')}`).join('\n');
    }

    static parse(text) {
        const names = new Names();
        let place;
        for (const line of text.split('\n').filter((one) => one && !one.startsWith('#'))) {
            if (/^\[\w.*\]$/.test(line)) {
                place = line.slice(1, -1);
            } else {
                const [entry, reason] = line.split(' # '), [name, types] = entry.split(': ');
                names.add(place, name, ...types?.split('|') ?? []);
                if (reason?.trim()) {
                    names.breaks.add(`[${place}] ${name}`);
                }
            }
        }
        return names;
    }
}

/** Returns how `today` has changed a name, or null if the name still has these types. */
function changeOf(today, place, name, types) {
    const found = today.places.get(place)?.get(name);
    if (!found) {
        return 'is gone';
    }
    return typesText(found) === typesText(types) ? null : `was ${typesText(types)}, is ${typesText(found)}`;
}

/** Returns a line for each name of `released` that `today` breaks without a reason, and for each needless reason. */
export function problemsOf(released, today) {
    const problems = [];
    for (const [place, names] of released.places) {
        for (const [name, types] of names) {
            const key = `[${place}] ${name}`, change = changeOf(today, place, name, types);
            if (change && !released.breaks.has(key)) {
                problems.push(`${key} ${change}`);
            } else if (!change && released.breaks.has(key)) {
                problems.push(`${key} has a reason for a break, but is unchanged`);
            }
        }
    }
    return problems;
}
