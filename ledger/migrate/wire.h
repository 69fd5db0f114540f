/* SPDX-License-Identifier: Apache-2.0
 * To replay log entries of an old release, old_machine.c runs that release's state machine in a
 * child process, holdfast-machine (b675346/main.c). This file defines the messages between parent
 * and child, which travel over two pipes. Both the old and the current release compile this file,
 * so it includes no other header of the project.
 *
 * The parent sends log entries in groups called *pages*. Each entry is a struct old_entry followed
 * by its payload. A struct old_entry with index 0 ends the page. The child answers each entry with
 * one or more struct old_event. The last event for an entry is OLD_APPLIED or OLD_FAILED.
 *
 * A *chain hash* is the running hash of the log up to some entry. Raft leaders have written theirs
 * into the log, and the child compares them with its own.
 *
 * The child reads a whole page before it answers, so the pipes cannot deadlock. At the end of its
 * input, it writes all records to its store and exits with status 0.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_WIRE_H
#define HOLDFAST_LEDGER_MIGRATE_WIRE_H

#include <stdint.h>

#define OLD_WIRE_VERSION "1" /* The child gets this protocol version as its first argument. */

enum {
    OLD_PAGE_MAX = 16 << 20, /* A page has at most this many bytes. */
    OLD_TEXT_MAX = 512 * 1024,
    /* The old release's budget counters store only the hash of a name, such as a customer's name.
     * So the child adds a table with this id to its store, which maps each hash back to the name.
     * The hash is the first half of the name's SHA-256. */
    OLD_TABLE_NAMES = 255,
};

struct old_entry {
    uint64_t index, term;
    uint32_t len;
    uint16_t kind;  /* The kind is an enum entry_kind. */
    uint16_t texts; /* If this is 1, the child sends an OLD_RESULT event for each command. */
};

enum old_event_type {
    /* The child has opened its store. The event's fields `index`, `time_us` and `chain` describe
     * the last log entry that was applied to that store. */
    OLD_READY = 1,
    OLD_TRANSFER,
    /* An org was created or renamed. The event's text is the org's name. */
    OLD_ORG,
    /* The child has executed one command. The event's text describes it in the JSON fields
     * "command" and "result". This event is sent only if old_entry.texts is set. */
    OLD_RESULT,
    OLD_APPLIED,
    OLD_FAILED, /* The child has failed. The text gives the cause. */
};

/* On the pipe, each event is followed by text_n bytes of text. */
struct old_event {
    uint32_t type, text_n;
    uint64_t index;
    int64_t time_us;
    /* For OLD_TRANSFER and OLD_RESULT, this is the command's position in its entry. */
    uint32_t ordinal;
    /* For OLD_TRANSFER, `org` identifies the org, and `ref` identifies the hold or command that
     * moved the money. Both are UUIDs. OLD_ORG sets only `org`. */
    uint8_t org[16], ref[16];
    /* For OLD_TRANSFER, the money moves from the account `from` to the account `to`. `kind` is the
     * kind of transfer, such as a deposit. */
    uint8_t from, to, kind;
    /* For OLD_APPLIED, this says that the leader had a different chain hash at entry `checked`. */
    uint8_t disagrees;
    int64_t amount; /* For OLD_TRANSFER, this is the amount of money. */
    /* For OLD_APPLIED, this is the entry whose chain hash was compared with the leader's, or 0. */
    uint64_t checked;
    uint8_t chain[32]; /* For OLD_APPLIED, this is the chain hash after the entry. */
    /* For OLD_APPLIED, `commands` counts all commands of the entry, and `refused` counts those that
     * were refused. */
    uint32_t commands, refused;
    uint32_t expired; /* For OLD_APPLIED, this counts the holds that have expired. */
    uint32_t damaged; /* For OLD_FAILED, this is 1 if the entry itself is damaged. */
};

#endif
