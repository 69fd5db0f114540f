/* SPDX-License-Identifier: Apache-2.0
 * Fits a document, such as a statement, into the window. With --url an edge has laid it out already
 * (proto/admin/statement/paper.h), so this works on the text: it wraps paragraphs, and lays wide
 * tables out again. It never changes an amount.
 */
#ifndef HOLDFAST_TOOLS_CTL_TERMINAL_DOCUMENT_H
#define HOLDFAST_TOOLS_CTL_TERMINAL_DOCUMENT_H

#include "tools/ctl/terminal/screen.h"

void document_print(const struct screen *s, struct proto_str text);

#endif
