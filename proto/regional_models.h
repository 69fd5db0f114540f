/* SPDX-License-Identifier: Apache-2.0
 * The models besides Claude that cost 10 % more at a regional endpoint, as patterns for fnmatch
 * with FNM_EXTMATCH. Each also matches the name of a prefix route that can serve such a model.
 */
#ifndef HOLDFAST_PROTO_REGIONAL_MODELS_H
#define HOLDFAST_PROTO_REGIONAL_MODELS_H

/* Gemini 3 and later, at any location of Vertex AI but "global". */
#define PROTO_REGIONAL_AT_VERTEX "?(*/)@([*]|gemini[*]|gemini-@([3-9*]*|*-latest))"
/* GPT except its open weights, at Bedrock without a global profile. */
#define PROTO_REGIONAL_AT_BEDROCK "?(!(*global).)openai.@([*]|gpt!(-oss*))"
/* GPT-5.4 and later, at a host such as eu.api.openai.com. */
#define PROTO_REGIONAL_AT_OPENAI "@(?(gpt?(-?(5?(.))))[*]|gpt-@(5.[4-9]|[6-9])*)"

#endif
