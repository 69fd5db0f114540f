// SPDX-License-Identifier: Apache-2.0
// Reads the admin API's OpenAPI description.

/**
 * Returns a copy of a part of the description, in which each reference is replaced by its target.
 * @param {any} description
 * @param {any} part
 * @returns {any}
 */
export function resolved(description, part) {
    const follow = (/** @type {string} */ pointer) => pointer.split('/').slice(1).reduce((at, name) => at[name], description);
    return JSON.parse(JSON.stringify(part), (_, value) => (value?.$ref ? resolved(description, follow(value.$ref)) : value));
}

/**
 * Returns the schema of a successful response, without references.
 * @param {any} description
 * @param {string} path below /admin/v1
 */
export function answerSchema(description, path) {
    const { get, post } = description.paths[`/admin/v1/${path}`];
    return resolved(description, (get ?? post).responses[200].content['application/json'].schema);
}
