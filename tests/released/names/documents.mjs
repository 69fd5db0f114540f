// SPDX-License-Identifier: Apache-2.0
// What a short run cannot show: all error codes and header fields, and the fields of requests. They come
// from the source. openapi.test.mjs and admin.test.mjs compare these documents with a running edge.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Calls visit(path, schema) for a schema and for each part of it. */
function walk(follow, reference, path, visit) {
    const schema = follow(reference);
    visit(path, schema);
    ['allOf', 'anyOf', 'oneOf'].flatMap((word) => schema[word] ?? []).forEach((one) => walk(follow, one, path, visit));
    Object.entries(schema.properties ?? {}).forEach(([name, one]) => walk(follow, one, `${path}.${name}`, visit));
    if (schema.items) {
        walk(follow, schema.items, `${path}[]`, visit);
    }
}

function addApi(names, api, document) {
    const follow = (one) => (one.$ref ? follow(one.$ref.split('/').slice(1).reduce((at, name) => at[name], document)) : one);
    const choices = (schema) => schema.enum ?? (schema.const ? [schema.const] : []);
    const bodies = (one) => Object.values(one?.content ?? {}).flatMap(({ schema }) => schema ?? []);
    const operations = Object.entries(document.paths).flatMap(([path, methods]) => Object.entries(methods)
        .filter(([, one]) => one.responses).map(([method, one]) => [`${method.toUpperCase()} ${path}`, one]));
    for (const [route, { parameters = [], requestBody, responses }] of operations) {
        const addField = (path, schema) => path && [path, ...choices(schema).map((one) => `${path} ${one}`)]
            .forEach((name) => names.add(`described request ${route}`, name));
        names.add(`described routes of the ${api}`, route);
        parameters.map(follow).forEach((one) => walk(follow, one.schema, `${one.in} ${one.name}`, addField));
        bodies(requestBody && follow(requestBody)).forEach((schema) => walk(follow, schema, '', addField));
        for (const [status, response] of Object.entries(responses).map(([number, one]) => [number, follow(one)])) {
            Object.keys(response.headers ?? {}).forEach((name) => names.add(`described header fields of the ${api}`, name.toLowerCase()));
            bodies(response).forEach((body) => walk(follow, body, '', (path, schema) => {
                if (path === '.error.code' || path === '.error.type') {
                    choices(schema).forEach((one) => names.add(`described errors of the ${api}`, `${status} ${path} ${one}`));
                }
            }));
        }
    }
}

export function gatherDocuments(names, source) {
    for (const [api, file] of [['edge', 'docs/openapi.json'], ['admin API', 'docs/admin-openapi.json']]) {
        addApi(names, api, JSON.parse(readFileSync(join(source, file), 'utf8')));
    }
    // reference.test.mjs compares this page with the programs.
    for (const [, metric] of readFileSync(join(source, 'docs/reference/metrics.md'), 'utf8').matchAll(/^\| `(holdfast_\w+)/gm)) {
        names.add('described metrics', metric);
    }
    for (const [, code] of readFileSync(join(source, 'proto/message/codes.h'), 'utf8').matchAll(/^ +X\(\d+, (\w+), \d+,/gm)) {
        names.add('error codes of the ledger', code);
    }
}
