/* SPDX-License-Identifier: Apache-2.0
 * The SQLite file of the usage store: its tables, and a short way to run statements. One thread.
 *
 * The first failure is kept in `why`. After it every statement does nothing and has no rows, until
 * usage_db_end. So callers look for a failure once, at the end.
 */
#ifndef HOLDFAST_LEDGER_USAGE_DB_H
#define HOLDFAST_LEDGER_USAGE_DB_H

#include "ledger/store/why.h"
#include "proto/base/types.h"

#include <sqlite3.h>

enum { USAGE_STATEMENTS_MAX = 96 };

struct usage_db {
    sqlite3 *sqlite;
    struct {
        const char *sql;
        sqlite3_stmt *prepared;
    } statements[USAGE_STATEMENTS_MAX];
    bool failed;
    bool damaged; /* a failure has shown that the file is damaged; this stays set */
    bool locked;  /* the last statement, or the one that has failed, met another program's lock */
    struct store_why why;
};

/* The value of a ? in a statement: bytes, or else a number. */
struct usage_value {
    int64_t n;
    const void *bytes;
};
#define USAGE_INT(number)                                                                          \
    {                                                                                              \
        (int64_t)(number), NULL                                                                    \
    }
#define USAGE_BYTES(p, n)                                                                          \
    {                                                                                              \
        (int64_t)(n), p                                                                            \
    }
#define USAGE_ORG(org) USAGE_BYTES((org)->b, sizeof(org)->b)

/* Makes the file if there is none. Close it even after a failure. */
void usage_db_open(struct usage_db *db, const char *path);
/* How a file is read. Only USAGE_READ_LIVE touches the files beside it. */
enum usage_access {
    USAGE_READ_ALONE, /* Nobody writes it, and it has no write-ahead log. */
    USAGE_READ_COPY,  /* Nobody writes it, but it has such a log. */
    USAGE_READ_LIVE,
};
/* Opens an existing file for reading. Close it even after a failure. */
void usage_db_open_read(struct usage_db *db, const char *path, enum usage_access access);
void usage_db_close(struct usage_db *db);
void usage_db_fail(struct usage_db *db, const char *cause);
void usage_db_damaged(struct usage_db *db, const char *cause);
/* Whether this result of SQLite means damage. */
bool usage_db_is_damage(int rv);
/* Reads the whole file. SQLITE_OK, SQLITE_CORRUPT, or why it could not be read. */
int usage_db_inspect(sqlite3 *sqlite);
/* Commits, or rolls back after a failure. Returns whether all went well. */
bool usage_db_end(struct usage_db *db);

/* sql: a literal. Bytes must stay valid while rows are read. USAGE_RUN: it has no rows. */
#define USAGE_SQL(db, sql, ...) usage_db_bind(db, "" sql, (const struct usage_value[]){__VA_ARGS__})
#define USAGE_RUN(db, sql, ...) (void)usage_db_row(db, USAGE_SQL(db, sql, __VA_ARGS__))
sqlite3_stmt *usage_db_bind(struct usage_db *db, const char *sql, const struct usage_value *values);
bool usage_db_row(struct usage_db *db, sqlite3_stmt *rows);       /* false: there are no more */
int64_t usage_db_number(struct usage_db *db, sqlite3_stmt *rows); /* of the first row; none: 0 */
struct proto_str usage_db_bytes(sqlite3_stmt *rows, int column);

#endif
