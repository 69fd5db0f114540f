/* SPDX-License-Identifier: Apache-2.0
 * What answers a query. To add one: a row in PROTO_QUERIES (proto/message/query.h), and a
 * `const struct core_reader core_read_NAME` in the file of its noun. query.c calls it. If members may
 * ask it, it also needs a rule in sight_rows.c.
 */
#ifndef HOLDFAST_LEDGER_CORE_PAGE_H
#define HOLDFAST_LEDGER_CORE_PAGE_H

#include "ledger/core/authority.h"
#include "ledger/core/sight.h"

enum {
    CORE_ROW_MAX = 4096,
    CORE_PAGE_HIDDEN_MAX = 8192, /* A page ends after so many hidden rows, even if it is empty. */
};

/* One answer: a page of rows. */
struct page {
    struct core_machine *m;
    const struct proto_query_head *q;
    struct core_authority who;
    struct core_sight sight;
    struct core_org *org; /* NULL: the query names none */
    struct proto_writer rows;
    uint32_t after; /* of the query */
    uint32_t n;     /* rows so far */
    uint32_t hidden; /* rows that the sight or a hint has left out */
    uint64_t next;  /* the next page goes on after this number; 0: there is none */
    enum proto_code code;
};

struct core_reader {
    /* Adds the rows, or sets p->code. The asker's rights are checked before. It changes no record. */
    void (*rows)(struct page *p);
    bool any_org;  /* the query need not name an org */
    bool log_time; /* it reads at the time of the last entry, not at the present time */
};

#define X(number, name, ...) extern const struct core_reader core_read_##name;
PROTO_QUERIES(X)
#undef X

/* Adds what the asker's sight covers of the row. false: the page is full. */
bool core_page_add(struct page *p, const struct proto_writer *row);
/* Counts a record that gives no row. false: the page has taken long enough, and ends. */
bool core_page_skip(struct page *p);
/* false: the page has as many rows as the query's hint asks for. */
bool core_page_wants_more(const struct page *p);
/* Adds the row of a number, if it has one. false: the page is full. */
typedef bool core_page_row(struct page *p, uint32_t number);
/* Adds the rows with numbers after p->after up to `last`, until the page is full. */
void core_page_list(struct page *p, uint32_t last, core_page_row *row);
/* The same from `last` down. */
void core_page_list_back(struct page *p, uint32_t last, core_page_row *row);
/* Of a team or key of the query's org. */
struct proto_str core_page_name(struct page *p, unsigned scope, uint32_t subject);

/* Encodes a row, adds it and returns; false: the page is full. */
#define RETURN_ROW(p, message, row)                                                                \
    {                                                                                              \
        uint8_t bytes[CORE_ROW_MAX];                                                               \
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);                            \
        proto_##message##_put(&w, row);                                                            \
        return core_page_add(p, &w);                                                               \
    }
/* The same for a row that may have more than CORE_ROW_MAX bytes. */
#define RETURN_LONG_ROW(p, message, row)                                                           \
    {                                                                                              \
        struct proto_writer w = proto_writer_over((p)->m->long_row, PROTO_ANSWER_MAX);             \
        proto_##message##_put(&w, row);                                                            \
        return core_page_add(p, &w);                                                               \
    }

#endif
