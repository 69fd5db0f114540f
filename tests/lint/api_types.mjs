// SPDX-License-Identifier: Apache-2.0
// Reads an OpenAPI file from stdin, and prints its types for tsc.
import { text } from 'node:stream/consumers';
import openapiTS, { astToString } from 'openapi-typescript';

function adapt(key, value) {
    if (key === 'required' && value.length === 0) { // an empty list would make all fields optional
        return undefined;
    }
    if (value?.$ref && value.properties) { // openapi-typescript ignores what stands beside a $ref
        const { $ref, ...own } = value;
        return { allOf: [{ $ref }, { required: Object.keys(own.properties), ...own }] };
    }
    return value;
}

// Few answers say which of their fields are required.
const types = await openapiTS(JSON.parse(await text(process.stdin), adapt), { propertiesRequiredByDefault: true });
process.stdout.write(astToString(types));
