// SPDX-License-Identifier: Apache-2.0
// A new key, with the base URL and lines to paste. The lines are those of docs/clients/; a test compares them.
import { h } from './dom.js';
import { choiceField, copyButton, onlyIf, secretBox, tell } from './form.js';
import { sentences } from './names.js';

/** @import { Answer } from '../../answers.ts' */

const EXAMPLE_MODEL = 'gpt-4o-mini';

/** @type {Record<string, string>} */
const LINES = {
    curl: `curl "$EDGE/v1/chat/completions" \\
  -H "Authorization: Bearer $KEY" \\
  -H 'Content-Type: application/json' \\
  -d '{"model":"$MODEL","max_tokens":40,"messages":[{"role":"user","content":"Say hello."}]}'`,
    'OpenAI SDK': 'export OPENAI_BASE_URL=$EDGE/v1\nexport OPENAI_API_KEY=$KEY',
    'Anthropic SDK': 'export ANTHROPIC_BASE_URL=$EDGE\nexport ANTHROPIC_API_KEY=$KEY',
    'Claude Code': 'export ANTHROPIC_BASE_URL=$EDGE\nexport ANTHROPIC_AUTH_TOKEN=$KEY\nunset ANTHROPIC_API_KEY',
    Codex: 'codex login --with-api-key <<< "$KEY"\ncodex -c openai_base_url="$EDGE/v1"',
    Cline: 'cline auth --provider openai-compatible --baseurl "$EDGE/v1" --apikey "$KEY" --modelid "$MODEL"',
    opencode: `cat > opencode.json <<END
{
  "model": "holdfast/$MODEL",
  "provider": {
    "holdfast": {
      "npm": "@ai-sdk/openai-compatible",
      "options": { "baseURL": "$EDGE/v1", "apiKey": "{env:KEY}" },
      "models": { "$MODEL": {} }
    }
  }
}
END
export KEY=$KEY`,
};

/** A text to copy. @param {string} what for screen readers @param {string} text */
export function snippet(what, text) {
    const copy = copyButton(text);
    copy.setAttribute('aria-label', `Copy ${what}`);
    return h('div.snippet', h('pre', h('code', text)), copy);
}

/** @param {string} url @param {string} key @param {string[]} models those that the key may use */
function clientFields(url, key, models) {
    /** @type {Record<string, string>} */
    const values = { EDGE: url, KEY: key, MODEL: models.find((name) => /^[\w.:/@-]+$/.test(name)) ?? EXAMPLE_MODEL }; // it goes into a shell
    return [
        h('div.field', h('p.name', 'Base URL'), snippet('the base URL', `${url}/v1`), h('p.note', 'Anthropic’s clients take it without /v1.')),
        choiceField('client', 'Lines to paste for', Object.keys(LINES).map((name) => [name, name])),
        Object.entries(LINES).map(([name, lines]) => onlyIf((/** @type {{ client: string }} */ { client }) => client === name,
            snippet(`the lines for ${name}`, lines.replace(/\$(EDGE|KEY|MODEL)/g, (_, variable) => values[variable])))),
        url.startsWith('https:') && h('p.note', 'If a client does not trust the certificate, ask your operator for its CA file. Name that file in ',
            h('code', 'SSL_CERT_FILE'), ' and ', h('code', 'NODE_EXTRA_CA_CERTS'), '.'),
    ];
}

/** @param {Answer<'key/create'>} answer @param {string} url whoami's api_url @param {string[]} [models] */
export const showKey = (answer, url, models = []) => tell('Copy the key now',
    'It is shown only this once. Use it in place of the provider’s key.', secretBox(answer.api_key),
    sentences(answer).map((text) => h('p.note', text)), clientFields(url, answer.api_key, models));

/** For a key that was made earlier. @param {string} url */
export const showClients = (url) => tell('Connect a client', 'Put your key in the place of YOUR_KEY.', clientFields(url, 'YOUR_KEY', []));
