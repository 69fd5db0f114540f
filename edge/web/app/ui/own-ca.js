// SPDX-License-Identifier: Apache-2.0
// The installation's own CA, for clients that must trust it.
import { NO_ORG, get } from '../api.js';
import { h } from './dom.js';
import { icon } from './icons.js';

/** @import { Answer } from '../../answers.ts' */

const CA_FILE = 'holdfast-ca.crt';
export const CA_PATH = `~/Downloads/${CA_FILE}`;
export const CA_LINES = `export SSL_CERT_FILE=${CA_PATH}\nexport NODE_EXTRA_CA_CERTS=${CA_PATH}`;

/** @type {Answer<'ca'> | undefined} */
let known;

/** Resolves to null if clients need no CA of ours. @param {string} url whoami's api_url */
export async function ownCa(url) {
    if (!url.startsWith('https:')) {
        return null;
    }
    known ??= await get('ca', NO_ORG).catch(() => undefined); // An edge that is not upgraded lacks the path.
    return known?.certificate ? known : null;
}

/** @param {Answer<'ca'>} ca */
export const caButton = ({ certificate = '' }) =>
    h('a.button', { href: `data:application/x-pem-file,${encodeURIComponent(certificate)}`, download: CA_FILE }, icon('download'), 'Download the CA');

/** @param {Answer<'ca'>} ca */
export const caFingerprint = ({ sha256 }) => h('p.note', 'SHA-256 fingerprint: ', h('code', sha256),
    '. If your browser has warned about this page, compare it with your administrator’s.');
