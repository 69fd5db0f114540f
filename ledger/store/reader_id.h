/* SPDX-License-Identifier: Apache-2.0
 * LMDB tells the processes of an environment apart by their process ids. Two containers on one
 * volume may both be process 1, and then the second one cannot read. So LMDB gets a random number
 * in place of the id. It uses the number only as a name, and as an offset to lock in lock.mdb.
 *
 * LMDB has no setting for this. So this file defines getpid() for the whole program. It returns the
 * true id, except on a thread that is between the two calls below. So nothing else may run there
 * that needs the id, such as a log line or kill().
 */
#ifndef HOLDFAST_LEDGER_STORE_READER_ID_H
#define HOLDFAST_LEDGER_STORE_READER_ID_H

/* Call these two before and after the LMDB functions that create, open or close an environment.
 * Between them, getpid() returns the random number on this thread. */
void reader_id_lend(void);
void reader_id_lent_back(void);

#endif
