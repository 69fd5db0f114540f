/* SPDX-License-Identifier: Apache-2.0
 * The messages that tell whether calls are served: each edge's report about itself and its
 * providers, the lines of the list of what needs attention, and the courier's verdicts.
 *
 * The query `edges` delivers a report if one follows its head, and otherwise lists all reports. The
 * leader keeps them in memory only. Whoever has a client certificate can read them. So a text that
 * may hold a URL, a key or a provider's words is sealed under providers.key, or left out.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_EDGES_H
#define HOLDFAST_PROTO_MESSAGE_EDGES_H

#include "proto/wire/fields.h"

enum {
    PROTO_EDGES_MAX = 256,             /* reports that the leader keeps */
    PROTO_EDGE_REPORT_MAX = 32 * 1024, /* bytes of one encoded report */
    PROTO_EDGE_REPORT_S = 2,           /* between two reports of an edge */
    PROTO_EDGE_SILENT_S = 10,          /* An edge without a report for this long does not count. */
    PROTO_EDGE_KEPT_S = 30,            /* After this long, its report is dropped. */
    PROTO_EDGE_ERROR_MAX = 200,        /* bytes of an error's text */
    PROTO_EDGE_SEALED_MAX = 256,       /* bytes of that text when it is sealed */
    PROTO_ATTENTION_TEXT_MAX = 400,    /* bytes of a line's text, and of its advice */
    PROTO_MAX_outage = 8,
    PROTO_MAX_trouble = 8,
};

/* What one edge knows of one provider. Times are 0 if there was no such event.
 *   calls, failures  the tries of the last five minutes; recent_: of the last minute
 *   paused           its targets whose circuit breaker is open
 *   since_us         the first failure since it was last healthy
 *   served_us        the latest try that has not failed
 *   failed_us        the latest failure, which the remaining fields describe
 *   words            the provider's error message, sealed */
#define PROTO_FIELDS_provider_report(F)                                                            \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, calls, 0)                                                                               \
    F(U32, failures, 0)                                                                            \
    F(U32, recent_calls, 0)                                                                        \
    F(U32, recent_failures, 0)                                                                     \
    F(U32, paused, 0)                                                                              \
    F(I64, since_us, 0)                                                                            \
    F(I64, served_us, 0)                                                                           \
    F(I64, failed_us, 0)                                                                           \
    F(U16, status, 0)                                                                              \
    F(U8, failure, 0)                                                                              \
    F(BIN, words, PROTO_EDGE_SEALED_MAX)
PROTO_DECLARE(provider_report)

/* An edge that reports `stopping` is no longer listed. Only the leader sets `silent` and `lost`. An
 * edge is `draining` while it finishes its calls before a planned stop, which needs no attention. */
#define PROTO_EDGE_STATES(X)                                                                       \
    X(1, serving) X(2, not_ready) X(3, stopping) X(4, silent) X(5, draining) X(6, lost)
#define X(number, name) PROTO_EDGE_##name = (number),
enum proto_edge_state { PROTO_EDGE_STATES(X) };
#undef X
const char *proto_edge_state_name(unsigned state);

/* One edge's report.
 *   process    a random number of the edge's process
 *   name       "host:port"
 *   seen_us    when the leader got the report
 *   shares     The edge has a providers.key.
 *   version    of the shared providers that it has loaded
 *   error      why it has not loaded the newest version, sealed
 *   providers  proto_provider_report messages, one after the other
 *   lines      proto_attention_row messages, for what only an edge can see
 *   sightings  proto_sighting messages (lone.h), of the edge itself and of the nodes
 *   offer      what its configuration offers to guardrails (guard_offer.h); empty: it does not tell
 *   settings   those that all edges must share (edge_settings.h); empty: it does not tell
 * The leader takes two fields from the edge's TLS connection:
 *   certificate  the name in its certificate, such as "edge-10"; empty if holdfastctl did not issue it
 *   key_id       the id of that certificate's key, in hex (proto/net/revoked.h) */
#define PROTO_FIELDS_edge_row(F)                                                                   \
    F(U64, process, 0)                                                                             \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, build, PROTO_NAME_MAX)                                                                  \
    F(U8, state, 0)                                                                                \
    F(I64, seen_us, 0)                                                                             \
    F(BOOL, shares, 0)                                                                             \
    F(U32, version, 0)                                                                             \
    F(BIN, error, PROTO_EDGE_SEALED_MAX)                                                           \
    F(BIN, providers, PROTO_EDGE_REPORT_MAX)                                                       \
    F(BIN, lines, PROTO_EDGE_REPORT_MAX)                                                           \
    F(LEVEL, lone, PROTO_LEVEL_LONE_SETTINGS)                                                      \
    F(BIN, sightings, PROTO_EDGE_REPORT_MAX)                                                       \
    F(LEVEL, machines, PROTO_LEVEL_MACHINES)                                                       \
    F(STR, certificate, PROTO_NAME_MAX)                                                            \
    F(STR, key_id, PROTO_NAME_MAX)                                                                 \
    F(LEVEL, offers, PROTO_LEVEL_INHERITS)                                                         \
    F(BIN, offer, PROTO_EDGE_REPORT_MAX)                                                           \
    F(BIN, settings, PROTO_EDGE_REPORT_MAX)
PROTO_DECLARE(edge_row)
/* Returns whether the edge runs a version before this one, such as "0.19.0". */
bool proto_edge_is_before(const struct proto_edge_row *edge, const char *version);

/* As `of` in the query `edges`: the lost edges follow the others. They have not signed off with
 * `stopping` before their reports were dropped. Their rows have no providers and no error. */
enum { PROTO_EDGES_WITH_LOST = 1 };
/* As `of`: the list of added edges instead (added_edges.h), whether they run or not. Its rows have
 * only name, certificate and key_id. */
enum { PROTO_EDGES_ADDED = 2 };

/* One line of the list in attention.h. `org` is a name, and empty in a line about the cluster. */
#define PROTO_FIELDS_attention_row(F)                                                              \
    F(U8, kind, 0)                                                                                 \
    F(U8, severity, 0)                                                                             \
    F(STR, subject, PROTO_NAME_MAX)                                                                \
    F(STR, org, PROTO_NAME_MAX)                                                                    \
    F(I64, since_us, 0)                                                                            \
    F(STR, text, PROTO_ATTENTION_TEXT_MAX)                                                         \
    F(STR, advice, PROTO_ATTENTION_TEXT_MAX)
PROTO_DECLARE(attention_row)

/* As `of` in the query `attention` about one org: the cluster's lines are wanted, too. */
enum { PROTO_ATTENTION_WITH_CLUSTER = 1 };

enum proto_outage_state {
    PROTO_OUTAGE_UNKNOWN, /* It is never sent. */
    PROTO_OUTAGE_FAILING,
    PROTO_OUTAGE_HEALTHY,
    PROTO_OUTAGE_REMOVED, /* No edge has the provider any more. */
};
/* The courier's verdict on a provider (ledger/core/outage.h). `cause` is the label of the alert. */
#define PROTO_FIELDS_outage(F)                                                                     \
    F(STR, provider, PROTO_NAME_MAX)                                                               \
    F(U8, state, 0)                                                                                \
    F(STR, cause, PROTO_NAME_MAX)
PROTO_DECLARE(outage)

/* What an alert keeps of an attention_row, apart from its kind and subject. */
#define PROTO_TROUBLE_FIELDS(F)                                                                    \
    F(U8, severity, 0)                                                                             \
    F(I64, since_us, 0)                                                                            \
    F(STR, text, PROTO_ATTENTION_TEXT_MAX)                                                         \
    F(STR, advice, PROTO_ATTENTION_TEXT_MAX)
/* The leader's verdict that a line about the cluster lasts, or has ended. `kind` is a name, so the
 * state machine and the courier need not know the kinds. An end has only `kind` and `subject`. */
#define PROTO_FIELDS_trouble(F)                                                                    \
    F(STR, kind, PROTO_NAME_MAX)                                                                   \
    F(STR, subject, PROTO_NAME_MAX)                                                                \
    F(BOOL, ended, 0)                                                                              \
    PROTO_TROUBLE_FIELDS(F)
PROTO_DECLARE(trouble)

#endif
