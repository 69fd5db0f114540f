/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/note.h"

#include "proto/message/query.h"

PROTO_DEFINE(note_row)

PROTO_DEFINE_NAME(proto_note_kind_name, PROTO_NOTE_KINDS)
