/* SPDX-License-Identifier: Apache-2.0
 * The APIs that the mock speaks.
 */
#include "tools/mock/gemini.h"

#define OPENAI                                                                                     \
    .answer = mock_openai_answer, .events = mock_openai_events, .event = mock_openai_event,        \
    .chunk = mock_openai_chunk, .error = mock_openai_error

#define TRANSCRIPTION                                                                              \
    "stt", mock_transcription_answer, mock_transcription_events, mock_transcription_event,         \
        mock_transcription_chunk, mock_openai_error

const struct mock_shape mock_shapes[MOCK_ENDPOINTS] = {
    [MOCK_CHAT] = {"/v1/chat/completions", "chatcmpl", OPENAI},
    [MOCK_COMPLETIONS] = {"/v1/completions", "cmpl", OPENAI},
    [MOCK_EMBEDDINGS] = {"/v1/embeddings", "cmpl", OPENAI},
    [MOCK_MESSAGES] = {"/v1/messages", "msg", mock_messages_answer, mock_messages_events,
                       mock_messages_event, mock_messages_chunk, mock_messages_error},
    [MOCK_COUNT_TOKENS] = {"/v1/messages/count_tokens", "msg", .answer = mock_messages_count,
                           .error = mock_messages_error},
    [MOCK_RESPONSES] = {"/v1/responses", "resp", mock_responses_answer, mock_responses_events,
                        mock_responses_event, mock_responses_chunk, mock_openai_error},
    [MOCK_INPUT_TOKENS] = {"/v1/responses/input_tokens", "resp", .answer = mock_responses_count,
                           .error = mock_openai_error},
    [MOCK_COMPACT] = {"/v1/responses/compact", "resp", .answer = mock_responses_compact,
                      .error = mock_openai_error},
    [MOCK_IMAGES] = {"/v1/images/generations", "img", .answer = mock_images_answer,
                     .error = mock_openai_error},
    [MOCK_IMAGE_EDITS] = {"/v1/images/edits", "img", .answer = mock_images_answer,
                          .error = mock_openai_error},
    [MOCK_SPEECH] = {"/v1/audio/speech", "speech", .answer = mock_speech_answer,
                     .error = mock_openai_error},
    [MOCK_GEMINI] = {":generateContent", "gem", mock_gemini_answer, mock_gemini_events,
                     mock_gemini_event, mock_gemini_chunk, mock_gemini_error},
    [MOCK_GEMINI_COUNT] = {":countTokens", "gem", mock_gemini_count, .error = mock_gemini_error},
    [MOCK_GEMINI_EMBED] = {":batchEmbedContents", "gem", mock_gemini_embeddings,
                           .error = mock_gemini_error},
    [MOCK_MODERATIONS] = {"/v1/moderations", "modr", .answer = mock_moderations_answer,
                          .error = mock_openai_error},
    [MOCK_TRANSCRIPTIONS] = {"/v1/audio/transcriptions", TRANSCRIPTION},
    [MOCK_TRANSLATIONS] = {"/v1/audio/translations", TRANSCRIPTION},
    [MOCK_RERANK] = {"/v1/rerank", "rank", .answer = mock_rerank_answer,
                     .error = mock_openai_error},
};
