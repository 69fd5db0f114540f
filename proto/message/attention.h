/* SPDX-License-Identifier: Apache-2.0
 * The list of what needs attention. Each line says what is wrong, since when, and what to do.
 *
 * The leader puts the list together (ledger/attention/watch.h), and `status`, the admin API and the
 * metrics show it. A line about the cluster has no secret and no tenant's data. If it lasts, it
 * becomes an alert (ledger/attention/troubles.h), so its subject must not change with its text.
 * Only the operator's side gets a sum over all orgs (ledger/attention/hold_lines.h).
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ATTENTION_H
#define HOLDFAST_PROTO_MESSAGE_ATTENTION_H

#include "proto/base/buf.h"
#include "proto/message/edges.h"

/* X(number, name, severity). Reports hold the numbers. */
#define ATTENTION_KINDS(X)                                                                         \
    X(1, no_edge, critical)                                                                        \
    X(2, edge, warning)                                                                            \
    X(3, provider, critical)                                                                       \
    X(4, credential, critical)                                                                     \
    X(5, node, critical)                                                                           \
    X(6, clock, critical)                                                                          \
    X(7, courier, warning)                                                                         \
    X(8, no_prices, critical)                                                                      \
    X(9, old_prices, warning)                                                                      \
    X(10, provisional_price, warning)                                                              \
    X(11, uncounted_usage, warning)                                                                \
    X(12, certificate, warning)                                                                    \
    X(13, disk, warning)                                                                           \
    X(14, level, warning)                                                                          \
    X(15, channel, warning)                                                                        \
    X(16, topup, critical)                                                                         \
    X(17, key, warning)                                                                            \
    X(18, token, warning)                                                                          \
    X(19, history, warning)                                                                        \
    X(20, backup, warning)                                                                         \
    X(21, drift, critical)                                                                         \
    X(22, certificate_name, warning)                                                               \
    X(23, operator_org, notice)                                                                    \
    X(24, unconfirmed_holds, warning)                                                              \
    X(25, write_off, warning)                                                                      \
    X(26, set_aside, notice)                                                                       \
    X(27, unknown_model, notice)                                                                   \
    X(28, bill, warning)                                                                           \
    X(29, low_price, notice)                                                                       \
    X(30, refused_edge, warning)                                                                   \
    X(31, lost_setting, warning)                                                                   \
    X(32, lone_mail, notice)                                                                       \
    X(33, stale_token, notice)                                                                     \
    X(34, old_edge, warning)                                                                       \
    X(35, ceiling_conflict, warning)                                                               \
    X(36, local_backup, notice)                                                                    \
    X(37, two_voters, warning)                                                                     \
    X(38, unreachable_node, warning)                                                               \
    X(39, archive, warning)                                                                        \
    X(40, old_level, notice)                                                                       \
    X(41, missing_edge, warning)                                                                   \
    X(42, unjoined_node, notice)                                                                   \
    X(43, mixed_versions, notice)                                                                  \
    X(44, damage, warning)                                                                         \
    X(45, repaired, notice)                                                                        \
    X(46, narrow_guardrail, notice)                                                                \
    X(47, full_edge, warning)                                                                      \
    X(48, dropped_alerts, warning)                                                                 \
    X(49, hidden_check, notice)                                                                    \
    X(50, stuck_guardrail, warning)                                                                \
    X(51, price_update, notice)                                                                    \
    X(52, lifted_default, notice)                                                                  \
    X(53, sso_name, warning)                                                                       \
    X(54, quota, notice)                                                                           \
    X(55, unlike_edges, warning)
/* A notice is no fault: it does not fail `status --check`, and only `repaired` sends an alert. */
#define ATTENTION_SEVERITIES(X) X(1, critical) X(2, warning) X(3, notice)

#define X(number, name, severity) ATTENTION_##name = (number),
enum attention_kind { ATTENTION_KINDS(X) ATTENTION_KIND_END };
#undef X
#define X(number, name) ATTENTION_##name = (number),
enum attention_severity { ATTENTION_SEVERITIES(X) };
#undef X

/* A list drops further lines of a kind, and a long list takes only the first line of a new kind. So
 * no kind hides another, and a list fits one answer. */
enum { ATTENTION_PER_KIND = 12, ATTENTION_LONG_LIST = 180 };

/* This advice is for a cluster whose edges lack `[web] operator_org`. A section may be repeated. */
#define ATTENTION_SET_OPERATOR_ORG                                                                 \
    "On each edge with a [courier], add your own organisation to its configuration file, and "     \
    "restart it: printf '\\n[web]\\noperator_org = NAME\\n' | sudo tee -a /etc/holdfast/edge.conf"

struct attention_line {
    enum attention_kind kind;
    int64_t since_us; /* 0: not known; see attention_date */
    char subject[PROTO_NAME_MAX + 1], org[PROTO_NAME_MAX + 1];
    char text[PROTO_ATTENTION_TEXT_MAX + 1], advice[PROTO_ATTENTION_TEXT_MAX + 1];
};

/* All zero is the empty list. */
struct attention_list {
    struct base_buf lines;
    unsigned n, of_kind[ATTENTION_KIND_END];
};

const char *attention_kind_name(unsigned kind);
const char *attention_severity_name(unsigned severity);
enum attention_severity attention_severity_of(enum attention_kind kind);
/* Returns false for the kinds of lines that are about one org (ledger/attention/org_lines.h). */
bool attention_is_of_cluster(unsigned kind);

/* Adds a copy of the row, with its texts cut to fit. Rows about the cluster with the same kind and
 * subject are one line, with the first one's texts and the earliest time. Unknown kinds are dropped. */
void attention_add(struct attention_list *list, const struct proto_attention_row *row);
/* Adds a line about the cluster. `format` gives its text. */
__attribute__((format(printf, 6, 7))) void
attention_say(struct attention_list *list, enum attention_kind kind, const char *subject,
              int64_t since_us, const char *advice, const char *format, ...);
void attention_append(struct attention_list *list, const struct attention_list *more);
/* Returns line i. Its texts are valid until the list changes. */
struct proto_attention_row attention_row(const struct attention_list *list, unsigned i);
/* Returns the line about the cluster with this kind and subject, or NULL. */
const struct attention_line *attention_find(const struct attention_list *list,
                                            enum attention_kind kind, const char *subject);
/* Returns whether the list would take another line of this kind. */
bool attention_has_room(const struct attention_list *list, unsigned kind);
/* Returns whether any line is more than a notice. */
bool attention_has_fault(const struct attention_list *list);
/* Gives each line without a time that of the same line in `earlier`, or else now_us. */
void attention_date(struct attention_list *list, const struct attention_list *earlier,
                    int64_t now_us);
/* Sorts by severity, kind, org and subject. */
void attention_sort(struct attention_list *list);
/* Frees the list, and moves `next` into its place. `next` is empty afterwards. */
void attention_replace(struct attention_list *list, struct attention_list *next);
void attention_close(struct attention_list *list);

/* Copies as much of the text as fits. A byte that a message's STR refuses becomes '?'. */
void attention_copy_text(char *out, size_t size, struct proto_str text);

#endif
