/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/db.h"

#include "ledger/usage/sum.h"
#include "proto/base/check.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

enum { READ_BUSY_MS = 10000 };

static const char schema[] =
    "PRAGMA page_size = 8192; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"
    "PRAGMA cache_size = -32768; PRAGMA journal_size_limit = 67108864; PRAGMA secure_delete = FAST;"
    "BEGIN;"
    /* store.c: up to which entry the log was read, what is missing, calls that have not ended */
    "CREATE TABLE IF NOT EXISTS position (format, entry, time, aged, block_bytes);"
    "CREATE TABLE IF NOT EXISTS gaps (since, until, last_entry);"
    "CREATE TABLE IF NOT EXISTS opened (place INTEGER PRIMARY KEY, time, fact);"
    /* rollup.c */
    "CREATE TABLE IF NOT EXISTS books (book INTEGER PRIMARY KEY, org, utc_offset,"
    "  UNIQUE (org, utc_offset));"
    "CREATE TABLE IF NOT EXISTS sums (series, time, who, sum,"
    "  PRIMARY KEY (series, time, who)) WITHOUT ROWID;"
    /* bundle.c */
    "CREATE TABLE IF NOT EXISTS bundles (series, time, bytes);"
    "CREATE INDEX IF NOT EXISTS bundles_of_series ON bundles (series, time);"
    /* blocks.c */
    "CREATE TABLE IF NOT EXISTS blocks (block INTEGER PRIMARY KEY, org, first_id, last_id, since,"
    "  until, facts);"
    "CREATE INDEX IF NOT EXISTS blocks_of_org ON blocks (org, last_id, first_id, since, until);"
    "CREATE TABLE IF NOT EXISTS trimmed (org PRIMARY KEY, last_id, until) WITHOUT ROWID;"
    /* blocks.c: what the cheapest and costliest fact of a block spent; earlier releases ignore it */
    "CREATE TABLE IF NOT EXISTS spreads (last_id INTEGER PRIMARY KEY, least, most);"
    /* search.c; earlier releases ignore it */
    "CREATE TABLE IF NOT EXISTS late (org, hold, id, PRIMARY KEY (org, hold, id)) WITHOUT ROWID;"
    /* requests.c; earlier releases ignore them */
    "CREATE TABLE IF NOT EXISTS new_requests (entries);"
    "CREATE TABLE IF NOT EXISTS runs (run INTEGER PRIMARY KEY, first_id, last_id);"
    "CREATE TABLE IF NOT EXISTS requests (bucket INTEGER PRIMARY KEY, entries);"
    /* provisional.c; earlier releases ignore it */
    "CREATE TABLE IF NOT EXISTS provisional (id INTEGER PRIMARY KEY, org, hold, share, price,"
    "  provider, served, paid, fee, call);"
    "CREATE INDEX IF NOT EXISTS provisional_of_org ON provisional (org, id);";

void usage_db_fail(struct usage_db *db, const char *cause)
{
    if (!db->failed)
        (void)store_why_set(&db->why, -EIO, "%s", cause);
    db->failed = true;
}

void usage_db_damaged(struct usage_db *db, const char *cause)
{
    db->damaged |= !db->failed; /* after a failure, rows are missing for that reason */
    usage_db_fail(db, cause);
}

/* Our statements are literals. They fail with SQLITE_ERROR or _CONSTRAINT only if the tables are not
 * as we made them. */
bool usage_db_is_damage(int rv)
{
    return rv == SQLITE_CORRUPT || rv == SQLITE_NOTADB || rv == SQLITE_ERROR ||
           rv == SQLITE_CONSTRAINT;
}

static void check(struct usage_db *db, int rv)
{
    if (!db->failed)
        db->locked = rv == SQLITE_BUSY;
    if (usage_db_is_damage(rv))
        usage_db_damaged(db, sqlite3_errmsg(db->sqlite));
    else if (rv != SQLITE_OK && rv != SQLITE_ROW && rv != SQLITE_DONE)
        usage_db_fail(db, sqlite3_errmsg(db->sqlite));
}

static struct proto_str bytes_of(sqlite3_value *value)
{
    const char *p = sqlite3_value_blob(value);
    return (struct proto_str){p, (uint32_t)sqlite3_value_bytes(value)};
}

/* The SQL function plus(sum, sum). */
static void plus(sqlite3_context *result, int n, sqlite3_value **values)
{
    struct usage_sum sum = {{0}};
    uint8_t packed[USAGE_SUM_MAX];
    for (int i = 0; i < n; i++)
        usage_sum_add(sum.figure, USAGE_FIGURES, bytes_of(values[i]));
    sqlite3_result_blob(result, packed, (int)usage_sum_pack(&sum, packed).n, SQLITE_TRANSIENT);
}

/* Every later format keeps the column position.format. 0: a new store, or one that cannot be read. */
static int64_t read_format(sqlite3 *sqlite)
{
    sqlite3_stmt *row = NULL;
    int64_t format = 0;
    if (sqlite3_prepare_v2(sqlite, "SELECT format FROM position", -1, &row, NULL) == SQLITE_OK &&
        sqlite3_step(row) == SQLITE_ROW)
        format = sqlite3_column_int64(row, 0);
    sqlite3_finalize(row);
    return format;
}

int usage_db_inspect(sqlite3 *sqlite)
{
    sqlite3_stmt *row = NULL;
    int rv = sqlite3_prepare_v2(sqlite, "PRAGMA quick_check(1)", -1, &row, NULL);
    if (rv == SQLITE_OK)
        rv = sqlite3_step(row);
    if (rv == SQLITE_ROW) {
        const char *found = (const char *)sqlite3_column_text(row, 0);
        rv = !found ? SQLITE_NOMEM : strcmp(found, "ok") == 0 ? SQLITE_OK : SQLITE_CORRUPT;
    }
    sqlite3_finalize(row);
    return rv;
}

static void refuse_newer(struct usage_db *db)
{
    const int64_t found = read_format(db->sqlite);
    if (found <= USAGE_FORMAT_ZONES)
        return;
    (void)store_why_newer(&db->why, "it", (uint64_t)found, USAGE_FORMAT_ZONES);
    db->failed = true;
}

void usage_db_open_read(struct usage_db *db, const char *path, enum usage_access access)
{
    static const char *const parameters[] = {[USAGE_READ_ALONE] = "immutable=1",
                                             [USAGE_READ_COPY] = "readonly_shm=1",
                                             [USAGE_READ_LIVE] = "mode=ro"};
    const int flags = SQLITE_OPEN_READONLY | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX;
    sqlite3_str *text = sqlite3_str_new(NULL);
    sqlite3_str_appendall(text, "file:");
    for (const char *p = path; *p; p++)
        sqlite3_str_appendf(text, "%%%02x", (unsigned char)*p);
    sqlite3_str_appendf(text, "?%s", parameters[access]);
    char *uri = sqlite3_str_finish(text);
    *db = (struct usage_db){0};
    if (uri)
        check(db, sqlite3_open_v2(uri, &db->sqlite, flags, NULL));
    else
        usage_db_fail(db, "out of memory");
    sqlite3_free(uri);
    if (db->failed)
        return;
    /* The file may come from anybody, and a view could run without end. */
    (void)sqlite3_db_config(db->sqlite, SQLITE_DBCONFIG_ENABLE_VIEW, 0, NULL);
    sqlite3_busy_timeout(db->sqlite, READ_BUSY_MS);
    refuse_newer(db);
}

void usage_db_open(struct usage_db *db, const char *path)
{
    *db = (struct usage_db){0};
    const int fd =
        open(path, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600); /* not SQLite's 0644 */
    if (fd >= 0)
        (void)close(fd);
    check(db,
          sqlite3_open_v2(path, &db->sqlite, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, NULL));
    if (db->failed)
        return;
    refuse_newer(db); /* before the schema makes its tables */
    if (db->failed)
        return;
    check(db, sqlite3_create_function(db->sqlite, "plus", 2, SQLITE_UTF8, NULL, plus, NULL, NULL));
    check(db, sqlite3_exec(db->sqlite, schema, NULL, NULL, NULL));
    const int64_t format = usage_db_number(db, USAGE_SQL(db, "SELECT format FROM position", {0}));
    if (format == 0)
        USAGE_RUN(db, "INSERT INTO position VALUES (?, 0, 0, 0, 0)", USAGE_INT(USAGE_FORMAT));
    else if (format < USAGE_FORMAT)
        usage_db_damaged(db, "it is damaged: it names no format");
}

void usage_db_close(struct usage_db *db)
{
    for (unsigned i = 0; i < USAGE_STATEMENTS_MAX; i++)
        sqlite3_finalize(db->statements[i].prepared);
    sqlite3_close(db->sqlite);
}

bool usage_db_end(struct usage_db *db)
{
    for (unsigned i = 0; i < USAGE_STATEMENTS_MAX; i++)
        sqlite3_reset(db->statements[i].prepared);
    if (!db->failed && !sqlite3_get_autocommit(db->sqlite))
        USAGE_RUN(db, "COMMIT", {0});
    if (!db->failed)
        return true;
    sqlite3_exec(db->sqlite, "ROLLBACK", NULL, NULL, NULL);
    db->failed = false;
    return false;
}

static sqlite3_stmt *prepare(struct usage_db *db, const char *sql)
{
    unsigned i = 0;
    for (; db->statements[i].sql && db->statements[i].sql != sql; i++)
        CHECK(i + 1 < USAGE_STATEMENTS_MAX);
    db->statements[i].sql = sql;
    if (!db->statements[i].prepared)
        check(db, sqlite3_prepare_v2(db->sqlite, sql, -1, &db->statements[i].prepared, NULL));
    return db->statements[i].prepared;
}

sqlite3_stmt *usage_db_bind(struct usage_db *db, const char *sql, const struct usage_value *v)
{
    sqlite3_stmt *s = db->failed ? NULL : prepare(db, sql);
    sqlite3_reset(s);
    for (int i = 1, n = sqlite3_bind_parameter_count(s); i <= n; i++, v++)
        check(db, v->bytes ? sqlite3_bind_blob(s, i, v->bytes, (int)v->n, SQLITE_STATIC)
                           : sqlite3_bind_int64(s, i, v->n));
    return s;
}

bool usage_db_row(struct usage_db *db, sqlite3_stmt *rows)
{
    const int rv = db->failed ? SQLITE_DONE : sqlite3_step(rows);
    check(db, rv);
    return rv == SQLITE_ROW;
}

int64_t usage_db_number(struct usage_db *db, sqlite3_stmt *rows)
{
    const int64_t n = usage_db_row(db, rows) ? sqlite3_column_int64(rows, 0) : 0;
    sqlite3_reset(rows);
    return n;
}

struct proto_str usage_db_bytes(sqlite3_stmt *rows, int column)
{
    const char *p = sqlite3_column_blob(rows, column);
    return (struct proto_str){p, (uint32_t)sqlite3_column_bytes(rows, column)};
}
