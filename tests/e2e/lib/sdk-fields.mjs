// SPDX-License-Identifier: Apache-2.0
// Lists every field of the official SDKs' request types, at any depth, and reads judged-fields.txt.
import { TypeFlags } from 'typescript/sync';
import { compileTypes } from './sdk-types.mjs';

// The part of a name before "_" is the API. Uploaded files have no fields that reach a provider.
const TYPES = `
import type OpenAI from 'openai';
import type Anthropic from '@anthropic-ai/sdk';
import type * as Google from '@google/genai';
export type chat = OpenAI.ChatCompletionCreateParamsNonStreaming;
export type images = OpenAI.ImageGenerateParamsNonStreaming;
export type images_edit = Omit<OpenAI.ImageEditParamsNonStreaming, 'image' | 'mask' | 'markup'>;
export type speech = OpenAI.Audio.SpeechCreateParams;
export type responses = OpenAI.Responses.ResponseCreateParamsNonStreaming;
export type responses_beta = OpenAI.Beta.Responses.ResponseCreateParamsNonStreaming;
export type responses_count = OpenAI.Responses.InputTokenCountParams;
export type responses_compact = OpenAI.Responses.ResponseCompactParams;
export type messages = Anthropic.Beta.Messages.MessageCreateParamsNonStreaming;
export type messages_count = Anthropic.Beta.Messages.MessageCountTokensParams;
export type gemini = {
    contents: Google.Content[], systemInstruction?: Google.Content, tools?: Google.Tool[], toolConfig?: Google.ToolConfig,
    generationConfig?: Google.GenerationConfig,
};
export type interactions = Google.Interactions.CreateModelInteractionParamsNonStreaming;
`;

const SOME_ID = 'voice_1'; // Google's stored voices begin like this. Other IDs may be any text.

/**
 * @typedef {object} Field One place of a field in a request.
 * @property {string} request The name of the request's type in TYPES.
 * @property {string} key "API owner[type].name", where `owner` is the field that holds the object.
 * @property {string} path All names that lead to the field.
 * @property {() => object} body Returns a small request that has a value at this place.
 */

/**
 * @param {(key: string) => boolean} isRefused Nothing inside a field is listed if the whole field is refused.
 * @returns {Field[]}
 */
export function fieldsOfApis(isRefused) {
    const { declared, choices, isText, isConstant, itemOf, typeOf, least } = compileTypes(TYPES);
    const isObject = (type) => type.flags & (TypeFlags.Object | TypeFlags.Intersection) && !isText(type);

    // Returns a value that is not empty. The first value of an enum is often its default.
    function example(types) {
        const all = choices(types);
        if (all.some(isText)) {
            return SOME_ID;
        }
        const type = all.at(-1);
        if (type.flags & TypeFlags.BooleanLike) {
            return true;
        }
        return itemOf(type) ? [example(itemOf(type))] : least(type);
    }

    // Returns each value that the object's field `type` can have, or one undefined.
    function tagsOf(type) {
        const field = type.getProperty('type');
        const tags = field ? choices(typeOf(field)).filter(isConstant).map((one) => one.value) : [];
        return tags.length > 0 ? tags : [undefined];
    }

    const fields = [];

    // `place` has the request, the owner's name and path, the types above, and `put`, which wraps a value.
    function visitObject(type, tag, place) {
        const suffix = tag === undefined ? '' : `[${tag}]`;
        const keyOf = (name) => `${place.request.split('_')[0]} ${place.owner}${suffix}.${name}`;
        const putField = (name, value) => place.put({ ...least(type), ...(tag && { type: tag }), [name]: value });
        const all = isRefused(keyOf('type')) ? [type.getProperty('type')] : type.getProperties();
        for (const field of all.filter((one) => choices(typeOf(one)).length > 0)) {
            const { name } = field;
            const path = `${place.path}${suffix}.${name}`;
            const body = () => putField(name, name === 'type' ? tag : example(typeOf(field)));
            fields.push({ request: place.request, key: keyOf(name), path, body });
            // If an ID and an object are alternatives, only the ID may be refused.
            if (!isRefused(keyOf(name)) || choices(typeOf(field)).some(isText)) {
                visit(typeOf(field), { ...place, owner: name, path, put: (value) => putField(name, value) });
            }
        }
    }

    function visit(types, place) {
        for (const type of choices(types)) {
            if (itemOf(type)) {
                visit(itemOf(type), { ...place, put: (value) => place.put([value]) });
            } else if (isObject(type) && !place.above.includes(type)) {
                for (const tag of tagsOf(type)) {
                    visitObject(type, tag, { ...place, above: [...place.above, type] });
                }
            }
        }
    }

    for (const [request, type] of Object.entries(declared)) {
        visit(type, { request, owner: 'body', path: '', above: [], put: (body) => body });
    }
    return fields;
}

/**
 * @param {string} text The content of judged-fields.txt.
 * @returns {Map<string, 'refused'|'served'>} The verdict for each key.
 */
export function readJudged(text) {
    const judged = new Map();
    let api;
    for (const line of text.replaceAll('\n    ', ' ').split('\n').filter((one) => /^[^#]/.test(one))) {
        if (line.startsWith('== ')) {
            api = line.slice(3);
            continue;
        }
        const [, owners, tags, names] = /^([\w, ]+)(?:\[(.+)\])?:(.*)$/.exec(line);
        const suffixes = tags?.split(' ').map((tag) => `[${tag}]`) ?? [''];
        for (const owner of owners.split(', ').flatMap((name) => suffixes.map((suffix) => name + suffix))) {
            for (const name of [...(tags ? ['type'] : []), ...names.split(' ').filter(Boolean)]) {
                judged.set(`${api} ${owner}.${name.replace('!', '')}`, name.endsWith('!') ? 'refused' : 'served');
            }
        }
    }
    return judged;
}
