/* SPDX-License-Identifier: Apache-2.0
 * An answer to a query while its rows are collected. For the files that make rows.
 */
#ifndef HOLDFAST_LEDGER_CORE_PAGE_H
#define HOLDFAST_LEDGER_CORE_PAGE_H

#include "ledger/core/authority.h"

enum { CORE_ROW_MAX = 4096 };

/* One answer: a page of rows. */
struct page {
    struct core_machine *m;
    const struct proto_query_head *q;
    struct core_authority who;
    struct core_org *org; /* NULL: the query names none */
    struct proto_writer rows;
    uint32_t after; /* of the query */
    uint32_t n;     /* rows so far */
    uint32_t next;  /* the next page goes on after this number; 0: there is none */
    enum proto_code code;
};

/* false: the page is full. */
bool core_page_add(struct page *p, const struct proto_writer *row);

/* Encodes a row, adds it and returns; false: the page is full. */
#define RETURN_ROW(p, message, row)                                                                \
    {                                                                                              \
        uint8_t bytes[CORE_ROW_MAX];                                                               \
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);                            \
        proto_##message##_put(&w, row);                                                            \
        return core_page_add(p, &w);                                                               \
    }

/* The rows of services, channels, alerts, and of the outbox. */
void core_page_alerts(struct page *p);
/* page_rules.c: each adds one row, or none. false: the page is full. */
bool core_page_guardrail(struct page *p, uint32_t number);
bool core_page_binding(struct page *p, uint32_t number);
bool core_page_rules(struct page *p);

#endif
