// SPDX-License-Identifier: Apache-2.0
// The places of a request, by the types of the official SDKs. Nothing here comes from the edge's tables.
import { TypeFlags } from 'typescript/sync';
import { compileTypes } from './sdk-types.mjs';

const TYPES = `
import type OpenAI from 'openai';
import type Anthropic from '@anthropic-ai/sdk';
import type * as Google from '@google/genai';
import type { Cohere } from 'cohere-ai';
export type chat = OpenAI.ChatCompletionCreateParamsNonStreaming;
export type completions = OpenAI.CompletionCreateParamsNonStreaming;
export type embeddings = OpenAI.EmbeddingCreateParams;
export type moderations = OpenAI.ModerationCreateParams;
export type images = OpenAI.ImageGenerateParamsNonStreaming;
export type speech = OpenAI.Audio.SpeechCreateParams;
export type transcriptions = Omit<OpenAI.Audio.TranscriptionCreateParamsNonStreaming, 'file'>;
export type responses = OpenAI.Responses.ResponseCreateParamsNonStreaming;
export type messages = Anthropic.Beta.Messages.MessageCreateParamsNonStreaming;
export type rerank = Cohere.RerankRequest;
export type embedContent = { content: Google.Content, title?: string };
export type generateContent = {
    contents: Google.Content[], systemInstruction?: Google.Content, tools?: Google.Tool[], toolConfig?: Google.ToolConfig,
    generationConfig?: Google.GenerationConfig, safetySettings?: Google.SafetySetting[], labels?: Record<string, string>,
};
`;

/**
 * @typedef {object} Place
 * @property {string} path The names that lead to it. The `type` or `role` of an object follows in brackets.
 * @property {'string'|'number'|'open'} kind An open place takes any JSON of the user's own.
 * @property {(value: unknown) => object} put Returns a small request that has the value at this place.
 */

/** @returns {Record<string, Place[]>} The places of each API. */
export function placesOfApis() {
    const { declared, choices, isText, isConstant, itemOf, typeOf, least } = compileTypes(TYPES);
    const { Any, Unknown, NonPrimitive, Number: Figure, BooleanLike } = TypeFlags;
    const isOpen = (type) => type.flags & (Any | Unknown | NonPrimitive) || type.getStringIndexType();

    // A field of a type is visited once under each field of the body.
    function* visit(types, path, put, seen) {
        for (const type of choices(types)) {
            if (isText(type) || type.flags & Figure) {
                yield { path, put, kind: isText(type) ? 'string' : 'number' };
            } else if (itemOf(type)) {
                yield* visit(itemOf(type), path, (value) => put([value]), seen);
            } else if (!isConstant(type) && !(type.flags & BooleanLike)) {
                if (isOpen(type)) {
                    yield { path, put, kind: 'open' };
                }
                const small = least(type);
                const tag = small.role ?? small.type;
                const here = typeof tag === 'string' ? `${path}[${tag}]` : path;
                for (const field of type.getProperties().filter((one) => !seen.has(one))) {
                    const below = path === '' ? new Set() : seen.add(field);
                    yield* visit(typeOf(field), `${here}.${field.name}`, (value) => put({ ...small, [field.name]: value }), below);
                }
            }
        }
    }

    return Object.fromEntries(Object.entries(declared).map(([api, type]) => [api, [...visit(type, '', (body) => body, new Set())]]));
}
