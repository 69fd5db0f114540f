/* SPDX-License-Identifier: Apache-2.0
 * Opening LMDB environments, for the stores of this folder. The head of the file is checked first
 * (env_meta.h), because LMDB crashes on a file that was cut or is not its own. Codes of LMDB become
 * negative errno codes and words.
 */
#ifndef HOLDFAST_LEDGER_STORE_ENV_H
#define HOLDFAST_LEDGER_STORE_ENV_H

#include "ledger/store/why.h"

#include <lmdb.h>
#include <stdbool.h>
#include <stdint.h>

enum env_mode {
    ENV_WRITE,
    ENV_LIVE, /* read-only, beside a writer; readers register */
    ENV_COPY, /* read-only, without a lock file: nobody may be writing */
};

/* The limit of this process's address space (ulimit -v) in bytes; 0: there is none. */
uint64_t env_address_limit(void);
/* Size of DIR/data.mdb; 0: it is not there. */
uint64_t env_file_bytes(const char *dir);

/* map_bytes: the largest size of the file, for a writer. A reader maps as much as the writer. If
 * that is not to be had, it maps the file and some room to grow. -ENOMEM: no address space. */
__attribute__((warn_unused_result)) int env_open(MDB_env **out, const char *dir, enum env_mode mode,
                                                 uint64_t map_bytes, unsigned tables,
                                                 struct store_why *why);
void env_close(MDB_env *env);
/* A table of an environment. */
struct env_table {
    const char *name; /* NULL: the one that needs no name */
    unsigned flags;   /* MDB_INTEGERKEY, or 0 */
    MDB_dbi *out;
};
/* Opens the tables, and makes them if `create`. 0 or a code of LMDB. */
__attribute__((warn_unused_result)) int env_open_tables(MDB_env *env, bool create,
                                                        const struct env_table *tables, unsigned n);
/* Frees the slots of readers that died, such as a killed tool. Else LMDB would never reuse the
 * pages that they saw. Cheap: called before every write transaction. */
void env_sweep_readers(MDB_env *env);
/* Bytes of the file that are used. */
uint64_t env_used_bytes(MDB_env *env);
/* Writes "WHAT DIR: words of LMDB", and returns the negative errno for the code. */
__attribute__((warn_unused_result)) int env_fail(struct store_why *why, int mdb_code,
                                                 const char *what, const char *dir);
__attribute__((warn_unused_result)) int env_errno(int mdb_code);

#endif
