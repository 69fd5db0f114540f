/* SPDX-License-Identifier: Apache-2.0
 * Mocks Gemini's native API, on any path that ends with /models/MODEL:ACTION. The API key is in the
 * header x-goog-api-key. A test can control the response with settings such as mock_status (see
 * mock.h), which go into the request's field `labels`. Like Google, the mock accepts field names in
 * snake_case, numbers in quotes, and a single item in place of a list.
 */
#ifndef HOLDFAST_TOOLS_MOCK_GEMINI_H
#define HOLDFAST_TOOLS_MOCK_GEMINI_H

#include "tools/mock/mock.h"

/* Returns the Gemini endpoint for this path, or MOCK_ENDPOINTS if the path is not Gemini's. */
enum mock_endpoint mock_gemini_endpoint(const char *path);
/* Parses a Gemini request into *ask. Like mock_ask_read, it returns 0 on success, or an HTTP error
 * status with the reason in *message. */
int mock_gemini_read(struct mock_ask *ask, const struct mock_options *options,
                     struct http_request *req, const char **message);

int mock_gemini_answer(struct base_buf *out, const struct mock_answer *answer);
int mock_gemini_count(struct base_buf *out, const struct mock_answer *answer);
int mock_gemini_embeddings(struct base_buf *out, const struct mock_answer *answer);
uint64_t mock_gemini_events(const struct mock_ask *ask);
int mock_gemini_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event);
int mock_gemini_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens);
int mock_gemini_error(struct base_buf *out, int status, const char *message);

#endif
