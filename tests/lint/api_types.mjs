// SPDX-License-Identifier: Apache-2.0
// Reads an OpenAPI file from stdin, and prints its types for tsc.
import { text } from 'node:stream/consumers';
import openapiTS, { astToString } from 'openapi-typescript';

// The description requires only the fields that every response has. The dashboard knows what it asked for, so it takes
// all fields of a response or a row as present.
const description = JSON.parse(await text(process.stdin), (key, value) => (key === 'required' && value.length === 0 ? undefined : value));
for (const [name, schema] of Object.entries(description.components.schemas)) {
    if (/(Response|Row)$/.test(name)) {
        const own = schema.allOf?.[1] ?? schema;
        own.required = Object.keys(own.properties ?? {});
    }
}
process.stdout.write(astToString(await openapiTS(description, { propertiesRequiredByDefault: true })));
