// SPDX-License-Identifier: Apache-2.0
// The state of an operator's life: the machines, the calendar, the books and the backups.
// The same seed gives the same life, so no draw may depend on timing or on which node leads.
import { join } from 'node:path';
import { chance } from '../../../chaos/lib/chance.mjs';
import { temporary } from '../place.mjs';
import { FREE_PORTS, PROVIDER_KEY, startMock } from '../set-up.mjs';
import { Books } from './books.mjs';
import { Calendar } from './calendar.mjs';
import { Host, PATIENCE_S } from './host.mjs';
import { todaysPrograms } from './time.mjs';

let lives = 0;

export class Life {
    /** The machines of the cluster, in the order of their nodes. */
    machines = [];
    /** Groups of machines that were turned off with their disks intact, and what they knew then. */
    former = [];
    /** The kinds of the restores and survivors that an audit must name. */
    restores = [];
    /** Counts the UUIDs: each restore and survivor begins another cluster. */
    cluster = 1;
    /** The number of the event that has made the present CAs and keys, or 0. */
    secrets = 0;
    backups = [];
    /** How often a machine was lost while `status` listed no fault. */
    lossesSurvived = 0;
    /** What has happened, a line for each event. */
    story = [];
    hasRotatedToken = false;
    /** A restore or a survivor has begun with a machine that lacked the first entries. */
    hasLostHistory = false;
    hasShrunk = false;
    calendar = new Calendar();
    #network = `127.0.${++lives}`;
    #addresses = 0;

    /** Sets up the first machine, with the programs in the folder `bin`. */
    async begin(t, seed, bin) {
        Object.assign(this, { t, bin, draw: chance(seed), folder: temporary(t), began: new Date() });
        this.books = new Books(join(this.folder, 'bill'), this.calendar);
        this.mock = await startMock(t, '--bill', join(this.folder, 'bill'));
        const first = this.newMachine(1);
        first.env.OPENAI_API_KEY = PROVIDER_KEY;
        this.key = (await first.ctl('setup', ...FREE_PORTS)).api_key;
        first.runWithSmallSegments();
        this.machines = [first];
    }

    /** Each life has its own network, and uses no address twice. */
    newAddress() {
        return `${this.#network}.${++this.#addresses}`;
    }

    newMachine(id, address = this.newAddress()) {
        return Object.assign(new Host(this.t, this.mock, { address, bin: this.bin, calendar: this.calendar }), { id });
    }

    get isUpgraded() {
        return this.bin === todaysPrograms();
    }

    anyMachine() {
        return this.draw.of(this.machines);
    }

    /** Adds to the line of the present event. */
    tell(detail) {
        this.story.push(`${this.story.pop()}, ${detail}`);
    }

    /** Takes machines out of the cluster by a power cut. They may boot again later. */
    async lose(why, machines) {
        const knows = this.machines.map(({ id, address }) => ({ id, address }));
        await Promise.all(machines.map((machine) => machine.cutPower()));
        this.machines = this.machines.filter((machine) => !machines.includes(machine));
        this.former.push({ why, machines, cluster: this.cluster, knows });
    }

    /** Waits until all nodes are well, as the manual does between the steps of a change. */
    allWell(machine = this.machines[0]) {
        return machine.ctl('status', '--strict', '--wait', String(PATIENCE_S));
    }
}
