/* SPDX-License-Identifier: Apache-2.0
 * A state machine for fuzz targets. A target fills it once and saves a checkpoint. Each input then
 * starts a new machine from that checkpoint, as a node does after a restart.
 */
#ifndef HOLDFAST_TESTS_FUZZ_MACHINE_H
#define HOLDFAST_TESTS_FUZZ_MACHINE_H

#include "ledger/core/core.h"
#include "tests/fuzz/message_json.h"
#include "tests/unit/record_map.h"

struct machine {
    struct core_machine *core;
    struct message_ids ids; /* Entries are stamped with ids.now_us. */
};

struct machine_checkpoint {
    struct map records;
    struct core_position at;
    struct message_ids ids;
};

/* Starts a new log at this feature level. The operator token is "operator". The org is UUID 1, and
 * the cluster is UUID 2. */
void machine_found(struct machine *m, uint32_t level, int64_t now_us);
/* Saves the state, and frees the machine. */
void machine_save(struct machine *m, struct machine_checkpoint *out);
void machine_restore(struct machine *m, struct machine_checkpoint *from);

/* What the next four return is valid until the same function is called again. */
/* Returns the command as the log holds it, or no bytes if a node would not accept it. */
struct proto_str machine_seal(const struct proto_command *c);
struct proto_str machine_entry(const struct machine *m, const struct proto_str *sealed, uint32_t n);
struct proto_result machine_submit(struct machine *m, const struct proto_command *c);
struct proto_answer machine_ask(struct machine *m, const struct proto_query *q);

/* Submits a command in the form of message_json.h, with ' for ". The command must succeed. */
void machine_must(struct machine *m, const char *json);

#endif
