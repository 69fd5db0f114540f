// SPDX-License-Identifier: Apache-2.0
// The address after "#" holds the page and all that is chosen on it, so every view can be linked.

export function route() {
    const [path, query] = location.hash.slice(2).split('?');
    const [page, rest] = path.split('/');
    return { page: page || 'overview', rest, query: Object.fromEntries(new URLSearchParams(query)) };
}

/** "?a=1" of { a: 1, b: undefined }. */
export function queryString(values) {
    const given = Object.entries(values).filter(([, value]) => (value ?? '') !== '');
    return given.length ? `?${new URLSearchParams(given)}` : '';
}

/** The address of a page. The organisation and the period stay as they are. */
export function link(page, values) {
    const { org, period } = route().query;
    return `#/${page}${queryString({ org, period, ...values })}`;
}

/** The address of this page with other choices. */
export const linkHere = (values) => link(route().page, { ...route().query, ...values });

/** Another choice begins at the first page of rows. */
export const choose = (values) => location.replace(linkHere({ after: undefined, ...values }));

/** Loads the figures of the page again, now. */
export const refresh = () => dispatchEvent(new Event('refresh'));
