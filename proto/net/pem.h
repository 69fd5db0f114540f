/* SPDX-License-Identifier: Apache-2.0
 * The decoded objects of a PEM file: certificates and keys. Reading it blocks.
 */
#ifndef HOLDFAST_PROTO_NET_PEM_H
#define HOLDFAST_PROTO_NET_PEM_H

#include "proto/base/typed.h"

#include <stddef.h>

enum { PEM_OBJECTS_MAX = 16, PEM_NAME_MAX = 64, PEM_FILE_BYTES_MAX = 1 << 20 };
enum { PEM_BUNDLE_BYTES_MAX = 16 << 20 }; /* of the authorities of a whole system */

struct pem_object {
    char name[PEM_NAME_MAX]; /* "CERTIFICATE" ... */
    unsigned char *data;
    size_t len;
};

struct pem_file {
    struct pem_object objects[PEM_OBJECTS_MAX];
    size_t count;
};

/* The text of a PEM file as every library reads it: no blanks at the ends of lines, no empty lines,
 * and each BEGIN on a line of its own. Free it with base_typed_free. Fails like base_typed_read. */
char *pem_text_read(const char *file, size_t max, char why[BASE_TYPED_WHY]);

/* 0, or a negative errno with file and cause in `error`. Close *pem only after success. */
__attribute__((warn_unused_result)) int pem_file_load(struct pem_file *pem, const char *file,
                                                      char *error, size_t cap);
/* Wipes and frees the objects that have not been taken out of it. */
void pem_file_close(struct pem_file *pem);

#endif
