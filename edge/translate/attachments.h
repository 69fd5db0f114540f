/* SPDX-License-Identifier: Apache-2.0
 * Turns a client's image or file into a block of a prompt, by one rule for all APIs. The bytes choose
 * the block: an image, a PDF, or else UTF-8 text. Other bytes, and a URL, stay what the client has
 * called them, if the provider's API has that form. This code does no I/O, and so fetches nothing.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_ATTACHMENTS_H
#define HOLDFAST_EDGE_TRANSLATE_ATTACHMENTS_H

#include "edge/translate/prompt.h"

#define ATTACHMENT_PDF "application/pdf"

struct attachment {
    enum block_kind kind; /* The client calls it a BLOCK_IMAGE or a BLOCK_FILE. */
    yyjson_val *object;
    const char *place; /* The path of `object`, for errors. */
    const char *field; /* This field of `object` has a URL, a data URL or base64. */
    bool is_base64;    /* The client's API allows only base64 there. */
    const char *type;  /* The media type of such base64, if its bytes tell none. It may be NULL. */
    yyjson_val *name, *detail; /* Of a file, and of an image. Both may be NULL. */
};

/* Adds the attachment's block, or refuses the request. */
void prompt_attach(struct prompt *p, const struct attachment *a);
/* Does the same for a file of OpenAI's APIs, which has `file_data` or `file_url`. */
void prompt_attach_file(struct prompt *p, yyjson_val *file, const char *place);
/* Returns whether the URL has the scheme http or https. */
bool attachment_is_on_web(struct proto_str url);

#endif
