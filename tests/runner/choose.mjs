// SPDX-License-Identifier: Apache-2.0
// usage: node choose.mjs changed|named|check [BUILD] <FILES
// Reads the names of files, one a line, and answers with the help of tests/schedule.txt:
//   changed  "run TEST" for each test that these files concern, and "leave TEST" for the others
//   named    "run TEST" for each file, which is the source of a test or its name
//   check    the faults of the schedule, given all the files of the project
// Without a BUILD, the only known tests of ctest are those with a row. Exits with 1 after a fault.
import { readFileSync } from 'node:fs';
import { allTests, concerned, faultsOf, readSchedule, testOf } from './schedule.mjs';

const [question, build] = process.argv.slice(2);
const files = readFileSync(0, 'utf8').split('\n').filter(Boolean);
const rows = readSchedule(), tests = allTests(build, rows);

function fail(text) {
    console.error(text);
    process.exitCode = 1;
}

if (question === 'changed') {
    const chosen = concerned(tests, rows, files);
    for (const name of tests) {
        console.log(chosen.includes(name) ? 'run' : 'leave', name);
    }
} else if (question === 'named') {
    for (const file of files) {
        const name = testOf(file) ?? file;
        if (tests.includes(name)) {
            console.log('run', name);
        } else {
            fail(`${file} is no test of 'tests/run --all'; 'tests/run --help' has examples, and the other stages`);
        }
    }
} else {
    for (const fault of faultsOf(tests, rows, files)) {
        fail(`tests/schedule.txt: ${fault}`);
    }
}
