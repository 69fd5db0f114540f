/* SPDX-License-Identifier: Apache-2.0
 * What a node publishes about trouble with its archive. The fact's number is the kind of trouble,
 * and its text is the cause. A node without trouble has no such fact.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ARCHIVE_H
#define HOLDFAST_PROTO_MESSAGE_ARCHIVE_H

#include "proto/base/types.h"

#define ARCHIVE_FACT_TROUBLE "archive_trouble"
#define ARCHIVE_MARK_FILE "ARCHIVED" /* see ledger/store/archive_mark.h */

enum archive_trouble_kind {
    ARCHIVE_SOUND,
    ARCHIVE_FAILS, /* It cannot be written. */
    ARCHIVE_DAMAGED,
    ARCHIVE_LACKS_START,
    ARCHIVE_TROUBLE_KINDS,
};

struct archive_trouble {
    enum archive_trouble_kind kind;
    char cause[PROTO_REASON_MAX];
};

#endif
