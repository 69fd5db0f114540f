// SPDX-License-Identifier: Apache-2.0
// Google's generateContent at the mock provider. As in the recorded streams, each event has the usage so
// far, and the signature comes with the function call, or else with the last part.
import { CALL_TOKENS, settings, thinking, writing } from '../model.mjs';
import { said, unnamedEvent } from './common.mjs';

function entryOf(role, part) {
    if (part.inlineData) {
        return { kind: 'file', text: part.inlineData.data };
    }
    if (part.functionCall) {
        return { kind: 'call', text: JSON.stringify(part.functionCall.args) };
    }
    if (part.functionResponse) {
        return { kind: 'result', text: JSON.stringify(part.functionResponse.response) };
    }
    return said(role, part.text);
}

function entriesOf({ role = 'user', parts }) {
    const signed = parts.filter((part) => part.thoughtSignature);
    return [...signed.map((part) => ({ kind: 'reasoning', text: part.thoughtSignature })), ...parts.map((part) => entryOf(role, part))];
}

function read({ path, body }) {
    const { tools, systemInstruction, contents, generationConfig } = body.generateContentRequest ?? body;
    const prompt = [...settings(tools, systemInstruction), ...contents.flatMap(entriesOf)];
    return { prompt, limit: generationConfig?.maxOutputTokens, streams: path.endsWith(':streamGenerateContent') };
}

function write({ model }, answer, input) {
    const response = (parts, tokens, finishReason) => ({
        candidates: [{ content: { parts, role: 'model' }, finishReason, index: 0 }],
        usageMetadata: {
            promptTokenCount: input.total, cachedContentTokenCount: input.cached || undefined, candidatesTokenCount: tokens,
            thoughtsTokenCount: answer.reasoning, totalTokenCount: input.total + answer.reasoning + tokens,
        },
        modelVersion: model,
        responseId: answer.id,
    });
    const { text, call, signature: thoughtSignature } = answer;
    const shown = answer.output - answer.reasoning;
    const stream = [...thinking(answer), ...writing(answer, (piece, tokens) => response([{ text: piece }], tokens))];
    let reason = 'STOP';
    if (answer.isCut) {
        reason = 'MAX_TOKENS';
    }
    if (!call) {
        stream.push(response([{ text: '', thoughtSignature }], shown, reason));
        return { whole: response([{ text, thoughtSignature }], shown, reason), stream };
    }
    const part = { functionCall: { name: call.name, args: call.input }, thoughtSignature };
    stream.push(CALL_TOKENS, response([part], shown), response([{ text: '' }], shown, reason));
    return { whole: response([{ text }, part], shown, reason), stream };
}

/** @type {import('./common.mjs').Api} */
export const gemini = {
    path: /:(generateContent|streamGenerateContent)$/, counter: { path: /:countTokens$/, field: 'totalTokens' }, read, write, frame: unnamedEvent,
};
