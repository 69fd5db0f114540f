/* SPDX-License-Identifier: Apache-2.0
 * The models for which Bedrock offers none of OpenAI's APIs, as a pattern for fnmatch with
 * FNM_EXTMATCH. The edge refuses their calls, and the import their entries.
 */
#ifndef HOLDFAST_PROTO_MODELS_BEDROCK_MODELS_H
#define HOLDFAST_PROTO_MODELS_BEDROCK_MODELS_H

#define PROTO_BEDROCK_ONLY_CONVERSE                                                                \
    "*@(amazon.titan-|amazon.nova-[lmp]|amazon.nova-2-lite|meta.llama[234]|ai21.j|"                \
    "cohere.command-|cohere.embed-|deepseek.r1-|mistral.mistral-7b|mistral.mi*-240[27]-|"          \
    "mistral.[mp]ixtral)*"

#endif
