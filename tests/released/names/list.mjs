// SPDX-License-Identifier: Apache-2.0
// A list of names, its text form, and what one list has lost of another. Each name belongs to a place,
// such as "json holdfastctl key list", and may have types.

/** In a list of changes, this type marks a name that the earlier list had. */
const GONE = '(gone)';

const typesText = (types) => [...types].sort().join('|');

export class Names {
    places = new Map(); // place -> name -> Set of types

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

    /** Returns the names that are new, have other types or are gone since the list `earlier`. */
    changesSince(earlier) {
        const changes = new Names();
        for (const [place, name, types] of this) {
            if (!earlier.#hasTyped(place, name, types)) {
                changes.add(place, name, ...types);
            }
        }
        for (const [place, name] of earlier) {
            if (!this.has(place, name)) {
                changes.add(place, name, GONE);
            }
        }
        return changes;
    }

    /** Returns the list that results from these changes. This undoes `changesSince`. */
    withChanges(changes) {
        const names = new Names();
        const kept = [...this].filter(([place, name]) => !changes.has(place, name));
        const changed = [...changes].filter(([, , types]) => !types.has(GONE));
        for (const [place, name, types] of [...kept, ...changed]) {
            names.add(place, name, ...types);
        }
        return names;
    }

    #hasTyped(place, name, types) {
        return this.has(place, name) && typesText(this.places.get(place).get(name)) === typesText(types);
    }

    /** Yields the place, the name and the types of each name. */
    * [Symbol.iterator]() {
        for (const [place, names] of this.places) {
            for (const [name, types] of names) {
                yield [place, name, types];
            }
        }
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
                const [name, types] = line.split(': ');
                names.add(place, name, ...types?.split('|') ?? []);
            }
        }
        return names;
    }
}

/** Each name of `old` that `today` lacks or gives another type: {name: "[PLACE] NAME", what}. */
export function lost(old, today) {
    return [...old.places].flatMap(([place, names]) => [...names].flatMap(([name, types]) => {
        const found = today.places.get(place)?.get(name);
        if (found && typesText(found) === typesText(types)) {
            return [];
        }
        return [{ name: `[${place}] ${name}`, what: found ? `was ${typesText(types)}, is ${typesText(found)}` : 'is gone' }];
    }));
}
